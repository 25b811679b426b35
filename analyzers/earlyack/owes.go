package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/explain"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// owes reports whether the place that hides a failure is one that answers for the
// delivery: what takes it, or what that calls. Further down
// a function that can't tell of a failure is made for steps that may fail. A dead
// letter is owed wherever it is put aside.
func owes(p *engine.Result, failed paths.Witness) bool {
	return guard.DeadLetterName(failed).OK() || answers(p, failed, failed.Depth())
}

// answers: the function at a level of the way does.
func answers(p *engine.Result, failed paths.Witness, at int) bool {
	if at == 0 {
		return true
	}
	f, above := failed.Path[at].Func, failed.Path[at-1].Func
	passed := p.Handlers.IsDelegate(above.Symbol)
	return at == 1 || takes(p, f) || f.ErrResult >= 0 && (passed || takes(p, above))
}

// decides: after the failure the delivery may also be given back, in the function that
// has met it, or in the one that acks and is told of it. One that is dropped may have
// been put aside; where nothing is, only what comes again counts.
func decides(p *engine.Result, s *paths.Candidate) bool {
	back := func(e *ir.Effect) bool {
		return e.Kind == catalog.Requeue || e.Kind == catalog.Nack && !(e.Drops && refuses(s.Second))
	}
	path := s.Second.Path
	if s.First.ReportedFrame().Func == path[0].Func && s.First.ReportedFrame().MayFollowError(p.Program, back) {
		return true
	}
	return slices.ContainsFunc(path, func(l paths.Frame) bool { return l.Node.Dynamic != nil && mayRun(p, l, back) }) ||
		slices.ContainsFunc(path[1:], func(l paths.Frame) bool { return has(l.Func, back) })
}

// mayRun reports whether the function value that is called may be one that has some effects.
func mayRun(p *engine.Result, l paths.Frame, which func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(explain.Callees(p.Program, l.Func, l.Node), func(c explain.Callee) bool { return c.Func != nil && has(c.Func, which) })
}

func has(f *ir.Func, which func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.HasEffect(which) })
}

// needs: an effect hangs on what is read, and the code doesn't tell a row that isn't there
// from a store that can't be asked.
func (r rule) needs(read paths.Witness) bool {
	at := read.Depth()
	return !r.d.TestsErrorKind(read.Path[at].Func, read.Path[at].Node) &&
		slices.ContainsFunc(read.Path[at:], func(l paths.Frame) bool { return r.d.HasEffectAfter(l.Func, l.Node) })
}

// takes: the function, or the one that a literal stands in, is given a delivery.
func takes(p *engine.Result, f *ir.Func) bool {
	for range 4 {
		if f == nil {
			return false
		}
		if _, ok := p.Handlers.HandlerFor(f.Symbol); ok || f.Message >= 0 {
			return true
		}
		f = p.IR.Funcs[f.Parent]
	}
	return false
}
