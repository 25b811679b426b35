package facts

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides whether a field is the only candidate for the ID or the version of a message.
// An unsafe fix assumes such a field, and prints the assumption.

// onlyID returns the field that identifies a message, or nil if the code leaves a choice. A wrong ID
// makes an inbox drop messages, so the absence of other candidates is not enough.
func onlyID(s *edit.Site, f MessageField, typeName string, candidates []fieldPath) *fieldPath {
	if len(candidates) == 0 || !receives(s, typeName, map[ast.Node]bool{}) {
		return nil
	}
	name, fields := heuristic.Unqualified(typeName), fieldsOf(s.Package, typeName)
	event, handler := parseEventName(name), parseEventName(DeclName(s))
	var named, others []fieldPath
	for _, c := range candidates {
		subject := subjectOf(c.Var)
		switch likely := f.IsLikely(c.Var); {
		case isLeftOut(s, c.Var):
			// It is empty in every message.
		case selectsRows(s, c.Var):
			// It identifies the row, which has many messages.
		case likely && len(Of(s.Package).Writes(subject+"s")) > 0:
			// Events or requests are entities here, as in a service that sells tickets.
		case likely && event.verb != "" && heuristic.Words(name)[0] == subject && !heuristic.OnceVerb.Matches(event.verb):
			// So is the message of MessageEdited, or the delivery of DeliveryAssigned.
		case likely:
			named = append(named, c)
		case heuristic.RecurringEvent.Matches(name):
			// An entity is updated many times.
		case subject == "" && event.ownsPlainID(name, fields), event.occursOnceFor(subject, fields):
			others = append(others, c)
		case event.leavesOpen(subject) && handler.occursOnceFor(subject, fields):
			others = append(others, c) // the OrderID of the payload of handleOrderPlaced
		}
	}
	return cmp.Or(single(named), single(slices.Concat(named, others)))
}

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

// selectsRows reports whether the function of s, or one that it calls, may use a field to find
// rows in a database. A copy in a variable may be used in that way, and is not followed.
func selectsRows(s *edit.Site, field *types.Var) bool {
	uses := cachesOf(s.Module).fieldUses.Get(s.Body(), func(body ast.Node) map[*types.Var][]fieldUse { return fieldUsesBelow(s, body) })
	for _, use := range uses[field.Origin()] {
		if findsRows(use.fn.Enclosing(use.id)) {
			return true
		}
	}
	return false
}

// A fieldUse is a mention of a field in a function.
type fieldUse struct {
	fn *edit.Func
	id *ast.Ident
}

// fieldUsesBelow returns the uses of each field in body and in the functions that it calls.
func fieldUsesBelow(s *edit.Site, body ast.Node) map[*types.Var][]fieldUse {
	uses := map[*types.Var][]fieldUse{}
	for _, fn := range Below(s.File, body) {
		for id, v := range fn.VarsIn(fn.Node) {
			if v.IsField() {
				uses[v.Origin()] = append(uses[v.Origin()], fieldUse{fn, id})
			}
		}
	}
	return uses
}

// findsRows is like selectsRows for the value at the site.
func findsRows(s *edit.Site) bool {
	isOperand := false
	for _, n := range s.Around {
		switch n := n.(type) {
		case *ast.CallExpr:
			if UsesDatabase(s.File, n, ReadsStore) || UsesDatabase(s.File, n, WritesStore) && EffectsOf(s.Package, n).Any(Changes) {
				return true
			}
			isOperand = isOperand || EffectsOf(s.Package, n) != 0 || Describe(s.Package, n).KeyValue
		case *ast.KeyValueExpr:
			isOperand = true // of a new row or message
		case *ast.AssignStmt:
			return !isOperand
		case ast.Stmt:
			return false
		}
	}
	return false
}
