package store

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides whether a DynamoDB update is idempotent. The request of an update holds an
// expression, which is a list of actions (see actions.go), and the values of its placeholders:
//
//	UpdateExpression:          "SET paid = :paid ADD total :amount"
//	ExpressionAttributeValues: {":paid": ..., ":amount": ...}
//
// The update is not idempotent if an action builds on the old value, as the ADD does here, and the
// condition of the request lets a second run through.
//
// The functions that classify actions return a [Repeat] if a second run changes the item again, a
// doubt if that cannot be decided, and neither if the actions are idempotent.

// updateRequestRepeat returns what a second run of the DynamoDB update e changes. If it returns nil,
// why says that the update is idempotent, or why that is not known.
func updateRequestRepeat(e *ir.Effect, values Resolver) (repeat *Repeat, why verdict.Reason) {
	request := &e.Data.Request
	expressions := values.Consts(request.Update)
	isBuiltFromMap := request.Entries != nil && request.Update.IsConstant()
	if len(expressions) == 0 && !isBuiltFromMap {
		return nil, verdict.SQLUnresolved.Reason()
	}
	repeat, doubt := expressionsRepeat(e, expressions, values)
	if repeat == nil {
		repeat, why = unboundValuesRepeat(e, values)
	}
	if repeat == nil {
		return nil, cmp.Or(doubt, why)
	}
	if mayRejectOwnRepeat(request, values) {
		return nil, verdict.PossibleGuard.With("the condition of the request")
	}
	return repeat, verdict.Reason{}
}

// unboundValuesRepeat classifies the values of the update e that are not tied to a placeholder. Like the
// fields of a saved entity, they are idempotent unless the program has computed one from its old value.
func unboundValuesRepeat(e *ir.Effect, values Resolver) (repeat *Repeat, why verdict.Reason) {
	switch request := &e.Data.Request; {
	case request.Entries != nil: // the update assigns each entry of a map
		return saveRepeat(entriesUpdate(e), values)
	case len(request.Values) == 0: // the values could not be told apart
		return saveRepeat(e, values)
	}
	return nil, verdict.Idempotent.Reason()
}

// expressionsRepeat classifies the actions of all the expressions that the update e may have.
// It returns the first Repeat and the first doubt.
func expressionsRepeat(e *ir.Effect, expressions []string, values Resolver) (repeat *Repeat, doubt verdict.Reason) {
	for _, expression := range expressions {
		for _, act := range parseActions(expression, e.Data.Request.Aliases) {
			found, why := actionRepeat(e, act, values)
			if counter := heuristic.CounterColumn.Find(act.attribute()); found != nil && counter.OK() {
				// An attribute such as "attempts" may be meant to count every run.
				found, why = nil, counter.Reason(verdict.AuxiliaryName)
			}
			repeat, doubt = cmp.Or(repeat, found), cmp.Or(doubt, why)
		}
	}
	return repeat, doubt
}

// actionRepeat classifies one action of the update e.
func actionRepeat(e *ir.Effect, act action, values Resolver) (repeat *Repeat, doubt verdict.Reason) {
	switch act.verb {
	case verbAdd:
		return addActionRepeat(e, act, values)
	case verbSet:
		if act.placeholder() != "" {
			return setPlaceholderRepeat(e, act, values)
		}
		return setFormulaRepeat(act, e.Data.Request.Aliases)
	case verbRemove:
		// After REMOVE queue[0], the next element takes the place, and a second run may remove it too.
		if strings.HasSuffix(act.attribute(), "]") {
			return nil, verdict.ValueUnresolved.With(act.attribute())
		}
	}
	return nil, verdict.Reason{}
}

