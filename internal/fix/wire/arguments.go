package wire

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// This file decides whether the arguments of the module's own publisher survive being stored.

// paramOf returns the element of [scaffold.Method.Params] for a parameter of type t, or "" if it
// cannot be stored.
func paramOf(t types.Type) string {
	switch text := types.TypeString(t, nil); {
	case scaffold.IsStorable(text):
		return text
	case types.Identical(t, types.NewInterfaceType(nil, nil)):
		return scaffold.Marshaled
	case isData(t, nil):
		return scaffold.Typed
	}
	return ""
}

// isData reports whether t consists only of values that the outbox restores exactly. outer holds
// the types that contain t; a recursive type may hold a cycle.
func isData(t types.Type, outer []types.Type) bool {
	if types.TypeString(types.Unalias(t), nil) == "time.Time" {
		return true
	}
	if slices.ContainsFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }) {
		return false
	}
	outer = append(slices.Clip(outer), t)
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return t.Info()&(types.IsBoolean|types.IsInteger|types.IsFloat|types.IsString) != 0
	case *types.Pointer:
		return isData(t.Elem(), outer)
	case *types.Slice:
		return isData(t.Elem(), outer)
	case *types.Array:
		return isData(t.Elem(), outer)
	case *types.Map:
		return isData(t.Key(), outer) && isData(t.Elem(), outer)
	case *types.Struct:
		for field := range t.Fields() {
			if !field.Exported() || !isData(field.Type(), outer) {
				return false
			}
		}
		return true
	}
	return false
}

// checkArguments fails if the publisher that call runs could tell a restored argument from the
// original, or its caller could.
func (p *planner) checkArguments(c *client, call *ast.CallExpr) error {
	name := types.ExprString(call.Fun)
	for i, param := range c.method.Params {
		switch arg := call.Args[min(i, len(call.Args)-1)]; {
		case param == scaffold.Marshaled && !p.onlyMarshals(call, i, map[*types.Var]bool{}):
			return fmt.Errorf("%s takes a value of any type, and does more with it than json.Marshal", name)
		case param == scaffold.Typed:
			if change := p.fieldAssignment(call, p.typeOf(arg)); change != nil {
				return fmt.Errorf("%s changes %s (%s), which its caller would no longer see", name, types.ExprString(arg), place(p.position(change)))
			}
		}
	}
	return nil
}

// onlyMarshals reports whether the functions that call may run use their ith parameter only for
// json.Marshal, whose result can then stand in for it.
func (m *module) onlyMarshals(call *ast.CallExpr, i int, seen map[*types.Var]bool) bool {
	if fn := m.callee(call); fn != nil && fn.FullName() == "encoding/json.Marshal" {
		return true
	}
	callees := m.callees(call)
	for _, fn := range callees {
		if fn.Signature().Variadic() {
			return false
		}
		param := fn.Signature().Params().At(i)
		if seen[param] {
			continue
		}
		seen[param] = true
		for id := range all[*ast.Ident](m.files[m.fset.File(fn.Pos())]) {
			if m.pkg(id).Info.Uses[id] != param || m.isLogged(id) {
				continue
			}
			inner, ok := m.parent(id).(*ast.CallExpr)
			if !ok || !m.onlyMarshals(inner, slices.Index(inner.Args, ast.Expr(id)), seen) {
				return false
			}
		}
	}
	return len(callees) > 0
}

// fieldAssignment returns a value that the code below call assigns to a field of the struct that
// t points to, or nil.
func (p *planner) fieldAssignment(call *ast.CallExpr, t types.Type) ast.Expr {
	pointer, ok := t.Underlying().(*types.Pointer)
	if !ok {
		return nil
	}
	fields, ok := pointer.Elem().Underlying().(*types.Struct)
	if !ok {
		return nil
	}
	var funcs []*types.Func
	for _, c := range p.reachable(p.nodesOf(call)) {
		if inner := p.syntaxOf(c.Node); inner != nil {
			funcs = append(funcs, p.callees(inner)...)
		}
	}
	for field := range fields.Fields() {
		for _, v := range p.assigned[field.Origin()] {
			if _, isAssignment := p.parent(v.expr).(*ast.AssignStmt); isAssignment && slices.Contains(funcs, p.funcOf(v.expr)) {
				return v.expr
			}
		}
	}
	return nil
}
