package protection

import (
	"fmt"
	"go/token"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the queues, messages, consumers, jobs and tables that have become less durable,
// and the topics that have lost their single order.

// A Declaration is a place that gives or withholds a [catalog.Guarantee].
type Declaration struct {
	Guarantee, Name string
	Strength        catalog.Strength
	At              Call
	// IsDefault reports whether the code sets no option for it.
	IsDefault bool
}

// declarations returns those of the program. They run while it starts, and so belong to no entry point.
func (x *extractor) declarations() (list []Declaration) {
	type scope struct{ guarantee, library string }
	hasLoose, hasOption := map[scope]bool{}, map[string]bool{}
	for f := range x.IR.All() {
		for _, d := range f.Declarations {
			if d.IsLoose {
				hasLoose[scope{d.Guarantee, d.Library}] = true
			}
		}
		for _, o := range f.RetryOptions {
			hasOption[o.Name] = true
		}
	}
	for f := range x.IR.All() {
		if len(f.Declarations) == 0 || !x.IR.Targets[f.Package] || heuristic.TestSupportFile.Matches(f.Pos.File) {
			continue
		}
		for _, d := range f.Declarations {
			g := catalog.GuaranteeOf(d.Guarantee)
			mayBeOverridden := d.IsDefault && hasLoose[scope{d.Guarantee, d.Library}]
			mayBeNeedless := g.Unless != "" && hasOption[g.Unless] || g.Orders && x.IR.Catalog.Topic(d.Name).Unordered
			if mayBeOverridden || mayBeNeedless {
				d.Strength = catalog.UnknownStrength
			}
			list = append(list, Declaration{d.Guarantee, d.Name, d.Strength, x.place(f, d.Pos), d.IsDefault})
		}
	}
	return list
}

// declarationsIn returns the declarations of all flows. Modules may share one, and so may the instances of a generic function.
func declarationsIn(flows []Flow) (list []Declaration) {
	seen := map[Declaration]bool{}
	for i := range flows {
		for _, d := range flows[i].Declarations {
			if !seen[d] {
				seen[d], list = true, append(list, d)
			}
		}
	}
	return list
}

// persistentMessage is the guarantee that the broker writes a message to its disk.
const persistentMessage = "persistent-message"

// TransientSend returns the place at which a relay makes a message that its broker keeps only in memory.
// The relay is that of the rows which are stored at the places, or it sends there itself. ok is false if there is none.
func TransientSend(flows []Flow, places []token.Position) (at token.Position, ok bool) {
	declarations := declarationsIn(flows)
	for _, send := range find(flows, func(s *Step) bool { return len(s.RelayedTables) > 0 && !s.Dead }) {
		for _, d := range declarations {
			if d.Guarantee != persistentMessage || d.Strength != catalog.Weak {
				continue
			}
			isOfSend := slices.ContainsFunc(slices.Concat(send.flow.callsOf(send.step), send.step.Makers), d.At.sharesFunc)
			if isOfSend && (slices.ContainsFunc(places, send.isAt) || !RelaysOtherTable(flows, send.innermost().Pos.Start(), places)) {
				return d.At.Pos.Start(), true
			}
		}
	}
	return at, false
}

// weakenedDeclarations returns a loss for each declaration that was strong, and is now weak.
func weakenedDeclarations(oldFlows, newFlows []Flow) (losses []Loss) {
	old, now := declarationsIn(oldFlows), declarationsIn(newFlows)
	for i, j := range matchDeclarations(old, now).forward {
		if j < 0 || old[i].Strength != catalog.Strong || now[j].Strength != catalog.Weak {
			continue
		}
		g := catalog.GuaranteeOf(now[j].Guarantee)
		l := Loss{Rule: rulename.EarlyAck, Subject: g.Subject, After: g.After, Harm: g.Harm, Path: []Call{now[j].At}, Former: []Call{old[i].At}}
		switch {
		case g.Publishes:
			l.Rule = rulename.PublishOutsideTx
		case g.Orders:
			l.Rule, l.IsNote = rulename.AssignState, !needsOnePartition(newFlows, now[j].Name)
		}
		if name := old[i].Name; name != "" {
			l.Subject += " " + name
		}
		l.Before = l.Subject + " " + g.Before
		losses = append(losses, l)
	}
	return losses
}

// needsOnePartition reports whether a flow publishes to the named topic without a key that chooses the
// partition, and a handler of the topic makes a change that may depend on the order of its messages.
func needsOnePartition(flows []Flow, topic string) bool {
	lacksKey := func(s *Step) bool { return s.Role == publish && s.Target == topic && len(s.Partition.Via) == 0 }
	needsOrder := func(f Flow) bool { return slices.Contains(f.Topics, topic) && f.mayDependOnOrder() }
	return len(find(flows, lacksKey)) > 0 && slices.ContainsFunc(flows, needsOrder)
}

// mayDependOnOrder reports whether f overwrites a value, or inserts into several tables, whose rows may refer to each other.
func (f *Flow) mayDependOnOrder() bool {
	var tables []string
	for i := range f.Steps {
		switch s := &f.Steps[i]; {
		case s.Role != change, s.Auxiliary, s.Commutes:
		case s.Verb != verbInsert, s.Conflict == sqltext.ConflictUpdate:
			return true
		default:
			tables = append(tables, s.Target)
		}
	}
	return len(sorted(tables)) > 1
}

// matchDeclarations pairs the declarations of two revisions. Those of equal strength come first, so that
// code may move. A new weak one takes the place of a strong one only if it has its name. If neither has a
// name, they must be in the same function, and their package must have as many such declarations as before.
func matchDeclarations(old, now []Declaration) matching {
	m := newMatching(len(old), len(now))
	by := func(interchangeable bool, key func(Declaration) string) {
		m.pair(
			func(i int) string { return old[i].Guarantee + "\n" + key(old[i]) },
			func(i int) string { return now[i].Guarantee + "\n" + key(now[i]) }, interchangeable)
	}
	function := func(d Declaration) string { return d.At.Pos.File + " " + d.At.Function }
	by(true, func(d Declaration) string { return fmt.Sprintln(d.Name, d.Strength, function(d), d.At.Pos.Line) })
	by(true, func(d Declaration) string { return fmt.Sprintln(d.Name, d.Strength, function(d)) })
	by(true, func(d Declaration) string { return fmt.Sprintln(d.Name, d.Strength) })
	// A declaration that was added or removed nearby may be the one that took the place.
	type group struct{ guarantee, dir string }
	groupOf := func(d Declaration) group { return group{d.Guarantee, filepath.Dir(d.At.Pos.File)} }
	added := map[group]int{}
	for _, d := range now {
		added[groupOf(d)]++
	}
	for _, d := range old {
		added[groupOf(d)]--
	}
	by(false, func(d Declaration) string {
		switch {
		case d.Name != "":
			return d.Name
		case added[groupOf(d)] == 0:
			return "\n" + function(d)
		}
		return fmt.Sprintln(d.Strength)
	})
	return m
}

// storageOf computes [Step.Storage].
func (x *extractor) storageOf(o *occurrence) sqltext.Storage {
	keepsMessages := o.Role == outbox || o.Role == inbox || o.Role == mark
	if o.effect == nil || !keepsMessages && (o.Role != change || !o.Handled || o.Auxiliary) {
		return sqltext.StorageUnknown
	}
	if t := x.Store.TableOf(o.effect); t != nil {
		return t.Storage
	}
	return sqltext.StorageUnknown
}

// compareStorage reports a write to a table that a crash now empties:
//
//	ALTER TABLE outbox SET UNLOGGED
func (c *comparison) compareStorage(was, is *Step) {
	if was.Storage != sqltext.StorageDurable || !is.Storage.IsVolatile() {
		return
	}
	l := Loss{
		Rule: rulename.EarlyAck, Table: is.Target, Clue: is.Storage.Keyword(),
		Before: fmt.Sprintf("the table %s survived a crash", is.Target), After: "it is " + is.Storage.String(),
		Harm: "acknowledged work is lost",
	}
	switch is.Role {
	case outbox, mark:
		l.Rule, l.Harm = rulename.OutboxRelay, "unsent events are lost"
	case inbox:
		l.Rule, l.Harm = rulename.MissingInbox, harmRepeated
	}
	c.report(is, l)
}
