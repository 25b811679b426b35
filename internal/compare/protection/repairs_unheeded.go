package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file finds the work that a message still causes after a conditional write has refused it:
//
//	if move(order) == 0 {
//		return reply("refused") // OnlyOnRefusal
//	}
//
//	move(order)
//	announce(order) // Regardless
//
// Package repair decides which of that work is a flaw.

// An Unheeded is work that may be done although a conditional write has changed no row.
type Unheeded struct {
	// Description is a clause that names the work and the write.
	Description string
	// Path leads to the work. OwnPath is the part of it that does not also lead to the write.
	Path, OwnPath []Call
	// IsWrite reports whether the work is in a database, and IsExternal whether it calls another service.
	IsWrite, IsExternal bool
	Relation            Relation
}

// A Relation says how work depends on a conditional write.
type Relation uint8

// The relations.
const (
	// Regardless is work that may be done on both outcomes.
	Regardless Relation = iota
	// OnlyOnRefusal is never done once the write has changed a row.
	OnlyOnRefusal
	// Answer is an event that is published whether an insert adds its row or finds it. The first delivery
	// may have ended between the two, so a duplicate has reason to publish it again.
	Answer
	// Unfinished is work that the refused row's state skips once a later write has recorded it as done.
	// A duplicate then only finishes what the first delivery has left.
	Unfinished
)

// UnheededWork returns the work that may be done although a conditional write at pos, in the new revision, changes no row.
func (ch *Change) UnheededWork(pos token.Position) (list []Unheeded) {
	for j := range ch.now {
		for _, l := range stepsAt(ch.now[j:j+1], pos) {
			isConditional := l.step.Conflict == sqltext.ConflictNothing || slices.ContainsFunc(l.step.Conditions, l.step.rejectsBy)
			if !l.step.Handled || l.step.Role != change || !isConditional {
				continue
			}
			for _, i := range l.step.AfterRefusal {
				if s := &l.flow.Steps[i]; l.flow.needsGuard(s) && !l.followsHeededGuard(s) {
					list = append(list, l.unheeded(s, "may still run", l.relation(i)))
				}
			}
			if i := l.earlierWork(); i >= 0 {
				list = append(list, l.unheeded(&l.flow.Steps[i], "is still committed", Regardless))
			}
		}
	}
	return list
}

// unheeded describes the work s, which does what verb says when l changes no row.
func (l located) unheeded(s *Step, verb string, relation Relation) Unheeded {
	if relation == OnlyOnRefusal {
		verb = "runs only"
	}
	path, shared := l.flow.callsOf(s), 0
	for shared < min(len(s.Path)-1, len(l.step.Path)) && s.Path[shared] == l.step.Path[shared] {
		shared++
	}
	return Unheeded{
		Description: fmt.Sprintf("%s %s when %s changes no row", s, verb, l.step),
		Path:        path, OwnPath: path[shared:],
		IsWrite: s.Role.writes(), IsExternal: s.Role == work, Relation: relation,
	}
}

// relation returns how step i of its flow depends on l, whose refusal it may follow.
func (l located) relation(i int) Relation {
	switch {
	case slices.Contains(l.step.Excluded, i):
		return OnlyOnRefusal
	case slices.Contains(l.step.Answers, i):
		return Answer
	case l.recordsCompletionOf(i):
		return Unfinished
	}
	return Regardless
}

// recordsCompletionOf reports whether the row that l inserts has a state that admits step i of its flow,
// and gets one that skips this step once it has succeeded:
//
//	if notice.Status == "sent" { return nil }
//	push(notice)
//	UPDATE notices SET status = 'sent' WHERE ...
func (l located) recordsCompletionOf(i int) bool {
	work := &l.flow.Steps[i]
	for _, a := range work.Admissions {
		admits := func(state string) bool { return a.answerFor(state).Match == sqltext.MayPass }
		skipsWork := func(mark int) bool {
			s := &l.flow.Steps[mark]
			return sameTable(s.Target, a.Table) && len(s.Stored) == 1 && s.Stored[0] != unknownState && a.answerFor(s.Stored[0]).Match == sqltext.Fails
		}
		if !a.IsVersion && sameTable(a.Table, l.step.Target) && slices.ContainsFunc(l.step.Stored, admits) && slices.ContainsFunc(work.MarkedBy, skipsWork) {
			return true
		}
	}
	return false
}

// skipsOnRefusal reports whether next never runs if s changes no row.
func (s *Step) skipsOnRefusal(next *Step) bool {
	return slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.isAbout(next) && q.OnDuplicate == skipped })
}

