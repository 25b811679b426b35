package wire

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// This file tells a loop that retries one client from a loop that builds several.

// isRetry reports whether n is the same in each round of a loop, which goes on only if n has failed
// or its AMQP connection has closed.
func (m *module) isRetry(loop, n ast.Node) bool {
	if m.variesIn(loop, n) {
		return false
	}
	if endless, ok := loop.(*ast.ForStmt); ok && endless.Cond == nil && edit.Mentions(endless.Body, "NotifyClose") {
		return true
	}
	for at := range m.cursor(n).Enclosing() {
		list := edit.Statements(at.Node())
		if i := edit.IndexOf(list, n); i >= 0 {
			a := attempt{module: m, loop: loop, build: n, results: map[*types.Var]bool{}, mayExit: at.Node() == edit.LoopBody(loop)}
			return a.endsLoop(list[i:])
		}
	}
	return false
}

// dialsOneAddress reports whether a dial has the same arguments throughout scope. It then does not matter
// how often it runs there, because the relay dials AMQP by itself and uses none of those connections.
func (s *buildSearch) dialsOneAddress(scope, dial ast.Node) bool {
	call, ok := dial.(*ast.CallExpr)
	if !ok || s.client.template != scaffold.AMQP || !s.constructs(s.client, call) {
		return false
	}
	return !slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return !s.isFixed(scope, arg) })
}

// dialsAgain reports whether again repeats the first dial of its function, as in a loop that follows a failure.
func (s *buildSearch) dialsAgain(first, again ast.Expr) bool {
	function := enclosing[*ast.FuncDecl](s.cursor(first))
	if function == nil || s.funcOf(first) != s.funcOf(again) || types.ExprString(first) != types.ExprString(again) {
		return false
	}
	isShadow := func(v *types.Var) bool { return !s.usesVariable(first, func(w *types.Var) bool { return w == v }) }
	return !s.usesVariable(again, isShadow) && s.dialsOneAddress(function.Body, again)
}

// addressFuncs matches the library functions whose result depends only on their arguments and the environment.
var addressFuncs = names(`fmt\.Sprintf?|net\.JoinHostPort|os\.Getenv|strconv\.Itoa`)

// isFixed reports whether x has the same value each time that one run of scope evaluates it.
func (m *module) isFixed(scope ast.Node, x ast.Expr) bool {
	return !edit.Contains(x, func(part ast.Expr) bool {
		switch part := part.(type) {
		case *ast.CallExpr:
			return m.callee(part) == nil || !addressFuncs.MatchString(m.callee(part).FullName())
		case *ast.IndexExpr, *ast.StarExpr:
			return true
		case *ast.UnaryExpr:
			return part.Op == token.ARROW
		case *ast.Ident:
			return m.variable(part) != nil && m.mayChange(scope, m.variable(part))
		}
		return false
	})
}

// mayChange reports whether v may have several values in one run of scope.
func (m *module) mayChange(scope ast.Node, v *types.Var) bool {
	for _, id := range m.usesOf(v) {
		var use ast.Expr = id
		if sel, ok := m.parent(id).(*ast.SelectorExpr); ok && sel.Sel == id {
			use = sel
		}
		if address, ok := m.parent(use).(*ast.UnaryExpr); ok && address.Op == token.AND {
			return true
		}
		isWrite := slices.Contains(edit.Targets(m.parent(use)), use)
		// Only the code of the same function is known not to run meanwhile.
		isElsewhere := m.funcOf(id) != m.funcOf(scope) || enclosing[*ast.FuncLit](m.cursor(id)) != nil
		if isWrite && (isElsewhere || edit.Encloses(scope, id)) {
			return true
		}
	}
	if v.Pos() < scope.Pos() || scope.End() < v.Pos() {
		return false
	}
	values := m.assigned[v]
	if len(values) != 1 {
		return true
	}
	_, isDefinition := m.parent(values[0].Expr).(*ast.AssignStmt)
	return !isDefinition || !m.isFixed(scope, values[0].Expr)
}

