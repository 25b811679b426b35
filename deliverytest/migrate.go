package deliverytest

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/migration"
)

// Migrate returns a Setup function that applies the migrations in a folder, and then runs the given
// statements, for example to insert rows. path is relative to the test's package, and may also name
// a single file.
//
//	Setup: deliverytest.Migrate("../migrations", `INSERT INTO wallets VALUES ('ann', 0)`),
//
// Migrate applies the files named *.sql in the order of their version numbers. It leaves out the
// down migrations of golang-migrate, goose, dbmate, sql-migrate, tern and Flyway. In a folder for
// golang-migrate or goose, it also skips the files whose names that tool would skip.
//
// Migrate does not write a table of applied versions. So if a program applies its own migrations
// when it starts, let the program create the schema.
func Migrate(path string, statements ...string) func(db *sql.DB, url string) error {
	return func(db *sql.DB, url string) error {
		absolute := filepath.Join(packageDir, path)
		if filepath.IsAbs(path) {
			absolute = path
		}
		dialect := migration.Postgres
		if strings.Contains(url, "@tcp(") { // the form of a DSN from mysqltest
			dialect = migration.MySQL
		}
		files, err := migration.Read(command.AsInput(absolute), dialect)
		if err != nil {
			return fmt.Errorf("reading the migrations in %s: %w", path, err)
		}
		for _, f := range append(files, migration.File{Name: "a statement after the migrations", Statements: statements}) {
			if err := apply(db, f); err != nil {
				return fmt.Errorf("%s: %w", f.Name, err)
			}
		}
		return nil
	}
}

// apply runs the statements of one migration file on one connection, and then discards the
// connection, because a file such as a database dump may change the session's settings.
func apply(db *sql.DB, f migration.File) error {
	ctx := context.Background()
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Raw(func(any) error { return driver.ErrBadConn }) // makes the pool close the connection
	for _, statement := range f.Statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
