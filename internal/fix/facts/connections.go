package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// This file finds the code that connects a publisher.

// A Connection is a variable or field through which a publisher sends, and which a statement of the
// module opens by assigning to it. The instances of a field are not told apart.
type Connection struct {
	*types.Var
	module *edit.Module
	// targets holds the operands of those assignments.
	targets map[ast.Expr]bool
}

// ConnectionsOf returns the connections of the publisher of s, where holders, the variables that hold it, count too.
func ConnectionsOf(s *edit.Site, holders []*types.Var) (list []*Connection) {
	vars := slices.Clone(holders)
	for _, fn := range PublisherCode(s) {
		for x := range edit.All[ast.Expr](fn.Node) {
			v := fn.VarOf(x)
			isShared := v != nil && (v.IsField() || v.Kind() == types.PackageVar)
			if isShared && !slices.Contains(vars, v) && isConnection(fn, x) {
				vars = append(vars, v)
			}
		}
	}
	for _, v := range vars {
		c := &Connection{Var: v, module: s.Module, targets: map[ast.Expr]bool{}}
		for _, place := range PlacesOf(s.Module, map[*types.Var]bool{v: true}) {
			if !place.isCleared() {
				c.targets[place.X] = true
			}
		}
		if len(c.targets) > 0 {
			list = append(list, c)
		}
	}
	return list
}

// ClearsAny reports whether root, or code that it runs, sets one of the variables to nil.
func ClearsAny(f *edit.File, root ast.Node, vars map[*types.Var]bool) bool {
	cleared := slices.DeleteFunc(PlacesOf(f.Module, vars), func(p Place) bool { return !p.isCleared() })
	clears := func(fn *edit.Func) bool {
		return slices.ContainsFunc(cleared, func(p Place) bool { return edit.Encloses(fn.Node, p.X) })
	}
	return len(cleared) > 0 && slices.ContainsFunc(Below(f, root), clears)
}

// isCleared reports whether p is set to nil.
func (p Place) isCleared() bool {
	assign, ok := p.Enclosing(p.X).Around[1].(*ast.AssignStmt)
	if !ok || len(assign.Lhs) != len(assign.Rhs) {
		return false
	}
	i := slices.Index(assign.Lhs, p.X)
	return i >= 0 && p.Info.Types[assign.Rhs[i]].IsNil()
}

// IsOpenBeforeMain reports whether c needs no statement of main: a struct literal, the
// declaration of a global or an init function gives it a value.
func (c *Connection) IsOpenBeforeMain() bool {
	for _, value := range origin.Assignments(c.module, c.Var) {
		if value.Expr == nil || value.Pkg.Info.Types[value.Expr].IsNil() {
			continue
		}
		fn := c.module.FuncAt(value.Pkg.Fset.Position(value.Expr.Pos()))
		if fn == nil {
			return true // it is part of a declaration
		}
		parent := fn.Enclosing(value.Expr).Around[1]
		isInLiteral := edit.Is[*ast.KeyValueExpr](parent) || edit.Is[*ast.CompositeLit](parent)
		mayBeOfOtherInstance := len(origin.OmittedIn(c.module, c.Var)) > 0 || origin.StartsEmpty(c.module, c.Var)
		if isInLiteral && !mayBeOfOtherInstance {
			return true
		}
	}
	return slices.ContainsFunc(initializers(c.module), func(fn *edit.Func) bool { return c.IsOpenedBy(fn.File, fn.Node) })
}

// IsSetBeforeMain reports whether a function that runs before main sets v.
func IsSetBeforeMain(m *edit.Module, v *types.Var) bool {
	return slices.ContainsFunc(initializers(m), func(fn *edit.Func) bool { return SetsAny(fn.File, fn.Node, map[*types.Var]bool{v: true}) })
}

// initializers returns the init functions of m, and the functions that the declarations of its globals call.
func initializers(m *edit.Module) []*edit.Func {
	c := cachesOf(m)
	if c.initializers == nil {
		c.initializers = findInitializers(m)
	}
	return c.initializers
}

func findInitializers(m *edit.Module) []*edit.Func {
	list := []*edit.Func{} // not nil, so that an empty result is cached too
	for _, p := range m.Packages {
		for _, file := range p.Files {
			for _, decl := range file.Decls {
				if fn, isFunc := decl.(*ast.FuncDecl); !isFunc {
					for call := range edit.Own[*ast.CallExpr](decl) {
						list = append(list, StaticCallee(p, call))
					}
				} else if fn.Name.Name == "init" && fn.Recv == nil {
					list = append(list, m.FuncAt(p.Fset.Position(fn.Pos())))
				}
			}
		}
	}
	return slices.DeleteFunc(list, func(fn *edit.Func) bool { return fn == nil })
}

// IsOpenedBy reports whether root opens c before it ends, and not in a goroutine or a callback.
func (c *Connection) IsOpenedBy(f *edit.File, root ast.Node) bool { return c.opens(f, root, awaited) }

// MayBeOpenedBy reports whether root, or code that it starts or passes on, opens c.
func (c *Connection) MayBeOpenedBy(f *edit.File, root ast.Node) bool {
	return c.opens(f, root, mentioned)
}

func (c *Connection) opens(f *edit.File, root ast.Node, nodesOf traversal) bool {
	isTarget := func(_ *edit.File, n ast.Node) bool {
		x, ok := n.(ast.Expr)
		return ok && c.targets[x]
	}
	return search(f, root, nodesOf, isTarget) == present
}
