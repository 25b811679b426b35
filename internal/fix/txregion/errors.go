package txregion

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A failed statement fails a plain unit, so this file finds out whether its error ends the
// region. The absence of a row is no failure, and may be handled in any way.

// checkFailure notes call if its error may not end the region. The call has moved the given
// number of writes into the unit.
func (f *frame) checkFailure(call *ast.CallExpr, entry state, writes int) {
	switch {
	case f.releasing:
	case f.obstacles.isLasting(): // there will be no edit, and the evaluation is costly
	case !f.endsRegion(f.Enclosing(call), entry):
		f.tolerate(call, goesOn, writes == 0 && !f.isCallback(call.Fun))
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
	h := f.handlerAt(s.Call)
	if h == nil {
		after := ask(s)
		return after.ReturnsError() && !f.usesUnit(after)
	}
	if entry.pending && !ask(s).IsReported() {
		return false // the earlier writes would vanish without an error
	}
	if check := facts.PlainCheck(f.Enclosing(whole.Call)); check != nil && slices.Contains(h.moved, check.If) {
		return true // the branch may be a bare jump, which the evaluator does not report
	}
	after := ask(s, f.closure.handledCode()...)
	return after.IsHandled() && !f.usesUnit(after)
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

// handledCode returns the code in which the callback of Do is going to return an error.
func (c *closure) handledCode() (nodes []ast.Node) {
	for _, check := range c.handler.moved {
		nodes = append(nodes, check.Body)
	}
	for _, exit := range c.handler.reported {
		// A jump is not reported by the evaluator, so the statements that lead straight to it stand for it.
		list, i := c.Enclosing(exit).Block()
		for i > 0 && edit.IsSimpleStmt(list[i-1]) && !facts.EffectsOf(c.Package, list[i-1]).Any(unitEffects) {
			i--
		}
		nodes = append(nodes, edit.SpanOf(list[i:]))
	}
	return nodes
}

// usesUnit reports whether the code after a failure may use the unit, or get to the end of the callback of Do.
func (f *frame) usesUnit(after *facts.Failure) bool {
	return after.Repeats || slices.ContainsFunc(after.Steps, func(step facts.Step) bool {
		switch {
		case step.Pos >= f.extent.End():
			return f.closure != nil
		case step.Pos < f.extent.Pos(): // a deferred call, which runs after the unit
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

// handlerAt returns the handler of the region if n is directly in its callback, and nil otherwise.
func (f *frame) handlerAt(n ast.Node) *handler {
	if f.closure == nil || f.Enclosing(n).Function() != f.closure.site.Function() {
		return nil
	}
	return f.closure.handler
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

// checkAbandoned notes that the function's own transaction may be rolled back at exit although
// nothing has failed, as when there is nothing to change.
func (f *frame) checkAbandoned(exit ast.Stmt) {
	if !f.inTx || f.enteredInTx || f.commitsOnReturn || len(f.literals) > 0 {
		return
	}
	ret, returns := exit.(*ast.ReturnStmt)
	switch h := f.handlerAt(exit); {
	case h != nil && slices.Contains(h.reported, exit):
	case returns && facts.ReturnsFailure(f.File, ret):
	case returns && slices.ContainsFunc(ret.Results, func(x ast.Expr) bool { return f.isHandle(f.Info.TypeOf(x)) }):
	case returns && len(ret.Results) > 0 && f.commits(edit.Final(ret.Results)): // a helper ends it
	default:
		f.tolerate(exit, "leaves its transaction without a commit or an error that the fix recognizes, which could roll back all statements", false)
	}
}
