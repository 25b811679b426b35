package rewrite

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// A Failure is the way in which a function is to end when one of its calls fails.
type Failure struct {
	// Exit returns the statements that report the error err and leave.
	Exit func(err string) string
	// Except lists the errors that the code goes on handling as it does now.
	Except []facts.Sentinel
}

// FailWith makes a failure of the call at s, which the code drops, take an exit:
//
//	if err := save(o); err != nil {      if err := save(o); err != nil {
//		log.Print(err)               →       log.Print(err)
//		return nil                           return err
//	}                                    }
//
// It adds the check if there is none. It returns the exit that it has replaced, or nil. If it
// fails, it has made no edit.
func FailWith(e *edit.Edits, s *edit.Site, f Failure) (replaced ast.Stmt, err error) {
	h := facts.WideHandling(s)
	if !DropsError(s) {
		return nil, errors.New("the error of " + s.CalleeName(s.Call) + " is neither discarded nor only logged")
	}
	cleanup, err := skippedCleanup(s, h)
	if err := cmp.Or(checkUnsettled(s), checkResults(s, h), checkNameable(s, f.Except), err); err != nil {
		return nil, err
	}

	name := "err"
	if h.Err != nil {
		name = s.Source(h.Err)
	}
	var tests []string
	if h.Discards() || h.Widened {
		tests = append(tests, name+" != nil")
	}
	for _, v := range f.Except {
		tests = append(tests, "!"+e.Import("errors")+".Is("+name+", "+e.Qualified(s.Lookup(v.Split()))+")")
	}
	tail := successTail(s, h)
	exit := ""
	for _, stmt := range tail { // the new exit comes before these logs, and so repeats them
		if s.Tells(stmt) && s.MentionsError(edit.CallOf(stmt)) {
			exit += s.Unindented(stmt) + "\n"
		}
	}
	exit += cleanup + f.Exit(name)
	if tests != nil {
		exit = "if " + strings.Join(tests, " && ") + " " + edit.Braced(exit)
	}

	switch {
	case h.Discards():
		e.Replace(h.Stmt, "if "+errorAssignment(s)+";"+s.Indented(h.Stmt, strings.TrimPrefix(exit, "if")))
	case h.OnError == nil && tests == nil:
		e.Behind(h.If, s.Indented(h.If, " else "+edit.Braced(exit)))
	case h.OnError == nil:
		e.Behind(h.If, s.Indented(h.If, " else "+exit))
	case len(tail) == 0:
		e.Insert(h.OnError.Rbrace, 1, s.Indented(h.If, "\t"+strings.ReplaceAll(exit, "\n", "\n\t")+"\n"))
		if strings.TrimSpace(s.Line(h.OnError.Rbrace)) != "" {
			e.Insert(h.OnError.Rbrace, -1, "\n")
		}
	case tests != nil:
		e.Insert(withComment(s, tail).Pos(), -1, s.Indented(tail[0], exit+"\n"))
	default:
		e.Replace(withComment(s, tail), s.Indented(tail[0], exit))
		return edit.Final(tail), nil
	}
	return nil, nil
}

// DropsError reports whether the code around s has a form that [FailWith] rewrites: it discards the
// error, or its error branch only logs and reports a success.
func DropsError(s *edit.Site) bool {
	h := facts.WideHandling(s)
	switch {
	case h == nil, h.Return != nil:
		return false
	case h.Discards():
		return true
	case h.Distant: // other calls share the check, and their failures would take the exit too
		return false
	case h.OnError == nil && edit.IsExit(edit.Final(h.OnSuccess.List)): // the error branch is the code below
		return false
	}
	if err := s.Var(edit.Root(h.Err)); h.End() == nil && !s.IsOverwritten(err, h.If.End()) {
		return false // later code looks at the error
	}
	if h.OnError == nil {
		return true
	}
	reacts := func(stmt ast.Stmt) bool {
		if test, ok := stmt.(*ast.IfStmt); ok && test.Else == nil && edit.IsExit(edit.Final(test.Body.List)) {
			return false // it handles some errors, and leaves the others to the rest of the branch
		}
		return edit.CallOf(stmt) == nil || facts.EffectsOf(s.Package, stmt).Any(facts.Durable|facts.Settles) || usesResponder(s, stmt)
	}
	return !slices.ContainsFunc(h.OnError.List[:len(h.OnError.List)-len(successTail(s, h))], reacts)
}

// successTail returns the statements at the end of an error branch that treat the message as handled.
func successTail(s *edit.Site, h *facts.Handling) []ast.Stmt {
	if h.OnError == nil {
		return nil
	}
	start := len(h.OnError.List)
	for i, stmt := range slices.Backward(h.OnError.List) {
		if reportsSuccess(s, stmt) {
			start = i
		} else if !s.Tells(stmt) {
			break
		}
	}
	return h.OnError.List[start:]
}

