package ir

import (
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Request describes one write to DynamoDB, which may be a part of a transaction or batch.
type Request struct {
	// Update and Condition are the lineages of the UpdateExpression and the ConditionExpression. If the calls
	// of an expression builder were understood, the lineage is the constant text, such as "ADD #total :v0".
	Update, Condition *Lineage
	// Values holds the values of those placeholders in the expressions whose names are known.
	Values []RequestValue
	// Aliases holds the known entries of ExpressionAttributeNames.
	Aliases []RequestAlias
	// Entries is the lineage of a map whose entries the update assigns in a loop, or nil:
	//
	//	for name, v := range entries { u = u.Set(expression.Name(name), expression.Value(v)) }
	Entries *Lineage
	// IsPartiQL reports whether the write is a PartiQL statement. Such a statement returns an error
	// if its WHERE clause does not hold, whereas one of SQL succeeds and changes no row.
	IsPartiQL bool
	// Optional reports whether the transaction or batch may be sent without this write.
	Optional bool
	// Beside holds the other parts of the same transaction.
	Beside []RequestPart
	// Token is the lineage of the ClientRequestToken, by which DynamoDB recognizes a repeated transaction, or nil.
	Token *Lineage
	// Failures is the field of the result that lists the failed parts of a batch, or "".
	Failures string
	// FailuresUse says what the caller does with that field.
	FailuresUse ResultUse
}

// A RequestAlias is a name such as "#t", and the attribute that it stands for.
type RequestAlias struct{ Name, Attribute string }

// A RequestValue is the value of a placeholder such as ":n".
type RequestValue struct {
	Placeholder string
	// Of is the lineage of the value, or nil if it is computed in another function and could not be traced.
	Of *Lineage
	// IsSet is Yes for a set, No for a number, and otherwise Unknown.
	IsSet Outcome
}

// A RequestPart is an operation whose condition can cancel a transaction. Op is "" for a check or a statement.
type RequestPart struct {
	Op              catalog.Op
	Condition, Item *Lineage
	Aliases         []RequestAlias
}

// Value returns the value of a placeholder, and whether that is known.
func (r *Request) Value(placeholder string) (RequestValue, bool) {
	for _, v := range r.Values {
		if v.Placeholder == placeholder {
			return v, true
		}
	}
	return RequestValue{}, false
}
