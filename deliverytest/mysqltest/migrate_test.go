package mysqltest

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/migration"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// TestMigrations applies files in the forms of mysqldump, the mysql client and the migration tools
// through the proxy.
func TestMigrations(t *testing.T) {
	const (
		table   = "CREATE TABLE t (a int, id binary(2));\n"
		trigger = "CREATE TRIGGER doubles BEFORE INSERT ON t FOR EACH ROW\nBEGIN\n  SET NEW.a = 2 * NEW.a;\nEND"
		insert  = "INSERT INTO t (a) VALUES (21);\n"
		value   = "SELECT a FROM t"
	)
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		for _, test := range []struct {
			// name is the name of the only file.
			name string
			// text is its content.
			text string
			// query asks for one value after the migration.
			query string
			// want is a pattern for that value, or for the error.
			want string
		}{
			{"semicolon_before_delimiter.sql", table + "DELIMITER //\n" + trigger + ";\n//\nDELIMITER ;\n" + insert, value, "^42$"},
			{"delimiter_in_word.sql", table + "DELIMITER $$\n" + trigger + "$$\nDELIMITER ;\n" + insert, value, "^42$"},
			{"no_delimiter.sql", table + trigger + ";\n" + insert, value, "^42$"},
			{"no_autocommit.sql", table + "SET autocommit = 0;\n" + insert, value, "^21$"},
			{"gtid.sql", "SET @@SESSION.SQL_LOG_BIN= 0;\nSET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee:1-3';\n" + table + insert, value, "^21$"},
			{"sandbox.sql", "/*M!999999\\- enable the sandbox mode */ \n-- MariaDB dump\n/*!40101 SET NAMES utf8mb4 */;\n" + table + insert, value, "^21$"},
			{"bytes.sql", table + "INSERT INTO t (id) VALUES (_binary '\xfe\x80');\n", "SELECT HEX(id) FROM t", "^FE80$"},
			{"line.sql", table + "\n" + table, value, "^line.sql:3: .*already exists"},
			{"lines.sql", table + trigger + ";\n" + table, value, "^lines.sql:2-6: .*already exists"},
			{"7_a.up.sql", table, "SELECT version FROM schema_migrations WHERE NOT dirty", "^7$"},
			{"7_goose.sql", "-- +goose Up\n" + table, "SELECT MAX(version_id) FROM goose_db_version", "^7$"},
			{"7_gorp.sql", "-- +migrate Up\n" + table, "SELECT id FROM gorp_migrations", "^7_gorp.sql$"},
			{"7_dbmate.sql", "-- migrate:up\n" + table, "SELECT version FROM schema_migrations", "^7$"},
		} {
			t.Run(test.name, func(t *testing.T) {
				dir := t.TempDir()
				check(t, os.WriteFile(filepath.Join(dir, test.name), []byte(test.text), 0o666))
				plan, err := migration.Read(dir, migration.MySQL)
				check(t, err)
				db, err := connectForSetup(attach(t, newDatabase(t, backend, "DO 0")).url())
				check(t, err)
				defer db.Close()
				var got string
				err = plan.Apply(db, nil)
				if err == nil {
					err = db.QueryRow(test.query).Scan(&got)
				}
				if err != nil {
					got = err.Error()
				}
				if !regexp.MustCompile(test.want).MatchString(got) {
					t.Errorf("got %q, want %s", got, test.want)
				}
			})
		}
	})
}
