package fix

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/finding"
)

// SkipDuplicate is like [Site.ReturnEarly] for a duplicate check whose key is taken
// from a value of type message, which may be nil. The check is valid only if the
// site runs once for each message, because a second run looks like a duplicate.
func (s *Site) SkipDuplicate(rest []ast.Stmt, message types.Type) (*EarlyReturn, []finding.Fix) {
	callers := s.Callers()
	switch {
	case len(callers.Handlers) > 1:
		return nil, Decline("the function is reached on several paths, which would share one duplicate check and skip each other's work",
			"begin the transaction in each handler and check there, with a consumer name for each")
	case callers.Others && len(callers.Handlers) > 0:
		return nil, Decline("code that handles no message calls the function too", "begin the transaction in the handler and check for duplicates there")
	}
	for _, pos := range callers.InLoops {
		var call *Site
		if home := s.Holding(pos.Filename); home != nil {
			call = home.At(pos)
		}
		if call == nil || !call.loopsOverMessages(message) && !call.loopsOverHandlers() {
			return nil, Decline("the write runs in a loop for one message, so a duplicate check would skip every iteration but the first",
				"use one transaction around the loop and check for duplicates at its start")
		}
	}
	ret, declined := s.ReturnEarly(rest, nil)
	if declined != nil {
		return nil, declined
	}
	for _, call := range ret.Skipped {
		if s.EffectsOf(call).Any(Publishes | CallsOut) {
			ret.Assumptions = append(ret.Assumptions, s.CalleeName(call)+" need not be repeated once the transaction has committed")
		}
	}
	return ret, nil
}

// loopsOverMessages reports whether each iteration of the innermost loop has its own
// message: a library's delivery, or a range variable of the given type.
func (s *Site) loopsOverMessages(message types.Type) bool {
	loop := s.Innermost()
	ranging, _ := loop.(*ast.RangeStmt)
	return slices.ContainsFunc(s.Vars(s.Around[0].Pos()), func(v *types.Var) bool {
		name := NameOf(v.Type())
		if v.Pos() < loop.Pos() || loop == s.Function() || name == nil || name.Pkg() == nil {
			return false
		}
		entry, _ := s.Program.Catalog().Type(name.Pkg().Path(), name.Name())
		return entry.Class == catalog.Message || ranging != nil && v.Pos() < ranging.Body.Pos() && name == NameOf(message)
	})
}

// loopsOverHandlers reports whether the call is of the innermost loop's range variable,
// so that each iteration calls another function.
func (s *Site) loopsOverHandlers() bool {
	loop, ok := s.Innermost().(*ast.RangeStmt)
	return ok && loop.Value != nil && s.Call != nil && s.Source(s.Call.Fun) == s.Source(loop.Value)
}

// MessageType returns the catalog's entry for t or the type that t points to.
func (p *Package) MessageType(t types.Type) (catalog.MessageType, bool) {
	name := NameOf(t)
	if name == nil || name.Pkg() == nil {
		return catalog.MessageType{}, false
	}
	return p.Program.Catalog().MessageType(name.Pkg().Path(), name.Name())
}
