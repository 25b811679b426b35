package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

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
