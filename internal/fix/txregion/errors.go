package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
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
	// alone is set if the unit holds no earlier write that a rollback would undo.
	alone bool
}

// checkFailure notes call if its error may not end the region.
func (f *frame) checkFailure(call *ast.CallExpr, entry state, onlyReads bool) {
	e := failure{frame: f, onlyReads: onlyReads, alone: !entry.pending}
	if !f.releasing && !e.ends(call) {
		f.tolerate(call, onlyReads)
	}
}

// ends reports whether the error of call ends the region.
func (e failure) ends(call *ast.CallExpr) bool {
	around := e.Enclosing(call).Around
	i := 0
	for e.exits != nil || !e.isRegion || !fix.Encloses(around[i], e.extent) || !fix.Is[ast.Expr](around[i]) {
		if !e.forwards(around[i+1]) {
			return e.endsIn(around[i].(ast.Expr), around[i+1:])
		}
		i++
	}
	return true // the whole region is the call, and the caller returns its error
}

// forwards reports whether n passes the outcome of its operand on, as in
// wrap(db.QueryRow(q).Scan(&x)).
func (e failure) forwards(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return true
	case *ast.SelectorExpr:
		_, isMethod := e.Info.TypeOf(n).(*types.Signature)
		return isMethod || fix.IsError(e.Info.TypeOf(n))
	case *ast.CallExpr:
		return errorPath(fix.LastType(e.Info.TypeOf(n))) != noError || isCursor(e.Info.TypeOf(n))
	}
	return false
}

