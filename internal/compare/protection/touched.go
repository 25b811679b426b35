package protection

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file names the protections that a change touches, so that a pass can say what it rests on.
// It reads the facts that the comparison uses, and decides nothing.

// A State says what a change has done to a protection.
type State uint8

// The states. Of several protections with one name, the greatest counts.
const (
	Added     State = iota // only the new revision has it
	Remains                // both have it, and the comparison has found no fault with it
	NotProven              // the old revision has it, and it is gone or in doubt
)

func (s State) String() string { return [...]string{"added", "remains", "not-proven"}[s] }

// A Touched is a protection with a step in edited code.
type Touched struct {
	// Name is a noun phrase such as "an inbox on payments".
	Name  string
	State State
}

// Edits tells which places of the two revisions are in edited code.
type Edits struct {
	Old, Now func(Call) bool
	// IsDoubted reports whether the comparison has something to say of a place in the new revision.
	IsDoubted func(Call) bool
}

// A kind is a kind of protection. A summary names only a few, so those that mostly serve another come last.
type kind uint8

const (
	anOutbox kind = iota
	anInbox
	aClaim
	aDuplicateCheck
	aVersionGuard
	aStatusGuard
	anotherGuard
	aRelay
	aLateAck
	aLock
	aPartitionKey
	anOption
)

var nouns = [...]string{
	anOutbox: "an outbox", anInbox: "an inbox", aClaim: "a claim of a key", aDuplicateCheck: "a duplicate check",
	aVersionGuard: "a version guard", aStatusGuard: "a status guard", anotherGuard: "a guard", aRelay: "a relay",
	aLateAck: "an acknowledgement after the work", aLock: "a lock", aPartitionKey: "a partition key", anOption: "the option",
}

// A name identifies a protection across revisions. Its complement is "", or words such as " on orders".
type name struct {
	kind
	complement string
}

func (n name) String() string { return nouns[n.kind] + n.complement }

func compareNames(a, b name) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.complement, b.complement))
}

// A safeguard is all protections of one flow that have the same name.
type safeguard struct {
	// calls are the places of its steps.
	calls []Call
	// statements holds the innermost call of each step that has the protection for itself.
	statements []Call
	// isLive reports whether a program may run one of its steps.
	isLive bool
}

// safeguards maps names to the safeguards of a flow.
type safeguards map[name]safeguard

// Touched returns the protections with a step in edited code, sorted by kind and name.
func (ch *Change) Touched(e Edits) []Touched {
	states := map[name]State{}
	// record compares the safeguards of a pair of flows. One that a flow lacks is sought elsewhere, unless that is nil.
	record := func(old, now safeguards, oldElsewhere, nowElsewhere func() safeguards) {
		for _, n := range slices.Concat(slices.Collect(maps.Keys(old)), slices.Collect(maps.Keys(now))) {
			was, is := old[n], now[n]
			if !slices.ContainsFunc(was.calls, e.Old) && !slices.ContainsFunc(is.calls, e.Now) {
				continue
			}
			if was.calls == nil && oldElsewhere != nil {
				was.calls = oldElsewhere()[n].calls
			}
			if is.calls == nil && nowElsewhere != nil {
				is = nowElsewhere()[n]
			}
			states[n] = max(states[n], stateOf(was, is, e))
		}
	}
	// A flow without a partner, or one that leaves shared code to another, has its steps anywhere.
	anyOld := sync.OnceValue(func() safeguards { return mergedSafeguards(ch.old) })
	anyNow := sync.OnceValue(func() safeguards { return mergedSafeguards(ch.now) })
	ifPartial := func(f *Flow, all func() safeguards) func() safeguards {
		if len(f.Omitted) > 0 {
			return all
		}
		return nil
	}
	pairs := ch.flows()
	for i, j := range pairs.forward {
		if old := &ch.old[i]; j < 0 {
			record(safeguardsOf(old), nil, nil, anyNow)
		} else {
			record(safeguardsOf(old), safeguardsOf(&ch.now[j]), ifPartial(old, anyOld), ifPartial(&ch.now[j], anyNow))
		}
	}
	for j, i := range pairs.backward {
		if i < 0 {
			record(nil, safeguardsOf(&ch.now[j]), anyOld, nil)
		}
	}
	record(optionsOf(ch.old), optionsOf(ch.now), nil, nil)
	return slicex.Map(slices.SortedFunc(maps.Keys(states), compareNames), func(n name) Touched { return Touched{n.String(), states[n]} })
}

