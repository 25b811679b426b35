package pkgfacts

import (
	"cmp"
	"go/types"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// ExportedKinds returns the kinds of effect for which a function is exported. External
// calls are followed only in the user's own modules, because they are numerous elsewhere.
func ExportedKinds(own bool) ir.Kinds {
	if own {
		return ^ir.CallsParam
	}
	return ^(ir.CallsParam | ir.CallsExternal)
}

// exporter selects the parts of a package that its importers need.
type exporter struct {
	*Package
	summary *summary.Table
	kinds   ir.Kinds
	// kept is the set of exported functions. Those in withBody keep their blocks; the
	// others keep only their results.
	kept, withBody map[string]bool
	// dispatchers is the set of functions that lead from a delivery to a call of supplied code.
	dispatchers map[string]bool
	ifaces      map[string]bool
}

// Export adds the facts of the package to a summary, unless it has none.
func (l *Package) Export(to *Fact, p *model.Program, kinds ir.Kinds) error {
	x := &exporter{
		Package: l, summary: p.Summary, kinds: kinds,
		kept: map[string]bool{}, withBody: map[string]bool{}, dispatchers: map[string]bool{}, ifaces: map[string]bool{},
	}
	x.selectDispatchers(p.Handlers)
	x.selectFuncs()
	var funcs []*ir.Func
	for _, s := range slices.Sorted(maps.Keys(x.kept)) {
		if x.built[s] && l.imports.owner[s] == nil {
			funcs = append(funcs, x.trimmed(s))
		}
	}
	h := x.header()
	headerEntries := len(h.Types) + len(h.Live) + len(h.Channels) + len(h.Annotations)
	if len(funcs) == 0 && headerEntries == 0 && !slices.ContainsFunc(h.Flows, storesFunc) {
		return nil
	}
	t, err := pack(l.source.Types.Path(), h, funcs)
	if err != nil {
		return err
	}
	to.add(t)
	return nil
}

// selectFuncs selects the functions that have effects and, if the package deals
// with handles at all, those that return a handle or function.
func (x *exporter) selectFuncs() {
	matters := false
	for s, f := range x.prog.Funcs {
		switch {
		case x.withBody[s], x.summary.Reach(s)&x.kinds != 0, x.kinds.Has(ir.CallsExternal) && (len(f.RetryOptions) > 0 || f.Any(buildsRequest)):
			x.kept[s], x.withBody[s] = true, true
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

func buildsRequest(n *ir.Node) bool { return n.HTTPMethod() != "" && n.ErrResult }

// hasClass reports whether a value or a part of it is known to be a handle.
func hasClass(v *ir.Value) bool {
	return v.Contains(func(x *ir.Value) bool { return x.Class != "" && x.Class != catalog.Message })
}

// carriesHandle reports whether the result v may identify a handle or function.
func carriesHandle(v *ir.Value) bool {
	if v == nil {
		return false
	}
	switch v.Kind {
	case ir.ValueFunc, ir.ValueClosure, ir.ValueParam, ir.ValueFree, ir.ValueCtxValue, ir.ValueWithValue:
		return v.Type != classify.StringType
	case ir.ValueUnknown, ir.ValueNil, ir.ValueConst:
		return false
	}
	return v.Class != "" || slices.ContainsFunc(v.Of, carriesHandle)
}

// trimmed returns a copy of a function without the parts that importers do not
// need.
func (x *exporter) trimmed(symbol string) *ir.Func {
	f := *x.prog.Funcs[symbol]
	f.Control = atomic.Value{}
	f.Params, f.Free = withoutNames(f.Params), withoutNames(f.Free)
	if !x.withBody[symbol] {
		f.Blocks, f.Nodes, f.Code = nil, nil, code.Body{}
		return &f
	}
	nodes := make([]*ir.Node, len(f.Nodes))
	client := f.Any(buildsRequest) // its other calls may encode the body
	// An importer that implements one of its interfaces may implement the others too.
	isAbstract := f.Any(func(n *ir.Node) bool { return n.Entry != nil && n.Entry.ByName })
	for i, n := range f.Nodes {
		switch {
		case n == nil:
		case x.isRelevant(n), isAbstract && n.Iface != "", client && n.DataResult && n.ErrResult,
			x.summary.Reach(symbol).Has(ir.Publishes) && derivesContext(&f, n):
			nodes[i] = x.trimmedNode(n)
		case x.dispatchers[symbol] && (x.callsSupplied(n) || x.precedesDispatch(x.prog.Funcs[symbol], n) || n.DataResult): // a result may be the decoded message
			nodes[i] = x.trimmedNode(n)
		}
	}
	blocks := slices.Clone(f.Blocks)
	for i := range blocks {
		blocks[i].Nodes = slices.DeleteFunc(slices.Clone(blocks[i].Nodes), func(id int) bool { return nodes[id] == nil })
	}
	f.Nodes, f.Blocks = nodes, blocks
	return &f
}

// derivesContext reports whether f passes on a context that n returns. Such a context may
// carry a transaction to an intercepted call.
func derivesContext(f *ir.Func, n *ir.Node) bool {
	isResult := func(v *ir.Value) bool {
		return v != nil && v.Type == "Context" && v.HoldsCall(n.ID)
	}
	return n.DataResult && f.Any(func(use *ir.Node) bool {
		return slices.ContainsFunc(use.Args, isResult) || use.Intercept != nil && isResult(use.Intercept.Context)
	})
}

func withoutNames(list []ir.Param) []ir.Param {
	out := slices.Clone(list)
	for i := range out {
		out[i].Name = ""
	}
	return out
}

// trimmedNode returns a copy of n without inferred and annotated effects, since an
// importer may be able to resolve the call.
func (x *exporter) trimmedNode(n *ir.Node) *ir.Node {
	out := *n
	if n.Entry != nil && n.Entry.ByName || slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.ByName || e.Annotated }) {
		out.Effects = nil
	}
	if out.Iface != "" {
		x.ifaces[out.Iface] = true
	}
	return &out
}

// isRelevant reports whether n can affect a caller. An unresolved call is relevant
// only if it takes a function, or waits for one.
func (x *exporter) isRelevant(n *ir.Node) bool {
	if !n.IsCall() || n.Entry != nil || len(n.Effects) > 0 {
		return true
	}
	if n.Dynamic != nil || x.kept[n.Static] || len(n.Annotations()) > 0 || n.Callback().Waits {
		return true
	}
	if n.Iface != "" {
		key := n.Iface + "." + n.Method
		if len(x.calls.Implementations(key)) > 0 || x.calls.LibraryMethod(key) != nil {
			return true
		}
	}
	return slices.ContainsFunc(n.Args, mayBeFunc)
}

// mayBeFunc reports whether v may be or contain a function.
func mayBeFunc(v *ir.Value) bool {
	return v.Contains(func(x *ir.Value) bool {
		isInput := x.Kind == ir.ValueParam || x.Kind == ir.ValueFree
		return x.IsFunc() || isInput && x.Class == "" && x.Type == ""
	})
}

// header returns the linking information of the package.
func (x *exporter) header() summaryHeader {
	h := summaryHeader{Types: x.types()}
	for _, key := range slices.Sorted(maps.Keys(x.source.Annotations)) {
		if x.imports.annotations[key] == nil {
			h.Annotations = append(h.Annotations, summary.AnnotatedName{Key: key, Annotations: x.source.Annotations[key]})
		}
	}
	for _, name := range x.converted {
		isNamed := func(t methodSet) bool { return t.Name == name }
		if (x.imports.known[name] || slices.ContainsFunc(h.Types, isNamed)) && !x.imports.live[name] {
			h.Live = append(h.Live, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(x.ifaces)) {
		if set := x.iface(name); set != nil {
			h.Ifaces = append(h.Ifaces, *set)
		}
	}
	isOmitted := func(symbol string) bool { return !x.kept[symbol] && x.imports.origin(symbol) == "" }
	for _, key := range slices.Sorted(maps.Keys(x.ownFlows)) {
		in := x.ownFlows[key]
		in.Assigned.Funcs = slices.DeleteFunc(slices.Clone(in.Assigned.Funcs), isOmitted)
		in.Merged.Funcs = slices.DeleteFunc(slices.Clone(in.Merged.Funcs), isOmitted)
		if !in.IsEmpty() {
			h.Flows = append(h.Flows, locationFlow{key, in})
		}
	}
	for _, c := range x.summary.PublishingChannels() {
		if !slices.Contains(x.imports.channels, c) {
			h.Channels = append(h.Channels, c)
		}
	}
	return h
}

// storesFunc reports whether f puts a function into its location. A package that has no graphs and
// only passes functions on exports nothing.
func storesFunc(f locationFlow) bool {
	return len(f.Inflow.Assigned.Funcs)+len(f.Inflow.Merged.Funcs) > 0
}

// types returns the types of this package that have an exported graph or a catalog
// method.
func (x *exporter) types() []methodSet {
	var out []methodSet
	for _, t := range x.ownSets {
		if x.imports.known[t.Name] {
			continue
		}
		kept := methodSet{Name: t.Name, Hashes: t.Hashes}
		for _, m := range t.Methods {
			if !x.kept[m.Symbol] && x.imports.owner[m.Symbol] == nil {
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

// iface describes an interface that the package calls through. It returns nil if a
// dependency already describes it or it is a standard interface.
func (x *exporter) iface(name string) *ifaceSet {
	if x.imports.ifaces[name] != nil {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(x.source.Ifaces)) {
		m := x.source.Ifaces[key]
		if key != name+"."+m.Method.Name() {
			continue
		}
		i, ok := m.Typ.Underlying().(*types.Interface)
		if !ok || ssax.IsStdInterface(m.Typ) {
			return nil
		}
		set := &ifaceSet{Name: name, Foreign: !x.inModule(m.Typ)}
		for f := range i.Methods() {
			set.Methods = append(set.Methods, methodName{f.Name(), methodHash(f, f.Signature())})
		}
		slices.SortFunc(set.Methods, func(a, b methodName) int { return cmp.Compare(a.Hash, b.Hash) })
		return set
	}
	return nil
}
