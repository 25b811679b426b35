package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// runtimeFor returns a generated package dbtx that file may import, or nil.
func runtimeFor(file *edit.File) *edit.Runtime {
	for _, unit := range file.Module.Lookup("Unit") {
		if ssax.IsUnitPackage(unit.Pkg()) && file.Edits().Import(unit.Pkg().Path()) != "" {
			return file.Module.Runtime(unit.Pkg())
		}
	}
	return nil
}

// plumbing handles a call of a function of dbtx.
func (f *frame) plumbing(call *ast.CallExpr, fn *types.Func) {
	if ctx := f.contextArg(call); ctx != nil {
		f.pass(ctx)
		f.derived[call] = !edit.IsContext(f.Info.TypeOf(call))
		pool := call.Args[len(call.Args)-1]
		if wrapper, _ := f.wrapperFor(f.Info.TypeOf(pool)); wrapper != nil && wrapper.Name() == fn.Name() { // joined by an earlier fix
			f.checkCallersTx(pool)
			f.notePool(pool)
		}
	}
}

// use returns the name of a function of dbtx in the file of e, and has it added if necessary.
func (w *walker) use(e *edit.Edits, name string) string {
	w.needs = append(w.needs, name)
	return e.Import(w.dbtx.Types.Path()) + "." + name
}

// wrapperFor returns the function of dbtx that wraps a value of type t, or nil. If t only
// embeds a pool, field selects it.
func (f *frame) wrapperFor(t types.Type) (wrapper types.Object, field string) {
	if t == nil {
		return nil, ""
	}
	for _, name := range []string{"Sqlx", "Gorm", "Pgx", "SQL"} {
		fn, ok := f.dbtx.Whole.Scope().Lookup(name).(*types.Func)
		if !ok || fn.Signature().Params().Len() != 2 {
			continue
		}
		pool := fn.Signature().Params().At(1).Type()
		if types.Identical(t, pool) {
			return fn, ""
		}
		if types.IsInterface(t) && facts.Of(f.Package).Class(t) != catalog.Tx && sharesStatement(t, pool) {
			return f.dbtx.Whole.Scope().Lookup("Join"), ""
		}
		for _, v := range edit.FieldsOf(t) {
			if v.Embedded() && types.Identical(v.Type(), pool) {
				return fn, "." + v.Name()
			}
		}
	}
	return nil, ""
}

// sharesStatement reports whether an interface has one of pool's methods that run SQL.
func sharesStatement(iface, pool types.Type) bool {
	for m := range iface.Underlying().(*types.Interface).Methods() {
		own, _, _ := types.LookupFieldOrMethod(pool, false, nil, m.Name())
		if own != nil && types.Identical(own.Type(), m.Type()) && (m.Signature().Variadic() || strings.HasPrefix(m.Name(), "Begin")) {
			return true
		}
	}
	return false
}

// isEager reports whether values of type t are wrapped where they are assigned or passed,
// rather than where they are used. Such a value may be a transaction or an unfinished query.
func (f *frame) isEager(t types.Type) bool {
	wrapper, field := f.wrapperFor(t)
	return wrapper != nil && field == "" && (wrapper.Name() == "Join" || wrapper.Name() == "Gorm")
}

// yieldsHandle reports whether a result of call can hold an open transaction.
func (f *frame) yieldsHandle(call *ast.CallExpr) bool {
	return slices.ContainsFunc(slices.Collect(f.ResultsOf(call).Variables()), func(v *types.Var) bool { return f.isHandle(v.Type()) })
}

func (f *frame) isHandle(t types.Type) bool { return facts.IsHandle(f.Package, t) || edit.IsContext(t) }

func (f *frame) define(values []ast.Expr) {
	for _, x := range values {
		f.walk(x)
		if f.isEager(f.Info.TypeOf(x)) {
			f.join(x)
		}
	}
}

