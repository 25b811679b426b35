package facts

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// HandlerCalls is like [Program.HandlerCalls] for the site's function. The calls
// are not exclusive if one of them cannot be edited.
func HandlerCalls(s *edit.Site) (calls []*edit.Site, exclusive bool) {
	positions, exclusive := Of(s.Package).HandlerCalls(s.Fset.Position(s.Call.Pos()), s.Fset.Position(s.Call.End()))
	for _, pos := range positions {
		if call := s.CallAt(pos); call != nil {
			calls = append(calls, call)
		}
	}
	return calls, exclusive && len(calls) == len(positions)
}

// SuccessfulReturns counts the returns in stmt whose error may be nil.
func SuccessfulReturns(s *edit.Site, stmt ast.Stmt) int {
	count := 0
	for ret := range edit.Own[*ast.ReturnStmt](stmt) {
		if !ReturnsFailure(s.File, ret) {
			count++
		}
	}
	return count
}

// RunsOnce declines unless the site's function runs once for each message of the given
// type. To a duplicate check in that function, a second run looks like a duplicate.
func RunsOnce(s *edit.Site, message types.Type) error {
	callers := CallersOf(s)
	switch {
	case callers.Chains > 1:
		return errors.New("the function is reached on several paths, and the fix cannot give each of them its own deduplication check")
	case callers.Others && callers.Chains > 0:
		return errors.New("code that handles no message calls the function too")
	}
	for _, pos := range callers.InLoops {
		call := s.Anywhere(pos)
		if call != nil && isRetried(call) {
			if call = call.Enclosing(call.Innermost()); call.Innermost() == call.Function() {
				continue
			}
		}
		if call == nil || call.Function() != s.Function() && !loopsOverMessages(call, message) && !loopsOverHandlers(call) {
			return errors.New("the write runs in a loop for one message, so a deduplication check would skip every iteration but the first")
		}
	}
	return nil
}

// isRetried reports whether the innermost loop repeats the call with the same arguments,
// and ends as soon as it succeeds.
func isRetried(s *edit.Site) bool {
	loop := s.Innermost()
	if loop == s.Function() || s.Call == nil {
		return false
	}
	for id, v := range s.VarsIn(s.Call) {
		mayChange := s.Object(id.Name, loop.Pos()) != v || !s.Keeps([]ast.Stmt{loop.(ast.Stmt)}, id)
		if mayChange && !v.IsField() && !edit.IsContext(v.Type()) {
			return false
		}
	}
	return holdsForAll(operationOf(s), func(c ir.Call) bool {
		return !Of(s.Package).prog.Outcomes.After([]ir.Call{c}, outcome.Succeeds).MovesOn(c)
	})
}

// loopsOverMessages reports whether each iteration of the innermost loop has its own
// message: a library's delivery, or a range variable of the given type.
func loopsOverMessages(s *edit.Site, message types.Type) bool {
	loop := s.Innermost()
	ranging, _ := loop.(*ast.RangeStmt)
	return slices.ContainsFunc(s.Vars(s.Around[0].Pos()), func(v *types.Var) bool {
		name := edit.NameOf(v.Type())
		if v.Pos() < loop.Pos() || loop == s.Function() || name == nil || name.Pkg() == nil {
			return false
		}
		entry, _ := Of(s.Package).Catalog().Type(name.Pkg().Path(), name.Name())
		isRangeVar := ranging != nil && v.Pos() < ranging.Body.Pos()
		return entry.Class == catalog.Message || isRangeVar && message != nil && name == edit.NameOf(message)
	})
}

// loopsOverHandlers reports whether the call is of the innermost loop's range variable,
// so that each iteration calls another function.
func loopsOverHandlers(s *edit.Site) bool {
	loop, ok := s.Innermost().(*ast.RangeStmt)
	return ok && loop.Value != nil && s.Call != nil && s.Source(s.Call.Fun) == s.Source(loop.Value)
}
