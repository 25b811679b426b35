package txregion

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

var errNoMessage = errors.New("the publish does not reach a client call that the outbox intercepts")

// ErrOldOutbox is the error for a generated outbox that cannot run a unit in a callback.
var ErrOldOutbox = errors.New("the generated outbox and dbtx are from an earlier release, and have no Do")

// doFunc is the function of the generated outbox that runs its callback in a unit.
const doFunc = "Do"

// WiredOutbox returns the function WithTx of an outbox that intercepts client calls and
// that file may import, or nil.
func WiredOutbox(file *edit.File) *types.Func {
	if !facts.Of(file.Package).IsWhole() {
		return nil
	}
	for _, obj := range file.Module.Lookup("WithTx") {
		if withTx, ok := obj.(*types.Func); ok && ssax.IsWiredOutbox(obj.Pkg()) && file.Edits().Import(obj.Pkg().Path()) != "" {
			return withTx
		}
	}
	return nil
}

// A Unit describes the transaction that Enclose has added.
type Unit struct {
	Assumptions []string
	// Savepoints reports whether each statement has one, because the code survives a failed one.
	Savepoints bool
}

// Enclose runs consecutive statements in a new unit, in which the outbox also stores their messages.
func Enclose(c *edit.Change, file *edit.File, stmts []ast.Stmt, outbox *types.Package) (Unit, error) {
	f, err := unitFrame(c, file, stmts, outbox)
	if err != nil {
		return Unit{}, err
	}
	f.closure = newClosure(f, stmts)
	f.region = f.extent
	f.checkSurroundings()
	f.closure.walkRegion()
	f.checkCallers()
	if err := f.unitResult(); err != nil {
		return Unit{}, err
	}
	f.closure.edit(f.doAndOptions())
	return f.unit()
}

// EncloseCall is like Enclose for one call, whose only result is an error. Do takes its place, so a
// loop around it gets a unit for each attempt.
func EncloseCall(c *edit.Change, call *edit.Site, outbox *types.Package) (Unit, error) {
	f, err := unitFrame(c, call.File, []ast.Stmt{&ast.ExprStmt{X: call.Call}}, outbox)
	if err != nil {
		return Unit{}, err
	}
	f.extent, f.region = call.Call, call.Call
	f.checkSurroundings()
	f.walk(call.Call)
	f.checkCallers()
	if err := f.unitResult(); err != nil {
		return Unit{}, err
	}
	e := f.edits(call.Call)
	do, options := f.doAndOptions()
	f.wrap(e, f.opening(e, do, "error", options)+"return ", "\n})")
	return f.unit()
}

// unitResult returns the error of the finished walk of a new unit.
func (f *frame) unitResult() error {
	if err := f.result(); err != nil {
		return err
	}
	return facts.MayShareTx(&edit.Site{File: f.File, Around: f.PathTo(f.extent.Pos())}, f.extent, f.postponed)
}

// unitFrame returns the frame for the walk of a new unit.
func unitFrame(c *edit.Change, file *edit.File, stmts []ast.Stmt, outbox *types.Package) (*frame, error) {
	w := newWalker(c, file, joinStatements|storeMessages, outbox)
	switch {
	case w.dbtx == nil:
		return nil, errNoRuntime
	case outbox.Scope().Lookup(doFunc) == nil:
		return nil, ErrOldOutbox
	}
	w.ownsUnit, w.ownsContext = true, cancelsContext(file, &ast.BlockStmt{List: stmts})
	f := w.regionFrame(file, edit.SpanOf(stmts), "")
	f.base = f.baseContext(stmts)
	// The parameter of the callback takes the place of the region's context variable, if it has one.
	if v := file.Object(f.base, f.extent.Pos()); v != nil && edit.IsContext(v.Type()) {
		f.ctx, f.carrier = f.base, v
	} else {
		f.ctx = unusedName(file.Enclosing(stmts[0]), "ctx")
	}
	return f, nil
}

// doAndOptions returns the name of Do in the region's file, and the lines with which its callback begins.
func (f *frame) doAndOptions() (do, options string) {
	e := f.change.In(f.File)
	if f.needsSavepoints() {
		options = f.use(e, useSavepoints) + "(" + f.ctx + ")\n"
	}
	return e.Qualified(f.outbox.Scope().Lookup(doFunc)), options
}

// unit returns the result of a walk whose edits are complete.
func (f *frame) unit() (Unit, error) {
	if len(f.obstacles) > 0 {
		return Unit{}, f.obstacles
	}
	f.assume("the whole change should be undone if one of its statements fails or its message cannot be stored")
	return Unit{f.assumptions, f.needsSavepoints()}, nil
}