// statement joins the handles that call uses. It reports whether call is an operation of
// a SQL library or of generated query code, which needs no further visit.
func (f *frame) statement(call *ast.CallExpr, fn *types.Func, info facts.Call) bool {
	sig, ok := f.Info.TypeOf(call.Fun).Underlying().(*types.Signature)
	if !ok {
		return false
	}
	isGenerated := fn != nil && f.isGenerated(fn)
	if isGenerated && f.generatedQuery(call, fn) {
		return true
	}
	isLibrary := info.Kind != "" || isGenerated || fn != nil && !f.module.Declares(fn)
	joined := false
	for i, arg := range call.Args {
		params := sig.Params()
		hasParam := i < params.Len()
		mayPassTx := f.inTx && !isLibrary && hasParam && f.mayHoldTx(params.At(i).Type())
		if mayPassTx && f.Info.Types[arg].IsNil() {
			f.checkBesideTx(arg) // the callee falls back on its pool
		}
		if isLibrary || hasParam && f.isEager(params.At(i).Type()) {
			if f.join(arg) {
				joined = true
				if isLibrary && hasParam {
					f.enterArgumentAdapters(call, params.At(i).Type(), f.Info.TypeOf(arg))
				}
			}
		} else if facts.Of(f.Package).Class(f.Info.TypeOf(arg)) == catalog.Pool {
			f.notePool(arg) // the callee knows it only as a parameter
		}
	}
	if !isLibrary {
		f.derived[call] = joined && f.isEager(f.Info.TypeOf(call)) // a helper that extends a query
		return false
	}
	if method, sel := f.Method(call); method != nil && !joined && (info.Kind != "" || f.isEager(f.Info.TypeOf(sel.X))) {
		if joined = f.join(sel.X); joined {
			f.checkMethod(call, sel)
			f.enterAdapters(call, method, f.Info.TypeOf(sel.X))
		}
	}
	if isGenerated {
		info.Effects = facts.EffectsOf(f.Package, call)
	}
	if joined {
		f.derived[call] = !edit.IsError(f.Info.TypeOf(call))
		f.apply(call, info)
	}
	return joined
}

func (f *frame) isGenerated(fn *types.Func) bool {
	decl := f.module.FuncAt(f.Fset.Position(fn.Pos()))
	return decl != nil && generated.ByOtherTool(decl.Syntax)
}

// generatedMethod returns the method that fn declares in a generated file, or nil.
func generatedMethod(fn *edit.Func) *types.Func {
	if decl, ok := fn.Node.(*ast.FuncDecl); ok && decl.Recv != nil && generated.ByOtherTool(fn.Syntax) {
		return fn.Info.Defs[decl.Name].(*types.Func)
	}
	return nil
}

// apply updates the state for an operation that runs in the unit.
func (f *frame) apply(call *ast.CallExpr, info facts.Call) {
	f.checkStatements(call, info.Statements)
	if info.Effects.Any(facts.ReadsStore | facts.WritesStore) {
		f.statementsRun++
	}
	if info.Effects.Any(facts.WritesStore) && f.failing && !f.releasing {
		f.fail(call, "writes after an error, and that write would be rolled back")
	}
	switch {
	case info.Kind == catalog.Begin, info.Kind == catalog.RunInTx:
		f.checkOptions(call)
		f.inTx = f.inTx || info.Kind == catalog.Begin
	case info.Kind == catalog.Commit:
		f.commit()
	case info.Kind == catalog.SQL && info.Effects.Any(facts.Transacts):
		f.fail(call, "controls a transaction in SQL")
	case info.Effects.Any(facts.WritesStore):
		if f.pending && !f.adapting && f.laterWrite == "" {
			f.laterWrite = f.label(call)
		}
		f.writes++
		f.txWrote, f.pending = f.inTx, f.pending || !f.inTx
	}
}

// checkOptions fails if a transaction has options, which the unit cannot adopt once the message is claimed.
func (f *frame) checkOptions(begin *ast.CallExpr) {
	for _, arg := range begin.Args {
		name := edit.NameOf(f.Info.TypeOf(arg))
		if name != nil && name.Name() == "TxOptions" && !f.Info.Types[arg].IsNil() && !strings.HasSuffix(types.ExprString(arg), "{}") {
			f.fail(begin, "has options that cannot apply to part of a transaction")
		}
	}
}

// enterAdapters walks the module's own implementations of a method that mirrors a
// driver's. dbtx.Join cannot see the pool inside them.
func (f *frame) enterAdapters(call *ast.CallExpr, method *types.Func, t types.Type) {
	iface, ok := t.Underlying().(*types.Interface)
	if !ok || !f.isEager(t) || f.inTx {
		return
	}
	var adapters []token.Position
	for _, obj := range f.module.Implementations(iface) {
		if obj.Pkg() == f.dbtx.Types || !f.holdsPool(obj.Type()) {
			continue
		}
		impl, path, _ := types.LookupFieldOrMethod(obj.Type(), true, method.Pkg(), method.Name())
		if len(path) > 1 {
			f.fail(call, "may run on the pool embedded in "+obj.Name()+", which cannot join the transaction")
		} else if !f.covers(impl) {
			adapters = append(adapters, f.Fset.Position(impl.Pos()))
		}
	}
	// The call itself shows whether it writes; an adapter runs any statement.
	saved, statements, writes, adapting := f.state, f.statementsRun, f.writes, f.adapting
	f.adapting = true
	f.enter(call, method, adapters)
	f.state, f.statementsRun, f.writes, f.adapting = saved, statements, writes, adapting
}

