package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Kinds are the constants that the message is compared with where it comes to the call at a
// level of a way: the kinds of event that are handled there.
func (w *Finder) Kinds(way *paths.Way, level int) []string {
	l := way.Path[level]
	g, at := cfg.NewReaching(l.Func), way.UpTo(l.Func)
	n := g.BlockOf(l.Node)
	asks := func(b *ir.Block) bool {
		return b.Fork != nil && b.Fork.Op == "==" && len(b.Fork.Consts) == 1 && at.Sources(b.Fork.From).Has(ir.FromMessage)
	}
	var out []string
	for c := range l.Func.Blocks {
		b := &l.Func.Blocks[c]
		if len(b.Succs) != 2 || !g.LeadsTo(c, 0, n) || g.LeadsTo(c, 1, n) || !asks(b) {
			continue
		}
		for i := range l.Func.Blocks { // case "a", "b":
			if x := &l.Func.Blocks[i]; len(x.Succs) == 2 && x.Succs[0] == b.Succs[0] && asks(x) && !slices.Contains(out, x.Fork.Consts[0]) {
				out = append(out, x.Fork.Consts[0])
			}
		}
	}
	return out
}

// OnePass reports whether one delivery may come to the ends of both ways: one stands
// before the other, or how a call went decides between them. Where the message decides,
// it comes to one of them.
func OnePass(a, b *paths.Way) bool {
	for i := range min(len(a.Path), len(b.Path)) {
		x, y := a.Path[i], b.Path[i]
		switch {
		case x.Func != y.Func:
			return false
		case x.Node != y.Node:
			g := cfg.NewReaching(x.Func)
			return g.Together(x.Node, y.Node) || byOutcome(g, g.BlockOf(x.Node), g.BlockOf(y.Node))
		}
	}
	return true
}

// OneChannel reports whether the messages of both ways come in one order, as far as is known:
// not where a branch tells them by their topics, nor for two handlers, or two functions that a
// common one is given: each may have a topic of its own.
func OneChannel(a, b *paths.Way) bool {
	for i := range min(len(a.Path), len(b.Path)) {
		x, y := a.Path[i], b.Path[i]
		if x.Func != y.Func {
			return false
		}
		if x.Node != y.Node {
			g := cfg.NewReaching(x.Func)
			return !parts(g, g.BlockOf(x.Node), g.BlockOf(y.Node), func(c int) bool { f := x.Func.Blocks[c].Fork; return f != nil && f.Topic })
		}
	}
	return true
}

// AnswersFailure: the way goes through the branch on which some work has failed. What is stored
// there tells how the handler's own try went. That something was not found is no such failure.
func (w *Finder) AnswersFailure(way *paths.Way) bool {
	for _, l := range way.Path {
		g := cfg.NewReaching(l.Func)
		at := g.BlockOf(l.Node)
		for c := range l.Func.Blocks {
			if side := g.Failed(c); side >= 0 && !g.IsHead(c, at) && g.LeadsTo(c, side, at) && !g.LeadsTo(c, 1-side, at) && w.tried(l.Func, l.Func.Blocks[c].Cond.Key) {
				return true
			}
		}
	}
	return false
}

// AskedOwner: on the way a branch is taken by what another service answered just now. What is
// stored there is what holds, however late the message is.
func (w *Finder) AskedOwner(way *paths.Way) bool {
	for _, l := range way.Path {
		g, at := cfg.NewReaching(l.Func), way.UpTo(l.Func)
		n := g.BlockOf(l.Node)
		for c := range l.Func.Blocks {
			b := &l.Func.Blocks[c]
			if b.Fork == nil || len(b.Succs) != 2 || g.IsHead(c, n) || g.LeadsTo(c, 0, n) == g.LeadsTo(c, 1, n) {
				continue
			}
			if at.Sources(b.Fork.From).Has(ir.FromOutside) && len(b.Fork.Consts) > 0 {
				return true
			}
		}
	}
	return false
}

// tried: a key is the outcome of a call that does more than read, as far as is known.
func (w *Finder) tried(f *ir.Func, k ir.Key) bool {
	const work = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside | ir.CallsParam
	if k.Kind != 'c' || k.A >= len(f.Nodes) || f.Nodes[k.A] == nil {
		return true
	}
	n := f.Nodes[k.A]
	if len(n.Effects) > 0 {
		return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind != catalog.Read })
	}
	below := w.Below(f, n)
	return len(below) == 0 || slices.ContainsFunc(below, func(g *ir.Func) bool { return w.prog.Summary.Reach(g.Symbol)&work != 0 })
}

// byOutcome: a branch on how a call went leads to one of two blocks on each side.
func byOutcome(r *cfg.Reaching, x, y int) bool {
	return parts(r, x, y, func(c int) bool { return r.Failed(c) >= 0 })
}

// parts: a branch that is asked for leads to one block on one side, and only on the other to
// another.
func parts(r *cfg.Reaching, x, y int, asked func(block int) bool) bool {
	for c := range r.F.Blocks {
		if len(r.F.Blocks[c].Succs) != 2 || !asked(c) {
			continue
		}
		for side := range 2 {
			if r.LeadsTo(c, side, x) && r.LeadsTo(c, 1-side, y) && !r.LeadsTo(c, side, y) {
				return true
			}
		}
	}
	return false
}
