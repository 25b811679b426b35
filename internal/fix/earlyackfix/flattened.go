package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/version"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// This file makes functions pass on the error of a store, so that isTemporary can see it.

// maxFlattenings is the number of returns that a fix changes for that.
const maxFlattenings = 3

// A flattening is a return that hides the error of a failed call.
type flattening struct {
	fn     *edit.Func
	failed *facts.Handling
	ret    *ast.ReturnStmt
}

var formatVerb = regexp.MustCompile(`%[^a-zA-Z%]*[a-zA-Z%]`)

// textVerb returns the verb with which result, a call of fmt.Errorf, prints the error of h without
// wrapping it. The span is empty if that verb was not found, and nil if the error is not printed so.
func textVerb(fn *edit.Func, h *facts.Handling, result ast.Expr) *edit.Span {
	call, ok := result.(*ast.CallExpr)
	if !ok || fn.CalleeName(call) != "fmt.Errorf" {
		return nil
	}
	format := fn.Source(call.Args[0])
	verbs := slices.DeleteFunc(formatVerb.FindAllStringIndex(format, -1), func(at []int) bool { return format[at[1]-1] == '%' })
	i := slices.IndexFunc(call.Args[1:], func(arg ast.Expr) bool { return fn.Source(arg) == fn.Source(h.Err) })
	switch {
	case i >= 0 && len(verbs) == len(call.Args)-1 && edit.IsStringLiteral(call.Args[0]):
		if format[verbs[i][1]-1] == 'w' {
			return nil
		}
		return &edit.Span{From: call.Args[0].Pos() + token.Pos(verbs[i][0]), To: call.Args[0].Pos() + token.Pos(verbs[i][1])}
	case strings.Contains(format, "%w"):
		return nil
	}
	return &edit.Span{}
}

// unflatten makes each of the returns keep the error of an outage, and reports whether it could.
func (r *patch) unflatten(list []flattening) bool {
	return len(list) <= maxFlattenings && !slices.ContainsFunc(list, func(f flattening) bool {
		return f.fn.ReadOnly != nil || !r.wrap(f) && !r.returnOutage(f)
	})
}

// wrap replaces %v by %w, which leaves the text of the error as it is.
func (r *patch) wrap(f flattening) bool {
	result := edit.Final(f.ret.Results)
	verb := textVerb(f.fn, f.failed, result)
	if verb == nil || !verb.From.IsValid() || !slices.Contains([]string{"%v", "%s"}, f.fn.Source(verb)) {
		return false
	}
	wrapsAnother := strings.Contains(f.fn.Source(result), "%w")
	if wrapsAnother && version.Compare(f.fn.Types.GoVersion(), "go1.20") < 0 {
		return false
	}
	r.change.In(f.fn.File).Replace(verb, "%w")
	return true
}

// returnOutage adds a return of the original error in an outage. Only code that handles messages may get it.
func (r *patch) returnOutage(f flattening) bool {
	s := f.fn.Enclosing(f.failed.Call)
	if facts.CallersOf(s).Others || f.failed.End() != f.ret || !r.addIsTemporary(s.File) {
		return false
	}
	e, err := r.change.In(s.File), s.Source(f.failed.Err)
	e.InsertBefore(f.ret, "if isTemporary("+err+") "+edit.Braced(rewrite.ExitAt(s, f.ret.Pos()).Text(e, err, "")))
	return true
}
