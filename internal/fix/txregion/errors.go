package txregion

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A failed statement fails a unit, so this file finds out whether its error ends the
// region. The absence of a row is no failure, and may be handled in any way.

// checkFailure fails at call if its error may not end the region. The call has moved the given
// number of writes into the unit.
func (f *frame) checkFailure(call *ast.CallExpr, entry state, writes int) {
	switch {
	case f.releasing:
	case f.obstacles.isLasting(): // there will be no edit, and the evaluation is costly
	case !f.endsRegion(f.Enclosing(call), entry):
		f.fail(call, "may fail without ending the transaction, and a transaction cannot go on after a failed statement")
	case f.isRegion && writes > 0 && f.laterWrite != "":
		f.laterCalls = append(f.laterCalls, call)
	}
}

// endsRegion reports whether a failure of the call of s ends the region, with no further use of the unit.
func (f *frame) endsRegion(s *edit.Site, entry state) bool {
	whole := chainAround(s)
	switch {
	case f.isRegion && edit.Encloses(whole.Around[0], f.extent):
		return true // the region is the call, and the fix returns its error
	case edit.Is[*ast.ReturnStmt](whole.Around[1]) && !edit.EndsInError(s.Results()):
		return facts.IsCursor(edit.FirstType(s.Results())) || facts.IsGormResult(s) // the caller finds the error in the result
	}
	ask := facts.AfterFailure
	if !entry.inTx && facts.RunsTransaction(f.Package, s.Call) {
		ask = facts.AfterError // any error rolls back a transaction of its own
	}
	after := ask(s)
	return after.ReturnsError() && !f.usesUnit(after)
}

// chainAround returns the site of the whole chain of methods that the call of s is part of, as in db.QueryRow(q).Scan(&x).
func chainAround(s *edit.Site) *edit.Site {
	for edit.Is[*ast.SelectorExpr](s.Around[1]) {
		outer, ok := s.Around[2].(*ast.CallExpr)
		if !ok || outer.Fun != s.Around[1] {
			return &edit.Site{File: s.File, Call: s.Call, Around: s.Around[1:]} // a field, such as gorm's Error
		}
		s = s.Enclosing(outer)
	}
	return s
}

// usesUnit reports whether the code after a failure may use the unit.
func (f *frame) usesUnit(after *facts.Failure) bool {
	return after.Repeats || slices.ContainsFunc(after.Steps, func(step facts.Step) bool {
		switch {
		case step.Pos >= f.extent.End(), step.Pos < f.extent.Pos(): // it runs after the unit, perhaps as a deferred call
			return false
		case step.Effects.Any(facts.ReadsStore | facts.WritesStore | facts.Publishes):
			around := f.PathTo(step.Pos)
			return !f.isRelease(around[slices.IndexFunc(around, edit.Is[ast.Stmt])].(ast.Stmt))
		}
		return step.Commits
	})
}

// checkCallers fails if the failure of a write would undo an earlier one, and the code that gets the
// error of the region may take it for a success.
func (f *frame) checkCallers() {
	if f.obstacles.isLasting() {
		return
	}
	for _, call := range f.laterCalls {
		if at, ok := facts.ForgivenAt(f.Enclosing(call)); ok {
			f.obstacles = f.obstacles.with(f.laterWrite, "may fail with an error that the caller of "+at.String()+" takes for a success, which would hide the rollback of the earlier writes")
			return
		}
	}
}

// maySucceed reports whether root has a return statement that may yield no error.
func (f *frame) maySucceed(root ast.Node) bool {
	for ret := range edit.Own[*ast.ReturnStmt](root) {
		if edit.EndsInError(f.Enclosing(ret).Results()) && !facts.ReturnsFailure(f.File, ret) {
			return true
		}
	}
	return false
}

// commits reports whether root commits a transaction, also in a function that it hands one to.
func (f *frame) commits(root ast.Node) bool {
	return edit.Contains(root, func(call *ast.CallExpr) bool {
		return facts.Describe(f.Package, call).Kind == catalog.Commit || slices.ContainsFunc(facts.Callees(f.Package, call), callsCommit)
	})
}

func callsCommit(fn *edit.Func) bool {
	return facts.EffectsOf(fn.Package, fn.Node)&unitEffects == facts.Transacts &&
		edit.Contains(fn.Node, func(call *ast.CallExpr) bool { return facts.Describe(fn.Package, call).Kind == catalog.Commit })
}

// checkAbandoned fails if the function's own transaction may be rolled back at ret although
// nothing has failed, as when there is nothing to change.
func (f *frame) checkAbandoned(ret *ast.ReturnStmt) {
	switch {
	case !f.inTx, f.enteredInTx, f.commitsOnReturn, len(f.literals) > 0:
	case facts.ReturnsFailure(f.File, ret):
	case slices.ContainsFunc(ret.Results, func(x ast.Expr) bool { return f.isHandle(f.Info.TypeOf(x)) }):
	case len(ret.Results) > 0 && f.commits(edit.Final(ret.Results)): // a helper ends it
	default:
		f.fail(ret, "leaves its transaction without a commit or an error that the fix recognizes, which could roll back all statements")
	}
}
