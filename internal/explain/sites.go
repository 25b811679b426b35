package explain

import (
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/recovery"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Site is a method of an interface, a field of func type or a function that a comment
// can speak of.
type Site struct {
	// Key is unique: the import path, the type and the name, or a function's symbol; Name
	// is for people.
	Key, Name, Package string
	// Pos is where its name stands.
	Pos ir.Position
	// Says is what comments say of it now, Wants what was found; Known is false where
	// nothing was found out, From are the functions that tell.
	Says, Wants []directive.Directive
	Known       bool
	From        []string
	// Delivered: it is called while a delivery is handled. Calls are the places of the
	// calls of a method.
	Delivered bool
	Calls     []ir.Position
	// Through are the methods that are called on what a field of an interface type holds,
	// and that by their names publish.
	Through []string
}

// Sites returns the declarations of the module that can be annotated, each with
// the annotations that would describe it.
func Sites(lowerer *lower.Lowerer, prog *model.Program) []Site {
	p := &siteFinder{lowerer: lowerer, prog: prog}
	for _, m := range lowerer.Members {
		p.sites = append(p.sites, Site{Key: m.Key, Name: m.Name, Package: m.Package, Pos: m.Pos, Says: m.Annotations})
	}
	p.fillSites()
	return p.sites
}

type siteFinder struct {
	lowerer *lower.Lowerer
	prog    *model.Program
	sites   []Site
}

// fillSites finds what linking knows of each site.
func (p *siteFinder) fillSites() {
	targets, entries, nodes := p.siteTargets()
	calls, delivered := p.methodCalls()
	through := p.throughFields(calls)
	seen := p.closures()
	for i := range p.sites {
		s := &p.sites[i]
		s.From, s.Delivered, s.Calls = targets[s.Key], delivered[s.Key], calls[s.Key]
		if len(s.From) == 0 {
			s.From = p.prog.Calls.FuncsIn(s.Key)
		}
		if s.Through = through[s.Key]; len(s.Through) > 0 {
			s.Known, s.Wants = true, []directive.Directive{{Verb: directive.Mixed, Handle: directive.Receiver}}
			continue
		}
		s.Known = len(s.From) > 0 || entries[s.Key] != nil
		if s.Known {
			s.Wants = wants(p.prog, s.From, entries[s.Key], nodes[s.Key])
			if told(p.prog, targets[s.Key], s.Wants, seen(s.Package)) {
				s.Wants = nil
			}
		}
	}
	p.handlerSites()
}

// told: what the comments would say is read in the packages that one with an interface
// imports, which every caller sees.
func told(p *model.Program, from []string, wants []directive.Directive, below map[string]bool) bool {
	kinds := map[string]ir.Kinds{directive.Write: ir.Writes, directive.Publish: ir.Publishes, directive.Outbox: ir.Outboxes, directive.Tx: ir.Transacts, directive.Read: ir.Reads}
	want := ir.Kinds(0)
	for _, d := range wants {
		want |= kinds[d.Verb]
	}
	return want != 0 && slices.ContainsFunc(from, func(s string) bool {
		f := p.IR.Funcs[s]
		return f != nil && below[f.Package] && p.Summary.Reach(s).Has(want)
	})
}

// closures finds a package with all that it imports.
func (p *siteFinder) closures() func(path string) map[string]bool {
	units, memo := map[string]*types.Package{}, map[string]map[string]bool{}
	for _, u := range p.lowerer.Units {
		units[u.Path] = u.Types
	}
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

// methodCalls are the places at which methods of interfaces are called, and those methods
// that are called while a delivery is handled.
func (p *siteFinder) methodCalls() (calls map[string][]ir.Position, delivered map[string]bool) {
	calls, delivered = map[string][]ir.Position{}, map[string]bool{}
	for _, symbol := range p.prog.IR.Order {
		for _, n := range p.prog.IR.Funcs[symbol].Nodes {
			if n == nil || n.Iface == "" {
				continue
			}
			if m, ok := p.lowerer.Ifaces[n.Iface+"."+n.Method]; ok {
				key := lower.FuncKey(m.Method)
				calls[key] = append(calls[key], n.Pos)
				delivered[key] = delivered[key] || p.prog.Handlers.Reaches(symbol)
			}
		}
	}
	return calls, delivered
}

// throughFields are the methods that are called on what fields hold, whose names say that
// they publish, by field; their places are added to calls.
func (p *siteFinder) throughFields(calls map[string][]ir.Position) map[string][]string {
	out := map[string][]string{}
	for _, symbol := range p.prog.IR.Order {
		for _, n := range p.prog.IR.Funcs[symbol].Nodes {
			if n == nil || n.Iface == "" || n.Entry != nil {
				continue
			}
			m, ok := p.lowerer.Ifaces[n.Iface+"."+n.Method]
			field := n.Args[0].FieldKey()
			if e := summary.Guessed(n); !ok || field == "" || e == nil || ir.KindOf(e) != ir.Publishes {
				continue
			}
			calls[field] = append(calls[field], n.Pos)
			if key := lower.FuncKey(m.Method); !slices.Contains(out[field], key) {
				out[field] = append(out[field], key)
			}
		}
	}
	return out
}

// siteTargets are what the methods of interfaces may be, and a call of each.
func (p *siteFinder) siteTargets() (targets map[string][]string, entries map[string]*catalog.Entry, nodes map[string]*ir.Node) {
	targets, entries, nodes = map[string][]string{}, map[string]*catalog.Entry{}, map[string]*ir.Node{}
	for _, key := range slices.Sorted(maps.Keys(p.lowerer.Ifaces)) {
		site := lower.FuncKey(p.lowerer.Ifaces[key].Method)
		targets[site] = append(targets[site], p.prog.Calls.Implementations(key)...)
		slices.Sort(targets[site])
		targets[site] = slices.Compact(targets[site])
		if e := p.prog.Calls.LibraryMethod(key); e != nil {
			entries[site] = e
		}
	}
	for _, s := range p.prog.IR.Order {
		for _, n := range p.prog.IR.Funcs[s].Nodes {
			if n == nil || n.Iface == "" {
				continue
			}
			if m, ok := p.lowerer.Ifaces[n.Iface+"."+n.Method]; ok && nodes[lower.FuncKey(m.Method)] == nil {
				nodes[lower.FuncKey(m.Method)] = n
			}
		}
	}
	return targets, entries, nodes
}

// wants are the directives that say what functions do, as far as these can: nothing
// for one that both stores and publishes, whose order a caller would have to know.
func wants(p *model.Program, from []string, entry *catalog.Entry, call *ir.Node) []directive.Directive {
	const aside = ir.Reads | ir.Locks | ir.Notifies | ir.Outside | ir.CallsParam | ir.Remembering | ir.Storing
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
				d.Handle = handleOf(p, from)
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
	case does == ir.Outboxes:
		return say(directive.Outbox)
	case does == ir.Writes|ir.Outboxes:
		return say(directive.Write, directive.Outbox)
	case does == ir.Writes|ir.Transacts && !all.Has(ir.CallsParam):
		out := say(directive.Write)
		out[0].Handle, out[0].Autocommit = directive.Receiver, true
		return out
	case does == ir.Transacts && all.Has(ir.CallsParam):
		return say(directive.Tx)
	case call == nil || entry != nil || summary.Guessed(call) == nil:
	case does == 0:
		return say(directive.Notify)
	default:
		return say(directive.Mixed)
	}
	switch {
	case all&^aside == 0 && all.Has(ir.Reads) && len(from) > 0 && slices.ContainsFunc(from, func(s string) bool { return handsOutRows(p, s) }):
		return say(directive.Read)
	}
	return nil
}

// handsOutRows: a function returns what it has read.
func handsOutRows(p *model.Program, symbol string) bool {
	f := p.IR.Funcs[symbol]
	a := valueflow.NewProvenance(p.Values)
	return f != nil && slices.ContainsFunc(f.ReturnFrom, func(o *ir.Lineage) bool { return a.At([]ir.Call{{Func: f}}, o).Has(ir.FromStored) })
}

// handleOf is the argument that the writes of functions go through, if it is the same
// in all.
func handleOf(p *model.Program, from []string) int {
	handle := directive.Receiver
	for i, s := range from {
		f := p.IR.Funcs[p.Handlers.Unbound(s)[0]]
		at, _ := writeHandle(p, f, 5)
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

// writeHandle is the parameter through which a function writes.
func writeHandle(p *model.Program, f *ir.Func, depth int) (param int, ok bool) {
	if f == nil || depth == 0 {
		return 0, false
	}
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		for i := range n.Effects {
			if e := &n.Effects[i]; ir.KindOf(e)&(ir.Writes|ir.Outboxes) != 0 {
				at, ok := recovery.GivenAs(p.IR, f, e.Handle, depth)
				return at.Param, ok
			}
		}
		for _, s := range p.Calls.Resolve(n).Symbols {
			if p.Summary.Reach(s)&(ir.Writes|ir.Outboxes) == 0 {
				continue
			}
			inner, ok := writeHandle(p, p.IR.Funcs[s], depth-1)
			if !ok || inner >= len(n.Args) {
				return 0, false
			}
			at, ok := recovery.GivenAs(p.IR, f, n.Args[inner], depth)
			return at.Param, ok
		}
	}
	return 0, false
}

// handlerSites are the functions that handle deliveries which code elsewhere takes.
func (p *siteFinder) handlerSites() {
	from := valueflow.NewProvenance(p.prog.Values)
	for _, symbol := range slices.Sorted(maps.Keys(p.prog.IR.Funcs)) {
		f := p.prog.IR.Funcs[symbol]
		if f.Parent != "" || f.Synthetic || f.Test || !p.prog.IR.Own[f.Package] || f.Pos.Line == 0 {
			continue
		}
		s := Site{Key: symbol, Name: f.Name, Package: f.Package, Pos: f.Pos, Says: f.Declared}
		if h, ok := takenElsewhere(p.prog, f); ok {
			s.Wants = []directive.Directive{{Verb: directive.Handler, Handle: directive.Receiver, Broker: h.Broker, Ack: h.Ack, OnError: h.OnError}}
		} else if d, ok := enteredElsewhere(p.prog, from, f); ok {
			s.Wants = []directive.Directive{d}
		}
		s.Known = len(s.Wants) > 0
		if s.Known || len(s.Says) > 0 {
			p.sites = append(p.sites, s)
		}
	}
}

// takenElsewhere: a function of the package handles a delivery that another one takes,
// as nobody sees who reads this package and those below it.
func takenElsewhere(p *model.Program, f *ir.Func) (handlers.Handler, bool) {
	h, ok := p.Handlers.Dispatched(f.Symbol)
	if !ok {
		if h, ok = p.Handlers.Root(f.Symbol); !ok || h.Way != handlers.ByRegistration || h.From == f.Package {
			return handlers.Handler{}, false
		}
	}
	here := slices.ContainsFunc(p.Calls.Callers(f.Symbol), func(c string) bool {
		g := p.IR.Funcs[c]
		return g.Package == f.Package && !g.Synthetic && p.Handlers.Reaches(c) && !lentOut(p, g)
	})
	return h, h.Ack != "" && !here
}

// lentOut: a literal runs while a delivery is handled only because code elsewhere is
// given it.
func lentOut(p *model.Program, g *ir.Func) bool {
	if h, ok := p.Handlers.Root(g.Symbol); ok && (h.Way != handlers.ByRegistration || h.From == g.Package) {
		return false
	}
	root := g
	for p.IR.Funcs[root.Parent] != nil {
		root = p.IR.Funcs[root.Parent]
	}
	return root != g && !p.Handlers.Reaches(root.Symbol)
}
