package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Dedupe answers by what a function tells a delivery that it has handled from a
// new one. What counts is what the code does: it asks a store, and leaves without
// an effect on one of the answers.
type Dedupe struct {
	prog    *model.Program
	prov    *valueflow.Provenance
	touched map[string][]Touch
	busy    map[string]bool
	gates   map[string][]Gate
}

// NewDedupe returns what answers for a program.
func NewDedupe(p *model.Program) *Dedupe {
	return &Dedupe{prog: p, prov: valueflow.NewProvenance(p.Values), touched: map[string][]Touch{}, busy: map[string]bool{}, gates: map[string][]Gate{}}
}

// Gate is a call whose outcome decides whether a function goes on: on one branch
// it leaves with success and has done nothing.
type Gate struct {
	Func *ir.Func
	Node *ir.Node
	Form ir.Form
	// Block decides, and its successor with index Skip leaves.
	Block, Skip int
	// Lookups and Claims are what the call asks and what it claims.
	Lookups, Claims []Touch
	// Keyed: the call is given something that the message tells.
	Keyed bool
}

// Claims reports whether a statement tells the first of several that insert the
// same row.
func Claims(e *ir.Effect) bool {
	s := e.Statement
	return s != nil && s.Verb == sqltext.VerbInsert && (s.Conflict == sqltext.ConflictNothing || len(s.ConflictCompared) > 0)
}

// Takes reports whether an update changes a row only from one state to another, and so
// tells the first of several that do.
func Takes(e *ir.Effect) bool {
	s := e.Statement
	return s != nil && s.Verb == sqltext.VerbUpdate && slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
		return (c.Op == "=" || c.Op == "in" || c.Op == "is") && slices.ContainsFunc(s.Set, func(x sqltext.Column) bool {
			other := c.From == sqltext.FromLiteral && x.From == sqltext.FromLiteral && c.Literal != x.Literal
			return x.Name == c.Name && x.From != sqltext.FromDelta && (other || heuristic.HasAny(c.Name, "status", "state", "_at", "phase"))
		})
	})
}

// Guarded reports whether a function, or one that it calls, asks a store about the
// message and leaves on one of the answers.
func (d *Dedupe) Guarded(symbol string) bool {
	return d.guarded(symbol, map[string]bool{})
}

func (d *Dedupe) guarded(symbol string, seen map[string]bool) bool {
	f := d.prog.IR.Funcs[symbol]
	if f == nil || seen[symbol] {
		return false
	}
	seen[symbol] = true
	if slices.ContainsFunc(d.Gates(f), func(g Gate) bool { return g.Keyed }) {
		return true
	}
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		for _, s := range d.calls(f, n) {
			if d.guarded(s, seen) {
				return true
			}
		}
	}
	return false
}

// calls are the functions that a node runs, those that it hands on included.
func (d *Dedupe) calls(f *ir.Func, n *ir.Node) []string {
	out := d.prog.Calls.RunsAny(f, n)
	for _, a := range n.Args {
		out = append(out, d.prog.Calls.FuncsFrom(a, f.Symbol)...)
	}
	return out
}

// Gates are the calls of a function that decide whether it goes on, in the order of
// the blocks.
func (d *Dedupe) Gates(f *ir.Func) []Gate {
	if got, ok := d.gates[f.Symbol]; ok {
		return got
	}
	var out []Gate
	for i := range f.Blocks {
		b := &f.Blocks[i]
		if len(b.Succs) != 2 || len(b.Asks) == 0 || slices.Contains(b.Loops, i) {
			continue // the head of a loop asks for the next round
		}
		only := [2]way{d.leaves(f, i, 0), d.leaves(f, i, 1)}
		for _, a := range b.Asks {
			if f.Nodes[a.Node] == nil { // facts keep no calls of other packages that do nothing
				continue
			}
			onTrue, ok := d.skips(f, a, only)
			if !ok {
				continue
			}
			if g, ok := d.gate(f, i, a, onTrue); ok {
				out = append(out, g)
			}
		}
	}
	d.gates[f.Symbol] = out
	return out
}

