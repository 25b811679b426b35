package fix

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides whether a field is the only candidate for the ID or the version of a message.
// An unsafe fix assumes such a field, and prints the assumption.

// onlyID returns the field that identifies a message, or nil if the code leaves a choice. A wrong ID
// makes an inbox drop messages, so the absence of other candidates is not enough.
func onlyID(s *Site, f MessageField, typeName string, candidates []fieldPath) *fieldPath {
	if len(candidates) == 0 || !s.receives(typeName, map[ast.Node]bool{}) {
		return nil
	}
	name, fields := heuristic.Unqualified(typeName), s.fieldsOf(typeName)
	event, handler := parseEventName(name), parseEventName(s.DeclName())
	var named, others []fieldPath
	for _, c := range candidates {
		subject := subjectOf(c.Var)
		switch likely := f.IsLikely(c.Var); {
		case s.isLeftOut(c.Var):
			// It is empty in every message.
		case s.selectsRows(c.Var):
			// It identifies the row, which has many messages.
		case likely && len(s.Program.Writes(subject+"s")) > 0:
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
func onlyVersion(s *Site, _ MessageField, _ string, candidates []fieldPath) *fieldPath {
	var counters, times []fieldPath
	for _, c := range candidates {
		switch {
		case s.isLeftOut(c.Var), s.Module.IsNeverSet(c.Var), s.Module.holdsOnlyConstants(c.Var):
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
func (f MessageField) Assumed(s *Site, typeName string) *types.Var {
	if only := f.only(s, f, typeName, f.candidates(s.fieldsOf(typeName))); only != nil {
		return only.Var
	}
	return nil
}

// holdsOnlyConstants reports whether the module assigns to v, and always a constant.
func (m *Module) holdsOnlyConstants(v *types.Var) bool {
	values := m.Assignments(v)
	varies := func(o Origin) bool { return o.Expr == nil || o.Pkg.Info.Types[o.Expr].Value == nil }
	return len(values) > 0 && !slices.ContainsFunc(values, varies)
}

// isLeftOut reports whether a handler builds a value of the field's struct without the field. That
// struct is a row or a command, and the field holds nothing from the message.
func (s *Site) isLeftOut(field *types.Var) bool {
	return slices.ContainsFunc(s.Module.index().omittedIn[field], func(decl ast.Node) bool {
		return s.Program.RunsInHandler(s.Fset.Position(decl.Pos()), s.Fset.Position(decl.End()))
	})
}

// DeclName returns the name of the function declaration around the site, or "".
func (s *Site) DeclName() string {
	if decl, ok := s.Around[len(s.Around)-2].(*ast.FuncDecl); ok {
		return decl.Name.Name
	}
	return ""
}

// selectsRows reports whether the function of s, or one that it calls, may use a field to find
// rows in a database. A copy in a variable may be used in that way, and is not followed.
func (s *Site) selectsRows(field *types.Var) bool {
	for _, use := range s.Module.fieldUses.Get(s.Body(), s.fieldUsesBelow)[field.Origin()] {
		if use.fn.Enclosing(use.id).findsRows() {
			return true
		}
	}
	return false
}

// A fieldUse is a mention of a field in a function.
type fieldUse struct {
	fn *Func
	id *ast.Ident
}

// fieldUsesBelow returns the uses of each field in body and in the functions that it calls.
func (s *Site) fieldUsesBelow(body ast.Node) map[*types.Var][]fieldUse {
	uses := map[*types.Var][]fieldUse{}
	for _, fn := range s.Below(body) {
		for id, v := range fn.VarsIn(fn.Node) {
			if v.IsField() {
				uses[v.Origin()] = append(uses[v.Origin()], fieldUse{fn, id})
			}
		}
	}
	return uses
}

// findsRows is like selectsRows for the value at the site.
func (s *Site) findsRows() bool {
	isOperand := false
	for _, n := range s.Around {
		switch n := n.(type) {
		case *ast.CallExpr:
			if s.UsesDatabase(n, ReadsStore) || s.UsesDatabase(n, WritesStore) && s.EffectsOf(n).Any(Changes) {
				return true
			}
			isOperand = isOperand || s.EffectsOf(n) != 0 || s.Describe(n).KeyValue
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
