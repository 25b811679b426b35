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
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file makes the failure of a call lead to another attempt.
//
// The repair depends on what the function of the call can do about a failure. If it acks the
// message, it leaves that to the broker instead, or retries in place on Kafka. If it answers a
// webhook, it answers 500. Any other function returns the error, for which it may first get an
// error result. The same question then applies to each call of that function, until the error
// reaches code or a library that already retries. All functions on the way run again, so each is
// checked for work that must not be repeated.

// fixFailure has a message handled again after the call at s has failed.
func fixFailure(s *edit.Site) []finding.Fix {
	if s == nil {
		return nil
	}
	r := newRewrite(s)
	if declined := r.reportFrom(s); declined != nil {
		return declined
	}
	return r.offer("have the message handled again if " + s.CalleeName(s.Call) + " fails")
}

// reportFrom is like report for the call that fails first. If that call has no error, the failure
// is that of a call inside it.
func (r *patch) reportFrom(s *edit.Site) []finding.Fix {
	name := s.CalleeName(s.Call)
	if !canFail(s) {
		hidden := hiddenFailures(s)
		if len(hidden) == 0 {
			return fix.Decline(name+" returns no error", "return the error of its work, and handle it here")
		}
		for _, inner := range hidden {
			if declined := r.reportFrom(inner); declined != nil {
				return declined
			}
		}
		return nil
	}
	h := facts.WideHandling(s)
	if h == nil || !r.swallows(s, h) && !returnsError(s, h) {
		return declineHandled(s)
	}
	if declined := r.checkInside(s, false, map[ast.Node]bool{}); declined != nil {
		return declined
	}
	how, declined := r.report(s)
	switch {
	case declined != nil:
		return declined
	case r.loops+r.exits == 0: // each caller already does something about the error
		return declineHandled(s)
	case how == endless && r.repeatsPublish:
		return fix.Decline("each retry would publish again what was published before the failure", "")
	}
	return nil
}

func declineHandled(s *edit.Site) []finding.Fix {
	return fix.Decline("the error of "+s.CalleeName(s.Call)+" is neither discarded nor only logged", "")
}

// hiddenFailures returns the calls whose errors the only callee of s does not pass on. A failure
// that has its own consequences, or happens while another is handled, is left alone.
func hiddenFailures(s *edit.Site) (hidden []*edit.Site) {
	callees := facts.Callees(s.Package, s.Call)
	if len(callees) != 1 || callees[0].ReadOnly != nil {
		return nil
	}
	callee := callees[0]
	for _, inner := range facts.OuterCalls(callee.File, callee.Enclosing(callee.Node).Body(), work) {
		switch h := facts.WideHandling(inner); {
		case h == nil, inErrorBranch(inner), isOptional(inner, h):
		case inner.ResultsOf(inner.Call).Len() == 0:
			if inner.Function() != s.Function() && len(facts.Callees(inner.Package, inner.Call)) == 1 && !slices.Contains(facts.Callees(inner.Package, inner.Call), callee) {
				hidden = append(hidden, inner)
			}
		case !canFail(inner):
		case h.Discards(), h.OnError != nil && !facts.EffectsOf(inner.Package, h.OnError).Any(work|facts.Settles):
			hidden = append(hidden, inner)
		}
	}
	return hidden
}

// inErrorBranch reports whether s runs only after another call of its function has failed.
func inErrorBranch(s *edit.Site) bool {
	return slices.ContainsFunc(s.Around, func(n ast.Node) bool {
		test, ok := n.(*ast.IfStmt)
		return ok && edit.Encloses(s.Function(), test) && edit.Encloses(test.Body, s.Around[0]) && testsFailure(s, test.Cond)
	})
}

func testsFailure(s *edit.Site, cond ast.Expr) bool {
	return edit.Contains(cond, func(x *ast.BinaryExpr) bool { return x.Op == token.NEQ && edit.IsError(s.Info.TypeOf(x.X)) })
}