// enterArgumentAdapters is like enterAdapters for a handle of type t that a library takes as
// an interface. The library may call any method of that interface.
func (f *frame) enterArgumentAdapters(call *ast.CallExpr, param, t types.Type) {
	if iface, ok := param.Underlying().(*types.Interface); ok {
		for method := range iface.Methods() {
			if params := method.Signature().Params(); params.Len() > 0 && edit.IsContext(params.At(0).Type()) {
				f.enterAdapters(call, method, t)
			}
		}
	}
}

func (f *frame) holdsPool(t types.Type) bool {
	return slices.ContainsFunc(edit.FieldsOf(t), func(v *types.Var) bool {
		wrapper, _ := f.wrapperFor(v.Type())
		return wrapper != nil
	})
}

// isOpenedPool reports whether every value of v is the result of one call that opens a pool:
// a function that begins no transaction, and is given nothing that could hold one.
func (f *frame) isOpenedPool(v *types.Var) bool {
	o := origin.OriginOfVar(f.module, v)
	call, fn := o.Call()
	if fn == nil || fn.Signature().Recv() != nil || facts.EffectsOf(o.Pkg, call).Any(facts.Transacts) {
		return false
	}
	return !slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return f.isHandle(o.Pkg.Info.TypeOf(arg)) })
}

// join makes the handle x use the unit. It reports false if x is no handle, or one that
// cannot.
func (f *frame) join(x ast.Expr) bool {
	x = ast.Unparen(x)
	if f.slot != nil {
		return f.isDerived(x) || f.findsHelpersTx(x)
	}
	t := f.Info.TypeOf(x)
	wrapper, field := f.wrapperFor(t)
	v := f.Var(x)
	isEagerVar := v != nil && f.isEager(t)
	switch {
	case isEagerVar && f.covers(v) && f.isSingleValued(v), f.isDerived(x):
		return true
	case isEagerVar && v.Kind() == types.ParamVar && !f.isOpenedPool(v):
		f.fail(x, "may be a transaction of the caller")
	}
	if wrapper == nil {
		return f.inTx && t != nil && facts.Of(f.Package).Class(t) == catalog.Tx
	}
	if lookup, ok := x.(*ast.CallExpr); f.inTx && (!ok || f.contextArg(lookup) == nil) {
		if f.isRegion && !f.pending && f.onlyReads(x) {
			return true // it misses no write that it saw before, so it stays on the pool
		}
		if !f.prefersCallersTx() {
			f.checkBesideTx(x)
		}
	}
	f.checkCallersTx(x)
	f.notePool(x)
	if wrapper.Name() == "Gorm" {
		f.checkPlugins(t)
	}
	e := f.edits(x)
	e.Before(x, f.use(e, wrapper.Name())+"("+f.context(x)+", ")
	e.Behind(x, field+")")
	return true
}

// checkCallersTx fails if the handle x is looked up by a call, which may find a transaction that
// was open before the region. dbtx leaves such a handle as it is.
func (f *frame) checkCallersTx(x ast.Expr) {
	if !edit.Is[*ast.CallExpr](x) || !f.isEager(f.Info.TypeOf(x)) {
		return
	}
	if facts.Of(f.Package).MayBeGivenTx(f.Fset.Position(f.region.Pos()), f.Fset.Position(f.region.End())) {
		f.fail(x, "may be a transaction that a caller has begun, in which a new one would have no part")
	}
}

// isSingleValued reports whether v gets only values that define can wrap.
func (f *frame) isSingleValued(v *types.Var) bool {
	return !slices.ContainsFunc(origin.Assignments(f.module, v), func(o origin.Origin) bool {
		return o.Expr == nil || !f.isEager(f.Info.TypeOf(o.Expr)) && !f.inTx
	})
}

