package scaffold

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"go/format"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/template"
)

//go:embed templates
var templates embed.FS

var parsedTemplates = sync.OnceValues(func() (*template.Template, error) { return template.ParseFS(templates, "templates/*/*.tmpl") })

// File is a file to write.
type File struct {
	Name string
	Data []byte
}

// Render makes the files of a spec, by name.
func Render(s Spec) ([]File, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	if s.Core {
		return renderCore(s)
	}
	if s.Broker == "sarama" {
		s.client.Path = cmp.Or(s.client.Path, saramaPaths()[0])
	}
	return render(s, slices.Sorted(slices.Values(fileNames(s)))...)
}

// render executes the templates of the named files.
func render(s Spec, names ...string) ([]File, error) {
	set, err := parsedTemplates()
	if err != nil {
		return nil, err
	}
	var files []File
	for _, name := range names {
		var buf bytes.Buffer
		// Templates are known by their base name.
		if err := set.ExecuteTemplate(&buf, name+".tmpl", view{s}); err != nil {
			return nil, err
		}
		data := s.withTable(bytes.TrimLeft(buf.Bytes(), "\n"))
		if path.Ext(name) == ".go" {
			if data, err = format.Source(data); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		files = append(files, File{Name: name, Data: data})
	}
	return files, nil
}

// fileNames returns the files of the package. Each has a template of the same name.
func fileNames(s Spec) []string {
	names := []string{s.Kind + ".up.sql", s.Kind + ".down.sql", s.Kind + ".go", s.Kind + "_test.go", "db_test.go"}
	if s.Kind == "outbox" {
		publisher, test := publisherFiles(s.Broker)
		names = append(names, "relay.go", "sweep.go", "lanes.go", "policy.go", "store.go", "parked.go", "ownership.go",
			"relay_test.go", "failure_test.go", "ownership_test.go", publisher, test)
		if s.isOrdered {
			names = append(names, orderedFile)
		}
	}
	if s.hasUpgrade() {
		names = append(names, s.Kind+".upgrade.sql")
	}
	return names
}

// view is what templates ask about a spec.
type view struct{ Spec }

func (v view) Postgres() bool { return v.DB == "postgres" }
func (v view) MySQL() bool    { return v.DB == "mysql" }
func (v view) SQLite() bool   { return v.DB == "sqlite" }

// Custom reports whether a publisher of the module's own may send the messages, which then need no topic.
func (v view) Custom() bool { return v.Broker == "custom" || v.wasCustom }

// Server tells whether the tests need a database server.
func (v view) Server() bool { return v.DB != "sqlite" }

// TestEnv is the variable that names the tests' database.
func (s Spec) TestEnv() string {
	if s.DB == "mysql" {
		return "TEST_MYSQL_DSN"
	}
	return "TEST_DATABASE_URL"
}

func (v view) SQL() bool  { return v.Driver == "sql" }
func (v view) PGX() bool  { return v.Driver == "pgx" }
func (v view) Sqlx() bool { return v.Driver == "sqlx" }
func (v view) Gorm() bool { return v.Driver == "gorm" }
func (v view) Bun() bool  { return v.Driver == "bun" }

// Tx is the type of a transaction. It is a type that a pool isn't, where the driver
// has one: nobody can store a message outside a transaction then.
func (v view) Tx() string {
	return map[string]string{
		"sql": "*sql.Tx", "pgx": "pgx.Tx", "sqlx": "*sqlx.Tx", "gorm": "*gorm.DB", "bun": "bun.Tx",
	}[v.Driver]
}

// TxImport is the quoted import path of the type Tx, or "" for database/sql.
func (v view) TxImport() string {
	return map[string]string{
		"pgx": strconv.Quote(v.PGXPath()), "sqlx": `"github.com/jmoiron/sqlx"`, "gorm": `"gorm.io/gorm"`, "bun": `"github.com/uptrace/bun"`,
	}[v.Driver]
}

// Batch is the type on which the relay runs the statements of one batch.
func (v view) Batch() string {
	switch {
	case v.PGX():
		return "pgx.Tx"
	case v.SQLite():
		return "*sql.DB"
	}
	return "*sql.Tx"
}

// Ctx is the suffix of the Exec and Query methods that take a context.
func (v view) Ctx() string {
	if v.PGX() {
		return ""
	}
	return "Context"
}

// Param is the nth placeholder of a statement that bypasses any ORM.
func (v view) Param(n int) string {
	if v.Postgres() {
		return "$" + strconv.Itoa(n)
	}
	return "?"
}

// MillisSince is the SQL for the milliseconds that have passed since a time, within a raw Go string.
func (v view) MillisSince(time string) string {
	switch {
	case v.Postgres():
		return "floor(extract(epoch FROM now() - " + time + ") * 1000)::bigint"
	case v.MySQL():
		return "TIMESTAMPDIFF(MICROSECOND, " + time + ", UTC_TIMESTAMP(6)) DIV 1000"
	}
	return "` + nowMillis + ` - " + time
}

// Now is the SQL for the current time, within a raw Go string.
func (v view) Now() string {
	return map[string]string{"postgres": "now()", "mysql": "UTC_TIMESTAMP(6)", "sqlite": "` + nowMillis + `"}[v.DB]
}

// Millis is the SQL for the duration whose milliseconds are the nth parameter.
func (v view) Millis(n int) string {
	return map[string]string{
		"postgres": v.Param(n) + "::bigint * interval '1 millisecond'", "mysql": "INTERVAL (? * 1000) MICROSECOND", "sqlite": "?",
	}[v.DB]
}

// Find is the SQL for the position of part in text, or 0. It tells upper from lower case, whatever the collation.
func (v view) Find(text, part string) string {
	switch {
	case v.Postgres():
		return "strpos(" + text + ", " + part + ")"
	case v.MySQL():
		return "instr(CONVERT(" + text + " USING utf8mb4) COLLATE utf8mb4_bin, CONVERT(" + part + " USING utf8mb4))"
	}
	return "instr(" + text + ", " + part + ")"
}

// StartsWith is the SQL condition that text starts with prefix.
func (v view) StartsWith(text, prefix string) string { return "(" + v.Find(text, prefix) + " = 1)" }

// RoutePath is the SQL for the type of a row in the form of [Spec.Routes], whichever release has stored it.
func (v view) RoutePath() string { return "replace(replace(type, '://', ':'), '.', '/')" }

// NotParked is the SQL condition that a row is not parked. The template of selectPage explains its form.
func (v view) NotParked() string {
	if v.Postgres() {
		return "num_nulls(parked_at) <> 0"
	}
	return "parked_at IS NULL"
}

// Pool is the type of what the relay works on. Drivers above database/sql have the
// *sql.DB in reach.
func (v view) Pool() string {
	if v.PGX() {
		return "*pgxpool.Pool"
	}
	return "*sql.DB"
}

// Params are the parameters of a statement: PostgreSQL numbers them, but gorm does
// so itself.
func (v view) Params(n int) string {
	params := make([]string, n)
	for i := range params {
		params[i] = "?"
		if v.Postgres() && !v.Gorm() {
			params[i] = "$" + strconv.Itoa(i+1)
		}
	}
	return strings.Join(params, ", ")
}

// TestDriver is the database/sql driver that db_test.go connects with.
func (v view) TestDriver() sqlDriver { return cmp.Or(v.testDriver, sqlDrivers(v.Spec)[0]) }

// TestImports are the lines that db_test.go imports other modules by.
func (v view) TestImports() []string {
	var paths []string
	switch {
	case v.PGX():
		paths = []string{v.TxImport(), strconv.Quote(v.PGXPath() + "/pgxpool")}
	case v.MySQL():
		paths = []string{`"github.com/go-sql-driver/mysql"`}
	case v.Postgres() || !v.Gorm():
		paths = []string{"_ " + strconv.Quote(v.TestDriver().Path)}
	}
	switch {
	case v.Sqlx():
		paths = append(paths, `"github.com/jmoiron/sqlx"`)
	case v.Bun():
		dialect := map[string]string{"postgres": "pgdialect", "sqlite": "sqlitedialect"}[v.DB]
		paths = append(paths, `"github.com/uptrace/bun"`, `"github.com/uptrace/bun/dialect/`+dialect+`"`)
	case v.Gorm():
		dialect := map[string]string{
			"postgres": `"gorm.io/driver/postgres"`, "mysql": `gormmysql "gorm.io/driver/mysql"`, "sqlite": strconv.Quote(v.TestDriver().Path),
		}[v.DB]
		paths = append(paths, dialect, `"gorm.io/gorm"`, `"gorm.io/gorm/logger"`)
	}
	return paths
}
