package txregion

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file lists the statements and the methods that behave in a unit as they do on a pool.

// A tableSet has one bit for each element of walker.tables.
type tableSet uint64

// tableSetOf returns the set of a table, and of the earlier ones that it may be. An unknown table may be any.
func (w *walker) tableSetOf(table ir.TableID) (set tableSet) {
	if !slices.Contains(w.tables, table) {
		w.tables = append(w.tables, table)
	}
	if table.IsUnknown() || len(w.tables) > 64 {
		return ^tableSet(0)
	}
	for i, other := range w.tables {
		if other.MayBe(table) && !other.IsUnknown() {
			set |= 1 << i
		}
	}
	return set
}

const (
	notOrdinary = "is not an ordinary read or write, so the fix cannot show that it works the same in a transaction"
	locksTwice  = "may lock rows of a table that an earlier statement may have locked, so the fix cannot rule out that two requests could deadlock"
)

// checkStatements accepts the ordinary reads and writes that call runs.
func (f *frame) checkStatements(call *ast.CallExpr, list []facts.Statement) {
	for _, s := range list {
		switch {
		case s.Form == facts.UnknownStatement && f.adapting, s.Form == facts.SuppliedStatement && !f.isRegion:
			continue // checked at the call of the adapter or helper
		case s.Form == facts.UnknownStatement, s.Form == facts.SuppliedStatement:
			f.fail(call, "runs a procedure or SQL that the fix cannot read, which may not be safe in a transaction")
		case s.Form == facts.StatefulStatement, s.Form == facts.AdvisoryLock:
			f.fail(call, notOrdinary)
		case s.Deferred:
			f.fail(call, "writes to "+cmp.Or(s.Table.String(), "a table")+", whose deferred constraint would now fail at a later commit")
		}
		if s.Locks && !f.releasing {
			f.lock(call, f.tableSetOf(s.Table))
		}
	}
}

// lock notes that call locks existing rows. The code's own transaction has always held its
// locks together, but those of earlier commits were released by now.
func (f *frame) lock(call *ast.CallExpr, table tableSet) {
	switch {
	case f.locked&table != 0:
		f.fail(call, locksTwice)
	case f.pending:
		f.assume("no other transaction locks the rows of these writes in the opposite order, now that they commit together")
	}
	if f.inTx {
		f.txLocked |= table
	} else {
		f.locked |= table
	}
}

// statementsIn calls yield for the statements that n runs, also in its callees.
func statementsIn(file *edit.File, n ast.Node, seen map[token.Position]bool, yield func(*edit.File, *ast.CallExpr, facts.Statement)) {
	for call := range edit.All[*ast.CallExpr](n) {
		info := facts.Describe(file.Package, call)
		for _, s := range info.Statements {
			yield(file, call, s)
		}
		for _, pos := range info.Callees {
			if callee := file.Module.FuncAt(pos); callee != nil && !seen[pos] && !callsParameter(file, call) && facts.EffectsOf(callee.Package, callee.Node).Any(storeEffects) {
				seen[pos] = true
				statementsIn(callee.File, callee.Node, seen, yield)
			}
		}
	}
}

// callsParameter reports whether call runs a parameter, whose callees include those of other callers.
func callsParameter(file *edit.File, call *ast.CallExpr) bool {
	v := file.Var(call.Fun)
	return v != nil && v.Kind() == types.ParamVar
}

// routedMethods are the methods of the DBTX of sqlc that dbtx.Route redirects.
var routedMethods = strings.Fields("Exec Query QueryRow CopyFrom ExecContext QueryContext QueryRowContext")

// checkGenerated accepts a generated query whose statements dbtx.Route redirects.
func (f *frame) checkGenerated(call *ast.CallExpr, query *types.Func, handle types.Type) {
	decl := f.module.FuncAt(f.Fset.Position(query.Pos()))
	for sel := range edit.All[*ast.SelectorExpr](decl.Node) {
		if decl.Info.Selections[sel] != nil && types.Identical(decl.Info.TypeOf(sel.X), handle) && !slices.Contains(routedMethods, sel.Sel.Name) {
			f.fail(call, "uses "+sel.Sel.Name+", which would bypass the transaction")
		}
	}
	var list []facts.Statement
	statementsIn(decl.File, decl.Node, map[token.Position]bool{}, func(_ *edit.File, _ *ast.CallExpr, s facts.Statement) { list = append(list, s) })
	f.checkStatements(call, list)
}

var (
	// poolMethods holds the prefixes of the methods of database/sql, sqlx and pgx that run a
	// statement or a transaction, or only format a query.
	poolMethods = strings.Fields("Exec Query Begin Prepare CopyFrom Get Select Named PrepareNamed Rebind BindNamed")
	// gormMethods holds the methods of gorm that build or run a statement, or control a whole transaction.
	gormMethods = strings.Fields(`Assign Attrs Begin Clauses Commit Count Create CreateInBatches Debug Delete Distinct Exec Find First
		FirstOrCreate FirstOrInit Group Having InnerJoins Joins Last Limit Model Not Offset Omit Or Order Pluck Preload Raw Rollback
		Row Rows Save Scan ScanRows Scopes Select Session Table Take Transaction Unscoped Update UpdateColumn UpdateColumns Updates
		Where WithContext`)
)

// checkMethod accepts the methods of a pool that dbtx redirects.
func (f *frame) checkMethod(call *ast.CallExpr, sel *ast.SelectorExpr) {
	wrapper, _ := f.wrapperFor(f.Info.TypeOf(sel.X))
	name, known := sel.Sel.Name, true
	switch {
	case wrapper == nil: // a transaction or a statement
	case wrapper.Name() == "Gorm":
		known = slices.Contains(gormMethods, name)
	case f.dbtx.Whole.Scope().Lookup("Pool") != nil:
		_, path, _ := types.LookupFieldOrMethod(f.dbtx.Whole.Scope().Lookup("Pool").Type(), false, nil, name)
		known = len(path) <= 1 // not inherited from the pgx pool
	case wrapper.Name() != "Join":
		known = slices.ContainsFunc(poolMethods, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	}
	if !known {
		f.fail(call, "is not a method that the transaction can take over")
	}
}

// checkPlugins fails if the module extends gorm, since a plugin may replace the connection
// of a statement, as dbresolver does.
func (f *frame) checkPlugins(handle types.Type) {
	for _, name := range []string{"Use", "Callback"} {
		obj, _, _ := types.LookupFieldOrMethod(handle, true, nil, name)
		method, _ := obj.(*types.Func)
		if method == nil {
			continue
		}
		for _, site := range origin.CallsOf(f.module, method) {
			if call, _ := site.Call(); len(call.Args) == 1 && isObserver(origin.OriginOf(f.module, site.Pkg, call.Args[0])) {
				continue
			}
			f.regionFrame(&edit.File{Package: site.Pkg}, site.Expr, "").fail(site.Expr, "installs a gorm plugin or callback, which was not shown to keep statements in the transaction")
		}
	}
}

func isObserver(plugin origin.Origin) bool {
	_, constructor := plugin.Call()
	return constructor != nil && constructor.Pkg() != nil && catalog.GormObservers.Has(constructor.Pkg().Path())
}