func stateOf(was, is safeguard, e Edits) State {
	switch {
	case was.calls == nil:
		return Added
	case is.calls == nil, is.protectsLessThan(was): // a deleted statement has no loss
		return NotProven
	case was.isLive && !is.isLive: // the code is there, but no program runs it any more
		return NotProven
	case slices.ContainsFunc(is.calls, e.IsDoubted):
		return NotProven
	}
	return Remains
}

// protectsLessThan reports whether g has fewer steps than old, and fewer statements. A refactoring may
// merge statements into a helper, or calls of a helper into one, but seldom does both.
func (g safeguard) protectsLessThan(old safeguard) bool {
	distinct := func(calls []Call) int { return len(slicex.AppendNew(nil, calls...)) }
	return len(g.statements) < len(old.statements) && distinct(g.statements) < distinct(old.statements)
}

// StepCalls returns the places of the effects, guards, locks and polls of the flows, and the calls that
// lead to them from a handler, relay or other entry point.
func StepCalls(flows []Flow) (calls []Call) {
	for _, at := range find(flows, func(s *Step) bool { return s.Role.isEffect() || s.Locks || s.Poll != nil }) {
		calls = append(calls, at.flow.ownCalls(at.step)...)
		for _, g := range at.step.Guards {
			calls = append(calls, g.At)
		}
	}
	return calls
}

// ownCalls returns the path of s without the calls that only start its consumer or relay.
func (f *Flow) ownCalls(s *Step) []Call { return f.callsOf(s)[s.Starters:] }

// startersOf computes [Step.Starters].
func (x *extractor) startersOf(path []ir.Call) int {
	level := x.unitOf(path)
	if first := path[0].Func; level == 0 && first.Name == "main" && !x.IsHandler(first) && len(x.relays[first]) == 0 {
		level = 1
	}
	return min(level, len(path)-1)
}

func (all safeguards) add(n name, calls ...Call) {
	g := all[n]
	g.calls = append(g.calls, calls...)
	all[n] = g
}

func (all safeguards) addStatement(n name, at Call) {
	g := all[n]
	g.statements = append(g.statements, at)
	all[n] = g
}

// safeguardsOf returns those of a flow.
func safeguardsOf(f *Flow) safeguards {
	all := safeguards{}
	for i := range f.Steps {
		all.addStep(f, &f.Steps[i])
	}
	for _, k := range f.DedupeKeys {
		if k.Store != inTable && k.Purpose == dedupes {
			all.add(name{aDuplicateCheck, " with " + k.Access}, append(slices.Clip(k.Via), k.Path[len(k.Path)-1])...)
		}
	}
	isLive := slices.ContainsFunc(f.Steps, func(s Step) bool { return !s.Dead })
	for n, g := range all {
		g.isLive = isLive
		all[n] = g
	}
	return all
}

// mergedSafeguards returns those of all flows, as if they were one.
func mergedSafeguards(flows []Flow) safeguards {
	all := safeguards{}
	for i := range flows {
		for n, g := range safeguardsOf(&flows[i]) {
			sum := all[n]
			all[n] = safeguard{append(sum.calls, g.calls...), append(sum.statements, g.statements...), sum.isLive || g.isLive}
		}
	}
	return all
}