// gate is what a branch that leaves asks.
func (d *Dedupe) gate(f *ir.Func, block int, a ir.Ask, onTrue bool) (Gate, bool) {
	g := Gate{Func: f, Node: f.Nodes[a.Node], Form: a.Form, Block: block, Skip: 1}
	if onTrue {
		g.Skip = 0
	}
	writes := false
	for _, t := range whatLasts(g.Node, d.Touches(f, g.Node)) {
		switch t.Op {
		case ir.Recalls:
			g.Lookups = append(g.Lookups, t)
		case ir.Claims, ir.Scripts:
			g.Claims = append(g.Claims, t)
		case ir.Forgets:
			writes = writes || !t.Outside // a cache drops what has expired
		default:
			writes = true
		}
	}
	skipsOnYes := a.Yes == onTrue
	switch {
	case len(g.Claims) > 0 && claimed(&g, skipsOnYes):
	case len(g.Claims) == 0 && !writes && len(g.Lookups) > 0 && found(&g, skipsOnYes):
	default:
		return g, false
	}
	g.Keyed = d.KeyedBy(f, g.Node)
	return g, true
}

// whatLasts leaves out what is in memory where a call through an interface may as well be to a
// store that lasts: that is what runs, and memory stands in for it.
func whatLasts(n *ir.Node, ts []Touch) []Touch {
	if n.Iface == "" || !slices.ContainsFunc(ts, func(t Touch) bool { return !t.Memory }) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), func(t Touch) bool { return t.Memory })
}

// found: the branch that leaves is the one on which something was found.
func found(g *Gate, onYes bool) bool {
	switch g.Form {
	case ir.AsksError, ir.AsksThere, ir.AsksTruth:
		return onYes
	case ir.AsksState:
		return true
	}
	return false
}

// claimed: the branch that leaves is the one on which somebody else was first. What
// a truth means, only the call itself knows.
func claimed(g *Gate, onYes bool) bool {
	switch g.Form {
	case ir.AsksKind:
		return onYes || g.Claims[0].Op == ir.Scripts
	case ir.AsksThere: // a helper may hand back what the first delivery has made
		return !onYes || g.Node.Entry == nil && heuristic.HasAny(strings.ToLower(g.Node.Text), "idempot", "dedup", "duplicate")
	case ir.AsksTruth:
		return !onYes || g.Node.Keyed == nil || g.Node.Keyed.Memory
	}
	return false
}

// KeyedBy: the call is given something that comes from the message or, where no
// handler calls the function, from its parameters.
func (d *Dedupe) KeyedBy(f *ir.Func, n *ir.Node) bool {
	if n.Keyed != nil && n.Keyed.Key != nil {
		return d.Keyed(f, n.Keyed.Key)
	}
	for i, o := range n.From {
		if !(n.Recv && i == 0) && o != nil && d.Keyed(f, o) {
			return true
		}
	}
	return len(n.Effects) > 0 && slices.ContainsFunc(n.Effects[0].Data.Clauses, func(c ir.Clause) bool {
		return slices.ContainsFunc(c.Params, func(o *ir.Lineage) bool { return d.Keyed(f, o) })
	})
}

// Keyed reports whether a value comes from the message or, where no handler calls
// the function, from its parameters.
func (d *Dedupe) Keyed(f *ir.Func, o *ir.Lineage) bool {
	if o == nil {
		return false
	}
	if d.prog.Handlers.Reaches(f.Symbol) {
		return d.prov.Of(f, o).Has(ir.FromMessage)
	}
	return given(f, o, 4)
}

// given reports whether a value comes from what the function is given.
func given(f *ir.Func, o *ir.Lineage, depth int) bool {
	if o == nil || depth == 0 {
		return false
	}
	return slices.ContainsFunc(o.Refs, func(r ir.LineageRef) bool {
		switch r.Kind {
		case ir.RefParam, ir.RefFree:
			return true
		case ir.RefCall:
			return f.Nodes[r.Index] != nil && slices.ContainsFunc(f.Nodes[r.Index].From, func(x *ir.Lineage) bool { return given(f, x, depth-1) })
		}
		return false
	})
}

