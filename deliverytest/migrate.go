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
// Migrate tells from the files which migration tool the folder is for. It then applies the files
// that this tool would apply with its default settings, in the tool's order. An error names the
// file and the line of the statement. Migrate fails for a migration that is written in Go, or that
// has variables or templates. For such migrations, call the service's own code in Setup.
//
// # Migration tools
//
//   - golang-migrate is recognized by names such as 1_a.up.sql. Migrate applies those files in the
//     order of their numbers.
//   - goose, sql-migrate and tern are recognized by their annotations. Migrate applies the up
//     sections in the order of the files' numbers. Only sql-migrate takes a file without a number.
//   - dbmate is recognized by "-- migrate:up". Migrate applies the up sections of the files whose
//     names start with a digit, in the order of the names.
//   - bun is recognized by "--bun:split", by a name that ends in .tx.up.sql, or by an import of
//     bun. Migrate applies the *.up.sql files, including those in subfolders.
//   - Flyway is recognized by names such as V1__a.sql. Migrate applies the last baseline, the later
//     versions, the repeatable migrations and the callbacks of a successful run. It includes
//     subfolders.
//   - Atlas is recognized by the file atlas.sum or by a directive. Migrate applies all files from
//     the last checkpoint on, in the order of their names.
//   - Prisma is recognized by paths such as 1_a/migration.sql. Migrate applies the file
//     migration.sql or up.sql of each subfolder.
//
// # Folders without a tool
//
// In any other folder, Migrate applies the *.sql files in the order of the numbers in their names.
// Names that start with a number come first. Migrate skips:
//
//   - files named *.down.sql;
//   - a file named *_down.sql, if the folder also has the matching up migration;
//   - the subfolders down, undo, revert and rollback;
//   - a file in any other subfolder, if the file has no CREATE, ALTER or DROP statement.
//
// Migrate fails if it cannot tell whether a file applies. Examples are a file named rollback_2.sql,
// and a migration in a subfolder. In that case, select the files with a pattern:
//
//	Setup: deliverytest.Migrate("migrations/0*.sql"),
//
// # Dumps
//
// Migrate reads the default output of pg_dump and mysqldump. It skips a dump's owners and grants if
// the server lacks their roles. It fails for a command of psql that would affect the result, such
// as \i or \connect.
//
// # Programs that migrate as they start
//
// For golang-migrate, goose, dbmate, sql-migrate and tern, Migrate also writes the tool's table of
// applied versions, under its default name. So a program that runs the tool as it starts finds
// nothing to do. Migrate does not write that table if one of the given statements names it.
//
// A program that migrates in another way may exit with the error "already exists". Either leave out
// Setup and let the program create the schema, or pass statements that insert the program's record
// of applied versions.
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
