package facts

import (
	"cmp"
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/ssax"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// Told are the kinds of effects for which a function is told of. No rule follows
// outside calls into another package yet, and there are many.
const Told = ^(ir.CallsParam | ir.Outside)

// exporter picks what a package tells those that import it.
type exporter struct {
	*Package
	summary *summary.Table
	// kept are the functions with a graph in the table, whole those of them
	// that do something; of the others only the results are told.
	kept, whole map[string]bool
	ifaces      map[string]bool
}

// Export adds the facts of the package to a summary, unless it has none.
func (l *Package) Export(to *Summary, effects *summary.Table) error {
	x := &exporter{Package: l, summary: effects, kept: map[string]bool{}, whole: map[string]bool{}, ifaces: map[string]bool{}}
	x.pick()
	var funcs []*ir.Func
	for _, s := range slices.Sorted(maps.Keys(x.kept)) {
		if x.built[s] && l.tables.owner[s] == nil {
			funcs = append(funcs, x.trimmed(s))
		}
	}
	h := x.head()
	if len(funcs) == 0 && len(h.Types) == 0 && len(h.Funcs) == 0 && len(h.Live) == 0 && len(h.Channels) == 0 && len(h.Declares) == 0 {
		return nil
	}
	t, err := pack(l.lowerer.Units[0].Path, h, funcs)
	if err != nil {
		return err
	}
	to.add(t)
	return nil
}

// pick decides which functions matter: those that do something, and, in a package
// that has to do with handles at all, those that hand one back or a function.
func (x *exporter) pick() {
	matters := false
	for s, f := range x.prog.Funcs {
		switch {
		case f.Test:
		case x.summary.Reach(s)&Told != 0:
			x.kept[s], x.whole[s] = true, true
			matters = matters || x.built[s]
		case slices.ContainsFunc(f.Returns, carriesHandle):
			x.kept[s] = true
			matters = matters || x.built[s] && slices.ContainsFunc(f.Returns, hasClass)
		}
	}
	if !matters {
		maps.DeleteFunc(x.kept, func(s string, _ bool) bool { return x.built[s] })
	}
}

// hasClass reports whether a value or a part of it is known to be a handle.
func hasClass(v *ir.Value) bool {
	return v != nil && (v.Class != "" && v.Class != catalog.Message || slices.ContainsFunc(v.Of, hasClass))
}

// carriesHandle reports whether a result says where a handle or a function
// comes from.
func carriesHandle(v *ir.Value) bool {
	if v == nil {
		return false
	}
	switch v.Kind {
	case ir.ValueFunc, ir.ValueClosure, ir.ValueParam, ir.ValueFree, ir.ValueCtxValue, ir.ValueWithValue:
		return v.Type != lower.TextType
	case ir.ValueUnknown, ir.ValueNil, ir.ValueConst:
		return false
	}
	return v.Class != "" || slices.ContainsFunc(v.Of, carriesHandle)
}

// trimmed is a graph without what only its own package needs.
func (x *exporter) trimmed(symbol string) *ir.Func {
	f := *x.prog.Funcs[symbol]
	f.Params, f.Free = unnamed(f.Params), unnamed(f.Free)
	if !x.whole[symbol] {
		f.Blocks, f.Nodes = nil, nil
		return &f
	}
	nodes := make([]*ir.Node, len(f.Nodes))
	for i, n := range f.Nodes {
		if n != nil && x.matters(n) {
			nodes[i] = x.trimmedNode(n)
		}
	}
	blocks := slices.Clone(f.Blocks)
	for i := range blocks {
		var ids []int
		for _, id := range blocks[i].Nodes {
			if nodes[id] != nil {
				ids = append(ids, id)
			}
		}
		blocks[i].Nodes = ids
	}
	f.Nodes, f.Blocks = nodes, blocks
	return &f
}

func unnamed(list []ir.Param) []ir.Param {
	out := slices.Clone(list)
	for i := range out {
		out[i].Name = ""
	}
	return out
}

// trimmedNode drops what was guessed here: the packages above may know more.
func (x *exporter) trimmedNode(n *ir.Node) *ir.Node {
	out := *n
	if slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.ByName || e.Declared }) {
		out.Effects = nil
	}
	if out.Iface != "" {
		x.ifaces[out.Iface] = true
	}
	return &out
}

