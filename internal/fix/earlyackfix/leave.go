package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file writes the exits that a failure takes: a return, an answer, or a skipped ack.

// returnError makes the function of s return the error, and its callers pass it on.
func (r *patch) returnError(s *edit.Site, h *facts.Handling) (retries, []finding.Fix) {
	if facts.CallersOf(s).Others {
		return 0, fix.Decline("code that handles no message calls the function too, and would get a new error", "")
	}
	lacksResult := !edit.EndsInError(s.Results())
	if lacksResult && !canGainError(s) {
		return 0, fix.Decline("the function cannot be given an error result", "return the error to the code that acks the message")
	}
	how, declined := r.reportToCallers(s)
	if declined != nil {
		return 0, declined
	}
	if lacksResult {
		return how, r.addErrorResult(s, h, how)
	}
	exit := rewrite.ExitAt(s, s.Call.Pos())
	return how, r.leave(s, h, how, func(e *edit.Edits, err string) string { return exit.Text(e, err, "") })
}

// canGainError reports whether the function of s has no results, and is only called by name.
func canGainError(s *edit.Site) bool {
	decl, ok := s.Function().(*ast.FuncDecl)
	if !ok || s.Results().Len() > 0 || !s.Module.Complete && decl.Name.IsExported() {
		return false
	}
	fn := s.Info.Defs[decl.Name].(*types.Func)
	callers, _ := facts.HandlerCalls(s)
	isIndirect := func(c *edit.Site) bool { return c.Call == nil || typeutil.StaticCallee(c.Info, c.Call) != fn }
	return len(callers) > 0 && !slices.ContainsFunc(callers, isIndirect) && facts.Uses(s.Module, fn) == len(facts.CallsOf(s.Module, fn))
}

// addErrorResult gives the function of s an error result. It returns the error of s, and those of
// the other calls at which it already gives up, so that all their findings get the same edits.
func (r *patch) addErrorResult(s *edit.Site, h *facts.Handling, how retries) []finding.Fix {
	e, decl := r.change.In(s.File), s.Function().(*ast.FuncDecl)
	exit := func(_ *edit.Edits, err string) string { return "return " + err }
	if declined := r.leave(s, h, how, exit); declined != nil || r.fallible[decl] {
		return declined
	}
	r.fallible[decl] = true
	for _, other := range facts.OuterCalls(s.File, decl.Body, work) {
		h := facts.WideHandling(other)
		if _, done := r.reported[other.Call]; done || h == nil || !edit.Is[*ast.ReturnStmt](h.End()) || other.Innermost() != decl {
			continue
		}
		if !r.swallows(other, h) || checkIntent(other, h) != nil {
			continue
		}
		isRepeatable := r.checkEarlierWork(other, false) == nil && r.checkInside(other, false, map[ast.Node]bool{}) == nil
		if isRepeatable && r.leave(other, h, how, exit) == nil {
			r.reported[other.Call] = how
		}
	}
	e.Behind(decl.Type.Params, " error")
	for ret := range edit.Own[*ast.ReturnStmt](decl.Body) {
		if !r.replaced[ret] {
			e.Behind(ret, " nil")
		}
	}
	if edit.FinalReturn(decl.Body.List) == nil {
		e.Between(decl.Body.Rbrace, decl.Body.Rbrace, "\treturn nil\n")
	}
	return nil
}

// responder returns the parameter through which the function of s answers a request, or nil.
func responder(s *edit.Site) *types.Var {
	for v := range s.Signature().Params().Variables() {
		if ssax.IsResponder(v.Type()) && s.Object(v.Name(), s.Call.Pos()) == v {
			return v
		}
	}
	return nil
}

// answers reports whether n sends the response to a request, itself or through a helper.
func answers(s *edit.Site, n ast.Node) bool {
	w := responder(s)
	return w != nil && edit.Contains(n, func(call *ast.CallExpr) bool {
		passesWriter := slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return s.Var(arg) == w })
		isHelper := passesWriter && (statusOf(s, call) > 0 || s.ResultsOf(call).Len() == 0) && facts.EffectsOf(s.Package, call) == 0
		return isHelper || facts.Describe(s.Package, call).Responds
	})
}

// statusOf returns the HTTP status that a call sends, or 0. It is 500 for one that is not constant.
func statusOf(s *edit.Site, call *ast.CallExpr) int64 {
	w := responder(s)
	if w == nil || !edit.Mentions(call, w.Name()) {
		return 0
	}
	if status := facts.StatusOf(s.File, call); status > 0 {
		return status
	}
	if facts.Describe(s.Package, call).Refuses || heuristic.ErrorResponseFunc.Matches(heuristic.Unqualified(s.CalleeName(call))) {
		return 500
	}
	return 0
}

