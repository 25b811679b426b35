package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A failed statement fails a plain unit, so this file finds out whether its error ends the
// region. The absence of a row is no failure, and may be handled in any way.

// A failure is the error of a call that runs statements.
type failure struct {
	*frame
	// name spells the error where it is tested.
	name string
	// onlyReads is set if the call changes nothing, so that it may report a missing row.
	onlyReads bool
	// transacts is set if the call has a transaction of its own, which any error rolls back.
	transacts bool
	// alone is set if the unit holds no earlier write that a rollback would undo.
	alone bool
}

// checkFailure notes call if its error may not end the region. The call has moved the given
// number of writes into the unit.
func (f *frame) checkFailure(call *ast.CallExpr, entry state, writes int) {
	onlyReads := writes == 0 && !f.isCallback(call.Fun)
	e := failure{frame: f, onlyReads: onlyReads, alone: !entry.pending, transacts: !entry.inTx && facts.RunsTransaction(f.Package, call)}
	switch {
	case f.releasing:
	case !e.ends(call):
		f.tolerate(call, goesOn, onlyReads)
	case e.isForgivenLater(call, writes):
		f.tolerate(call, forgiven, onlyReads)
	}
}

// isForgivenLater reports whether a deferred call may turn the error into a success, and the unit
// would then go on, or have lost a write that the original code keeps.
func (e failure) isForgivenLater(call *ast.CallExpr, writes int) bool {
	switch forgiver := facts.DeferredForgiver(e.Enclosing(call)); {
	case forgiver == nil:
		return false
	case edit.Encloses(e.extent, forgiver):
		return true // it runs within the unit
	}
	return !e.alone || writes > 1
}

// checkCallers fails if the failure of a write would undo an earlier one, and the code that gets the
// error of the region may take it for a success. first is the region's first node.
func (f *frame) checkCallers(first ast.Node) {
	if f.laterWrite == "" {
		return
	}
	site := f.Enclosing(first)
	find := facts.ForgivingCaller
	if site.Call != nil {
		find = facts.ForgivenAt
	}
	if caller := find(site); caller != nil {
		at := f.regionFrame(caller.File, caller.Call, "").label(caller.Call)
		f.obstacles = f.obstacles.with(f.laterWrite, "may fail with an error that the caller of "+at+" takes for a success, which would hide the rollback of the earlier writes")
	}
}

// ends reports whether the error of call ends the region.
func (e failure) ends(call *ast.CallExpr) bool {
	around := e.Enclosing(call).Around
	i := 0
	for !e.isRegion || !edit.Encloses(around[i], e.extent) || !edit.Is[ast.Expr](around[i]) {
		if !e.forwards(around[i+1], around[i]) {
			return e.endsIn(around[i].(ast.Expr), around[i+1:])
		}
		i++
	}
	return true // the whole region is the call, and the caller returns its error
}

// forwards reports whether n passes the outcome of its operand on, as in
// wrap(db.QueryRow(q).Scan(&x)).
func (e failure) forwards(n, operand ast.Node) bool {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return true
	case *ast.SelectorExpr:
		_, isMethod := e.Info.TypeOf(n).(*types.Signature)
		return isMethod || edit.IsError(e.Info.TypeOf(n))
	case *ast.CallExpr:
		if x, ok := operand.(ast.Expr); ok && edit.IsError(e.Info.TypeOf(x)) && facts.Filters(e.File, n, types.ExprString(x)) {
			return false
		}
		return errorPath(edit.LastType(e.Info.TypeOf(n))) != noError || isCursor(e.Info.TypeOf(n))
	}
	return false
}

// endsIn reports whether the statement around[0] makes the error of x end the region.
func (e failure) endsIn(x ast.Expr, around []ast.Node) bool {
	t := e.Info.TypeOf(x)
	path := errorPath(edit.LastType(t))
	switch s := around[0].(type) {
	case *ast.ReturnStmt:
		return path != noError || isCursor(t)
	case *ast.AssignStmt:
		if len(s.Rhs) != 1 {
			return false
		}
		target := types.ExprString(s.Lhs[len(s.Lhs)-1])
		switch {
		case isCursor(edit.FirstType(t)) && (path == noError || target == "_"):
			return true // reading the cursor reports the error
		case path == noError || target == "_":
			return false
		case path == errorField:
			target += ".Error"
		}
		e.name = target
		return e.isHandledAfter(around)
	}
	return false
}

// An errorAccess says how a value yields an error.
type errorAccess uint8

const (
	noError errorAccess = iota
	errorValue
	errorField // as in gorm
)

func errorPath(t types.Type) errorAccess {
	switch {
	case t == nil:
		return noError
	case edit.IsError(t):
		return errorValue
	case slices.ContainsFunc(edit.FieldsOf(t), func(v *types.Var) bool { return v.Name() == "Error" && edit.IsError(v.Type()) }):
		return errorField
	}
	return noError
}

// An outcome is what a statement does about a failure.
type outcome uint8

const (
	undecided outcome = iota
	stops
	continues
)

