package flowmap

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the outboxes and relays that only calling contexts reveal, such as a
// relay that passes its rows through a channel. The rules have no verdict on them, so
// their flows are never safe from loss.

// inferOutboxes finds the background loops that read rows, publish, and update or delete
// in a table of events.
func (m *module) inferOutboxes() {
	inferred := map[string]*table{}
	marked := map[*pointsto.Frame]string{}
	for _, leaf := range m.callsWhere(func(c *pointsto.Call) bool { return m.sends(c) && !m.writesOutbox(c.Node) }) {
		stack := slices.Collect(leaf.Stack())
		if slices.ContainsFunc(stack, func(c *pointsto.Call) bool {
			return m.relayOf[c.Frame.Func] != nil || m.pass.Prog.IsEntry(c.Frame.Func)
		}) {
			continue
		}
		for _, c := range stack {
			if _, ok := marked[c.Frame]; !ok && c.Node.InLoop {
				marked[c.Frame] = markedTable(c.Frame)
			}
			if name := marked[c.Frame]; name != "" && c.Node.InLoop {
				inferred[name] = m.addInferredRelay(name, c.Frame.Func)
				break
			}
		}
	}
	m.addInferredWriters(inferred)
}

// markedTable returns the table of events that f changes, provided that f also reads and
// inserts nothing.
func markedTable(f *pointsto.Frame) string {
	name, reads := "", false
	for frame := range cfg.Reachable(callees, f) {
		for _, c := range frame.Calls {
			reads = reads || hasKind(c.Node, ir.Reads)
			switch s := statementOf(c); {
			case s == nil:
			case s.Verb == sqltext.VerbInsert:
				return ""
			case s.Writes && (heuristic.EventLogTable.Matches(s.Table) || heuristic.OutboxTable.Matches(s.Table)):
				name, reads = s.Table, reads || s.Returning
			}
		}
	}
	if !reads {
		return ""
	}
	return name
}

// statementOf returns the SQL statement that c runs, directly or as a prepared one, or nil.
func statementOf(c *pointsto.Call) *sqltext.Statement {
	for _, e := range c.Node.Effects {
		if e.Statement != nil && e.Statement.Table != "" {
			return e.Statement
		}
	}
	if c.Receiver == nil || !hasKind(c.Node, ir.Writes) {
		return nil
	}
	for _, o := range c.Receiver.Objects() {
		if prepare := o.Origin; prepare != nil && strings.Contains(prepare.Node.Text, "Prepare") && len(prepare.Args) > 0 {
			for _, text := range prepare.Args[len(prepare.Args)-1].Texts() {
				if list := sqltext.ParseText(text.Value); len(list) == 1 {
					return &list[0]
				}
			}
		}
	}
	return nil
}

func (m *module) outboxNamed(name string) *table {
	for _, t := range m.tables {
		if t.Name == name && t.Module == m.dirName(m.Dir) && t.Relay != nil {
			return t
		}
	}
	return nil
}

func (m *module) addInferredRelay(name string, f *ir.Func) *table {
	t := m.outboxNamed(name)
	if t == nil {
		t = m.unknownOutbox(name)
		m.tables = append(m.tables, t)
	}
	why := noVerdict.at(m.place(f.Pos.Start()), rulename.OutboxRelay)
	t.add(loss, why)
	if len(t.packages) == 0 {
		t.Relay = &Fact{m.title(f), []Reason{why}}
	}
	m.relayOf[f], t.packages = t, append(t.packages, f.Package)
	return t
}

// addInferredWriters finds the inserts into the inferred outboxes, and those of an entity
// whose TableName method names any outbox.
func (m *module) addInferredWriters(inferred map[string]*table) {
	if len(m.relayOf) == 0 {
		return
	}
	for _, f := range m.funcs {
		if len(inferred) > 0 && m.Program.Summary.Reach(f.Symbol).Has(ir.Writes) && m.inScope(f) {
			m.wiring.Reach(f)
		}
	}
	for _, c := range m.callsWhere(func(c *pointsto.Call) bool { return m.tableAt[c.Node] == nil && hasKind(c.Node, ir.Writes) }) {
		if s := statementOf(c); s != nil && s.Verb == sqltext.VerbInsert {
			m.tableAt[c.Node] = inferred[s.Table]
		} else if len(c.Args) > 0 && c.Node.HasEffect(func(e *ir.Effect) bool { return e.Op == catalog.Insert }) {
			for _, o := range c.Args[0].Objects() {
				m.tableAt[c.Node] = cmp.Or(m.tableAt[c.Node], m.outboxNamed(m.wiring.ConstMethod(o, "TableName")))
			}
		}
	}
}
