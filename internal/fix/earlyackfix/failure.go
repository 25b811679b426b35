package earlyackfix

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// fixFailure has the broker redeliver a message whose effect failed.
func fixFailure(p *fix.Package, f *finding.Finding) []finding.Fix {
	effect := p.Site(f.Flow[0].Pos)
	if effect == nil { // the position is that of the last method of a chain, as with gorm
		return fixDropped(p.CallAt(f.Flow[0].Pos))
	}
	c, name := effect.FailureWithCleanup(), effect.CalleeName(effect.Call)
	ack := p.Site(f.Flow[1].Pos)
	switch {
	case c == nil && discarding(effect) != nil:
		return fixDropped(effect)
	case c == nil:
		return declineCheck(effect)
	case ack != nil && slices.ContainsFunc(catalog.RejectMethods(), func(method string) bool { return fix.Mentions(ack.Call.Fun, method) }):
		return fix.Decline("the message is being rejected already, so the retry policy is the caller's", "reject it only if "+name+" succeeds")
	case recordsHandled(effect):
		return fix.Decline(name+" appears to record finished work, which a redelivery would repeat", "record it in the transaction of that work")
	case alsoReturnsBool(effect, c):
		return fix.Decline(name+" also returns a bool, which may say whether to retry", "")
	case ignoredOnPurpose(effect, c):
		return fix.Decline("a comment says that the error is ignored on purpose", "if so, add `//deliverylint:ignore earlyack <reason>`")
	case maySettle(effect):
		return fix.Decline(name+" takes the delivery and may settle it", "settle each delivery in one place")
	}
	if declined := checkRepeatable(effect.EffectsOf(effect.Call)); declined != nil {
		return declined
	}
	switch backsOff := effect.Callers().BackOff(); {
	case backsOff && hasErrorResult(effect):
		return fixResult(effect, c)
	case backsOff:
		return fixDropped(effect)
	}
	if ack != nil && ack.Function() != effect.Function() && hasErrorResult(effect) {
		if fixes := fix.Offered(fixDropped(effect)); fixes != nil {
			return fixes
		}
		return fix.Decline("a caller settles the message, and may not delay or limit its retries", "")
	}
	r, d := newRewrite(effect), delivery{}
	cleanup, canLeave := "", false
	if ack != nil && ack.Function() == effect.Function() {
		d = deliveryOf(ack)
		cleanup, canLeave = skippedCleanup(effect, ack, c)
		canLeave = canLeave || d.client == sqsClient && collectsAcks(effect, ack, c)
		canLeave = canLeave && !defersAck(effect)
	}
	if declined := d.checkRedelivery(effect, canLeave); declined != nil {
		return declined
	}
	r.leave(effect, c.Check, cleanup+r.redeliver(d))
	return r.offer("have the message redelivered when it could not be handled")
}

func declineCheck(s *fix.Site) []finding.Fix {
	return fix.Decline("the error of "+s.CalleeName(s.Call)+" is not handled by a simple check that only logs it", "")
}

// fixResult returns the error to a library that redelivers with backoff.
func fixResult(s *fix.Site, c *fix.Failure) []finding.Fix {
	r := newRewrite(s)
	switch ret, _ := c.End.(*ast.ReturnStmt); {
	case callerDropsError(s):
		return declineUnreached()
	case slices.ContainsFunc(s.Syntax.Comments, func(g *ast.CommentGroup) bool {
		return fix.Encloses(fix.Span{From: c.If.Body.List[0].Pos(), To: c.If.Body.Rbrace}, g)
	}):
		return fix.Decline("a comment explains how the error is handled", "")
	case ret != nil && s.Info.Types[fix.Final(ret.Results)].IsNil() && !buildsResult(ret):
		r.Replace(fix.Final(ret.Results), c.Err.Name)
	case c.End == nil && s.ReturnsError() && s.Innermost() == s.Function() && !hasWorkAfter(s, c.If):
		r.InsertAfter(fix.Final(c.If.Body.List), "return "+c.Err.Name)
	default:
		return declineRest(s)
	}
	r.assume("every error of " + s.CalleeName(s.Call) + " is worth a retry; none reports an expected outcome")
	return r.offer("return the error, so that the message is delivered again")
}

