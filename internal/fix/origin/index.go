package origin

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// An index lists the assignments, calls and uses in the syntax of a module.
type index struct {
	assigned  map[*types.Var][]Origin   // the expressions assigned to each variable
	inLiteral map[*types.Var]bool       // the untagged fields of the structs that have a literal with elements
	omittedIn map[*types.Var][]ast.Node // the declarations with a literal that leaves out each field
	zeroed    map[*types.Var]bool       // the fields of the structs of which an instance starts empty
	params    map[*types.Var]parameter
	calls     map[types.Object][]Origin // the calls of each function or func variable
	uses      map[types.Object]int
	// flows holds what else a variable may get: the results that are returned, the elements that are
	// stored in it, and the collections that it ranges over. See Sources.
	flows map[*types.Var][]Origin
	// allCalls holds the elements of calls in source order.
	allCalls []Origin
}

// caches holds what this package has computed from the syntax of one module.
type caches struct {
	index   *index
	origins map[*types.Var]Origin
}

func cachesOf(m *edit.Module) *caches { return edit.Shared[caches](m) }

// indexOf returns the index of m, which it builds on first use. An extended module has the syntax of
// the original and shares that index, so the origins in it must pass through [ownOrigins].
func indexOf(m *edit.Module) *index {
	c := cachesOf(m.Original())
	if c.index == nil {
		c.index = newIndex(m.Original().Packages)
	}
	return c.index
}

// ownOrigins returns origins from the index with the packages of m.
func ownOrigins(m *edit.Module, origins ...Origin) []Origin {
	if m == m.Original() {
		return origins
	}
	origins = slices.Clone(origins)
	for i, o := range origins {
		origins[i].Pkg = m.CopyOf(o.Pkg)
	}
	return origins
}

// CallsOf returns the static calls of a function.
func CallsOf(m *edit.Module, fn *types.Func) []Origin { return ownOrigins(m, indexOf(m).calls[fn]...) }

// Assignments returns the values assigned to a variable. Unknown ones have no Expr.
func Assignments(m *edit.Module, v *types.Var) []Origin {
	return ownOrigins(m, indexOf(m).assigned[v.Origin()]...)
}

// AllCalls returns the calls of m in source order. The caller must not change the list.
func AllCalls(m *edit.Module) []Origin { return ownOrigins(m, indexOf(m).allCalls...) }

// OmittedIn returns the declarations with a keyed struct literal that leaves out a field.
func OmittedIn(m *edit.Module, field *types.Var) []ast.Node { return indexOf(m).omittedIn[field] }

// StartsEmpty reports whether m makes an instance of the struct of field in which no field is set.
func StartsEmpty(m *edit.Module, field *types.Var) bool { return indexOf(m).zeroed[field] }

func newIndex(packages []*edit.Package) *index {
	ix := &index{
		assigned: map[*types.Var][]Origin{}, inLiteral: map[*types.Var]bool{}, omittedIn: map[*types.Var][]ast.Node{},
		params: map[*types.Var]parameter{}, calls: map[types.Object][]Origin{}, uses: map[types.Object]int{},
		flows: map[*types.Var][]Origin{}, zeroed: map[*types.Var]bool{},
	}
	for _, p := range packages {
		for _, obj := range p.Info.Uses {
			ix.uses[obj]++
		}
		for _, f := range p.Files {
			ast.PreorderStack(f, nil, func(n ast.Node, stack []ast.Node) bool {
				ix.add(p, n, stack)
				return true
			})
		}
	}
	return ix
}

func (ix *index) add(p *edit.Package, n ast.Node, stack []ast.Node) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, lhs := range n.Lhs {
			if ix.assign(p, lhs, assignedValue(p, n.Rhs, i)); n.Tok != token.ASSIGN && n.Tok != token.DEFINE {
				ix.assign(p, lhs, Origin{})
			}
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if len(n.Values) > 0 {
				ix.assign(p, name, assignedValue(p, n.Values, i))
			} else if t := p.Info.TypeOf(name); t != nil && !isPointer(t) {
				ix.addEmpty(t)
			}
		}
	case *ast.IncDecStmt:
		ix.assign(p, n.X, Origin{})
	case *ast.RangeStmt:
		ix.assign(p, n.Key, Origin{})
		ix.assign(p, n.Value, Origin{})
		ix.flow(VariableOf(p, n.Value), Origin{Pkg: p, Expr: n.X})
	case *ast.ReturnStmt:
		ix.addResults(p, n, stack)
	case *ast.UnaryExpr:
		if n.Op == token.AND {
			call, i := enclosingCall(p, n, stack)
			call.Index, call.Out = i, call.Expr != nil
			ix.assign(p, n.X, call)
		}
	case *ast.CompositeLit:
		ix.addFields(p, n)
		ix.addOmissions(p, n, stack[1]) // below the file
		if len(n.Elts) == 0 && !isPlaceholder(stack) {
			ix.addEmpty(p.Info.TypeOf(n))
		}
	case *ast.CallExpr:
		callee := typeutil.Callee(p.Info, n)
		if callee == types.Universe.Lookup("new") && len(n.Args) == 1 && p.Info.Types[n.Args[0]].IsType() && !isPlaceholder(stack) {
			ix.addEmpty(p.Info.TypeOf(n.Args[0]))
		}
		ix.allCalls = append(ix.allCalls, Origin{Pkg: p, Expr: n})
		ix.calls[callee] = append(ix.calls[callee], Origin{Pkg: p, Expr: n})
	case *ast.FuncDecl:
		if fn, ok := p.Info.Defs[n.Name].(*types.Func); ok && n.Recv == nil {
			ix.addParams(fn.Signature(), parameter{of: fn})
		} else if ok { // a method may also be called through an interface
			ix.params[fn.Signature().Recv()] = parameter{}
			ix.addParams(fn.Signature(), parameter{})
		}
	case *ast.FuncLit:
		if sig, ok := p.Info.TypeOf(n).(*types.Signature); ok {
			call, i := enclosingCall(p, n, stack)
			ix.addParams(sig, parameter{passedTo: call, arg: i})
		}
	}
}

