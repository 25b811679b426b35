package catalog

import (
	"strings"
)

// The fields of a DynamoDB request.
const (
	RequestItem      = "Item"
	RequestUpdate    = "UpdateExpression"
	RequestCondition = "ConditionExpression"
	RequestValues    = "ExpressionAttributeValues"
	// RequestToken makes DynamoDB ignore a repeated transaction for ten minutes.
	RequestToken = "ClientRequestToken"
	// These hold a PartiQL text and the values of its placeholders.
	RequestStatement  = "Statement"
	RequestParameters = "Parameters"
)

// A CompoundRequest describes a DynamoDB call whose request says which writes it makes.
type CompoundRequest struct {
	// Atomic reports whether all of them take effect, or none.
	Atomic bool
	// PartiQL reports whether they are statements.
	PartiQL bool
	// Failures is the field of the result that lists those which failed although the error is nil, or "".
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

// CompoundRequest returns the description of e, and whether it is such a call.
func (e *Entry) CompoundRequest() (CompoundRequest, bool) {
	request, ok := compoundRequests[strings.TrimSuffix(e.Symbol.Name, "WithContext")]
	return request, ok && e.Library == "dynamodb"
}

// RequestParts maps the types of the parts of a compound request to their operations. That of
// a statement depends on its text, and a check has none.
var RequestParts = map[string]Op{
	"Put": Save, "PutRequest": Save, "Update": Update, "Delete": Delete, "DeleteRequest": Delete, "ConditionCheck": "",
	"ExecuteStatementInput": "", "BatchStatementRequest": "", "ParameterizedStatement": "",
}

// HoldsRequestParts reports whether the named type is a wrapper of one such part.
func HoldsRequestParts(typeName string) bool {
	return oneOf(typeName, "TransactWriteItem", "WriteRequest")
}

// IsAttributeSet reports whether a type of version 2 of the SDK, or a field or setter of the
// AttributeValue of version 1, makes a set.
func IsAttributeSet(name string) bool {
	return oneOf(strings.TrimPrefix(strings.TrimPrefix(name, "AttributeValueMember"), "Set"), "SS", "NS", "BS")
}

// IsExpressionBuilder reports whether a package builds the expressions of DynamoDB requests.
func IsExpressionBuilder(path string) bool {
	return oneOf(path, "github.com/aws/aws-sdk-go-v2/feature/dynamodb/expression", "github.com/aws/aws-sdk-go/service/dynamodb/expression")
}

// BuilderForms holds the text that each function of those packages builds, with ? for an operand. A
// method of the same name takes its receiver as the first one.
var BuilderForms = map[string]string{
	"Plus": "? + ?", "Minus": "? - ?", "ListAppend": "list_append(?, ?)", "IfNotExists": "if_not_exists(?, ?)", "Size": "size(?)",

	"Equal": "? = ?", "NotEqual": "? <> ?", "LessThan": "? < ?", "LessThanEqual": "? <= ?",
	"GreaterThan": "? > ?", "GreaterThanEqual": "? >= ?", "Between": "? BETWEEN ? AND ?", "In": "? IN (?)",
	"AttributeExists": "attribute_exists(?)", "AttributeNotExists": AttributeAbsent + "(?)",
	"BeginsWith": "begins_with(?, ?)", "Contains": "contains(?, ?)", "Not": "NOT (?)", "And": "(? AND ?)", "Or": "(? OR ?)",
}

// BuilderSeparators holds what precedes each further operand of those that are variadic.
var BuilderSeparators = map[string]string{"And": " AND ", "Or": " OR ", "In": ", "}

// BuilderActions is like BuilderForms for the actions of an update. Their receiver holds the earlier actions.
var BuilderActions = map[string]string{"Set": "SET ? = ?", "Add": "ADD ? ?", "Delete": "DELETE ? ?", "Remove": "REMOVE ?"}

// AttributeAbsent is the function of a DynamoDB condition that holds for a new item.
const AttributeAbsent = "attribute_not_exists"