// isHandledAfter reports whether the code after the statement around[0] stops on the failure.
func (e failure) isHandledAfter(around []ast.Node) bool {
	for i, inner := range around[:len(around)-1] {
		result := undecided
		switch outer := around[i+1].(type) {
		case *ast.FuncDecl, *ast.FuncLit, *ast.ForStmt, *ast.RangeStmt:
			return false
		case *ast.IfStmt:
			if inner == outer.Init {
				result = e.test(outer)
			}
		case *ast.SwitchStmt:
			if inner == outer.Init {
				result = e.cases(outer)
			}
		default:
			if _, isClause := inner.(*ast.CaseClause); !isClause {
				list := edit.Statements(outer)
				result = e.list(list[slices.Index(list, inner.(ast.Stmt))+1:])
			}
		}
		if result != undecided {
			return result == stops
		}
	}
	return false
}

func (e failure) list(list []ast.Stmt) outcome {
	for _, s := range list {
		if e.closure != nil && s.Pos() >= e.extent.End() {
			return continues // the callback of Do has returned nil
		}
		if result := e.statement(s); result != undecided {
			return result
		}
	}
	return undecided
}

func (e failure) statement(s ast.Stmt) outcome {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		isBare := len(s.Results) == 0 && e.isNamedResult(s)
		if isBare || len(s.Results) > 0 && e.isPassedOn(edit.Final(s.Results)) && !facts.Forgives(e.File, s, e.name) {
			return stops
		}
		return continues
	case *ast.IfStmt:
		if s.Init == nil && e.mentions(s.Cond) {
			return e.test(s)
		}
	case *ast.SwitchStmt:
		if s.Init == nil && e.mentions(s) {
			return e.cases(s)
		}
	case *ast.DeferStmt:
		return undecided
	case *ast.AssignStmt:
		if last := len(s.Lhs) - 1; types.ExprString(s.Lhs[last]) == e.name && !e.mentions(s.Rhs[len(s.Rhs)-1]) {
			return continues
		}
	}
	if facts.EffectsOf(e.Package, s).Any(unitEffects) || e.mayReturnNil(s) || facts.Forgives(e.File, s, e.name) || edit.Contains(s, edit.Is[*ast.BranchStmt]) {
		return continues
	}
	return undecided
}

// test returns the outcome of an if statement, without its initialization.
func (e failure) test(s *ast.IfStmt) outcome {
	var otherwise []ast.Stmt
	if s.Else != nil {
		otherwise = []ast.Stmt{s.Else}
		if block, ok := s.Else.(*ast.BlockStmt); ok {
			otherwise = block.List
		}
	}
	if result := e.branch(s.Cond, s.Body, s.Body.List); result != undecided {
		return result
	}
	return e.list(otherwise)
}

func (e failure) cases(s *ast.SwitchStmt) outcome {
	var otherwise *ast.CaseClause
	for _, clause := range s.Body.List {
		clause := clause.(*ast.CaseClause)
		if clause.List == nil {
			otherwise = clause
		}
		for _, cond := range clause.List {
			if s.Tag != nil {
				cond = &ast.BinaryExpr{X: s.Tag, Op: token.EQL, Y: cond}
			}
			if result := e.branch(cond, clause, clause.Body); result != undecided {
				return result
			}
		}
	}
	if otherwise != nil && e.fails(otherwise, otherwise.Body) {
		return stops
	}
	return undecided
}

// branch returns the outcome of the statements that run if cond holds.
func (e failure) branch(cond ast.Expr, block ast.Node, body []ast.Stmt) outcome {
	switch {
	case e.excludes(cond):
		return undecided
	case e.includes(cond) && e.fails(block, body):
		return stops
	case e.includes(cond) && e.keepsFailing(block):
		return undecided // it logs or wraps the error
	case !e.includes(cond) && e.fails(block, body):
		return undecided // it maps some errors
	case edit.EndsInError(e.Enclosing(block).Results()) && e.keepsFailing(block):
		return undecided // it maps some errors after further tests, such as those of errors.As
	}
	return continues
}

// keepsFailing reports whether block neither uses the unit nor discards the error.
func (e failure) keepsFailing(block ast.Node) bool {
	if facts.Forgives(e.File, block, e.name) {
		return false
	}
	if e.handlerAt(block) != nil && edit.Contains(block, edit.Is[*ast.ReturnStmt]) {
		return false
	}
	return !facts.EffectsOf(e.Package, block).Any(unitEffects) && !e.swallows(block) && !edit.Contains(block, edit.Is[*ast.BranchStmt])
}

// includes reports whether cond holds for every failure.
func (e failure) includes(cond ast.Expr) bool {
	switch x := ast.Unparen(cond).(type) {
	case *ast.UnaryExpr:
		return x.Op == token.NOT && e.excludes(x.X)
	case *ast.BinaryExpr:
		switch x.Op {
		case token.LAND:
			return e.includes(x.X) && e.includes(x.Y)
		case token.LOR:
			return e.includes(x.X) || e.includes(x.Y)
		case token.NEQ:
			return e.isNoFailure(x.X, x.Y)
		}
	}
	return false
}

