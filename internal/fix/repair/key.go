package repair

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A messageField is a value of the message that is in scope at one call of a chain.
type messageField struct {
	fix.Operand
	// level is the index of that call.
	level int
	// declared reports whether the settings name the field. Otherwise it is a suggestion.
	declared bool
}

// A fieldTest selects a field. inEnvelope reports whether a library declares it.
type fieldTest func(f *types.Var, inEnvelope bool) bool

// findField returns the field of a message along a chain. It prefers the path that the
// settings declare, then a field that one of likely accepts, in their order, and then the
// path that the catalog gives for a library's type.
func findField(c chain, path func(catalog.MessageType) string, likely ...fieldTest) (messageField, bool) {
	var library []messageField
	for level, at := range slices.Backward(c) {
		for _, v := range at.variables() {
			entry, _ := at.site.MessageType(v.Type())
			x, ok := at.site.Select(v, path(entry))
			if ok && entry.Library == "" {
				return messageField{x, level, true}, true
			} else if ok {
				library = append(library, messageField{x, level, false})
			}
		}
	}
	for _, accepts := range likely {
		for level, at := range c {
			for _, v := range slices.Backward(at.variables()) {
				if !mayBeMessage(at.site, v) {
					continue
				}
				if v.Name() != "id" && accepts(v, false) {
					return messageField{fix.Operand{Text: v.Name(), Type: v.Type()}, level, false}, true
				}
				for _, f := range fields(at.site, v.Type()) {
					if accepts(f, f.Pkg() != nil && at.site.Program.Catalog().HasPackage(f.Pkg().Path())) {
						return messageField{fix.Operand{Text: v.Name() + "." + f.Name(), Type: f.Type()}, level, false}, true
					}
				}
			}
		}
	}
	if len(library) > 0 {
		return library[0], true
	}
	return messageField{}, false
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

// findID returns the field that may identify the message.
func findID(c chain) (messageField, bool) {
	path := func(m catalog.MessageType) string {
		if len(m.ID) != 1 {
			return ""
		}
		return m.ID[0]
	}
	return findField(c, path,
		func(f *types.Var, inEnvelope bool) bool {
			return !inEnvelope && heuristic.MessageIDColumn.Matches(f.Name())
		},
		func(f *types.Var, _ bool) bool { return strings.EqualFold(f.Name(), "id") })
}

// findVersion returns the field that may order the messages. The time at which a payload's
// entity was created does not order its changes, but that of an envelope does.
func findVersion(c chain) (messageField, bool) {
	ordered := func(f *types.Var) bool { return isTime(f.Type()) || isInteger(f.Type()) }
	return findField(c, func(m catalog.MessageType) string { return cmp.Or(m.Version, m.Time) },
		func(f *types.Var, inEnvelope bool) bool {
			return !inEnvelope && ordered(f) && heuristic.VersionColumn.Matches(f.Name())
		},
		func(f *types.Var, inEnvelope bool) bool {
			return inEnvelope && ordered(f) && heuristic.WriteTimeColumn.Matches(f.Name())
		})
}

func isTime(t types.Type) bool { return t != nil && t.String() == "time.Time" }

func isInteger(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsInteger != 0
}

// chooseID adds the steps that make messageID available at the last call of a chain.
func (p *planner) chooseID(c chain) {
	const rule = "It must be the same in every delivery of a message, differ between messages, and never be empty."
	id, ok := findID(c)
	value := id.Text
	if ok && id.Type.String() != "string" {
		value = "fmt.Sprint(" + value + ")"
	}
	switch producer, unset := p.producerWithoutID(c[id.level], id); {
	case unset:
		p.stepf(producer, "Give each message an ID here, which the handler reads as %s. It is never set now. %s", id.Text, rule)
		p.step(c[id.level].Pos, "Identify the message by that ID.", "messageID := "+value)
	case id.declared:
		p.step(c[id.level].Pos, "Identify the message by its declared ID.", "messageID := "+value)
	case ok:
		p.step(c[id.level].Pos, "Identify the message by "+id.Text+", after checking that the producer sets it. "+rule, "messageID := "+value)
	default:
		p.step(c[0].Pos, "No field looks like the ID of the message. Have the producer send one, or combine fields of the payload. "+rule, "messageID := <ID from the message>")
	}
	p.passFromMessage(c[id.level:], "messageID string")
}

// producerWithoutID returns a producer that leaves the library's field id empty.
func (p *planner) producerWithoutID(at call, id messageField) (token.Position, bool) {
	for _, v := range at.variables() {
		entry, _ := at.site.MessageType(v.Type())
		if len(entry.ID) == 1 && id.Text == v.Name()+"."+entry.ID[0] {
			return at.site.Program.ProducerWithoutID(entry)
		}
	}
	return nowhere, false
}

// passFromMessage is like passDown for a value that each handler of the reported call must supply.
func (p *planner) passFromMessage(c chain, param string) {
	p.passDown(c, param)
	name, _, _ := strings.Cut(param, " ")
	for i := 1; i < len(c) && !samePlace(c[i-1].Pos, p.f.Pos); i++ {
		if !c[i].isCall() || !c[i-1].isCall() || c[i].isInside(c[i-1]) {
			continue
		}
		callers, _ := c[i].site.HandlerCalls()
		var places []string
		for _, caller := range callers {
			if caller.Call != c[i-1].site.Call {
				places = append(places, place(caller.Fset.Position(caller.Call.Pos())))
			}
		}
		if len(places) > 0 {
			p.stepf(c[i].declaration(), "Handlers also call %s at %s. Call the changed function there too, with the %s of their messages.", c[i].in(), strings.Join(places, ", "), name)
		}
	}
}
