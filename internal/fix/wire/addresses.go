package wire

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
)

// This file decides whether the clients of a route can stand in for each other.

// An address is the way in which some programs say where their broker is.
type address struct {
	// text lists the constants, fields and functions involved, but no variables.
	text     string
	programs callgraph.BinarySet
}

// checkOneBroker fails if one program may connect the constructors to different brokers, or
// call one of them with different arguments.
func (p *planner) checkOneBroker(c *client, constructors []ast.Expr) error {
	var list []address
	for _, x := range constructors {
		list = append(list, p.addresses(x, "", map[*types.Var]bool{})...)
	}
	if differ(list) {
		return fmt.Errorf("the client at %s is built with several addresses or options, so the relay could choose the wrong one", place(p.position(constructors[0])))
	}
	for _, x := range constructors {
		var args []ast.Expr
		if call, ok := x.(*ast.CallExpr); ok {
			args = slices.Clip(call.Args)
		}
		if !c.isKafka() { // any setting may select the destination, as a database number does
			args = append(args, p.inputs(x, map[*types.Var]bool{})...)
		}
		for _, arg := range args {
			if !fix.IsContext(p.typeOf(arg)) && differ(p.addresses(arg, "", map[*types.Var]bool{})) {
				return fmt.Errorf("the client at %s is built with several values of %s, so the relay could choose the wrong one", place(p.position(x)), types.ExprString(arg))
			}
		}
	}
	return nil
}

// inputs returns the parameters and loop variables, or the fields of them, that x is computed from
// within its function. Only they can make one run of x differ from another.
func (m *module) inputs(x ast.Expr, seen map[*types.Var]bool) (list []ast.Expr) {
	for id := range all[*ast.Ident](m.cursor(x)) {
		v := m.variable(id)
		switch {
		case v == nil || v.IsField() || v.Kind() == types.PackageVar || seen[v]:
		case v.Kind() != types.LocalVar || m.isLoopVariable(v, id):
			list = append(list, m.withFields(id))
		default:
			seen[v] = true
			for _, value := range m.valuesStoredIn(v, enclosing[ast.Decl](m.cursor(x))) {
				list = append(list, m.inputs(value, seen)...)
			}
		}
	}
	return list
}

// isLoopVariable reports whether v is declared in the header of a loop around its use.
func (m *module) isLoopVariable(v *types.Var, use ast.Expr) bool {
	for at := range m.cursor(use).Enclosing((*ast.ForStmt)(nil), (*ast.RangeStmt)(nil)) {
		if body, _ := at.LastChild(); at.Node().Pos() < v.Pos() && v.Pos() < body.Node().Pos() {
			return true
		}
	}
	return false
}

// sourcesOf returns the values of the variable v at its use. Those of a receiver are the
// operands of the method's calls, unless they are just the receiver of another method.
func (m *module) sourcesOf(v *types.Var, use ast.Expr) []value {
	if v == nil || v.Kind() != types.RecvVar {
		return m.assigned[v]
	}
	var list []value
	for _, call := range m.callers[m.funcOf(use)] {
		if method, ok := call.Fun.(*ast.SelectorExpr); ok && (m.variable(method.X) == nil || m.variable(method.X).Kind() != types.RecvVar) {
			list = append(list, value{expr: method.X})
		}
	}
	return list
}

// withFields returns the longest chain of field selections that starts with x.
func (m *module) withFields(x ast.Expr) ast.Expr {
	if sel, ok := m.parent(x).(*ast.SelectorExpr); ok && sel.X == x && m.variable(sel) != nil {
		return m.withFields(sel)
	}
	return x
}

// valuesStoredIn returns what function assigns to its variable v, or to a part of v.
func (m *module) valuesStoredIn(v *types.Var, function ast.Node) (list []ast.Expr) {
	for _, from := range m.assigned[v] {
		list = append(list, from.expr)
	}
	for assign := range all[*ast.AssignStmt](m.cursor(function)) {
		if field, ok := assign.Lhs[0].(*ast.SelectorExpr); ok && fix.Root(field) != nil && m.variable(fix.Root(field)) == v {
			list = append(list, assign.Rhs...)
		}
	}
	return list
}

// differ reports whether one program has two of the addresses.
func differ(list []address) bool {
	for i, a := range list {
		if slices.ContainsFunc(list[:i], func(b address) bool { return a.text != b.text && a.programs.Intersects(b.programs) }) {
			return true
		}
	}
	return false
}

