package publishoutsidetxfix

import (
	"go/ast"
	"go/constant"
	"go/types"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// A relay is a second writer, and by default SQLite fails a write that meets another. The function DSN
// of a generated outbox adds the options with which it waits instead:
//
//	sql.Open("sqlite", name)  =>  sql.Open("sqlite", outbox.DSN(name))

// sqliteNames returns the operands with which the package p of m opens a SQLite database, for the drivers that know
// the options of DSN. It leaves out those that have passed through DSN.
func sqliteNames(m *edit.Module, p *edit.Package) (names []ast.Expr) {
	for _, file := range p.Files {
		for call := range edit.All[*ast.CallExpr](file) {
			if !opensSQLite(m, p, call) {
				continue
			}
			name := edit.Final(call.Args)
			if inner, ok := name.(*ast.CallExpr); !ok || !isDSN(typeutil.StaticCallee(p.Info, inner)) {
				names = append(names, name)
			}
		}
	}
	return names
}

// isDSN reports whether fn, which may be nil, is that function of an outbox.
func isDSN(fn *types.Func) bool {
	return fn != nil && fn.Name() == "DSN" && fn.Pkg().Scope().Lookup("ErrRefused") != nil
}

func opensSQLite(m *edit.Module, p *edit.Package, call *ast.CallExpr) bool {
	fn := typeutil.StaticCallee(p.Info, call)
	if fn == nil || fn.Pkg() == nil || len(call.Args) == 0 || !types.Identical(types.Default(p.Info.TypeOf(edit.Final(call.Args))), types.Typ[types.String]) {
		return false
	}
	switch fn.Pkg().Path() {
	case "gorm.io/driver/sqlite", "github.com/glebarez/sqlite":
		return fn.Name() == "Open"
	case "database/sql", "github.com/jmoiron/sqlx":
		if fn.Signature().Recv() != nil || len(call.Args) < 2 {
			return false
		}
		driver := p.Info.Types[call.Args[len(call.Args)-2]].Value
		if driver == nil || driver.Kind() != constant.String {
			return false
		}
		name := constant.StringVal(driver)
		return name == "sqlite" || name == "sqliteshim" || name == "sqlite3" && m.Imports("github.com/mattn/go-sqlite3")
	}
	return false
}