// matters reports whether a node can change anything for a caller. Calls that
// nobody knows do only what the functions they are given do.
func (x *exporter) matters(n *ir.Node) bool {
	if n.Kind > ir.NodeDefer || n.Entry != nil || len(n.Effects) > 0 {
		return true
	}
	if n.Dynamic != nil || x.kept[n.Static] || len(n.Declared) > 0 {
		return true
	}
	if n.Iface != "" {
		key := n.Iface + "." + n.Method
		if len(x.calls.Implementations(key)) > 0 || x.calls.LibraryMethod(key) != nil {
			return true
		}
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return holdsFunc(v, 4) })
}

// holdsFunc reports whether a value may be a function.
func holdsFunc(v *ir.Value, depth int) bool {
	if v == nil || depth == 0 {
		return false
	}
	switch v.Kind {
	case ir.ValueFunc, ir.ValueClosure:
		return true
	case ir.ValueParam, ir.ValueFree:
		return v.Class == "" && v.Type == ""
	}
	return slices.ContainsFunc(v.Of, func(x *ir.Value) bool { return holdsFunc(x, depth-1) })
}

// head is the table's part for linking.
func (x *exporter) head() head {
	h := head{Types: x.types(), Declares: x.ownDeclares(x.tables)}
	below := map[string]bool{}
	for _, t := range x.tables.types {
		below[t.Name] = true
	}
	for _, t := range h.Types {
		below[t.Name] = true
	}
	for _, name := range x.converted {
		if below[name] && !x.tables.live[name] {
			h.Live = append(h.Live, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(x.ifaces)) {
		if set := x.iface(name); set != nil {
			h.Ifaces = append(h.Ifaces, *set)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(x.funcs)) {
		symbols := slices.DeleteFunc(slices.Clone(x.funcs[key]), func(s string) bool { return !x.kept[s] })
		if len(symbols) > 0 {
			h.Funcs = append(h.Funcs, funcsIn{key, symbols})
		}
	}
	for _, c := range x.summary.PublishingChannels() {
		if !slices.Contains(x.tables.channels, c) {
			h.Channels = append(h.Channels, c)
		}
	}
	return h
}

// types are the package's own that have a method that matters.
func (x *exporter) types() []typeSet {
	known := map[string]bool{}
	for _, t := range x.tables.types {
		known[t.Name] = true
	}
	var out []typeSet
	for _, t := range x.mine {
		if known[t.Name] {
			continue
		}
		kept := typeSet{Name: t.Name, Hashes: t.Hashes}
		for _, m := range t.Methods {
			if !x.kept[m.Symbol] && x.tables.owner[m.Symbol] == nil {
				m.Symbol = ""
			}
			if m.Symbol != "" || m.Library.Name != "" {
				kept.Methods = append(kept.Methods, m)
			}
		}
		if len(kept.Methods) > 0 {
			out = append(out, kept)
		}
	}
	return out
}

// iface describes an interface that this package's code calls through; nil if a
// table below has it or nothing of the module can implement it.
func (x *exporter) iface(name string) *ifaceSet {
	if x.tables.ifaces[name] != nil {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(x.lowerer.Ifaces)) {
		m := x.lowerer.Ifaces[key]
		if key != name+"."+m.Method.Name() {
			continue
		}
		i, ok := m.Typ.Underlying().(*types.Interface)
		if !ok || ssax.SkipInterface(m.Typ) {
			return nil
		}
		set := &ifaceSet{Name: name, Foreign: !x.ofModule(m.Typ)}
		for f := range i.Methods() {
			set.Methods = append(set.Methods, methodName{f.Name(), methodHash(f, f.Signature())})
		}
		slices.SortFunc(set.Methods, func(a, b methodName) int { return cmp.Compare(a.Hash, b.Hash) })
		return set
	}
	return nil
}

// ownDeclares are what the package itself declares, for its table.
func (p *Package) ownDeclares(below *tables) []summary.Declares {
	var out []summary.Declares
	for _, key := range slices.Sorted(maps.Keys(p.lowerer.Declares)) {
		if below.declares[key] == nil {
			out = append(out, summary.Declares{Key: key, Says: p.lowerer.Declares[key]})
		}
	}
	return out
}
