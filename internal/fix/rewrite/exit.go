package rewrite

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// An Exit leaves a function after a call that a fix adds has failed. It does so in the way that
// the function handles the failure of a call of its own. The zero Exit returns only the error.
type Exit struct {
	site *edit.Site
	// others holds the results of the function before its error, if there is no model.
	others []*types.Var
	// model is the handling to copy, or nil if the error is simply returned.
	model *facts.Handling
	// Rollback is a statement that must run first, or "".
	Rollback string
	// Quiet leaves out the model's log statements, for a branch that has its own.
	Quiet bool
}

// ExitAt returns the exit for new code at a position in the function of s. It copies the first of
// the models that fits there, any of which may be nil. It returns nil if none does and the
// function has no error result, or also reports its failures through a variable or a status.
func ExitAt(s *edit.Site, at token.Pos, models ...*facts.Handling) *Exit {
	for _, h := range models {
		if h != nil && isModel(s, h, at) {
			return &Exit{site: s, model: h}
		}
	}
	hasOwnStatus := func(h *facts.Handling) bool {
		return h != nil && h.OnError != nil && facts.MayBlameSender(s.Enclosing(h.Call))
	}
	if !edit.EndsInError(s.Results()) || facts.WatchedErrors(s) != nil || slices.ContainsFunc(models, hasOwnStatus) {
		return nil
	}
	return Returning(s)
}

// Returning returns the exit that only returns the error, for a function whose last result is one.
func Returning(s *edit.Site) *Exit {
	return &Exit{others: slices.Collect(s.Results().Variables())[:s.Results().Len()-1]}
}

// ExitLike is like [ExitAt] for a handler, which may have to settle its message. rollback may be "".
func ExitLike(s *edit.Site, at token.Pos, rollback string, models ...*facts.Handling) (*Exit, error) {
	x := ExitAt(s, at, models...)
	if x == nil || x.model == nil && facts.EffectsOf(s.Package, s.Body()).Any(facts.Settles) {
		return nil, errors.New("the function does not show how it reports a failure")
	}
	x.Rollback = rollback
	if err := checkNothingHeld(s, at); err != nil || x.model == nil {
		return x, err
	}
	return x, facts.MayFailLike(s.Enclosing(x.model.Call))
}

// Copies reports whether h is the model of x.
func (x *Exit) Copies(h *facts.Handling) bool { return x.model == h }

// Fail is like [Exit.Text] for a new error with a message.
func (x *Exit) Fail(e *edit.Edits, message, what string) string {
	if x.model != nil && !edit.Mentions(x.model.OnError, edit.Root(x.model.Err).Name) {
		return x.Text(e, "err", what)
	}
	return x.Text(e, e.Import("errors")+".New("+strconv.Quote(message)+")", what)
}

// isModel reports whether the error branch of h can be copied to at.
func isModel(s *edit.Site, h *facts.Handling, at token.Pos) bool {
	switch {
	case h.If == nil: // there is no branch
		return false
	case h.Narrowed: // it suits only some errors
		return false
	case s.Enclosing(h.If).Function() != s.Function(): // its return leaves another function
		return false
	case !isCopyable(s, h): // a copy could go on, repeat an effect, or report a success
		return false
	case facts.MayBlameSender(s.Enclosing(h.Call)), returnsCause(s, h): // it names a cause that the new call does not have
		return false
	case facts.OutlivesReturn(s, h.Err): // it reports through its variable, which the copy would not set
		return false
	}
	// Each local variable of the branch, other than its error, must be in scope at the copy.
	isHidden := func(v *types.Var) bool {
		isLocal := edit.Declares(s.Function(), v) && !v.IsField() && !edit.Declares(h.OnError, v)
		return isLocal && v != s.Var(edit.Root(h.Err)) && s.Object(v.Name(), at) != v
	}
	return !s.UsesVar(h.OnError, isHidden)
}

// isCopyable reports whether the error branch of h runs straight to a return, and has nothing that lasts or signals a success.
func isCopyable(s *edit.Site, h *facts.Handling) bool {
	ret, _ := h.End().(*ast.ReturnStmt)
	if ret == nil || facts.EffectsOf(s.Package, h.OnError).Any(facts.Durable) || facts.AnswersSuccess(s.File, h.OnError) {
		return false
	}
	if edit.EndsInError(s.Results()) && (len(ret.Results) == 0 || s.Info.Types[edit.Final(ret.Results)].IsNil()) {
		return false // the caller would see a success, or the value of another variable
	}
	return !slices.ContainsFunc(h.OnError.List, func(stmt ast.Stmt) bool { return stmt != ret && !edit.IsSimpleStmt(stmt) })
}