// addActionRepeat classifies an action such as "ADD total :v", which adds to a number or to a set.
func addActionRepeat(e *ir.Effect, act action, values Resolver) (repeat *Repeat, doubt verdict.Reason) {
	added, isBound := e.Data.Request.Value(act.placeholder())
	if mayBeSet := isBound && added.IsSet != ir.No; mayBeSet {
		// A set ignores a member that it has, so it is enough that each run adds the same members.
		members := requestValue(e, act.placeholder())
		if added.IsSet == ir.Yes && !values.Sources(members).Has(ir.FromNondeterministic) {
			return nil, verdict.Reason{}
		}
		return nil, verdict.ValueUnresolved.With(act.attribute())
	}
	if act.placeholder() == "" { // the operand was not understood
		return nil, verdict.ValueUnresolved.With(act.attribute())
	}
	// A value that was not found may still be a set. It is treated as a count, which is the milder finding.
	counts := added.Of == nil || values.Sources(added.Of) == ir.FromConst
	return &Repeat{Kind: RepeatAdd, Column: act.attribute(), Counts: counts, Sign: Plus}, verdict.Reason{}
}

// setPlaceholderRepeat classifies an action such as "SET total = :v". It is idempotent unless the program
// computes :v from the stored item, as in item.Total + amount.
func setPlaceholderRepeat(e *ir.Effect, act action, values Resolver) (repeat *Repeat, doubt verdict.Reason) {
	attribute := act.attribute()
	assigned, _ := e.Data.Request.Value(act.placeholder())
	addsToOldValue := func(sum *ir.Delta) bool { return addsToColumn(sum, e, attribute) }
	if slices.ContainsFunc(values.Sums(assigned.Of), addsToOldValue) {
		return &Repeat{Kind: RepeatAdd, Column: attribute}, verdict.Reason{}
	}
	// Any other sum of stored data may include the old value too.
	value := requestValue(e, act.placeholder())
	if values.IsSum(value) && values.Sources(value).Has(ir.FromStored) {
		return nil, verdict.ReadModifyWrite.With(attribute)
	}
	return nil, verdict.Reason{}
}

// setFormulaRepeat classifies a SET whose value the server computes.
func setFormulaRepeat(act action, aliases []ir.RequestAlias) (repeat *Repeat, doubt verdict.Reason) {
	uses := func(word string) bool { return slices.Contains(act.value, word) }
	var kind RepeatKind
	var sign Sign
	switch {
	case uses("list_append"): // SET tags = list_append(tags, :t)
		kind = RepeatAppend
	case uses("+"):
		kind, sign = RepeatAdd, Plus
	case uses("-"): // SET stock = stock - :n
		kind, sign = RepeatAdd, Minus
	default: // SET created = if_not_exists(created, :now)
		return nil, verdict.Reason{}
	}
	for _, operand := range act.readAttributes() {
		switch operand = expandAliases(operand, aliases); {
		case operand == act.target:
			return &Repeat{Kind: kind, Column: act.attribute(), Sign: sign}, verdict.Reason{}
		case strings.Contains(operand, "#") != strings.Contains(act.target, "#"): // an unknown alias may stand for the other
			doubt = verdict.ValueUnresolved.With(act.attribute())
		}
	}
	return nil, doubt // SET total = price + :tax
}

var aliasName = regexp.MustCompile(`#\w+`)

// expandAliases replaces the known aliases in a condition, or in a path such as #order.#total.
func expandAliases(text string, aliases []ir.RequestAlias) string {
	return aliasName.ReplaceAllStringFunc(text, func(name string) string {
		if i := slices.IndexFunc(aliases, func(a ir.RequestAlias) bool { return a.Name == name }); i >= 0 {
			return aliases[i].Attribute
		}
		return name
	})
}

// requestValue returns the value of a placeholder of the update e. If the values of the request
// could not be told apart, the result may include those of the other placeholders.
func requestValue(e *ir.Effect, placeholder string) *ir.Lineage {
	if value, _ := e.Data.Request.Value(placeholder); value.Of != nil {
		return value.Of
	}
	return e.Data.Whole.Field(catalog.RequestValues).Column(placeholder)
}

// entriesUpdate returns the part of e that assigns the entries of a map, in the form of an ORM's update.
func entriesUpdate(e *ir.Effect) *ir.Effect {
	update := *e
	update.Data = ir.Operands{Whole: e.Data.Request.Entries}
	return &update
}
