package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file describes what code does besides its [Effects], which decides whether it can move.

// IsQuiet reports whether root does nothing that others could see, except log, and waits for
// nothing. It ignores the call except, which may be nil, but not its operands.
func IsQuiet(f *edit.File, root ast.Node, except *ast.CallExpr) bool {
	send := SendIn(f, except)
	return !edit.Contains(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.DeferStmt, *ast.SendStmt, *ast.SelectStmt:
			return true
		case *ast.GoStmt:
			return n.Call != except
		case *ast.UnaryExpr:
			return n.Op == token.ARROW
		case *ast.CallExpr:
			return n != except && n != send && !isQuietCall(f, n)
		}
		return false
	})
}

// SendIn returns the publish whose outcome call reads, as in rdb.XAdd(ctx, entry).Err(), or else call, which may be nil.
func SendIn(f *edit.File, call *ast.CallExpr) *ast.CallExpr {
	if call != nil && len(call.Args) == 0 {
		if inner, ok := edit.ReceiverOf(call).(*ast.CallExpr); ok && Describe(f.Package, inner).Effects.Any(Publishes) {
			return inner
		}
	}
	return call
}

func isQuietCall(f *edit.File, call *ast.CallExpr) bool {
	fn, _ := typeutil.Callee(f.Info, call).(*types.Func)
	switch tv := f.Info.Types[call.Fun]; {
	case tv.IsType(), tv.IsBuiltin():
		return true
	case fn == nil, EffectsOf(f.Package, call) != 0:
		return false
	case fn.Pkg() == nil, onlyFormats(f, call, fn), Of(f.Package).Quiet(fn):
		return true
	case len(call.Args) == 0 && edit.IsContext(f.Info.TypeOf(call)): // as in r.Context()
		return true
	case f.Module.Declares(fn):
		return false
	case !strings.Contains(fn.Pkg().Path(), "."):
		return catalog.IsInertStdlib(fn.Pkg().Path())
	}
	// A library needs a client or a context to reach anything.
	return fn.Signature().Recv() == nil && ssax.Param(fn.Signature(), edit.IsContext) == catalog.NoArg
}

// MayAct reports whether root may do more than compute values, log, answer a request and clean up.
// Unlike for [IsQuiet], a call counts if it is made for its effect on memory, as on a buffer behind a writer.
func MayAct(f *edit.File, root ast.Node) bool {
	return edit.Contains(root, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return edit.Is[*ast.SendStmt](n)
		}
		stmt, mayFail := &ast.ExprStmt{X: call}, edit.EndsInError(f.ResultsOf(call))
		switch {
		case EffectsOf(f.Package, call).Any(Durable):
			return true
		case f.Tells(stmt), Describe(f.Package, call).Responds, edit.IsCleanup(stmt) && !mayFail:
			return false
		}
		return mayFail || f.Info.Types[call].IsVoid() || !isQuietCall(f, call)
	})
}

// onlyFormats reports whether a call of fn logs, or returns its receiver as text.
func onlyFormats(f *edit.File, call *ast.CallExpr, fn *types.Func) bool {
	isText := len(call.Args) == 0 && slices.Contains([]string{"String", "Bytes", "Hex"}, fn.Name())
	return isText || f.Tells(&ast.ExprStmt{X: call}) || !f.Module.Declares(fn) && heuristic.OutputCall.Matches(fn.FullName())
}

// Memory is a set of places in memory. It does not tell the instances of a field or a type apart,
// which makes it hold for aliases. Errors and contexts are left out.
type Memory struct {
	// Vars holds variables and fields.
	Vars map[*types.Var]bool
	// targets holds the pointer, slice and map types whose elements are in the set.
	targets map[string]bool
}

func newMemory() Memory { return Memory{map[*types.Var]bool{}, map[string]bool{}} }

// IsEmpty reports whether m has no place.
func (m Memory) IsEmpty() bool { return len(m.Vars)+len(m.targets) == 0 }

// Overlaps reports whether m and other may share a place.
func (m Memory) Overlaps(other Memory) bool {
	return sharesKey(m.Vars, other.Vars) || sharesKey(m.targets, other.targets)
}

func sharesKey[K comparable](a, b map[K]bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(a)), func(key K) bool { return b[key] })
}

func (m Memory) addVar(v *types.Var) {
	if v != nil && !edit.IsError(v.Type()) && !edit.IsContext(v.Type()) {
		m.Vars[v.Origin()] = true
	}
}

// addContents adds what a value of type t holds or refers to.
func (m Memory) addContents(t types.Type) {
	switch u := t.Underlying().(type) {
	case interface{ Elem() types.Type }:
		if key := t.Underlying().String(); !m.targets[key] {
			m.targets[key] = true
			m.addContents(u.Elem())
		}
	case *types.Struct:
		for field := range u.Fields() {
			m.addVar(field)
			m.addContents(field.Type())
		}
	}
}

