package wire

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// A value is an expression, or one result of a call.
type value struct {
	expr   ast.Expr
	result int
}

// indexAssignments fills in m.assigned, m.callers and m.providers.
func (m *module) indexAssignments() {
	var begun []ast.Node // the functions so far, of which some have ended
	for _, n := range m.nodes {
		switch n := n.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			begun = append(begun, n)
		case *ast.AssignStmt:
			m.assign(variables(m, n.Lhs), n.Rhs)
		case *ast.ValueSpec:
			m.assign(variables(m, n.Names), n.Values)
		case *ast.RangeStmt:
			if n.Value != nil {
				m.assign([]*types.Var{m.variable(n.Value)}, []ast.Expr{n.X})
			}
		case *ast.ReturnStmt:
			for edit.Final(begun).End() <= n.Pos() {
				begun = begun[:len(begun)-1]
			}
			if sig := m.signatureOf(edit.Final(begun)); sig != nil {
				m.assign(slices.Collect(sig.Results().Variables()), n.Results)
			}
		case *ast.CompositeLit:
			m.assignFields(n)
		case *ast.CallExpr:
			for _, fn := range m.callees(n) {
				m.callers[fn] = append(m.callers[fn], n)
				m.assignParams(fn.Signature(), n.Args)
			}
			for _, arg := range n.Args {
				if fn, ok := m.object(arg).(*types.Func); ok && m.declares(fn) {
					m.providers = append(m.providers, fn)
				}
			}
		}
	}
	m.assignCallbackParams()
}

// assignCallbackParams passes the arguments of each call of a variable to the literals that it
// holds, as in withChannel(func(ch *amqp.Channel) error { ... }).
func (m *module) assignCallbackParams() {
	for call := range every[*ast.CallExpr](m) {
		for _, v := range m.assigned[m.variable(call.Fun)] {
			lit, _ := v.expr.(*ast.FuncLit)
			if lit == nil {
				continue
			}
			if sig, ok := m.typeOf(lit).(*types.Signature); ok {
				m.assignParams(sig, call.Args)
			}
		}
	}
}

func (m *module) assignParams(sig *types.Signature, args []ast.Expr) {
	params := slices.Collect(sig.Params().Variables())
	for sig.Variadic() && len(params) < len(args) {
		params = append(params, params[len(params)-1])
	}
	if len(args) == 1 {
		if _, isTuple := m.pkg(args[0]).Info.TypeOf(args[0]).(*types.Tuple); !isTuple {
			params = params[:min(len(params), 1)] // the variadic parameter gets nothing
		}
	}
	m.assign(params, args)
}

func (m *module) assign(to []*types.Var, from []ast.Expr) {
	for i, v := range to {
		switch {
		case v == nil:
		case len(from) == 1:
			m.assigned[v] = append(m.assigned[v], value{from[0], i})
		case i < len(from):
			m.assigned[v] = append(m.assigned[v], value{expr: from[i]})
		}
	}
}

func (m *module) assignFields(lit *ast.CompositeLit) {
	fields, ok := m.typeOf(lit).Underlying().(*types.Struct)
	for i, elt := range lit.Elts {
		if pair, keyed := elt.(*ast.KeyValueExpr); keyed {
			if v := m.variable(pair.Key); v != nil && v.IsField() {
				m.assign([]*types.Var{v}, []ast.Expr{pair.Value})
			}
		} else if ok && i < fields.NumFields() {
			m.assign([]*types.Var{fields.Field(i).Origin()}, []ast.Expr{elt})
		}
	}
}

func variables[E ast.Expr](m *module, list []E) []*types.Var {
	var vars []*types.Var
	for _, x := range list {
		vars = append(vars, m.variable(x))
	}
	return vars
}

// object returns the object that x names, or nil. An element stands for its container.
func (m *module) object(x ast.Expr) types.Object {
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		return m.pkg(x).Info.ObjectOf(x)
	case *ast.SelectorExpr:
		return m.object(x.Sel)
	case *ast.IndexExpr:
		return m.object(x.X)
	}
	return nil
}

func (m *module) variable(x ast.Expr) *types.Var {
	if v, ok := m.object(x).(*types.Var); ok {
		return v.Origin()
	}
	return nil
}

