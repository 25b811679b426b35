package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// This file finds the pool of a region, on which its caller must begin the transaction.

// poolName spells the pool of the walk in terms of the operands of nodes, or returns "".
// It prefers the shortest path of fields, and needs that to be unique.
func (f *frame) poolName(nodes []ast.Node) string {
	type candidate struct {
		facts.Operand
		// variable is the variable or the last field of the operand.
		variable types.Object
	}
	var level []candidate
	for _, root := range nodes {
		for x := range edit.All[ast.Expr](root) {
			if edit.Plain(x) && f.Info.Types[x].IsValue() && f.isSetBefore(x, nodes) {
				level = append(level, candidate{facts.Operand{Text: types.ExprString(x), Type: f.Info.TypeOf(x)}, f.VarOf(x)})
			}
		}
	}
	for range limit.FixFieldDepth.Max() + 1 {
		var names []string
		var next []candidate
		for _, c := range level {
			if f.isConcretePool(c.Type) && f.isJoined(c.variable) && !slices.Contains(names, c.Text) {
				names = append(names, c.Text)
			}
			for _, field := range edit.FieldsOf(c.Type) {
				if f.module.Declares(field) && (field.Exported() || field.Pkg() == f.Types) {
					next = append(next, candidate{facts.Operand{Text: c.Text + "." + field.Name(), Type: field.Type()}, field})
				}
			}
		}
		if len(names) == 1 {
			return names[0]
		} else if len(names) > 1 {
			break
		}
		level = next
	}
	return ""
}

// isSetBefore reports whether the operand x has its value before nodes run.
func (f *frame) isSetBefore(x ast.Expr, nodes []ast.Node) bool {
	root := f.Var(edit.Root(x))
	return root != nil && !root.IsField() && !f.covers(root) && !slices.ContainsFunc(nodes, func(n ast.Node) bool { return f.assigns(n, n.Pos(), root) })
}

// isJoined reports whether v holds a pool that the walk has joined.
func (f *frame) isJoined(v types.Object) bool {
	return slices.ContainsFunc(f.pools, func(use poolUse) bool {
		return v == use.field || v == use.pkg.VarOf(use.expr) || use.origin.Same(origin.OriginOfVar(f.module, v))
	})
}

// isConcretePool reports whether t is a pool of the driver. An interface may hold a mock.
func (f *frame) isConcretePool(t types.Type) bool {
	wrapper, field := f.wrapperFor(t)
	return wrapper != nil && field == "" && !types.IsInterface(t)
}

// A Handover is a statement at which a program holds the pool while it starts.
type Handover struct {
	File *edit.File
	Stmt ast.Stmt
	// Pool spells the pool before Stmt or, if After is set, after it.
	Pool  string
	After bool
}

// handovers follows the first pool of the walk back to the code that sets the program up.
func (f *frame) handovers() (list []Handover) {
	sources := f.routed
	if len(f.pools) > 0 {
		sources = []origin.Origin{{Pkg: f.pools[0].pkg, Expr: f.pools[0].expr}}
	}
	seen := map[*types.Var]bool{}
	for _, source := range sources {
		list = append(list, f.handoversOf(source, seen)...)
	}
	return list
}

// handoversOf returns the outermost places at which the value of an expression is passed on.
func (f *frame) handoversOf(value origin.Origin, seen map[*types.Var]bool) (list []Handover) {
	v := value.Pkg.VarOf(value.Expr)
	if v == nil || seen[v] {
		return nil
	}
	seen[v] = true
	here, atStartup := f.handoverAt(value, value.Expr)
	if atStartup && v.Kind() == types.LocalVar {
		return []Handover{here}
	}
	for _, source := range slices.Concat(origin.Assignments(f.module, v), origin.Arguments(f.module, v)) {
		switch {
		case source.Expr == nil:
		case edit.Plain(source.Expr):
			list = append(list, f.handoversOf(source, seen)...)
		case v.Kind() != types.ParamVar:
			list = append(list, f.afterAssignment(source, v)...)
		}
	}
	if len(list) == 0 && atStartup {
		return []Handover{here}
	}
	return list
}

// afterAssignment returns the place after a statement such as s.db, err = open(), which
// gives v the result of a call.
func (f *frame) afterAssignment(call origin.Origin, v *types.Var) []Handover {
	file := call.Pkg.File(f.Fset.Position(call.Expr.Pos()).Filename)
	if file == nil {
		return nil
	}
	assign, ok := file.Enclosing(call.Expr).Around[1].(*ast.AssignStmt)
	if !ok || call.Pkg.VarOf(assign.Lhs[0]) != v {
		return nil
	}
	h, ok := f.handoverAt(call, assign.Lhs[0])
	if !ok || h.Stmt != assign {
		return nil
	}
	// The pool is valid only once its error has been checked.
	if list, i := file.Enclosing(assign).Block(); i+1 < len(list) && errorCheck(file, list[i+1]) != nil {
		h.Stmt = list[i+1]
	}
	h.After = true
	return []Handover{h}
}

// handoverAt returns the place before the statement of at, if pool is a pool there and the
// statement may run at startup: outside handlers, callbacks, loops and transactions.
func (f *frame) handoverAt(at origin.Origin, pool ast.Expr) (Handover, bool) {
	file := at.Pkg.File(f.Fset.Position(at.Expr.Pos()).Filename)
	if file == nil {
		return Handover{}, false
	}
	site := file.Enclosing(at.Expr)
	decl, ok := site.Function().(*ast.FuncDecl)
	if !ok || site.Innermost() != site.Function() || !edit.Plain(pool) {
		return Handover{}, false
	}
	wrapper, embedded := f.wrapperFor(file.Info.TypeOf(pool))
	list, i := site.Block()
	if wrapper == nil || wrapper.Name() == "Join" || list == nil || !isVisible(file, pool, list[i].Pos(), "") {
		return Handover{}, false
	}
	for _, source := range origin.Assignments(f.module, at.Pkg.VarOf(pool)) {
		if source.Expr != nil && facts.EffectsOf(source.Pkg, source.Expr) == facts.Transacts {
			return Handover{}, false
		}
	}
	if facts.Of(file.Package).RunsInHandler(f.Fset.Position(decl.Pos()), f.Fset.Position(decl.End())) {
		return Handover{}, false
	}
	return Handover{File: file, Stmt: list[i], Pool: types.ExprString(pool) + embedded}, true
}

// assigns reports whether root changes v or a part of it at or after from.
func (f *frame) assigns(root ast.Node, from token.Pos, v *types.Var) bool {
	return edit.Assigns(root, func(x ast.Expr) bool { return f.UsedBehind(x, v, from) })
}
