package repair

import (
	"cmp"
	"go/types"
	"slices"
	"strings"
)

// A driver says how a database library begins a transaction and runs a statement in it.
// In the code, POOL, CTX, FAIL and ARGS stand for the pool, a context, a block that handles
// err, and a statement with its arguments.
type driver struct {
	// marker occurs in the import paths of its types. library is its name in the catalog.
	marker, library string
	// scaffold is the value of scaffold's -driver flag, or "" if there is none.
	scaffold string
	pool, tx string
	begin    string
	// commit is an expression of type error, or "" if begin takes a callback.
	commit string
	// exec runs a statement. claim runs one too, and then tests whether it changed no row.
	exec, claim string
	// rebinds reports whether the library accepts ? as the placeholder for any database.
	rebinds bool
}

const (
	checkBegin = "\nif err != nil FAIL\ndefer tx.Rollback()"
	sqlExec    = "if _, err := tx.ExecContext(CTX, ARGS); err != nil FAIL"
	sqlCount   = "\nif err != nil FAIL\nif n, err := claim.RowsAffected(); err != nil FAIL else if n == 0"
	sqlClaim   = "claim, err := tx.ExecContext(CTX, ARGS)" + sqlCount
	gormExec   = "if err := tx.Exec(ARGS).Error; err != nil FAIL"
	gormClaim  = "claim := tx.Exec(ARGS)\nif err := claim.Error; err != nil FAIL\nif claim.RowsAffected == 0"
	entFeature = "// Generate the client with the feature sql/execquery.\n"
)

// drivers lists wrappers before the libraries that they wrap.
var drivers = []*driver{{
	marker: "gorm.io/", scaffold: "gorm", pool: "*gorm.DB", tx: "*gorm.DB", rebinds: true,
	begin:  "tx := POOL.WithContext(CTX).Begin()\nif err := tx.Error; err != nil FAIL\ndefer tx.Rollback()",
	commit: "tx.Commit().Error", exec: gormExec, claim: gormClaim,
}, {
	marker: "github.com/jinzhu/gorm", pool: "*gorm.DB", tx: "*gorm.DB", rebinds: true,
	begin:  "tx := POOL.Begin()\nif err := tx.Error; err != nil FAIL\ndefer tx.Rollback()",
	commit: "tx.Commit().Error", exec: gormExec, claim: gormClaim,
}, {
	marker: "github.com/uptrace/bun", scaffold: "bun", pool: "*bun.DB", tx: "bun.Tx", rebinds: true,
	begin: "tx, err := POOL.BeginTx(CTX, nil)" + checkBegin, commit: "tx.Commit()", exec: sqlExec, claim: sqlClaim,
}, {
	marker: "github.com/jmoiron/sqlx", scaffold: "sqlx", pool: "*sqlx.DB", tx: "*sqlx.Tx",
	begin: "tx, err := POOL.BeginTxx(CTX, nil)" + checkBegin, commit: "tx.Commit()", exec: sqlExec, claim: sqlClaim,
}, {
	marker: "go-zero/core/stores", pool: "sqlx.SqlConn", tx: "sqlx.Session",
	begin: "if err := POOL.TransactCtx(CTX, func(ctx context.Context, tx sqlx.Session) error {\n\t// the statements, which now return their errors\n\treturn nil\n}); err != nil FAIL",
	exec:  "if _, err := tx.ExecCtx(CTX, ARGS); err != nil FAIL", claim: "claim, err := tx.ExecCtx(CTX, ARGS)" + sqlCount,
}, {
	marker: "entgo.io/", library: "ent", pool: "*ent.Client", tx: "*ent.Tx",
	begin: "tx, err := POOL.Tx(CTX)" + checkBegin, commit: "tx.Commit()",
	exec: entFeature + sqlExec, claim: entFeature + sqlClaim,
}, {
	marker: "github.com/jackc/pg", library: "pgx", scaffold: "pgx", pool: "*pgxpool.Pool", tx: "pgx.Tx",
	begin:  "tx, err := POOL.Begin(CTX)\nif err != nil FAIL\ndefer tx.Rollback(CTX)",
	commit: "tx.Commit(CTX)", exec: "if _, err := tx.Exec(CTX, ARGS); err != nil FAIL",
	claim: "claim, err := tx.Exec(CTX, ARGS)\nif err != nil FAIL\nif claim.RowsAffected() == 0",
}, {
	marker: "database/sql", library: "database/sql", scaffold: "sql", pool: "*sql.DB", tx: "*sql.Tx",
	begin: "tx, err := POOL.BeginTx(CTX, nil)" + checkBegin, commit: "tx.Commit()", exec: sqlExec, claim: sqlClaim,
}}

// driverOf returns the driver of a library call, or nil for other stores.
func driverOf(c call) *driver {
	var signature string
	if h := c.handle(); h != nil {
		// The results identify the driver behind an interface such as sqlc's DBTX.
		signature = types.TypeString(c.site.Info.TypeOf(h), nil) + types.TypeString(c.site.Info.TypeOf(c.site.Call.Fun), nil)
	}
	for _, d := range drivers {
		if strings.Contains(signature, d.marker) || d.library != "" && d.library == c.Library {
			return d
		}
	}
	return nil
}

// expand fills in the code of a driver for the place of a call.
func expand(code string, at call, pool, args string) string {
	return strings.NewReplacer("POOL", pool, "CTX", at.context(), "FAIL", at.failing(), "ARGS", args).Replace(code)
}

// A dialect holds the SQL that differs between databases.
type dialect struct {
	name string
	// marker occurs in the import paths of its drivers.
	marker                  string
	serial, bytes, time     string
	numbered, hasOnConflict bool
}

var dialects = []dialect{
	{name: "postgres", serial: "bigserial PRIMARY KEY", bytes: "bytea", time: "timestamptz", numbered: true, hasOnConflict: true},
	{name: "mysql", marker: "/mysql", serial: "bigint AUTO_INCREMENT PRIMARY KEY", bytes: "longblob", time: "datetime(6)"},
	{name: "sqlite", marker: "sqlite", serial: "integer PRIMARY KEY", bytes: "blob", time: "timestamp", hasOnConflict: true},
}

// dialect guesses the database from the module's imports. The default is PostgreSQL.
func (p *planner) dialect() dialect {
	imports := func(markers ...string) bool {
		for _, pkg := range p.module.Packages {
			for _, imp := range pkg.Types.Imports() {
				if slices.ContainsFunc(markers, func(m string) bool { return strings.Contains(imp.Path(), m) }) {
					return true
				}
			}
		}
		return false
	}
	if imports("github.com/jackc/", "github.com/lib/pq", "/postgres") {
		return dialects[0]
	}
	i := slices.IndexFunc(dialects[1:], func(d dialect) bool { return imports(d.marker) })
	return dialects[i+1]
}

// twoValues returns the VALUES clause for two arguments.
func (d dialect) twoValues(via *driver) string {
	if d.numbered && !via.rebinds {
		return "VALUES ($1, $2)"
	}
	return "VALUES (?, ?)"
}

// tableOf returns the name of the table that a chain writes, for use in a sentence or in SQL.
func tableOf(c chain) string { return cmp.Or(c.last().Table, "<table>") }
