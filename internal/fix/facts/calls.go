package facts

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A Call is what the analysis knows about one call expression.
type Call struct {
	// Kind is that of the callee's catalog entry, or "".
	Kind catalog.Kind
	// Effects excludes those of the callees.
	Effects Effects
	// Callees holds a position in each function that the call may run.
	Callees []token.Position
	// KeyValue reports whether the call accesses a key-value store, and Responds whether
	// it sends an HTTP response.
	KeyValue, Responds bool
	// Refuses reports whether that response has a status other than 2xx.
	Refuses bool
	// WritesBody reports whether the call writes to an http.ResponseWriter, directly or through an encoder.
	WritesBody bool
	// IsGuess reports whether only its name or its shape gives the call its effect.
	IsGuess bool
	// Broker is that of the catalog entry.
	Broker string
	// Statements holds what the call itself runs on a database, or passes to a helper as text.
	Statements []Statement
}

// A Statement is a SQL statement or an operation of an ORM.
type Statement struct {
	Form  StatementForm
	Table ir.TableID
	// Locks reports whether the statement locks existing rows, and Deferred whether it
	// writes to a table with a constraint that is checked at the commit.
	Locks, Deferred bool
}

// A StatementForm says whether a statement can move from one transaction to another.
type StatementForm uint8

// The forms of statement.
const (
	// An OrdinaryStatement only reads or writes rows.
	OrdinaryStatement StatementForm = iota
	// A StatefulStatement controls the session, the transaction or the schema.
	StatefulStatement
	// An AdvisoryLock changes no setting, but is held until its session or transaction ends.
	AdvisoryLock
	// An UnknownStatement has no constant text, or runs a procedure.
	UnknownStatement
	// A SuppliedStatement has its text in a parameter. The calls of its function describe it.
	SuppliedStatement
)

// Describe returns what is known about a call in the package.
func Describe(p *edit.Package, call *ast.CallExpr) Call {
	return Of(p).Call(p.Fset.Position(call.End()))
}

// UsesDatabase reports whether the calls in root, or their callees, may have one of the
// effects on a store other than a key-value store.
func UsesDatabase(f *edit.File, root ast.Node, effects Effects) bool {
	return usesDatabase(f, root, effects, map[ast.Node]bool{})
}

func usesDatabase(f *edit.File, root ast.Node, effects Effects, seen map[ast.Node]bool) bool {
	if seen[root] || !EffectsOf(f.Package, root).Any(effects) {
		return false
	}
	seen[root] = true
	for call := range edit.All[*ast.CallExpr](root) {
		info := Describe(f.Package, call)
		if info.Effects.Any(effects) && !info.KeyValue {
			return true
		}
		for _, pos := range info.Callees {
			callee := f.Module.FuncAt(pos)
			if callee == nil && EffectsOf(f.Package, call).Any(effects) || callee != nil && usesDatabase(callee.File, callee.Node, effects, seen) {
				return true
			}
		}
	}
	return false
}

// Callees returns the functions of the module that a call may run.
func Callees(p *edit.Package, call *ast.CallExpr) (list []*edit.Func) {
	for _, pos := range Describe(p, call).Callees {
		if fn := p.Module.FuncAt(pos); fn != nil {
			list = append(list, fn)
		}
	}
	return list
}

// IsHandle reports whether t is a library's handle, or a unit of work: a type that keeps a
// transaction in a field, or an interface of one.
func IsHandle(p *edit.Package, t types.Type) bool {
	if Of(p).Class(t) != "" {
		return true
	}
	isTx := func(field types.Type) bool { return Of(p).Class(field) == catalog.Tx }
	if iface, ok := t.Underlying().(*types.Interface); ok && iface.NumMethods() > 0 && !edit.IsError(t) {
		return slices.ContainsFunc(p.Module.Implementations(iface), func(impl *types.TypeName) bool {
			return ssax.HasField(impl.Type(), isTx)
		})
	}
	return ssax.HasField(t, isTx)
}

// RunsTransaction reports whether the callee of call controls a transaction, whatever its arguments do.
func RunsTransaction(p *edit.Package, call *ast.CallExpr) bool {
	transacts := func(callee *edit.Func) bool { return EffectsOf(callee.Package, callee.Node).Any(Transacts) }
	return Describe(p, call).Kind == catalog.RunInTx || slices.ContainsFunc(Callees(p, call), transacts)
}