// endsIn reports whether the statement around[0] makes the error of x end the region.
func (e failure) endsIn(x ast.Expr, around []ast.Node) bool {
	t := e.Info.TypeOf(x)
	path := errorPath(fix.LastType(t))
	switch s := around[0].(type) {
	case *ast.ReturnStmt:
		return path != noError || isCursor(t)
	case *ast.AssignStmt:
		if len(s.Rhs) != 1 {
			return false
		}
		target := types.ExprString(s.Lhs[len(s.Lhs)-1])
		switch {
		case isCursor(fix.FirstType(t)) && (path == noError || target == "_"):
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
	case fix.IsError(t):
		return errorValue
	case slices.ContainsFunc(fix.FieldsOf(t), func(v *types.Var) bool { return v.Name() == "Error" && fix.IsError(v.Type()) }):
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
				list := fix.Statements(outer)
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
		if isBare || len(s.Results) > 0 && e.isPassedOn(fix.Final(s.Results)) {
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
	if e.EffectsOf(s).Any(unitEffects) || e.mayReturnNil(s) || fix.Contains(s, fix.Is[*ast.BranchStmt]) {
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
	case e.excludes(cond) && (e.exits == nil || e.onlyReads || fix.FinalReturn(body) != nil):
		return undecided
	case types.ExprString(cond) == e.name+" != nil" && e.recordsFailure(block, body):
		e.exits.recording = append(e.exits.recording, body[0])
		return stops
	case e.includes(cond) && e.fails(block, body):
		return stops
	case e.includes(cond) && e.keepsFailing(block):
		return undecided // it logs or wraps the error
	case !e.includes(cond) && e.fails(block, body):
		return undecided // it maps some errors
	case e.exits == nil && fix.EndsInError(e.Enclosing(block).Results()) && e.keepsFailing(block):
		return undecided // a callee maps some errors after further tests, such as those of errors.As
	}
	return continues
}

// keepsFailing reports whether block neither uses the unit nor discards the error.
func (e failure) keepsFailing(block ast.Node) bool {
	for assign := range fix.All[*ast.AssignStmt](block) {
		if types.ExprString(assign.Lhs[len(assign.Lhs)-1]) == e.name && e.Info.Types[assign.Rhs[len(assign.Rhs)-1]].IsNil() {
			return false
		}
	}
	return !e.EffectsOf(block).Any(unitEffects) && !e.mayReturnNil(block) && !fix.Contains(block, fix.Is[*ast.BranchStmt])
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
	case e.module.Declares(v): // the repository's own error for a missing row
		return e.onlyReads && v.Kind() == types.PackageVar
	default:
		return v.Name() == "ErrNoRows" || v.Name() == "ErrRecordNotFound"
	}
}

// fails reports whether the statements of block end the region without using the unit.
func (e failure) fails(block ast.Node, list []ast.Stmt) bool {
	// A region that began its own unit rolls it back wherever it is left.
	rollsBack := e.exits != nil && len(e.literals) == 0 && e.exits.leaves(list)
	if !rollsBack && fix.FinalReturn(list) == nil {
		return false
	}
	var failed []ast.Node
	swallows := !fix.EndsInError(e.Enclosing(block).Results()) || fix.FinalReturn(list) == nil
	for _, s := range list {
		if check, ok := s.(*ast.IfStmt); ok && check.Init == nil && check.Else == nil && e.excludes(check.Cond) {
			continue
		}
		if e.EffectsOf(s).Any(fix.ReadsStore|fix.WritesStore|fix.Publishes) && !e.isRelease(s) {
			return false
		}
		swallows, failed = swallows || e.mayReturnNil(s) || e.commits(s), append(failed, s)
	}
	switch {
	case !rollsBack:
		return !swallows
	case swallows && !e.alone && (e.mayReturnNil(block) || !e.exits.tellsCaller(list)):
		return false // the earlier writes would vanish without an error
	}
	e.exits.failed = append(e.exits.failed, failed...)
	return true
}

// recordsFailure reports whether an error branch of the region stores or announces the failure,
// and does the same after a rollback of the unit:
//
//	if err := pay(ctx); err != nil {
//		markFailed(ctx)
//		return err
//	}
func (e failure) recordsFailure(block ast.Node, list []ast.Stmt) bool {
	switch {
	case e.exits == nil || len(e.literals) > 0 || !e.exits.leaves(list):
		return false // only the region can end the unit
	case !e.EffectsOf(block).Any(fix.WritesStore | fix.Publishes):
		return false
	case !e.alone, e.messages > 0:
		return false // it may rely on earlier work, which the rollback would undo
	case e.inTx, e.commits(block):
		return false // it may use the code's own transaction
	case e.mayReturnNil(block), !e.exits.tellsCaller(list):
		return false // the caller would not learn that a part of the change is undone
	}
	return !e.UsesVar(block, e.isHandleOfRegion)
}

func (e failure) mentions(root ast.Node) bool {
	return fix.Contains(root, func(x ast.Expr) bool { return fix.Plain(x) && types.ExprString(x) == e.name })
}

// isPassedOn reports whether the result x is made from the error, or is the value that holds it.
func (e failure) isPassedOn(x ast.Expr) bool {
	return types.ExprString(x)+".Error" == e.name || fix.IsError(e.Info.TypeOf(x)) && e.mentions(x) && !e.EffectsOf(x).Any(unitEffects)
}

// isNamedResult reports whether the error is the last result of the function of ret.
func (e failure) isNamedResult(ret *ast.ReturnStmt) bool {
	results := e.Enclosing(ret).Results()
	return fix.EndsInError(results) && results.At(results.Len()-1).Name() == e.name
}

// mayReturnNil reports whether root has a return statement with nil as its error.
func (f *frame) mayReturnNil(root ast.Node) (found bool) {
	for ret := range fix.Own[*ast.ReturnStmt](root) {
		if len(ret.Results) > 0 && fix.EndsInError(f.Enclosing(ret).Results()) {
			result := fix.Final(ret.Results)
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
	return callee != nil && fix.Contains(callee.Node, func(ret *ast.ReturnStmt) bool {
		return len(ret.Results) == 1 && callee.Info.Types[ret.Results[0]].IsNil()
	})
}

// commits reports whether root commits a transaction, also in a function that it hands one to.
func (f *frame) commits(root ast.Node) bool {
	return fix.Contains(root, func(call *ast.CallExpr) bool {
		return f.Describe(call).Kind == catalog.Commit || slices.ContainsFunc(f.Callees(call), callsCommit)
	})
}

func callsCommit(fn *fix.Func) bool {
	return fn.EffectsOf(fn.Node)&unitEffects == fix.Transacts &&
		fix.Contains(fn.Node, func(call *ast.CallExpr) bool { return fn.Describe(call).Kind == catalog.Commit })
}

// checkAbandoned fails if ret reports success while the function's own transaction is open.
// Its rollback would now undo the whole unit.
func (f *frame) checkAbandoned(ret *ast.ReturnStmt) {
	rollsUnitBack := f.exits != nil && !f.pending // as before, nothing is stored
	if !f.inTx || f.enteredInTx || f.commitsOnReturn || len(f.literals) > 0 || rollsUnitBack || !f.mayReturnNil(ret) {
		return
	}
	if !slices.ContainsFunc(ret.Results, func(x ast.Expr) bool { return f.isHandle(f.Info.TypeOf(x)) }) {
		f.fail(ret, "leaves its transaction without a commit or an error, which would roll back all statements")
	}
}
