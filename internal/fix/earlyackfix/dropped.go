package earlyackfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// fixDropped reports the failure of a write whose error is discarded or only logged, if the
// existing code then has the message delivered again after a delay. The write must be the last
// effect of the delivery, and those before it must be harmless to repeat.
func fixDropped(s *fix.Site) []finding.Fix {
	if s == nil {
		return nil
	}
	name, effects := s.CalleeName(s.Call), s.EffectsOf(s.Call)
	discard, check := discarding(s), s.Failure()
	switch {
	case discard == nil && check == nil:
		return declineCheck(s)
	case !effects.Any(fix.WritesStore):
		return fix.Decline(name+" is not a write, so its error may be an expected outcome", "")
	case discard != nil && mayInsert(s):
		return fix.Decline("the error of "+name+" may be discarded because a conflict is expected", "")
	case recordsHandled(s):
		return fix.Decline(name+" appears to record finished work, which a redelivery would repeat", "record it in the transaction of that work")
	case isExcused(s, check):
		return fix.Decline("a comment says that the error is ignored on purpose", "if so, add `//deliverylint:ignore earlyack <reason>`")
	case check != nil && alsoReturnsBool(s, check):
		return fix.Decline(name+" also returns a bool, which may say whether to retry", "")
	case s.Callers().Others:
		return fix.Decline("code that handles no message calls the function too, and would get a new error", "")
	}
	if declined := checkRepeatable(effects); declined != nil {
		return declined
	}
	if declined := checkRetried(s, map[ast.Node]bool{}); declined != nil {
		return declined
	}
	r := newRewrite(s)
	var declined []finding.Fix
	if discard != nil {
		declined = r.checkDiscarded(s, discard)
	} else {
		declined = r.endCheck(s, check)
	}
	if declined != nil {
		return declined
	}
	r.assume("every error of " + name + " is worth a retry; none reports an expected outcome")
	if responder(s) != nil {
		r.assume("the sender repeats a request that is answered with status 500")
	}
	return r.offer("report the failure, so that the message is delivered again")
}

func declineUnreached() []finding.Fix {
	return fix.Decline("an error returned here would not have the message delivered again after a delay", "")
}

// mayInsert reports whether a write may add a row, and so meet a duplicate key.
func mayInsert(s *fix.Site) bool {
	own := s.Describe(s.Call).Statements
	changesRows := len(own) > 0 && !slices.ContainsFunc(own, func(stmt fix.Statement) bool { return !stmt.Locks })
	return !changesRows && s.EffectsOf(s.Call).Any(fix.Accumulates)
}

// discarding returns the statement of a call that discards all its results, among them an
// error, or nil.
func discarding(s *fix.Site) ast.Stmt {
	list, i := s.Block()
	if list == nil || list[i] != s.Around[1] || !fix.EndsInError(s.ResultsOf(s.Call)) && !isGormResult(s) {
		return nil
	}
	switch stmt := list[i].(type) {
	case *ast.ExprStmt:
		return stmt
	case *ast.AssignStmt:
		if len(stmt.Rhs) == 1 && fix.AllBlank(stmt.Lhs...) {
			return stmt
		}
	}
	return nil
}

// isGormResult reports whether the call has its error in the field Error of its result.
func isGormResult(s *fix.Site) bool { return fix.TypeName(s.Info.TypeOf(s.Call)) == "gorm.io/gorm.DB" }

// isExcused reports whether a comment at the call or in its check, which may be nil, says that
// the error does not matter. Any comment in the check counts, and a later one about retries.
func isExcused(s *fix.Site, check *fix.Failure) bool {
	first, last := s.Fset.Position(s.Call.Pos()).Line, s.Fset.Position(s.Call.End()).Line
	return slices.ContainsFunc(s.Syntax.Comments, func(group *ast.CommentGroup) bool {
		switch line := s.Fset.Position(group.End()).Line; {
		case line < first-1, group.Pos() > s.Body().End():
			return false
		case line <= last:
			return heuristic.IgnoredErrorComment.Matches(group.Text()) || heuristic.RetryComment.Matches(group.Text())
		case check != nil && fix.Encloses(check.If, group):
			return true
		}
		return heuristic.RetryComment.Matches(group.Text())
	})
}

// checkDiscarded replaces a statement that discards the error of s by a check of it.
func (r *rewrite) checkDiscarded(s *fix.Site, stmt ast.Stmt) []finding.Fix {
	if !endsDelivery(s, stmt) {
		return declineRest(s)
	}
	exit := r.failing(s, "err")
	if exit == "" {
		return declineUnreached()
	}
	field := ""
	if isGormResult(s) {
		field = ".Error"
	}
	r.Between(stmt.Pos(), s.Call.Pos(), "if "+strings.Repeat("_, ", s.ResultsOf(s.Call).Len()-1)+"err := ")
	r.Behind(s.Call, field+"; err != nil "+strings.ReplaceAll(fix.Braced(exit), "\n", "\n"+s.Line(stmt.Pos())))
	return nil
}

// endCheck makes an error check that only logs report the failure.
func (r *rewrite) endCheck(s *fix.Site, check *fix.Failure) []finding.Fix {
	ret, _ := check.End.(*ast.ReturnStmt)
	exit := r.failing(s, check.Err.Name)
	switch {
	case exit == "":
		return declineUnreached()
	case !endsDelivery(s, check.If), check.End != nil && (ret == nil || !returnsNil(s, ret)):
		return declineRest(s)
	case ret != nil:
		r.Replace(ret, strings.ReplaceAll(exit, "\n", "\n"+s.Line(ret.Pos())))
	default:
		r.InsertAfter(fix.Final(check.If.Body.List), exit)
	}
	return nil
}

// failing returns the statements with which the function of s reports the error err, or "".
func (r *rewrite) failing(s *fix.Site, err string) string {
	switch w := responder(s); {
	case s.ReturnsError():
		return "return " + err
	case w == nil:
		return ""
	case fix.TypeName(w.Type()) == "net/http.ResponseWriter":
		return w.Name() + ".WriteHeader(" + r.Import("net/http") + ".StatusInternalServerError)\nreturn"
	default:
		return w.Name() + ".AbortWithStatus(" + r.Import("net/http") + ".StatusInternalServerError)\nreturn"
	}
}

// responder returns the parameter through which the function of s answers a request, if that
// function has no results. Otherwise it returns nil.
func responder(s *fix.Site) *types.Var {
	if s.Results().Len() > 0 {
		return nil
	}
	for v := range s.Signature().Params().Variables() {
		isResponse := fix.TypeName(v.Type()) == "net/http.ResponseWriter" || fix.TypeName(v.Type()) == "github.com/gin-gonic/gin.Context"
		if isResponse && s.Object(v.Name(), s.Call.Pos()) == v {
			return v
		}
	}
	return nil
}

// endsDelivery reports whether the statement of s, or its check, is followed in its function only
// by logging and a report of success. Leaving there then skips no work and no cleanup.
func endsDelivery(s *fix.Site, last ast.Stmt) bool {
	w := responder(s)
	return s.Innermost() == s.Function() && !slices.ContainsFunc(s.Behind(), func(stmt ast.Stmt) bool {
		if ret, ok := stmt.(*ast.ReturnStmt); ok {
			return !returnsNil(s, ret)
		}
		call, isCall := stmt.(*ast.ExprStmt)
		answers := isCall && w != nil && fix.Mentions(call, w.Name()) && s.EffectsOf(call) == 0
		return stmt != last && !s.Tells(stmt) && !answers
	})
}
