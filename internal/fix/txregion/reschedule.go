package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"go/version"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// This file changes when code runs, with these functions of the generated outbox. Outside a
// transaction they keep the original schedule.
const (
	goFunc          = "Go"
	afterSendFunc   = "AfterSend"
	afterCommitFunc = "AfterCommit"
)

const startsGoroutine = "starts a goroutine, which cannot share the transaction"

func (f *frame) goStmt(s *ast.GoStmt) {
	switch effects := f.EffectsOf(s); {
	case f.failing && !f.mentionsContext(s): // it only reports a failure
	case effects.Any(fix.Publishes) && f.canReschedule():
		f.inline(s)
	case f.pending || effects.Any(unitEffects):
		f.fail(s, startsGoroutine)
	}
}

func (w *walker) canReschedule() bool {
	return w.outbox != nil && w.outbox.Scope().Lookup(goFunc) != nil
}

// opening returns the start of a call of the named function of the outbox at n.
func (f *frame) opening(name string, n ast.Node) string {
	return f.edits(n).Qualified(f.outbox.Scope().Lookup(name)) + "(" + f.context(n) + ", "
}

// inline runs a goroutine that publishes in the transaction. Running it at once is one of
// the schedules that the original allowed, provided that it does not block.
func (f *frame) inline(s *ast.GoStmt) {
	e, opening := f.edits(s), f.opening(goFunc, s)
	lit, ok := s.Call.Fun.(*ast.FuncLit)
	if !ok || lit.Type.Params.NumFields()+lit.Type.Results.NumFields() > 0 {
		f.checkOperands(s)
		f.synchronously(s, s.Call, func() { f.call(s.Call) })
		e.Between(s.Pos(), s.Call.Pos(), opening+"func() { ")
		e.Behind(s, " })")
		return
	}
	head, rest := f.splitAfterPublish(lit.Body.List)
	body := &ast.BlockStmt{Lbrace: lit.Body.Lbrace, List: head}
	f.synchronously(s, body, func() { f.literal(&ast.FuncLit{Type: lit.Type, Body: body}) })
	e.Between(s.Pos(), lit.Pos(), opening)
	e.Between(lit.End(), s.End(), ")")
	if len(rest) > 0 {
		f.checkSkippable(s, rest)
		f.postpone(afterSendFunc, rest)
		f.assume("the rest of the goroutine at " + f.place(s) + " can wait for the relay, and is not needed after a rollback")
	}
}

