package txregion

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

var errNoMessage = errors.New("the publish does not reach a client call that the outbox intercepts")

// WiredOutbox returns the function WithTx of an outbox that intercepts client calls and
// that file may import, or nil.
func WiredOutbox(file *fix.File) *types.Func {
	if !file.Program.IsWhole() {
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

// Enclose runs consecutive statements in a new unit, in which the outbox also stores their
// messages. The names of the new variables end in id.
func Enclose(c *fix.Change, file *fix.File, stmts []ast.Stmt, outbox *types.Package, id string) (Unit, error) {
	w := newWalker(c, file, joinStatements|storeMessages, outbox)
	if w.dbtx == nil {
		return Unit{}, errNoRuntime
	}
	w.tolerance.allowed = w.dbtx.Declares("Unit."+useSavepoints) || w.dbtx.Declares(savepointHook)
	site := file.Enclosing(stmts[0])
	f := w.regionFrame(file, fix.SpanOf(stmts), unusedName(site, "txCtx"+id))
	f.region, f.base = f.extent, f.baseContext(stmts)
	f.exits = &exits{frame: f, site: site, region: stmts, unit: unusedName(site, "unit"+id)}
	f.ownsContext = cancelsContext(file, &ast.BlockStmt{List: stmts})
	f.checkSurroundings(site)
	f.exits.walkRegion()
	if err := w.result(); err != nil {
		return Unit{}, err
	}
	e, unit := c.In(file), Unit{w.assumptions, len(w.tolerance.obstacles) > 0}
	begin := f.ctx + ", " + f.exits.unit + " := " + e.Import(outbox.Path()) + ".Begin(" + f.base + ")\ndefer " + f.exits.unit + ".Rollback()"
	if unit.Savepoints {
		begin += "\n" + f.exits.unit + "." + useSavepoints + "()"
	}
	e.InsertBefore(stmts[0], begin)
	return unit, nil
}

// StoreIn makes the outbox store the messages of a call in the open transaction tx.
// withTx is the outbox's function that adds a transaction to a context.
func StoreIn(c *fix.Change, call *fix.Site, withTx *types.Func, tx string) (assumptions []string, err error) {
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

func unusedName(site *fix.Site, name string) string {
	for fix.Mentions(site.Function(), name) || site.Object(name, site.Around[0].Pos()) != nil {
		name = "outbox" + strings.ToUpper(name[:1]) + name[1:]
	}
	return name
}

// baseContext returns the first context that stmts pass on, if it can be evaluated before
// them with the same result, and an empty context otherwise.
func (f *frame) baseContext(stmts []ast.Stmt) string {
	for call := range fix.All[*ast.CallExpr](&ast.BlockStmt{List: stmts}) {
		if f.contextArg(call) == nil {
			continue
		}
		ctx := f.contextArg(call)
		root := ctx
		if getter, ok := ctx.(*ast.CallExpr); ok && len(getter.Args) == 0 {
			root = getter.Fun
		}
		if f.Sees(root, stmts[0].Pos()) && f.Keeps(stmts, fix.Root(root)) {
			return types.ExprString(ctx)
		}
	}
	return f.change.In(f.File).Import("context") + ".Background()"
}

// checkSurroundings fails if the rest of the function conflicts with a unit in the region.
func (f *frame) checkSurroundings(site *fix.Site) {
	if loop, ok := site.Innermost().(ast.Stmt); ok && f.isUnbounded(loop) {
		f.fail(site.Around[0], "is in a loop that may never end, where deferred rollbacks would accumulate")
	}
	for n := range ast.Preorder(site.Body()) {
		switch n := n.(type) {
		case *ast.CallExpr:
			if fn, _ := typeutil.Callee(f.Info, n).(*types.Func); ssax.BeginsUnit(fn) {
				f.fail(n, "already begins a unit in this function")
			}
		case *ast.Ident:
			if v := f.Var(n); v != nil && n.Pos() > f.extent.End() && f.isHandleOfRegion(v) {
				f.fail(n, "is used after the transaction would end")
			}
		}
	}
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
	name := fix.NameOf(v.Type())
	if v.Kind() != types.LocalVar || name == nil || !f.isEager(v.Type()) && name.Name() != "Stmt" && name.Name() != "Rows" && name.Name() != "Row" {
		return false
	}
	return slices.ContainsFunc(f.module.Assignments(v), func(o fix.Origin) bool { return o.Expr != nil && fix.Encloses(f.extent, o.Expr) })
}