// report makes a failure of the call at s lead to another attempt, and returns how often that happens.
func (r *patch) report(s *edit.Site) (how retries, declined []finding.Fix) {
	if how, ok := r.reported[s.Call]; ok {
		return how, nil
	}
	r.reported[s.Call] = limited // in case of recursion
	defer func() { r.reported[s.Call] = how }()

	h := facts.WideHandling(s)
	d := r.deliveryAt(s)
	switch {
	case edit.Is[*ast.GoStmt](s.Around[1]), edit.Is[*ast.DeferStmt](s.Around[1]):
		return 0, declineUnreached()
	case h != nil && returnsError(s, h) && d == nil:
		if declined := r.checkEarlierWork(s, false); declined != nil {
			return 0, declined
		}
		return r.reportToCallers(s)
	case h == nil || !r.swallows(s, h):
		return r.leaveToCode(s, h)
	}
	if declined := checkIntent(s, h); declined != nil {
		return 0, declined
	}
	// From now on every failure of s leads to another attempt, not only the one that the fix is about.
	if declined := r.checkInside(s, false, map[ast.Node]bool{}); declined != nil {
		return 0, declined
	}
	if d != nil && d.client == kafkaClient {
		return endless, r.retryInPlace(s, h)
	}
	if declined := r.checkEarlierWork(s, false); declined != nil {
		return 0, declined
	}
	switch {
	case d != nil:
		return r.skipAck(s, h, *d)
	case s.Innermost() != s.Function() && !inItemLoops(s):
		return 0, fix.Decline("the call is in a loop, whose other iterations a failure would skip or repeat", "")
	}
	switch declined := checkIterations(s, false); {
	case declined != nil:
		return 0, declined
	case responder(s) != nil && isHandler(s):
		return limited, r.answerFailure(s, h)
	}
	return r.returnError(s, h)
}

// inItemLoops reports whether s is in loops, and all of them range over the parts of one message.
func inItemLoops(s *edit.Site) bool {
	for at := s; at.Innermost() != s.Function(); at = at.Enclosing(at.Innermost()) {
		loop, ok := at.Innermost().(*ast.RangeStmt)
		if !ok || facts.InMessageLoop(at) {
			return false
		}
		switch s.Info.TypeOf(loop.X).Underlying().(type) {
		case *types.Slice, *types.Array, *types.Map:
		default:
			return false
		}
	}
	return s.Innermost() != s.Function()
}

func declineUnreached() []finding.Fix {
	return fix.Decline("an error returned here would not have the message delivered again after a delay", "")
}

// isHandler reports whether a library calls the function of s with the message.
func isHandler(s *edit.Site) bool {
	callers, exclusive := facts.HandlerCalls(s)
	return exclusive && len(callers) == 0
}

// reportToCallers is like report for an error that the function of s returns.
func (r *patch) reportToCallers(s *edit.Site) (how retries, declined []finding.Fix) {
	callers, _ := facts.HandlerCalls(s)
	if len(callers) == 0 {
		if !facts.CallersOf(s).BackOff() {
			return 0, declineUnreached()
		}
		return limited, nil
	}
	for _, caller := range callers {
		if caller.Call == nil || edit.Encloses(caller.Call, s.Call) && !edit.EndsInError(caller.ResultsOf(caller.Call)) {
			return 0, declineUnreached()
		}
		more, declined := r.report(caller)
		if declined != nil {
			return 0, declined
		}
		how = max(how, more)
	}
	return how, nil
}

