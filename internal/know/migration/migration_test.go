package migration

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

const (
	create = "CREATE TABLE t (a int, b int);\n"
	add    = "CREATE UNIQUE INDEX u ON t (a);\n"
	drop   = "DROP INDEX u;\n"
	rename = "ALTER TABLE t RENAME COLUMN a TO c;\n"

	gooseUp   = "-- +goose Up\n"
	migrateUp = "-- +migrate Up\n"
	atlas     = "-- atlas:txtar\n\n-- checks.sql --\nSELECT 1;\n-- migration.sql --\n%s-- down.sql --\n%s"

	addIfFree = "CREATE UNIQUE INDEX IF NOT EXISTS u ON t (a);\n"
	other     = "CREATE TABLE other (a int); CREATE UNIQUE INDEX IF NOT EXISTS u ON other (a);\n"
)

type tree map[string]string

func (files tree) write(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func toUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

var layouts = []struct {
	name  string
	files tree
	keys  string
}{
	{"golang-migrate", tree{"1_a.up.sql": create, "9_b.up.sql": add, "10_c.up.sql": drop, "10_c.down.sql": add}, "[]"},
	{"goose", tree{"1_a.sql": "-- +goose Up\n" + create + add + "-- +goose Down\n" + drop}, "[[a]]"},
	{"sql-migrate", tree{"1_a.sql": "-- +migrate Down\n" + add + "-- +migrate Up notransaction\n" + create}, "[]"},
	{"dbmate", tree{"10_a.sql": "-- migrate:up\n" + create + add, "9_b.sql": "-- migrate:up\n" + drop + "-- migrate:down\n" + add}, "[]"},
	{"tern", tree{"001_a.sql": create + add + "---- create above / drop below ----\n" + drop}, "[[a]]"},
	{"Flyway", tree{"V1__a.sql": create, "V1_9__b.sql": add, "1.10/V1.10__c.sql": drop, "U1.10__c.sql": add}, "[]"},
	{"Flyway repeatable", tree{"V1__a.sql": create + add, "R__b.sql": rename}, "[[c]]"},
	{"directory per migration", tree{"1_a/up.sql": create + add, "2_b/up.sql": drop, "2_b/down.sql": add}, "[]"},
	{"down suffix", tree{"1_a_up.sql": create, "1_a_down.sql": add}, "[]"},
	{"down as a word", tree{"1_a.sql": create, "2_cool_down.sql": add}, "[[a]]"},
	{"unversioned script", tree{"1_a.sql": create + add, "reset.sql": drop + "DROP TABLE t"}, "[[a]]"},
	{"number after a prefix", tree{"migration_1.sql": create, "migration_9.sql": add, "migration_10.sql": drop}, "[]"},
	{"date after a prefix", tree{"m20240101_b.sql": create + add, "m20240102_a.sql": drop, "m20240103_c.sql": "CREATE UNIQUE INDEX u ON t (b)"}, "[[b]]"},
	{"directories with a prefix", tree{"m1_a/up.sql": create + add, "m2_b/up.sql": drop, "m2_b/down.sql": add}, "[]"},
	{"year at the end", tree{"patch_11_20_2023.sql": "DROP TABLE IF EXISTS t;" + create, "patch_02_03_2024.sql": add}, "[[a]]"},
	{"short year at the end", tree{"patch_11_20_23.sql": "DROP TABLE IF EXISTS t;" + create, "patch_02_03_24.sql": add}, "[[a]]"},
	{"day first", tree{"patch_20112023.sql": "DROP TABLE IF EXISTS t;" + create, "patch_03022024.sql": add}, "[[a]]"},
	{"day first, no drop", tree{"patch_20112023.sql": create, "patch_03022024.sql": add}, "[[a]]"},
	{"snapshots", tree{"schema_v1.sql": create, "schema_v2.sql": "CREATE TABLE t (a int UNIQUE)"}, "[[a]]"},
	{"idempotent snapshots", tree{"schema_v1.sql": create, "schema_v2.sql": "CREATE TABLE IF NOT EXISTS t (a int UNIQUE)"}, "[[a]]"},
	{"dated dumps", tree{"dump_2024-01-01.sql": "DROP TABLE IF EXISTS t;" + create, "dump_2024-06-01.sql": "DROP TABLE IF EXISTS t;" + create + add}, "[[a]]"},
	{"tickets", tree{"PAY-120.sql": create, "PAY-98.sql": add}, "[[a]]"},
	{"releases", tree{"upgrade_1.9.sql": create + add, "upgrade_1.10.sql": drop}, "[]"},
	{"series of reverts", tree{"migration_1.sql": create, "migration_2.sql": add, "revert_1.sql": "DROP TABLE t", "revert_2.sql": drop}, "[[a]]"},
	{"down prefix", tree{"migration_1.sql": create, "migration_2.sql": add, "rollback_2.sql": drop}, "[[a]]"},
	{"lone revert", tree{"m_1.sql": create, "m_2.sql": add, "revert_2.sql": drop}, "[[a]]"},
	{"revert suffix", tree{"m1.sql": create, "m2.sql": add, "m2_revert.sql": drop}, "[[a]]"},
	{"downgrade", tree{"upgrade_1.sql": create, "upgrade_2.sql": add, "downgrade_2.sql": drop}, "[[a]]"},
	{"folder of rollbacks", tree{"db/1_a.sql": create + add, "rollbacks/1_a.sql": drop}, "[[a]]"},
	{"migration that reverts", tree{"1_a.sql": create + add, "2_revert_a.sql": drop}, "[]"},
	{"sql-migrate, padded", tree{"m_01.sql": migrateUp + create, "m_09.sql": migrateUp + add, "m_10.sql": migrateUp + drop}, "[]"},
	{"Atlas adds", tree{"1_a.sql": create, "2_b.sql": fmt.Sprintf(atlas, add, drop)}, "[[a]]"},
	{"Atlas drops", tree{"1_a.sql": create + add, "2_b.sql": fmt.Sprintf(atlas, drop, add)}, "[]"},
	{"skipped file, applied again", tree{"1_a.up.sql": create, "2_b.sql": add, "3_b.up.sql": addIfFree}, "[[a]]"},
	{"skipped dump", tree{"1_a.up.sql": create + add, "schema.sql": "DROP TABLE IF EXISTS t;" + create + add}, "[[a]]"},
	{"skipped reindex", tree{"1_a.up.sql": create + add, "reindex.sql": drop + add}, "[[a]]"},
	{"history in a subdirectory", tree{"1_z.sql": gooseUp + other, "x/1_a.sql": gooseUp + create, "x/2_b.sql": gooseUp + add}, "[[a]]"},
	{"new column", tree{"schema.sql": create, "key.sql": "ALTER TABLE t ADD COLUMN IF NOT EXISTS c int UNIQUE"}, "[[c]]"},
	{"unordered, adds the key again", tree{"schema.sql": create + add, "reindex.sql": drop + add}, "[[a]]"},
	{"unordered, renames the key", tree{"schema.sql": create + add, "fix.sql": drop + "CREATE UNIQUE INDEX v ON t (a)"}, "[[a]]"},
	{"unordered, drops another index", tree{"schema.sql": create + add, "fix.sql": "DROP INDEX v; DROP INDEX u ON other; ALTER TABLE t DROP b"}, "[[a]]"},
	{"old dump", tree{"db/1_a.sql": create + add, "dump.sql": "DROP TABLE IF EXISTS t;" + create}, "[[a]]"},
	{"index name in two databases", tree{"x/a.sql": create + addIfFree, "y/a.sql": other}, "[[a]]"},
	{"index in a dump too", tree{"a.sql": create + addIfFree, "b.sql": create + addIfFree}, "[[a]]"},
	{"two services", tree{"x/1_a.sql": create + add, "y/2_a.sql": create + add + drop}, "[[a]]"},
	{"rename in another history", tree{"schema.sql": create + add, "db/1_a.sql": rename}, "[[a] [c]]"},
	{"UTF-8 BOM", tree{"1_a.sql": "\ufeff" + create, "2_b.sql": "\ufeff" + add}, "[[a]]"},
	{"UTF-16", tree{"1_a.sql": toUTF16(binary.LittleEndian, "\ufeff"+create), "2_b.sql": toUTF16(binary.BigEndian, "\ufeff"+add)}, "[[a]]"},
	{"CR and Latin-1", tree{"1_a.sql": "-- caf\xe9\r" + create + add}, "[[a]]"},
	{"no-break spaces", tree{"1_a.sql": create + strings.ReplaceAll(add, " ", "\u00a0")}, "[[a]]"},
	{"AppleDouble file", tree{"1_a.sql": create, "._1_a.sql": "\x00\x05\x16\x07\x00\x00"}, "[]"},
}

func TestLayouts(t *testing.T) {
	for _, c := range layouts {
		t.Run(c.name, func(t *testing.T) {
			if got := New(nil, []string{c.files.write(t)}, nil, nil).Table("t"); got == nil || fmt.Sprint(got.Keys) != c.keys {
				t.Errorf("table = %+v, want keys %s", got, c.keys)
			}
		})
	}
}

func TestUnknownOrderMakesKeysUnknown(t *testing.T) {
	const unique = "CREATE TABLE t (a int, b int, PRIMARY KEY (a, b), UNIQUE (a));"
	for name, files := range map[string]tree{
		"index":            {"create.sql": create, "add.sql": add, "relax.sql": drop},
		"beside numbers":   {"1_a.sql": create + add, "hotfix.sql": drop},
		"numbered revert":  {"schema.sql": create + add, "migrations/2_revert_a.sql": drop},
		"two prefixes":     {"create_1.sql": create + add, "relax_2.sql": drop},
		"one number twice": {"m1.sql": create, "m2.sql": add, "m2_relax.sql": drop},
		"two directories":  {"2023/1_a.sql": create + add, "2024/2_b.sql": drop},
		"wider key":        {"schema.sql": create + add, "widen.sql": drop + "CREATE UNIQUE INDEX u ON t (a, b)"},
		"constraint":       {"schema.sql": unique, "relax.sql": "ALTER TABLE t DROP CONSTRAINT t_a_key"},
		"MySQL's index":    {"schema.sql": unique, "relax.sql": "DROP INDEX a ON t"},
		"primary key":      {"schema.sql": unique, "relax.sql": "ALTER TABLE t DROP PRIMARY KEY"},
		"column":           {"schema.sql": unique, "relax.sql": "ALTER TABLE t DROP COLUMN b"},
		"rebuilt table":    {"schema.sql": unique, "rebuild.sql": "CREATE TABLE n (a int); DROP TABLE t; ALTER TABLE n RENAME TO t"},
		"a number twice":   {"m_1.sql": create, "m_2_a.sql": add, "m_2_b.sql": "CREATE TABLE z (a int)", "m_3.sql": drop},
		"lone down file":   {"m_1.sql": create, "m_2_key.sql": add, "m_2_down.sql": drop},
		"revert as a step": {"schema.sql": create + add, "db/1_revert_key.sql": drop, "db/2_z.sql": "ALTER TABLE t ADD z int"},
		"sql-migrate":      {"m_1.sql": migrateUp + create, "m_9.sql": migrateUp + add, "m_10.sql": migrateUp + drop},
		"included column":  {"schema.sql": create + "CREATE UNIQUE INDEX u ON t (a) INCLUDE (b)", "relax.sql": "ALTER TABLE t DROP b"},
		"existing column":  {"schema.sql": create, "key.sql": "ALTER TABLE t ADD COLUMN IF NOT EXISTS a int UNIQUE"},
		"date and time":    {"m_20240101.sql": create + add, "m_20240102093000.sql": drop, "m_20240301.sql": add},
		"one index name":   {"t.sql": create + addIfFree, "other.sql": other},
	} {
		if got := New(nil, []string{files.write(t)}, nil, nil).Table("t"); got != nil {
			t.Errorf("%s: the keys are %v, want unknown", name, got.Keys)
		}
	}
}

func TestFilesThatToolsSkipMakeKeysUnknown(t *testing.T) {
	for name, files := range map[string]tree{
		"without .up":     {"1_a.up.sql": create, "2_b.sql": add},
		"with _up":        {"1_a.up.sql": create, "2_b_up.sql": add, "2_b_down.sql": drop},
		"drop":            {"1_a.up.sql": create + add, "2_b.sql": drop},
		"hyphen":          {"1_a.sql": gooseUp + create, "2-b.sql": gooseUp + add},
		"no number":       {"1_a.sql": gooseUp + create, "key.sql": gooseUp + add},
		"in subdirectory": {"1_a.sql": gooseUp + create, "pending/2_b.sql": gooseUp + add},
	} {
		if got := New(nil, []string{files.write(t)}, nil, nil).Table("t"); got != nil {
			t.Errorf("%s: the keys are %v, want unknown", name, got.Keys)
		}
	}
}

func TestStringsInGo(t *testing.T) {
	if got := New(nil, nil, []string{create, add, drop}, nil).Table("t"); got == nil || len(got.Keys) != 1 {
		t.Errorf("with a down migration: table = %+v, want one key", got)
	}
	if got := New(nil, nil, []string{other, create, addIfFree}, nil).Table("t"); got != nil {
		t.Errorf("with one name for two indexes: the keys are %v, want unknown", got.Keys)
	}
}

func TestLargeFile(t *testing.T) {
	root := tree{"dump.sql": create + strings.Repeat("INSERT INTO t VALUES (1, 'text');\n", 100000) + add}.write(t)
	if got := New(nil, []string{root}, nil, nil).Table("t"); got == nil || len(got.Keys) != 1 {
		t.Errorf("table = %+v, want one key", got)
	}
}

func TestSkippedFilesMakeKeysUnknown(t *testing.T) {
	root := tree{"1.sql": create, "2.sql": "PGDMP\x00", "3.sql": ""}.write(t)
	if err := os.Truncate(filepath.Join(root, "3.sql"), sqlFiles.FileSize+1); err != nil {
		t.Fatal(err)
	}
	s := New(nil, []string{root}, nil, nil)
	if got := s.Table("t"); got != nil {
		t.Errorf("table = %+v, want nil", got)
	}
	want := []textfile.Skipped{
		{Path: filepath.Join(root, "2.sql"), Reason: "line 1 has a NUL byte: save the file as UTF-8 text"},
		{Path: filepath.Join(root, "3.sql"), Reason: "file is larger than the limit of 32 MiB"},
	}
	if got := s.Skipped(); !reflect.DeepEqual(got, want) {
		t.Errorf("skipped = %v, want %v", got, want)
	}
}

// FuzzMigration checks that no file can remove a key from another history.
func FuzzMigration(f *testing.F) {
	for _, c := range layouts {
		for name, text := range c.files {
			f.Add(name, []byte(text))
		}
	}
	f.Add("1.sql", []byte("DO $$ BEGIN EXECUTE 'ALTER TABLE t ADD CONSTRAINT c UNIQUE (a), DROP b'; END $$; EXEC sp_rename 't.a', 'b'"))
	f.Fuzz(func(t *testing.T, name string, data []byte) {
		text, err := textfile.Decode(data)
		if err != nil {
			return
		}
		all := append([][]string{{create, add}}, scriptsOf(histories(tree{name: text}))...)
		if got := sqltext.Schema(all...)["t"]; got == nil || len(got.Keys) == 0 || fmt.Sprint(got.Keys[0]) != "[a]" {
			t.Errorf("table = %+v, want the key [a]", got)
		}
	})
}

func TestChangelogMakesKeysUnknown(t *testing.T) {
	const tables = "CREATE TABLE orders (ref text); CREATE TABLE visits (ref text);"
	for name, test := range map[string]struct {
		files   tree
		isKnown bool
	}{
		"XML": {tree{"db/keys.xml": `<databaseChangeLog><addUniqueConstraint tableName="ORDERS" columnNames="ref"/></databaseChangeLog>`}, false},
		"included YAML": {tree{
			"liquibase/db.changelog-master.yaml": "databaseChangeLog:\n- includeAll: {path: changes}\n",
			"liquibase/changes/002.yml":          "databaseChangeLog:\n- changeSet: {changes: [{addUniqueConstraint: {tableName: orders}}]}\n",
		}, false},
		"JSON":          {tree{"changelog.json": `{"databaseChangeLog": [{"sql": "ALTER TABLE shop.orders ADD UNIQUE (ref)"}]}`}, false},
		"only includes": {tree{"db/changelog.xml": `<databaseChangeLog><sqlFile path="001_orders.sql"/></databaseChangeLog>`}, true},
		"other files":   {tree{"db/rows.xml": "<orders/>", "changelog.yml": "- index the orders\n"}, true},
	} {
		test.files["db/001_orders.sql"] = tables
		s := New(new(textfile.Reader), []string{test.files.write(t)}, nil, nil)
		if isKnown := s.Table("orders") != nil; isKnown != test.isKnown || s.Table("visits") == nil {
			t.Errorf("%s: orders is %v, and visits %v", name, s.Table("orders"), s.Table("visits"))
		}
	}
}
