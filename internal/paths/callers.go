package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Callers are the calls by which a handler reaches a function. A literal that is
// made while a delivery is handled is called where it is made, whatever it is handed
// to.
func (w *Chains) Callers(f *ir.Func) []Level {
	var out []Level
	helpers := map[string]bool{}
	if parent := w.Prog.IR.Funcs[f.Parent]; parent != nil {
		for _, n := range parent.Nodes {
			if n == nil || n.Kind > ir.NodeDefer || !Gives(n, f.Symbol) {
				continue
			}
			if w.Prog.Handlers.Reaches(f.Parent) {
				out = append(out, Level{parent, n})
			}
			for _, g := range w.From.Runs(parent, n) {
				helpers[g] = true
			}
		}
		if len(out) > 0 {
			return out
		}
	}
	for _, c := range w.From.Callers(f) {
		if w.Prog.Handlers.Reaches(c.Func.Symbol) && !w.lent(c.Func, helpers) {
			out = append(out, Level(c))
		}
	}
	return out
}

// lent: a helper runs the literal that it is given for whom it is given by, who
// handles no delivery. One that takes the deliveries itself runs it for these.
func (w *Chains) lent(f *ir.Func, helpers map[string]bool) bool {
	if _, ok := w.Prog.Handlers.Takes(f.Symbol); ok {
		return false
	}
	return helpers[f.Symbol] || f.Parent != "" && helpers[f.Parent]
}

// Gives reports whether a call runs or is given a function literal.
func Gives(n *ir.Node, symbol string) bool {
	is := func(v *ir.Value) bool { return holds(v, symbol, 3) }
	return is(n.Dynamic) || n.Static == symbol || slices.ContainsFunc(n.Args, is) ||
		slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return is(e.Func) })
}

func holds(v *ir.Value, symbol string, depth int) bool {
	if v == nil || depth == 0 {
		return false
	}
	return (v.Kind == ir.ValueClosure || v.Kind == ir.ValueFunc) && v.Name == symbol ||
		(v.Kind == ir.ValueCell || v.Kind == ir.ValueChoice) && slices.ContainsFunc(v.Of, func(x *ir.Value) bool { return holds(x, symbol, depth-1) })
}

// Redelivered reports whether a delivery of a handler may come a second time: what
// acks it does so after the handler is done.
func Redelivered(h *handlers.Handler) bool {
	switch h.Ack {
	case ir.AckReturn, ir.AckExplicit, ir.AckOffset, ir.AckResponse:
		return h.OnError != ir.Drop
	}
	return false
}

// Below are the functions that a call may run.
func (w *Chains) Below(f *ir.Func, n *ir.Node) []*ir.Func {
	var out []*ir.Func
	add := func(symbols []string) {
		for _, s := range symbols {
			if g := w.Prog.IR.Funcs[s]; g != nil && !g.Test {
				out = append(out, g)
			}
		}
	}
	add(w.From.Runs(f, n))
	for i := range n.Effects {
		if fn := n.Effects[i].Func; fn != nil {
			add(w.Prog.Calls.Wide(fn, f.Symbol))
		}
	}
	for _, a := range n.Args {
		if a != nil && a.Kind == ir.ValueClosure {
			add([]string{a.Name})
		}
	}
	return out
}

// IsWrite: a write that is known for what it does to a table.
func IsWrite(e *ir.Effect) bool {
	return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite
}
