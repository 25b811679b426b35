package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the attributes that a DynamoDB update overwrites. In
//
//	SET status = :s, stock = stock - :n
//
// only status is overwritten, with the value of a placeholder. The value of stock is a formula,
// which the server computes from the stored item.

// updateExpressionOverwrite returns the overwrite that the DynamoDB update e performs, or nil if it is not known.
func updateExpressionOverwrite(e *ir.Effect, values FieldResolver) *Overwrite {
	request := &e.Data.Request
	expressions := values.Consts(request.Update)
	if len(expressions) > 1 {
		return nil // the program chooses among several
	}
	var actions []action
	if len(expressions) == 1 {
		actions = parseActions(expressions[0], request.Aliases)
	}
	hasFormula := slices.ContainsFunc(actions, action.setsFormula)

	out := &Overwrite{Keys: requestConditionKeys(e, values), placeholders: map[string]string{}}
	for _, act := range actions {
		if act.verb != verbSet || act.setsFormula() {
			continue
		}
		set, isExact := placeholderAssignment(e, act, values)
		if !isExact && hasFormula {
			return nil // data from the message may be an operand of the formula, and overwrite nothing
		}
		out.placeholders[strings.ToLower(act.attribute())] = act.placeholder()
		if set != nil {
			out.Sets = append(out.Sets, *set)
		}
	}
	if request.Entries != nil { // the update also assigns each entry of a map
		if entries := entityOverwrite(entriesUpdate(e), values); entries != nil {
			out.Sets = append(out.Sets, entries.Sets...)
		}
	}
	return out
}

// setsFormula reports whether x is a SET of anything but a lone placeholder.
func (x action) setsFormula() bool { return x.verb == verbSet && x.placeholder() == "" }

// placeholderAssignment describes an action of the update e such as "SET status = :s". isExact is false if
// the value of the placeholder could not be told from the other values of the request, so that set may have
// their sources too. Otherwise set is nil if the program computes the value as a sum.
func placeholderAssignment(e *ir.Effect, act action, values FieldResolver) (set *valueflow.Assignment, isExact bool) {
	value := requestValue(e, act.placeholder())
	sources := values.Sources(value)
	if bound, _ := e.Data.Request.Value(act.placeholder()); bound.Of == nil {
		return &valueflow.Assignment{Name: act.attribute(), From: sources}, false
	}
	column := sqltext.Column{Name: act.attribute(), From: sqltext.FromParam}
	return columnAssignment(column, func(sqltext.Column) *ir.Lineage { return value }, values), true
}
