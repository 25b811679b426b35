package explain

import (
	"cmp"
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// Site is an interface method, function-typed field or function that can be
// annotated.
type Site struct {
	// Key identifies the site by import path, type and name, or by function symbol.
	// Name is its display name.
	Key, Name, Package string
	// Pos is the position of the site's name.
	Pos ir.Position
	// Declared holds the current annotations, and Inferred those that the analysis
	// derives from the functions in From. Known reports whether inference succeeded.
	Declared, Inferred []directive.Directive
	Known              bool
	From               []string
	// Delivered reports whether the site is called during a delivery. Calls holds the
	// positions of its calls.
	Delivered bool
	Calls     []ir.Position
	// PublishMethods lists the publish-like methods called on an interface-typed field.
	PublishMethods []string
}

// Declarations describes the source of a module to [Sites].
type Declarations struct {
	// Members are the interface methods and fields that can be annotated, with the
	// annotations that they have.
	Members []Site
	// Packages are the analyzed packages, by import path.
	Packages map[string]*types.Package
	// Ifaces holds the interface methods that are called, keyed by "interface.method".
	Ifaces map[string]ssax.IfaceMethod
}

// Sites returns the members of decls, each with the annotations that would describe it.
func Sites(decls Declarations, prog *model.Program) []Site {
	sites, uses := slices.Clone(decls.Members), usesOf(decls, prog)
	var imports memo.Map[string, map[string]bool]
	for i := range sites {
		s, u := &sites[i], uses[sites[i].Key]
		s.From, s.Delivered, s.Calls = u.targets, u.delivered, u.calls
		if len(s.From) == 0 {
			s.From = prog.Calls.FuncsIn(s.Key)
		}
		if s.PublishMethods = u.publishMethods; len(s.PublishMethods) > 0 {
			s.Known, s.Inferred = true, []directive.Directive{{Verb: directive.Mixed, Handle: directive.Receiver}}
			continue
		}
		s.Known = len(s.From) > 0 || u.entry != nil
		if s.Known {
			s.Inferred = inferAnnotations(prog, s.From, u.entry, u.first)
			if visibleThroughImports(prog, u.targets, s.Inferred, memo.Get(&imports, s.Package, decls.importsOf)) {
				s.Inferred = nil
			}
		}
	}
	return append(sites, handlerSites(prog)...)
}

// A use holds what the program does with an interface method or a field.
type use struct {
	// targets and entry are the implementations of a method, and first is one of its calls.
	targets []string
	entry   *catalog.Entry
	first   *ir.Node
	// The other fields are as in [Site].
	delivered      bool
	calls          []ir.Position
	publishMethods []string
}

// usesOf returns the uses by the keys of their sites.
func usesOf(decls Declarations, prog *model.Program) map[string]use {
	uses := map[string]use{}
	for _, name := range slices.Sorted(maps.Keys(decls.Ifaces)) {
		method := ssax.FuncKey(decls.Ifaces[name].Method)
		targets := slices.Concat(uses[method].targets, prog.Calls.Implementations(name))
		slices.Sort(targets)
		uses[method] = use{targets: slices.Compact(targets), entry: cmp.Or(prog.Calls.LibraryMethod(name), uses[method].entry)}
	}
	for f, n := range prog.IR.Nodes() {
		m, ok := decls.Ifaces[n.Iface+"."+n.Method]
		if !ok {
			continue
		}
		method := ssax.FuncKey(m.Method)
		u := uses[method]
		u.first, u.calls = cmp.Or(u.first, n), append(u.calls, n.Pos)
		u.delivered = u.delivered || prog.Handlers.Reaches(f.Symbol)
		uses[method] = u

		field, e := ir.WithoutTypeArgs(n.Args[0].FieldKey()), summary.EffectByName(n)
		if n.Entry != nil || field == "" || e == nil || ir.KindOf(e) != ir.Publishes {
			continue
		}
		u = uses[field]
		u.calls = append(u.calls, n.Pos)
		if !slices.Contains(u.publishMethods, method) {
			u.publishMethods = append(u.publishMethods, method)
		}
		uses[field] = u
	}
	return uses
}

// importsOf returns the paths of a package and its transitive imports.
func (d Declarations) importsOf(path string) map[string]bool {
	below := map[string]bool{}
	if root := d.Packages[path]; root != nil {
		for pkg := range cfg.Reachable((*types.Package).Imports, root) {
			below[pkg.Path()] = true
		}
	}
	return below
}

// visibleThroughImports reports whether an implementation in one of the packages in
// below already has the effects that wants would declare.
func visibleThroughImports(p *model.Program, from []string, wants []directive.Directive, below map[string]bool) bool {
	kinds := map[string]ir.Kinds{directive.Write: ir.Writes, directive.Publish: ir.Publishes, directive.Outbox: ir.WritesOutbox, directive.Tx: ir.Transacts, directive.Read: ir.Reads}
	want := ir.Kinds(0)
	for _, d := range wants {
		want |= kinds[d.Verb]
	}
	return want != 0 && slices.ContainsFunc(from, func(s string) bool {
		f := p.IR.Funcs[s]
		return f != nil && below[f.Package] && p.Summary.Reach(s).Has(want)
	})
}

// inferAnnotations returns the annotations that describe the given implementations.
// A mix of writes and publishes cannot be described, because their order matters.
func inferAnnotations(p *model.Program, from []string, entry *catalog.Entry, call *ir.Node) []directive.Directive {
	const aside = ir.Reads | ir.Locks | ir.Notifies | ir.CallsExternal | ir.CallsParam | ir.AccessesKeys | ir.AccessesDurableKeys
	all := ir.Kinds(0)
	for _, s := range from {
		all |= p.Summary.Reach(s)
	}
	if entry != nil {
		all |= ir.KindOf(&ir.Effect{Kind: entry.Kind})
	}
	say := func(verbs ...string) []directive.Directive {
		var out []directive.Directive
		for _, v := range verbs {
			d := directive.Directive{Verb: v, Handle: directive.Receiver}
			if v == directive.Write || v == directive.Outbox {
				d.Handle = commonHandleArg(p, from)
			}
			out = append(out, d)
		}
		return out
	}
	switch does := all &^ aside; {
	case does == ir.Publishes:
		return say(directive.Publish)
	case does == ir.Writes:
		return say(directive.Write)
	case does == ir.WritesOutbox:
		return say(directive.Outbox)
	case does == ir.Writes|ir.WritesOutbox:
		return say(directive.Write, directive.Outbox)
	case does == ir.Writes|ir.Transacts && !all.Has(ir.CallsParam):
		out := say(directive.Write)
		out[0].Handle, out[0].Autocommit = directive.Receiver, true
		return out
	case does == ir.Transacts && all.Has(ir.CallsParam):
		return say(directive.Tx)
	case call == nil || entry != nil || summary.EffectByName(call) == nil:
	case does == 0:
		return say(directive.Notify)
	default:
		return say(directive.Mixed)
	}
	if all&^aside == 0 && all.Has(ir.Reads) && slices.ContainsFunc(from, func(s string) bool { return returnsStoredData(p, s) }) {
		return say(directive.Read)
	}
	return nil
}

// returnsStoredData reports whether a function returns data read from a store.
func returnsStoredData(p *model.Program, symbol string) bool {
	f := p.IR.Funcs[symbol]
	a := valueflow.NewTracer(p.Values)
	return f != nil && slices.ContainsFunc(f.ResultLineage, func(o *ir.Lineage) bool { return a.At([]ir.Call{{Func: f}}, o).Has(ir.FromStored) })
}

// commonHandleArg returns the argument through which all the given functions write,
// or directive.Receiver.
func commonHandleArg(p *model.Program, from []string) int {
	handle := directive.Receiver
	for i, s := range from {
		f := p.IR.Funcs[p.Handlers.UnwrapMethodValue(s)[0]]
		at, _ := writeHandle(p, f)
		if f.Method {
			at--
		}
		if i > 0 && at != handle {
			return directive.Receiver
		}
		handle = at
	}
	return max(handle, directive.Receiver)
}

// writeHandle returns the index of the parameter through which f writes.
func writeHandle(p *model.Program, f *ir.Func, callers ...*ir.Func) (param int, ok bool) {
	if f == nil || slices.Contains(callers, f) {
		return 0, false
	}
	for n := range f.Calls() {
		for i := range n.Effects {
			if e := &n.Effects[i]; ir.KindOf(e)&(ir.Writes|ir.WritesOutbox) != 0 {
				at, ok := recovery.HandleParamOf(p.Values, f, e.Handle)
				return at.Param, ok
			}
		}
		for _, s := range p.Calls.Resolve(n).Symbols {
			if p.Summary.Reach(s)&(ir.Writes|ir.WritesOutbox) == 0 {
				continue
			}
			inner, ok := writeHandle(p, p.IR.Funcs[s], append(callers, f)...)
			if !ok || inner >= len(n.Args) {
				return 0, false
			}
			at, ok := recovery.HandleParamOf(p.Values, f, n.Args[inner])
			return at.Param, ok
		}
	}
	return 0, false
}

// handlerSites returns the functions that handle deliveries received in other
// packages.
func handlerSites(p *model.Program) (sites []Site) {
	from := valueflow.NewTracer(p.Values)
	for _, symbol := range slices.Sorted(maps.Keys(p.IR.Funcs)) {
		f := p.IR.Funcs[symbol]
		if f.Parent != "" || f.Synthetic || !p.IR.Own[f.Package] || f.Pos.Line == 0 {
			continue
		}
		s := Site{Key: symbol, Name: f.Name, Package: f.Package, Pos: f.Pos, Declared: f.Annotations}
		if h, ok := registeredElsewhere(p, f); ok {
			s.Inferred = []directive.Directive{{Verb: directive.Handler, Handle: directive.Receiver, Broker: h.Broker, Ack: h.Ack, OnError: h.OnError}}
		} else if d, ok := entryAnnotation(p, from, f); ok {
			s.Inferred = []directive.Directive{d}
		}
		s.Known = len(s.Inferred) > 0
		if s.Known || len(s.Declared) > 0 {
			sites = append(sites, s)
		}
	}
	return sites
}

// registeredElsewhere returns the handler description of f if only another package
// registers it or dispatches to it, which per-package analysis cannot see.
func registeredElsewhere(p *model.Program, f *ir.Func) (handlers.Handler, bool) {
	h, ok := p.Handlers.Dispatched(f.Symbol)
	if !ok {
		if h, ok = p.Handlers.Root(f.Symbol); !ok || h.Discovery != handlers.ByRegistration || h.From == f.Package {
			return handlers.Handler{}, false
		}
	}
	here := slices.ContainsFunc(p.Calls.Callers(f.Symbol), func(c string) bool {
		g := p.IR.Funcs[c]
		return g.Package == f.Package && !g.Synthetic && p.Handlers.Reaches(c) && !isExternalCallback(p, g)
	})
	return h, h.Ack != "" && !here
}

// isExternalCallback reports whether closure g runs during a delivery only because
// it is passed to code elsewhere.
func isExternalCallback(p *model.Program, g *ir.Func) bool {
	if h, ok := p.Handlers.Root(g.Symbol); ok && (h.Discovery != handlers.ByRegistration || h.From == g.Package) {
		return false
	}
	root := p.IR.Outermost(g)
	return root != g && !p.Handlers.Reaches(root.Symbol)
}
