package earlyackfix

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// This file follows a new error from a function up to its handlers.

// checkRetried declines unless a failure that the function of s reports leads to a delayed
// redelivery on every path from a handler, which repeats nothing harmful and skips no work.
func checkRetried(s *fix.Site, seen map[ast.Node]bool) []finding.Fix {
	if seen[s.Call] {
		return nil
	}
	seen[s.Call] = true
	if declined := checkEarlierWork(s); declined != nil {
		return declined
	}
	callers, exclusive := s.HandlerCalls()
	switch {
	case !exclusive:
		return declineUnreached()
	case len(callers) == 0 && s.Callers().BackOff(): // the function is the handler
		return nil
	case len(callers) == 0, !hasErrorResult(s):
		return declineUnreached()
	}
	for _, caller := range callers {
		if declined := checkCaller(caller, seen); declined != nil {
			return declined
		}
	}
	return nil
}

// checkCaller is like checkRetried for a call that will get the new error.
func checkCaller(s *fix.Site, seen map[ast.Node]bool) []finding.Fix {
	const work = fix.WritesStore | fix.Publishes | fix.CallsOut
	_, isReturned := s.Around[1].(*ast.ReturnStmt)
	_, _, _, check := s.Checked()
	hasWork := func(stmt ast.Stmt) bool { return (check == nil || stmt != check.If) && s.EffectsOf(stmt).Any(work) }
	switch {
	case s.EffectsOf(s.Call).Any(fix.Transacts) && takesFunc(s):
		return fix.Decline("the error would roll back the transaction of "+s.CalleeName(s.Call), "")
	case isReturned:
		return checkRetried(s, seen)
	case check == nil || check.End == nil:
		return declineUnreached()
	case slices.ContainsFunc(s.Behind(), hasWork), s.EffectsOf(check.If.Body).Any(work), len(s.Callers().InLoops) > 0:
		return declineRest(s)
	case delaysRedelivery(s, check.If.Body):
		return checkEarlierWork(s)
	case returnsError(s, check), answersFailure(s, check.If.Body):
		return checkRetried(s, seen)
	}
	return declineUnreached()
}

func takesFunc(s *fix.Site) bool {
	return slices.ContainsFunc(s.Call.Args, func(arg ast.Expr) bool {
		_, ok := s.Info.TypeOf(arg).Underlying().(*types.Signature)
		return ok
	})
}

// returnsError reports whether a check returns the error that it tests, or one that wraps only that.
func returnsError(s *fix.Site, check *fix.Check) bool {
	ret, ok := check.End.(*ast.ReturnStmt)
	if !ok || !hasErrorResult(s) {
		return false
	}
	errors := 0 // another one, such as asynq.SkipRetry, may end the retries
	for id := range fix.All[*ast.Ident](fix.Final(ret.Results)) {
		if fix.IsError(s.Info.TypeOf(id)) {
			errors++
		}
	}
	return errors == 1 && fix.Mentions(ret, check.Err.Name)
}

// delaysRedelivery reports whether a block returns the message to the broker with a delay.
func delaysRedelivery(s *fix.Site, block *ast.BlockStmt) bool {
	return fix.Contains(block, func(call *ast.CallExpr) bool {
		return s.Describe(call).Kind == catalog.Requeue && strings.HasSuffix(s.CalleeName(call), "WithDelay")
	})
}

// answersFailure reports whether a block answers a request with a constant status of 500 or more.
func answersFailure(s *fix.Site, block *ast.BlockStmt) bool {
	isServerError := func(arg ast.Expr) bool {
		status := s.Info.Types[arg].Value
		return status != nil && status.Kind() == constant.Int && constant.Compare(status, token.GEQ, constant.MakeInt64(500))
	}
	return fix.Contains(block, func(call *ast.CallExpr) bool {
		return s.Describe(call).Responds && slices.ContainsFunc(call.Args, isServerError)
	})
}

// checkEarlierWork declines if the code that may run before s in its function must not run
// again, or has already answered or settled the message.
func checkEarlierWork(s *fix.Site) []finding.Fix {
	for _, earlier := range before(s) {
		if s.EffectsOf(earlier).Any(fix.Accumulates | fix.Publishes | fix.CallsOut) {
			return fix.Decline("a redelivery would repeat the work before "+s.CalleeName(s.Call), "")
		}
		if call := fix.CallOf(earlier); call != nil && (s.Describe(call).Responds || s.EffectsOf(call).Any(fix.Settles)) {
			return fix.Decline("the message is acknowledged before "+s.CalleeName(s.Call), "")
		}
	}
	return nil
}

// before returns the code that may run before s in its function. It leaves out the other
// branches of the statements around s.
func before(s *fix.Site) (code []ast.Node) {
	for i := 1; i < len(s.Around) && s.Around[i] != s.Function(); i++ {
		switch n := s.Around[i].(type) {
		case *ast.IfStmt:
			code = append(code, fix.Span{From: n.Pos(), To: min(n.Body.Pos(), s.Call.Pos())})
		case *ast.SwitchStmt:
			code = append(code, fix.Span{From: n.Pos(), To: min(n.Body.Pos(), s.Call.Pos())})
		}
		for _, stmt := range fix.Statements(s.Around[i]) {
			_, isCase := stmt.(*ast.CaseClause)
			if stmt.End() <= s.Call.Pos() && (!isCase || fallsThrough(stmt)) {
				code = append(code, stmt)
			}
		}
	}
	return code
}

func fallsThrough(clause ast.Stmt) bool {
	return slices.ContainsFunc(fix.Statements(clause), func(s ast.Stmt) bool {
		jump, ok := s.(*ast.BranchStmt)
		return ok && jump.Tok == token.FALLTHROUGH
	})
}
