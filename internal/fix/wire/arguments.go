package wire

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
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
	case isData(t, true, nil):
		return scaffold.Typed
	}
	return ""
}

// isData reports whether t consists only of values that the outbox restores exactly and, if withAny
// is set, of empty interfaces, which it restores as JSON. outer holds the types that contain t; a
// recursive type may hold a cycle.
func isData(t types.Type, withAny bool, outer []types.Type) bool {
	if types.TypeString(types.Unalias(t), nil) == "time.Time" {
		return true
	}
	if slices.ContainsFunc(outer, func(o types.Type) bool { return types.Identical(o, t) }) {
		return false
	}
	outer = append(slices.Clip(outer), t)
	withAny = withAny && !ssax.HasMember(t, "MarshalJSON") && !ssax.HasMember(t, "MarshalText") // these may inspect them
	switch t := t.Underlying().(type) {
	case *types.Interface:
		return withAny && t.Empty()
	case *types.Basic:
		return t.Info()&(types.IsBoolean|types.IsInteger|types.IsFloat|types.IsString) != 0
	case *types.Pointer:
		return isData(t.Elem(), withAny, outer)
	case *types.Slice:
		return isData(t.Elem(), withAny, outer)
	case *types.Array:
		return isData(t.Elem(), withAny, outer)
	case *types.Map:
		return isData(t.Key(), false, outer) && isData(t.Elem(), withAny, outer)
	case *types.Struct:
		for field := range t.Fields() {
			if !field.Exported() || !isData(field.Type(), withAny, outer) {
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
		arg, declared := call.Args[min(i, len(call.Args)-1)], p.typeOf(call.Fun).(*types.Signature).Params().At(i).Type()
		holdsAny := param == scaffold.Marshaled || param == scaffold.Typed && !isData(declared, false, nil)
		switch {
		case holdsAny && !p.onlyMarshals(call, i, map[*types.Var]bool{}):
			return fmt.Errorf("%s has a parameter that the fix cannot store as plain data, and is not known to use it only for json.Marshal", name)
		case param == scaffold.Typed:
			if change := p.fieldAssignment(call, p.typeOf(arg)); change != nil {
				return fmt.Errorf("%s changes %s (%s), which its caller would no longer see", name, types.ExprString(arg), p.place(change))
			}
		}
	}
	return nil
}

// onlyMarshals reports whether the functions that call may run use the interfaces in their ith
// parameter only for json.Marshal, whose result can then stand in for them.
func (m *module) onlyMarshals(call *ast.CallExpr, i int, seen map[*types.Var]bool) bool {
	if fn := m.callee(call); fn != nil && fn.FullName() == "encoding/json.Marshal" {
		return true
	}
	callees := m.callees(call)
	return i >= 0 && len(callees) > 0 && !slices.ContainsFunc(callees, func(fn *types.Func) bool {
		return fn.Signature().Variadic() || !m.usesOnlyMarshal(fn.Signature().Params().At(i), seen)
	})
}

// usesOnlyMarshal is like onlyMarshals for the uses of a variable.
func (m *module) usesOnlyMarshal(v *types.Var, seen map[*types.Var]bool) bool {
	if seen[v] {
		return true
	}
	seen[v] = true
	for _, id := range m.usesOf(v) {
		if !m.isLogged(id) && !m.reachesOnlyMarshal(id, seen) {
			return false
		}
	}
	return true
}

// reachesOnlyMarshal is like onlyMarshals for the value x, which may be put in an envelope first.
func (m *module) reachesOnlyMarshal(x ast.Expr, seen map[*types.Var]bool) bool {
	switch parent := m.parent(x).(type) {
	case *ast.CallExpr:
		return m.onlyMarshals(parent, slices.Index(parent.Args, x), seen)
	case *ast.SelectorExpr:
		return m.variable(parent) != nil && (isData(m.typeOf(parent), false, nil) || m.reachesOnlyMarshal(parent, seen))
	case *ast.BinaryExpr:
		return m.pkg(x).Info.Types[parent.Y].IsNil()
	case *ast.UnaryExpr, *ast.KeyValueExpr:
		return m.reachesOnlyMarshal(parent.(ast.Expr), seen)
	case *ast.CompositeLit:
		return !ssax.HasMember(m.typeOf(parent), "MarshalJSON") && m.reachesOnlyMarshal(parent, seen)
	case *ast.AssignStmt:
		i := slices.Index(parent.Rhs, x)
		return i >= 0 && parent.Tok == token.DEFINE && m.variable(parent.Lhs[i]) != nil && m.usesOnlyMarshal(m.variable(parent.Lhs[i]), seen)
	}
	return false
}

// fieldAssignment returns a value that the code below call assigns to a field of the struct that
// t points to, or nil.
func (p *planner) fieldAssignment(call *ast.CallExpr, t types.Type) ast.Expr {
	fields := edit.FieldsOf(t)
	if _, isPointer := t.Underlying().(*types.Pointer); !isPointer || len(fields) == 0 {
		return nil
	}
	var funcs []*types.Func
	for _, c := range p.reachable(p.nodesOf(call)) {
		if inner := p.syntaxOf(c.Node); inner != nil {
			funcs = append(funcs, p.callees(inner)...)
		}
	}
	for _, field := range fields {
		for _, v := range p.assigned[field.Origin()] {
			if _, isAssignment := p.parent(v.Expr).(*ast.AssignStmt); isAssignment && slices.Contains(funcs, p.funcOf(v.Expr)) {
				return v.Expr
			}
		}
	}
	return nil
}
