package lower

import (
	"go/ast"
	"go/token"
	"strings"
)

// keepOpted notes the calls on a branch that an option for acks without work before them
// decides: who sets it wants each message at most once.
func (p *Lowerer) keepOpted(s *ast.IfStmt) {
	if !asksAutoAck(s.Cond) {
		return
	}
	ast.Inspect(s.Body, func(n ast.Node) bool {
		if c, ok := n.(*ast.CallExpr); ok {
			p.opted[c.Lparen] = true
		}
		return true
	})
}

// asksAutoAck: a condition holds where such an option is set, by its name.
func asksAutoAck(cond ast.Expr) bool {
	x, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	if !ok {
		return namesAutoAck(cond)
	}
	switch x.Op {
	case token.LAND:
		return asksAutoAck(x.X) || asksAutoAck(x.Y)
	case token.EQL:
		no, ok := ast.Unparen(x.Y).(*ast.Ident)
		return (namesAutoAck(x.X) || namesAutoAck(x.Y)) && !(ok && no.Name == "false")
	}
	return false
}

func namesAutoAck(e ast.Expr) bool {
	if c, ok := ast.Unparen(e).(*ast.CallExpr); ok {
		e = c.Fun
	}
	name := strings.ToLower(strings.ReplaceAll(exprText(e), "_", ""))
	name = name[strings.LastIndexByte(name, '.')+1:]
	return strings.Contains(name, "ack") && strings.Contains(name, "auto") || name == "noack"
}