// leaveToCode accepts a caller that already does something about a failure, unless that is known to
// lose the message. h is nil if the code uses the error in an involved way.
func (r *patch) leaveToCode(s *edit.Site, h *facts.Handling) (retries, []finding.Fix) {
	if losesError(s, h) {
		return 0, fix.Decline("the caller of "+s.CalleeName(s.Call)+" discards or only logs its error, so a new one would skip work for good", "handle that error first, and run -fix again")
	}
	var branch ast.Node = edit.Span{From: s.Call.End(), To: s.Body().End()}
	if h != nil && h.End() != nil {
		branch = h.OnError
	}
	keeps := facts.EffectsOf(s.Package, branch).Any(facts.Publishes | facts.WritesStore)
	stops := h != nil && edit.Is[*ast.ReturnStmt](h.End()) && s.Innermost() != s.Function()
	switch {
	case keeps, stops:
	case isCumulative(s), h != nil && h.End() != nil && drops(s, h.OnError):
		return 0, declineUnreached()
	}
	if declined := r.checkEarlierWork(s, false); declined != nil {
		return 0, declined
	}
	r.assume("the code retries or keeps a message for which " + s.CalleeName(s.Call) + " returns an error")
	if facts.EffectsOf(s.Package, branch).Any(facts.Requeues) && !keeps {
		return endless, nil
	}
	return limited, nil
}

// losesError reports whether the error of s is at most logged, in a form that the fix cannot rewrite.
func losesError(s *edit.Site, h *facts.Handling) bool {
	if h != nil {
		// Below a branch that leaves on success, the function may just log and succeed too.
		reacts := func(stmt ast.Stmt) bool { return !s.Tells(stmt) && !succeeds(s, stmt) }
		isBelow := h.If != nil && h.OnError == nil && s.Innermost() == s.Function()
		return isBelow && len(settlements(s)) == 0 && !slices.ContainsFunc(s.Behind(), reacts)
	}
	assign, ok := s.Around[1].(*ast.AssignStmt)
	if !ok {
		return isOnlyLogged(s)
	}
	name, _ := edit.Final(assign.Lhs).(*ast.Ident)
	err, _ := s.Info.ObjectOf(name).(*types.Var)
	if err == nil || !edit.Declares(s.Body(), err) { // a result, or a variable that outlives the function
		return edit.AllBlank(edit.Final(assign.Lhs))
	}
	end := s.Body().End()
	for _, stmt := range s.Behind() {
		if next, ok := stmt.(*ast.AssignStmt); ok && slices.ContainsFunc(next.Lhs, func(x ast.Expr) bool { return s.Var(x) == err }) {
			end = next.End()
			break
		}
	}
	return !edit.Contains(s.Body(), func(id *ast.Ident) bool {
		if s.Info.Uses[id] != err {
			return false
		}
		use := s.Enclosing(id)
		target, isAssignment := use.Around[1].(*ast.AssignStmt)
		if isAssignment && (slices.Contains(target.Lhs, ast.Expr(id)) || edit.AllBlank(target.Lhs...)) {
			return false
		}
		mayFollow := s.Call.End() <= id.Pos() && id.Pos() < end || use.Function() != s.Function()
		return mayFollow && !isOnlyLogged(use)
	})
}

// isOnlyLogged reports whether the expression at s is part of a statement that logs, or chooses
// between branches that do nothing else.
func isOnlyLogged(s *edit.Site) bool {
	var onlyLogs func(stmt ast.Stmt) bool
	onlyLogs = func(stmt ast.Stmt) bool {
		switch stmt := stmt.(type) {
		case *ast.IfStmt:
			return onlyLogs(stmt.Body) && (stmt.Else == nil || onlyLogs(stmt.Else))
		case *ast.SwitchStmt:
			return onlyLogs(stmt.Body)
		case *ast.BlockStmt, *ast.CaseClause:
			return !slices.ContainsFunc(edit.Statements(stmt), func(inner ast.Stmt) bool { return !onlyLogs(inner) })
		}
		return s.Tells(stmt)
	}
	i := slices.IndexFunc(s.Around, func(n ast.Node) bool { return edit.Is[ast.Stmt](n) })
	return i >= 0 && onlyLogs(s.Around[i].(ast.Stmt))
}

func isCumulative(s *edit.Site) bool {
	return slices.ContainsFunc(facts.CallersOf(s).Handlers, func(h facts.Handler) bool { return h.Cumulative })
}