// variesIn reports whether n may get other operands in each round of a loop.
func (m *module) variesIn(loop, n ast.Node) bool {
	over, isRange := loop.(*ast.RangeStmt)
	if isRange && over.Value != nil && edit.TypeName(m.typeOf(over.Value)) != "time.Duration" { // not a list of delays
		return true
	}
	counters := map[*types.Var]bool{}
	for step := range edit.All[*ast.IncDecStmt](loop) {
		counters[m.variable(step.X)] = true
	}
	return m.usesVariable(n, func(v *types.Var) bool {
		isOfRound := loop.Pos() < v.Pos() && v.Pos() < n.Pos() && !edit.IsContext(v.Type())
		return isOfRound || counters[v] || len(m.reassignments(v, func(x ast.Expr) bool { return edit.Encloses(loop, x) })) > 0
	})
}

func (m *module) usesVariable(n ast.Node, match func(*types.Var) bool) bool {
	return edit.Contains(n, func(id *ast.Ident) bool {
		v := m.variable(id)
		return v != nil && match(v)
	})
}

// An attempt is a round of a loop in which the client is built and works.
type attempt struct {
	*module
	loop, build ast.Node
	// results holds the results of build and of the calls that use them, such as a ping.
	// The errors among them are nil. Any other error says nothing about the client.
	results map[*types.Var]bool
	// mayExit is set where a retry has its exit: in the loop's own block, or after a test for success.
	mayExit bool
}

// endsLoop reports whether the attempt is sure to leave the loop in list.
func (a attempt) endsLoop(list []ast.Stmt) bool {
	for i, stmt := range list {
		switch stmt := stmt.(type) {
		case *ast.ReturnStmt:
			return a.mayExit
		case *ast.BranchStmt:
			return a.mayExit && a.breaksLoop(stmt)
		case *ast.IfStmt:
			a.track(stmt.Init)
			if a.compares(stmt.Cond, token.EQL) {
				a.mayExit = true
				return a.endsLoop(slices.Concat(stmt.Body.List, list[i+1:]))
			}
			if a.compares(stmt.Cond, token.NEQ) && stmt.Else == nil {
				continue
			}
			if success, ok := stmt.Else.(*ast.BlockStmt); ok && a.compares(stmt.Cond, token.NEQ) {
				a.mayExit = true
				return a.endsLoop(slices.Concat(success.List, list[i+1:]))
			}
		}
		a.track(stmt)
		if edit.Contains(stmt, func(jump *ast.BranchStmt) bool { return !a.breaksLoop(jump) }) {
			return false
		}
	}
	return false
}

// track updates a.results if stmt is an assignment.
func (a attempt) track(stmt ast.Stmt) {
	assign, ok := stmt.(*ast.AssignStmt)
	if !ok {
		return
	}
	isResult := edit.Encloses(assign, a.build) || a.usesVariable(assign.Rhs[0], func(v *types.Var) bool { return a.results[v] })
	for _, v := range slicex.Map(assign.Lhs, a.variable) {
		a.results[v] = isResult
	}
}

// compares reports whether cond compares an error of the attempt with nil, by op.
func (a attempt) compares(cond ast.Expr, op token.Token) bool {
	test, ok := cond.(*ast.BinaryExpr)
	if !ok || test.Op != op || !edit.IsError(a.typeOf(test.X)) || !a.pkg(test).Info.Types[test.Y].IsNil() {
		return false
	}
	return edit.Encloses(test.X, a.build) || a.usesVariable(test.X, func(v *types.Var) bool { return a.results[v] })
}

// breaksLoop reports whether jump ends the loop, rather than a statement within it.
func (a attempt) breaksLoop(jump *ast.BranchStmt) bool {
	if jump.Tok != token.BREAK {
		return false
	}
	if jump.Label != nil {
		return a.object(jump.Label).Pos() < a.loop.Pos()
	}
	for at := range a.cursor(jump).Enclosing((*ast.ForStmt)(nil), (*ast.RangeStmt)(nil), (*ast.CaseClause)(nil), (*ast.CommClause)(nil)) {
		return at.Node() == a.loop
	}
	return false
}
