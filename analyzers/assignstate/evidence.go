package assignstate

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds evidence that the order of messages matters to an unguarded write.
// It outranks the exemptions that rest on a name or an assumption.

// An evidence is what the program shows about the order of the writes to a column.
type evidence struct {
	kind evidenceKind
	// set is the assignment that a late message regresses.
	set *valueflow.Assignment
	// version is the column or field that holds a version, and other the write behind the other kinds.
	version string
	other   ir.Call
	// topics names those of severalTopics.
	topics string
}

type evidenceKind uint8

const (
	storedVersion    evidenceKind = iota // the write stores the message's version or time
	carriedVersion                       // the message has a version that the write ignores
	guardedElsewhere                     // another write of the column has a guard
	rivalWebhook                         // another webhook event stores another value
	rivalMessage                         // the same for any other handler
	ignoredAge                           // a partitioned log brings a state, with a time or version that nothing compares
	severalTopics                        // several topics of such a log set the state
)

// isConclusive reports whether e warrants a finding rather than a question.
func (e *evidence) isConclusive() bool {
	switch e.kind {
	case storedVersion, carriedVersion: // the last version of a row, such as its deletion, is never late
		return !isFinal(e.set)
	case rivalMessage: // the sender may wait for one message before it sends the other
		return false
	}
	return true
}

// yieldsToEvidence reports whether the exemption why only guesses that the order does not matter.
func yieldsToEvidence(why verdict.Reason) bool {
	switch why.Code {
	case verdict.StableValueName, verdict.AuxiliaryName, verdict.OrderAssumed, verdict.OwnProgress:
		return true
	}
	return false
}

// findEvidence returns the strongest evidence about the overwrite o of s, or nil.
func (r *rule) findEvidence(s *candidate, o *store.Overwrite) *evidence {
	if verdict.FirstCase(&statement{candidate: s, o: o}, keyedByMessage).IsValid() {
		return nil // no other message has this row
	}
	var columns []*column
	event := r.eventOf(s)
	for i := range o.Sets {
		set := &o.Sets[i]
		if c := (&column{s, o, set, event, isState(set), fromMessage(set)}); r.isDecidedByMessage(c) {
			columns = append(columns, c)
		}
	}
	// A state describes the write better than its other columns.
	slices.SortStableFunc(columns, func(a, b *column) int { return ir.Btoi(b.state) - ir.Btoi(a.state) })
	for _, find := range []func(*column) *evidence{r.uncomparedVersion, r.guardOfOtherWrite, r.ignoredVersion, r.rivalValue} {
		for _, c := range columns {
			if found := find(c); found != nil {
				return found
			}
		}
	}
	return nil
}

// isDecidedByMessage reports whether c holds data that a late message would bring back: a copy
// of its contents, or a constant that its mere arrival selects.
func (r *rule) isDecidedByMessage(c *column) bool {
	exempt := verdict.FirstCase(c,
		r.metadataColumn, r.declaredFinalState, requiredOldValue, conditionalAssignment, referenceInFetchedRow)
	switch {
	case exempt.IsValid(): // no evidence overrules these cases
		return false
	case r.orderedByBroker(c).IsSafe(): // no message is late
		return false
	case c.copied:
		return true
	case c.set.From != ir.FromConst, len(c.set.Consts) == 0: // it is no known constant either
		return false
	case storesPhrase(c.set): // a phrase is no state
		return false
	case len(c.set.Consts) > 1 && !r.selectedByMessage(c.candidate, c.set):
		return false
	}
	return !r.currentState(c).IsValid() && !r.followsOwnStep(c)
}

// followsOwnStep reports whether the delivery has stored a constant in c before. A guard
// belongs on that first step.
func (r *rule) followsOwnStep(c *column) bool {
	return slices.ContainsFunc(r.guards.CompetingWrites(c.home(), c.tableID, c.set), func(w guard.ColumnWrite) bool {
		return w.Chain != nil && len(w.Set.Consts) > 0 && r.guards.RunsBefore(w.Chain, &c.chain)
	})
}

// rivals returns the writes by which other code stores in c what its own delivery does not.
func (r *rule) rivals(c *column) []guard.ColumnWrite {
	if c.table == "" { // a column of that name may be in any table
		return nil
	}
	var own valueflow.Assignment
	var others []guard.ColumnWrite
	for _, w := range r.guards.CompetingWrites(c.home(), c.tableID, c.set) {
		if w.Chain != nil && guard.SameDelivery(w.Chain, &c.chain) {
			own.Consts = append(own.Consts, w.Set.Consts...)
		} else if !w.Set.Unchanged {
			others = append(others, w)
		}
	}
	return slices.DeleteFunc(others, func(w guard.ColumnWrite) bool { return len(w.Set.Consts) > 0 && !w.Differs(&own) })
}

