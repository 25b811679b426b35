package facts

import (
	"go/ast"
	"go/types"
	"iter"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file searches the code that a statement runs. It tells what the statement waits for from what it only starts.

// A traversal yields some of the nodes of root, which is in f.
type traversal func(f *edit.File, root ast.Node) iter.Seq[ast.Node]

// mentioned yields the nodes of root, except for a function that only gets its name there.
func mentioned(f *edit.File, root ast.Node) iter.Seq[ast.Node] {
	if namesLiteral(f, root) {
		return func(func(ast.Node) bool) {}
	}
	return edit.All[ast.Node](root)
}

// StmtSetsAny is like [SetsAny], but counts a local function where stmt uses it, not where it gets its name.
func StmtSetsAny(f *edit.File, stmt ast.Stmt, vars map[*types.Var]bool) bool {
	usesSetter := func(f *edit.File, n ast.Node) bool {
		id, isName := n.(*ast.Ident)
		if !isName {
			return false
		}
		lit := literalIn(f, id)
		return lit != nil && SetsAny(f, lit, vars)
	}
	return !namesLiteral(f, stmt) && (SetsAny(f, stmt, vars) || search(f, stmt, mentioned, usesSetter) == present)
}

func namesLiteral(f *edit.File, n ast.Node) bool {
	def, ok := n.(*ast.AssignStmt)
	return ok && len(def.Lhs) == 1 && literalIn(f, def.Lhs[0]) != nil
}

// literalIn returns the function literal that x holds, if x is a local variable with no other value:
//
//	connect := func() error { ... }
func literalIn(f *edit.File, x ast.Expr) *ast.FuncLit {
	id, _ := x.(*ast.Ident)
	v, _ := f.Info.ObjectOf(id).(*types.Var)
	if v == nil || v.Kind() != types.LocalVar || !ssax.IsFunc(v.Type()) {
		return nil
	}
	values := origin.Assignments(f.Module, v)
	if len(values) != 1 {
		return nil
	}
	lit, _ := values[0].Expr.(*ast.FuncLit)
	return lit
}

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
					_, isTask := f.Info.TypeOf(arg).(*types.Signature) // an option has a named type
					isCalled[arg] = isTask && awaitsCallbacks(f, n)
				}
			case *ast.SelectorExpr:
				isCalled[n.Sel] = isCalled[n]
			case *ast.Ident:
				if _, isDeclared := f.Info.Uses[n].(*types.Func); !isCalled[n] && (isDeclared || literalIn(f, n) != nil) {
					return false
				}
			}
			more = more && yield(n)
			return more
		})
	}
}

// awaitsCallbacks reports whether call runs the functions that it is given before it returns, as once.Do
// and backoff.Retry do, or a helper for retries that calls its parameter and has no goroutine.
func awaitsCallbacks(f *edit.File, call *ast.CallExpr) bool {
	helper := StaticCallee(f.Package, call)
	if helper == nil {
		return callbackOf(f, call).InPlace()
	}
	callsParam := func(inner *ast.CallExpr) bool {
		v := helper.VarOf(inner.Fun)
		return v != nil && v.Kind() == types.ParamVar
	}
	body := helper.Node.(*ast.FuncDecl).Body
	return body != nil && slices.ContainsFunc(slices.Collect(edit.Own[*ast.CallExpr](body)), callsParam) &&
		len(slices.Collect(edit.All[*ast.GoStmt](body))) == 0
}

// callbackOf returns what the catalog knows about the function that call gives to a library.
func callbackOf(f *edit.File, call *ast.CallExpr) *catalog.Callback {
	fn := typeutil.StaticCallee(f.Info, call)
	if fn == nil {
		return &catalog.Callback{}
	}
	return new(catalog.CallbackOf(ssax.MethodSymbol(fn)))
}

// A presence is the result of [search].
type presence uint8

const (
	absent presence = iota
	present
	undecided // the search stopped at [limit.FixCallees]
)

// search looks for a node that satisfies match, in root and in the functions that its nodes name.
// Unlike [Below], it follows a method of an interface that reaches no store or broker, such as Connect.
func search(f *edit.File, root ast.Node, nodesOf traversal, match func(*edit.File, ast.Node) bool) presence {
	list, isListed := []*edit.Func{{File: f, Node: root}}, map[ast.Node]bool{}
	for i := 0; i < len(list); i++ {
		if i == limit.FixCallees.Max() {
			return undecided
		}
		for n := range nodesOf(list[i].File, list[i].Node) {
			if match(list[i].File, n) {
				return present
			}
			for _, fn := range funcsNamedBy(list[i].File, n) {
				if !isListed[fn.Node] {
					list, isListed[fn.Node] = append(list, fn), true
				}
			}
		}
	}
	return absent
}

// funcsNamedBy returns the functions of the module that n may denote, if it is the name of a function, a method or a literal.
func funcsNamedBy(f *edit.File, n ast.Node) (list []*edit.Func) {
	id, isName := n.(*ast.Ident)
	if !isName {
		return nil
	}
	if lit := literalIn(f, id); lit != nil {
		return []*edit.Func{{File: f, Node: lit.Body}}
	}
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