// MemoryOf returns what root and its callees may read and modify. It ignores the callee and the
// receiver of except, which may be nil.
func MemoryOf(f *edit.File, root ast.Node, except *ast.CallExpr) (reads, writes Memory) {
	reads, writes = newMemory(), newMemory()
	send := SendIn(f, except)
	code := []*edit.Func{{File: f, Node: root}}
	for call := range edit.All[*ast.CallExpr](root) {
		if call != except && call != send && !f.Tells(&ast.ExprStmt{X: call}) {
			code = append(code, Below(f, call)[1:]...)
		}
		// The analysis skips a closure that reaches no store or broker.
		if lit, ok := origin.OriginOf(f.Module, f.Package, call.Fun).Expr.(*ast.FuncLit); ok && edit.Encloses(f.Syntax, lit) {
			code = append(code, Below(f, lit)...)
		}
	}
	for _, fn := range code {
		ast.PreorderStack(fn.Node, []ast.Node{nil}, func(n ast.Node, stack []ast.Node) bool {
			if send != nil && n == send.Fun {
				return false
			}
			if x, ok := n.(ast.Expr); ok && fn.VarOf(x) != nil {
				reads.addVar(fn.VarOf(x))
				if outer, ok := stack[len(stack)-1].(*ast.SelectorExpr); !ok || fn.VarOf(outer) == nil { // it is used as a whole
					reads.addContents(fn.VarOf(x).Type())
				}
			}
			if n != ast.Node(except) && n != ast.Node(send) {
				writes.addWrites(fn, n)
			}
			return true
		})
	}
	return reads, writes
}

// MayWriteAliased reports whether stmt, in the function of s, may change memory to which a value of
// any type could refer, as through an interface. Logs, answers and cleanups do not count.
func MayWriteAliased(s *edit.Site, stmt ast.Stmt) bool {
	if deferred, ok := stmt.(*ast.DeferStmt); ok {
		stmt = &ast.ExprStmt{X: deferred.Call}
	}
	if call := edit.CallOf(stmt); edit.IsCleanup(stmt) || call != nil && Describe(s.Package, call).Responds {
		return false
	}
	_, writes := MemoryOf(s.File, stmt, nil)
	isAliased := func(v *types.Var) bool {
		takesAddress := func(x *ast.UnaryExpr) bool { return x.Op == token.AND && s.Var(x.X) == v }
		return v.IsField() || v.Kind() == types.PackageVar || edit.Contains(s.Syntax, takesAddress)
	}
	return len(writes.targets) > 0 || slices.ContainsFunc(slices.Collect(maps.Keys(writes.Vars)), isAliased)
}

// addWrites adds what the node n of fn itself modifies.
func (m Memory) addWrites(fn *edit.Func, n ast.Node) {
	through := func(x ast.Expr) {
		switch t := fn.Info.TypeOf(x).Underlying().(type) {
		case *types.Pointer:
			m.addContents(t)
		case *types.Map, *types.Slice, *types.Array:
			m.targets[t.String()] = true
		}
	}
	assign := func(places ...ast.Expr) {
		for _, x := range places {
			switch x := ast.Unparen(x).(type) {
			case *ast.IndexExpr:
				through(x.X)
			case *ast.StarExpr:
				through(x.X)
			default:
				// A callee's own variables do not outlive it.
				if v := fn.VarOf(x); v != nil && !edit.Declares(fn.Node, v) {
					m.addVar(v)
				}
			}
		}
	}
	assign(edit.Targets(n)...)
	if call, ok := n.(*ast.CallExpr); ok {
		for _, x := range modifiableOperands(fn.File, call) {
			if address, ok := x.(*ast.UnaryExpr); ok && address.Op == token.AND {
				assign(address.X)
			} else if fn.VarOf(x) != nil {
				through(x)
			}
		}
	}
}

// modifiableOperands returns the operands through which a call may write, unless its body shows that.
func modifiableOperands(f *edit.File, call *ast.CallExpr) []ast.Expr {
	switch callee := typeutil.Callee(f.Info, call).(type) {
	case *types.Builtin:
		if slices.Contains([]string{"clear", "copy", "delete"}, callee.Name()) {
			return call.Args[:1]
		}
		return nil
	case *types.Func:
		if onlyFormats(f, call, callee) || Encodes(callee) && !edit.IsError(f.Info.TypeOf(call)) || edit.IsContext(f.Info.TypeOf(call)) {
			return nil
		}
		if static := typeutil.StaticCallee(f.Info, call); static != nil && f.Module.Declares(static) {
			return slices.DeleteFunc(slices.Clone(call.Args), func(x ast.Expr) bool {
				return !edit.Is[*ast.UnaryExpr](x) && ssax.Param(static.Signature(), isAny) == catalog.NoArg
			})
		}
		if _, sel := f.Method(call); sel != nil && hasPointerReceiver(callee) {
			return append([]ast.Expr{&ast.UnaryExpr{Op: token.AND, X: sel.X}}, call.Args...)
		}
	}
	if f.Info.Types[call.Fun].IsType() {
		return nil
	}
	return call.Args
}

// isAny reports whether t is the empty interface, which hides the type of what is written through it.
func isAny(t types.Type) bool {
	return types.Identical(t.Underlying(), types.NewInterfaceType(nil, nil))
}