// skippedCleanup returns the calls between the check and the end of its block that
// end a span or release a lock. It reports false unless the rest of the block holds
// only such calls, logging and the ack, so that the check can leave early.
func skippedCleanup(effect, ack *fix.Site, c *fix.Failure) (text string, ok bool) {
	list, i := ack.Block()
	if c.End != nil || len(c.Cleanup) > 0 || list == nil || list[0] != c.List[0] || i <= c.At || effect.EffectsOf(fix.Span{From: c.If.End(), To: effect.Innermost().End()}) != fix.Settles {
		return "", false
	}
	for j := c.At + 1; j < len(list); j++ {
		s := list[j]
		_, ret := s.(*ast.ReturnStmt)
		check := ack.CheckAt(list, j)
		switch {
		case j == i || ret || effect.Tells(s) || check != nil && check.Call == ack.Call:
		case fix.IsCleanup(s):
			text += effect.Source(s) + "\n"
		default:
			return "", false
		}
	}
	return text, true
}

// collectsAcks reports whether the rest of the iteration only logs and appends the
// message to a batch that is acked after the loop.
func collectsAcks(effect, ack *fix.Site, c *fix.Failure) bool {
	if c.End != nil || ack.Call.Pos() < effect.Innermost().End() {
		return false
	}
	rest := slices.DeleteFunc(slices.Clone(c.List[c.At+1:]), effect.Tells)
	if len(rest) != 1 {
		return false
	}
	assign, ok := rest[0].(*ast.AssignStmt)
	return ok && strings.HasPrefix(effect.Source(assign.Rhs[0]), "append(") && fix.Mentions(ack.Call, effect.Source(assign.Lhs[0]))
}

func defersAck(s *fix.Site) bool {
	return fix.Contains(s.Body(), func(d *ast.DeferStmt) bool { return s.EffectsOf(d).Any(fix.Settles) })
}

// recordsHandled reports whether the name of the effect suggests that it records finished
// work, which a redelivery would repeat.
func recordsHandled(s *fix.Site) bool {
	sel, ok := ast.Unparen(s.Call.Fun).(*ast.SelectorExpr)
	return ok && (strings.HasPrefix(sel.Sel.Name, "Mark") || strings.HasPrefix(sel.Sel.Name, "mark"))
}

// callerDropsError reports whether a caller in the package only logs the error of the
// enclosing function.
func callerDropsError(s *fix.Site) bool {
	decl, ok := s.Function().(*ast.FuncDecl)
	if !ok {
		return false
	}
	for id, obj := range s.Info.Uses {
		if obj != s.Info.Defs[decl.Name] {
			continue
		}
		at := s.Package.At(s.Fset.Position(id.Pos()))
		if at == nil {
			continue
		}
		for i, n := range at.Around {
			if call, ok := n.(*ast.CallExpr); ok {
				caller := fix.Site{File: at.File, Call: call, Around: at.Around[i:]}
				if c := caller.Failure(); c != nil && !c.Returns() {
					return true
				}
				break
			}
		}
	}
	return false
}

// maySettle reports whether an argument of the effect has an ack method, unless the callee
// only reads its fields. A franz-go record is exempt: it is acked on its own only in share
// groups, which commit no offsets.
func maySettle(s *fix.Site) bool {
	for i, arg := range s.Call.Args {
		t := s.Info.TypeOf(arg)
		if fix.TypeName(t) == "github.com/twmb/franz-go/pkg/kgo.Record" {
			continue
		}
		acks := slices.ContainsFunc(ackMethods(), func(name string) bool { return ssax.HasMember(t, name) })
		if acks && !takesFields(s.Package, s.Call, i, depth) {
			return true
		}
	}
	return false
}

func hasErrorResult(s *fix.Site) bool {
	r := s.Results()
	return fix.EndsInError(r) && r.At(0).Name() == ""
}

// hasWorkAfter reports whether the check is followed by more than logging and a successful
// return.
func hasWorkAfter(s *fix.Site, check *ast.IfStmt) bool {
	return slices.ContainsFunc(s.Behind(), func(stmt ast.Stmt) bool {
		if ret, ok := stmt.(*ast.ReturnStmt); ok {
			return !returnsNil(s, ret)
		}
		return stmt != check && !s.Tells(stmt)
	})
}
