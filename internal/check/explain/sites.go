package explain

import (
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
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
	p := &siteFinder{decls: decls, prog: prog, sites: slices.Clone(decls.Members)}
	p.inferSites()
	return p.sites
}

type siteFinder struct {
	decls Declarations
	prog  *model.Program
	sites []Site
}

// inferSites infers the annotations of every site from the call graph.
func (p *siteFinder) inferSites() {
	targets, entries, nodes := p.siteTargets()
	calls, delivered := p.methodCalls()
	through := p.fieldPublishMethods(calls)
	seen := p.importClosures()
	for i := range p.sites {
		s := &p.sites[i]
		s.From, s.Delivered, s.Calls = targets[s.Key], delivered[s.Key], calls[s.Key]
		if len(s.From) == 0 {
			s.From = p.prog.Calls.FuncsIn(s.Key)
		}
		if s.PublishMethods = through[s.Key]; len(s.PublishMethods) > 0 {
			s.Known, s.Inferred = true, []directive.Directive{{Verb: directive.Mixed, Handle: directive.Receiver}}
			continue
		}
		s.Known = len(s.From) > 0 || entries[s.Key] != nil
		if s.Known {
			s.Inferred = inferAnnotations(p.prog, s.From, entries[s.Key], nodes[s.Key])
			if visibleThroughImports(p.prog, targets[s.Key], s.Inferred, seen(s.Package)) {
				s.Inferred = nil
			}
		}
	}
	p.addHandlerSites()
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

// importClosures returns a memoized function that maps a package to itself and its
// transitive imports.
func (p *siteFinder) importClosures() func(path string) map[string]bool {
	units, memo := p.decls.Packages, map[string]map[string]bool{}
	return func(path string) map[string]bool {
		if memo[path] != nil || units[path] == nil {
			return memo[path]
		}
		out := map[string]bool{}
		work := []*types.Package{units[path]}
		for len(work) > 0 {
			t := work[len(work)-1]
			work = work[:len(work)-1]
			if !out[t.Path()] {
				out[t.Path()] = true
				work = append(work, t.Imports()...)
			}
		}
		memo[path] = out
		return out
	}
}

// methodCalls returns the call positions of each interface method and the set of
// methods called during a delivery.
func (p *siteFinder) methodCalls() (calls map[string][]ir.Position, delivered map[string]bool) {
	calls, delivered = map[string][]ir.Position{}, map[string]bool{}
	for f, n := range p.prog.IR.Nodes() {
		if n.Iface == "" {
			continue
		}
		if m, ok := p.decls.Ifaces[n.Iface+"."+n.Method]; ok {
			key := ssax.FuncKey(m.Method)
			calls[key] = append(calls[key], n.Pos)
			delivered[key] = delivered[key] || p.prog.Handlers.Reaches(f.Symbol)
		}
	}
	return calls, delivered
}

// fieldPublishMethods returns the publish-like methods called on each field and
// adds their positions to calls.
func (p *siteFinder) fieldPublishMethods(calls map[string][]ir.Position) map[string][]string {
	out := map[string][]string{}
	for _, n := range p.prog.IR.Nodes() {
		if n.Iface == "" || n.Entry != nil {
			continue
		}
		m, ok := p.decls.Ifaces[n.Iface+"."+n.Method]
		field := n.Args[0].FieldKey()
		if e := summary.EffectByName(n); !ok || field == "" || e == nil || ir.KindOf(e) != ir.Publishes {
			continue
		}
		calls[field] = append(calls[field], n.Pos)
		if key := ssax.FuncKey(m.Method); !slices.Contains(out[field], key) {
			out[field] = append(out[field], key)
		}
	}
	return out
}

// siteTargets returns the implementations, the catalog entry and one call of each
// interface method.
func (p *siteFinder) siteTargets() (targets map[string][]string, entries map[string]*catalog.Entry, nodes map[string]*ir.Node) {
	targets, entries, nodes = map[string][]string{}, map[string]*catalog.Entry{}, map[string]*ir.Node{}
	for _, key := range slices.Sorted(maps.Keys(p.decls.Ifaces)) {
		site := ssax.FuncKey(p.decls.Ifaces[key].Method)
		targets[site] = append(targets[site], p.prog.Calls.Implementations(key)...)
		slices.Sort(targets[site])
		targets[site] = slices.Compact(targets[site])
		if e := p.prog.Calls.LibraryMethod(key); e != nil {
			entries[site] = e
		}
	}
	for _, n := range p.prog.IR.Nodes() {
		if n.Iface == "" {
			continue
		}
		if m, ok := p.decls.Ifaces[n.Iface+"."+n.Method]; ok && nodes[ssax.FuncKey(m.Method)] == nil {
			nodes[ssax.FuncKey(m.Method)] = n
		}
	}
	return targets, entries, nodes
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

// addHandlerSites adds the functions that handle deliveries received in other
// packages.
func (p *siteFinder) addHandlerSites() {
	from := valueflow.NewTracer(p.prog.Values)
	for _, symbol := range slices.Sorted(maps.Keys(p.prog.IR.Funcs)) {
		f := p.prog.IR.Funcs[symbol]
		if f.Parent != "" || f.Synthetic || !p.prog.IR.Own[f.Package] || f.Pos.Line == 0 {
			continue
		}
		s := Site{Key: symbol, Name: f.Name, Package: f.Package, Pos: f.Pos, Declared: f.Annotations}
		if h, ok := registeredElsewhere(p.prog, f); ok {
			s.Inferred = []directive.Directive{{Verb: directive.Handler, Handle: directive.Receiver, Broker: h.Broker, Ack: h.Ack, OnError: h.OnError}}
		} else if d, ok := entryAnnotation(p.prog, from, f); ok {
			s.Inferred = []directive.Directive{d}
		}
		s.Known = len(s.Inferred) > 0
		if s.Known || len(s.Declared) > 0 {
			p.sites = append(p.sites, s)
		}
	}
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
