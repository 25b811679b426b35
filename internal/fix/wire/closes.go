package wire

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file has the relay send what is waiting before its pool or client is closed. It adds
// SendWaiting rather than Stop, because the program may go on with another pool or client.

// isClose reports whether method ends the use of its receiver.
func isClose(method *ast.SelectorExpr) bool {
	return method.Sel.Name == "Close" || method.Sel.Name == "Drain"
}

// hold records that the relay needs the value x, and the connections that it is made from.
func (p *planner) hold(x ast.Expr) {
	t := p.newTrace(func(x ast.Expr) bool { return p.callee(x) != nil && !p.declares(p.callee(x)) }, underived)
	t.expr(x)
	for _, source := range p.sorted(t.constructors) {
		if p.held[source] {
			continue
		}
		p.held[source] = true
		operands := slices.Clip(source.(*ast.CallExpr).Args)
		if method, ok := source.(*ast.CallExpr).Fun.(*ast.SelectorExpr); ok {
			operands = append(operands, method.X)
		}
		for _, operand := range operands {
			if ssax.HasMember(p.typeOf(operand), "Close") {
				p.hold(operand)
			}
		}
	}
}

// holdWired is like hold for the pools and clients that an earlier run has given to the relay.
func (p *planner) holdWired() {
	for _, start := range p.outboxCalls("Start") {
		p.hold(start.Args[0])
	}
	for _, c := range clients {
		for _, use := range p.outboxCalls(c.use) {
			if c.form == sameClient {
				p.hold(use.Args[1])
			}
		}
	}
}

// sendBeforeCloses adds SendWaiting where the relay may lose a pool or a client before it is stopped.
func (p *planner) sendBeforeCloses() {
	p.holdWired()
	search := closeSearch{planner: p, publishing: p.publishingCalls()}
	for owner := range p.stoppers {
		search.relaying = search.relaying.Or(p.programs(owner))
	}
	for method := range every[*ast.SelectorExpr](p.module) {
		if !isClose(method) || p.file(method) == nil || !p.closesHeld(method) || !search.mayPrecedeStop(method, map[ast.Expr]bool{}) {
			continue
		}
		p.plan.Uses = append(p.plan.Uses, "SendWaiting")
		call, _ := p.parent(method).(*ast.CallExpr)
		switch isCalled := call != nil && call.Fun == method; {
		case isCalled && p.isDeferred(call):
			p.insertAfter(p.parent(call), "defer "+p.outboxName(call)+".SendWaiting()")
		case isCalled && p.host(call) != nil:
			p.insert(call, p.host(call).Pos(), p.outboxName(call)+".SendWaiting()"+p.newline(p.host(call)))
		default:
			p.note(p.position(method), "call "+p.outbox.Package+".SendWaiting before this runs, or the last messages wait for the next start.")
		}
	}
}

func (m *module) isDeferred(call *ast.CallExpr) bool { return edit.Is[*ast.DeferStmt](m.parent(call)) }

// closesHeld reports whether method closes a value that the relay needs, rather than a wrapper of it.
func (p *planner) closesHeld(method *ast.SelectorExpr) bool {
	fn, ok := p.object(method).(*types.Func)
	if !ok || fn.Signature().Recv() == nil || len(p.held) == 0 {
		return false
	}
	t := p.newTrace(func(x ast.Expr) bool { return p.held[x] }, func(call *ast.CallExpr) ast.Expr {
		if p.driverOf(call) == "" {
			return nil
		}
		return call.Fun // the pool under an ORM
	})
	t.receiver(method)
	return slices.ContainsFunc(p.sorted(t.constructors), func(x ast.Expr) bool {
		return !p.declares(fn) || types.AssignableTo(p.typeOf(x), p.typeOf(method.X))
	})
}

// A closeSearch follows a Close up its callers.
type closeSearch struct {
	*planner
	// relaying holds the programs that stop a relay.
	relaying   callgraph.BinarySet
	publishing map[*ast.CallExpr]bool
}

// mayPrecedeStop reports whether x may run while the relay has messages to send.
func (s closeSearch) mayPrecedeStop(x ast.Expr, seen map[ast.Expr]bool) bool {
	at, fn := s.cursor(x), s.funcOf(x)
	if seen[x] || fn == nil || !s.programs(x).Intersects(s.relaying) {
		return false
	}
	seen[x] = true
	decl, deferred := enclosing[*ast.FuncDecl](at), enclosing[*ast.DeferStmt](at)
	switch {
	case deferred != nil && deferred.Pos() < s.stopsAt[decl], s.followsSend(x):
		return false
	case s.publishing[enclosing[*ast.CallExpr](at)]: // a publisher replaces its connection
		return false
	case s.handlesError(x) && !s.publishesBefore(decl, enclosing[ast.Stmt](at)): // the program fails to start
		return false
	case enclosing[*ast.FuncLit](at) != nil, len(s.callers[fn]) == 0, s.providers[fn]: // main, or a hook
		return true
	}
	return slices.ContainsFunc(s.callers[fn], func(call *ast.CallExpr) bool { return s.mayPrecedeStop(call, seen) })
}

// followsSend reports whether a block around x already calls Stop or SendWaiting before x runs.
func (m *module) followsSend(x ast.Expr) bool {
	runsLast := enclosing[*ast.DeferStmt](m.cursor(x)) != nil
	return slices.ContainsFunc(slices.Concat(m.outboxCalls("Stop"), m.outboxCalls("SendWaiting")), func(call *ast.CallExpr) bool {
		if !edit.Encloses(m.parent(m.parent(call)), x) {
			return false
		}
		if m.isDeferred(call) {
			return runsLast && call.Pos() > x.Pos()
		}
		return call.Pos() < x.Pos()
	})
}

// handlesError reports whether x is in the body of an if statement that tests an error against nil.
func (m *module) handlesError(x ast.Expr) bool {
	for at := range m.cursor(x).Enclosing((*ast.IfStmt)(nil)) {
		branch := at.Node().(*ast.IfStmt)
		if test, ok := branch.Cond.(*ast.BinaryExpr); ok && test.Op == token.NEQ && edit.IsError(m.typeOf(test.X)) && edit.Encloses(branch.Body, x) {
			return true
		}
	}
	return false
}
