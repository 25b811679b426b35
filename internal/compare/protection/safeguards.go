package protection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file lists the protections of a flow by name. It also lists code that only resembles one, such as
// an insert into a table that is named like an outbox. No report names such code, but it keeps a
// protection that has become harder to read from being called missing.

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

var (
	duplicateRules = []string{rulename.MissingInbox, rulename.CheckThenAct}
	guardRules     = []string{rulename.AssignState, rulename.CheckThenAct, rulename.MissingInbox}
	orderRules     = []string{rulename.PublishUnkeyed, rulename.PublishOutsideTx, rulename.OutboxRelay, rulename.AssignState}
	optionRules    = []string{rulename.EarlyAck, rulename.PublishOutsideTx, rulename.PublishUnconfirmed}
)

var kinds = [...]struct {
	noun string
	// judges are the rules whose finding says that it does not work.
	judges []string
	// concerns are the rules under which its loss is reported, and whose repairs may replace it.
	concerns []string
}{
	anOutbox:        {"an outbox", []string{rulename.PublishOutsideTx}, []string{rulename.PublishOutsideTx}},
	anInbox:         {"an inbox", duplicateRules, duplicateRules},
	aClaim:          {"a claim of a key", duplicateRules, duplicateRules},
	aDuplicateCheck: {"a deduplication check", duplicateRules, guardRules},
	aVersionGuard:   {"a version guard", []string{rulename.AssignState}, guardRules},
	aStatusGuard:    {"a status guard", []string{rulename.AssignState, rulename.CheckThenAct}, guardRules},
	anotherGuard:    {"a guard", []string{rulename.AssignState, rulename.CheckThenAct}, guardRules},
	aRelay:          {"a relay", []string{rulename.OutboxRelay}, []string{rulename.OutboxRelay}},
	aLateAck:        {"an acknowledgement after the work", []string{rulename.EarlyAck}, []string{rulename.EarlyAck}},
	aLock:           {"a lock", []string{rulename.CheckThenAct}, []string{rulename.CheckThenAct, rulename.OutboxRelay}},
	aPartitionKey:   {"a partition key", []string{rulename.PublishUnkeyed}, orderRules},
	anOption:        {"the option", nil, optionRules},
}

// isOrderOfSteps reports whether a protection of kind k lies in the order of several steps, and in no single statement.
func (k kind) isOrderOfSteps() bool { return k == aRelay || k == aLateAck }

// mayReplace reports whether k and other serve one purpose.
func (k kind) mayReplace(other kind) bool {
	dedupes := func(k kind) bool { return k == anInbox || k == aClaim || k == aDuplicateCheck }
	return k == other || dedupes(k) && dedupes(other)
}

// A name identifies a protection across revisions. Its complement is "", or words such as " on orders".
type name struct {
	kind
	complement string
}

func (n name) String() string { return kinds[n.kind].noun + n.complement }

func compareNames(a, b name) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.complement, b.complement))
}

// A use is one place at which a flow has a protection.
type use struct {
	// path leads from the entry point to the protected statement, and own is its part below the calls that only start it.
	path, own []Call
	// inputs are the tests that guard the statement, and the functions that make its key.
	inputs []Call
	// test is the place of a guard in Go, or zero.
	test Call
	// isShown reports whether the code behaves like the protection, and does not only resemble it.
	isShown bool
	// isLive reports whether a program may run it.
	isLive bool
}

func (u use) statement() Call { return u.path[len(u.path)-1] }

// A safeguard is all uses of one name in a flow.
type safeguard []use

// safeguards maps names to the safeguards of a flow.
type safeguards map[name]safeguard

func (all safeguards) add(n name, u use, isShown bool) {
	u.isShown = isShown
	all[n] = append(all[n], u)
}

// safeguardsOf returns those of a flow.
func safeguardsOf(f *Flow) safeguards {
	all := safeguards{}
	for i := range f.Steps {
		all.addStep(f, i)
	}
	isLive := slices.ContainsFunc(f.Steps, func(s Step) bool { return !s.Dead })
	isHandled := slices.ContainsFunc(f.Steps, func(s Step) bool { return s.Handled })
	for _, k := range f.DedupeKeys {
		if k.Store != inTable && k.Purpose == dedupes { // outside a handler, only a name tells it from a cache
			u := use{path: k.Path, own: k.Path[len(k.Path)-1:], inputs: k.Via, isLive: isLive}
			all.add(name{aDuplicateCheck, " with " + k.Access}, u, isHandled)
		}
	}
	return all
}

func (f *Flow) useOf(s *Step) use {
	tests := slicex.Map(s.Guards, func(g Guard) Call { return g.At })
	return use{path: f.callsOf(s), own: f.ownCalls(s), inputs: slices.Concat(tests, s.Identity.Via), isLive: !s.Dead}
}

