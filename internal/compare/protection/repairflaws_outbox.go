package protection

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file relates the row of an outbox to the writes that commit with it, and to the relay that sends it.

// A Write is a change that an old publish has followed, as the new revision makes it.
type Write struct {
	// Name is a noun phrase, and At the innermost call of the user's code that leads to the write.
	Name string
	At   token.Position
	// Events holds the calls on the way to the events that commit with it.
	Events []Call
}

// Writes returns what has become of the changes that the old call at was has followed.
// places are the sites that have taken the place of that call.
func (ch *Change) Writes(was token.Position, changes []finding.Change, places []token.Position) (writes []Write) {
	for i := range ch.old {
		old := &ch.old[i]
		if len(eventsAt(ch.old[i:i+1], was)) == 0 {
			continue
		}
		for _, now := range ch.flowsInPlaceOf(i, places) {
			steps := matchSteps(old, now)
			for before := range old.Steps {
				step := located{old, &old.Steps[before]}
				isStep := func(c finding.Change) bool { return step.isAt(c.Call) && step.isAt(c.Statement) }
				if step.step.Role != change || !slices.ContainsFunc(changes, isStep) {
					continue
				}
				for after, s := range now.Steps {
					// A write that was spelled anew, as an upsert for an update, has no partner.
					isRewritten := steps.forward[before] < 0 && steps.backward[after] < 0 && s.Role == change && sameTable(s.Target, step.step.Target)
					if after == steps.forward[before] || isRewritten {
						writes = append(writes, now.writeAt(after))
					}
				}
			}
		}
	}
	return writes
}

// writeAt describes the step of f with the given index.
func (f *Flow) writeAt(index int) Write {
	w := Write{Name: f.Steps[index].String()}
	for _, c := range f.callsOf(&f.Steps[index]) {
		if c.Editable {
			w.At = c.Pos.Start()
		}
	}
	for _, event := range f.Steps {
		if slices.Contains(event.CommitsWith, index) {
			w.Events = append(w.Events, f.callsOf(&event)...)
		}
	}
	return w
}

// flowsInPlaceOf returns the new flows that stand for the old flow i: its partner, or else those that reach one of the places.
// A partner with another entry point may only be a new copy of the old code.
func (ch *Change) flowsInPlaceOf(i int, places []token.Position) (flows []*Flow) {
	hasPlace := func(j int) bool {
		return slices.ContainsFunc(places, func(pos token.Position) bool { return len(stepsAt(ch.now[j:j+1], pos)) > 0 })
	}
	if j := ch.flows().forward[i]; j >= 0 && (ch.now[j].Entry == ch.old[i].Entry || hasPlace(j)) {
		return []*Flow{&ch.now[j]}
	}
	for j := range ch.now {
		if hasPlace(j) {
			flows = append(flows, &ch.now[j])
		}
	}
	return flows
}

// writesCommittedWith computes [RepairFlaws.CommitsWith].
func (b *builder) writesCommittedWith(event *occurrence) (steps []int) {
	for i, write := range b.steps {
		if write.Role == change && b.commitTogether(event, write) {
			steps = append(steps, i)
		}
	}
	return steps
}

// isWrapped reports whether a wired outbox may store the message of c.
func isWrapped(c ir.Call) bool { return c.Node.Intercept != nil }

// storingPath returns the calls that lead to the statement of o. A wrapped call stands for the
// insert that replaces it, and the publisher below it runs only in the relay.
func storingPath(o *occurrence) []ir.Call {
	if i := slices.IndexFunc(o.path, isWrapped); i >= 0 && o.Role == publish {
		return o.path[:i+1]
	}
	return o.path
}

// commitTogether reports whether some run makes both statements, and they are then in one transaction.
func (x *extractor) commitTogether(a, b *occurrence) bool {
	toA, toB := storingPath(a), storingPath(b)
	level, forks := ir.CommonPrefix(toA, toB)
	switch {
	case !forks:
		return slices.Equal(toA, toB) // one statement has both
	case !mayFollow(toA[level], toB[level]) && !mayFollow(toB[level], toA[level]): // they are in different branches
		return false
	case a.Tx > 0 && a.Tx == b.Tx:
		return true
	}
	// The path from the entry point may pass a callback whose transactions are not known, so start where the two part.
	return paths.TransactionsOf(x.Program).Share(toA[level:], toB[level:]) == paths.Together
}

// selectsSomeRows reports whether the insert e copies a row only if that passes a test, other than that of its key:
//
//	INSERT INTO outbox SELECT ... FROM orders WHERE id = $1 AND total > 100
func selectsSomeRows(e *ir.Effect) bool {
	isTest := func(c store.Comparison) bool {
		return c.From == sqltext.FromLiteral || c.From == sqltext.FromNull || directionOf(c.Op) != equal
	}
	return e.Statement != nil && filtersInsert(e.Statement) && namesOtherTable(e.Statement) && slices.ContainsFunc(store.FilterOf(e).Comparisons, isTest)
}

// RelaysOtherTable reports whether the publish at send is known not to relay the rows that are stored at the places.
// An outbox without a known relay may have any.
func RelaysOtherTable(flows []Flow, send token.Position, places []token.Position) bool {
	var tables []string
	isOutbox := false
	for _, pos := range places {
		for _, l := range stepsAt(flows, pos) {
			isWired := l.step.Role == publish && len(l.step.CommitsWith) > 0
			isOutbox = isOutbox || l.step.Role == outbox || isWired
			for i, s := range l.flow.Steps {
				// Where the publish remains, a sweeper sends the row of the change itself.
				if s.Role.writes() && (&l.flow.Steps[i] == l.step || l.step.Role == publish) {
					tables = append(tables, s.Target)
				}
			}
		}
	}
	own := find(flows, func(s *Step) bool {
		isRelayed := func(table string) bool {
			return slices.ContainsFunc(s.RelayedTables, func(t string) bool { return sameTable(t, table) })
		}
		return slices.ContainsFunc(tables, isRelayed)
	})
	return (len(own) > 0 || !isOutbox) && !slices.ContainsFunc(own, func(l located) bool { return l.isAt(send) })
}

// tablesRelayedBy computes [RepairFlaws.RelayedTables].
func (x *extractor) tablesRelayedBy(o *occurrence) (tables []string) {
	for _, r := range x.relaysOn(o.path) {
		if slices.ContainsFunc(r.Sends(), func(send recovery.Query) bool { return includes(o.path, send.Path) }) {
			tables = append(tables, r.Table.Name)
		}
	}
	return tables
}
