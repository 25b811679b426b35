package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// throughTx makes a statement on a pool run in the transaction that is open where it stands. The
// statement is the change or its event, and other, which may be nil, is the other of the two.
func throughTx(s, other *edit.Site) []finding.Fix {
	if s == nil {
		return nil
	}
	fn, sel := s.Method(s.Call)
	if fn == nil || !edit.Plain(sel.X) || facts.Of(s.Package).Class(s.Info.TypeOf(sel.X)) != catalog.Pool {
		return nil
	}
	if edit.Is[*ast.GoStmt](s.Around[1]) || edit.Is[*ast.DeferStmt](s.Around[1]) {
		return fix.Decline("the call may run after the transaction has ended")
	}
	open := facts.OpenTx(s)
	if open == nil || !edit.Declares(s.Function(), open.Var) || !sameCall(s, open.Var.Type(), sel) {
		return nil
	}
	if err := facts.MayShareTx(s, extentOf(s, open)); err != nil {
		return fix.Declined(err)
	}
	e := s.Edits()
	e.Replace(sel.X, open.Var.Name())
	var v review
	v.sameDatabase("the table", databaseOf(s.Package, sel.X), poolBehind(s.Module, origin.OriginOfVar(s.Module, open.Var)))
	v.staysInTx(s)
	v.takesStatement(s.File, s.Call.Pos())
	if err := checkFailureCounts(s); err != nil {
		return fix.Declined(err)
	}
	if !strings.Contains(sel.Sel.Name, "Exec") {
		v.assume("the statement's results are read before the transaction is used again")
	}
	v.untilCommit(s, open)
	v.assumeHarmlessJoin(s)
	if other != nil && !facts.StoresMessage(s) {
		v.keepsChange(s, other, open)
	}
	return v.offer(e, "use the transaction that is open here")
}

// extentOf returns the code of the function of s in which tx, which may be nil, can be open.
func extentOf(s *edit.Site, tx *facts.Tx) edit.Span {
	extent := edit.Span{From: s.Body().Pos(), To: s.Body().End()}
	if tx == nil {
		return extent
	}
	if tx.Begin != nil && edit.Encloses(extent, tx.Begin.Call) {
		extent.From = tx.Begin.Call.Pos()
	}
	if n := len(tx.Commits); n > 0 && tx.Commits[n-1].Call.Pos() > s.Call.Pos() { // otherwise it is deferred
		extent.To = tx.Commits[n-1].Call.Pos()
	}
	return extent
}

// keepsChange checks that only a failure to store its event undoes the change s, which no rollback used to undo.
func (v *review) keepsChange(s, event *edit.Site, tx *facts.Tx) {
	rest := edit.Span{From: s.Call.End(), To: extentOf(s, tx).To}
	for _, later := range facts.OuterCalls(s.File, s.Body(), facts.ReadsStore|facts.WritesStore) {
		if edit.Encloses(rest, later.Call) && !edit.Encloses(later.Call, event.Call) {
			v.decline("the code keeps the write of " + s.CalleeName(s.Call) + " if the statement at " + edit.Place(s.Fset.Position(later.Call.Pos())) + " fails, and the fix would roll it back")
			return
		}
	}
}

// untilCommit checks the code after a write that used to be visible and durable at once
// and now waits for the commit of tx.
func (v *review) untilCommit(s *edit.Site, tx *facts.Tx) {
	for n := range ast.Preorder(s.Body()) {
		if n.Pos() < s.Call.End() {
			continue
		}
		switch n := n.(type) {
		case *ast.ReturnStmt:
			if len(tx.Commits) > 0 && (len(n.Results) == 0 || s.Info.Types[edit.Final(n.Results)].IsNil()) {
				v.assume("the write may be rolled back when the function returns without committing")
			}
		case *ast.CallExpr:
			if facts.Describe(s.Package, n).Kind == catalog.Commit {
				return
			}
			if !edit.Mentions(n, tx.Var.Name()) && facts.EffectsOf(s.Package, n).Any(facts.ReadsStore|facts.WritesStore|facts.CallsOut) {
				v.assume("later calls outside the transaction do not read or lock the uncommitted row")
			}
		}
	}
}

// sameCall reports whether a type has the method that is called, which takes and gives the same.
func sameCall(s *edit.Site, t types.Type, sel *ast.SelectorExpr) bool {
	obj, _, _ := types.LookupFieldOrMethod(t, true, s.Types, sel.Sel.Name)
	fn, ok := obj.(*types.Func)
	return ok && types.Identical(fn.Type(), s.Info.TypeOf(sel)) // it ignores receivers
}