// answerFailure makes the handler of a webhook answer a failure of s with status 500.
func (r *patch) answerFailure(s *edit.Site, h *facts.Handling) []finding.Fix {
	w := responder(s)
	if !facts.CallersOf(s).BackOff() {
		return fix.Decline("the sender does not repeat a request that fails", "store the request, and handle it in a job")
	}
	if h.OnError != nil {
		rest := h.OnError.List[:len(h.OnError.List)-len(tailOf(s, h))]
		writesBody := func(stmt ast.Stmt) bool {
			return edit.Mentions(stmt, w.Name()) && !s.Tells(stmt) && !edit.Is[*ast.IfStmt](stmt)
		}
		if slices.ContainsFunc(rest, writesBody) {
			return fix.Decline("the error branch has begun the response, which fixes its status", "send status 500 first")
		}
	}
	var exit func(e *edit.Edits, err string) string
	serverError := func(e *edit.Edits) string { return "(" + e.Import("net/http") + ".StatusInternalServerError)\nreturn" }
	switch name := edit.TypeName(w.Type()); {
	case s.ReturnsError(): // echo and fiber answer an error with 500
		exit = func(_ *edit.Edits, err string) string { return "return " + err }
	case s.Results().Len() == 0 && name == "net/http.ResponseWriter":
		exit = func(e *edit.Edits, _ string) string { return w.Name() + ".WriteHeader" + serverError(e) }
	case s.Results().Len() == 0 && name == "github.com/gin-gonic/gin.Context":
		exit = func(e *edit.Edits, _ string) string { return w.Name() + ".AbortWithStatus" + serverError(e) }
	default:
		return declineUnreached()
	}
	r.assume("the sender repeats a request that is answered with status 500")
	return r.leave(s, h, limited, exit)
}

// deliveryAt returns the message that the function of s acks after s, or nil if it acks none.
func (r *patch) deliveryAt(s *edit.Site) *delivery {
	if r.pending != nil && edit.Encloses(r.acked, s.Call) {
		return r.pending
	}
	for _, ack := range settlements(s) {
		if isAfter := ack.Call.Pos() > s.Call.End(); (isAfter || isDeferred(ack)) && libraryAck(ack) != nil {
			return new(deliveryOf(ack))
		}
	}
	if isHandler(s) && isCumulative(s) && s.Innermost() != s.Function() {
		return &delivery{client: kafkaClient} // the client commits by itself
	}
	return nil
}

// settlements returns the calls with which the function of s settles a message and does no work.
func settlements(s *edit.Site) []*edit.Site {
	return slices.DeleteFunc(facts.OuterCalls(s.File, s.Body(), facts.Settles), func(c *edit.Site) bool { return facts.EffectsOf(c.Package, c.Call).Any(work) })
}

func isDeferred(s *edit.Site) bool { return edit.Is[*ast.DeferStmt](s.Around[1]) }

// deferredAck returns the statement before s that defers the ack, or nil.
func deferredAck(s *edit.Site) *ast.DeferStmt {
	for _, ack := range settlements(s) {
		if isDeferred(ack) && ack.Call.End() < s.Call.Pos() {
			return ack.Around[1].(*ast.DeferStmt)
		}
	}
	return nil
}

// skipAck leaves the message to the broker if s fails.
func (r *patch) skipAck(s *edit.Site, h *facts.Handling, d delivery) (retries, []finding.Fix) {
	how, declined := d.retriesAt(s)
	if declined != nil {
		return 0, declined
	}
	if declined := r.checkCallers(s, map[*ast.CallExpr]bool{}); declined != nil {
		return 0, declined
	}
	exit := "continue"
	switch loop := s.Innermost(); {
	case loop != s.Function():
		if !r.acksEachIteration(s, h) {
			return 0, fix.Decline("the call is in a loop that does not ack each of its messages", "")
		}
	case s.Results().Len() == 0:
		exit = "return"
	case s.ReturnsError():
		exit = "return nil" // an error might stop the consumer, or settle the message again
	default:
		return 0, fix.Decline("the function's results for a failed message are unknown", "")
	}
	if ret, ok := h.End().(*ast.ReturnStmt); ok && facts.EffectsOf(s.Package, ret) == 0 && rejects(s, tailOf(s, h)[0]) {
		exit = s.Source(ret)
	}
	flag := ""
	if deferred := deferredAck(s); deferred != nil {
		name := s.FreeName("failed")
		ack := s.Unindented(deferred)[len("defer "):]
		if lit, ok := deferred.Call.Fun.(*ast.FuncLit); ok && len(lit.Body.List) != 1 || s.Innermost() != s.Function() {
			return 0, fix.Decline("the deferred code does more than ack this message", "")
		} else if ok {
			ack = s.Unindented(lit.Body.List...)
		}
		text := name + " := false\ndefer func() " + edit.Braced("if !"+name+" "+edit.Braced(ack)) + "()"
		r.change.In(s.File).Replace(deferred, s.Indented(deferred, text))
		flag = name + " = true\n"
	}
	return how, r.leave(s, h, how, func(e *edit.Edits, _ string) string {
		return flag + strings.TrimSpace(r.redeliver(e, d, how)+"\n"+exit)
	})
}

