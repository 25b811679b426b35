package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// CalleeAlsoWrites reports whether a function below the reported call of s may also
// write, on any path. The pair is then reported there instead of in its callers. If
// the effect names a broker, only earlier writes count.
func CalleeAlsoWrites(w *paths.Walker, s *paths.Candidate) bool {
	x, from := s.Site(), s.Depth()+1
	if at := s.ReportedFrame().Func; at.Parent != "" && !slices.ContainsFunc(s.Other().Path, func(l paths.Frame) bool { return l.Func == at }) {
		from-- // a literal that a transaction runs
	}
	return hasSiblingWrite(w, x.Path[from:], x.Effect != nil && x.Effect.Broker != "")
}

// CalleeWritesFirst reports whether a function below the reported call of x writes
// before it continues toward the effect.
func CalleeWritesFirst(w *paths.Walker, x paths.Witness) bool {
	return hasSiblingWrite(w, x.Path[x.Depth()+1:], true)
}

// hasSiblingWrite reports whether a function on path makes another call that
// writes. If before is set, only earlier calls count.
func hasSiblingWrite(w *paths.Walker, path []paths.Frame, before bool) bool {
	return slices.ContainsFunc(path, func(l paths.Frame) bool {
		return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
			return n != nil && n != l.Node && (!before || n.ID < l.Node.ID) && n.Kind <= ir.NodeDefer && summary.CallReaches(w.Prog.Summary, n, ir.Writes)
		})
	})
}

// WritesOutboxInLoop reports whether a function below the reported call of x writes
// outbox rows in a loop. A path that skips the loop has no event to publish.
func WritesOutboxInLoop(w *paths.Walker, x paths.Witness) bool {
	return slices.ContainsFunc(x.Path[x.Depth()+1:], func(l paths.Frame) bool {
		return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
			return n != nil && n.InLoop && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.OutboxWrite })
		})
	})
}
