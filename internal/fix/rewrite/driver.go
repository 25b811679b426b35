package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// A Driver says how a library begins and ends a transaction.
type Driver struct {
	// Name is the value of scaffold's -driver.
	Name string
	// pool and tx are qualified type names, without the major version of pgx.
	pool, tx string
	// begin is the call on the pool, where %s stands for the context. plain is the same without
	// a context, or "".
	begin, plain string
}

var drivers = []Driver{
	{Name: "sql", pool: "database/sql.DB", tx: "database/sql.Tx", begin: "BeginTx(%s, nil)", plain: "Begin()"},
	{Name: "sqlx", pool: "github.com/jmoiron/sqlx.DB", tx: "github.com/jmoiron/sqlx.Tx", begin: "BeginTxx(%s, nil)", plain: "Beginx()"},
	{Name: "bun", pool: "github.com/uptrace/bun.DB", tx: "github.com/uptrace/bun.Tx", begin: "BeginTx(%s, nil)", plain: "Begin()"},
	{Name: "gorm", pool: "gorm.io/gorm.DB", tx: "gorm.io/gorm.DB", begin: "WithContext(%s).Begin()", plain: "Begin()"},
	{Name: "pgx", pool: "github.com/jackc/pgx/pgxpool.Pool", tx: "github.com/jackc/pgx.Tx", begin: "Begin(%s)"},
}

var pgxVersion = strings.NewReplacer("jackc/pgx/v4", "jackc/pgx", "jackc/pgx/v5", "jackc/pgx")

// DriverOfPool returns the driver whose connection pool has type t, or nil.
func DriverOfPool(t types.Type) *Driver {
	if _, isPointer := types.Unalias(t).(*types.Pointer); !isPointer {
		return nil
	}
	return findDriver(t, func(d Driver) string { return d.pool })
}

// DriverOfTx returns the driver whose transactions have type t, or nil.
func DriverOfTx(t types.Type) *Driver { return findDriver(t, func(d Driver) string { return d.tx }) }

func findDriver(t types.Type, name func(Driver) string) *Driver {
	for i, d := range drivers {
		if name(d) == pgxVersion.Replace(edit.TypeName(t)) {
			return &drivers[i]
		}
	}
	return nil
}

// IsGorm reports whether an error is a field of a call's result, and a transaction has the type of the pool.
func (d *Driver) IsGorm() bool { return d.Name == "gorm" }

// opening returns the call on a pool that begins a transaction. ctx may be "".
func (d *Driver) opening(ctx string) string {
	if ctx == "" {
		return d.plain
	}
	return fmt.Sprintf(d.begin, ctx)
}

// txOf returns the type of the transactions of a pool.
func (d *Driver) txOf(pool types.Type) types.Type {
	method, _, _ := strings.Cut(d.begin, "(")
	return resultsOf(pool, method).At(0).Type()
}

// Placeholder returns the placeholder for argument n of a statement for PostgreSQL or SQLite, counted from 1.
func (d *Driver) Placeholder(n int) string {
	if d.IsGorm() || d.Name == "bun" {
		return "?"
	}
	return "$" + strconv.Itoa(n)
}

// Exec returns the call that runs a statement with its arguments in tx, and the results of that call.
func (d *Driver) Exec(tx facts.Operand, ctx, args string) (string, *types.Tuple) {
	method := "ExecContext"
	if d.IsGorm() || d.Name == "pgx" {
		method = "Exec"
	}
	if !d.IsGorm() {
		args = ctx + ", " + args
	}
	return tx.Text + "." + method + "(" + args + ")", resultsOf(tx.Type, method)
}

func resultsOf(t types.Type, method string) *types.Tuple {
	fn, _, _ := types.LookupFieldOrMethod(t, true, nil, method)
	return fn.Type().(*types.Signature).Results()
}

// PoolOf returns the variable or field at the root of a chain of method calls, or nil.
func PoolOf(call *ast.CallExpr) ast.Expr {
	sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	if inner, ok := ast.Unparen(sel.X).(*ast.CallExpr); ok {
		return PoolOf(inner)
	}
	if !edit.Plain(sel.X) {
		return nil
	}
	return sel.X
}

// ContextOf returns the context that a chain of calls is given, if it is also available at a
// position. Otherwise it returns "".
func ContextOf(f *edit.File, chain *ast.CallExpr, at token.Pos) string {
	for call := range edit.All[*ast.CallExpr](chain) {
		if len(call.Args) == 0 || !edit.IsContext(f.Info.TypeOf(call.Args[0])) {
			continue
		}
		x := call.Args[0]
		if getter, ok := x.(*ast.CallExpr); ok && len(getter.Args) == 0 {
			x = getter.Fun
		}
		if f.Sees(x, at) {
			return f.Source(call.Args[0])
		}
	}
	return ""
}
