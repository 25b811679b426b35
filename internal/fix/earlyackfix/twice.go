package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// fixTwice removes an ack that runs concurrently with the work, if the same ack follows the
// wait for that work.
func fixTwice(ack *edit.Site) []finding.Fix {
	if ack == nil {
		return nil
	}
	fn, _ := ack.Method(ack.Call)
	list, i := ack.Block()
	if fn == nil || list == nil || !slices.Contains(ackMethods(), fn.Name()) {
		return nil
	}
	out := list[i : i+1]
	if check := facts.PlainCheck(ack); check != nil { // it is removed with the ack
		if check.End() != nil || !ack.LogsOrExits(check.OnError.List) {
			return nil
		}
		out = check.Stmts()
	}
	r := newRewrite(ack)
	if branch := onlyIn(ack, list, out); branch != nil {
		out = []ast.Stmt{branch}
		r.assume("no subscriber relies on the early ack when " + types.ExprString(branch.Cond))
	}
	again := repeated(ack, out[len(out)-1])
	if again == nil {
		return nil
	}
	for _, s := range out {
		r.Remove(s)
	}
	between := edit.Span{From: out[len(out)-1].End(), To: again.Pos()}
	for n := range edit.All[ast.Stmt](ack.Body()) {
		if edit.IsExit(n) && edit.Encloses(between, n) && !r.settleExit(ack.At(ack.Fset.Position(n.Pos())), ack) {
			return fix.Decline("without the first ack, a failed message would stay unsettled or be requeued without delay", "")
		}
	}
	return r.offer("ack the message only when it is handled")
}

// settleExit has the message redelivered after a delay when the code leaves at exit.
// It replaces an immediate requeue, which had no effect after the ack, and reports
// whether the exit settles the message.
func (r *patch) settleExit(exit, ack *edit.Site) bool {
	d := deliveryOf(ack)
	list, i := exit.Block()
	if how, declined := d.retriesAt(ack); declined != nil || how == endless || list == nil || exit.Innermost() != ack.Innermost() {
		return false
	}
	effects := facts.EffectsOf(exit.Package, edit.Span{From: list[0].Pos(), To: list[i].End()})
	switch {
	case effects.Any(facts.Requeues):
		if i == 0 || facts.EffectsOf(exit.Package, list[i-1]) != facts.Settles|facts.Requeues {
			return false
		}
		r.Remove(list[i-1])
	case effects.Any(facts.Settles):
		return true
	}
	r.InsertBefore(list[i], r.redeliver(r.Edits, d, limited))
	return true
}

// onlyIn returns the if statement whose body consists of exactly the given statements, or nil.
func onlyIn(ack *edit.Site, list, out []ast.Stmt) *ast.IfStmt {
	if len(list) != len(out) {
		return nil
	}
	for _, n := range ack.Around {
		if branch, ok := n.(*ast.IfStmt); ok && branch.Body.Pos() < out[0].Pos() && len(branch.Body.List) > 0 && branch.Body.List[0] == out[0] {
			if branch.Init != nil || branch.Else != nil {
				return nil
			}
			return branch
		}
	}
	return nil
}

// repeated returns the same ack after s and after a channel receive, or nil.
func repeated(ack *edit.Site, s ast.Stmt) (again *ast.CallExpr) {
	waits := false
	for n := range edit.Own[ast.Expr](ack.Body()) {
		switch n := n.(type) {
		case *ast.UnaryExpr:
			waits = waits || n.Pos() > s.End() && n.Op == token.ARROW
		case *ast.CallExpr:
			if waits && n.Pos() > s.End() && ack.Source(n) == ack.Source(ack.Call) {
				again = n
			}
		}
	}
	return again
}
