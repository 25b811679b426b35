package claim

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"iter"
	"slices"

	"golang.org/x/tools/go/ast/inspector"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// A syntaxIndex indexes the syntax of the user's packages, for the search for copied headers.
type syntaxIndex struct {
	fset     *token.FileSet
	packages map[*token.File]*edit.Package
	syntax   []*ast.File
	// trees holds the files by position.
	trees map[*token.File]*ast.File
	// cursors caches fileCursor. Few files need one.
	cursors memo.Map[*ast.File, inspector.Cursor]
	// funcs holds the declared functions and methods by name.
	funcs map[string][]*types.Func
	// implementations caches the callees of each interface method.
	implementations memo.Map[*types.Func, []*types.Func]
	// assigned holds the values of each variable, field, parameter and result.
	assigned map[*types.Var][]origin.Origin
	// provided holds, by type, the []origin.Origin of the results of the functions that are
	// used as values, as by dependency injection.
	provided typeutil.Map
	// idents is the index of identsNamed.
	idents map[string][]*ast.Ident
}

func newSyntaxIndex(packages []*edit.Package) *syntaxIndex {
	m := &syntaxIndex{packages: map[*token.File]*edit.Package{}, funcs: map[string][]*types.Func{}, trees: map[*token.File]*ast.File{}}
	for _, pkg := range packages {
		m.fset, m.syntax = pkg.Fset, append(m.syntax, pkg.Files...)
		for _, f := range pkg.Files {
			tokens := m.fset.File(f.FileStart)
			m.packages[tokens], m.trees[tokens] = pkg, f
		}
	}
	for decl := range every[*ast.FuncDecl](m) {
		if fn, ok := m.pkg(decl).Info.Defs[decl.Name].(*types.Func); ok {
			m.funcs[fn.Name()] = append(m.funcs[fn.Name()], fn)
		}
	}
	m.assigned = origin.Sources(moduleOf(packages), m.callees)
	m.indexProviders()
	return m
}

// indexProviders fills in m.provided. It needs m.assigned.
func (m *syntaxIndex) indexProviders() {
	seen := map[*types.Func]bool{}
	for call := range every[*ast.CallExpr](m) {
		for _, arg := range call.Args {
			fn, ok := m.object(arg).(*types.Func)
			if !ok || !m.declares(fn) || seen[fn] {
				continue
			}
			seen[fn] = true
			for result := range fn.Signature().Results().Variables() {
				earlier, _ := m.provided.At(result.Type()).([]origin.Origin)
				m.provided.Set(result.Type(), append(earlier, m.assigned[result]...))
			}
		}
	}
}

// every yields the nodes of type N in m.
func every[N ast.Node](m *syntaxIndex) iter.Seq[N] {
	return func(yield func(N) bool) {
		for _, file := range m.syntax {
			for n := range edit.All[N](file) {
				if !yield(n) {
					return
				}
			}
		}
	}
}

// moduleOf returns a module that consists of packages. It prefers their own, which may be indexed already.
func moduleOf(packages []*edit.Package) *edit.Module {
	if len(packages) > 0 {
		if m := packages[0].Module; m != nil && m == m.Original() && slices.Equal(m.Packages, packages) {
			return m
		}
	}
	return &edit.Module{Packages: packages}
}

// enclosing returns the innermost node of type N around c, or nil.
func enclosing[N ast.Node](c inspector.Cursor) (none N) {
	for at := range c.Enclosing() {
		if n, ok := at.Node().(N); ok {
			return n
		}
	}
	return none
}

// fileCursor returns the cursor of the file that contains pos, or the zero Cursor if m has none.
func (m *syntaxIndex) fileCursor(pos token.Pos) inspector.Cursor {
	file := m.trees[m.fset.File(pos)]
	if file == nil {
		return inspector.Cursor{}
	}
	return memo.Get(&m.cursors, file, func(*ast.File) inspector.Cursor {
		c, _ := inspector.New([]*ast.File{file}).Root().FirstChild()
		return c
	})
}

// cursor returns the cursor of n, or the zero Cursor if it is not in m.
func (m *syntaxIndex) cursor(n ast.Node) (c inspector.Cursor) {
	if file := m.fileCursor(n.Pos()); file != c {
		c, _ = file.FindNode(n)
	}
	return c
}

func (m *syntaxIndex) parent(n ast.Node) ast.Node { return m.cursor(n).Parent().Node() }

func (m *syntaxIndex) pkg(n ast.Node) *edit.Package { return m.packages[m.fset.File(n.Pos())] }

func (m *syntaxIndex) declares(obj types.Object) bool {
	return m.packages[m.fset.File(obj.Pos())] != nil
}