func (ix *index) flow(to *types.Var, value Origin) {
	if to != nil {
		ix.flows[to] = append(ix.flows[to], value)
	}
}

func (ix *index) addResults(p *edit.Package, ret *ast.ReturnStmt, stack []ast.Node) {
	for _, n := range slices.Backward(stack) {
		var t types.Type
		switch n := n.(type) {
		case *ast.FuncLit:
			t = p.Info.TypeOf(n)
		case *ast.FuncDecl:
			t = p.Info.TypeOf(n.Name)
		default:
			continue
		}
		if sig, ok := t.(*types.Signature); ok {
			for i := range sig.Results().Len() {
				ix.flow(sig.Results().At(i), assignedValue(p, ret.Results, i))
			}
		}
		return
	}
}

func (ix *index) addParams(sig *types.Signature, param parameter) {
	for param.index = range sig.Params().Len() {
		ix.params[sig.Params().At(param.index)] = param
	}
}

func (ix *index) addFields(p *edit.Package, lit *ast.CompositeLit) {
	t := p.Info.TypeOf(lit)
	if t == nil {
		return
	}
	if ptr, ok := t.Underlying().(*types.Pointer); ok {
		t = ptr.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok {
		return
	}
	for i := range s.NumFields() {
		if len(lit.Elts) > 0 && s.Tag(i) == "" { // otherwise a container may inject the field
			ix.inLiteral[s.Field(i).Origin()] = true
		}
	}
	for i, elt := range lit.Elts {
		if kv, ok := elt.(*ast.KeyValueExpr); ok {
			ix.assign(p, kv.Key, Origin{Pkg: p, Expr: kv.Value})
		} else if i < s.NumFields() { // wiring also reads code with errors
			field := s.Field(i).Origin()
			ix.assigned[field] = append(ix.assigned[field], Origin{Pkg: p, Expr: elt})
		}
	}
}

func (ix *index) assign(p *edit.Package, lhs ast.Expr, value Origin) {
	switch lhs := ast.Unparen(lhs).(type) {
	case *ast.SelectorExpr:
		ix.assign(p, lhs.Sel, value)
	case *ast.IndexExpr:
		ix.assign(p, lhs.X, Origin{})
		ix.flow(VariableOf(p, lhs), value)
	case *ast.Ident:
		if v, ok := p.Info.ObjectOf(lhs).(*types.Var); ok {
			ix.assigned[v.Origin()] = append(ix.assigned[v.Origin()], value)
		}
	}
}

// assignedValue returns the value that the right side of an assignment gives operand i.
func assignedValue(p *edit.Package, rhs []ast.Expr, i int) Origin {
	if len(rhs) == 1 {
		return Origin{Pkg: p, Expr: ast.Unparen(rhs[0]), Index: i}
	}
	if i >= len(rhs) { // a bare return, or code with an error
		return Origin{}
	}
	return Origin{Pkg: p, Expr: rhs[i]}
}

// enclosingCall returns the call that has x as an argument, and the argument's index.
func enclosingCall(p *edit.Package, x ast.Expr, stack []ast.Node) (Origin, int) {
	if call, ok := stack[len(stack)-1].(*ast.CallExpr); ok && call.Fun != x {
		return Origin{Pkg: p, Expr: call}, slices.Index(call.Args, x)
	}
	return Origin{}, 0
}

// addEmpty records that an instance of t starts with no field set.
func (ix *index) addEmpty(t types.Type) {
	if t == nil {
		return
	}
	for _, field := range edit.FieldsOf(t) {
		ix.zeroed[field] = true
	}
}

func isPointer(t types.Type) bool {
	_, ok := t.Underlying().(*types.Pointer)
	return ok
}

// isPlaceholder reports whether the empty value below the nodes of stack is one that nothing uses:
//
//	var _ Publisher = &Bus{}
//	return Bus{}, err
func isPlaceholder(stack []ast.Node) bool {
	for _, n := range slices.Backward(stack) {
		switch n := n.(type) {
		case *ast.UnaryExpr:
		case *ast.ValueSpec:
			return n.Names[0].Name == "_"
		case *ast.ReturnStmt:
			last, isName := n.Results[len(n.Results)-1].(*ast.Ident)
			return len(n.Results) > 1 && (!isName || last.Name != "nil")
		default:
			return false
		}
	}
	return false
}

// addOmissions records the fields that a keyed struct literal in the declaration decl does not set.
func (ix *index) addOmissions(p *edit.Package, lit *ast.CompositeLit, decl ast.Node) {
	if len(lit.Elts) == 0 || !edit.Is[*ast.KeyValueExpr](lit.Elts[0]) || p.Info.TypeOf(lit) == nil {
		return
	}
	for _, field := range edit.FieldsOf(p.Info.TypeOf(lit)) {
		sets := func(x ast.Expr) bool {
			pair, ok := x.(*ast.KeyValueExpr)
			return ok && p.Var(pair.Key) == field
		}
		list := ix.omittedIn[field]
		if isRecorded := len(list) > 0 && list[len(list)-1] == decl; !isRecorded && !slices.ContainsFunc(lit.Elts, sets) {
			ix.omittedIn[field] = append(list, decl)
		}
	}
}
