package txregion

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// The transaction of a claim rolls back on any error, so that the message can be delivered again.
// This file finds the errors that are outcomes instead: nothing has failed, or the handler takes
// them for a success. A rollback would then lose writes that the original code kept.

// lateErrors records the errors that a region may return after it has written.
type lateErrors struct {
	// sentinels holds package-level errors, and noRows is set if a read may find no row.
	sentinels []*types.Var
	noRows    bool
}

func (l lateErrors) contains(v *types.Var) bool {
	return slices.Contains(l.sentinels, v) || l.noRows && meansNoRows(v)
}

// noteSentinel records v if it is an error that the code may return in place of keeping a write.
func (f *frame) noteSentinel(v *types.Var) {
	switch {
	case !f.pending, v.Kind() != types.PackageVar, !edit.IsError(v.Type()):
	case f.writes == 1 && f.lastWrite != nil && !f.late.noRows:
		// It tells that the only write has changed nothing, or else checkRejection declines it.
	default:
		f.late.sentinels = append(f.late.sentinels, v)
	}
}

// checkForgiven fails if the function of call, or one between it and its handler, tests for a late
// error after the code inner has returned it.
func (f *frame) checkForgiven(call *edit.Site, inner ast.Node, seen map[ast.Node]bool) {
	if seen[call.Call] {
		return
	}
	seen[call.Call] = true
	for id, v := range call.VarsIn(call.Body()) {
		if !f.late.contains(v) || edit.Encloses(inner, id) {
			continue
		}
		around := call.Enclosing(id).Around
		runsLater := id.Pos() > inner.Pos() || slices.ContainsFunc(around, edit.Is[*ast.DeferStmt])
		if runsLater && !slices.ContainsFunc(around[:3], edit.Is[*ast.ReturnStmt]) {
			f.fail(id, "may follow a write and is handled as an outcome, but would now roll that write back")
		}
	}
	callers, _ := facts.HandlerCalls(call)
	for _, caller := range callers {
		f.checkForgiven(caller, caller.Call, seen)
	}
}

// checkRejection fails if ret returns an error after a write although nothing has failed, as when
// the code counts a wrong password. In the transaction of a claim, that error would undo the write.
func (f *frame) checkRejection(ret *ast.ReturnStmt) {
	mayUndoWrite := !f.inTx && f.lastWrite != nil
	if !mayUndoWrite || f.failing || len(ret.Results) == 0 {
		return
	}
	if !isNewError(f.File, edit.Final(ret.Results)) || !facts.ReturnsFailure(f.File, ret) {
		return
	}
	// A test of the write's own outcome shows that it has failed, or has changed nothing.
	testsOutcome := func(cond ast.Expr) bool {
		return cond != nil && f.dependsOn(cond, f.lastWrite, map[*types.Var]bool{})
	}
	for _, n := range f.Enclosing(ret).Around {
		switch n := n.(type) {
		case *ast.IfStmt:
			if testsOutcome(n.Cond) {
				return
			}
		case *ast.SwitchStmt:
			if testsOutcome(n.Tag) {
				return
			}
		case *ast.CaseClause:
			if slices.ContainsFunc(n.List, testsOutcome) {
				return
			}
		}
	}
	f.fail(ret, "returns an error after a write, which would now be rolled back")
}

// dependsOn reports whether x is computed from the results of call.
func (f *frame) dependsOn(x ast.Expr, call *ast.CallExpr, seen map[*types.Var]bool) bool {
	for n := range ast.Preorder(x) {
		if n == ast.Node(call) {
			return true
		}
		if v := f.Var(n); v != nil && v.Kind() == types.LocalVar && !seen[v] {
			seen[v] = true
			if slices.ContainsFunc(origin.Assignments(f.module, v), func(o origin.Origin) bool { return o.Expr != nil && f.dependsOn(o.Expr, call, seen) }) {
				return true
			}
		}
	}
	return false
}

// meansNoRows reports whether v is a library's error for a missing row.
func meansNoRows(v *types.Var) bool {
	return v.Name() == "ErrNoRows" || v.Name() == "ErrRecordNotFound"
}
