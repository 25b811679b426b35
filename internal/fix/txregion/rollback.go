package txregion

import (
	"errors"
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// checkErrors examines code that becomes a callback, and its callees. Two things change for them:
// a returned error rolls all writes back, and the statements of a duplicate may fail.
func (r Work) checkErrors(n ast.Node) error {
	for _, fn := range facts.Below(r.Write.File, n) {
		for ret := range edit.All[*ast.ReturnStmt](fn.Node) {
			at := fn.Enclosing(ret)
			list, i := at.Block()
			isKept := func(stmt ast.Stmt) bool {
				return facts.EffectsOf(fn.Package, stmt).Any(facts.WritesStore) && !r.IsRelease(fn.File, stmt)
			}
			if slices.ContainsFunc(list[:i], isKept) && facts.ReturnsFailure(fn.File, ret) {
				return errors.New("an error path writes, and that write would be rolled back")
			}
		}
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			if call != n && facts.EffectsOf(fn.Package, call).Any(facts.ReadsStore|facts.WritesStore) {
				if err := checkReaction(fn.Enclosing(call)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// checkReaction fails unless the code simply gives up, or goes on, after the statement at s has failed.
func checkReaction(s *edit.Site) error {
	switch failure, name := facts.AfterError(s), s.CalleeName(s.Call); {
	case failure.MayExit() && failure.Repeats:
		return errors.New("the code may retry or poll if " + name + " fails, but in one transaction a statement would keep its error")
	case failure.MayExit():
		return errors.New("the program ends if " + name + " fails, which it may for a duplicate")
	case failure.Causes(facts.CallsOut | facts.Publishes):
		return errors.New("another service is told if " + name + " fails, which it may for a duplicate")
	case !edit.EndsInError(s.ResultsOf(s.Call)) && !facts.IsGormResult(s): // another call reports its error, as for a batch
	case failure.Repeats && s.Innermost() != s.Function() && facts.EffectsOf(s.Package, s.Innermost()).Any(facts.WritesStore):
		return errors.New("a loop goes on after an item fails, and that error would roll back the other items")
	}
	return nil
}

// IsRelease reports whether stmt or a function that it calls deletes the code's own claim.
func (r Work) IsRelease(f *edit.File, stmt ast.Stmt) bool {
	return slices.ContainsFunc(r.Releases, func(pos token.Position) bool {
		release := f.CallAt(pos)
		holdsRelease := func(fn *edit.Func) bool { return fn.Node == release.Function() }
		return release != nil && edit.Contains(stmt, func(call *ast.CallExpr) bool {
			return call == release.Call || slices.ContainsFunc(facts.Callees(f.Package, call), holdsRelease)
		})
	})
}
