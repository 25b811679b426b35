package repair

import (
	"cmp"
	"go/ast"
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
		lit, _ := o.Expr.(*ast.CompositeLit)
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
	switch {
	case id.declared:
		p.step(c[id.level].Pos, "Identify the message by its declared ID.", "messageID := "+value)
	case ok:
		p.step(c[id.level].Pos, "Identify the message by "+id.Text+", after checking that the producer sets it. "+rule, "messageID := "+value)
	default:
		p.step(c[0].Pos, "No field looks like the ID of the message. Have the producer send one, or combine fields of the payload. "+rule, "messageID := <ID from the message>")
	}
	p.passDown(c[id.level:], "messageID string")
}