func (all safeguards) addStep(f *Flow, i int) {
	s := &f.Steps[i]
	if s.Role == mark || s.Poll != nil { // its conditions and locks are a part of the relay
		return
	}
	u, on := f.useOf(s), s.after(" on ")
	switch {
	case s.Role == outbox:
		all.add(name{anOutbox, s.after(" in ")}, u, s.IsSent && s.Place == paths.Inside)
	case s.Role == inbox && s.Target == "":
		all.add(name{kind: aClaim}, u, s.stopsDuplicate())
	case s.Role == inbox: // the role may rest on the name of the table
		all.add(name{anInbox, on}, u, s.refusesDuplicate() && !s.hidesDuplicate())
	case s.Role.isEffect(): // the conditions of a query only select rows
		all.addGuards(f, i)
	}
	if s.Locks {
		all.add(name{aLock, on}, u, s.Place == paths.Inside)
	}
	if s.Role.isEffect() && s.relays() {
		all.addRelay(f, s)
	}
	if key := s.Partition; len(key.Fields) > 0 || key.IsPartial {
		keyed := u
		keyed.inputs = key.Via
		all.add(name{aPartitionKey, on}, keyed, len(key.Fields) > 0)
	}
	if s.Handled && !s.Auxiliary {
		all.add(name{kind: aLateAck}, u, s.ackOnFailure() == skipped || s.IsRetried || s.IsKept || s.IsForwarded)
	}
}

// addGuards records what keeps a duplicate or late message from the step i.
func (all safeguards) addGuards(f *Flow, i int) {
	s := &f.Steps[i]
	u, on := f.useOf(s), s.after(" on ")
	if s.Verb == verbInsert && !s.Auxiliary && (s.Conflict != sqltext.ConflictNone || f.hasDedupeKey(s)) {
		letsPass := s.hidesDuplicate() && f.addsUpAfter(i) // as INSERT IGNORE does before a debit
		all.add(name{aDuplicateCheck, on}, u, s.refusesDuplicate() && !letsPass)
	}
	for _, k := range s.Conditions {
		if admitsAnyValue := k.Literal == "null" && directionOf(k.Op) == -equal; !admitsAnyValue {
			all.add(name{kindOfGuard(k.Column), on}, u, !s.mayOnlySelectBy(k))
		}
	}
	for _, g := range s.Guards {
		n := name{kindOfGuard(g.Field), on}
		if g.Column == "" && g.Table != "" && !sameTable(g.Table, s.Target) { // only an inbox guards other tables in this way
			n = name{anInbox, " on " + g.Table}
		}
		u.test = g.At
		all.add(n, u, true)
	}
}

// hasDedupeKey reports whether the insert s stores a key that may serve to recognize a duplicate.
func (f *Flow) hasDedupeKey(s *Step) bool {
	return slices.ContainsFunc(f.DedupeKeys, func(k DedupeKey) bool { return k.Purpose != anyPurpose && slices.Equal(k.Path, f.callsOf(s)) })
}

// refusesDuplicate reports whether the insert s stores nothing for a duplicate. An upsert stores it again.
func (s *Step) refusesDuplicate() bool {
	switch s.Conflict {
	case sqltext.ConflictNothing:
		return true
	case sqltext.ConflictNone:
		return len(s.Keys) > 0 || s.ExpectsError
	}
	return false
}

// hidesDuplicate reports whether s swallows a conflict, and nothing asks whether there was one.
func (s *Step) hidesDuplicate() bool {
	return s.Conflict == sqltext.ConflictNothing && s.CountDropped && !s.stopsDuplicate()
}

// addsUpAfter reports whether the unit of work that has the step i goes on to an effect that a duplicate would repeat.
func (f *Flow) addsUpAfter(i int) bool {
	unit := f.ownCalls(&f.Steps[i])[0]
	return slices.ContainsFunc(f.Steps[i+1:], func(next Step) bool {
		return next.addsUp() && !next.Auxiliary && f.ownCalls(&next)[0].sharesFunc(unit)
	})
}

// mayOnlySelectBy reports whether the condition k may pick the rows of a cleanup or a sweep, and guard nothing:
//
//	DELETE FROM inbox WHERE processed_at < $1
func (s *Step) mayOnlySelectBy(k Condition) bool {
	if s.Handled {
		return false
	}
	isAge := directionOf(k.Op).orders() && !slices.Contains(s.Advances, k.Column)
	return isAge || s.Verb == string(sqltext.VerbDelete)
}

// addRelay records the relay in which s sends the rows. Any other update in the same loop only resembles a mark.
func (all safeguards) addRelay(f *Flow, s *Step) {
	for i := range f.Steps {
		m := &f.Steps[i]
		if m.Role != mark || !slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.isAbout(m) }) {
			continue
		}
		n := name{aRelay, m.after(" for ")}
		all.add(n, f.useOf(s), m.Marks.Completes)
		for j := range f.Steps {
			if part := &f.Steps[j]; part.Target == m.Target && (part.Role == mark || part.Poll != nil) {
				all.add(n, f.useOf(part), false)
			}
		}
	}
}

// kindOfGuard classifies a test of a column, or for "" one of whether the row exists.
func kindOfGuard(column string) kind {
	switch {
	case column == "":
		return aDuplicateCheck
	case heuristic.VersionColumn.Matches(column):
		return aVersionGuard
	case heuristic.StateColumn.Matches(column) && !heuristic.StateTimeColumn.Matches(column):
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

// optionsOf returns the safeguards that are options of queues, messages and clients. A default shows
// nothing, since a client has it even for a role that it never plays.
func optionsOf(flows []Flow) safeguards {
	all := safeguards{}
	for _, d := range declarationsIn(flows) {
		if d.Strength != catalog.Weak {
			g, at := catalog.GuaranteeOf(d.Guarantee), []Call{d.At}
			n := name{anOption, " by which " + strings.TrimSpace(g.Subject+" "+d.Name) + " " + g.Before}
			all.add(n, use{path: at, own: at, isLive: true}, d.Strength == catalog.Strong && !d.IsDefault)
		}
	}
	return all
}