// A trace follows values backwards to the expressions that construct them.
type trace struct {
	*module
	isConstructor func(ast.Expr) bool
	// derivedFrom returns the operand that a library call makes its result from, or nil.
	// The method, as in conn.Channel, stands for its receiver.
	derivedFrom func(*ast.CallExpr) ast.Expr

	constructors map[ast.Expr]bool
	// unknown holds the other expressions at which the trace ended.
	unknown []ast.Expr
	seen    map[value]bool
}

func (m *module) newTrace(isConstructor func(ast.Expr) bool, derivedFrom func(*ast.CallExpr) ast.Expr) *trace {
	return &trace{module: m, isConstructor: isConstructor, derivedFrom: derivedFrom, constructors: map[ast.Expr]bool{}, seen: map[value]bool{}}
}

// underived is the derivedFrom of a trace that ends at every library call.
func underived(*ast.CallExpr) ast.Expr { return nil }

// isComplete reports whether all values come from constructors.
func (t *trace) isComplete() bool { return len(t.constructors) > 0 && len(t.unknown) == 0 }

func (t *trace) expr(x ast.Expr) { t.value(value{expr: x}) }

func (t *trace) value(v value) {
	if v.expr = ast.Unparen(v.expr); t.seen[v] || t.pkg(v.expr).Info.Types[v.expr].IsNil() {
		return
	}
	t.seen[v] = true
	if t.isConstructor(v.expr) {
		t.constructors[v.expr] = true
		return
	}
	if variable := t.variable(v.expr); variable != nil && t.declares(variable) {
		t.contents(variable)
		return
	}
	switch x := v.expr.(type) {
	case *ast.SelectorExpr:
		t.receiver(x)
	case *ast.StarExpr:
		t.expr(x.X)
	case *ast.UnaryExpr:
		t.expr(x.X)
	case *ast.TypeAssertExpr:
		t.expr(x.X)
	case *ast.KeyValueExpr:
		t.expr(x.Value)
	case *ast.CompositeLit:
		if _, ok := t.typeOf(x).Underlying().(*types.Struct); ok {
			t.unknown = append(t.unknown, x)
		}
		for _, elt := range x.Elts {
			t.expr(elt)
		}
	case *ast.CallExpr:
		t.call(x, v.result)
	default:
		t.unknown = append(t.unknown, x)
	}
}

// contents follows the values of v. If the code assigns none, a dependency injection
// container may pass it the result of any provider of that type.
func (t *trace) contents(v *types.Var) {
	values := t.assigned[v]
	if len(values) == 0 {
		for _, fn := range t.providers {
			for result := range fn.Signature().Results().Variables() {
				if types.Identical(result.Type(), v.Type()) {
					values = append(values, t.assigned[result]...)
				}
			}
		}
	}
	for _, x := range values {
		t.value(x)
	}
}

func (t *trace) call(call *ast.CallExpr, result int) {
	info := t.pkg(call).Info
	if fun := info.Types[call.Fun]; fun.IsType() || fun.IsBuiltin() {
		for _, arg := range call.Args {
			if tv := info.Types[arg]; !tv.IsType() && tv.Value == nil {
				t.expr(arg)
			}
		}
	} else if callees := t.callees(call); len(callees) > 0 {
		for _, fn := range callees {
			if results := fn.Signature().Results(); result < results.Len() {
				t.contents(results.At(result))
			}
		}
	} else if from := t.derivedFrom(call); from != nil {
		t.expr(from)
	} else {
		t.unknown = append(t.unknown, call)
	}
}

// receiver follows the operand of a library's method or field.
func (t *trace) receiver(method *ast.SelectorExpr) {
	for _, field := range slices.Backward(t.embeddedFields(method)) {
		if t.declares(field) {
			t.contents(field.Origin())
			return
		}
	}
	t.expr(method.X)
}

// embeddedFields returns the fields through which a method is promoted.
func (m *module) embeddedFields(method *ast.SelectorExpr) []*types.Var {
	selection := m.pkg(method).Info.Selections[method]
	if selection == nil {
		return nil
	}
	var fields []*types.Var
	t, path := selection.Recv(), selection.Index()
	for _, i := range path[:len(path)-1] {
		field := edit.FieldsOf(t)[i]
		fields, t = append(fields, field), field.Type()
	}
	return fields
}
