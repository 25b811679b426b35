package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file moves work that used to follow a durable write to the commit of the unit:
//
//	cache.Del(ctx, key)   =>   dbtx.AfterCommit(ctx, func() { cache.Del(ctx, key) })

// afterCommitFunc is the function of dbtx that runs its argument after the commit.
const afterCommitFunc = "AfterCommit"

// postpone has s run after the commit if it must not run earlier and can run later, and
// reports whether it does.
func (f *frame) postpone(s ast.Stmt) bool {
	if !f.mayPostpone() || !f.needsCommit(s) || !f.standsAlone(s) {
		return false
	}
	e, indent := f.edits(s), "\n"+f.Line(s.Pos())
	e.Before(s, f.use(e, afterCommitFunc)+"("+f.context(s)+", func() {"+indent)
	e.Behind(s, indent+"})")
	f.notePostponed(s)
	return true
}

// mayPostpone reports whether the walk is at a point from which code can move to the commit.
func (f *frame) mayPostpone() bool {
	switch {
	case f.goal != joinStatements|storeMessages, !f.pending:
		return false // no commit has been delayed
	case f.failing, f.spawner != nil:
		return false // the code does not belong to the success of the write
	case !f.isRegion && f.lastWrite == nil:
		return false // a caller may hold a lock or a connection only until the function returns
	case f.ownsContext:
		return false // its context may be canceled before the commit
	}
	return f.dbtx.Whole.Scope().Lookup(afterCommitFunc) != nil
}

// needsCommit reports whether s updates a cache, calls another service or starts a goroutine,
// and does nothing that belongs in the unit.
func (f *frame) needsCommit(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.GoStmt:
		return !facts.EffectsOf(f.Package, s).Any(facts.Publishes | facts.Settles)
	case *ast.ExprStmt, *ast.AssignStmt, *ast.IfStmt:
		effects := facts.EffectsOf(f.Package, s)
		return effects.Any(facts.WritesStore|facts.CallsOut) && !effects.Any(facts.Publishes|facts.Settles) && !facts.UsesDatabase(f.File, s, storeEffects)
	}
	return false
}

// standsAlone reports whether s does the same in a closure that runs later, and the code after
// it does not depend on it.
func (f *frame) standsAlone(s ast.Stmt) bool {
	if !slices.Contains(edit.Statements(f.Enclosing(s).Around[1]), s) || !f.isStable(s) || f.isPostponed(s) {
		return false
	}
	if f.synchronizes(s) || f.sharesObject(s) {
		return false
	}
	switch s := s.(type) {
	case *ast.GoStmt:
		return true
	case *ast.AssignStmt:
		if !edit.AllBlank(s.Lhs...) {
			return false
		}
	}
	for n := range ast.Preorder(s) {
		switch n := n.(type) {
		case *ast.ReturnStmt, *ast.BranchStmt, *ast.DeferStmt, *ast.SendStmt:
			return false
		case *ast.UnaryExpr:
			if v := f.Var(edit.Root(n.X)); n.Op == token.AND && v != nil && v.Pos() < s.Pos() {
				return false // the call may fill the variable
			}
		case *ast.ExprStmt:
			if facts.EffectsOf(f.Package, n) == 0 && !f.Tells(n) {
				return false // it may answer the request, or change what later code reads
			}
		}
	}
	return true
}

// sharesObject reports whether s uses a local variable on which its function calls a method
// later or in a defer, such as a connection that it closes.
func (f *frame) sharesObject(s ast.Stmt) bool {
	for call := range edit.All[*ast.CallExpr](f.Enclosing(s).Body()) {
		if edit.Encloses(s, call) {
			continue
		}
		v := f.Var(edit.ReceiverOf(call))
		if v == nil || v.Kind() != types.LocalVar || edit.IsError(v.Type()) || !f.UsedBehind(s, v, s.Pos()) {
			continue
		}
		isDeferred := slices.ContainsFunc(f.Enclosing(call).Around, edit.Is[*ast.DeferStmt])
		if isDeferred || call.Pos() > s.End() && !f.mayOnlyRead(call) {
			return true
		}
	}
	return false
}

// mayOnlyRead reports whether call looks like a getter: it has one result, which is no error.
func (f *frame) mayOnlyRead(call *ast.CallExpr) bool {
	return f.ResultsOf(call).Len() == 1 && !f.mayFail(call)
}

// synchronizes reports whether the function of s uses a channel or package sync. It may then
// hold a lock for s, or wait for a goroutine that s starts.
func (f *frame) synchronizes(s ast.Stmt) bool {
	return edit.Contains(f.Enclosing(s).Body(), func(x ast.Expr) bool {
		t := f.Info.TypeOf(x)
		if t == nil {
			return false
		}
		_, isChan := t.Underlying().(*types.Chan)
		name := edit.NameOf(t)
		return isChan || name != nil && name.Pkg() != nil && name.Pkg().Path() == "sync"
	})
}

// isPostponed reports whether s holds a call that postpone has written.
func (f *frame) isPostponed(s ast.Stmt) bool { return edit.Mentions(s, afterCommitFunc) }

// alreadyPostponed handles a call that postpone has written.
func (f *frame) alreadyPostponed(call *ast.CallExpr) {
	if f.ownsContext {
		f.fail(call, "would run after its context is canceled")
	}
	f.pass(call.Args[0])
	f.notePostponed(call)
}

func (f *frame) notePostponed(n ast.Node) {
	f.postponed = append(f.postponed, n)
	f.cacheLags = f.cacheLags || facts.EffectsOf(f.Package, n).Any(facts.WritesStore)
	f.assume("the code at " + f.place(n) + ", which now runs after the commit, is not needed after a rollback, and the message may be delivered before it")
}

// cancelsContext reports whether root derives a context that it can cancel.
func cancelsContext(file *edit.File, root ast.Node) bool {
	for call := range edit.All[*ast.CallExpr](root) {
		if results, ok := file.Info.TypeOf(call).(*types.Tuple); ok && results.Len() == 2 && edit.IsContext(results.At(0).Type()) {
			if _, isCancel := results.At(1).Type().Underlying().(*types.Signature); isCancel {
				return true
			}
		}
	}
	return false
}
