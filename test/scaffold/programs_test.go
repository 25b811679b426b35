package scaffold_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// This file generates the programs of TestDifferential. Their text uses macros, such as
// EXEC(query, arguments), which a dialect spells for its driver. H is the pool or transaction.

// A dialect is a driver on a database.
type dialect struct {
	driver, db string
	// header holds the imports and the function open.
	header string
	macros map[string]string
}

var standardMacros = map[string]string{
	"POOL": "*sql.DB", "TX": "*sql.Tx", "NOROWS": "sql.ErrNoRows",
	"EXEC": "_, err := H.ExecContext(ctx, $1)", "ROW": "H.QueryRowContext(ctx, $1)", "ROWS": "H.QueryContext(ctx, $1)",
	"BEGIN": "tx, err := s.db.BeginTx(ctx, nil)", "COMMIT": "tx.Commit()", "ROLLBACK": "tx.Rollback()",
}

var dialects = []dialect{
	{"sql", "postgres", `import _ "github.com/jackc/pgx/v5/stdlib"

func open(dsn string) (POOL, error) { return sql.Open("pgx", dsn) }`, nil},
	{"sqlx", "mysql", `import _ "github.com/go-sql-driver/mysql"
import "github.com/jmoiron/sqlx"

func open(dsn string) (POOL, error) { return sqlx.Open("mysql", dsn) }`, map[string]string{
		"POOL": "*sqlx.DB", "TX": "*sqlx.Tx", "BEGIN": "tx, err := s.db.BeginTxx(ctx, nil)", "ROW": "H.QueryRowxContext(ctx, $1)",
	}},
	{"pgx", "postgres", `import "github.com/jackc/pgx/v5"
import "github.com/jackc/pgx/v5/pgxpool"

func open(dsn string) (POOL, error) { return pgxpool.New(context.Background(), dsn + "&pool_max_conns=20") }`, map[string]string{
		"POOL": "*pgxpool.Pool", "TX": "pgx.Tx", "NOROWS": "pgx.ErrNoRows",
		"EXEC": "_, err := H.Exec(ctx, $1)", "ROW": "H.QueryRow(ctx, $1)", "ROWS": "H.Query(ctx, $1)",
		"BEGIN": "tx, err := s.db.Begin(ctx)", "COMMIT": "tx.Commit(ctx)", "ROLLBACK": "tx.Rollback(ctx)",
	}},
	{"gorm", "postgres", `import "gorm.io/driver/postgres"
import "gorm.io/gorm"
import "gorm.io/gorm/logger"

func open(dsn string) (POOL, error) { return gorm.Open(postgres.Open(dsn), &gorm.Config{Logger: logger.Discard}) }`, map[string]string{
		"POOL": "*gorm.DB", "TX": "*gorm.DB",
		"EXEC": "err := H.WithContext(ctx).Exec($1).Error", "ROW": "H.WithContext(ctx).Raw($1).Row()", "ROWS": "H.WithContext(ctx).Raw($1).Rows()",
		"BEGIN": "tx := s.db.Begin()\nerr := tx.Error", "COMMIT": "tx.Commit().Error", "ROLLBACK": "tx.Rollback()",
	}},
}

var macro = regexp.MustCompile(`\b(?:(?:EXEC|ROWS|ROW)\(("[^"]*"[^)]*)\)|POOL\b|TX\b|NOROWS\b|BEGIN\b|COMMIT\b|ROLLBACK\b)`)

// spell expands the macros in text, with the given handle for H.
func (d dialect) spell(text, handle string) string {
	return macro.ReplaceAllStringFunc(text, func(use string) string {
		name, args, _ := strings.Cut(strings.TrimSuffix(use, ")"), "(")
		if d.db == "postgres" && d.driver != "gorm" {
			args = strings.Replace(args, "?", "$1", 1)
		}
		expansion, ok := d.macros[name]
		if !ok {
			expansion = standardMacros[name]
		}
		return strings.NewReplacer("H.", handle+".", "$1", args).Replace(expansion)
	})
}

// checked returns a statement that runs a query and returns its error.
func checked(query string) string { return "if EXEC(" + query + "); err != nil {\nreturn err\n}\n" }