// drops reports whether a block settles the message for good or answers with a client error, and
// never asks for it again.
func drops(s *edit.Site, block *ast.BlockStmt) bool {
	var final, again bool
	for call := range edit.All[*ast.CallExpr](block) {
		info := facts.Describe(s.Package, call)
		switch status := statusOf(s, call); {
		case info.Drops && facts.Of(s.Package).LacksDeadLetters(s.Fset.Position(call.Pos()), s.Fset.Position(call.End())), info.Kind == catalog.Ack:
			final = true
		case info.Effects.Any(facts.Settles), status >= 400:
			again = true
		case status > 0:
			final = true
		}
	}
	return final && !again
}

// returnsError reports whether h passes the error to the caller, alone or wrapped.
func returnsError(s *edit.Site, h *facts.Handling) bool {
	if h.Return != nil {
		return true
	}
	ret, _ := h.End().(*ast.ReturnStmt)
	if ret == nil || len(ret.Results) == 0 || !edit.EndsInError(s.Results()) || answers(s, ret) {
		return false
	}
	// Another error, such as asynq.SkipRetry, may end the retries.
	isOther := func(v *types.Var) bool {
		return edit.IsError(v.Type()) && v.Pkg() != nil && !s.Module.Declares(v) && !v.IsField()
	}
	return !s.Info.Types[edit.Final(ret.Results)].IsNil() && !s.UsesVar(ret, isOther)
}

// swallows reports whether the code goes on after a failure of s as if the message were handled.
func (r *patch) swallows(s *edit.Site, h *facts.Handling) bool {
	switch {
	case h.Discards():
		return true
	case h.Return != nil:
		return false
	case h.OnError == nil:
		// The code below a branch that leaves on success is the error branch.
		return !edit.IsExit(edit.Final(h.OnSuccess.List))
	}
	tail := tailOf(s, h)
	rest := h.OnError.List[:len(h.OnError.List)-len(tail)]
	reacts := func(stmt ast.Stmt) bool {
		if facts.EffectsOf(s.Package, stmt).Any(facts.WritesStore | facts.Publishes | facts.CallsOut) {
			return true
		}
		_, isNested := stmt.(*ast.IfStmt) // it handles some errors, and the rest of the branch the others
		return !isNested && (facts.EffectsOf(s.Package, stmt).Any(facts.Settles) || answers(s, stmt) || setsOuterVariable(s, h, stmt))
	}
	if slices.ContainsFunc(rest, reacts) {
		return false
	}
	ret, _ := h.End().(*ast.ReturnStmt)
	switch d := r.deliveryAt(s); {
	case h.End() == nil:
		return true
	case !slices.Contains(tail, h.End()):
		return false
	case slices.ContainsFunc(skipped(s, h), func(stmt ast.Stmt) bool { return s.UsedBehind(stmt, s.Var(edit.Root(h.Err)), stmt.Pos()) }):
		return false // the code after a break looks at the error
	case len(tail) > 1 || rejects(s, tail[0]) || d == nil || d == r.pending || deferredAck(s) != nil:
		return true
	case slices.ContainsFunc(skipped(s, h), func(stmt ast.Stmt) bool { return facts.EffectsOf(s.Package, stmt).Any(facts.Settles) }):
		return true // a break goes on to the ack
	case d.client == kafkaClient:
		return ret == nil || s.Innermost() == s.Function() // a later commit covers the message
	}
	return false // the exit skips the ack
}

// setsOuterVariable reports whether stmt records the failure in a variable that later code can test.
func setsOuterVariable(s *edit.Site, h *facts.Handling, stmt ast.Stmt) bool {
	assign, ok := stmt.(*ast.AssignStmt)
	return ok && slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool {
		v := s.Var(edit.Root(x))
		return v != nil && !edit.Declares(h.OnError, v)
	})
}