// isDerived reports whether x is made from a joined handle, as a query builder or a
// prepared statement is.
func (f *frame) isDerived(x ast.Expr) bool {
	if v := f.Var(x); v != nil && v.Kind() == types.LocalVar && f.covers(v) {
		return slices.ContainsFunc(origin.Assignments(f.module, v), func(o origin.Origin) bool {
			return o.Index == 0 && !o.Out && f.derived[o.Expr] && facts.Of(f.Package).Class(v.Type()) != ""
		})
	}
	return f.derived[x]
}

// checkBesideTx fails if a statement on the pool x, which ran beside an open transaction,
// would behave differently inside it.
func (f *frame) checkBesideTx(x ast.Expr) {
	if f.txWrote || !f.onlyReads(x) {
		f.fail(x, "could not be ruled out as running a statement beside an open transaction, which would become part of it")
	}
}

func (f *frame) mayHoldTx(t types.Type) bool {
	return f.isEager(t) || facts.Of(f.Package).Class(t) == catalog.Tx
}

// prefersCallersTx reports whether the function is called in a transaction, and looks for that in
// a parameter or in its context. It then uses its pool only if it finds none.
func (f *frame) prefersCallersTx() bool {
	testsParameter := func(test *ast.BinaryExpr) bool {
		v := f.Var(test.X)
		return v != nil && v.Kind() == types.ParamVar && f.Info.Types[test.Y].IsNil() && f.mayHoldTx(v.Type())
	}
	readsContext := func(x *ast.TypeAssertExpr) bool {
		call, ok := x.X.(*ast.CallExpr)
		return ok && x.Type != nil && f.Is(call, "context", "Context", "Value") && f.mayHoldTx(f.Info.TypeOf(x.Type))
	}
	return f.enteredInTx && (edit.Contains(f.extent, testsParameter) || edit.Contains(f.extent, readsContext))
}

// onlyReads reports whether the expression around the handle x is a complete query that
// changes nothing.
func (f *frame) onlyReads(x ast.Expr) bool {
	use := ast.Node(x)
	for _, n := range f.Enclosing(x).Around {
		if _, ok := n.(ast.Expr); !ok {
			break
		}
		use = n
	}
	return facts.EffectsOf(f.Package, use)&storeEffects == facts.ReadsStore
}

// A poolUse is a pool that the region uses.
type poolUse struct {
	pkg    *edit.Package
	expr   ast.Expr
	origin origin.Origin
	// field is set if the pool is read from a field of owner.
	field types.Object
	owner types.Type
	// holder is the walker's holder at the use.
	holder *types.Var
}

// notePool fails if x is evidently not the pool of the earlier statements.
func (f *frame) notePool(x ast.Expr) {
	if f.noteFallback(x) {
		return
	}
	use := poolUse{pkg: f.Package, expr: x, origin: origin.OriginOf(f.module, f.Package, x), holder: f.holder}
	source := x
	if v := f.Var(x); v != nil && v.Kind() == types.LocalVar && len(origin.Assignments(f.module, v)) == 1 {
		source = origin.Assignments(f.module, v)[0].Expr
	}
	if sel, ok := source.(*ast.SelectorExpr); ok && f.Info.Selections[sel] != nil {
		use.field, use.owner = f.Info.Uses[sel.Sel], f.Info.TypeOf(sel.X)
	}
	varies := f.holdsDistinctPools(f.VarOf(source))
	if varies {
		f.assume(onePool)
	}
	for _, other := range f.pools {
		siblings := use.field != nil && other.field != nil && use.field != other.field && types.Identical(use.owner, other.owner)
		switch {
		case varies && use.field == other.field && use.holder != other.holder: // two values of one repository type
			f.fail(x, "may be a second pool, which cannot see the transaction")
		case use.isSamePool(other):
		case siblings || use.origin.Distinct(other.origin):
			f.fail(x, "is a second pool, which cannot see the transaction")
		default:
			f.assume(onePool)
		}
	}
	if !slices.Contains(f.pools, use) {
		f.pools = append(f.pools, use)
	}
}

// isSamePool reports whether two uses are taken to be of one pool.
func (u poolUse) isSamePool(other poolUse) bool {
	isSameSource := u.origin == other.origin && u.field == other.field && u.owner == other.owner
	isSameField := u.field != nil && u.field == other.field
	return isSameSource || u.origin.Same(other.origin) || isSameField
}

const onePool = "the statements in the transaction all use one pool"

