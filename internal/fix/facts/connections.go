package facts

import (
	"go/ast"
	"go/types"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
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
		if isInLiteral && len(origin.OmittedIn(c.module, c.Var)) == 0 { // or else it may be that of another instance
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
func initializers(m *edit.Module) (list []*edit.Func) {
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
	for _, n := range reach(f, root, nodesOf) {
		if x, ok := n.(ast.Expr); ok && c.targets[x] {
			return true
		}
	}
	return false
}

// A traversal yields some of the nodes of root, which is in f.
type traversal func(f *edit.File, root ast.Node) iter.Seq[ast.Node]

func mentioned(_ *edit.File, root ast.Node) iter.Seq[ast.Node] { return edit.All[ast.Node](root) }

// awaited yields the nodes of root that run before it ends. It leaves out goroutines and the
// functions that are only passed on, as in group.Go(bus.Connect), unless [awaitsCallbacks] holds.
func awaited(f *edit.File, root ast.Node) iter.Seq[ast.Node] {
	return func(yield func(ast.Node) bool) {
		more, isCalled := !edit.Is[*ast.DeferStmt](root), map[ast.Node]bool{}
		ast.Inspect(root, func(n ast.Node) bool {
			switch n := n.(type) {
			case nil, *ast.GoStmt:
				return false
			case *ast.FuncLit:
				return isCalled[n]
			case *ast.CallExpr:
				isCalled[n.Fun] = true
				for _, arg := range n.Args {
					_, isFunc := f.Info.TypeOf(arg).(*types.Signature)
					isCalled[arg] = isFunc && awaitsCallbacks(f, n)
				}
			case *ast.SelectorExpr:
				isCalled[n.Sel] = isCalled[n]
			case *ast.Ident:
				if _, isFunc := f.Info.Uses[n].(*types.Func); isFunc && !isCalled[n] {
					return false
				}
			}
			more = more && yield(n)
			return more
		})
	}
}

// awaitsCallbacks reports whether call runs the functions that it is given before it returns, as once.Do
// does, or a helper for retries that calls its parameter and has no goroutine.
func awaitsCallbacks(f *edit.File, call *ast.CallExpr) bool {
	helper := StaticCallee(f.Package, call)
	if helper == nil {
		return f.Is(call, "sync", "Once", "Do")
	}
	callsParam := func(inner *ast.CallExpr) bool {
		v := helper.VarOf(inner.Fun)
		return v != nil && v.Kind() == types.ParamVar
	}
	body := helper.Node.(*ast.FuncDecl).Body
	return body != nil && slices.ContainsFunc(slices.Collect(edit.Own[*ast.CallExpr](body)), callsParam) &&
		len(slices.Collect(edit.All[*ast.GoStmt](body))) == 0
}

// reach yields the nodes of root and of the functions that those name.
// Unlike [Below], it follows a method of an interface that reaches no store or broker, such as Connect.
func reach(f *edit.File, root ast.Node, nodesOf traversal) iter.Seq2[*edit.File, ast.Node] {
	return func(yield func(*edit.File, ast.Node) bool) {
		list, isListed := []*edit.Func{{File: f, Node: root}}, map[ast.Node]bool{}
		for i := 0; i < min(len(list), limit.FixCallees.Max()); i++ {
			for n := range nodesOf(list[i].File, list[i].Node) {
				if !yield(list[i].File, n) {
					return
				}
				for _, fn := range funcsNamedBy(list[i].File, n) {
					if !isListed[fn.Node] {
						list, isListed[fn.Node] = append(list, fn), true
					}
				}
			}
		}
	}
}

// funcsNamedBy returns the functions of the module that n may denote, if it is the name of a function or a method.
func funcsNamedBy(f *edit.File, n ast.Node) (list []*edit.Func) {
	id, _ := n.(*ast.Ident)
	named, ok := f.Info.Uses[id].(*types.Func)
	if !ok {
		return nil
	}
	objects := []types.Object{named}
	if recv := named.Signature().Recv(); recv != nil && types.IsInterface(recv.Type()) {
		objects = nil
		for _, impl := range f.Module.Implementations(recv.Type().Underlying().(*types.Interface)) {
			method, _, _ := types.LookupFieldOrMethod(impl.Type(), true, named.Pkg(), named.Name())
			objects = append(objects, method)
		}
	}
	for _, obj := range objects {
		if obj == nil {
			continue
		}
		if fn := f.Module.FuncAt(f.Fset.Position(obj.Pos())); fn != nil {
			list = append(list, fn)
		}
	}
	return list
}
