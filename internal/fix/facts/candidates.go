package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides whether a field is the only candidate for the ID or the version of a message.
// An unsafe fix assumes such a field, and prints the assumption.

// onlyVersion returns the field that orders the messages of an entity, or nil. A counter is exact,
// and so is preferred to a time.
func onlyVersion(s *edit.Site, _ MessageField, _ string, candidates []fieldPath) *fieldPath {
	var counters, times []fieldPath
	for _, c := range candidates {
		switch {
		case isLeftOut(s, c.Var), IsNeverSet(s.Module, c.Var), holdsOnlyConstants(s.Module, c.Var):
			// It is empty or constant. A constant is the version of the message's format.
		case heuristic.EventTimeField.Matches(c.Name()):
			times = append(times, c)
		case heuristic.RowVersionColumn.Matches(c.Name()):
			counters = append(counters, c)
		}
	}
	if len(counters) > 0 {
		return single(counters)
	}
	return single(times)
}

func single(list []fieldPath) *fieldPath {
	if len(list) != 1 {
		return nil
	}
	return &list[0]
}

// Assumed returns the field of a struct type that an unsafe fix may take for f, or nil.
func (f MessageField) Assumed(s *edit.Site, typeName string) *types.Var {
	if only := f.only(s, f, typeName, f.candidates(fieldsOf(s.Package, typeName))); only != nil {
		return only.Var
	}
	return nil
}

// holdsOnlyConstants reports whether the module assigns to v, and always a constant.
func holdsOnlyConstants(m *edit.Module, v *types.Var) bool {
	values := Assignments(m, v)
	varies := func(o Origin) bool { return o.Expr == nil || o.Pkg.Info.Types[o.Expr].Value == nil }
	return len(values) > 0 && !slices.ContainsFunc(values, varies)
}

// isLeftOut reports whether a handler builds a value of the field's struct without the field. That
// struct is a row or a command, and the field holds nothing from the message.
func isLeftOut(s *edit.Site, field *types.Var) bool {
	return slices.ContainsFunc(indexOf(s.Module).omittedIn[field], func(decl ast.Node) bool {
		return Of(s.Package).RunsInHandler(s.Fset.Position(decl.Pos()), s.Fset.Position(decl.End()))
	})
}

// DeclName returns the name of the function declaration around the site, or "".
func DeclName(s *edit.Site) string {
	if decl, ok := s.Around[len(s.Around)-2].(*ast.FuncDecl); ok {
		return decl.Name.Name
	}
	return ""
}