// returnsCause reports whether the error branch of h returns a package's error variable or a 4xx
// status, which a caller may take for a final answer:
//
//	if _, err := db.Exec(insert); err != nil { return ErrExists }
func returnsCause(s *edit.Site, h *facts.Handling) bool {
	ret, _ := h.End().(*ast.ReturnStmt)
	isSentinel := func(v *types.Var) bool {
		return v.Kind() == types.PackageVar && types.AssignableTo(v.Type(), types.Universe.Lookup("error").Type())
	}
	isClientError := func(x ast.Expr) bool { return facts.StatusIn(s.File, x)/100 == 4 }
	return ret != nil && (s.UsesVar(ret, isSentinel) || edit.Contains(ret, isClientError))
}

// Text returns the statements that report the error err. what names the step, as in "store event";
// if it is "", the model keeps its wording.
func (x *Exit) Text(e *edit.Edits, err, what string) string {
	s := x.site
	var lines []string
	if x.model == nil {
		values := slicex.Map(x.others, func(v *types.Var) string { return e.Zero(v.Type()) })
		lines = []string{"return " + strings.Join(append(values, err), ", ")}
	} else {
		for _, stmt := range x.model.OnError.List {
			isRepeated := x.Rollback != "" && facts.EffectsOf(s.Package, stmt).Any(facts.Transacts) || x.Quiet && s.Tells(stmt)
			if !isRepeated {
				lines = append(lines, x.reworded(stmt, err, what))
			}
		}
	}
	return strings.TrimSpace(x.Rollback + "\n" + strings.Join(lines, "\n"))
}

// reworded returns a statement of the model for another error and another step.
func (x *Exit) reworded(stmt ast.Stmt, err, what string) string {
	s, old := x.site, x.site.Source(x.model.Err)
	text := s.Rewritten(stmt, func(e *edit.Edits) {
		ast.Inspect(stmt, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				if what != "" && s.CalleeName(n) == "fmt.Errorf" && s.Source(edit.Final(n.Args)) == old {
					e.Replace(n, "fmt.Errorf("+strconv.Quote(leadIn.FindString(s.Source(n.Args[0])[1:])+what+": %w")+", "+err+")")
					return false
				}
			case *ast.BasicLit:
				if what != "" {
					e.Replace(n, commitPhrase.ReplaceAllString(n.Value, what))
				}
			case *ast.Ident, *ast.SelectorExpr:
				if s.Source(n) == old {
					e.Replace(n, err)
					return false
				}
			}
			return true
		})
	})
	return strings.ReplaceAll(text, "\n"+s.Line(stmt.Pos()), "\n")
}

var (
	leadIn       = regexp.MustCompile(`(?i)^(failed to|could not|cannot|unable to) `)
	commitPhrase = regexp.MustCompile(`(?i)\bcommit(ting)?( the| db)?( transaction| tx)?\b`)
)

// checkNothingHeld fails if the function of s goes on, after a position, to release something that it
// holds there. A new return would skip that, and a new commit could come after it.
func checkNothingHeld(s *edit.Site, at token.Pos) error {
	for call := range edit.Own[*ast.CallExpr](s.Body()) {
		if call.Pos() < at || !s.Sees(call.Fun, at) || s.Tells(&ast.ExprStmt{X: call}) {
			continue
		}
		isClosure := s.Var(call.Fun) != nil && len(call.Args) == 0 && s.Info.Types[call].IsVoid() // as in cancel() and unlock()
		if isClosure || edit.IsCleanup(&ast.ExprStmt{X: call}) || onlyUnlocks(s.File, call) {
			return errors.New("an early return would skip " + s.Source(call))
		}
	}
	return nil
}

// onlyUnlocks reports whether a call releases a mutex that it does not acquire.
func onlyUnlocks(f *edit.File, call *ast.CallExpr) bool {
	return usesMutex(f, call, "Unlock", "RUnlock") && !usesMutex(f, call, "Lock", "RLock")
}

// usesMutex reports whether a call, or one below it, is of one of the named methods of a mutex.
func usesMutex(f *edit.File, call *ast.CallExpr, methods ...string) bool {
	return slices.ContainsFunc(facts.Below(f, call), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(inner *ast.CallExpr) bool {
			return fn.Is(inner, "sync", "Mutex", methods...) || fn.Is(inner, "sync", "RWMutex", methods...)
		})
	})
}
