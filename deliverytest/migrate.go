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

// Migrate returns a Setup that applies the migrations in a folder, and then runs the given
// statements, such as those that insert rows. path is relative to the test, and may also name one file.
//
//	Setup: deliverytest.Migrate("../migrations", `INSERT INTO wallets VALUES ('ann', 0)`),
//
// It takes the files named *.sql in the order of their numbers, and leaves out what migrates down
// in the forms of golang-migrate, goose, dbmate, sql-migrate, tern and Flyway. In a folder of the
// first two, it passes over the names that they do. It writes no table of versions,
// so leave the schema to a program that applies its migrations as it starts.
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

// apply uses a connection only for f, since a dump may change the settings of its session.
func apply(db *sql.DB, f migration.File) error {
	ctx := context.Background()
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Raw(func(any) error { return driver.ErrBadConn }) // closes it
	for _, statement := range f.Statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
