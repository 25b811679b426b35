package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// rollsBack reports whether the function rolls the transaction back however it ends: in
// what it defers, if not under a condition on an error that a return may not set.
func rollsBack(s *edit.Site, tx *types.Var) bool {
	deferred := slices.Collect(edit.Own[*ast.DeferStmt](s.Body()))
	return slices.ContainsFunc(deferred, func(d *ast.DeferStmt) bool { return undoes(s, d, tx) })
}

// undoes reports whether a deferred call rolls a transaction back, itself or by a
// function that is named for it.
func undoes(s *edit.Site, d *ast.DeferStmt, tx *types.Var) bool {
	calls, mentions, sure := false, false, true
	for _, arg := range d.Call.Args {
		sure = sure && onlyResults(s, arg)
	}
	onPanic := map[ast.Node]bool{}
	ast.Inspect(d, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			calls = calls || isNamedRollback(n.Fun)
		case *ast.Ident:
			mentions = mentions || s.Info.Uses[n] == tx
		case *ast.IfStmt:
			sure = sure && onlyResults(s, n.Cond)
			onPanic[n.Body] = edit.Mentions(d, "recover") && !s.MentionsError(n.Cond)
		}
		return !onPanic[n]
	})
	return calls && mentions && sure
}

// isNamedRollback reports whether the name of a function or method starts with "rollback", in any case.
func isNamedRollback(fun ast.Expr) bool {
	name := ""
	switch fun := fun.(type) {
	case *ast.SelectorExpr:
		name = fun.Sel.Name
	case *ast.Ident:
		name = fun.Name
	}
	return strings.HasPrefix(strings.ToLower(name), "rollback")
}

// onlyResults reports whether the errors that a condition asks about are results of the
// function, which every return sets, or are got there.
func onlyResults(s *edit.Site, cond ast.Expr) bool {
	results := slices.Collect(s.Results().Variables())
	return !s.UsesVar(cond, func(v *types.Var) bool {
		isOwnError := edit.IsError(v.Type()) && v.Parent() != nil && v.Pkg() == s.Types
		return isOwnError && !slices.Contains(results, v) && !declaredIn(s, v)
	})
}

// declaredIn reports whether a variable is one of a literal that the function defers.
func declaredIn(s *edit.Site, v *types.Var) bool {
	return edit.Contains(s.Body(), func(d *ast.DeferStmt) bool { return edit.Declares(d, v) })
}

// rollbackFor returns the statement with which a new exit must end tx, which may be nil. It returns
// "" if the function of s defers that.
func rollbackFor(s *edit.Site, tx *facts.Tx) string {
	if tx == nil || len(tx.Commits) == 0 || rollsBack(s, tx.Var) {
		return ""
	}
	call := tx.Commits[0].Call
	text := strings.Replace(s.Discarded(call), ".Commit(", ".Rollback(", 1)
	if !edit.IsError(s.Info.TypeOf(call)) { // gorm
		return strings.TrimPrefix(text, "_ = ")
	}
	return text
}