// StoreIn makes the outbox store the messages of a call in the open transaction tx.
// withTx is the outbox's function that adds a transaction to a context.
func StoreIn(c *edit.Change, call *edit.Site, withTx *types.Func, tx string) (assumptions []string, err error) {
	w := newWalker(c, call.File, storeMessages, withTx.Pkg())
	if w.dbtx == nil {
		return nil, errNoRuntime
	}
	f := w.regionFrame(call.File, call.Call, "")
	f.base = f.baseContext([]ast.Stmt{&ast.ExprStmt{X: call.Call}})
	f.ctx = c.In(call.File).Qualified(withTx) + "(" + f.base + ", " + tx + ")"
	f.checkSettings(call)
	if spawn, ok := call.Around[1].(*ast.GoStmt); ok {
		f.walk(spawn)
	} else {
		f.walk(call.Call)
	}
	return w.assumptions, w.result()
}

func unusedName(site *edit.Site, name string) string {
	for edit.Mentions(site.Function(), name) || site.Object(name, site.Around[0].Pos()) != nil {
		name = "tx" + phrase.UpperFirst(name)
	}
	return name
}

// baseContext returns the first context that stmts pass on, if it can be evaluated before
// them with the same result, and an empty context otherwise.
func (f *frame) baseContext(stmts []ast.Stmt) string {
	for call := range edit.All[*ast.CallExpr](&ast.BlockStmt{List: stmts}) {
		if f.contextArg(call) == nil {
			continue
		}
		ctx := f.contextArg(call)
		root := ctx
		if getter, ok := ctx.(*ast.CallExpr); ok && len(getter.Args) == 0 {
			root = getter.Fun
		}
		if f.Sees(root, stmts[0].Pos()) && f.Keeps(stmts, edit.Root(root)) {
			return types.ExprString(ctx)
		}
	}
	return f.change.In(f.File).Import("context") + ".Background()"
}

// checkSurroundings fails if the rest of the function conflicts with a unit in the region.
func (f *frame) checkSurroundings() {
	site := &edit.Site{File: f.File, Around: f.PathTo(f.extent.Pos())}
	f.checkHiddenRollback(site)
	for n := range ast.Preorder(site.TopLevel()) {
		switch n := n.(type) {
		case *ast.CallExpr:
			fn, _ := typeutil.Callee(f.Info, n).(*types.Func)
			if ssax.BeginsUnit(fn) || ssax.RunsUnit(fn) && edit.Encloses(n, f.extent) {
				f.fail(n, "already begins a unit in this function")
			}
		case *ast.Ident:
			if v := f.Var(n); v != nil && n.Pos() > f.extent.End() && f.isHandleOfRegion(v) {
				f.fail(n, "is used after the transaction would end")
			}
		}
	}
}

// checkHiddenRollback fails if a deferred call around the region, which starts at site, would report
// a success after Do has rolled back for a panic or for the error of a context.
func (f *frame) checkHiddenRollback(site *edit.Site) {
	results := site.Results()
	if !edit.EndsInError(results) {
		return
	}
	mayBeCleared := func(call *edit.Site) bool {
		return edit.Encloses(f.extent, call.Call) && !facts.AfterError(call).ReturnsError()
	}
	isResult := func(v *types.Var) bool { return v == results.At(results.Len()-1) }
	for s := range edit.Own[*ast.DeferStmt](site.Body()) {
		if s.Pos() >= f.extent.Pos() {
			break // it runs in the unit, or is not reached
		}
		reports := f.UsesVar(s, isResult) || f.deferredMentions(s, "panic")
		expectsContext := f.deferredMentions(s, "Canceled") || f.deferredMentions(s, "DeadlineExceeded")
		switch {
		case f.deferredMentions(s, "recover") && !reports:
			f.fail(s, "recovers from a panic without returning an error, which would hide the rollback of the change")
		case expectsContext && slices.ContainsFunc(facts.OuterCalls(f.File, site.Body(), unitEffects), mayBeCleared):
			f.fail(s, "clears the error of a context, which would hide the rollback of the change")
		}
	}
}

// deferredMentions reports whether s, or a function that it calls directly, has an identifier of that name.
func (f *frame) deferredMentions(s *ast.DeferStmt, name string) bool {
	return edit.Mentions(s, name) || edit.Contains(s, func(call *ast.CallExpr) bool {
		callee := facts.StaticCallee(f.Package, call)
		return callee != nil && edit.Mentions(callee.Node, name)
	})
}

func (f *frame) isUnbounded(loop ast.Stmt) bool {
	switch loop := loop.(type) {
	case *ast.ForStmt:
		return loop.Cond == nil || loop.Post == nil
	case *ast.RangeStmt:
		_, isChan := f.Info.TypeOf(loop.X).Underlying().(*types.Chan)
		return isChan
	}
	return false
}

// isHandleOfRegion reports whether the region gives v a value that is tied to the unit.
func (f *frame) isHandleOfRegion(v *types.Var) bool {
	name := edit.NameOf(v.Type())
	if v.Kind() != types.LocalVar || name == nil {
		return false
	}
	if !f.isEager(v.Type()) && !slices.Contains([]string{"Stmt", "Rows", "Row"}, name.Name()) {
		return false
	}
	return slices.ContainsFunc(origin.Assignments(f.module, v), func(o origin.Origin) bool { return o.Expr != nil && edit.Encloses(f.extent, o.Expr) })
}