// acksEachIteration reports whether the innermost loop around s acks one message in each
// iteration, or adds it to a batch that is acked after the loop.
func (r *patch) acksEachIteration(s *edit.Site, h *facts.Handling) bool {
	loop := s.Innermost()
	if r.pending != nil && edit.Encloses(r.acked, s.Call) {
		return edit.Encloses(loop, r.acked)
	}
	return slices.ContainsFunc(settlements(s), func(ack *edit.Site) bool {
		if ack.Innermost() == loop {
			return true
		}
		return facts.InMessageLoop(s) && slices.ContainsFunc(skipped(s, h), func(stmt ast.Stmt) bool {
			assign, ok := stmt.(*ast.AssignStmt)
			return ok && strings.HasPrefix(s.Source(assign.Rhs[0]), "append(") && edit.Mentions(ack.Call, s.Source(assign.Lhs[0]))
		})
	})
}

// skipped returns the statements that follow the handling h in its function or loop iteration, and
// that a failure has not skipped so far.
func skipped(s *edit.Site, h *facts.Handling) []ast.Stmt {
	if choice := switchLeftBy(s, h.End()); choice != nil {
		s = choice
	} else if h.End() != nil {
		return nil
	}
	rest := slices.DeleteFunc(s.Behind(), func(stmt ast.Stmt) bool { return stmt.Pos() < edit.Final(h.Stmts()).End() })
	if i := slices.IndexFunc(rest, edit.IsExit); i >= 0 {
		rest = rest[:i+1]
	}
	return rest
}

// leave makes a failure of s take the exit that text returns, if it is worth a retry.
func (r *patch) leave(s *edit.Site, h *facts.Handling, how retries, text func(e *edit.Edits, err string) string) []finding.Fix {
	cleanup, declined := r.skippedCleanup(s, h)
	if declined != nil {
		return declined
	}
	r.exits++
	e, err := r.change.In(s.File), "err"
	if h.Err != nil {
		err = s.Source(h.Err)
	} else if keepsResult(h) {
		err = errorName(s, h)
	}
	cond, declined := r.worthRetry(e, s, h, err, how)
	if declined != nil {
		return declined
	}
	if (h.Discards() || h.Widened) && !strings.HasPrefix(cond, "isTemporary(") {
		cond = strings.TrimSuffix(err+" != nil && "+cond, " && ")
	}
	exit := laterLogs(s, h) + cleanup + text(e, err)
	switch {
	case keepsResult(h):
		return checkLookup(e, s, h, err, "if "+cond+" "+edit.Braced(exit))
	case h.Discards():
		checkDiscarded(e, s, h, cond, exit)
		return nil
	case h.OnError == nil && cond == "":
		e.Behind(h.If, s.Indented(h.If, " else "+edit.Braced(exit)))
		return nil
	case h.OnError == nil:
		e.Behind(h.If, s.Indented(h.If, " else if "+cond+" "+edit.Braced(exit)))
		return nil
	case cond != "":
		exit = "if " + cond + " " + edit.Braced(exit)
	}
	switch tail := tailOf(s, h); {
	case len(tail) == 0:
		e.Insert(h.OnError.Rbrace, 1, s.Indented(h.If, "\t"+strings.ReplaceAll(exit, "\n", "\n\t")+"\n"))
		if strings.TrimSpace(s.Line(h.OnError.Rbrace)) != "" {
			e.Insert(h.OnError.Rbrace, -1, "\n")
		}
	case cond != "":
		e.Insert(withComment(s, tail).Pos(), -1, s.Indented(tail[0], exit+"\n"))
	default:
		e.Replace(withComment(s, tail), s.Indented(tail[0], exit))
		r.replaced[edit.Final(tail)] = true
	}
	return nil
}

// laterLogs returns the lines with which an error branch logs the failure after it has settled the
// message. A new exit comes before them, and so repeats them.
func laterLogs(s *edit.Site, h *facts.Handling) (text string) {
	if h.OnError == nil {
		return ""
	}
	for _, stmt := range tailOf(s, h) {
		if s.Tells(stmt) && s.MentionsError(edit.CallOf(stmt)) {
			text += s.Unindented(stmt) + "\n"
		}
	}
	return text
}

