package txregion

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

const (
	storeEffects = facts.ReadsStore | facts.WritesStore | facts.Transacts
	unitEffects  = storeEffects | facts.Publishes
)

var (
	errNoRuntime = errors.New("the module has no generated package dbtx")
	errNoWrite   = errors.New("the change is not written through database/sql, sqlx, pgx or gorm")
)

// A state describes a point on a path through the region.
type state struct {
	// pending is set once a write is uncommitted that was durable in the original code.
	pending bool
	// inTx is set in a transaction that the code begins itself, and txWrote after its
	// first write.
	inTx, txWrote bool
	// failing is set in a branch that handles an error.
	failing bool
	// locked holds the tables with locked rows that the original code had released by now, and
	// txLocked those that its open transaction has locked.
	locked, txLocked tableSet
}

func (s state) union(t state) state {
	return state{
		pending:  s.pending || t.pending,
		inTx:     s.inTx || t.inTx,
		txWrote:  s.txWrote || t.txWrote,
		failing:  s.failing,
		locked:   s.locked | t.locked,
		txLocked: s.txLocked | t.txLocked,
	}
}

// hasWriteToKeep reports whether a write is uncommitted on a path that handles no error.
func (s state) hasWriteToKeep() bool { return s.pending && !s.failing }

type walker struct {
	state
	change *edit.Change
	module *edit.Module
	dbtx   *edit.Runtime
	// region is the code around which the unit begins.
	region ast.Node
	// slot is set if the module's own helper takes the place of the unit.
	slot *slot
	// holder is the field whose method the walk has entered last, as in s.orders.Save, or nil.
	holder *types.Var
	// needs holds the names in dbtx that the edits use.
	needs []string
	// routed holds the pools that generated queries are built from.
	routed []origin.Origin
	visits map[visit]*summary
	// entered counts the visits below the current call of the region.
	entered int
	pools   []poolUse
	// derived holds the calls whose results are made from joined handles.
	derived map[ast.Expr]bool
	// statementsRun and writes count the operations moved into the transaction so far.
	statementsRun, writes int
	tables                []ir.TableID
	// laterWrite labels the first write whose failure would undo one that the original code keeps, or is "".
	laterWrite string
	// laterCalls holds the calls of the region that make this write or one after it.
	laterCalls []*ast.CallExpr
	// adapting is set in a method that mirrors a driver's, and releasing in a statement that
	// satisfies release, which may be nil.
	adapting, releasing bool
	release             func(*edit.File, ast.Stmt) bool
	// ownsContext is set in and below code that may cancel a context before the commit, and cacheLags
	// once the update of a cache waits for the commit.
	ownsContext, cacheLags bool
	late                   lateErrors
	assumptions            []string
	obstacles              Obstacles
}

// result returns the error of a finished walk.
func (w *walker) result() error {
	switch {
	case len(w.obstacles) > 0:
		return w.obstacles
	case w.writes == 0:
		return errNoWrite
	}
	return w.dbtx.Provide(w.change, w.needs)
}

type visit struct {
	fn    ast.Node
	entry state
	// These are the fields of the walker.
	ownsContext, cacheLags bool
}

// A summary is the result of walking a callee.
type summary struct {
	done, needsCtx        bool
	statementsRun, writes int
	exit                  state
}

func newWalker(c *edit.Change, file *edit.File) *walker {
	return &walker{change: c, module: file.Module, dbtx: runtimeFor(file), visits: map[visit]*summary{}, derived: map[ast.Expr]bool{}}
}

func (w *walker) assume(text string) {
	if !slices.Contains(w.assumptions, text) {
		w.assumptions = append(w.assumptions, text)
	}
}

// A frame is the walk of the region or of one callee.
type frame struct {
	*walker
	*edit.Func
	// extent is the code that the walk covers.
	extent   ast.Node
	isRegion bool
	// ctx is the expression that carries the transaction, and carrier its variable if the
	// original code has one.
	ctx      string
	carrier  types.Object
	needsCtx bool
	// returned joins the states at the returns so far.
	returned state
	// lastWrite is the latest call in the frame that left a write pending.
	lastWrite *ast.CallExpr
	unlock    *ast.CallExpr
	literals  []*ast.FuncLit
	// enteredInTx is set if a caller's transaction is open, and commitsOnReturn after a
	// deferred commit.
	enteredInTx, commitsOnReturn bool
}