var (
	// A duplicate repeats this.
	credit      = checked(`"UPDATE accounts SET n = n + 1 WHERE id = ?", e.Flow`)
	record      = checked(`"INSERT INTO entries (id) VALUES (?)", e.ID`)
	recordLines = "for _, line := range []string{e.ID + \"a\", e.ID + \"b\"} {\n" + checked(`"INSERT INTO entries (id) VALUES (?)", line`) + "}\n"
)

const returnErr = "if err != nil {\nreturn err\n}\n"

// ordinarySteps must not prevent a fix.
var ordinarySteps = []string{
	record,
	recordLines,
	readAccount,
	`switch err := ROW("SELECT n FROM accounts WHERE id = ? AND n < 0", e.Flow).Scan(new(int)); {
	case errors.Is(err, NOROWS):
		` + checked(`"INSERT INTO entries (id) VALUES (?)", e.ID + "missing"`) + `case err != nil:
		return err
	}
	`,
	`{
		rows, err := ROWS("SELECT id FROM accounts WHERE id = ?", e.Flow)
		` + returnErr + `var id string
		for rows.Next() {
			if err := rows.Scan(&id); err != nil {
				rows.Close()
				return err
			}
		}
		` + checked(`"INSERT INTO entries (id) VALUES (?)", id + e.ID`) + "}\n",
}

const readAccount = `if err := ROW("SELECT n FROM accounts WHERE id = ?", e.Flow).Scan(new(int)); err != nil {
		return fmt.Errorf("reading: %w", err)
	}
	`

// A hazard is a step that behaves differently in a new or longer transaction.
type hazard struct {
	// reason is part of the reason why the fix is declined.
	reason, code string
	// inTx is set if the step belongs in the code's own transaction, and postgres if it needs that database.
	inTx, postgres bool
}

const ignoredConflict = `if EXEC("INSERT INTO orders (id) VALUES ('taken')"); err != nil {
	_ = err.Error()
}
`

var hazards = []hazard{
	{reason: "may fail without ending", code: ignoredConflict},
	{reason: "may fail without ending", code: `_ = ROW("SELECT absent").Scan(new(int))` + "\n"},
	{reason: "may fail without ending", code: "_ = s.recordAndConflict(ctx, e)\n"},
	{reason: "may fail without ending", code: ignoredConflict + recordLines},
	{reason: "may fail without ending", code: `if EXEC("INSERT INTO orders (id) VALUES ('taken')"); err != nil {
		return nil
	}
	`},
	{reason: "may fail without ending", code: `{
		ctx, cancel := context.WithTimeout(ctx, time.Nanosecond)
		_ = ROW("SELECT count(*) FROM orders").Scan(new(int))
		cancel()
	}
	`},
	{reason: "rows of an earlier query are closed", code: `{
		rows, err := ROWS("SELECT id FROM accounts WHERE id = ?", e.Flow)
		` + returnErr + "for rows.Next() {\n" + record + "}\n}\n"},
	{reason: "retry or poll", code: `for {
		EXEC("INSERT INTO entries (id) VALUES (?)", e.ID)
		if err == nil {
			break
		}
	}
	`},
	{reason: "retry or poll", code: `for range 50 {
		var n int
		if err := ROW("SELECT n FROM accounts WHERE id = ?", e.Flow).Scan(&n); err != nil {
			return err
		}
		if n > 0 {
			break
		}
	}
	`},
	{reason: "could deadlock", code: checked(`"UPDATE accounts SET n = n - 1 WHERE id = ?", e.ID`)},
	{reason: "not an ordinary read or write", code: checked(`"CREATE TEMPORARY TABLE IF NOT EXISTS scratch (n int)"`)},
	{reason: "deferred constraint", postgres: true, code: checked(`"INSERT INTO seats (id) VALUES (?)", e.ID`)},
	{reason: "not an ordinary read or write", inTx: true, code: checked(`"SAVEPOINT before_entries"`)},
	{reason: "not an ordinary read or write", inTx: true, postgres: true, code: checked(`"SET LOCAL search_path TO pg_catalog"`)},
	{reason: "not an ordinary read or write", inTx: true, postgres: true, code: checked(`"SELECT set_config('search_path', 'pg_catalog', true)"`)},
}

// A shape puts the steps of a flow, STEPS, into the function NAME or its helper.
type shape struct {
	code string
	// inTx is set if the steps run in a transaction of the code.
	inTx bool
}

