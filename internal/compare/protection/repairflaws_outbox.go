package protection

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file relates the row of an outbox to the writes that commit with it, and to the relay that sends it.

// WriteLeftOut returns one of the changes, which the old call at was has followed, that now commits without an event.
// places are the sites that have taken the place of that call.
func (ch *Change) WriteLeftOut(was token.Position, changes []finding.Change, places []token.Position) (write string, at token.Position) {
	for i := range ch.old {
		old := &ch.old[i]
		if len(eventsAt(ch.old[i:i+1], was)) == 0 {
			continue
		}
		for _, now := range ch.flowsInPlaceOf(i, places) {
			for before, after := range matchSteps(old, now).forward {
				step := located{old, &old.Steps[before]}
				isStep := func(c finding.Change) bool { return step.isAt(c.Call) && step.isAt(c.Statement) }
				if after < 0 || step.step.Role != change || !slices.ContainsFunc(changes, isStep) {
					continue
				}
				commitsWith := func(event Step) bool { return slices.Contains(event.CommitsWith, after) }
				if s := &now.Steps[after]; !slices.ContainsFunc(now.Steps, commitsWith) {
					return s.String(), now.innermostEditable(s)
				}
			}
		}
	}
	return "", token.Position{}
}

// flowsInPlaceOf returns the new flows that stand for the old flow i: its partner, or else those that reach one of the places.
func (ch *Change) flowsInPlaceOf(i int, places []token.Position) (flows []*Flow) {
	if j := ch.flows().forward[i]; j >= 0 {
		return []*Flow{&ch.now[j]}
	}
	for j := range ch.now {
		if slices.ContainsFunc(places, func(pos token.Position) bool { return len(stepsAt(ch.now[j:j+1], pos)) > 0 }) {
			flows = append(flows, &ch.now[j])
		}
	}
	return flows
}

// writesCommittedWith computes [RepairFlaws.CommitsWith].
func (b *builder) writesCommittedWith(event *occurrence) (steps []int) {
	for i, write := range b.steps {
		if write.Role != change {
			continue
		}
		// The path from the entry point may pass a callback whose transactions are not known, so start where the two part.
		level, forks := ir.CommonPrefix(event.path, write.path)
		isOneStatement := slices.Equal(event.path, write.path)
		if isOneStatement || write.Tx > 0 && write.Tx == event.Tx ||
			forks && paths.TransactionsOf(b.Program).Share(event.path[level:], write.path[level:]) == paths.Together {
			steps = append(steps, i)
		}
	}
	return steps
}

// innermostEditable returns the last call on the way to s that is in the user's own code.
func (f *Flow) innermostEditable(s *Step) (at token.Position) {
	for _, c := range f.callsOf(s) {
		if c.Editable {
			at = c.Pos.Start()
		}
	}
	return at
}

// RelaysOtherTable reports whether the publish at send is known not to relay the rows that are stored at the places.
// An outbox without a known relay may have any.
func RelaysOtherTable(flows []Flow, send token.Position, places []token.Position) bool {
	var tables []string
	isOutbox := false
	for _, pos := range places {
		for _, l := range stepsAt(flows, pos) {
			isOutbox = isOutbox || l.step.Role == outbox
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
