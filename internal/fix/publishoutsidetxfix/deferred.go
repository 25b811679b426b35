package publishoutsidetxfix

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file stores a row above a deferred commit, where assigning the named result stands for a return:
//
//	defer func() {                              defer func() {
//		...                                         ...
//		if err = tx.Commit(); err == nil {    =>    if err = enqueue(tx, event); err != nil {
//			err = publish(event)                        tx.Rollback()
//		}                                               return
//	}()                                             }
//	                                                err = tx.Commit()
//	                                            }()
//
// To the callers, a failure to store the row then looks like a failed commit.

// A deferredEnd is the end of a deferred literal that only commits and then publishes.
type deferredEnd struct {
	// owner is the site of the defer statement, and result the only result of its function.
	owner  *edit.Site
	result *types.Var
	// stmts are the last statements of the literal, and hold the two assignments to result.
	stmts           []ast.Stmt
	commit, publish *ast.AssignStmt
}

// deferredEndOf returns the end that consists of the two calls, or nil if the code has another form.
func deferredEndOf(commit, publish *edit.Site) *deferredEnd {
	lit, isLiteral := commit.Function().(*ast.FuncLit)
	h := facts.HandlingOf(commit)
	if !isLiteral || lit.Type.Results != nil || h == nil || h.If == nil || h.If.Else != nil || h.Narrowed {
		return nil
	}
	deferred, isDeferred := commit.Enclosing(lit).Around[2].(*ast.DeferStmt)
	first := slices.Index(lit.Body.List, h.Stmt)
	if !isDeferred || deferred.Call.Fun != lit || first < 0 {
		return nil
	}
	owner := commit.Enclosing(deferred)
	if !onlyError(owner.Results()) { // another result may say that the change is stored
		return nil
	}
	end := &deferredEnd{owner: owner, result: owner.Results().At(0), stmts: lit.Body.List[first:]}
	end.commit, end.publish = end.assignmentOf(commit), end.assignmentOf(publish)
	if end.commit == nil || end.publish == nil {
		return nil
	}
	onlyPublish, rest := []ast.Stmt{end.publish}, end.stmts[len(h.Stmts()):]
	isInSuccessBranch := h.OnSuccess != nil && slices.Equal(h.OnSuccess.List, onlyPublish) && len(rest) == 0
	followsReturn := h.Returns() && len(h.OnError.List) == 1 && slices.Equal(rest, onlyPublish)
	if !isInSuccessBranch && !followsReturn {
		return nil
	}
	return end
}

// assignmentOf returns the statement that puts the error of a call in the result and keeps nothing else, or nil.
func (end *deferredEnd) assignmentOf(s *edit.Site) *ast.AssignStmt {
	assign, ok := s.Around[1].(*ast.AssignStmt)
	if !ok || len(assign.Rhs) != 1 || s.Var(edit.Final(assign.Lhs)) != end.result || !edit.AllBlank(assign.Lhs[:len(assign.Lhs)-1]...) {
		return nil
	}
	return assign
}

// isWatched reports whether another literal or deferred call uses the result, and so may react to a failed publish.
func (end *deferredEnd) isWatched() bool {
	isResult := func(v *types.Var) bool { return v == end.result }
	return edit.Contains(end.owner.Body(), func(n ast.Node) bool {
		mayRunLater := edit.Is[*ast.FuncLit](n) || edit.Is[*ast.DeferStmt](n)
		return mayRunLater && !edit.Encloses(n, end.publish) && end.owner.UsesVar(n, isResult)
	})
}

// hasComment reports whether the statements contain a comment, which the edit would drop.
func (end *deferredEnd) hasComment() bool {
	return slices.ContainsFunc(end.owner.Syntax.Comments, func(c *ast.CommentGroup) bool { return edit.Encloses(edit.SpanOf(end.stmts), c) })
}

// exits returns the positions at which the owner may succeed, and so run the commit.
func (end *deferredEnd) exits() (list []token.Pos) {
	for ret := range edit.Own[*ast.ReturnStmt](end.owner.Body()) {
		if !facts.ReturnsFailure(end.owner.File, ret) {
			list = append(list, ret.Pos())
		}
	}
	return list
}

// aboveDeferredCommit is like aboveCommit for a publish in a deferred call.
func (r *row) aboveDeferredCommit(commit *edit.Site) []finding.Fix {
	end, tx := deferredEndOf(commit, r.Site), facts.OpenTx(commit)
	switch {
	case end == nil, r.absorbed != nil, facts.Describe(r.Package, commit.Call).Kind != catalog.Commit:
		return fix.Decline("the publish is in a deferred call, whose statements the fix does not reorder")
	case tx == nil, tx.Begin == nil, tx.Begin.Body() != end.owner.Body(), r.way != facts.ByParam, !types.AssignableTo(tx.Var.Type(), r.tx):
		return nil
	case end.isWatched():
		return fix.Decline("other deferred code may react to a failure of " + r.CalleeName(r.Call))
	case facts.CallerExaminesError(tx.Begin):
		return fix.Decline("a caller tells errors apart, and so may react to a failure of " + r.CalleeName(r.Call))
	case end.hasComment():
		return fix.Decline("the fix would drop a comment between the commit and the publish")
	}
	at := &place{File: r.File, pos: end.stmts[0].Pos(), tx: tx.Var.Name()}
	at.ctx = at.context(r, commit)
	moved, errMove := rewrite.Move(r.Site, []ast.Stmt{end.publish}, nil, at.pos)
	rollback, errRollback := rewrite.RollbackOf(tx)
	// The literal returns no error, so the call that begins the transaction stands for it towards the callers.
	if err := cmp.Or(errMove, errRollback, facts.MayAddErrors(tx.Begin), checkCallersOnFailure(tx.Begin)); err != nil {
		return fix.Declined(err)
	}
	at.review.reorders(&move{Moved: moved, r: r})
	for _, pos := range end.exits() {
		at.review.takesStatement(r.File, pos)
	}
	e, name := r.Edits(), end.result.Name()
	call := r.call(e, at)
	if call == "" {
		return nil
	}
	store := "if " + strings.Repeat("_, ", r.results) + name + " = " + call + "; " + name + " != nil "
	exit := edit.Braced(strings.TrimSpace(rollback + "\nreturn"))
	e.Replace(edit.SpanOf(end.stmts), store+r.Indented(end.stmts[0], exit+"\n")+r.Source(end.commit))
	return r.offered(e, at)
}
