package plan

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file selects operations of the finding's flow.

// call returns the call of the finding.
func (p *planner) call() facts.Frame { return p.flow.Frames[len(p.flow.Frames)-1] }

// atFinding returns the work that the call of the finding does.
func (p *planner) atFinding() facts.Operations {
	return p.ops.Of(facts.Work).Where(p.isAtFinding)
}

func (p *planner) isAtFinding(op *facts.Operation) bool { return op.IsBelow(p.f.Pos) }

// beside returns op and the operations that run together with it.
func (p *planner) beside(op *facts.Operation) facts.Operations {
	return p.ops.Where(func(other *facts.Operation) bool { return other.Accompanies(op) })
}

// regularWork returns the work that is done while nothing fails.
func (p *planner) regularWork() facts.Operations {
	return p.ops.Of(facts.Work).Where(func(op *facts.Operation) bool { return !followsError(op) })
}

// followsError reports whether op runs in a branch that handles an error.
func followsError(op *facts.Operation) bool {
	return slices.ContainsFunc(op.Frames(), facts.Frame.HandlesError)
}

// isBackground reports whether op runs in a goroutine that the flow starts.
func isBackground(op *facts.Operation) bool {
	return slices.ContainsFunc(op.Frames(), facts.Frame.IsGo)
}

// isRepeated reports whether a second delivery has the effect of op again.
func isRepeated(op *facts.Operation) bool {
	return op.Kind&(facts.Publish|facts.Request) != 0 || op.Kind&facts.Work != 0 && !op.IsAuxiliary() && op.Accumulates()
}

// upTo returns the frames up to and including last, or none if last is not among them.
func upTo(frames []facts.Frame, last facts.Frame) []facts.Frame {
	return frames[:slices.Index(frames, last)+1]
}

// methodCall returns the library call of op. Its selector is nil if it is not a method's.
func methodCall(op *facts.Operation) (s *edit.Site, method *ast.SelectorExpr) {
	if s = op.Statement.Site(); s != nil && !op.IsWrapped() {
		_, method = s.Method(s.Call)
	}
	return s, method
}

// shownCall returns the call that stands for op in a plan: the one at which the way to op leaves the
// functions of the finding. It goes deeper only if op is certain, since the arguments may select another branch.
func (p *planner) shownCall(op *facts.Operation) facts.Frame {
	callers := p.flow.Frames[:len(p.flow.Frames)-1]
	for _, frame := range upTo(op.Frames(), op.At) {
		if slices.Contains(callers, frame) {
			continue
		}
		isRival := func(other *facts.Operation) bool { return other != op && other.IsBelow(frame.Pos) }
		if isGuessed(op) || slices.ContainsFunc(p.ops.Of(op.Kind), isRival) {
			return frame
		}
		break
	}
	return op.At
}

// isGuessed reports whether neither a known library nor an SQL text shows what op does.
func isGuessed(op *facts.Operation) bool { return op.Library == "" && op.SQL() == "" }

// between returns the operations of the given kinds that run after first and before last.
func (p *planner) between(first, last *facts.Operation, kinds facts.OperationKind) facts.Operations {
	return p.beside(last).Of(kinds).Where(func(op *facts.Operation) bool {
		return op != first && op != last && first.Precedes(op) && op.Precedes(last)
	})
}

// workAfter returns the regular work that follows op.
func (p *planner) workAfter(op *facts.Operation) facts.Operations {
	return p.regularWork().Where(func(later *facts.Operation) bool { return later != op && op.Precedes(later) && !later.IsAuxiliary() })
}

// sourceOf returns op or, if that writes to Redis, the last write to an SQL table before it, of which it may keep a copy.
func (p *planner) sourceOf(op *facts.Operation) *facts.Operation {
	if op == nil || op.Kind != facts.TableWrite || !usesRedis(op) {
		return op
	}
	isSource := func(w *facts.Operation) bool { return usesSQL(w) && !w.IsAuxiliary() && w.AlwaysPrecedes(op) }
	return cmp.Or(p.regularWork().Of(facts.TableWrite).Where(isSource).Last(), op)
}
