package earlyackfix

import (
	"go/ast"
	"go/token"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// settleFailures prepares statements for an ack that will follow them. A failure of their work leads
// to another attempt, and every other path that leaves them early settles the message as before.
func (r *rewrite) settleFailures(effect *fix.Site, list []ast.Stmt, d delivery) []finding.Fix {
	if fix.IndexOf(list, effect.Call) < 0 || effect.Function() != effect.Enclosing(list[0]).Function() {
		return fix.Decline("the message is handled outside the block that receives or acks it", "")
	}
	block := &ast.BlockStmt{Lbrace: list[0].Pos(), List: list, Rbrace: fix.Final(list).End() - 1}
	r.pending, r.acked = &d, fix.SpanOf(list)
	switch {
	case effect.EffectsOf(block).Any(fix.Settles):
		return fix.Decline("the code that handles the message may settle it too", "settle each delivery in one place")
	case fix.Contains(block, func(stmt ast.Stmt) bool { return escapes(effect, stmt) }):
		return fix.Decline("the handling defers or hands over work, or jumps, so not every path could be made to settle the message",
			"move the handling into a function that returns an error")
	}
	for _, s := range effect.OuterCalls(block, work) {
		if declined := r.settleFailure(s, d); declined != nil {
			return declined
		}
	}
	scope := effect.Enclosing(list[0]).Innermost()
	for exit := range fix.Own[ast.Stmt](block) {
		at := effect.Enclosing(exit)
		jump, isJump := exit.(*ast.BranchStmt)
		switch {
		case !fix.IsExit(exit), r.replaced[exit], d.skip == "":
		case isJump && (jump.Tok != token.CONTINUE || at.Innermost() != scope): // it stays in the handling
		case inErrorBranch(at):
			r.Before(exit, at.Indented(exit, d.drop+"\n"))
		default:
			r.Before(exit, at.Indented(exit, d.skip+"\n"))
		}
	}
	return nil
}

// escapes reports whether stmt makes work outlast the handling, or leaves it in an unusual way.
func escapes(s *fix.Site, stmt ast.Stmt) bool {
	switch stmt := stmt.(type) {
	case *ast.GoStmt, *ast.DeferStmt:
		return s.EffectsOf(stmt).Any(work)
	case *ast.SendStmt:
		return true
	case *ast.BranchStmt:
		return stmt.Label != nil
	}
	return false
}

// settleFailure makes the failure of one call among those of settleFailures lead to another attempt.
func (r *rewrite) settleFailure(s *fix.Site, d delivery) []finding.Fix {
	h := s.Handling()
	switch {
	case inErrorBranch(s):
		return nil
	case s.ResultsOf(s.Call).Len() == 0 && len(hiddenFailures(s)) == 0:
		return r.checkInside(s, false, map[ast.Node]bool{})
	case s.ResultsOf(s.Call).Len() == 0, h != nil && r.swallows(s, h):
		return r.reportFrom(s)
	case h == nil || !returnsError(s, h) || h.Return != nil:
		return fix.Decline("the error of "+s.CalleeName(s.Call)+" is neither returned nor only logged", "move the handling into a function that returns an error")
	}
	// The function returns the error, and must now say what becomes of the message.
	if declined := r.checkInside(s, false, map[ast.Node]bool{}); declined != nil {
		return declined
	}
	if declined := r.checkEarlierWork(s, false); declined != nil {
		return declined
	}
	r.replaced[h.End()] = true
	if s.Innermost() != s.Function() && (d.client == kafkaClient || d.client == otherClient) {
		r.assume("the consumer is recreated after it returns an error, and may stop again at a message that always fails")
		return nil
	}
	if d.client == kafkaClient {
		return declineUnreached()
	}
	how, declined := d.retriesAt(s)
	if declined != nil {
		return declined
	}
	text := r.redeliver(r.Edits, d, how)
	if how == endless {
		cond, declined := r.worthRetry(r.Edits, s, s.Source(h.Err), how)
		if declined != nil {
			return declined
		}
		if cond != "" {
			text = "if " + cond + " " + fix.Braced(text) + " else " + fix.Braced(d.drop)
		}
	}
	if text != "" {
		r.InsertBefore(h.End(), text)
	}
	return nil
}