// excludes reports whether cond holds for no failure.
func (e failure) excludes(cond ast.Expr) bool {
	switch x := ast.Unparen(cond).(type) {
	case *ast.CallExpr:
		return len(x.Args) == 2 && e.CalleeName(x) == "errors.Is" && e.isNoFailure(x.Args[0], x.Args[1])
	case *ast.BinaryExpr:
		switch x.Op {
		case token.LAND:
			return e.excludes(x.X) || e.excludes(x.Y)
		case token.LOR:
			return e.excludes(x.X) && e.excludes(x.Y)
		case token.EQL:
			return e.isNoFailure(x.X, x.Y)
		}
	}
	return false
}

// isNoFailure reports whether x is the error, and its being value shows that no statement failed.
func (e failure) isNoFailure(x, value ast.Expr) bool {
	if types.ExprString(x) != e.name {
		return false
	}
	id, _ := value.(*ast.Ident)
	if sel, ok := value.(*ast.SelectorExpr); ok {
		id = sel.Sel
	}
	switch v := e.Var(id); {
	case v == nil:
		return e.Info.Types[value].IsNil()
	case e.transacts:
		return false
	case e.module.Declares(v): // the repository's own error for a missing row
		return e.onlyReads && v.Kind() == types.PackageVar
	default:
		return facts.MeansNoRows(v)
	}
}

// fails reports whether the statements of block end the region without using the unit.
func (e failure) fails(block ast.Node, list []ast.Stmt) bool {
	h, exit := e.handlerAt(block), edit.Final(list)
	switch {
	case exit == nil, facts.Forgives(e.File, block, e.name):
		return false
	case h == nil && (!edit.Is[*ast.ReturnStmt](exit) || !edit.EndsInError(e.Enclosing(block).Results())):
		return false
	case h != nil && !h.moves(exit) && !slices.Contains(h.reported, exit):
		return false
	case h != nil && !e.alone && !e.closure.alwaysTellsCaller(block, list):
		return false // the earlier writes would vanish without an error
	case h.moves(exit):
		return true
	}
	return !slices.ContainsFunc(list, func(s ast.Stmt) bool {
		if check, ok := s.(*ast.IfStmt); ok && check.Init == nil && check.Else == nil && e.excludes(check.Cond) {
			return false
		}
		usesUnit := facts.EffectsOf(e.Package, s).Any(facts.ReadsStore|facts.WritesStore|facts.Publishes) && !e.isRelease(s)
		return usesUnit || e.commits(s) || h == nil && e.swallows(s)
	})
}

// handlerAt returns the handler of the region if n is directly in its callback, and nil otherwise.
func (f *frame) handlerAt(n ast.Node) *handler {
	if f.closure == nil || f.Enclosing(n).Function() != f.closure.site.Function() {
		return nil
	}
	return f.closure.handler
}

// swallows reports whether root may return nil after the failure. Do would return an error instead.
func (e failure) swallows(root ast.Node) bool {
	if e.closure == nil {
		return e.mayReturnNil(root)
	}
	for ret := range edit.Own[*ast.ReturnStmt](root) {
		if !facts.ReturnsFailure(e.File, ret, e.name) {
			return true
		}
	}
	return false
}

func (e failure) mentions(root ast.Node) bool {
	return edit.Contains(root, func(x ast.Expr) bool { return edit.Plain(x) && types.ExprString(x) == e.name })
}

// isPassedOn reports whether the result x is made from the error, or is the value that holds it.
func (e failure) isPassedOn(x ast.Expr) bool {
	return types.ExprString(x)+".Error" == e.name || edit.IsError(e.Info.TypeOf(x)) && e.mentions(x) && !facts.EffectsOf(e.Package, x).Any(unitEffects)
}

// isNamedResult reports whether the error is the last result of the function of ret.
func (e failure) isNamedResult(ret *ast.ReturnStmt) bool {
	results := e.Enclosing(ret).Results()
	return edit.EndsInError(results) && results.At(results.Len()-1).Name() == e.name
}

// mayReturnNil reports whether root has a return statement with nil as its error.
func (f *frame) mayReturnNil(root ast.Node) (found bool) {
	for ret := range edit.Own[*ast.ReturnStmt](root) {
		if len(ret.Results) > 0 && edit.EndsInError(f.Enclosing(ret).Results()) {
			result := edit.Final(ret.Results)
			found = found || f.Info.Types[result].IsNil() || f.mayYieldNil(result)
		}
	}
	return found
}

// mayYieldNil reports whether x calls a helper that gets no error and has a "return nil".
func (f *frame) mayYieldNil(x ast.Expr) bool {
	call, ok := x.(*ast.CallExpr)
	if !ok || !isNewError(f.File, x) {
		return false
	}
	fn := typeutil.StaticCallee(f.Info, call)
	if fn == nil {
		return false
	}
	callee := f.module.FuncAt(f.Fset.Position(fn.Pos()))
	return callee != nil && edit.Contains(callee.Node, func(ret *ast.ReturnStmt) bool {
		return len(ret.Results) == 1 && callee.Info.Types[ret.Results[0]].IsNil()
	})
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
		f.tolerate(exit, "leaves its transaction without a commit or an error, which would roll back all statements", false)
	}
}