// holdsDistinctPools reports whether v, which may be nil, is a field that gets pools which the code keeps apart.
func (f *frame) holdsDistinctPools(v *types.Var) bool {
	if v == nil || !v.IsField() {
		return false
	}
	var origins []origin.Origin
	for _, value := range origin.Assignments(f.module, v) {
		if value.Expr == nil {
			continue
		}
		sources := []origin.Origin{value}
		if param := value.Pkg.Var(value.Expr); param != nil && param.Kind() == types.ParamVar { // of a constructor
			sources = origin.Arguments(f.module, param)
		}
		for _, source := range sources {
			if source.Expr != nil && f.isPoolType(source.Pkg.Info.TypeOf(source.Expr)) {
				origins = append(origins, origin.OriginOf(f.module, source.Pkg, source.Expr))
			}
		}
	}
	return slices.ContainsFunc(origins, func(o origin.Origin) bool { return slices.ContainsFunc(origins, o.Distinct) })
}

// generatedQuery handles a call into generated code that keeps its handle in a struct, as
// that of sqlc does, and reports whether call is one. The code cannot be edited, so the
// handle is wrapped where the struct is constructed.
func (f *frame) generatedQuery(call *ast.CallExpr, fn *types.Func) bool {
	constructor, ok := fn.Pkg().Scope().Lookup("New").(*types.Func)
	if !ok {
		return false
	}
	sig, recv := constructor.Signature(), fn.Signature().Recv()
	if sig.Params().Len() != 1 || sig.Results().Len() != 1 || !f.isEager(sig.Params().At(0).Type()) {
		return false
	}
	if recv == nil || !types.Identical(recv.Type(), sig.Results().At(0).Type()) {
		return fn == constructor
	}
	ctx := f.contextArg(call)
	if ctx == nil {
		return true
	}
	f.checkGenerated(call, fn, sig.Params().At(0).Type())
	if !f.inTx || !f.isMadeFromTx(edit.ReceiverOf(call), recv.Type()) {
		if f.inTx {
			f.checkBesideTx(edit.ReceiverOf(call))
		}
		f.pass(ctx)
		f.route(call, constructor)
	}
	f.apply(call, facts.Call{Effects: facts.EffectsOf(f.Package, call)})
	return true
}

// isMadeFromTx reports whether x, which has the methods of generated queries, runs them in the
// open transaction. A field, a receiver or a store that embeds the queries holds the pool.
func (f *frame) isMadeFromTx(x ast.Expr, queries types.Type) bool {
	if _, isCall := x.(*ast.CallExpr); isCall {
		return true
	}
	v := f.Var(x)
	if v == nil || !f.covers(v) || v.Kind() == types.RecvVar {
		return false
	}
	// A parameter was made by the caller only if the transaction was open by then.
	isOwn := v.Kind() == types.LocalVar || f.enteredInTx || len(f.literals) > 0 && f.literals[0].Pos() < v.Pos()
	return isOwn && (types.Identical(v.Type(), queries) || types.IsInterface(v.Type()))
}

// route wraps the pool in every call of constructor.
func (f *frame) route(query *ast.CallExpr, constructor *types.Func) {
	sites := origin.CallsOf(f.module, constructor)
	if len(sites) == 0 || len(sites) != origin.Uses(f.module, constructor) {
		f.fail(query, "is generated code whose pool is set in an unknown place")
	}
	for _, site := range sites {
		call, _ := site.Call()
		pool := call.Args[0]
		t := site.Pkg.Info.TypeOf(pool)
		if inner, ok := pool.(*ast.CallExpr); ok && f.isRoute(site.Pkg, inner) {
			f.routed = append(f.routed, origin.Origin{Pkg: site.Pkg, Expr: inner.Args[0]})
			continue
		}
		if facts.Of(f.Package).Class(t) == catalog.Tx {
			continue
		}
		f.routed = append(f.routed, origin.Origin{Pkg: site.Pkg, Expr: pool})
		file := site.Pkg.File(f.Fset.Position(call.Pos()).Filename)
		wrapper, field := f.wrapperFor(t)
		if file == nil || wrapper == nil {
			f.fail(query, "is generated code whose handle cannot be wrapped")
			return
		}
		e := f.change.In(file)
		e.Before(pool, f.use(e, "Route")+"["+e.Type(constructor.Signature().Params().At(0).Type())+"](")
		e.Behind(pool, field+")")
	}
}

// isRoute reports whether call, which is in p, calls dbtx.Route.
func (f *frame) isRoute(p *edit.Package, call *ast.CallExpr) bool {
	fn := typeutil.StaticCallee(p.Info, call)
	return fn != nil && fn.Pkg() == f.dbtx.Types && fn.Name() == "Route"
}