var addressKey = names(`(?i)addrs?|address|brokers|url|"bootstrap.servers"`)

// addresses returns the addresses that x may have, or its field if that is not "".
func (p *planner) addresses(x ast.Expr, field string, active map[*types.Var]bool) []address {
	here := p.programs(x)
	text, operands := p.addressParts(x, field)
	if sel, ok := x.(*ast.SelectorExpr); ok && field != "" && p.isInjected(sel) {
		operands = nil // follow the field's value below
	} else if ok && len(operands) > 0 {
		return p.addresses(sel.X, strings.TrimSuffix(sel.Sel.Name+"."+field, "."), active)
	}
	v := p.variable(x)
	if v != nil && len(operands) == 0 && p.isLoopVariable(v, x) {
		return []address{{"first", here}, {"next", here}}
	}
	if values := p.sourcesOf(v, x); !active[v] && len(values) > 0 && len(operands) == 0 {
		active[v] = true
		defer delete(active, v)
		var added []ast.Expr
		if v.Kind() != types.ParamVar && v.Kind() != types.RecvVar { // later assignments supply defaults, retry or add options
			values, added = values[:1], p.appended(values[1:])
		}
		var list []address
		for _, v := range values {
			list = append(list, p.addresses(v.expr, field, active)...)
		}
		return p.extend(list, added, active)
	}
	return p.extend([]address{{text, here}}, operands, active)
}

// appended returns the elements that those values add which are calls of append.
func (m *module) appended(values []value) []ast.Expr {
	var elements []ast.Expr
	for _, v := range values {
		if call, ok := v.expr.(*ast.CallExpr); ok && m.object(call.Fun) == types.Universe.Lookup("append") {
			elements = append(elements, call.Args[1:]...)
		}
	}
	return elements
}

// extend returns each address of list followed by each that the operands may have.
func (p *planner) extend(list []address, operands []ast.Expr, active map[*types.Var]bool) []address {
	for _, operand := range operands {
		var longer []address
		for _, b := range p.addresses(operand, "", active) {
			for _, a := range list {
				if both := (address{a.text + b.text, a.programs.And(b.programs)}); !both.programs.IsEmpty() && !slices.Contains(longer, both) {
					longer = append(longer, both)
				}
			}
		}
		list = longer
	}
	return list
}

// isInjected reports whether sel is a field of a method's receiver that is set in one place.
func (m *module) isInjected(sel *ast.SelectorExpr) bool {
	owner := m.variable(sel.X)
	return owner != nil && owner.Kind() == types.RecvVar && len(m.assigned[m.variable(sel)]) == 1
}

// addressParts splits x into a text of its own and the operands that may hold an address.
func (p *planner) addressParts(x ast.Expr, field string) (text string, operands []ast.Expr) {
	if value := p.constant(x); value != "" {
		return value, nil
	}
	switch x := x.(type) {
	case *ast.UnaryExpr:
		if _, ok := x.X.(*ast.CompositeLit); ok {
			return p.addressParts(x.X, field)
		}
		return field, []ast.Expr{x.X}
	case *ast.KeyValueExpr:
		return field, []ast.Expr{x.Value}
	case *ast.BinaryExpr:
		return field, []ast.Expr{x.X, x.Y}
	case *ast.IndexExpr:
		return field, []ast.Expr{x.X, x.Index}
	case *ast.SelectorExpr:
		return field, []ast.Expr{x.X}
	case *ast.CompositeLit:
		first, rest, _ := strings.Cut(field, ".")
		for _, elt := range x.Elts {
			if pair, ok := elt.(*ast.KeyValueExpr); ok {
				if key := types.ExprString(pair.Key); key == first || field == "" && addressKey.MatchString(key) {
					return rest, []ast.Expr{pair.Value}
				}
			}
		}
		if field == "" {
			return "", x.Elts
		}
	case *ast.CallExpr:
		fn := p.callee(x)
		if fn != nil && fn.Signature().Recv() != nil {
			operands = append(operands, x.Fun)
		}
		for _, arg := range x.Args {
			if !fix.IsContext(p.typeOf(arg)) {
				operands = append(operands, arg)
			}
		}
		// A library function takes its address first, unless it takes only options.
		if fn != nil && !p.declares(fn) && strings.Contains(fn.Pkg().Path(), ".") && fn.Signature().Params().Len() > 1 {
			operands = operands[:min(len(operands), 1)]
		}
	}
	return field, operands
}
