package deliverytest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// TestMigrate checks that Migrate applies both files in testdata/migrations. The first file changes
// the settings of its session. The second file creates the unique index that the handler needs for
// deduplication, and cannot run inside a transaction.
func TestMigrate(t *testing.T) {
	testInbox(t, deliverytest.Migrate("testdata/migrations", `INSERT INTO inbox VALUES ('m0')`))
}

// testInbox tests a handler that needs a table inbox with a unique key, which setup must create.
func testInbox(t *testing.T, setup func(*sql.DB, string) error) {
	deliverytest.Service[string]{
		Setup:   setup,
		Timeout: 5 * time.Minute, // for a Setup that applies many folders
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			db, err := open(p)
			return func(ctx context.Context, id string) error {
				_, err := db.ExecContext(ctx, `INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING`, id)
				return err
			}, err
		},
	}.Messages(t, "m1")
}

// inSetup calls check once with the arguments of a Setup function. check may do anything to the
// schema public.
func inSetup(t *testing.T, check func(db *sql.DB, url string)) {
	isChecked := false
	testInbox(t, func(db *sql.DB, url string) error {
		if !isChecked {
			isChecked = true
			check(db, url)
		}
		_, err := db.Exec(emptySchema + "CREATE TABLE inbox (id text PRIMARY KEY)")
		return err
	})
}

// emptySchema removes all that a migration has created.
const emptySchema = "DROP SCHEMA public CASCADE; CREATE SCHEMA public;"

// migrateAndAsk applies the files, which are given as text by path, and then the statements to an
// empty schema. It returns the single value that the query then gives.
func migrateAndAsk(t *testing.T, db *sql.DB, url string, files map[string]string, query string, statements ...string) (answer string, err error) {
	dir := t.TempDir()
	_, err = db.Exec(emptySchema)
	for name, text := range files {
		path := filepath.Join(dir, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666))
	}
	if err == nil {
		err = deliverytest.Migrate(dir, statements...)(db, url)
	}
	if err == nil {
		err = db.QueryRow(query).Scan(&answer)
	}
	return answer, err
}

// TestMigrateFolders applies each folder of the table that the linter's reader is tested with too.
func TestMigrateFolders(t *testing.T) {
	const keys = `SELECT 'keys: ' || string_agg(attname, ' ' ORDER BY attname)
		FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey) WHERE indrelid = 't'::regclass AND indisunique`
	table, err := os.ReadFile("internal/migration/testdata/folders.txt")
	if err != nil {
		t.Fatal(err)
	}
	inSetup(t, func(db *sql.DB, url string) {
		for _, entry := range strings.Split(string(table), "\n=== ")[1:] {
			parts := strings.Split(entry, "\n> ")
			files := map[string]string{}
			for _, part := range parts[1:] {
				path, text, _ := strings.Cut(part+"\n", "\n")
				files[path] = text
			}
			heading := strings.Split(parts[0], "\n")
			name, want := heading[0], heading[1]
			got, err := migrateAndAsk(t, db, url, files, keys)
			pattern, mustFail := strings.CutPrefix(want, "error: ")
			if mustFail && !regexp.MustCompile(pattern).MatchString(fmt.Sprint(err)) || !mustFail && got != want {
				t.Errorf("%s: got %q and the error %v, want %s", name, got, err, want)
			}
		}
	})
}

// TestMigrateWritesVersions checks what each tool reads when a program runs it at its start.
func TestMigrateWritesVersions(t *testing.T) {
	inSetup(t, func(db *sql.DB, url string) {
		for _, test := range []struct {
			// suffix ends the names of the two migrations, 01_a and 02_b.
			suffix string
			// text is the content of both.
			text string
			// statement runs after the migrations.
			statement string
			// rows is a query for one text for each row of the table of versions.
			rows string
			// want holds those texts, with spaces between them.
			want string
		}{
			{".up.sql", "", "", "SELECT version || ':' || dirty FROM schema_migrations", "2:false"},
			{".up.sql", "", "CREATE TABLE schema_migrations AS SELECT 'own' AS name", "SELECT name FROM schema_migrations", "own"},
			{".up.sql", "CREATE TABLE IF NOT EXISTS schema_migrations AS SELECT 0 AS version, true AS dirty", "", "SELECT version || ':' || dirty FROM schema_migrations", "2:false"},
			{".up.sql", "CREATE TABLE IF NOT EXISTS schema_migrations AS SELECT 'own' AS name", "", "SELECT name FROM schema_migrations", "own"},
			{".sql", "-- +goose Up", "", "SELECT version_id::text FROM goose_db_version WHERE is_applied ORDER BY id", "0 1 2"},
			{".sql", "-- +migrate Up", "", "SELECT id FROM gorp_migrations ORDER BY id", "01_a.sql 02_b.sql"},
			{".sql", "-- migrate:up", "", "SELECT version FROM schema_migrations ORDER BY version", "01 02"},
			{".sql", "---- create above / drop below ----", "", "SELECT version FROM schema_version", "2"},
			{".sql", "", "", "SELECT tablename FROM pg_tables WHERE schemaname = 'public'", ""},
		} {
			files := map[string]string{"01_a" + test.suffix: test.text, "02_b" + test.suffix: test.text}
			got, err := migrateAndAsk(t, db, url, files, "SELECT array_to_string(ARRAY("+test.rows+"), ' ')", test.statement)
			if err != nil || got != test.want {
				t.Errorf("%+v: got %q, %v", test, got, err)
			}
		}
	})
}
