package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// This file finds the publishers that may stand in for the real one until that is connected.

// MayHoldStandIn reports whether program may give c a value that drops the messages until the real
// publisher takes its place. That is another implementation of its interface, or a wrapper without a client.
func (c *Connection) MayHoldStandIn(program *types.Package) bool {
	hasAlternatives := func(v *types.Var) bool {
		iface, ok := v.Type().Underlying().(*types.Interface)
		if !ok || iface.Empty() || edit.IsError(v.Type()) || edit.IsContext(v.Type()) {
			return false
		}
		isLinked := func(impl *types.TypeName) bool { // as a package of mocks is not
			return slices.ContainsFunc(c.module.Packages, func(p *edit.Package) bool { return p.Types == impl.Pkg() && p.IsPartOf(program) })
		}
		count := slicex.Count(c.module.Implementations(iface), isLinked)
		return count > 1 || count == 1 && !c.declares(v.Type()) // a library implements its own interface
	}
	mayLackClient := func(field *types.Var) bool {
		_, isPointer := field.Type().(*types.Pointer)
		mayBeNil := isPointer || types.IsInterface(field.Type())
		return hasAlternatives(field) || mayBeNil && len(origin.OmittedIn(c.module, field)) > 0
	}
	if !c.declares(c.Type()) || types.IsInterface(c.Type()) {
		return hasAlternatives(c.Var)
	}
	return slices.ContainsFunc(edit.FieldsOf(c.Type()), mayLackClient) || hasEmptyLiteral(c.module, edit.NameOf(c.Type()))
}

// hasEmptyLiteral reports whether m makes a value of the named type without any field, as in &Bus{}.
func hasEmptyLiteral(m *edit.Module, name *types.TypeName) bool {
	return slices.ContainsFunc(m.Packages, func(p *edit.Package) bool {
		isEmpty := func(lit *ast.CompositeLit) bool {
			return len(lit.Elts) == 0 && p.Info.TypeOf(lit) != nil && edit.NameOf(p.Info.TypeOf(lit)) == name
		}
		return slices.ContainsFunc(p.Files, func(f *ast.File) bool { return edit.Contains(f, isEmpty) })
	})
}

func (c *Connection) declares(t types.Type) bool {
	name := edit.NameOf(t)
	return name != nil && c.module.Declares(name)
}