func (all safeguards) addStep(f *Flow, s *Step) {
	if s.Role == mark || s.Poll != nil { // its conditions and locks are a part of the relay
		return
	}
	calls := f.ownCalls(s)
	places := slices.Concat(calls, s.Identity.Via, slicex.Map(s.Guards, func(g Guard) Call { return g.At }))
	for _, n := range f.protectionsOf(s) {
		all.add(n, places...)
		all.addStatement(n, calls[len(calls)-1])
	}
	if s.Role.isEffect() && s.relays() {
		all.addRelay(f, s)
	}
	if len(s.Partition.Fields) > 0 {
		all.add(name{aPartitionKey, s.after(" on ")}, slices.Concat(calls, s.Partition.Via)...)
	}
	preventsAck := slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role == ack && q.OnFailure == skipped })
	if s.Handled && !s.Auxiliary && (preventsAck || s.IsRetried || s.IsKept || s.IsForwarded) {
		all.add(name{kind: aLateAck}, calls...)
	}
}

// protectionsOf names the protections that belong to the statement of s.
func (f *Flow) protectionsOf(s *Step) (names []name) {
	on := s.after(" on ")
	switch {
	case s.Role == outbox && s.Place != paths.Inside: // nothing shows that it is stored with its change
	case s.Role == outbox:
		names = []name{{anOutbox, s.after(" in ")}}
	case s.Role == inbox && s.Target == "":
		names = []name{{kind: aClaim}}
	case s.Role == inbox:
		names = []name{{anInbox, on}}
	default:
		names = f.guardsOf(s)
	}
	if s.Locks {
		names = append(names, name{aLock, on})
	}
	return names
}

// guardsOf names what keeps a duplicate or late message from s.
func (f *Flow) guardsOf(s *Step) (names []name) {
	on := s.after(" on ")
	if f.hasKey(s) {
		names = append(names, name{aDuplicateCheck, on})
	}
	for _, k := range s.Conditions {
		if admitsAnyValue := k.Literal == "null" && directionOf(k.Op) == -equal; !admitsAnyValue {
			names = slicex.AppendNew(names, name{kindOfGuard(k.Column), on})
		}
	}
	for _, g := range s.Guards {
		n := name{kindOfGuard(g.Field), on}
		if g.Column == "" && g.Table != "" && !sameTable(g.Table, s.Target) { // only an inbox guards other tables in this way
			n = name{anInbox, " on " + g.Table}
		}
		names = slicex.AppendNew(names, n)
	}
	return names
}

// addRelay records the relay in which s sends the rows.
func (all safeguards) addRelay(f *Flow, s *Step) {
	for i := range f.Steps {
		if m := &f.Steps[i]; m.Role == mark && s.markedBy().isAbout(m) {
			for j := range f.Steps {
				if part := &f.Steps[j]; part == s || part.Target == m.Target {
					all.add(name{aRelay, m.after(" for ")}, f.ownCalls(part)...)
				}
			}
		}
	}
}

// hasKey reports whether s is an insert that is written to store one row for a message or request.
func (f *Flow) hasKey(s *Step) bool {
	if s.Verb != verbInsert || s.Auxiliary {
		return false
	}
	return s.Conflict != sqltext.ConflictNone || slices.ContainsFunc(f.DedupeKeys, func(k DedupeKey) bool {
		return k.Purpose != anyPurpose && slices.Equal(k.Path, f.callsOf(s))
	})
}

// kindOfGuard classifies a test of a column, or for "" one of whether the row exists.
func kindOfGuard(column string) kind {
	switch {
	case column == "":
		return aDuplicateCheck
	case heuristic.VersionColumn.Matches(column):
		return aVersionGuard
	case heuristic.StateColumn.Matches(column):
		return aStatusGuard
	}
	return anotherGuard
}

// after returns the table or topic of s after some words, or "" if it is not known.
func (s *Step) after(words string) string {
	if s.Target == "" || s.Guessed {
		return ""
	}
	return words + cmp.Or(s.Label, s.Target)
}

// optionsOf returns the safeguards that are options of queues, messages and clients.
func optionsOf(flows []Flow) safeguards {
	all := safeguards{}
	for _, d := range declarationsIn(flows) {
		if d.Strength == catalog.Strong {
			g := catalog.GuaranteeOf(d.Guarantee)
			n := name{anOption, " by which " + strings.TrimSpace(g.Subject+" "+d.Name) + " " + g.Before}
			all.add(n, d.At)
			all.addStatement(n, d.At)
		}
	}
	return all
}