// uncomparedVersion finds a version or event time that is stored beside c:
//
//	UPDATE profiles SET name = $2, version = $3 WHERE id = $1
//
// The sender numbers the states of the row, so there are several. For an event that occurs
// once, another statement must store the later ones.
func (r *rule) uncomparedVersion(c *column) *evidence {
	statement := c.chain.Path[len(c.chain.Path)-1]
	isElsewhere := func(w guard.ColumnWrite) bool { return w.Statement() != statement }
	occursOnce := c.event.frequency == creation || c.event.frequency == milestone
	for _, set := range c.o.Sets {
		isDeclared := set.Name != "" && catalog.SameName(r.settings(c.candidate, &set).Version, set.Name)
		if !set.From.IsOnlyMessage() || !isDeclared && !heuristic.IsVersionOf(set.Name, c.table) {
			continue
		}
		if !occursOnce || slices.ContainsFunc(r.rivals(c), isElsewhere) {
			return &evidence{kind: storedVersion, set: c.set, version: set.Name}
		}
	}
	return nil
}

// ignoredVersion finds a version or sequence number beside the data that c copies from the message:
//
//	type Renamed struct { ID, Name string; Version int }
//
// As with uncomparedVersion, the sender numbers the states of the row.
func (r *rule) ignoredVersion(c *column) *evidence {
	if !c.copied || c.event.frequency == creation || c.event.frequency == milestone {
		return nil
	}
	if field := r.versionOfMessage(c); field != "" {
		return &evidence{kind: carriedVersion, set: c.set, version: field}
	}
	return nil
}

// versionOfMessage returns the field of the message that numbers the states of the row of c, or "".
func (r *rule) versionOfMessage(c *column) string {
	// Only the innermost payload counts: the version of an envelope is usually that of its format.
	handler := c.chain.Path[0].Func
	typedJob := handler.PayloadNamed(heuristic.Unqualified(handler.JobKind))
	payload := cmp.Or(append(r.guards.Payloads(&c.chain), typedJob)...)
	if payload == nil {
		return ""
	}
	for _, field := range payload.Versions {
		if heuristic.IsVersionOf(field, c.table) {
			return field
		}
	}
	return ""
}

// guardOfOtherWrite finds a write of the state c that has a guard:
//
//	UPDATE posters SET status = 'withdrawn' WHERE id = $1 AND status = 'public'
//
// Its author knows of illegal transitions, and c skips the test.
func (r *rule) guardOfOtherWrite(c *column) *evidence {
	if !c.state || isFinal(c.set) || heuristic.StateTimeColumn.Matches(c.set.Name) {
		return nil
	}
	for _, w := range r.rivals(c) {
		// A write that queues the row, or queues it again, asks for the message.
		if !heuristic.WaitingState.Find(w.Set.Consts...).OK() && r.guards.IsGuarded(&w) {
			return &evidence{kind: guardedElsewhere, set: c.set, other: w.Site()}
		}
	}
	return nil
}

// rivalValue finds another kind of message that stores another value in c:
//
//	case "paid":    UPDATE members SET plan = $2 WHERE id = $1
//	case "expired": UPDATE members SET plan = 'free' WHERE id = $1
//
// Two copies are no rivals, since both messages may carry the same value. A state that is named like
// a final one has rivals too, since a customer who has cancelled may subscribe again; see endsRow.
func (r *rule) rivalValue(c *column) (found *evidence) {
	switch {
	case heuristic.DetailColumn.Matches(c.set.Name):
		return nil
	case !c.copied && r.stepOfOneDelivery(c).IsValid():
		return nil
	}
	for _, w := range r.rivals(c) {
		differs := len(w.Set.Consts) > 0 || !c.copied && fromMessage(&w.Set)
		switch {
		case w.Chain == nil, !differs:
		case isWebhook(&c.chain) && isWebhook(w.Chain): // no provider promises an order
			return &evidence{kind: rivalWebhook, set: c.set, other: w.Site()}
		case c.state && isFinal(c.set): // a broker's message may be in order, so the name still counts
		case found == nil:
			found = &evidence{kind: rivalMessage, set: c.set, other: w.Site()}
		}
	}
	return found
}

func isWebhook(chain *paths.Chain) bool { return chain.Handler.Discovery == handlers.ByWebhook }
