package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// WritesBeside reports whether a function below the place of a witness changes stored
// state too: what belongs together there is told there, and not of what its callers have
// done before. It is a may: the change may be on another path. A job asks for what is to be
// done about a change that was made, and not about one that follows.
func WritesBeside(w *paths.Walker, s *paths.Story) bool {
	x, from := s.Site(), s.Depth()+1
	if at := s.Place().Func; at.Parent != "" && !slices.ContainsFunc(s.Other().Path, func(l paths.Level) bool { return l.Func == at }) {
		from-- // a literal that a transaction runs
	}
	return writesAround(w, x.Path[from:], x.Effect != nil && x.Effect.Broker != "")
}

// WritesFirst reports whether a function on the way down from the place of a witness changes
// stored state before it goes on: what is done at the end tells of that.
func WritesFirst(w *paths.Walker, x paths.Witness) bool {
	return writesAround(w, x.Path[x.Depth()+1:], true)
}

// writesAround reports whether beside some calls, or only before them, others of the same
// function change stored state.
func writesAround(w *paths.Walker, path []paths.Level, before bool) bool {
	return slices.ContainsFunc(path, func(l paths.Level) bool {
		return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
			return n != nil && n != l.Node && (!before || n.ID < l.Node.ID) && n.Kind <= ir.NodeDefer && summary.ReachesBy(w.Prog.Summary, n, ir.Writes)
		})
	})
}

// OutboxesInLoop reports whether a function below the place of a witness stores outbox rows
// in a loop, one for each event that there is: where it stores none, there is none to publish.
func OutboxesInLoop(w *paths.Walker, x paths.Witness) bool {
	return slices.ContainsFunc(x.Path[x.Depth()+1:], func(l paths.Level) bool {
		return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
			return n != nil && n.InLoop && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.OutboxWrite })
		})
	})
}

// StoresAnswer reports whether a caller of a function stores what it was answered.
func StoresAnswer(w *paths.Walker, f *ir.Func) bool {
	return slices.ContainsFunc(w.Prog.Calls.Callers(f.Symbol), func(c string) bool {
		g := w.Prog.IR.Funcs[c]
		return slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
			return n != nil && n.Kind == ir.NodeCall && slices.Contains(w.Prog.Calls.Resolve(n).Symbols, f.Symbol) && storesFrom(w, g, n)
		})
	})
}

// storesFrom reports whether another call takes what a call has returned, and writes.
func storesFrom(w *paths.Walker, g *ir.Func, call *ir.Node) bool {
	from := ir.Origin{Kind: 'c', A: call.ID}
	return slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
		return n != nil && n != call && n.Kind <= ir.NodeDefer && slices.Contains(n.Origins, from) && summary.ReachesBy(w.Prog.Summary, n, ir.Writes)
	})
}