// checkDiscarded replaces a statement that discards the error of s by a check of it.
func checkDiscarded(e *edit.Edits, s *edit.Site, h *facts.Handling, cond, exit string) {
	value := s.Source(s.Call)
	if facts.IsGormResult(s) {
		value += ".Error"
	}
	blanks := strings.Repeat("_, ", max(s.ResultsOf(s.Call).Len()-1, 0))
	e.Replace(h.Stmt, "if "+blanks+"err := "+value+"; "+cond+" "+s.Indented(h.Stmt, edit.Braced(exit)))
}

// keepsResult reports whether h has the form row, _ := find().
func keepsResult(h *facts.Handling) bool {
	return h.Discards() && h.Made != nil && !edit.AllBlank(h.Made.Lhs...)
}

// errorName returns a name for the error that h discards, which hides and changes no other variable.
func errorName(s *edit.Site, h *facts.Handling) string {
	if s.Object("err", h.Stmt.Pos()) == nil && s.Types.Scope().Innermost(h.Stmt.Pos()).Lookup("err") == nil {
		return "err"
	}
	return s.FreeName("lookupErr")
}

// checkLookup names the discarded error of a lookup err, and adds its check. It declines unless the
// next statement tests the result, since the code may otherwise do without it on purpose.
func checkLookup(e *edit.Edits, s *edit.Site, h *facts.Handling, err, check string) []finding.Fix {
	isTested := false
	if rest := s.Behind(); len(rest) > 0 {
		test, ok := rest[0].(*ast.IfStmt)
		isTested = ok && edit.Mentions(test.Cond, s.Source(h.Made.Lhs[0]))
	}
	if !isLookup(s) || !isTested || h.Made.Tok != token.DEFINE {
		return fix.Decline("the code goes on with the result of "+s.CalleeName(s.Call)+" whether or not it fails", "")
	}
	e.Replace(edit.Final(h.Made.Lhs), err)
	e.InsertAfter(h.Stmt, check)
	return nil
}

// skippedCleanup returns the calls that a new exit after s must repeat, such as one that ends a
// span or releases a lock. It declines if the exit would skip something that it cannot repeat.
func (r *patch) skippedCleanup(s *edit.Site, h *facts.Handling) (text string, declined []finding.Fix) {
	name := s.CalleeName(s.Call)
	rest := skipped(s, h)
	if inItemLoops(s) && r.deliveryAt(s) == nil && !h.Returns() {
		for at := s; at.Innermost() != s.Function(); {
			at = at.Enclosing(at.Innermost())
			rest = append(rest, at.Behind()...)
		}
	}
	for _, stmt := range rest {
		effects := facts.EffectsOf(s.Package, stmt)
		switch {
		case edit.IsCleanup(stmt), cancels(s, stmt):
			if s.Sees(edit.CallOf(stmt).Fun, s.Call.Pos()) {
				text += s.Source(stmt) + "\n"
			}
		case edit.Contains(stmt, func(*ast.SendStmt) bool { return true }), edit.Contains(stmt, releasesSlot):
			return "", fix.Decline("leaving after "+name+" would skip a channel operation", "")
		case effects.Any(facts.Transacts) && !effects.Any(work) && !defersRollback(s):
			return "", fix.Decline("leaving after "+name+" would leave the transaction open", "defer its Rollback")
		case effects.Any(work &^ facts.ReadsStore):
			r.assume("the work after " + name + " can wait for the next attempt")
		}
	}
	return text, nil
}

// cancels reports whether stmt cancels a context.
func cancels(s *edit.Site, stmt ast.Stmt) bool {
	call := edit.CallOf(stmt)
	return call != nil && edit.TypeName(s.Info.TypeOf(call.Fun)) == "context.CancelFunc"
}

// releasesSlot reports whether stmt receives from a channel and drops the value, as with a semaphore.
func releasesSlot(stmt *ast.ExprStmt) bool {
	x, ok := stmt.X.(*ast.UnaryExpr)
	return ok && x.Op == token.ARROW
}

// withComment returns the span of statements with the comment above them, which would be wrong
// once they are replaced.
func withComment(s *edit.Site, list []ast.Stmt) edit.Span {
	span := edit.SpanOf(list)
	for _, group := range s.Syntax.Comments {
		isAbove := s.Fset.Position(group.End()).Line+1 == s.Fset.Position(list[0].Pos()).Line
		if isAbove && strings.TrimSpace(s.Line(group.Pos())) == "" {
			span.From = group.Pos()
		}
	}
	return span
}
