package earlyack

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// maxFailures is how often a retry loop lets a call fail while its server is reachable.
const maxFailures = 3

// retry replaces a call and its error check by a loop. The loop waits for as long as
// the server cannot be reached, which no message can cause. After maxFailures other
// errors it runs giveUp and leaves as the check did, so a poison message has the
// same fate as before. A check that falls through ends the iteration if giveUp is set.
// If the context is canceled, it runs release and returns.
//
// If retry declines, it has made no edits.
func (r *rewrite) retry(s *fix.Site, giveUp, release string) []finding.Fix {
	c := s.FailureThatEnds()
	if declined := checkRetry(s, c); declined != nil {
		return declined
	}
	ctx, ok := retryContext(s)
	if !ok {
		return fix.Decline("the context of "+s.CalleeName(s.Call)+" has a deadline, which would expire during the retries", "create that context inside the called function")
	}
	stop, ok := returnOnCancel(s, ctx)
	if !ok {
		return fix.Decline("the function's results for a canceled retry are unknown", "return only an error from it")
	}
	exit := "break"
	switch {
	case c.Continues(), c.End == nil && giveUp != "" && s.Innermost() != s.Function():
		exit = "continue " + r.label(s)
	case c.End != nil:
		exit = s.Unindented(c.End)
	default:
		giveUp = "" // The code after the check settles the message.
	}
	cleanup, err, time := s.Unindented(c.Ends...), c.Err.Name, r.Import("time")
	errors, sleep := r.Import("errors"), time+".Sleep("+time+".Second)"
	steps := []string{logsOf(s, c)}
	permanent := "return !" + errors + `.As(err, &op) || op.Op != "dial"`
	if ctx != "" {
		if release != "" && s.Innermost() == s.Function() {
			release = sleep + "\n" + release // The caller may keep receiving.
		}
		// Only cancellation stops the handling. A caller's deadline counts as a failure,
		// because the message itself may be what exceeds it.
		steps = append(steps, fmt.Sprintf("if %s.Is(%s.Err(), %s.Canceled) %s", errors, ctx, r.Import("context"), fix.Braced(cleanup, release, stop)))
		permanent += " || " + ctx + ".Err() != nil"
	}
	onError := strings.TrimSpace(strings.Join(append(steps,
		"// Wait out an outage, but give up on a message that keeps failing.",
		"mayBePermanent := func(err error) bool "+fix.Braced("var op *"+r.Import("net")+".OpError", permanent),
		"if mayBePermanent("+err+") "+fix.Braced(
			fmt.Sprintf("if failures++; failures == %d %s", maxFailures, fix.Braced(cleanup, giveUp, exit))),
		sleep,
	), "\n"))

	start := min(c.Made.Pos(), c.If.Pos())
	space := s.Line(start)
	call := strings.ReplaceAll(s.Source(c.Made), "\n"+space, "\n")
	var loop string
	if resultsUsedLater(s, c) {
		loop = call + "\nfor failures := 0; " + err + " != nil; " + fix.Braced(onError, strings.Replace(call, " := ", " = ", 1))
	} else {
		onSuccess := ""
		if block, ok := c.If.Else.(*ast.BlockStmt); ok {
			onSuccess = s.Unindented(block.List...)
		}
		loop = "for failures := 0; ; " + fix.Braced(call, "if "+err+" == nil "+fix.Braced(onSuccess, "break"), onError)
	}
	var comments []string
	for _, group := range s.Syntax.Comments {
		if fix.Encloses(fix.Span{From: c.Made.End(), To: c.If.End()}, group) {
			for _, comment := range group.List {
				comments = append(comments, comment.Text)
			}
		}
	}
	r.Replace(fix.Span{From: start, To: c.If.End()}, strings.ReplaceAll(strings.Join(append(comments, loop), "\n"), "\n", "\n"+space))
	r.assume(fmt.Sprintf("a message may be dropped after %d failures a second apart, not counting failures to connect", maxFailures))
	return nil
}

// checkRetry declines if the call cannot be repeated in place.
func checkRetry(s *fix.Site, c *fix.Failure) []finding.Fix {
	name := s.CalleeName(s.Call)
	switch {
	case c == nil:
		return declineCheck(s)
	case inTx(s):
		return fix.Decline(name+" is part of a transaction and cannot be retried alone", "move the whole transaction into a function that returns an error")
	case isLibraryRunner(s):
		return fix.Decline(name+" runs the work under its own policy and may hide the cause of an error", nextDeadLetter)
	case s.EffectsOf(s.Call).Any(fix.CallsOut):
		return fix.Decline(name+" calls another service, and its permanent errors cannot be told from an outage", nextDeadLetter)
	case c.End != nil && !c.Returns() && !c.Continues():
		return fix.Decline("the error check of "+name+" ends with a break or a jump to a label", "end it with continue or return")
	case fix.Mentions(c.If, "failures") || fix.Mentions(c.Made, "failures"):
		return fix.Decline("the retry counter would shadow the variable failures", "rename that variable")
	}
	for n := range ast.Preorder(s.Call) {
		if lit, ok := n.(*ast.BasicLit); ok && strings.Contains(lit.Value, "\n") {
			return fix.Decline("indenting the call would change a multi-line string", "move the string into a constant")
		}
	}
	return checkRepeatable(s.EffectsOf(s.Call))
}

