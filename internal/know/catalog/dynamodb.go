package catalog

import (
	"strings"
)

// This file describes the requests and the expression builder of the DynamoDB SDK, in versions 1 and 2.

// The fields of a DynamoDB request.
const (
	RequestItem      = "Item"
	RequestUpdate    = "UpdateExpression"
	RequestCondition = "ConditionExpression"
	RequestNames     = "ExpressionAttributeNames"
	RequestValues    = "ExpressionAttributeValues"
	// RequestToken makes DynamoDB ignore a repeated transaction for ten minutes.
	RequestToken = "ClientRequestToken"
	// These hold a PartiQL text and the values of its placeholders.
	RequestStatement  = "Statement"
	RequestParameters = "Parameters"
)

// TransactionCancellation is the type and the code of the error with which DynamoDB refuses a transaction.
// The reason may be a failed condition, but also throttling or a concurrent write.
const TransactionCancellation = "TransactionCanceledException"

// A CompoundRequest describes a DynamoDB method that takes a transaction, a batch or a PartiQL statement.
// What a call writes depends on the parts of its request: the puts, updates, deletes, checks or statements.
type CompoundRequest struct {
	// Atomic reports whether all parts take effect, or none.
	Atomic bool
	// PartiQL reports whether the parts are statements.
	PartiQL bool
	// Failures is the field of the result that reports failed parts although the error is nil, or "".
	Failures string
}

// compoundRequests follows the documentation of these methods in the SDK.
var compoundRequests = map[string]CompoundRequest{
	"TransactWriteItems":    {Atomic: true},
	"BatchWriteItem":        {Failures: "UnprocessedItems"},
	"ExecuteStatement":      {PartiQL: true},
	"ExecuteTransaction":    {PartiQL: true, Atomic: true},
	"BatchExecuteStatement": {PartiQL: true, Failures: "Responses"},
}

// CompoundRequest describes the method of e, and reports whether that method takes a compound request.
func (e *Entry) CompoundRequest() (CompoundRequest, bool) {
	request, ok := compoundRequests[strings.TrimSuffix(e.Symbol.Name, "WithContext")]
	return request, ok && e.Library == "dynamodb"
}

// RequestParts maps the type name of each part of a compound request to its operation.
var RequestParts = map[string]Op{
	"Put":            Save,
	"PutRequest":     Save,
	"Update":         Update,
	"Delete":         Delete,
	"DeleteRequest":  Delete,
	"ConditionCheck": "", // writes nothing

	// The operation of a statement depends on its text.
	"ExecuteStatementInput":  "",
	"BatchStatementRequest":  "",
	"ParameterizedStatement": "",
}

// IsAttributeSet reports whether the named type, field or method makes a set of strings, numbers or binary values.
func IsAttributeSet(name string) bool {
	name = strings.TrimPrefix(name, "AttributeValueMember") // version 2 has the type AttributeValueMemberSS
	name = strings.TrimPrefix(name, "Set")                  // version 1 has the field SS and the method SetSS
	return oneOf(name, "SS", "NS", "BS")
}

// BuilderForms maps each function of the expression builder to the text that it builds, with ? for
// an operand. A method of the same name takes its receiver as the first operand.
var BuilderForms = map[string]string{
	// Values.
	"Plus":        "? + ?",
	"Minus":       "? - ?",
	"ListAppend":  "list_append(?, ?)",
	"IfNotExists": "if_not_exists(?, ?)",
	"Size":        "size(?)",

	// Conditions.
	"Equal":              "? = ?",
	"NotEqual":           "? <> ?",
	"LessThan":           "? < ?",
	"LessThanEqual":      "? <= ?",
	"GreaterThan":        "? > ?",
	"GreaterThanEqual":   "? >= ?",
	"Between":            "? BETWEEN ? AND ?",
	"In":                 "? IN (?)",
	"AttributeExists":    "attribute_exists(?)",
	"AttributeNotExists": AttributeAbsent + "(?)",
	"BeginsWith":         "begins_with(?, ?)",
	"Contains":           "contains(?, ?)",
	"Not":                "NOT (?)",
	"And":                "(? AND ?)",
	"Or":                 "(? OR ?)",
}

// BuilderSeparators has an entry for each variadic function in BuilderForms. The operands after the
// first are joined with the separator, and together replace the second question mark.
var BuilderSeparators = map[string]string{"And": " AND ", "Or": " OR ", "In": ", "}

// BuilderActions is like BuilderForms for the actions of an update. Their receiver holds the earlier actions.
var BuilderActions = map[string]string{
	"Set":    "SET ? = ?",
	"Add":    "ADD ? ?",
	"Delete": "DELETE ? ?",
	"Remove": "REMOVE ?",
}

// AttributeAbsent is the function of a DynamoDB condition that holds for a new item.
const AttributeAbsent = "attribute_not_exists"