// caches holds what this package has computed from the syntax of one module.
type caches struct {
	called       memo.Map[ast.Node, []*edit.Func] // see Below
	places       []Place                          // see PlacesOf
	initializers []*edit.Func                     // see initializers
}

func cachesOf(m *edit.Module) *caches { return edit.Shared[caches](m) }

// Below returns root and the functions of the module that it may run. It does not follow a helper
// into the callbacks of its other callers.
func Below(f *edit.File, root ast.Node) []*edit.Func {
	list, isListed := []*edit.Func{{File: f, Node: root}}, map[ast.Node]bool{root: true}
	add := func(callees []*edit.Func) {
		for _, callee := range callees {
			if !isListed[callee.Node] {
				list, isListed[callee.Node] = append(list, callee), true
			}
		}
	}
	add(calledIn(f.Package, root, true))
	for i := 1; i < min(len(list), limit.FixCallees.Max()); i++ {
		add(memo.Get(&cachesOf(f.Module).called, list[i].Node, func(n ast.Node) []*edit.Func { return calledIn(list[i].Package, n, false) }))
	}
	return list
}

// calledIn returns the functions of the module that the calls in root may run. It leaves out those
// that a parameter holds unless withCallbacks is set.
func calledIn(p *edit.Package, root ast.Node, withCallbacks bool) (callees []*edit.Func) {
	for call := range edit.All[*ast.CallExpr](root) {
		if v := p.Var(call.Fun); !withCallbacks && v != nil && v.Kind() == types.ParamVar {
			continue
		}
		callees = append(callees, Callees(p, call)...)
		// The analysis skips a helper that reaches no store or broker.
		if fn := typeutil.StaticCallee(p.Info, call); fn != nil && p.Module.Declares(fn) {
			callees = append(callees, p.Module.FuncAt(p.Fset.Position(fn.Pos())))
		}
	}
	return slices.DeleteFunc(callees, func(callee *edit.Func) bool { return callee == nil })
}

// StaticCallee returns the function of the module that call names, or nil.
func StaticCallee(p *edit.Package, call *ast.CallExpr) *edit.Func {
	if fn := typeutil.StaticCallee(p.Info, call); fn != nil && p.Module != nil {
		return p.Module.FuncAt(p.Fset.Position(fn.Pos()))
	}
	return nil
}

// NeverReturns reports whether call, which may be nil, panics or ends the program.
func NeverReturns(p *edit.Package, call *ast.CallExpr) bool {
	if call == nil {
		return false
	}
	switch callee := typeutil.Callee(p.Info, call).(type) {
	case *types.Builtin:
		return callee.Name() == "panic"
	case *types.Func:
		return ssax.NoReturn(callee) || callee.Signature().Results().Len() == 0 && heuristic.FatalFunc.Matches(callee.Name())
	}
	return false
}

// LeadsTo reports whether the call of s may run the call of inner.
func LeadsTo(s, inner *edit.Site) bool {
	return callsBelow(s.File, s.Call, func(at *edit.Site) bool { return at.Call == inner.Call })
}

// PrivateHelper returns the declaration of the callee of s, if that is in the same file and has no other
// use. A fix may then change its signature.
func PrivateHelper(s *edit.Site) (*ast.FuncDecl, *types.Signature) {
	decl := s.Decl(s.Call)
	if decl == nil || decl.Name.IsExported() || !edit.Encloses(s.Syntax, decl) || origin.Uses(s.Module, s.Info.Defs[decl.Name]) != 1 {
		return nil, nil
	}
	return decl, s.Info.Defs[decl.Name].Type().(*types.Signature)
}

// FirstText returns the first constant string argument of a call, and the arguments after it. For
// db.ExecContext(ctx, query, id), they are the SQL text and its parameters. Without one, it returns "", nil.
func FirstText(p *edit.Package, call *ast.CallExpr) (text string, rest []ast.Expr) {
	for i, arg := range call.Args {
		if v := p.Info.Types[arg].Value; v != nil && v.Kind() == constant.String {
			return constant.StringVal(v), call.Args[i+1:]
		}
	}
	return "", nil
}
