package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file places the assignments to an entity that a relay saves. Value flow gives each save all
// the values that a field gets anywhere, although it may just as well keep the one that was loaded:
//
//	if row.Tries++; row.Tries > 5 { row.State = "failed" }; db.Save(row)

// mayKeepLoaded reports whether set, an assignment of m, is to a field that may not have been assigned yet.
func mayKeepLoaded(m Statement, set valueflow.Assignment) bool {
	if set.At == nil || set.At.Initializes {
		return false
	}
	startsWithIt := func(c ir.Call) bool {
		return c.Func == set.Func && set.At.Block == 0 && set.At.Pos.Line <= c.Node.Pos.Line
	}
	return len(set.Consts) > 1 || !slices.ContainsFunc(m.Path, startsWithIt)
}

// assignsBeside reports whether an assignment that satisfies match runs whenever n does. It is
// in the block of n, or at the start of its callee, such as row.MarkFailed.
func (ix *Index) assignsBeside(f *ir.Func, n *ir.Node, match func(ir.Assign) bool) bool {
	isInBlock := func(a ir.Assign) bool { return a.Block == f.BlockOf(n) && match(a) }
	isFirst := func(a ir.Assign) bool { return a.Block == 0 && match(a) }
	callee := ix.prog.IR.Funcs[n.Static]
	return slices.ContainsFunc(f.Assigns, isInBlock) || callee != nil && slices.ContainsFunc(callee.Assigns, isFirst)
}

// assignsFailure reports whether each error of send gives a field a state such as "failed" before m saves it.
func (s *Steps) assignsFailure(send Query, m Statement, field string) bool {
	isFailed := func(a ir.Assign) bool { return a.Field == field && heuristic.FailureState.Matches(a.Const) }
	fork := Fork(send, m.Query)
	for level, at := range m.Path[fork:] {
		graph := cfg.GraphOf(at.Func)
		// The caller has shown that m runs, so its own conditions hold.
		isExtra := func(d cfg.Decision) bool {
			isAnyError := d.RequiresError() && d.If.SideWith(ir.No) >= 0
			return !isAnyError && !slices.ContainsFunc(graph.Decisions(at.Node), func(own cfg.Decision) bool { return own.Index == d.Index })
		}
		for n := range at.Func.Calls() {
			isBetween := (n == at.Node || graph.Before(n, at.Node)) && (level > 0 || graph.Before(send.Path[fork].Node, n))
			if isBetween && s.index.assignsBeside(at.Func, n, isFailed) && !slices.ContainsFunc(graph.Decisions(n), isExtra) {
				return true
			}
		}
	}
	return false
}

// savesUnchangedState reports whether claim saves an entity whose state may only be assigned later:
//
//	row.Tries++; db.Save(row); send(row); row.State = "sent"; db.Save(row)
func (s *Steps) savesUnchangedState(claim Statement) bool {
	return !claim.Deletes() && s.completes(claim) && !slices.ContainsFunc(s.assignments(claim), func(set valueflow.Assignment) bool {
		assignsFirst := func(at ir.Call) bool {
			isField := func(a ir.Assign) bool { return a.Field == set.At.Field }
			isEarlier := func(a ir.Assign) bool { return isField(a) && a.Pos.Line <= at.Node.Pos.Line }
			assignsField := func(f *ir.Func) bool { return slices.ContainsFunc(f.Assigns, isField) }
			return slices.ContainsFunc(at.Func.Assigns, isEarlier) || at.Func.Any(func(n *ir.Node) bool {
				callee := s.index.prog.IR.Funcs[n.Static]
				return callee != nil && cfg.GraphOf(at.Func).Before(n, at.Node) && cfg.Reaches(assignsField, s.index.helpersAfterLoading, callee)
			})
		}
		return s.hides(s.Reads[0], set) && (!mayKeepLoaded(claim, set) || slices.ContainsFunc(claim.Path, assignsFirst))
	})
}

// helpersAfterLoading is like [Index.Helpers], but omits those of a function that reads rows. They restore a stored state.
func (ix *Index) helpersAfterLoading(f *ir.Func) []*ir.Func {
	if ix.prog.Summary.Reach(f.Symbol).Has(ir.Reads) {
		return nil
	}
	return ix.Helpers(f)
}