func (w *walker) regionFrame(file *edit.File, extent ast.Node, ctx string) *frame {
	return &frame{walker: w, Func: &edit.Func{File: file}, extent: extent, isRegion: true, ctx: ctx}
}

// edits returns the edits of the frame's file, for a change at n.
func (f *frame) edits(n ast.Node) *edit.Edits {
	if f.ReadOnly != nil {
		f.fail(n, "needs the transaction, but "+f.ReadOnly.Error())
	}
	return f.change.In(f.File)
}

// walk visits the operations of root in execution order.
func (f *frame) walk(root ast.Node) {
	if root == nil {
		return
	}
	ast.Inspect(root, f.visit)
}

func (f *frame) visit(n ast.Node) (descend bool) {
	if f.obstacles.isHopeless() {
		return false
	}
	switch n := n.(type) {
	case *ast.CallExpr:
		f.call(n)
	case *ast.Ident:
		if v := f.Var(n); v != nil {
			f.noteSentinel(v)
		}
	case *ast.FuncLit: // walked where it is called or passed
	case *ast.IfStmt:
		f.ifStmt(n)
	case *ast.BlockStmt:
		f.block(n)
	case *ast.ForStmt:
		f.walk(n.Init)
		f.loop(n, n.Cond, n.Body, n.Post)
	case *ast.RangeStmt:
		f.walk(n.X)
		f.loop(n, n.Body)
	case *ast.DeferStmt:
		f.deferStmt(n)
	case *ast.GoStmt:
		f.goStmt(n)
	case *ast.BranchStmt:
		if n.Tok == token.GOTO && facts.EffectsOf(f.Package, f.extent).Any(storeEffects) {
			f.fail(n, "is a goto, which may repeat a statement")
		}
	case *ast.SendStmt:
		if f.pending {
			f.fail(n, notifies)
		}
		return true
	case *ast.AssignStmt:
		f.define(n.Rhs)
	case *ast.ValueSpec:
		f.define(n.Values)
	case *ast.ReturnStmt:
		for _, x := range n.Results {
			f.walk(x)
		}
		f.checkAbandoned(n)
		f.checkRejection(n)
		if !f.failing {
			f.returned = f.returned.union(f.state)
		}
	default:
		return true
	}
	return false
}

func (f *frame) mentionsContext(root ast.Node) bool {
	return f.UsesVar(root, func(v *types.Var) bool { return edit.IsContext(v.Type()) })
}

func (f *frame) block(b *ast.BlockStmt) {
	entry := f.state
	for _, s := range b.List {
		switch s := s.(type) {
		case *ast.CaseClause:
			for _, x := range s.List {
				f.walk(x)
			}
			f.state = f.union(f.branch(entry, s.Body, false))
		case *ast.CommClause:
			f.walk(s.Comm)
			f.state = f.union(f.branch(entry, s.Body, false))
		default:
			f.statements(b.List)
			return
		}
	}
}

func (f *frame) statements(list []ast.Stmt) {
	for _, s := range list {
		releasing := f.releasing
		f.releasing = releasing || f.failing && f.isRelease(s)
		f.walk(s)
		f.releasing = releasing
	}
}

func (f *frame) isRelease(s ast.Stmt) bool { return f.release != nil && f.release(f.File, s) }

// branch walks list from a state, and returns the state in which control continues after it.
func (f *frame) branch(entry state, list []ast.Stmt, handlesError bool) state {
	defer func(saved state) { f.state = saved }(f.state)
	f.state = entry
	f.failing = f.failing || handlesError
	f.statements(list)
	if edit.FinalReturn(list) != nil {
		return state{failing: entry.failing}
	}
	f.failing = entry.failing
	return f.state
}

func (f *frame) ifStmt(s *ast.IfStmt) {
	f.walk(s.Init)
	f.walk(s.Cond)
	then := f.branch(f.state, s.Body.List, testedError(f.File, s.Cond) != nil)
	var otherwise []ast.Stmt
	if s.Else != nil {
		otherwise = append(otherwise, s.Else)
	}
	f.state = then.union(f.branch(f.state, otherwise, false))
}