// tailOf returns the statements at the end of an error branch that treat the message as handled:
// an ack, a final reject or a 2xx answer, and an exit that reports no failure. After a lookup, they
// include the writes that are meant for a missing row.
func tailOf(s *edit.Site, h *facts.Handling) []ast.Stmt {
	list := h.OnError.List
	start := len(list)
	for i := len(list) - 1; i >= 0; i-- {
		switch stmt := list[i]; {
		case succeeds(s, stmt), isLookup(s) && onlyWrites(s, stmt):
			start = i
		case s.Tells(stmt):
		case edit.Is[*ast.ReturnStmt](stmt) && i > 0 && rejects(s, list[i-1]):
		default:
			return list[start:]
		}
	}
	return list[start:]
}

// isLookup reports whether the call at s only reads from a database.
func isLookup(s *edit.Site) bool {
	return facts.EffectsOf(s.Package, s.Call)&work == facts.ReadsStore && facts.UsesDatabase(s.File, s.Call, facts.ReadsStore)
}

// onlyWrites reports whether stmt writes to a store, and does nothing about the message or the transaction.
func onlyWrites(s *edit.Site, stmt ast.Stmt) bool {
	effects := facts.EffectsOf(s.Package, stmt) &^ facts.ReadsStore
	return effects&(work|facts.Settles|facts.Transacts) == facts.WritesStore && !edit.IsExit(stmt)
}

// rejects reports whether stmt only rejects an AMQP delivery, which the broker then discards.
func rejects(s *edit.Site, stmt ast.Stmt) bool {
	calls := facts.OuterCalls(s.File, stmt, facts.Settles)
	if len(calls) != 1 || facts.EffectsOf(s.Package, stmt) != facts.Settles {
		return false
	}
	if h := facts.HandlingOf(calls[0]); h == nil || h.Stmt != stmt {
		return false
	}
	discards := func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			return facts.Describe(fn.Package, call).Drops && facts.Describe(fn.Package, call).Broker == "amqp"
		})
	}
	return slices.ContainsFunc(facts.Below(s.File, stmt), discards) && facts.Of(s.Package).LacksDeadLetters(s.Fset.Position(stmt.Pos()), s.Fset.Position(stmt.End()))
}

func succeeds(s *edit.Site, stmt ast.Stmt) bool {
	if calls := facts.OuterCalls(s.File, stmt, facts.Settles); len(calls) > 0 {
		h := facts.HandlingOf(calls[0])
		onlyAcks := libraryAck(calls[0]) != nil && h != nil && h.Stmt == stmt && !facts.EffectsOf(s.Package, stmt).Any(work)
		return onlyAcks || rejects(s, stmt)
	}
	switch stmt := stmt.(type) {
	case *ast.BranchStmt:
		return stmt.Tok == token.CONTINUE && stmt.Label == nil || switchLeftBy(s, stmt) != nil
	case *ast.ReturnStmt:
		if len(stmt.Results) == 0 {
			return s.Results().Len() == 0
		}
		if !answers(s, stmt) {
			return edit.EndsInError(s.Results()) && s.Info.Types[edit.Final(stmt.Results)].IsNil() && !buildsResult(stmt)
		}
	case *ast.IfStmt:
		return false
	}
	return answers(s, stmt) && !edit.Contains(stmt, func(call *ast.CallExpr) bool { return statusOf(s, call) >= 300 })
}

// switchLeftBy returns the site of the switch that stmt breaks out of, or nil.
func switchLeftBy(s *edit.Site, stmt ast.Stmt) *edit.Site {
	if jump, ok := stmt.(*ast.BranchStmt); !ok || jump.Tok != token.BREAK || jump.Label != nil {
		return nil
	}
	for _, n := range s.Enclosing(stmt).Around {
		switch n.(type) {
		case *ast.SwitchStmt, *ast.TypeSwitchStmt:
			return s.Enclosing(n)
		case *ast.ForStmt, *ast.RangeStmt, *ast.SelectStmt:
			return nil
		}
	}
	return nil
}