// way is what a branch leads to.
type way struct {
	// ends: to the function's end or to the next round of the loop that it is in, with
	// no effect and no error.
	ends bool
	// acts: to an effect.
	acts bool
}

// skips tells the branch that leaves, where one does: it has no effect on any way, and
// the other one not only that. After a claim, it may also be the one that has none on
// some way, while the other always has one.
func (d *Dedupe) skips(f *ir.Func, a ir.Ask, on [2]way) (onTrue, ok bool) {
	leaves := [2]bool{on[0].ends && !on[0].acts, on[1].ends && !on[1].acts}
	if leaves[0] != leaves[1] {
		other := on[1]
		if leaves[1] {
			other = on[0]
		}
		return leaves[0], other.acts || a.Form == ir.AsksKind && d.goesOn(f, a.Node)
	}
	if on[0].ends != on[1].ends && on[0].acts && on[1].acts {
		return on[0].ends, slices.ContainsFunc(d.Touches(f, f.Nodes[a.Node]), func(t Touch) bool { return t.Op == ir.Claims || t.Op == ir.Scripts })
	}
	return false, false
}

// leaves tells what a branch leads to.
func (d *Dedupe) leaves(f *ir.Func, from, succ int) way {
	var out way
	known := knownAt(f, from, succ)
	d.ahead(f, from, succ, func(b *ir.Block) bool {
		if b == nil { // the next round
			out.ends = true
			return false
		}
		for _, id := range b.Nodes {
			n := f.Nodes[id]
			if n.Kind == ir.NodeReturn {
				out.ends = out.ends || !d.fails(f, n, known)
			} else if !d.harmless(f, n) {
				out.acts = true
				return false
			}
		}
		return true
	})
	return out
}

// fails reports whether a return is of an error for sure: one that is known on the
// way, or that a function makes which does nothing else.
func (d *Dedupe) fails(f *ir.Func, ret *ir.Node, known map[ir.Key]ir.Outcome) bool {
	k := ret.Err.Key
	if ret.Err.Const == ir.Yes || k.Kind != 0 && known[k] == ir.Yes {
		return true
	}
	if k.Kind != 'c' || k.Bool || f.Nodes[k.A] == nil {
		return false
	}
	g := d.prog.IR.Funcs[f.Nodes[k.A].Static]
	if g == nil || g.ErrResult < 0 {
		return false
	}
	for _, n := range g.Nodes {
		if n != nil && n.Kind == ir.NodeReturn && n.Err.Const != ir.Yes {
			return false
		}
	}
	return true
}

// Known reports whether a call runs functions that were found, and of which one can
// have an effect.
func (d *Dedupe) Known(f *ir.Func, n *ir.Node) bool {
	return d.prog.Summary.AnyReaches(d.prog.Calls.RunsAny(f, n), ir.Writes|ir.Publishes|ir.Outboxes|ir.Outside)
}

// knownAt is what is known of outcomes on a branch: what the conditions above it tell
// that are its only way.
func knownAt(f *ir.Func, from, succ int) map[ir.Key]ir.Outcome {
	known := map[ir.Key]ir.Outcome{}
	for at, i := from, succ; ; {
		b := &f.Blocks[at]
		if c := b.Cond; c != nil && c.Key.Kind != 0 && len(b.Succs) == 2 {
			if o := [2]ir.Outcome{c.OnTrue, c.OnFalse}[i]; o != ir.Unknown && known[c.Key] == ir.Unknown {
				known[c.Key] = o
			}
		}
		if len(b.Preds) != 1 || b.Preds[0] == at || len(f.Blocks[b.Preds[0]].Succs) != 2 && len(f.Blocks[b.Preds[0]].Succs) != 1 {
			return known
		}
		i = slices.Index(f.Blocks[b.Preds[0]].Succs, at)
		at = b.Preds[0]
	}
}

