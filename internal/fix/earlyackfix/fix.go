// Package earlyackfix repairs the findings of earlyack.
package earlyackfix

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix acks a message only after it is handled, and has it redelivered if that fails.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	switch {
	case f.Remedy != "":
		return fix.Decline("the repair changes how messages are received or passed on", f.Remedy)
	case f.Category == category.OutOfOrder:
		return fix.Decline("committing in order needs a different concurrency design", "handle each partition sequentially, or wait for all goroutines before committing")
	case f.Category == category.OnFailure:
		return fixFailure(p.CallAt(f.Pos))
	case f.Category == category.GivenUp:
		return fixGivenUp(p.CallAt(f.Pos))
	case len(f.Flow) != 2:
		return nil
	case f.Category == category.BeforeEffect:
		if fixes := fixTwice(p.Site(f.Pos)); fixes != nil {
			return fixes
		}
	}
	ack, effect := p.CallAt(f.Flow[0].Pos), p.CallAt(f.Flow[1].Pos)
	switch {
	case ack == nil || effect == nil:
		return declineHandedOver()
	case f.Category == category.BeforeEffect:
		return fixBefore(ack, effect)
	case isConsume(ack):
		return fixConsume(ack)
	case isRead(ack), wrappedRead(ack) != nil:
		return fixRead(ack)
	}
	return fix.Decline("automatic acks are part of the consumer's configuration", "")
}

func declineHandedOver() []finding.Fix {
	return fix.Decline("the message is handed to other code that runs after the ack", "ack it where its handling finishes")
}

// fixBefore moves an ack to the end of the block that it shares with the effect.
func fixBefore(ack, effect *edit.Site) []finding.Fix {
	const next = "ack the message after it is handled, and settle it on each error path"
	fn, sel := ack.Method(ack.Call)
	list, i := ack.Block()
	if ack.Name != effect.Name {
		return declineHandedOver()
	}
	if fn == nil || !slices.Contains(ackMethods(), fn.Name()) {
		return fix.Decline("moving "+ack.CalleeName(ack.Call)+" is not supported", next)
	}
	if list == nil || !isBareAck(ack, list[i]) {
		return fix.Decline("the ack is not a separate statement that can be moved", next)
	}
	if !movable(ack, sel, list[i:]) {
		return fix.Decline("the operands of the ack may change before the end of the block", next)
	}
	last := len(list)
	if ret, ok := list[last-1].(*ast.ReturnStmt); ok && returnsNil(ack, ret) {
		last--
	}
	between := list[i+1 : last]
	if edit.IndexOf(between, effect.Call) < 0 || effect.Function() != ack.Function() {
		return fix.Decline("the message is handled outside the block that receives or acks it", "")
	}
	r := newRewrite(ack)
	if declined := r.settleFailures(ack.File, between, deliveryOf(ack)); declined != nil {
		return declined
	}
	r.Move(list[i], between[len(between)-1])
	return r.offer("ack the message when it is handled")
}

// isBareAck reports whether s consists of the ack and at most a check of its error.
func isBareAck(ack *edit.Site, s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return s.X == ast.Expr(ack.Call)
	case *ast.AssignStmt:
		return len(s.Lhs) == 1 && edit.AllBlank(s.Lhs...) && s.Rhs[0] == ast.Expr(ack.Call)
	case *ast.IfStmt:
		check := facts.PlainCheck(ack)
		return check != nil && check.Returns()
	}
	return false
}

// movable reports whether the names in an ack mean the same at the end of the block.
func movable(ack *edit.Site, sel *ast.SelectorExpr, below []ast.Stmt) bool {
	if !edit.Plain(sel.X) || !ack.Keeps(below[1:], edit.Root(sel.X)) {
		return false
	}
	for _, arg := range ack.Call.Args {
		_, literal := arg.(*ast.BasicLit)
		if !literal && (!edit.Plain(arg) || !ack.Keeps(below[1:], edit.Root(arg))) {
			return false
		}
	}
	return true
}

func returnsNil(s *edit.Site, ret *ast.ReturnStmt) bool {
	return !slices.ContainsFunc(ret.Results, func(x ast.Expr) bool { return !s.Info.Types[x].IsNil() })
}

// fixGivenUp requeues a message that the code rejects. The error of a lost connection does not say
// whether a write has committed, and the author has chosen not to repeat it, so the work must bear that.
func fixGivenUp(s *edit.Site) []finding.Fix {
	fixes := fixFailure(s)
	if len(fix.Offered(fixes)) == 0 {
		return fixes
	}
	block := s.Around[slices.IndexFunc(s.Around, edit.Is[*ast.BlockStmt])].(*ast.BlockStmt)
	if declined := checkRedelivery(s.File, block); declined != nil {
		return declined
	}
	return fixes
}
