package wire

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// This file tells a loop that retries one client from a loop that builds several.

// isRetry reports whether n is the same in each round of a loop, which goes on only if n has failed
// or its AMQP connection has closed.
func (m *module) isRetry(loop, n ast.Node) bool {
	if m.variesIn(loop, n) {
		return false
	}
	if endless, ok := loop.(*ast.ForStmt); ok && endless.Cond == nil && fix.Mentions(endless.Body, "NotifyClose") {
		return true
	}
	for at := range m.cursor(n).Enclosing() {
		list := fix.Statements(at.Node())
		if i := fix.IndexOf(list, n); i >= 0 {
			a := attempt{module: m, loop: loop, build: n, results: map[*types.Var]bool{}, mayExit: at.Node() == fix.LoopBody(loop)}
			return a.endsLoop(list[i:])
		}
	}
	return false
}

// variesIn reports whether n may get other operands in each round of a loop.
func (m *module) variesIn(loop, n ast.Node) bool {
	if over, ok := loop.(*ast.RangeStmt); ok && over.Value != nil {
		return true
	}
	counters := map[*types.Var]bool{}
	for step := range fix.All[*ast.IncDecStmt](loop) {
		counters[m.variable(step.X)] = true
	}
	return m.usesVariable(n, func(v *types.Var) bool {
		isOfRound := loop.Pos() < v.Pos() && v.Pos() < n.Pos() && !fix.IsContext(v.Type())
		return isOfRound || counters[v] || len(m.reassignments(v, func(x ast.Expr) bool { return fix.Encloses(loop, x) })) > 0
	})
}

func (m *module) usesVariable(n ast.Node, match func(*types.Var) bool) bool {
	return fix.Contains(n, func(id *ast.Ident) bool {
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
		}
		a.track(stmt)
		if fix.Contains(stmt, func(jump *ast.BranchStmt) bool { return !a.breaksLoop(jump) }) {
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
	isResult := fix.Encloses(assign, a.build) || a.usesVariable(assign.Rhs[0], func(v *types.Var) bool { return a.results[v] })
	for _, v := range variables(a.module, assign.Lhs) {
		a.results[v] = isResult
	}
}

// compares reports whether cond compares an error of the attempt with nil, by op.
func (a attempt) compares(cond ast.Expr, op token.Token) bool {
	test, ok := cond.(*ast.BinaryExpr)
	if !ok || test.Op != op || !fix.IsError(a.typeOf(test.X)) || !a.pkg(test).Info.Types[test.Y].IsNil() {
		return false
	}
	return fix.Encloses(test.X, a.build) || a.usesVariable(test.X, func(v *types.Var) bool { return a.results[v] })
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
