package load

import (
	"go/ast"
	"go/token"
	"go/types"
	"iter"
)

// An invalidFinder finds code that involves an invalid type. The type checker
// suppresses errors about such code, but go/ssa cannot build it.
type invalidFinder struct {
	info *types.Info
	memo map[types.Type]bool
}

// find returns the position of the first ill-typed node below root, or NoPos.
func (f invalidFinder) find(root ast.Node) token.Pos {
	for n := range ast.Preorder(root) {
		if f.node(n) {
			return n.Pos()
		}
	}
	return token.NoPos
}

func (f invalidFinder) node(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Ident:
		if used := f.info.Uses[n]; used != nil { // an embedded field that it defines has the same type
			return f.object(used)
		}
		return f.object(f.info.Defs[n])
	case *ast.BadExpr, *ast.BadStmt, *ast.BadDecl:
		return true
	case *ast.RangeStmt:
		return f.expr(n.X)
	case *ast.CompositeLit:
		return f.expr(n) || f.unkeyedFields(n)
	case *ast.CallExpr, *ast.SelectorExpr, *ast.IndexExpr, *ast.UnaryExpr,
		*ast.BinaryExpr, *ast.StarExpr, *ast.SliceExpr, *ast.FuncLit:
		return f.expr(n.(ast.Expr))
	}
	return false
}

// unkeyedFields reports whether lit sets an invalid field without naming it.
func (f invalidFinder) unkeyedFields(lit *ast.CompositeLit) bool {
	if len(lit.Elts) == 0 {
		return false
	}
	_, keyed := lit.Elts[0].(*ast.KeyValueExpr)
	t := f.info.TypeOf(lit).Underlying()
	if ptr, ok := t.(*types.Pointer); ok { // an element of []*T{{...}}
		t = ptr.Elem().Underlying()
	}
	return !keyed && f.invalid(t)
}

func (f invalidFinder) expr(e ast.Expr) bool {
	tv, found := f.info.Types[e]
	if sel, ok := e.(*ast.SelectorExpr); ok && !found {
		return f.info.Uses[sel.Sel] == nil
	}
	return !found || !tv.IsBuiltin() && (tv.Type == nil || f.invalid(tv.Type))
}

func (f invalidFinder) object(obj types.Object) bool {
	switch obj.(type) {
	case nil, *types.PkgName, *types.Label, *types.Builtin:
		return false
	}
	return f.invalid(obj.Type())
}

// invalid reports whether t is or contains the invalid type. The members of named
// structs and interfaces do not count, so that code using only their valid members
// is still analyzed.
func (f invalidFinder) invalid(t types.Type) bool {
	switch t := t.(type) { // these are too many and too simple for the memo
	case *types.Basic:
		return t.Kind() == types.Invalid
	case *types.Pointer:
		return f.invalid(t.Elem())
	}
	result, seen := f.memo[t]
	if seen {
		return result
	}
	f.memo[t] = false // for recursive types
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		result = t.Kind() == types.Invalid
	case *types.Map:
		result = f.invalid(t.Key()) || f.invalid(t.Elem())
	case interface{ Elem() types.Type }: // array, channel, pointer or slice
		result = f.invalid(t.Elem())
	case *types.Signature:
		result = f.invalid(t.Params()) || f.invalid(t.Results())
	case *types.Tuple:
		result = anyInvalid(f, t.Variables())
	case *types.Struct:
		result = anyInvalid(f, t.Fields())
	case *types.Union:
		result = anyInvalid(f, t.Terms())
	case *types.Interface:
		result = anyInvalid(f, t.Methods())
		for embedded := range t.EmbeddedTypes() {
			result = result || f.invalid(embedded)
		}
	case *types.TypeParam:
		result = f.invalid(t.Constraint().Underlying())
	case *types.Named:
		for arg := range t.TypeArgs().Types() {
			result = result || f.invalid(arg)
		}
		switch under := t.Origin().Underlying().(type) {
		case *types.Struct, *types.Interface:
		default:
			result = result || f.invalid(under)
		}
	}
	f.memo[t] = result
	return result
}

func anyInvalid[T interface{ Type() types.Type }](f invalidFinder, members iter.Seq[T]) bool {
	for m := range members {
		if f.invalid(m.Type()) {
			return true
		}
	}
	return false
}