// reportsSuccess reports whether stmt is an ack, a 2xx answer, or an exit without an error.
func reportsSuccess(s *edit.Site, stmt ast.Stmt) bool {
	if calls := facts.OuterCalls(s.File, stmt, facts.Settles); len(calls) > 0 {
		h := facts.HandlingOf(calls[0])
		return h != nil && h.Stmt == stmt && facts.LibraryAck(calls[0]) != nil
	}
	switch stmt := stmt.(type) {
	case *ast.BranchStmt:
		return stmt.Tok == token.CONTINUE && stmt.Label == nil || switchLeftBy(s, stmt) != nil
	case *ast.ReturnStmt:
		if len(stmt.Results) == 0 {
			return s.Results().Len() == 0
		}
		if edit.EndsInError(s.Results()) && s.Info.Types[edit.Final(stmt.Results)].IsNil() {
			// A value beside the error may report the failure.
			return !edit.Contains(stmt, func(lit *ast.CompositeLit) bool { return len(lit.Elts) > 0 })
		}
	case *ast.ExprStmt, *ast.AssignStmt:
	default:
		return false
	}
	refuses := edit.Contains(stmt, func(call *ast.CallExpr) bool { return facts.Describe(s.Package, call).Refuses })
	responds := edit.Contains(stmt, func(call *ast.CallExpr) bool { return facts.Describe(s.Package, call).Responds })
	return usesResponder(s, stmt) && !refuses && (responds || facts.AnswersSuccess(s.File, stmt))
}

// Responder returns the parameter through which the function of s answers a request, or nil.
func Responder(s *edit.Site) *types.Var {
	for v := range s.Signature().Params().Variables() {
		if ssax.IsResponder(v.Type()) && s.Object(v.Name(), s.Call.Pos()) == v {
			return v
		}
	}
	return nil
}

// usesResponder reports whether stmt uses the [Responder] of s, other than to log. A new exit may replace or
// skip such a statement, so the other writers that [facts.MayAnswer] suspects must not count.
func usesResponder(s *edit.Site, stmt ast.Stmt) bool {
	w := Responder(s)
	return w != nil && !s.Tells(stmt) && s.UsedBehind(stmt, w, stmt.Pos())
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

// checkUnsettled fails if the message is answered or settled before the new exit could do so.
func checkUnsettled(s *edit.Site) error {
	settles := func(stmt ast.Stmt) bool { return !edit.IsExit(stmt) && reportsSuccess(s, stmt) }
	if slices.ContainsFunc(s.Ahead(), settles) || facts.EffectsOf(s.Package, s.Call).Any(facts.Settles) {
		return errors.New("the message may be acknowledged before " + s.CalleeName(s.Call) + " returns")
	}
	return nil
}

// checkResults fails if the other results of the call may matter after a failure.
func checkResults(s *edit.Site, h *facts.Handling) error {
	isBool := func(x ast.Expr) bool { return !edit.AllBlank(x) && ssax.IsBool(s.Info.TypeOf(x)) }
	switch {
	case h.Made != nil && slices.ContainsFunc(h.Made.Lhs, isBool):
		return errors.New(s.CalleeName(s.Call) + " also returns a bool, which may say whether to retry")
	case h.Discards() && h.Made != nil && !edit.AllBlank(h.Made.Lhs...): // row, _ := find()
		return errors.New("the code goes on with the result of " + s.CalleeName(s.Call) + " whether or not it fails")
	}
	return nil
}

// checkNameable fails unless the package of s can refer to the variables.
func checkNameable(s *edit.Site, list []facts.Sentinel) error {
	for _, v := range list {
		if obj := s.Lookup(v.Split()); obj == nil || !obj.Exported() && obj.Pkg() != s.Types {
			return errors.New(string(v) + " must not be retried, and this package cannot refer to it")
		}
	}
	return nil
}

// errorAssignment returns a statement that makes the call and declares err.
func errorAssignment(s *edit.Site) string {
	if facts.IsGormResult(s) {
		return "err := " + s.Source(s.Call) + ".Error"
	}
	return strings.Repeat("_, ", max(s.ResultsOf(s.Call).Len()-1, 0)) + "err := " + s.Source(s.Call)
}

// skippedCleanup returns the calls that the new exit must repeat, such as one that releases a lock.
// It fails if the exit would skip any other statement that may matter.
func skippedCleanup(s *edit.Site, h *facts.Handling) (text string, err error) {
	from := s
	if choice := switchLeftBy(s, h.End()); choice != nil {
		from = choice
	} else if h.End() != nil { // a failure leaves already
		return "", nil
	}
	for _, stmt := range from.Behind() {
		switch {
		case stmt.Pos() < edit.Final(h.Stmts()).End():
		case edit.IsCleanup(stmt) && s.Sees(edit.CallOf(stmt).Fun, s.Call.Pos()):
			text += s.Source(stmt) + "\n"
		case edit.Contains(stmt, func(part ast.Stmt) bool { return mayMatter(s, part) }):
			return "", fmt.Errorf("leaving after %s would skip line %d", s.CalleeName(s.Call), s.Fset.Position(stmt.Pos()).Line)
		case edit.IsExit(stmt):
			return text, nil
		}
	}
	return text, nil
}

// mayMatter reports whether stmt may do more than log, answer or settle. It does not look into blocks.
func mayMatter(s *edit.Site, stmt ast.Stmt) bool {
	effects := facts.EffectsOf(s.Package, stmt)
	switch {
	case effects.Any(facts.Durable | facts.Transacts):
		return true
	case effects.Any(facts.Settles), s.Tells(stmt), usesResponder(s, stmt):
		return false
	}
	switch stmt := stmt.(type) {
	case *ast.AssignStmt:
		return stmt.Tok != token.DEFINE
	case *ast.ExprStmt, *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt:
		return true
	}
	return false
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