func hasPointerReceiver(method *types.Func) bool {
	_, ok := method.Signature().Recv().Type().(*types.Pointer)
	return ok
}

// SetsAny reports whether root, or code that it runs, assigns to one of the variables.
func SetsAny(f *edit.File, root ast.Node, vars map[*types.Var]bool) bool {
	return slices.ContainsFunc(Below(f, root), func(fn *edit.Func) bool {
		isTarget := func(x ast.Expr) bool { return isPlaceOf(fn, x, vars) }
		return edit.Contains(fn.Node, func(n ast.Node) bool { return slices.ContainsFunc(placesSetBy(fn.File, n), isTarget) })
	})
}

// A Place is an operand that a declared function changes.
type Place struct {
	*edit.Func
	X ast.Expr
}

// PlacesOf returns where the functions of a module assign to one of the variables.
func PlacesOf(m *edit.Module, vars map[*types.Var]bool) []Place {
	c := cachesOf(m)
	if c.places == nil {
		c.places = findPlaces(m)
	}
	var places []Place
	for _, p := range c.places {
		if isPlaceOf(p.Func, p.X, vars) {
			places = append(places, p)
		}
	}
	return places
}

func findPlaces(m *edit.Module) []Place {
	places := []Place{}
	for _, p := range m.Packages {
		for _, file := range p.Files {
			for _, decl := range file.Decls {
				fn := m.FuncAt(p.Fset.Position(decl.Pos()))
				if fn == nil {
					continue
				}
				for n := range ast.Preorder(fn.Node) {
					for _, x := range placesSetBy(fn.File, n) {
						places = append(places, Place{fn, x})
					}
				}
			}
		}
	}
	return places
}

// isPlaceOf reports whether setting x, in fn, may change one of the variables.
func isPlaceOf(fn *edit.Func, x ast.Expr, vars map[*types.Var]bool) bool {
	isAlias := func(x ast.Expr) bool {
		v := origin.VariableOf(fn.Package, x)
		refers := func(o origin.Origin) bool {
			if address, ok := o.Expr.(*ast.UnaryExpr); ok {
				o.Expr = address.X
			}
			return vars[origin.VariableOf(o.Pkg, o.Expr)]
		}
		return v != nil && (vars[v] || slices.ContainsFunc(slices.Concat(origin.Assignments(fn.Module, v), origin.Arguments(fn.Module, v)), refers))
	}
	switch x := x.(type) {
	case *ast.StarExpr:
		return isAlias(x.X) || slices.ContainsFunc(edit.FieldsOf(fn.Info.TypeOf(x)), func(v *types.Var) bool { return vars[v] })
	case *ast.IndexExpr:
		return isAlias(x.X)
	}
	return vars[fn.VarOf(x)]
}

// placesSetBy returns what n itself changes. Unlike for [MemoryOf], a call of a client or a lock changes nothing.
func placesSetBy(f *edit.File, n ast.Node) (places []ast.Expr) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return edit.Targets(n)
	}
	isBuffer := func(x ast.Expr) bool { return ssax.HasMember(f.Info.TypeOf(x), "Grow") }
	atomic := atomicOperand(f, call)
	switch method, sel := f.Method(call); {
	case atomic != nil && strings.HasPrefix(heuristic.Unqualified(f.CalleeName(call)), "Load") && len(call.Args) < 2:
		return nil
	case atomic != nil:
		return []ast.Expr{atomic}
	case method == nil, onlyFormats(f, call, method):
	case ssax.IsMap(f.Info.TypeOf(sel.X)) && f.ResultsOf(call).Len() == 0, isBuffer(sel.X):
		places = append(places, sel.X)
	}
	if f.Info.Types[call.Fun].IsBuiltin() {
		return modifiableOperands(f, call)
	}
	for _, x := range call.Args {
		if address, ok := x.(*ast.UnaryExpr); ok && address.Op == token.AND {
			places = append(places, address.X)
		} else if edit.Plain(x) && isBuffer(x) {
			places = append(places, x)
		}
	}
	return places
}

// atomicOperand returns the atomic variable or sync.Map on which call operates, or nil.
func atomicOperand(f *edit.File, call *ast.CallExpr) ast.Expr {
	switch fn := typeutil.StaticCallee(f.Info, call); {
	case f.Is(call, "sync", "Map", "Load", "Store", "Delete", "LoadOrStore"):
	case fn == nil, fn.Pkg().Name() != "atomic":
		return nil
	case fn.Signature().Recv() == nil && len(call.Args) > 0 && edit.Is[*ast.UnaryExpr](call.Args[0]):
		return call.Args[0].(*ast.UnaryExpr).X
	}
	return edit.ReceiverOf(call)
}

// GlobalsOf returns the package-level variables of the module that root and its callees mention.
func GlobalsOf(f *edit.File, root ast.Node) (globals []*types.Var) {
	for _, fn := range Below(f, root) {
		for _, v := range fn.VarsIn(fn.Node) {
			if f.Module.Declares(v) && v.Kind() == types.PackageVar {
				globals = append(globals, v)
			}
		}
	}
	return globals
}
