package deliverytest

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/migration"
)

// Migrate returns a Setup function that applies the migrations in a folder, and then runs the given
// statements, for example to insert rows. path is relative to the test's package. It may also name
// a single file, such as the output of pg_dump or mysqldump, or some files, as "db/0*.sql" does.
//
//	Setup: deliverytest.Migrate("../migrations", `INSERT INTO wallets VALUES ('ann', 0)`),
//
// Migrate tells from the files whether the folder is for golang-migrate, goose, dbmate, sql-migrate,
// tern, bun, Flyway, Atlas or Prisma. It then applies the files that this tool would apply, in the
// tool's order. In any other folder, it applies the files named *.sql in the order of their numbers,
// apart from those that migrate down. It fails, and names the file, if it cannot tell whether a file
// applies, or if a migration is written in Go or has variables.
//
// For a folder of the first five tools, Migrate also writes the tool's table of applied versions,
// under its default name. So a program that runs the tool as it starts finds nothing to do. If a
// program migrates in another way, leave out Setup, and let the program create the schema.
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
		plan, err := migration.Read(command.AsInput(absolute), dialect)
		if err != nil {
			return fmt.Errorf("reading the migrations in %s: %w", path, err)
		}
		return plan.Apply(db, statements)
	}
}
