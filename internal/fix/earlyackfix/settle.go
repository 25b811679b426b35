package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// settleFailures prepares statements for an ack that will follow them. A failure of their work leads
// to another attempt, and every other path that leaves them early settles the message as before.
func (r *patch) settleFailures(f *edit.File, list []ast.Stmt, d delivery) []finding.Fix {
	if len(list) == 0 || len(workIn(f, &ast.BlockStmt{List: list})) == 0 {
		return fix.Decline("the message is handled outside the block that receives or acks it", "")
	}
	block := &ast.BlockStmt{Lbrace: list[0].Pos(), List: list, Rbrace: edit.Final(list).End() - 1}
	r.pending, r.acked = &d, edit.SpanOf(list)
	switch {
	case facts.EffectsOf(f.Package, block).Any(facts.Settles):
		return fix.Decline("the code that handles the message may settle it too", "settle each delivery in one place")
	case edit.Contains(block, func(stmt ast.Stmt) bool { return escapes(f, stmt) }):
		return fix.Decline("the handling defers or hands over work, or jumps, so not every path could be made to settle the message",
			"move the handling into a function that returns an error")
	case edit.Contains(block, func(stmt ast.Stmt) bool { return endsProcess(f, stmt) }):
		return fix.Decline("the handling may end the process, which the same message would then do after each restart", "")
	}
	if declined := checkRedelivery(f, block); declined != nil {
		return declined
	}
	for _, s := range workIn(f, block) {
		if declined := r.settleFailure(s, d); declined != nil {
			return declined
		}
	}
	e := r.change.In(f)
	for exit := range edit.Own[ast.Stmt](block) {
		if !edit.IsExit(exit) || r.replaced[exit] {
			continue
		}
		at := f.Enclosing(exit)
		text := d.skip
		if inErrorBranch(at) {
			text = d.drop
		}
		switch {
		case text == "", edit.Encloses(block, targetOf(at)):
		case d.client == kafkaClient && !leavesLoop(at): // the commit of the next message covers it
		case d.client == kafkaClient && !dependsOnMessage(at, block): // it is read again after a restart
		default:
			e.Before(exit, at.Indented(exit, text+"\n"))
		}
	}
	return nil
}

// settleAtEnd adds the statement that settles a message to the end of its handling, unless an exit ends that.
func (r *patch) settleAtEnd(f *edit.File, list []ast.Stmt, text string) {
	if last := edit.Final(list); !edit.IsExit(last) {
		r.change.In(f).InsertAfter(last, text)
	} else if r.pending.client == kafkaClient && !leavesLoop(f.Enclosing(last)) {
		r.change.In(f).InsertBefore(last, text)
	}
}

// targetOf returns the function, loop, switch or select that the exit at s leaves or continues.
func targetOf(s *edit.Site) ast.Node {
	jump, ok := s.Around[0].(*ast.BranchStmt)
	if !ok {
		return s.Function()
	}
	for _, n := range s.Around {
		isChoice := edit.Is[*ast.SwitchStmt](n) || edit.Is[*ast.TypeSwitchStmt](n) || edit.Is[*ast.SelectStmt](n)
		if n == s.Innermost() || isChoice && jump.Tok != token.CONTINUE {
			return n
		}
	}
	return nil
}

// leavesLoop reports whether the exit at s returns, or breaks out of a loop.
func leavesLoop(s *edit.Site) bool {
	jump, ok := s.Around[0].(*ast.BranchStmt)
	return !ok || jump.Tok == token.BREAK && targetOf(s) == s.Innermost()
}

// dependsOnMessage reports whether the exit at s would be taken for the same message again. One that
// follows a select, or a test or a call that involves a context, has another cause.
func dependsOnMessage(s *edit.Site, block *ast.BlockStmt) bool {
	usesContext := func(n ast.Node) bool {
		return s.UsesVar(n, func(v *types.Var) bool { return edit.IsContext(v.Type()) })
	}
	for call := range edit.Own[*ast.CallExpr](block) {
		h := facts.WideHandling(s.Enclosing(call))
		if h != nil && h.OnError != nil && edit.Encloses(h.OnError, s.Around[0]) && (usesContext(call) || effectsOf(s.Enclosing(call)) != 0) {
			return false
		}
	}
	return !slices.ContainsFunc(s.Around, func(n ast.Node) bool {
		test, isTest := n.(*ast.IfStmt)
		return edit.Encloses(block, n) && (edit.Is[*ast.SelectStmt](n) || isTest && usesContext(test.Cond))
	})
}

// endsProcess reports whether stmt panics or exits. Without an earlier ack, the message that causes
// this would do so again after each restart.
func endsProcess(f *edit.File, stmt ast.Stmt) bool {
	call := edit.CallOf(stmt)
	if call == nil {
		return false
	}
	name := f.CalleeName(call)
	isFatal := func(id *ast.Ident) bool {
		return strings.HasPrefix(id.Name, "Fatal") || strings.HasPrefix(id.Name, "Panic")
	}
	return name == "panic" || name == "os.Exit" || edit.Contains(call.Fun, isFatal)
}

// escapes reports whether stmt makes work outlast the handling, or leaves it in an unusual way.
func escapes(f *edit.File, stmt ast.Stmt) bool {
	switch stmt := stmt.(type) {
	case *ast.GoStmt, *ast.DeferStmt:
		return facts.EffectsOf(f.Package, stmt).Any(work)
	case *ast.SendStmt:
		return true
	case *ast.BranchStmt:
		return stmt.Label != nil
	}
	return false
}

// settleFailure makes the failure of one call among those of settleFailures lead to another attempt.
func (r *patch) settleFailure(s *edit.Site, d delivery) []finding.Fix {
	h := facts.WideHandling(s)
	switch {
	case inErrorBranch(s):
		return nil
	case !canFail(s) && len(hiddenFailures(s)) == 0, h != nil && r.swallows(s, h) && isOptional(s, h):
		return r.checkInside(s, false, map[ast.Node]bool{})
	case !canFail(s), h != nil && r.swallows(s, h):
		return r.reportFrom(s)
	case h == nil || h.Widened || !returnsError(s, h) || h.Return != nil:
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
	e := r.change.In(s.File)
	text := r.redeliver(e, d, how)
	if how == endless {
		cond, declined := r.worthRetry(e, s, h, s.Source(h.Err), how)
		if declined != nil {
			return declined
		}
		if cond != "" {
			text = "if " + cond + " " + edit.Braced(text) + " else " + edit.Braced(d.drop)
		}
	}
	if text != "" {
		e.InsertBefore(h.End(), text)
	}
	return nil
}
