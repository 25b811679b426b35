package wire

import (
	"fmt"
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file stops the relay before os.Exit, which runs no deferred calls.

// isExit reports whether n is a call of os.Exit.
func (m *module) isExit(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return ok && m.callee(call) != nil && m.callee(call).FullName() == "os.Exit"
}

// neverReturns reports whether decl ends in a call of os.Exit and has no return statement.
func (m *module) neverReturns(decl *ast.FuncDecl) bool {
	last, ok := edit.Final(decl.Body.List).(*ast.ExprStmt)
	return ok && m.isExit(last.X) && !edit.Contains(decl, edit.Is[*ast.ReturnStmt])
}

// deferringStop returns the functions that already defer Stop.
func (m *module) deferringStop() map[*ast.FuncDecl]bool {
	funcs := map[*ast.FuncDecl]bool{}
	for _, stop := range m.outboxCalls("Stop") {
		if m.isDeferred(stop) {
			funcs[enclosing[*ast.FuncDecl](m.cursor(stop))] = true
		}
	}
	return funcs
}

// followsStop reports whether the statement before stmt calls Stop.
func (m *module) followsStop(stmt ast.Stmt) bool {
	previous, ok := m.cursor(stmt).PrevSibling()
	return ok && slices.Contains(m.outboxCalls("Stop"), edit.CallOf(previous.Node()))
}

// stopBeforeExits adds Stop to the calls of os.Exit that may leave messages unsent.
func (p *planner) stopBeforeExits() {
	if len(p.stoppers) == 0 {
		return // the user has to start the relay
	}
	for stmt := range every[*ast.ExprStmt](p.module) {
		if !p.isExit(stmt.X) || p.file(stmt) == nil || p.host(stmt.X) != stmt || p.followsStop(stmt) {
			continue
		}
		decl, status := enclosing[*ast.FuncDecl](p.cursor(stmt)), stmt.X.(*ast.CallExpr).Args[0]
		code := p.constant(status)
		switch {
		case decl == nil:
		case p.stoppers[decl] && (code == "" || code == "0"): // the program has done its work
			p.stopBefore(stmt, status)
		case !p.stoppers[decl] && slices.Contains(p.mains, decl): // the relay has been stopped, or there is no relay
		case p.publishesBefore(decl, stmt): // the program gives up after it may have stored messages
			p.stopBefore(stmt, status)
		}
	}
}

// publishesBefore reports whether a call of decl that starts before the end of stmt leads
// to a wrapped publish.
func (p *planner) publishesBefore(decl *ast.FuncDecl, stmt ast.Stmt) bool {
	fn := p.funcOf(decl)
	if fn == nil {
		return false
	}
	earlier := slices.DeleteFunc(callsOf(p.prog.IR.Funcs[fn.FullName()]), func(c ir.Call) bool {
		call := p.syntaxOf(c.Node)
		return call == nil || call.Pos() > stmt.End() || p.excludes(call, stmt)
	})
	return p.leadsTo(earlier, p.wrapped)
}

// excludes reports whether a and b are in different branches of an if or switch statement.
func (m *module) excludes(a, b ast.Node) bool {
	for at := range m.cursor(a).Enclosing() {
		if !edit.Encloses(at.Node(), b) {
			continue
		}
		switch common := at.Node().(type) {
		case *ast.IfStmt:
			return edit.Encloses(common.Body, a) && common.Else != nil && edit.Encloses(common.Else, b)
		case *ast.BlockStmt:
			_, isSwitch := common.List[0].(*ast.CaseClause)
			return isSwitch
		}
		return false
	}
	return false
}

// stopBefore calls Stop between the evaluation of status and the exit.
func (p *planner) stopBefore(exit ast.Stmt, status ast.Expr) {
	text := p.outboxName(exit) + ".Stop()" + p.newline(exit)
	if p.constant(status) == "" && p.variable(status) == nil {
		name := p.newLocal(exit, "status")
		text = fmt.Sprintf("%s := %s%s%s", name, p.file(exit).Source(status), p.newline(exit), text)
		p.replace(status, name)
	}
	p.insert(exit, exit.Pos(), text)
}