// isLibraryRunner reports whether the call hands a library a function that takes at most
// a context, as retry helpers and circuit breakers do.
func isLibraryRunner(s *fix.Site) bool {
	callee := typeutil.Callee(s.Info, s.Call)
	return callee != nil && !s.Module.Declares(callee) && slices.ContainsFunc(s.Call.Args, func(arg ast.Expr) bool {
		sig, ok := s.Info.TypeOf(arg).Underlying().(*types.Signature)
		return ok && (sig.Params().Len() == 0 || sig.Params().Len() == 1 && fix.IsContext(sig.Params().At(0).Type()))
	})
}

// logsOf returns the statements of a check that report the error.
func logsOf(s *fix.Site, c *fix.Failure) string {
	return s.Unindented(slices.DeleteFunc(slices.Clone(c.If.Body.List), func(stmt ast.Stmt) bool {
		return stmt == c.End || slices.Contains(c.Ends, stmt)
	})...)
}

// label returns the label of the loop around the site, adding one if necessary.
func (r *rewrite) label(s *fix.Site) string {
	loop := s.Innermost()
	if labeled, ok := s.Around[slices.Index(s.Around, loop)+1].(*ast.LabeledStmt); ok {
		return labeled.Label.Name
	}
	const name = "nextMessage"
	if r.labeled != loop {
		r.labeled = loop
		// A label is indented one tab less than its statement.
		r.Between(loop.Pos()-1, loop.Pos(), name+":\n"+s.Line(loop.Pos()))
	}
	return name
}

// resultsUsedLater reports whether a variable that the call declares is used after
// the check.
func resultsUsedLater(s *fix.Site, c *fix.Failure) bool {
	return c.Made.Tok == token.DEFINE && slices.ContainsFunc(c.Made.Lhs, func(x ast.Expr) bool {
		id, ok := x.(*ast.Ident)
		return ok && id.Name != "_" && s.UsedBehind(s.Body(), s.Info.ObjectOf(id), c.If.End())
	})
}

// retryContext returns the context that ends the retries, or "" if there is none. It
// reports false if the function gives the call's context a deadline.
func retryContext(s *fix.Site) (string, bool) {
	ctx := ""
	for _, arg := range s.Call.Args {
		if !fix.IsContext(s.Info.TypeOf(arg)) {
			continue
		}
		if id, ok := arg.(*ast.Ident); ok && hasDeadline(s, s.Info.ObjectOf(id)) {
			return "", false
		}
		if call, ok := arg.(*ast.CallExpr); ok {
			if getter, _ := s.Method(call); getter == nil || len(call.Args) > 0 {
				continue
			}
		}
		ctx = s.Source(arg)
	}
	for _, v := range s.Vars(s.Call.Pos()) {
		switch {
		case isNamed(v.Type(), "github.com/IBM/sarama", "ConsumerGroupSession"), isNamed(v.Type(), "github.com/Shopify/sarama", "ConsumerGroupSession"):
			return v.Name() + ".Context()", true // A rebalance waits for ConsumeClaim to return.
		case ctx == "" && fix.IsContext(v.Type()) && !hasDeadline(s, v):
			ctx = v.Name()
		}
	}
	return ctx, true
}

func hasDeadline(s *fix.Site, ctx types.Object) bool {
	for n := range ast.Preorder(s.Syntax) {
		assign, ok := n.(*ast.AssignStmt)
		if !ok {
			continue
		}
		if id, ok := assign.Lhs[0].(*ast.Ident); ok && s.Info.ObjectOf(id) == ctx && (fix.Mentions(assign, "WithTimeout") || fix.Mentions(assign, "WithDeadline")) {
			return true
		}
	}
	return false
}

// returnOnCancel returns the statement that leaves the function when ctx is done.
func returnOnCancel(s *fix.Site, ctx string) (string, bool) {
	body := s.Body().List
	switch {
	case ctx == "" || s.Results().Len() == 0:
		return "return", true
	case s.ReturnsError():
		return "return " + ctx + ".Err()", true
	case s.ReturnsBool() && s.Source(body[len(body)-1]) == "return true":
		return "return false", true
	}
	return "", false
}

// inTx reports whether the effect belongs to a transaction, which has failed with it.
func inTx(s *fix.Site) bool {
	in := false
	ast.Inspect(s.Call, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.Ident:
			name := strings.ToLower(n.Name)
			in = in || name == "commit" || strings.HasSuffix(name, "tx") && !strings.HasSuffix(name, "ctx") || strings.HasSuffix(name, "ession")
			if v, ok := s.Info.Uses[n].(*types.Var); ok && !in {
				in = isTx(v.Type())
			}
		}
		return !in
	})
	return in
}

func isTx(t types.Type) bool {
	n := fix.NameOf(t)
	return n != nil && (strings.HasSuffix(n.Name(), "Tx") || strings.HasSuffix(n.Name(), "Transaction"))
}
