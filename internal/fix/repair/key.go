package repair

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A messageField is a value of the message that is in scope at one call of a chain.
type messageField struct {
	text string
	// level is the index of that call.
	level int
	// declared reports whether the settings name the field. Otherwise it is a suggestion.
	declared bool
}

// findField returns the field of a message along a chain. It prefers the path that the settings
// declare, then a value that is named like the field, and then the path that the catalog gives
// for a library's type.
func findField(c chain, field fix.MessageField, path func(catalog.MessageType) string) (messageField, bool) {
	var library []messageField
	for level, at := range slices.Backward(c) {
		for _, v := range at.variables() {
			entry, _ := at.site.MessageType(v.Type())
			x, ok := at.site.Select(v, path(entry))
			if ok && entry.Library == "" {
				return messageField{x.Text, level, true}, true
			} else if ok {
				library = append(library, messageField{x.Text, level, false})
			}
		}
	}
	for level, at := range c {
		for _, v := range slices.Backward(at.variables()) {
			if text := likelyField(at.site, v, field); text != "" {
				return messageField{text, level, false}, true
			}
		}
	}
	if len(library) > 0 {
		return library[0], true
	}
	return messageField{}, false
}

// likelyField returns v, or a field of the module's type that it has, if that is named like
// the field of a message. Otherwise it returns "".
func likelyField(s *fix.Site, v *types.Var, field fix.MessageField) string {
	if !mayBeMessage(s, v) {
		return ""
	}
	if field.IsLikely(v) {
		return v.Name()
	}
	name := fix.NameOf(v.Type())
	if name == nil || name.Pkg() == nil || s.Program.Catalog().HasPackage(name.Pkg().Path()) {
		return ""
	}
	if fields, ok := name.Type().Underlying().(*types.Struct); ok {
		for f := range fields.Fields() {
			if field.IsLikely(f) {
				return v.Name() + "." + f.Name()
			}
		}
	}
	return ""
}

// mayBeMessage reports whether v is a parameter or is decoded. The receiver, a value that
// the function builds and one that it reads from a store are no messages.
func mayBeMessage(s *fix.Site, v *types.Var) bool {
	if v.Kind() != types.LocalVar {
		return v.Kind() == types.ParamVar
	}
	return !slices.ContainsFunc(s.Module.Assignments(v), func(o fix.Origin) bool {
		value := o.Expr
		if address, ok := value.(*ast.UnaryExpr); ok {
			value = address.X
		}
		lit, _ := value.(*ast.CompositeLit)
		return lit != nil && len(lit.Elts) > 0 || o.Expr != nil && o.Pkg.EffectsOf(o.Expr).Any(fix.ReadsStore|fix.WritesStore)
	})
}

// findVersion returns the field that may order the messages.
func findVersion(c chain) (messageField, bool) {
	return findField(c, fix.MessageVersion, func(m catalog.MessageType) string { return cmp.Or(m.Version, m.Time) })
}

// chooseID adds the steps that make the ID of the message available at the last call of a chain.
func (p *planner) chooseID(c chain) {
	const rule = "It must be the same in every delivery of a message, differ between messages, and never be empty."
	id, ok := findField(c, fix.MessageID, func(m catalog.MessageType) string {
		if len(m.ID) != 1 {
			return ""
		}
		return m.ID[0]
	})
	switch producer, unset := producerWithoutID(c[id.level], id); {
	case unset:
		p.stepf(producer, "Give each message an ID here, which the handler reads as %s. It is never set now. %s", id.text, rule)
	case id.declared:
		p.stepf(c[id.level].Pos, "Identify the message by its declared ID, %s.", id.text)
	case ok:
		p.stepf(c[id.level].Pos, "Choose the ID of the message; %s is a candidate if the producer sets it. %s", id.text, rule)
	default:
		p.stepf(c[0].Pos, "Choose the ID of the message: a field or several of its payload, or a new one that the producer sends. %s The ID of an entity will do only if the entity has one such message.", rule)
	}
	p.passDown(c[id.level:], "the ID")
}

// producerWithoutID returns a producer that leaves the library's field id empty.
func producerWithoutID(at call, id messageField) (token.Position, bool) {
	for _, v := range at.variables() {
		entry, _ := at.site.MessageType(v.Type())
		if len(entry.ID) == 1 && id.text == v.Name()+"."+entry.ID[0] {
			return at.site.Program.ProducerWithoutID(entry)
		}
	}
	return nowhere, false
}