// goesOn reports whether a function can come to an effect after a call has
// succeeded.
func (d *Dedupe) goesOn(f *ir.Func, node int) bool {
	for i := range f.Blocks {
		c := f.Blocks[i].Cond
		if c == nil || c.Key.Kind != 'c' || c.Key.A != node || len(f.Blocks[i].Succs) != 2 {
			continue
		}
		if c.OnTrue == ir.No && d.leaves(f, i, 0).acts || c.OnFalse == ir.No && d.leaves(f, i, 1).acts {
			return true
		}
	}
	return false
}

// ahead goes through the blocks of a branch, nil for the next round of the loop that
// it is in; visit says whether the way goes on behind a block.
func (d *Dedupe) ahead(f *ir.Func, from, succ int, visit func(b *ir.Block) bool) {
	work, seen := []int{f.Blocks[from].Succs[succ]}, map[int]bool{}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.Contains(f.Blocks[from].Loops, at) {
			b = nil
		}
		if visit(b) && b != nil {
			work = append(work, b.Succs...)
		}
	}
}

// Closes reports whether a call stands on the branch of an error that is known for the end
// of the work, since that goes on where the call that returned the error succeeds.
func (d *Dedupe) Closes(f *ir.Func, n *ir.Node) bool {
	for at := f.BlockOf(n); at >= 0 && len(f.Blocks[at].Preds) == 1; {
		from := f.Blocks[at].Preds[0]
		for _, a := range f.Blocks[from].Asks {
			if a.Form == ir.AsksKind && len(f.Blocks[from].Succs) == 2 && f.Blocks[from].Succs[ir.Btoi(!a.Yes)] == at && d.WorksAfter(f, f.Nodes[a.Node]) {
				return true
			}
		}
		if at = from; at == 0 {
			break
		}
	}
	return false
}

// WorksAfter: where a call has returned no error, an effect follows.
func (d *Dedupe) WorksAfter(f *ir.Func, n *ir.Node) bool {
	for i := range f.Blocks {
		for _, a := range f.Blocks[i].Asks {
			if (a.Node == n.ID || f.Nodes[a.Node].CalledOn(n.ID)) && a.Form == ir.AsksError && len(f.Blocks[i].Succs) == 2 && d.leaves(f, i, ir.Btoi(!a.Yes)).acts {
				return true
			}
		}
	}
	return false
}

// harmless: the call changes nothing that lasts; it may settle the delivery, answer
// the request, read, log.
func (d *Dedupe) harmless(f *ir.Func, n *ir.Node) bool {
	if n.Kind > ir.NodeDefer || n.Keyed != nil {
		return n.Kind != ir.NodeSend
	}
	for i := range n.Effects {
		switch n.Effects[i].Kind {
		case catalog.Write:
			if !lower.Refilled(&n.Effects[i]) {
				return false
			}
		case catalog.Publish, catalog.OutboxWrite, catalog.Begin, catalog.RunInTx:
			return false
		case catalog.SideEffect:
			if n.Request != "GET" {
				return false
			}
		}
	}
	if d.Known(f, n) || HandsOn(n) {
		return false
	}
	return len(n.Effects) > 0 || n.Entry != nil || n.Static != "" || n.Iface == "" || !heuristic.Effectful(n.Method)
}

// HandsOn reports whether a call hands on what is to be done: to a function that was
// given or is found in a field, and may fail, or to the next handler of a request.
func HandsOn(n *ir.Node) bool {
	switch {
	case n.Static == "(*github.com/gin-gonic/gin.Context).Next", n.Iface == "net/http.Handler" && n.Method == "ServeHTTP":
		return true
	}
	return n.CallsGiven() && n.ErrResult
}

// Wraps reports whether a call hands a delivery on to a handler that its function was made
// for, as a middleware does.
func Wraps(n *ir.Node) bool {
	return HandsOn(n) || n.Iface != "" && n.Recv && heuristic.Handles(n.Method) && n.Args[0] != nil && (n.Args[0].Kind == ir.ValueParam || n.Args[0].Kind == ir.ValueFree)
}

// AsksKind reports whether a branch of a function asks what kind of error a call
// returned.
func (d *Dedupe) AsksKind(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return slices.ContainsFunc(b.Asks, func(a ir.Ask) bool { return a.Node == n.ID && a.Form == ir.AsksKind })
	})
}
