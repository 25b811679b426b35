package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file lists the fields of a received message that could be its ID:
//
//	type OrderPaid struct {
//		EventID string                     // a candidate
//		Meta    struct{ MessageID string } // a candidate, as Meta.MessageID
//		OrderID string                     // a candidate, unless the handler selects rows by it
//		Amount  int                        // not named like an ID
//	}

// IDCandidates returns the fields that could be declared as the ID of a message in scope at s.
func IDCandidates(s *edit.Site) (ids []ID) {
	sender := SenderOf(s)
	for _, message := range Messages(s) {
		entry, _ := MessageType(s.Package, message.Type())
		if hasKnownID := len(entry.ID) > 0; hasKnownID || mayBeLastOfBatch(s, message) {
			continue
		}
		ids = append(ids, idFieldsOf(s, message, sender)...)
	}
	return ids
}

// idFieldsOf returns the candidates among the fields of message, and of the structs directly inside it.
// It follows no pointer, which may be nil.
func idFieldsOf(s *edit.Site, message *types.Var, sender catalog.Sender) (ids []ID) {
	use := fieldUseOf(s, message, map[ast.Node]bool{})
	add := func(owner, field *types.Var, path string, minEvidence IDEvidence) {
		switch {
		case !mayBeID(s, field):
			return
		case slices.Contains(use.Selecting, field.Name()):
			return // the field identifies a row, and many messages may concern that row
		case sender.ID.Header != "" && !heuristic.MessageIDColumn.Matches(field.Name()):
			return // the message's ID is in a header, so this one belongs to an entity, such as an order
		}
		if evidence := evidenceFor(s, message, owner, field, use); evidence >= minEvidence {
			entry := catalog.MessageType{ID: []string{path}}
			ids = append(ids, ID{Message: message, MessageType: entry, Evidence: evidence})
		}
	}
	for _, field := range edit.FieldsOf(message.Type()) {
		add(message, field, field.Name(), AnyReference)
		if nested, ok := field.Type().Underlying().(*types.Struct); ok && field.Exported() {
			for inner := range nested.Fields() {
				add(field, inner, field.Name()+"."+inner.Name(), ByNameOnly) // leaves out Customer.ID
			}
		}
	}
	return ids
}

// mayBeID reports whether field has the name and the type of an ID, and can hold a received value.
func mayBeID(s *edit.Site, field *types.Var) bool {
	isNamed := heuristic.ReferenceColumn.Matches(field.Name()) || heuristic.IdempotencyKeyName.Matches(field.Name())
	return isNamed && field.Exported() && ZeroID(field.Type()) != "" && !isLeftOut(s, field)
}

// ZeroID returns the source text of the zero value of a string, integer or array type.
// It returns "" for any other type, which cannot hold an ID.
func ZeroID(t types.Type) string {
	switch t := t.Underlying().(type) {
	case *types.Array:
		return "(" + t.String() + "{})"
	case *types.Basic:
		if t.Info()&types.IsString != 0 {
			return `""`
		}
		if t.Info()&types.IsInteger != 0 {
			return "0"
		}
	}
	return ""
}

// fieldUseOf returns which fields of the message v reach database statements, in the function that
// declares v and in the callers that pass it. seen holds the functions that were visited already.
func fieldUseOf(s *edit.Site, v *types.Var, seen map[ast.Node]bool) guard.FieldUse {
	if !edit.Declares(s.Function(), v) { // s is in a function literal that captures v
		parent := s.Enclosing(s.Function()).Around[1]
		return fieldUseOf(s.Enclosing(parent), v, seen)
	}
	fn := funcOf(s)
	if fn == nil { // the function was not analyzed, so it may store any field
		return guard.FieldUse{StoresOthers: true}
	}
	if seen[s.Function()] {
		return guard.FieldUse{}
	}
	seen[s.Function()] = true

	p := Of(s.Package)
	scope := lineRange{f: fn, from: s.Fset.Position(v.Parent().Pos()).Line, to: s.Fset.Position(v.Parent().End()).Line}
	use := memo.Get(&p.fieldUses, scope, p.fieldUseIn) // its slices are shared, and must not be appended to
	if s.Call == nil {
		return use
	}
	callers, exclusive := HandlerCalls(s)
	if !exclusive { // a dispatcher also passes messages that never reach this function
		return use
	}
	for _, caller := range callers {
		for _, passed := range caller.Vars(caller.Call.Pos()) {
			if mayHold(passed.Type(), edit.TypeName(v.Type())) {
				// A field by which only a caller selects counts as stored, so it remains a candidate.
				inCaller := fieldUseOf(caller, passed, seen)
				use.Stored = slices.Concat(use.Stored, inCaller.Stored, inCaller.Selecting)
				use.StoresOthers = use.StoresOthers || inCaller.StoresOthers
			}
		}
	}
	return use
}

// A lineRange is a part of a function.
type lineRange struct {
	f        *ir.Func
	from, to int
}

func (p *Program) fieldUseIn(r lineRange) guard.FieldUse {
	return p.guards().FieldUseIn(r.f, r.from, r.to)
}