// earlierWork returns the index of an unguarded write before l that their transaction commits even if l takes no effect, or -1.
func (l located) earlierWork() int {
	if !slices.ContainsFunc(l.step.Sequels, func(q Sequel) bool { return q.Role == commit && q.OnDuplicate == runs }) {
		return -1
	}
	for i := 0; &l.flow.Steps[i] != l.step; i++ {
		switch s := &l.flow.Steps[i]; {
		case !slices.Contains(l.step.Partners, i), s.Auxiliary, s.isClaim():
		case s.stopsDuplicate(): // an earlier condition decides on both
			return -1
		case l.flow.needsGuard(s):
			return i
		}
	}
	return -1
}

// needsGuard reports whether s applies a message, and has no condition of its own.
func (f *Flow) needsGuard(s *Step) bool {
	claimsRow := func(other Step) bool { return other.Target == s.Target && other.isClaim() }
	switch {
	case s.Role == inbox, s.Role == mark:
		return false
	case s.Role == change && heuristic.DeliveryTable.Matches(s.Target):
		return false
	case s.Role == change && s.Verb != verbInsert && slices.ContainsFunc(f.Steps, claimsRow): // it completes the record of the message
		return false
	}
	return s.Role.isEffect() && !slices.ContainsFunc(s.Conditions, s.rejectsBy)
}

// followsHeededGuard reports whether the row count of another conditional write decides on both l and next.
func (l located) followsHeededGuard(next *Step) bool {
	return slices.ContainsFunc(l.flow.Steps, func(s Step) bool {
		isGuard := s.Role == change && len(s.Conditions) > 0 && !heuristic.DeliveryTable.Matches(s.Target)
		return isGuard && s.skipsOnRefusal(next) && s.skipsOnRefusal(l.step)
	})
}

// setRelations sets the Excluded and the Answers of o, once its AfterRefusal is known.
func (b *builder) setRelations(o *occurrence) {
	if !o.Handled || o.Role != change || o.Auxiliary {
		return
	}
	// An update may also refuse a message that is late or invalid, which does not deserve the usual answer.
	// So may an insert with a second key, as when another member has taken the seat.
	isRepeated := func(key []string) bool { return b.repeatsKey(o, b.Store.TableOf(o.effect), key) }
	refusesOnlyDuplicates := o.Conflict == sqltext.ConflictNothing && slicex.Count(o.Declared, isRepeated) <= 1
	// An ignored insert has no ID, so an event with that ID would name no row.
	readsID := last(o.path).Func.Any(func(n *ir.Node) bool { return n.IsCall() && strings.HasSuffix(n.Text, ".LastInsertId") })
	for i, next := range b.steps {
		switch {
		case !next.Role.isEffect(), next.Auxiliary, !precedes(o, next):
		case !b.followsChange(o, next):
			o.Excluded = append(o.Excluded, i)
		case refusesOnlyDuplicates && !readsID && slices.Contains(o.AfterRefusal, i) && b.sendsSameEvent(next):
			o.Answers = append(o.Answers, i)
		}
	}
}

// setMarks sets the MarkedBy of o.
func (b *builder) setMarks(o *occurrence) {
	followsInsert := func(earlier *occurrence) bool {
		return earlier.Conflict == sqltext.ConflictNothing && precedes(earlier, o)
	}
	if !o.Handled || o.Role != work && o.Role != publish || !slices.ContainsFunc(b.steps, followsInsert) {
		return
	}
	for i, next := range b.steps {
		if isUpdate := next.Role.writes() && next.Verb != verbInsert; isUpdate && precedes(o, next) && b.fateOf(o, outcome.Fails, next) == skipped {
			o.MarkedBy = append(o.MarkedBy, i)
		}
	}
}

// followsChange reports whether next may run after o has changed a row.
func (x *extractor) followsChange(o, next *occurrence) bool {
	if !o.appliesOnce() { // its success says as much, and that evaluation is shared
		return x.followsSuccess(o, next)
	}
	level, _ := ir.CommonPrefix(o.path, next.path)
	runsAfter := func(given outcome.Outcome) bool {
		return x.Outcomes.After(o.path[level:], given).Runs(next.path[level:]) != outcome.Never
	}
	return runsAfter(outcome.OneRow) || runsAfter(outcome.TwoRows)
}

// sendsSameEvent reports whether o publishes an event that its consumers can recognize if it comes again.
func (x *extractor) sendsSameEvent(o *occurrence) bool {
	n := last(o.path).Node
	// A call that only looks like a publish may send a mail, and a job asks for its work to be done again.
	isEvent := func(e *ir.Effect) bool {
		return e.Kind == catalog.Publish && !e.ByName && !e.Inferred && !catalog.JobRunners.Has(e.Broker) && !catalog.JobRunners.Has(n.Static)
	}
	if o.Role != publish || !n.HasEffect(isEvent) {
		return false
	}
	return !x.keyAt(o.path, n.ArgLineage[min(ir.Btoi(n.Recv), len(n.ArgLineage)):]...).IsGenerated
}