func (f *frame) goStmt(s *ast.GoStmt) {
	onlyReportsFailure := f.failing && !f.mentionsContext(s)
	if !onlyReportsFailure && (f.pending || facts.EffectsOf(f.Package, s).Any(unitEffects)) {
		f.fail(s, "starts a goroutine, which cannot share the transaction")
	}
}

func (f *frame) deferStmt(s *ast.DeferStmt) {
	saved := f.state
	f.txWrote = f.inTx // by the time the call runs
	f.pending = false
	f.call(s.Call)
	isCommit := func(call *ast.CallExpr) bool { return facts.Describe(f.Package, call).Kind == catalog.Commit }
	commits := saved.inTx && !f.inTx || edit.Contains(s, isCommit)
	f.commitsOnReturn = f.commitsOnReturn || commits
	f.state = saved
}

func (f *frame) call(call *ast.CallExpr) {
	fn, _ := typeutil.Callee(f.Info, call).(*types.Func)
	isOurs := fn != nil && fn.Pkg() == f.dbtx.Types && fn.Signature().Recv() == nil
	switch {
	case ssax.RunsUnit(fn):
		f.fail(call, "has a transaction of its own")
		return
	case f.hasWriteToKeep() && facts.NeverReturns(f.Package, call) && !f.panics(call):
		f.fail(call, early)
	case isOurs && fn.Name() == afterCommitFunc:
		f.afterCommit(call)
		return
	}
	f.walk(call.Fun)
	for _, arg := range call.Args {
		f.walk(arg)
	}
	if tv := f.Info.Types[call.Fun]; tv.IsType() || tv.IsBuiltin() {
		return
	}
	info, entry := facts.Describe(f.Package, call), f.state
	statements, writes := f.statementsRun, f.writes
	switch {
	case isOurs:
		f.plumbing(call, fn)
	case f.statement(call, fn, info):
	case len(info.Callees) > 0:
		f.checkStatements(call, info.Statements)
		f.enter(call, fn, info.Callees)
	default:
		f.external(call, fn, info)
	}
	f.callbacks(call, fn, entry, info)
	if f.writes > writes && f.pending {
		f.lastWrite = call
	}
	if f.isCallback(call.Fun) && f.mayFail(call) && facts.EffectsOf(f.Package, f.extent).Any(facts.Transacts) {
		f.statementsRun++ // those of the callback, which is walked where it is passed
	}
	ranStatements := f.statementsRun > statements
	if ranStatements {
		f.checkCursor(call)
	}
	// Reading a single row reports the error of its query.
	readsRow := f.readsRow(call)
	if ranStatements || readsRow {
		f.late.noRows = f.late.noRows || entry.pending && f.writes == writes && len(info.Callees) == 0
		f.checkFailure(call, entry, f.writes-writes)
	}
}

// implementations returns the module's types that the receiver of an interface call may have.
func (f *frame) implementations(call *ast.CallExpr) []*types.TypeName {
	if _, sel := f.Method(call); sel != nil {
		if iface, ok := f.Info.TypeOf(sel.X).Underlying().(*types.Interface); ok {
			return f.module.Implementations(iface)
		}
	}
	return nil
}

// external checks a call that neither has a body in the module nor can join the unit.
func (f *frame) external(call *ast.CallExpr, fn *types.Func, info facts.Call) {
	switch {
	case info.KeyValue && f.cacheLags && !f.failing:
		f.fail(call, "would use the cache before its update, which waits for the commit")
	case fn != nil && fn.Name() == "Unlock" && (fn.FullName() == "(*sync.Mutex).Unlock" || fn.FullName() == "(*sync.RWMutex).Unlock"):
		if f.unlock = call; f.isRegion && f.pending {
			f.fail(call, early)
		}
	case f.inTx && info.Effects&^(facts.ReadsStore|facts.WritesStore) == 0 && slices.ContainsFunc(call.Args, func(x ast.Expr) bool { return facts.Of(f.Package).Class(f.Info.TypeOf(x)) == catalog.Tx }):
		f.assume(f.CalleeName(call) + " uses only the transaction that it is given")
		f.apply(call, info)
	case info.Effects.Any(storeEffects) && !info.KeyValue:
		if f.pending || info.Effects.Any(facts.WritesStore|facts.Transacts) {
			f.fail(call, "uses a store, driver or handle that the fix cannot put into the transaction")
		}
	case f.pending && !f.failing && info.KeyValue && info.Effects.Any(facts.WritesStore):
		// A cache would show an uncommitted state, and its outage would roll back a write that the original code keeps.
		f.fail(call, early)
	}
}

