package flowmap

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A table is an outbox or inbox with the verdicts on the code that maintains it.
type table struct {
	Table
	evidence
	// packages holds those of its relays.
	packages []string
	// wired reports whether the outbox is generated and wraps client calls.
	wired bool
}

func (m *module) addTables() {
	index := m.Program.Recovery
	for _, box := range index.Mailboxes() {
		t := &table{Table: Table{Name: box.Table.Name, Module: m.dirName(m.Dir)}}
		for _, s := range box.Inserts {
			m.tableAt[s.Leaf().Node] = t
		}
		for _, s := range index.StatementsOn(box.Table, func(recovery.Statement) bool { return true }) {
			m.addTableSites(t, s.Query)
		}
		t.Pruning = m.fact(m.pruningOf(box), "found", violations(t.evidence[pruning]))
		if box.Table.IsOutbox {
			m.addRelays(t, box)
		}
		m.tables = append(m.tables, t)
	}
}

// pruningOf returns the evidence that box is pruned. In a module with programs, a delete
// counts only if one of them contains it.
func (m *module) pruningOf(box recovery.Mailbox) verdict.Reason {
	index, prog := m.Program.Recovery, m.Program.IR
	why := index.Pruning(box)
	linked := index.StatementsOn(box.Table, func(s recovery.Statement) bool { return s.Deletes() && index.IsLinked(s.Leaf().Func) })
	if why.Code == verdict.Pruned && len(linked) == 0 && slices.ContainsFunc(prog.Order, func(symbol string) bool { return index.IsLinked(prog.Funcs[symbol]) }) {
		return verdict.PruneUncertain.With("no program imports the package").At(why.Pos)
	}
	return why
}

func (m *module) addRelays(t *table, box recovery.Mailbox) {
	var names []string
	for _, r := range box.Relays {
		m.relayOf[r.Func], t.packages, names = t, append(t.packages, r.Func.Package), append(names, m.title(r.Func))
		t.wired = m.wired[r.Func.Package]
		for _, send := range r.Sends() {
			m.addTableSites(t, send)
		}
	}
	summary := cmp.Or(strings.Join(slices.Compact(names), ", "), "declared")
	t.Relay = new(m.fact(m.Program.Recovery.Draining(box), summary, slices.Concat(t.evidence[loss], t.evidence[locking])))
	if len(box.Relays) > 0 {
		m.require(&t.evidence, loss, rulename.OutboxRelay, m.place(box.Relays[0].Func.Pos.Start()))
	}
}

// addTableSites adds the verdicts of outboxrelay on q. The facts of t already say what is
// known about the table as a whole, so only its violations are added.
func (m *module) addTableSites(t *table, q recovery.Query) {
	for _, site := range m.sitesVia[q.Path[0].Node.Pos.Start()] {
		if site.Rule == rulename.OutboxRelay && (site.Kind == verdict.RelayStep || site.Verdict == verdict.Unsafe || site.Reasons[0].Code == verdict.CategoryOff) {
			m.addSite(&t.evidence, site)
		}
	}
}

// fact describes a mechanism for which why is the evidence, if there is any.
func (b *Builder) fact(why verdict.Reason, ifSafe string, more []Reason) Fact {
	switch {
	case !why.IsValid():
		return Fact{NotFound, sorted(more)}
	case why.Code == verdict.DeclaredKept:
		ifSafe = "declared"
	case !why.IsSafe():
		ifSafe = "unknown"
	}
	return Fact{ifSafe, sorted(append(slices.Clip(more), b.reason(why)))}
}

// outboxOn returns the outbox that path writes.
func (m *module) outboxOn(path []*pointsto.Call) *table {
	name := ""
	for _, c := range path {
		if t := m.tableAt[c.Node]; t != nil && t.Relay != nil {
			return t
		}
		for _, e := range c.Node.Effects {
			name = cmp.Or(e.Table, name)
		}
	}
	if t := m.outboxIn(path[len(path)-1].Frame.Func.Package); t != nil {
		return t
	}
	return m.unknownOutbox(cmp.Or(name, "outbox"))
}

func (m *module) unknownOutbox(name string) *table {
	unknown := Fact{Summary: "unknown"}
	return &table{Table: Table{Name: name, Module: m.dirName(m.Dir), Relay: &unknown, Pruning: unknown}}
}

// outboxIn returns the outbox whose relay is in the package pkg, or nil.
func (m *module) outboxIn(pkg string) *table {
	for _, t := range slices.Backward(m.tables) {
		if slices.Contains(t.packages, pkg) {
			return t
		}
	}
	return nil
}
