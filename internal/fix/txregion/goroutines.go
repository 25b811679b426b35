package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"go/version"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// goFunc is the function of the generated outbox that runs a goroutine at once in a transaction.
const goFunc = "Go"

const startsGoroutine = "starts a goroutine, which cannot share the transaction"

func (f *frame) goStmt(s *ast.GoStmt) {
	switch effects := facts.EffectsOf(f.Package, s); {
	case f.failing && !f.mentionsContext(s): // it only reports a failure
	case effects.Any(facts.Publishes) && f.canReschedule():
		f.inline(s)
	case f.pending || effects.Any(unitEffects):
		f.fail(s, startsGoroutine)
	}
}

func (w *walker) canReschedule() bool {
	return w.outbox != nil && w.outbox.Scope().Lookup(goFunc) != nil
}

// inline runs a goroutine that publishes in the transaction. Running it at once is one of
// the schedules that the original allowed, provided that it does not block.
func (f *frame) inline(s *ast.GoStmt) {
	e := f.edits(s)
	opening := e.Qualified(f.outbox.Scope().Lookup(goFunc)) + "(" + f.context(s) + ", "
	lit, ok := s.Call.Fun.(*ast.FuncLit)
	if !ok || lit.Type.Params.NumFields()+lit.Type.Results.NumFields() > 0 {
		f.checkOperands(s)
		f.synchronously(s, s.Call, func() { f.call(s.Call) })
		e.Between(s.Pos(), s.Call.Pos(), opening+"func() { ")
		e.Behind(s, " })")
		return
	}
	f.synchronously(s, lit.Body, func() { f.literal(lit) })
	e.Between(s.Pos(), lit.Pos(), opening)
	e.Between(lit.End(), s.End(), ")")
	if rest := f.workAfterPublish(lit.Body.List); rest != nil {
		f.fail(rest, "follows a publish in a goroutine, and would run before the message is sent")
	}
}

// synchronously calls walk to visit body, which the statement or call at used to run in a goroutine.
func (f *frame) synchronously(at, body ast.Node, walk func()) {
	outer, writes := f.spawner, f.writes
	f.spawner = f.Types
	walk()
	f.spawner = outer
	if f.writes > writes || f.goal&joinStatements == 0 && facts.EffectsOf(f.Package, body).Any(storeEffects) {
		f.fail(at, "starts a goroutine that does more than publish")
	}
	f.assume("the caller can wait while the goroutine at " + f.place(at) + " builds its messages")
}

// checkBlocking fails if n, in an inlined goroutine, may wait for the code that started it.
// That code is assumed to hold no mutex of another package.
func (f *frame) checkBlocking(n ast.Node) {
	blocks := false
	switch n := n.(type) {
	case *ast.SendStmt, *ast.SelectStmt:
		blocks = true
	case *ast.UnaryExpr:
		blocks = n.Op == token.ARROW
	case *ast.ForStmt, *ast.RangeStmt:
		blocks = f.isUnbounded(n.(ast.Stmt))
	case *ast.CallExpr:
		switch f.syncMethod(n) {
		case "Wait":
			blocks = true
		case "Lock", "RLock":
			blocks = f.Types == f.spawner || f.Types.Path() == f.home
		}
	}
	if blocks {
		f.fail(n, "may block, so its goroutine cannot run in the transaction")
	}
}

// syncMethod returns the name of the method of package sync that call calls, or "".
func (f *frame) syncMethod(call *ast.CallExpr) string {
	if method, _ := f.Method(call); method != nil && method.Pkg() != nil && method.Pkg().Path() == "sync" {
		return method.Name()
	}
	return ""
}

// checkOperands fails if the operands of s may have changed when its goroutine evaluates
// them. A callee still starts the goroutine for its other callers, so its arguments must not
// read memory that they can reach.
func (f *frame) checkOperands(s *ast.GoStmt) {
	for _, x := range s.Call.Args {
		isValue := f.Var(x) != nil || f.Info.Types[x].Value != nil || f.Info.Types[x].IsNil() || types.ExprString(x) == "context.Background()"
		if !f.isRegion && !isValue || !f.isStable(x) {
			f.fail(x, "may change before the goroutine reads it")
		}
	}
	if _, isLiteral := s.Call.Fun.(*ast.FuncLit); !isLiteral && !f.isStable(s.Call.Fun) {
		f.fail(s.Call.Fun, "may change before the goroutine reads it")
	}
}

// isStable reports whether the function assigns none of the variables that root takes from
// its surroundings once root has started.
func (f *frame) isStable(root ast.Node) bool {
	site := f.Enclosing(root)
	for _, v := range f.VarsIn(root) {
		if v.IsField() || edit.Declares(root, v) {
			continue
		}
		from := root.Pos()
		for _, outer := range site.Around {
			body := edit.LoopBody(outer)
			switch {
			case body == nil || v.Pos() > body.Pos():
			case v.Pos() < outer.Pos():
				from = outer.Pos()
			case version.Compare(f.Types.GoVersion(), "go1.22") < 0: // the iterations share v
				return false
			}
		}
		if f.assigns(site.TopLevel(), from, v) {
			return false
		}
	}
	return true
}

// assigns reports whether root changes v or a part of it at or after from.
func (f *frame) assigns(root ast.Node, from token.Pos, v *types.Var) bool {
	return edit.Assigns(root, func(x ast.Expr) bool { return f.UsedBehind(x, v, from) })
}

// workAfterPublish returns the first statement below the last publish of a goroutine that does
// more than log, or nil.
func (f *frame) workAfterPublish(list []ast.Stmt) ast.Stmt {
	testsError := func(s ast.Stmt) bool {
		check, ok := s.(*ast.IfStmt)
		return ok && check.Init == nil && f.MentionsError(check.Cond)
	}
	end := 0
	for i, s := range list {
		switch {
		case facts.EffectsOf(f.Package, s).Any(facts.Publishes):
			end = i + 1
		case i == end && (f.Tells(s) || testsError(s)): // it only reports how the publish went
			end = i + 1
		}
	}
	if end == len(list) {
		return nil
	}
	return list[end]
}

// rescheduled handles a call that inline has written.
func (f *frame) rescheduled(call *ast.CallExpr) {
	f.pass(call.Args[0])
	if lit, ok := call.Args[1].(*ast.FuncLit); ok {
		f.synchronously(call, lit, func() { f.literal(lit) })
	} else {
		f.fail(call, startsGoroutine)
	}
}
