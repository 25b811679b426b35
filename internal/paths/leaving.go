package paths

import (
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
)

// Entrusts reports whether a call leaves the work to a function that somebody gives: one
// that was not found, or that can have an effect that lasts. What it returns is no more
// than whether it has failed.
func Entrusts(p *model.Program, f *ir.Func, n *ir.Node) bool {
	given := n.Dynamic != nil || p.IR.Whole && n.Iface != "" && heuristic.Handles(n.Method)
	if n.Kind != ir.NodeCall || n.Static != "" || n.Yields || n.Entry != nil || n.IsBuiltin() || !given {
		return false
	}
	runs := p.Calls.RunsAny(f, n)
	return len(runs) == 0 || p.Summary.AnyReaches(runs, ir.Writes|ir.Publishes|ir.Outboxes|ir.Transacts|ir.Outside|ir.CallsParam)
}
