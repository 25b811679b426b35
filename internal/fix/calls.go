package fix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"sort"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Calls describes single calls, for fixers that follow them through the source.
type Calls interface {
	// Call describes the call that ends at a position.
	Call(end token.Position) Call
	// Class returns the class of a type, or "" if it is no handle.
	Class(t types.Type) catalog.Class
}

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
	// Broker is that of the catalog entry. Drops reports whether the call rejects a message for good.
	Broker string
	Drops  bool
	// Outbox is the import path of the outbox that intercepts the call, or "". If it is set,
	// Relayed reports whether the programs that contain a package relay what the call stores.
	Outbox  string
	Relayed func(caller string) (some, all bool)
	// Statements holds what the call itself runs on a database, or passes to a helper as text.
	Statements []Statement
}

// A Statement is a SQL statement or an operation of an ORM.
type Statement struct {
	Form StatementForm
	// Table is "" if it is not known.
	Table string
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
func (p *Package) Describe(call *ast.CallExpr) Call { return p.Calls.Call(p.Fset.Position(call.End())) }

// UsesDatabase reports whether the calls in root, or their callees, may have one of the
// effects on a store other than a key-value store.
func (f *File) UsesDatabase(root ast.Node, effects Effects) bool {
	return f.usesDatabase(root, effects, map[ast.Node]bool{})
}

func (f *File) usesDatabase(root ast.Node, effects Effects, seen map[ast.Node]bool) bool {
	if seen[root] || !f.EffectsOf(root).Any(effects) {
		return false
	}
	seen[root] = true
	for call := range All[*ast.CallExpr](root) {
		info := f.Describe(call)
		if info.Effects.Any(effects) && !info.KeyValue {
			return true
		}
		for _, pos := range info.Callees {
			callee := f.Module.FuncAt(pos)
			if callee == nil && f.EffectsOf(call).Any(effects) || callee != nil && callee.usesDatabase(callee.Node, effects, seen) {
				return true
			}
		}
	}
	return false
}

// A Func is a function declaration or literal.
type Func struct {
	// File can be edited only if ReadOnly is nil.
	*File
	ReadOnly error
	Node     ast.Node
}

// FuncAt returns the innermost function at a position, or nil if the module has none there.
func (m *Module) FuncAt(pos token.Position) *Func { return m.funcs.Get(pos, m.findFunc) }

func (m *Module) findFunc(pos token.Position) *Func {
	p := m.PackageOf(pos.Filename)
	if p == nil {
		return nil
	}
	for _, syntax := range p.Files {
		tokens := p.Fset.File(syntax.FileStart)
		if tokens.Name() != pos.Filename || pos.Line < 1 || pos.Line > tokens.LineCount() {
			continue
		}
		file, err := p.open(pos.Filename)
		if err != nil {
			file = m.readOnly.Get(syntax, p.forReading)
		}
		for _, n := range file.around(tokens.LineStart(pos.Line) + token.Pos(pos.Column-1)) {
			switch n.(type) {
			case *ast.FuncDecl, *ast.FuncLit:
				return &Func{file, err, n}
			}
		}
	}
	return nil
}

// CallsOf returns the static calls of a function.
func (m *Module) CallsOf(fn *types.Func) []Origin { return m.own(m.index().calls[fn]...) }

// Assignments returns the values assigned to a variable. Unknown ones have no Expr.
func (m *Module) Assignments(v *types.Var) []Origin {
	return m.own(m.index().assigned[v.Origin()]...)
}

// Enclosing returns the site of a node of the file.
func (f *File) Enclosing(n ast.Node) *Site {
	path := f.around(n.Pos())
	for len(path) > 1 && path[0] != n {
		path = path[1:]
	}
	call, _ := n.(*ast.CallExpr)
	return &Site{f, call, path}
}

// around returns the nodes whose range includes pos, from the innermost to the file. Unlike
// [File.PathTo], it attributes no white space to a node, which makes it much faster.
func (f *File) around(pos token.Pos) []ast.Node {
	const usualDepth = 16
	path, decls := append(make([]ast.Node, 0, usualDepth), f.Syntax), f.Syntax.Decls
	if i := sort.Search(len(decls), func(i int) bool { return decls[i].End() > pos }); i < len(decls) {
		isComplete := false
		ast.Inspect(decls[i], func(n ast.Node) bool {
			// The walk leaves the innermost node first. Later ones may overlap it: the type of a
			// declared function includes its receiver and name.
			isComplete = isComplete || n == nil
			isInside := !isComplete && n.Pos() <= pos && pos < n.End()
			if isInside {
				path = append(path, n)
			}
			return isInside
		})
	}
	slices.Reverse(path)
	return path
}

// Callees returns the functions of the module that a call may run.
func (p *Package) Callees(call *ast.CallExpr) (list []*Func) {
	for _, pos := range p.Describe(call).Callees {
		if fn := p.Module.FuncAt(pos); fn != nil {
			list = append(list, fn)
		}
	}
	return list
}

// IsHandle reports whether t is a library's handle, or a unit of work: a type that keeps a
// transaction in a field, or an interface of one.
func (p *Package) IsHandle(t types.Type) bool {
	if p.Calls.Class(t) != "" {
		return true
	}
	isTx := func(field types.Type) bool { return p.Calls.Class(field) == catalog.Tx }
	if iface, ok := t.Underlying().(*types.Interface); ok && iface.NumMethods() > 0 && !IsError(t) {
		return slices.ContainsFunc(p.Module.Implementations(iface), func(impl *types.TypeName) bool {
			return ssax.HasField(impl.Type(), isTx)
		})
	}
	return ssax.HasField(t, isTx)
}

// RunsTransaction reports whether the callee of call controls a transaction, whatever its arguments do.
func (p *Package) RunsTransaction(call *ast.CallExpr) bool {
	transacts := func(callee *Func) bool { return callee.EffectsOf(callee.Node).Any(Transacts) }
	return p.Describe(call).Kind == catalog.RunInTx || slices.ContainsFunc(p.Callees(call), transacts)
}

// ResultsOf returns the results of a call. A nil tuple is empty.
func (p *Package) ResultsOf(call *ast.CallExpr) *types.Tuple {
	if sig, ok := p.Info.TypeOf(call.Fun).Underlying().(*types.Signature); ok {
		return sig.Results()
	}
	return nil
}

// Below returns root and the functions of the module that it may run. It does not follow a helper
// into the callbacks of its other callers.
func (f *File) Below(root ast.Node) []*Func {
	list, isListed := []*Func{{File: f, Node: root}}, map[ast.Node]bool{root: true}
	add := func(callees []*Func) {
		for _, callee := range callees {
			if !isListed[callee.Node] {
				list, isListed[callee.Node] = append(list, callee), true
			}
		}
	}
	add(f.calledIn(root, true))
	for i := 1; i < min(len(list), limit.FixCallees.Max()); i++ {
		add(f.Module.called.Get(list[i].Node, func(n ast.Node) []*Func { return list[i].calledIn(n, false) }))
	}
	return list
}

// calledIn returns the functions of the module that the calls in root may run. It leaves out those
// that a parameter holds unless withCallbacks is set.
func (p *Package) calledIn(root ast.Node, withCallbacks bool) (callees []*Func) {
	for call := range All[*ast.CallExpr](root) {
		if v := p.Var(call.Fun); !withCallbacks && v != nil && v.Kind() == types.ParamVar {
			continue
		}
		callees = append(callees, p.Callees(call)...)
		// The analysis skips a helper that reaches no store or broker.
		if fn := typeutil.StaticCallee(p.Info, call); fn != nil && p.Module.Declares(fn) {
			callees = append(callees, p.Module.FuncAt(p.Fset.Position(fn.Pos())))
		}
	}
	return slices.DeleteFunc(callees, func(callee *Func) bool { return callee == nil })
}
