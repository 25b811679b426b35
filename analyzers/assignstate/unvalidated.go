package assignstate

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file finds the writes of the optional category unvalidated: a handler assigns state from a
// message, and validates neither a version nor a transition.
//
//	UPDATE sensors SET online = $2 WHERE id = $1
//
// The other categories need evidence that a late message does harm. Where the code shows none, they
// assume that the order does not matter, and nothing in the code tells the bugs among those writes
// from the harmless ones. This category lists them all, with the assumption, for the user to decide.

// assumptions holds the reasons that this category does not accept, and what each assumes.
var assumptions = map[verdict.Code]string{
	verdict.StableValueName: "it is set only once, as names suggest",
	verdict.OrderAssumed:    "Kafka keeps a row's messages in order",
	verdict.ValueUnresolved: "other data keeps the value current",
	verdict.ContestedValue:  "no newer value precedes it",
}

// An excusedWrite is a write without a guard, and the reason why it is not reported.
type excusedWrite struct {
	*candidate
	why verdict.Reason
}

// noteGuard records what the search for a guard of the statement o has found.
func (s *candidate) noteGuard(o *store.Overwrite, found guard.Ordering) {
	if found == (guard.Ordering{}) {
		s.bare = o
	}
}

// excuse records why s is not reported.
func (r *rule) excuse(s *candidate, why verdict.Reason) {
	r.pass.Add(s.site(), why)
	if s.bare != nil && !why.IsSafe() {
		r.excused = append(r.excused, excusedWrite{s, why})
	}
}

// offerUnvalidated runs after the other categories, whose findings take precedence at a site.
func (r *rule) offerUnvalidated() {
	for _, w := range r.excused {
		if r.needsNoOrder(w) {
			continue
		}
		set, assumption := r.assumedColumn(w)
		if set == nil {
			continue
		}
		// The finding stays at the unknown site, where an answer may have been given.
		s := *w.candidate
		if !s.field {
			s.overwrite, s.set = w.bare, *set
		}
		text := fmt.Sprintf("a message sets %s with no version or transition guard; the default rule assumes that %s", target(&s), assumption)
		found := check.NewFinding(s.site().At, Name, unvalidated, text, steps(&s)...)
		found.Upserts = r.upserts(&s)
		found.HeedsOrder = !r.guards.LosesOrder(&s.chain)
		if f := r.pass.Offer(s.site(), found); f != nil {
			f.Overwrite = r.overwrite(&s)
		}
	}
}

// needsNoOrder reports whether the user has answered for the order of the messages of w, or its
// whole statement is excused by more than an assumption.
func (r *rule) needsNoOrder(w excusedWrite) bool {
	switch {
	case r.guards.DeliveryOrder(&w.chain).Code == verdict.DeclaredOrder:
	case r.p.HandlerIntent(w.chain.Path[0].Func.Symbol).Unordered: // the order is declared not to matter
	case w.why.Code == verdict.OwnProgress: // the state is the handler's, not the message's
	case w.effect.IsAuxiliary(): // the table is a log or a cache
	case keyedByMessage(&statement{candidate: w.candidate, o: w.bare}).IsValid(): // no other message has the row
	default:
		return false
	}
	return true
}

// assumedColumn returns an assignment of w that only an assumption excuses, and that assumption.
// It prefers a state. The result is nil if there is none.
func (r *rule) assumedColumn(w excusedWrite) (found *valueflow.Assignment, assumption string) {
	event := r.eventOf(w.candidate)
	for i := range w.bare.Sets {
		set := &w.bare.Sets[i]
		c := &column{w.candidate, w.bare, set, event, isState(set), fromMessage(set)}
		if found != nil && (isState(found) || !c.state) || !r.isAssignedByMessage(c) {
			continue
		}
		byBroker := r.orderedByBroker(c)
		why := r.columnExemption(c)
		switch {
		case byBroker.IsSafe():
			continue
		case !why.IsValid() && byBroker.IsValid():
			why = byBroker
		case !why.IsValid(): // the column was picked, and lacks a fact
			why = w.why
		}
		if text, ok := assumptions[why.Code]; ok {
			found, assumption = set, text
		}
	}
	return found, assumption
}

// isAssignedByMessage reports whether the message contributes to the value of c. Its data does, and so
// does its mere arrival if that sets a state or a flag. The key of the row is the same in each message.
func (r *rule) isAssignedByMessage(c *column) bool {
	isFlag := func(value string) bool { return value == "true" || isFalse(value) }
	switch from := c.set.From; {
	case metadataName(c.set).OK(), c.set.Unchanged:
		return false
	case from.Has(ir.FromMessage):
		isReference := !c.state && heuristic.ReferenceColumn.Matches(c.set.Name) && c.mayInsert()
		return !isReference && !r.guards.DerivesFromKey(&c.chain, c.o, c.set.Name)
	case from.Has(ir.FromConst) && !from.Has(ir.FromRemote):
		return (c.state || slices.ContainsFunc(c.set.Consts, isFlag)) && r.guards.MaySelectRow(&c.chain, c.o)
	}
	return false
}