// typeOf returns the type of x, or of its first result. It is never nil.
func (m *syntaxIndex) typeOf(x ast.Expr) types.Type {
	if t := m.pkg(x).Info.TypeOf(x); t != nil {
		return edit.FirstType(t)
	}
	return types.Typ[types.Invalid]
}

// callee returns the function or interface method that x calls, or nil.
func (m *syntaxIndex) callee(x ast.Expr) *types.Func {
	if call, ok := x.(*ast.CallExpr); ok {
		if fn, ok := typeutil.Callee(m.pkg(x).Info, call).(*types.Func); ok && fn.Pkg() != nil {
			return fn.Origin()
		}
	}
	return nil
}

// callees returns the functions of the module that call may run. The caller must not modify them.
func (m *syntaxIndex) callees(call *ast.CallExpr) []*types.Func {
	fn := m.callee(call)
	if fn == nil || !m.declares(fn) {
		return nil
	}
	recv := fn.Signature().Recv()
	if recv == nil || !types.IsInterface(recv.Type()) {
		return []*types.Func{fn}
	}
	return memo.Get(&m.implementations, fn, func(*types.Func) (methods []*types.Func) {
		for _, method := range m.funcs[fn.Name()] {
			// Comparing the signatures first is much faster than comparing method sets.
			if types.Identical(method.Type(), fn.Type()) && receiverImplements(method, recv.Type()) {
				methods = append(methods, method)
			}
		}
		return methods
	})
}

// receiverImplements reports whether fn is a method of a type that implements iface, or whose pointer does.
func receiverImplements(fn *types.Func, iface types.Type) bool {
	r := fn.Signature().Recv()
	return r != nil && (types.AssignableTo(r.Type(), iface) || types.AssignableTo(types.NewPointer(r.Type()), iface))
}

// usesOf returns the references to a function or variable.
func (m *syntaxIndex) usesOf(obj types.Object) (uses []*ast.Ident) {
	if obj == nil {
		return nil
	}
	for _, id := range m.identsNamed(obj.Name()) {
		switch used := m.pkg(id).Info.Uses[id].(type) {
		case *types.Func:
			if used.Origin() == obj {
				uses = append(uses, id)
			}
		case *types.Var:
			if used.Origin() == obj {
				uses = append(uses, id)
			}
		}
	}
	return uses
}

// identsNamed returns the identifiers with a name, in source order.
func (m *syntaxIndex) identsNamed(name string) []*ast.Ident {
	if m.idents == nil {
		m.idents = map[string][]*ast.Ident{}
		for id := range every[*ast.Ident](m) {
			m.idents[id.Name] = append(m.idents[id.Name], id)
		}
	}
	return m.idents[name]
}

// constant returns the value of x without quotes, or "" if x is not constant.
func (m *syntaxIndex) constant(x ast.Expr) string {
	switch v := m.pkg(x).Info.Types[x].Value; {
	case v == nil:
		return ""
	case v.Kind() == constant.String:
		return constant.StringVal(v)
	default:
		return v.String()
	}
}

// object returns the object that x names, or nil. x may be nil.
func (m *syntaxIndex) object(x ast.Expr) types.Object {
	if x == nil {
		return nil
	}
	return origin.ObjectOf(m.pkg(x), x)
}

func (m *syntaxIndex) variable(x ast.Expr) *types.Var {
	if x == nil {
		return nil
	}
	return origin.VariableOf(m.pkg(x), x)
}

// isBuilt reports whether the module builds each message that x may hold.
func (m *syntaxIndex) isBuilt(x ast.Expr) bool {
	t := &trace{syntaxIndex: m, seen: map[origin.Origin]bool{}}
	t.expr(x)
	return t.isFound && !t.isLost
}

// A trace follows messages backwards to the expressions that build them.
type trace struct {
	*syntaxIndex
	// isFound is set once it has reached such an expression, and isLost once it has ended elsewhere.
	isFound, isLost bool
	seen            map[origin.Origin]bool
}

func (t *trace) expr(x ast.Expr) { t.value(origin.Origin{Pkg: t.pkg(x), Expr: x}) }

func (t *trace) value(v origin.Origin) {
	if v.Expr = ast.Unparen(v.Expr); t.seen[v] || t.pkg(v.Expr).Info.Types[v.Expr].IsNil() {
		return
	}
	t.seen[v] = true
	if fn := t.callee(v.Expr); edit.Is[*ast.CompositeLit](v.Expr) || fn != nil && fn.FullName() == "github.com/nats-io/nats.go.NewMsg" {
		t.isFound = true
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
	case *ast.CallExpr:
		t.call(x, v.Index)
	default:
		t.isLost = true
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
	} else {
		t.isLost = true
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
func (m *syntaxIndex) embeddedFields(method *ast.SelectorExpr) []*types.Var {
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
