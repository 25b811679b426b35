package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// constructorCalls returns the library calls that may have created the consumer or
// delivery channel v. A parameter without callers is assumed to come from a
// constructor of library lib by dependency injection, as is a field that is never assigned.
func (p *Set) constructorCalls(f *ir.Func, v *ir.Value, lib string) []ir.Call {
	m := &constructorSearch{p: p, lib: lib, seen: map[*ir.Value]bool{}}
	m.find(f, v)
	return m.out
}

type constructorSearch struct {
	p    *Set
	lib  string
	seen map[*ir.Value]bool
	out  []ir.Call
}

func (m *constructorSearch) find(f *ir.Func, v *ir.Value) {
	if v == nil || f == nil || m.seen[v] {
		return
	}
	m.seen[v] = true
	switch v.Kind {
	case ir.ValueCall:
		m.call(f, v)
	case ir.ValueField:
		if v.Name == "[]" || v.Name == "<-" {
			m.find(f, v.Of[0])
			return
		}
		m.kept(v.FieldKey())
		if len(m.p.prog.Kept[v.FieldKey()]) == 0 && m.lib != "" && m.p.prog.Whole {
			m.inject(f)
		}
	case ir.ValueGlobal:
		m.kept(v.Name)
	case ir.ValueChoice, ir.ValueCell:
		for _, x := range v.Of {
			m.find(f, x)
		}
	case ir.ValueParam:
		m.param(f, v.Index)
	case ir.ValueFree:
		m.free(f, v.Index)
	}
}

func (m *constructorSearch) call(f *ir.Func, v *ir.Value) {
	if v.Index >= len(f.Nodes) || f.Nodes[v.Index] == nil {
		return
	}
	n := f.Nodes[v.Index]
	if n.Entry != nil {
		if lower.TakesConsumerSettings(n.Entry) {
			m.out = append(m.out, ir.Call{Func: f, Node: n})
		} else if n.Recv {
			m.find(f, n.Args[0])
		}
		return
	}
	for _, s := range m.p.calls.Resolve(n).Symbols {
		if g := m.p.prog.Funcs[s]; g != nil && v.Result < len(g.Returns) {
			m.find(g, g.Returns[v.Result])
		}
	}
}

func (m *constructorSearch) kept(key string) {
	for _, k := range m.p.prog.Kept[key] {
		m.find(m.p.prog.Funcs[k.Func], k.Value)
	}
}

func (m *constructorSearch) param(f *ir.Func, index int) {
	called := false
	for _, c := range slices.Compact(slices.Clone(m.p.calls.Callers(f.Symbol))) {
		g := m.p.prog.Funcs[c]
		if g == nil || g.Test {
			continue
		}
		for _, n := range g.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && n.Entry == nil && index < len(n.Args) && m.p.calls.MayCall(g, n, f.Symbol) {
				called = true
				m.find(g, n.Args[index])
			}
		}
	}
	if !called && m.lib != "" {
		m.inject(f)
	}
}

// inject adds the constructors that may provide a consumer to f: those of its package, or
// else those of its programs if they all select one ack mode.
func (m *constructorSearch) inject(f *ir.Func) {
	found := m.providers(m.p.prog.InPackage(f.Package))
	if len(found) == 0 && m.p.prog.Whole {
		all := m.p.providers.Get(m.lib, func(string) []ir.Call { return m.providers(m.p.prog.Order) })
		found = slices.DeleteFunc(slices.Clone(all), func(c ir.Call) bool {
			from, to := m.p.calls.BinariesOf(c.Func.Package), m.p.calls.BinariesOf(f.Package)
			return from == callgraph.AllBinaries || to == callgraph.AllBinaries || !from.Intersects(to)
		})
		if slices.ContainsFunc(found, func(c ir.Call) bool { return c.Node.Mode().Ack != found[0].Node.Mode().Ack }) {
			return
		}
	}
	m.out = append(m.out, found...)
}

// providers returns the library calls whose results the given functions return.
func (m *constructorSearch) providers(symbols []string) []ir.Call {
	var out []ir.Call
	for _, s := range symbols {
		g := m.p.prog.Funcs[s]
		for _, v := range g.Returns {
			for v != nil && v.Kind == ir.ValueCell && len(v.Of) > 0 { // a shutdown hook captures it
				v = v.Of[0]
			}
			if g.Test || v == nil || v.Kind != ir.ValueCall || v.Index >= len(g.Nodes) || g.Nodes[v.Index] == nil {
				continue
			}
			if n := g.Nodes[v.Index]; n.Entry != nil && lower.TakesConsumerSettings(n.Entry) && n.Entry.Symbol.Package == m.lib {
				out = append(out, ir.Call{Func: g, Node: n})
			}
		}
	}
	return out
}

// free finds the value that a closure captures, where it is called or passed on.
func (m *constructorSearch) free(f *ir.Func, index int) {
	parent := m.p.prog.Funcs[f.Parent]
	if parent == nil {
		return
	}
	for _, n := range parent.Nodes {
		if n == nil {
			continue
		}
		for _, v := range slices.Concat([]*ir.Value{n.Dynamic}, n.Args, n.Results) {
			if v != nil && v.Kind == ir.ValueClosure && v.Name == f.Symbol && index < len(v.Of) {
				m.find(parent, v.Of[index])
				return
			}
		}
	}
}

// consumerConfigCalls returns the calls that configure the consumer used by n: n
// itself and the constructors of its receiver or channel.
func (p *Set) consumerConfigCalls(f *ir.Func, n *ir.Node) []ir.Call {
	var out []ir.Call
	if n.Entry != nil && lower.TakesConsumerSettings(n.Entry) {
		out = append(out, ir.Call{Func: f, Node: n})
	}
	if n.Entry != nil && n.Entry.Kind == catalog.Handler && !n.Recv {
		return out
	}
	lib := ""
	if n.Entry != nil {
		lib = n.Entry.Symbol.Package
	}
	if len(n.Args) > 0 {
		out = append(out, p.constructorCalls(f, n.Args[0], lib)...)
	}
	for _, c := range n.Received() {
		out = append(out, p.constructorCalls(f, c, lib)...)
	}
	return out
}