// panics reports whether call, which may be nil, calls panic.
func (f *frame) panics(call *ast.CallExpr) bool {
	return call != nil && typeutil.Callee(f.Info, call) == types.Universe.Lookup("panic")
}

func (f *frame) mayFail(call *ast.CallExpr) bool { return edit.EndsInError(f.ResultsOf(call)) }

// isCallback reports whether x is a parameter of a callee. Its value is walked where it
// is passed.
func (f *frame) isCallback(x ast.Expr) bool {
	v := f.Var(x)
	return v != nil && v.Kind() == types.ParamVar && f.covers(v)
}

// covers reports whether obj is declared in the code that the frame walks.
func (f *frame) covers(obj types.Object) bool { return edit.Declares(f.extent, obj) }

// callbacks walks the functions that call receives. entry is the state before the call.
func (f *frame) callbacks(call *ast.CallExpr, fn *types.Func, entry state, info facts.Call) {
	for _, arg := range call.Args {
		if _, ok := f.Info.TypeOf(arg).Underlying().(*types.Signature); !ok || f.isCallback(arg) {
			continue
		}
		transacts := facts.RunsTransaction(f.Package, call)
		beginsTx := transacts && !entry.inTx
		lit, ok := ast.Unparen(arg).(*ast.FuncLit)
		switch {
		case !ok:
			if transacts || info.Kind == "" && facts.EffectsOf(f.Package, call).Any(storeEffects) {
				f.fail(arg, "is a function value, which cannot be given the transaction")
			}
		case f.isUnknownLibraryFunc(fn, info) && !f.mayFail(call) && facts.EffectsOf(f.Package, lit).Any(unitEffects):
			f.fail(call, "may run its argument in a goroutine, which cannot share the transaction")
		case facts.EffectsOf(f.Package, lit).Any(storeEffects) && !f.runsOnce(fn, info, transacts):
			f.fail(call, "was not shown to call its argument once and return its error, and the transaction cannot go on after a failed statement")
		case beginsTx && f.ignoresTx(lit):
			f.assume("the statements in the callback of " + f.label(call) + " are meant to roll back with its transaction, which they do not use")
			f.literal(lit)
		case beginsTx:
			f.pending, f.inTx, f.txWrote = entry.pending, true, false
			f.literal(lit)
			f.commit()
		default:
			f.literal(lit)
		}
	}
}

// isUnknownLibraryFunc reports whether fn is declared outside the module and has no kind in the catalog.
func (f *frame) isUnknownLibraryFunc(fn *types.Func, info facts.Call) bool {
	return fn != nil && !f.module.Declares(fn) && info.Kind == ""
}

// runsOnce reports whether a callee is known to run its callback once and return its error.
// The walk of a transaction helper of the module has checked that.
func (f *frame) runsOnce(fn *types.Func, info facts.Call, transacts bool) bool {
	if info.Kind == catalog.RunInTx && fn != nil && !f.module.Declares(fn) {
		// The helpers of other libraries, such as crdb, retry.
		return strings.HasPrefix(fn.Pkg().Path(), "github.com/jackc/pgx") || fn.Pkg().Path() == "gorm.io/gorm"
	}
	return transacts
}

// ignoresTx reports whether the only parameter of a callback is a transaction that it never uses.
func (f *frame) ignoresTx(lit *ast.FuncLit) bool {
	params := f.Info.TypeOf(lit).(*types.Signature).Params()
	return params.Len() == 1 && facts.Of(f.Package).Class(params.At(0).Type()) == catalog.Tx && origin.Uses(f.module, params.At(0)) == 0
}

func (f *frame) literal(lit *ast.FuncLit) {
	if slices.Contains(f.literals, lit) {
		return
	}
	outer := f.returned
	f.literals, f.returned = append(f.literals, lit), state{}
	f.walk(lit.Body)
	f.state = f.union(f.returned)
	f.literals, f.returned = f.literals[:len(f.literals)-1], outer
}

