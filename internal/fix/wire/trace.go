package wire

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// indexCalls fills in m.callers, m.providers and m.provided. It needs m.assigned.
func (m *module) indexCalls() {
	for call := range every[*ast.CallExpr](m) {
		for _, fn := range m.callees(call) {
			m.callers[fn] = append(m.callers[fn], call)
		}
		for _, arg := range call.Args {
			if fn, ok := m.object(arg).(*types.Func); ok && m.declares(fn) && !m.providers[fn] {
				m.addProvider(fn)
			}
		}
	}
}

func (m *module) addProvider(fn *types.Func) {
	m.providers[fn] = true
	for result := range fn.Signature().Results().Variables() {
		earlier, _ := m.provided.At(result.Type()).([]origin.Origin)
		m.provided.Set(result.Type(), append(earlier, m.assigned[result]...))
	}
}

// object returns the object that x names, or nil. x may be nil.
func (m *module) object(x ast.Expr) types.Object {
	if x == nil {
		return nil
	}
	return origin.ObjectOf(m.pkg(x), x)
}

func (m *module) variable(x ast.Expr) *types.Var {
	if x == nil {
		return nil
	}
	return origin.VariableOf(m.pkg(x), x)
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
	seen    map[origin.Origin]bool
}

func (m *module) newTrace(isConstructor func(ast.Expr) bool, derivedFrom func(*ast.CallExpr) ast.Expr) *trace {
	return &trace{module: m, isConstructor: isConstructor, derivedFrom: derivedFrom, constructors: map[ast.Expr]bool{}, seen: map[origin.Origin]bool{}}
}

// underived is the derivedFrom of a trace that ends at every library call.
func underived(*ast.CallExpr) ast.Expr { return nil }

// isComplete reports whether all values come from constructors.
func (t *trace) isComplete() bool { return len(t.constructors) > 0 && len(t.unknown) == 0 }

func (t *trace) expr(x ast.Expr) { t.value(origin.Origin{Pkg: t.pkg(x), Expr: x}) }

func (t *trace) hasSeen(x ast.Expr) bool { return t.seen[origin.Origin{Pkg: t.pkg(x), Expr: x}] }

func (t *trace) value(v origin.Origin) {
	if v.Expr = ast.Unparen(v.Expr); t.seen[v] || t.pkg(v.Expr).Info.Types[v.Expr].IsNil() {
		return
	}
	t.seen[v] = true
	if t.isConstructor(v.Expr) {
		t.constructors[v.Expr] = true
		return
	}
	if variable := t.variable(v.Expr); variable != nil && t.declares(variable) {
		t.contents(variable)
		return
	}
	switch x := v.Expr.(type) {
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
		t.call(x, v.Index)
	default:
		t.unknown = append(t.unknown, x)
	}
}

// contents follows the values of v. If the code assigns none, a dependency injection
// container may pass it the result of any provider of that type.
func (t *trace) contents(v *types.Var) {
	values := t.assigned[v]
	if len(values) == 0 {
		values, _ = t.provided.At(v.Type()).([]origin.Origin)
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
