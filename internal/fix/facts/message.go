package facts

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// An Operand is the source text of an expression and its type.
type Operand struct {
	Text string
	Type types.Type
	// Expr is the expression, if the source has it already.
	Expr ast.Expr
}

// MessageType returns the catalog's entry for t or the type that t points to.
func MessageType(p *edit.Package, t types.Type) (catalog.MessageType, bool) {
	name := edit.NameOf(t)
	if name == nil || name.Pkg() == nil {
		return catalog.MessageType{}, false
	}
	return Of(p).Catalog().MessageType(name.Pkg().Path(), name.Name())
}

// Select returns the value at a path such as Meta.ID in v. Each element is a field or
// a getter. It reports false if the package cannot access one.
func Select(p *edit.Package, v *types.Var, path string) (Operand, bool) {
	x := Operand{Text: v.Name(), Type: v.Type()}
	for name := range strings.SplitSeq(path, ".") {
		switch obj, _, _ := types.LookupFieldOrMethod(x.Type, true, p.Types, name); obj := obj.(type) {
		case *types.Var:
			x = Operand{Text: x.Text + "." + name, Type: obj.Type()}
		case *types.Func:
			sig := obj.Signature()
			if sig.Params().Len() != 0 || sig.Results().Len() != 1 {
				return x, false
			}
			x = Operand{Text: x.Text + "." + name + "()", Type: sig.Results().At(0).Type()}
		default:
			return x, false
		}
	}
	return x, true
}

// mayBeMessage reports whether v holds a struct of the user that is not read from a store. A claim
// of the ID of a row would drop all but the first message for that row.
func mayBeMessage(s *edit.Site, v *types.Var) bool {
	name := edit.NameOf(v.Type())
	if name == nil || name.Pkg() == nil || v.Kind() == types.RecvVar || ssax.StructOf(v.Type()) == nil {
		return false
	}
	isRead := func(o origin.Origin) bool { return o.Expr != nil && EffectsOf(o.Pkg, o.Expr).Any(ReadsStore) }
	isOfLibrary := name.Pkg().Path() == "time" || Of(s.Package).Catalog().HasPackage(name.Pkg().Path())
	values := origin.Assignments(s.Module, v)
	return !isOfLibrary && (v.Kind() == types.ParamVar || len(values) == 0 || !isRead(values[0]))
}

// isLeftOut reports whether a handler builds a value of the field's struct without the field. That
// struct is a row or a command, and the field holds nothing from the message.
func isLeftOut(s *edit.Site, field *types.Var) bool {
	return slices.ContainsFunc(origin.OmittedIn(s.Module, field), func(decl ast.Node) bool {
		return Of(s.Package).RunsInHandler(s.Fset.Position(decl.Pos()), s.Fset.Position(decl.End()))
	})
}

func isBasic(t types.Type, kinds types.BasicInfo) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&kinds != 0
}