// commit ends a transaction that the code began itself.
func (s *state) commit() {
	s.pending, s.inTx, s.txWrote = s.pending || s.txWrote, false, false
	s.locked, s.txLocked = s.locked|s.txLocked, 0
}

// enter walks the callees of a call, and passes them the context if they need it.
func (f *frame) enter(call *ast.CallExpr, fn *types.Func, callees []token.Position) {
	if f.isCallback(call.Fun) {
		return
	}
	if field, ok := edit.ReceiverOf(call).(*ast.SelectorExpr); ok {
		defer func(outer *types.Var) { f.holder = outer }(f.holder)
		f.holder = f.Var(field.Sel)
	}
	entry, exit := f.state, state{failing: f.failing}
	var needy []*edit.Func
	for _, pos := range callees {
		f.state = entry
		callee := f.module.FuncAt(pos)
		if callee == nil {
			f.external(call, fn, facts.Call{Effects: facts.EffectsOf(f.Package, call)})
		} else if lit, ok := callee.Node.(*ast.FuncLit); ok && edit.Encloses(f.extent, lit) {
			f.literal(lit)
		} else if query := generatedMethod(callee); query != nil && f.generatedQuery(call, query) {
			// The call reaches it through an interface.
		} else if f.function(call, existingVariant(callee)) {
			needy = append(needy, callee)
		}
		exit = exit.union(f.state)
	}
	if len(needy) > 0 {
		f.thread(call, fn, needy)
	}
	f.state = exit
}

// function walks a callee and reports whether it needs the context.
func (f *frame) function(call *ast.CallExpr, callee *edit.Func) bool {
	key := visit{callee.Node, f.state, f.ownsContext, f.cacheLags}
	sum := f.visits[key]
	if sum != nil {
		if !sum.done && facts.EffectsOf(callee.Package, callee.Node).Any(unitEffects) {
			if !f.delegates(call, callee) {
				f.fail(call, "may be recursive")
			}
			return true // the walk in progress covers its body
		}
		f.state, f.writes = sum.exit, f.writes+sum.writes
		f.statementsRun += sum.statementsRun
		return sum.needsCtx
	}
	if !f.mayEnter(call) {
		return false
	}
	sum = &summary{exit: f.state}
	f.visits[key] = sum
	statements, writes := f.statementsRun, f.writes
	g := f.calleeFrame(callee)
	g.enteredInTx = f.inTx
	f.ownsContext = key.ownsContext || cancelsContext(callee.File, callee.Node)
	if _, body := signatureAndBody(callee.Node); body != nil {
		g.walk(body)
	}
	f.ownsContext = key.ownsContext
	f.state = f.union(g.returned)
	if f.inTx && !key.entry.inTx && !f.yieldsHandle(call) {
		f.commit() // by a deferred call
	}
	*sum = summary{true, g.needsCtx, f.statementsRun - statements, f.writes - writes, f.state}
	switch {
	case sum.writes > 0 && g.unlock != nil:
		g.fail(g.unlock, "would release the mutex before the change is committed")
	case g.needsCtx:
		g.nameContext()
	}
	return g.needsCtx
}

// delegates reports whether call passes the work of the method callee on to another value
// behind the same interface, as a decorator or a router does. The callee is among the targets
// of that call only because it implements the interface too.
func (f *frame) delegates(call *ast.CallExpr, callee *edit.Func) bool {
	method, sel := f.Method(call)
	decl, isDeclared := callee.Node.(*ast.FuncDecl)
	return method != nil && isDeclared && decl.Name.Name == method.Name() && types.IsInterface(f.Info.TypeOf(sel.X))
}

// mayEnter counts the visit of a callee, and reports whether it is within the limit for one
// call of the region. The first call beyond the limit is an obstacle.
func (f *frame) mayEnter(call *ast.CallExpr) bool {
	if f.isRegion {
		f.entered = 0
	}
	if f.entered++; f.entered == limit.RegionCallees.Max()+1 {
		f.fail(call, "is part of a call tree that is too large to check")
	}
	return f.entered <= limit.RegionCallees.Max()
}