// buildsResult reports whether a return builds a value beside its error, which may report the
// failure.
func buildsResult(ret *ast.ReturnStmt) bool {
	return slices.ContainsFunc(ret.Results[:len(ret.Results)-1], func(x ast.Expr) bool {
		if at, ok := x.(*ast.UnaryExpr); ok {
			x = at.X
		}
		lit, ok := x.(*ast.CompositeLit)
		return ok && len(lit.Elts) > 0
	})
}

// checkIntent declines if the code shows that it means to ignore the error of s.
func checkIntent(s *edit.Site, h *facts.Handling) []finding.Fix {
	name := s.CalleeName(s.Call)
	isBool := func(x ast.Expr) bool { return !edit.AllBlank(x) && ssax.IsBool(s.Info.TypeOf(x)) }
	switch {
	case hasComment(s, h, heuristic.IgnoredErrorComment.Matches):
		return fix.Decline("a comment says that the error is ignored on purpose", "if so, add `//deliverylint:ignore earlyack <reason>`")
	case h.Discards() && facts.EffectsOf(s.Package, s.Call)&(work|facts.Inserts|facts.Changes) == facts.WritesStore|facts.Inserts && s.ResultsOf(s.Call).Len() > 0:
		return fix.Decline("the error of "+name+" may be discarded because a conflict is expected", "")
	case h.Made != nil && slices.ContainsFunc(h.Made.Lhs, isBool):
		return fix.Decline(name+" also returns a bool, which may say whether to retry", "")
	case effectsOf(s).Any(facts.Settles):
		return fix.Decline(name+" may settle the message too", "settle each delivery in one place")
	case recordsHandled(s):
		return fix.Decline(name+" appears to record finished work, which a redelivery would repeat", "record it in the transaction of that work")
	}
	return nil
}

// isOptional reports whether the message counts as handled without the call at s. A fix that is
// about other calls leaves its failure alone.
func isOptional(s *edit.Site, h *facts.Handling) bool {
	return hasComment(s, h, heuristic.IgnoredErrorComment.Matches) || recordsHandled(s)
}

// hasComment reports whether a comment at the call or in its error branch matches.
func hasComment(s *edit.Site, h *facts.Handling, matches func(string) bool) bool {
	own := edit.SpanOf(h.Stmts())
	first, last := s.Fset.Position(own.Pos()).Line, s.Fset.Position(own.End()).Line
	return slices.ContainsFunc(s.Syntax.Comments, func(group *ast.CommentGroup) bool {
		text, line := group.Text(), s.Fset.Position(group.End()).Line
		isPlan := strings.HasPrefix(text, "TODO") || strings.HasPrefix(text, "FIXME")
		return first-1 <= line && line <= last && !isPlan && matches(text)
	})
}

// discussesRetries reports whether a comment at the call or at a later 2xx answer is about retries.
func discussesRetries(s *edit.Site, h *facts.Handling) bool {
	atAnswer := func(group *ast.CommentGroup) bool {
		text := group.Text()
		return s.Call.End() < group.Pos() && group.Pos() < s.Body().End() && heuristic.RetryComment.Matches(text) && strings.Contains(text, "20")
	}
	return hasComment(s, h, heuristic.RetryComment.Matches) || responder(s) != nil && slices.ContainsFunc(s.Syntax.Comments, atAnswer)
}

// recordsHandled reports whether s only writes to an inbox or a cache, after other work.
func recordsHandled(s *edit.Site) bool {
	_, written := facts.TablesOf(s.Package, s.Call)
	isRecord := facts.Describe(s.Package, s.Call).KeyValue || len(written) > 0 && !slices.ContainsFunc(written, func(table string) bool { return !heuristic.InboxTable.Matches(table) })
	isMark := strings.HasPrefix(strings.ToLower(heuristic.Unqualified(s.CalleeName(s.Call))), "mark")
	followsWork := slices.ContainsFunc(before(s), func(n ast.Node) bool { return facts.EffectsOf(s.Package, n).Any(work &^ facts.ReadsStore) })
	return (isRecord || isMark) && followsWork
}