const (
	flowHeader   = "func (s *Service) NAME(ctx context.Context, e Event) error {\n"
	helperHeader = "func (s *Service) NAMEStore(ctx context.Context, e Event) error {\n"
	callHelper   = flowHeader + "if err := s.NAMEStore(ctx, e); err != nil {\nreturn err\n}\nreturn nil\n}\n\n"
	begin        = "BEGIN\n" + returnErr + "defer ROLLBACK\n"
)

var shapes = []shape{
	{code: callHelper + helperHeader + "STEPS return nil\n}\n"},
	{code: flowHeader + "if err := s.NAMEStore(e); err != nil {\nreturn err\n}\nreturn nil\n}\n\n" +
		"func (s *Service) NAMEStore(e Event) error {\nctx := context.Background()\nSTEPS return nil\n}\n"},
	{inTx: true, code: callHelper + helperHeader + begin + "STEPS return COMMIT\n}\n"},
	{inTx: true, code: callHelper + helperHeader + "return s.inTx(ctx, func(tx TX) error {\nSTEPS return nil\n})\n}\n"},
}

// These shapes have no place for a hazard that returns.
var inlineShapes = []shape{
	{code: flowHeader + "STEPS return nil\n}\n"},
	{inTx: true, code: flowHeader + begin + "STEPS if err := COMMIT; err != nil {\nreturn err\n}\nreturn nil\n}\n"},
}

// A flow is a generated function.
type flow struct {
	name, code string
	// reason is that of the flow's hazard, or "".
	reason string
}

// generateFlows returns a handler for each shape and for each hazard.
func generateFlows(r *rand.Rand, d dialect) (flows []flow) {
	add := func(s shape, h hazard) {
		name, steps := fmt.Sprint("h", len(flows)), credit
		for range r.IntN(3) {
			// With gorm, the fix declines a statement without an effect after a loop of writes,
			// which it takes for a reaction to a missing row.
			if step := ordinarySteps[r.IntN(len(ordinarySteps))]; step != recordLines || d.driver != "gorm" || !h.inTx {
				steps += step
			}
		}
		handle, reason := "s.db", h.reason
		steps += h.code
		switch {
		case s.inTx: // the claim is added to the transaction as it is
			handle, reason = "tx", ""
		case reason != "", // a claim must cover the hazard
			slices.Contains(inlineShapes, s) && strings.HasSuffix(steps, readAccount): // and a read of the changed row
			steps += checked(`"INSERT INTO entries (id) VALUES (?)", e.ID + "last"`)
		}
		const doc = "//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1\n"
		code := strings.NewReplacer("NAME", name, "STEPS", steps).Replace(s.code)
		flows = append(flows, flow{name, doc + d.spell(code, handle), reason})
	}
	for _, s := range slices.Concat(shapes, inlineShapes) {
		add(s, hazard{})
	}
	for _, h := range hazards {
		fitting := slices.DeleteFunc(slices.Clone(shapes), func(s shape) bool { return s.inTx != h.inTx })
		if !h.postgres || d.db == "postgres" {
			add(fitting[r.IntN(len(fitting))], h)
		}
	}
	return flows
}

const flowImports = `package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"
)
`

// flowFile returns a file with the given imports and code. It may leave the usual imports unused.
func flowFile(imports, code string) string {
	return flowImports + imports + "\nvar _, _, _, _ = sql.ErrNoRows, errors.Is, fmt.Sprint, time.Second\n\n" + code
}

// serviceFile returns the file that declares the service and dispatches to its flows.
func serviceFile(d dialect, flows []flow) string {
	code := `type Service struct {
	db     POOL
}

func (s *Service) inTx(ctx context.Context, f func(TX) error) error {
` + begin + `if err := f(tx); err != nil {
return err
}
return COMMIT
}

// recordAndConflict rolls its first write back.
func (s *Service) recordAndConflict(ctx context.Context, e Event) error {
` + begin + d.spell(record+checked(`"INSERT INTO orders (id) VALUES ('taken')"`), "tx") + `return COMMIT
}

func (s *Service) run(ctx context.Context, e Event) error {
switch e.Flow {
`
	for _, f := range flows {
		code += fmt.Sprintf("case %q:\nreturn s.%[1]s(ctx, e)\n", f.name)
	}
	return d.spell(flowFile(d.header, code+"}\nreturn nil\n}\n"), "")
}
