package earlyackfix

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// This file makes a function return a failure, or answer a webhook with it.

func returning(err string) string { return "return " + err }

// answerFailure makes the handler of a webhook answer a failure of s with status 500.
func (r *repair) answerFailure(s *edit.Site) error {
	w, exit := rewrite.Responder(s), returning
	answerWith := func(method string) func(string) string {
		return func(string) string {
			return w.Name() + "." + method + "(" + r.change.In(s.File).Import("net/http") + ".StatusInternalServerError)\nreturn"
		}
	}
	answersLater := func(stmt *ast.DeferStmt) bool {
		return facts.MayAnswer(s.File, stmt) && !edit.IsCleanup(&ast.ExprStmt{X: stmt.Call})
	}
	switch name := edit.TypeName(w.Type()); {
	case edit.Contains(s.Body(), answersLater):
		return errors.New("a deferred call may answer the request too")
	case s.ReturnsError(): // echo and fiber answer an error with 500
	case s.Results().Len() == 0 && name == "net/http.ResponseWriter":
		exit = answerWith("WriteHeader")
	case s.Results().Len() == 0 && name == "github.com/gin-gonic/gin.Context":
		exit = answerWith("AbortWithStatus")
	default:
		return errors.New("it is not known how this handler answers with an error")
	}
	_, err := r.failWith(s, exit)
	return err
}

// returnError makes the function of s return the error, and its callers pass it on.
func (r *repair) returnError(s *edit.Site) (err error) {
	switch {
	case facts.CallersOf(s).Others:
		return errors.New("code that handles no message calls the function too, and would get a new error")
	case edit.EndsInError(s.Results()):
		_, err = r.failWith(s, func(err string) string { return rewrite.Returning(s).Text(r.change.In(s.File), err, "") })
	case canGainError(s):
		err = r.addErrorResult(s)
	default:
		return errors.New("the function cannot be given an error result")
	}
	if err != nil {
		return err
	}
	return r.reportToCallers(s)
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
	return len(callers) > 0 && !slices.ContainsFunc(callers, isIndirect) && origin.Uses(s.Module, fn) == len(origin.CallsOf(s.Module, fn))
}

// addErrorResult gives the function of s an error result. It returns the error of s, and those of
// the other calls at which it already gives up, so that all their findings agree on each return.
func (r *repair) addErrorResult(s *edit.Site) error {
	e, decl := r.change.In(s.File), s.Function().(*ast.FuncDecl)
	exit, err := r.failWith(s, returning)
	if err != nil {
		return err
	}
	replaced := map[ast.Stmt]bool{exit: true}
	for _, other := range facts.OuterCalls(s.File, decl.Body, facts.Durable|facts.ReadsStore) {
		if other.Innermost() == decl && rewrite.DropsError(other) && facts.WideHandling(other).Returns() {
			exit, _ := r.failWith(other, returning) // a call that must not be retried stays as it is
			replaced[exit] = true
		}
	}
	e.Behind(decl.Type.Params, " error")
	for ret := range edit.Own[*ast.ReturnStmt](decl.Body) {
		if !replaced[ret] {
			e.Behind(ret, " nil")
		}
	}
	if edit.FinalReturn(decl.Body.List) == nil {
		e.Between(decl.Body.Rbrace, decl.Body.Rbrace, "\treturn nil\n")
	}
	return nil
}