// synchronously calls walk to visit body, which the statement or call at used to run in a goroutine.
func (f *frame) synchronously(at, body ast.Node, walk func()) {
	outer, writes := f.spawner, f.writes
	f.spawner = f.Types
	walk()
	f.spawner = outer
	if f.writes > writes || f.goal&joinStatements == 0 && f.EffectsOf(body).Any(storeEffects) {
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
		name := f.syncMethod(n)
		blocks = name == "Wait" || (name == "Lock" || name == "RLock") && (f.Types == f.spawner || f.Types.Path() == f.home)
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
		isValue := f.variable(x) != nil || f.Info.Types[x].Value != nil || f.Info.Types[x].IsNil() || types.ExprString(x) == "context.Background()"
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
	around := f.Enclosing(root).Around
	for n := range ast.Preorder(root) {
		v := f.variable(n)
		if v == nil || v.IsField() || root.Pos() <= v.Pos() && v.Pos() < root.End() {
			continue
		}
		from := root.Pos()
		for _, outer := range around {
			body := loopBody(outer)
			switch {
			case body == nil || v.Pos() > body.Pos():
			case v.Pos() < outer.Pos():
				from = outer.Pos()
			case version.Compare(f.Types.GoVersion(), "go1.22") < 0: // the iterations share v
				return false
			}
		}
		if f.assigns(around[len(around)-2], from, v) {
			return false
		}
	}
	return true
}

// assigns reports whether root changes v or a part of it at or after from.
func (f *frame) assigns(root ast.Node, from token.Pos, v *types.Var) bool {
	for n := range ast.Preorder(root) {
		var targets []ast.Expr
		switch n := n.(type) {
		case *ast.AssignStmt:
			targets = n.Lhs
		case *ast.IncDecStmt:
			targets = append(targets, n.X)
		}
		for _, target := range targets {
			for part := range ast.Preorder(target) {
				if part.Pos() >= from && f.variable(part) == v {
					return true
				}
			}
		}
	}
	return false
}

// splitAfterPublish splits the body of a goroutine below its last publish. The rest is empty
// if it would only log, or if a deferred call must run after it.
func (f *frame) splitAfterPublish(list []ast.Stmt) (head, rest []ast.Stmt) {
	end := 0
	for i, s := range list {
		check, _ := s.(*ast.IfStmt)
		if f.EffectsOf(s).Any(fix.Publishes) || i == end && (f.Tells(s) || check != nil && check.Init == nil && f.MentionsError(check.Cond)) {
			end = i + 1
		}
	}
	if contains[*ast.DeferStmt](&ast.BlockStmt{List: list[:end]}) {
		return list, nil
	}
	return list[:end], list[end:]
}

// checkSkippable fails if other code may wait for the rest of the goroutine s, which a
// rollback skips. A local mutex is abandoned when the function returns the error.
func (f *frame) checkSkippable(s *ast.GoStmt, rest []ast.Stmt) {
	site := f.Enclosing(s)
	returns := f.isRegion && endsInError(site.Results()) && loopBody(site.Innermost()) == nil
	for n := range ast.Preorder(&ast.BlockStmt{List: rest}) {
		signals := false
		if v := f.variable(n); v != nil {
			_, signals = v.Type().Underlying().(*types.Chan)
		} else if call, ok := n.(*ast.CallExpr); ok && f.syncMethod(call) != "" {
			v := f.variable(receiver(call))
			signals = !returns || v == nil || v.Kind() != types.LocalVar || v.Type().String() != "sync.Mutex"
		}
		if signals {
			f.fail(n, "synchronizes with another goroutine, and a rollback would skip it")
		}
	}
}

// postpone passes consecutive statements to the named function of the outbox.
func (f *frame) postpone(name string, list []ast.Stmt) {
	f.requireUnit(list[0])
	e := f.edits(list[0])
	e.InsertBefore(list[0], f.opening(name, list[0])+"func() {")
	e.InsertAfter(list[len(list)-1], "})")
}

func (f *frame) requireUnit(postponed ast.Node) {
	if f.goal&joinStatements == 0 {
		f.fail(postponed, early)
	}
}

// step walks a top-level statement of the region or of a callee that writes, or postpones it if
// it only updates a cache.
func (f *frame) step(s ast.Stmt) {
	if !f.pending || f.inTx || f.failing || f.cache >= cacheProbing || !f.canReschedule() || !f.onlyUpdatesCache(s) {
		f.walk(s)
		return
	}
	f.postpone(afterCommitFunc, []ast.Stmt{s})
	f.cache = cacheStale
	f.assume("neither the message nor its consumers depend on the cache update at " + f.place(s) + ", which now follows the commit")
}

// A cacheState tells how a walk treats key-value stores.
type cacheState uint8

const (
	cacheCurrent cacheState = iota
	cacheStale              // an update has been postponed
	cacheProbing            // the walk looks for an update to postpone
	cacheUpdated            // and has found one
)

// onlyUpdatesCache reports whether s writes to a key-value store, and has no other effect
// on the code that follows it.
func (f *frame) onlyUpdatesCache(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ExprStmt, *ast.IfStmt, *ast.RangeStmt:
	default:
		return false
	}
	if contains[*ast.ReturnStmt](s) || contains[*ast.BranchStmt](s) || contains[*ast.DeferStmt](s) || f.EffectsOf(s).Any(fix.Publishes) || !f.isStable(s) {
		return false
	}
	if !f.isRegion && f.mentionsContext(s) { // it may be canceled when the callee returns
		return false
	}
	probe := newWalker(f.Change(), f.File, f.goal, f.outbox).regionFrame(f.File, s, f.ctx)
	probe.state, probe.cache = f.state, cacheProbing
	probe.walk(s)
	return probe.err == nil && probe.cache == cacheUpdated && !probe.needsCtx
}

// rescheduled handles a call that inline or postpone has written, and reports whether call is one.
func (f *frame) rescheduled(call *ast.CallExpr) bool {
	fn := typeutil.StaticCallee(f.Info, call)
	if fn == nil || !isPlumbing(fn, f.dbtx) || !slices.Contains([]string{goFunc, afterSendFunc, afterCommitFunc}, fn.Name()) {
		return false
	}
	f.pass(call.Args[0])
	if fn.Name() != goFunc {
		f.requireUnit(call)
		f.cache = max(f.cache, cacheStale)
	} else if lit, ok := call.Args[1].(*ast.FuncLit); ok {
		f.synchronously(call, lit, func() { f.literal(lit) })
	} else {
		f.fail(call, startsGoroutine)
	}
	return true
}
