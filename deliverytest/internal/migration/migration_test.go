package migration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// write creates a folder with the files, which are given as text by path, and returns its path.
func write(t testing.TB, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		location := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(location), 0o777), os.WriteFile(location, []byte(text), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// summary returns the statements of the migrations at location with "|" between them, or the error.
func summary(location string, dialect Dialect) string {
	plan, err := Read(location, dialect)
	if err != nil {
		return err.Error()
	}
	var all []string
	for _, s := range plan.scripts {
		for _, st := range s.statements {
			all = append(all, st.sql)
		}
	}
	return strings.Join(all, "|")
}

// TestFolders checks that each folder of the shared table is taken for its tool's, and that other
// line ends and a byte order mark change neither a statement nor its line nor an error.
func TestFolders(t *testing.T) {
	table, err := os.ReadFile("testdata/folders.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range strings.Split(string(table), "\n=== ")[1:] {
		parts := strings.Split(entry, "\n> ")
		name, _, _ := strings.Cut(parts[0], "\n")
		saved := func(start, lineEnd string) string {
			files := map[string]string{}
			for _, part := range parts[1:] {
				path, text, _ := strings.Cut(part+"\n", "\n")
				files[path] = start + strings.ReplaceAll(text, "\n", lineEnd)
			}
			return write(t, files)
		}
		dir := saved("", "\n")
		files, _, _ := find(dir)
		got, _ := toolOf(files)
		wantTool, _, _ := strings.Cut(name, ":")
		if wantTool != "no tool" && wantTool != "pg_dump" && (got == nil || got.name != wantTool) {
			t.Errorf("%s: the tool is %+v", name, got)
		}
		want, wantErr := Read(dir, Postgres)
		for _, form := range [][2]string{{"", "\r\n"}, {"", "\r"}, {"\ufeff", "\n"}, {"\ufeff", "\r\n"}} {
			plan, err := Read(saved(form[0], form[1]), Postgres)
			if !reflect.DeepEqual(plan, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
				t.Errorf("%s, saved with %q: got %+v, %v\nwant %+v, %v", name, form, plan, err, want, wantErr)
			}
		}
	}
}

func TestStatements(t *testing.T) {
	for _, test := range []struct {
		// name names the case. A name that starts with "MySQL" selects that dialect.
		name string
		// text is the content of the only file, a.sql.
		text string
		// want holds the expected statements with "|" between them, or the expected error.
		want string
	}{
		{"one statement needs no transaction", "CALL a();", "CALL a()"},
		{"several", "A; B", "BEGIN|A|B|COMMIT"},
		{"one that forbids a transaction", "A; VACUUM;", "A|VACUUM"},
		{"a transaction that the file leaves open", "VACUUM; BEGIN; A; ROLLBACK TO s;", "VACUUM|BEGIN|A|ROLLBACK TO s|COMMIT"},
		{"a missing owner matters outside a dump", "ALTER TABLE t OWNER TO a;", "ALTER TABLE t OWNER TO a"},
		{"a carriage return in a string", "\nA 'b\r\n';", "A 'b\r\n'"},
		{"a comment in Latin-1", "-- caf\xe9\nA;", "A"},
		{"UTF-16", "\xff\xfeA\x00", "a.sql:1: the file has a zero byte, as one in UTF-16 does. Save it as UTF-8"},
		{"MySQL's settings for replicas", "SET @@SESSION.SQL_LOG_BIN= 0;\nSET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1';\nSET GLOBAL a = 1;", "SET GLOBAL a = 1|COMMIT"},
		{"MySQL's bytes", "A _binary '\x9f\xa1';", "A _binary '\x9f\xa1'|COMMIT"},
	} {
		dialect := Postgres
		if strings.HasPrefix(test.name, "MySQL") {
			dialect = MySQL
		}
		got := summary(write(t, map[string]string{"a.sql": test.text}), dialect)
		if got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// TestManyInserts checks that a long file needs few requests, and that no statement leaves its line.
func TestManyInserts(t *testing.T) {
	const n = 5000
	text := strings.Repeat("INSERT 'a\nb'; -- c\n\n", n) + "ANALYZE;\nINSERT d; INSERT e;"
	plan, err := Read(write(t, map[string]string{"a.sql": text}), Postgres)
	if err != nil {
		t.Fatal(err)
	}
	statements, lines := plan.scripts[0].statements, strings.Split(text, "\n")
	inserts := 0
	for _, s := range statements[1 : len(statements)-1] { // without BEGIN and COMMIT
		inserts += strings.Count(s.sql, "INSERT")
		for i, line := range strings.Split(s.sql, "\n") {
			start, _, _ := strings.Cut(line, ";")
			if !strings.HasPrefix(lines[s.line+i-1], start) {
				t.Fatalf("line %d is %q, want %q", s.line+i, line, lines[s.line+i-1])
			}
		}
	}
	if inserts != n+2 || len(statements) > n/100 {
		t.Errorf("got %d INSERTs in %d requests", inserts, len(statements))
	}
}

func TestFileOrPattern(t *testing.T) {
	dir := write(t, map[string]string{"02_b.sql": "B", "010_c.sql": "C", "rollback_2.sql": "X", "old/01_a.sql": "-- +goose Up\nA;\n-- +goose Down\nX;"})
	for location, want := range map[string]string{
		"0*.sql":         "B|C",
		"rollback_2.sql": "X",
		"old/01_a.sql":   "BEGIN|A|COMMIT",
		"9*.sql":         "no file matches the pattern",
	} {
		got := summary(filepath.Join(dir, location), Postgres)
		if got != want {
			t.Errorf("%s: got %q, want %q", location, got, want)
		}
	}
}

func TestLinks(t *testing.T) {
	dir, shared := write(t, map[string]string{"V1__a.sql": "A"}), write(t, map[string]string{"V2__b.sql": "B"})
	err := errors.Join(os.Symlink(shared, filepath.Join(dir, "shared")), os.Symlink(dir, filepath.Join(shared, "back")))
	if err != nil {
		t.Skip(err)
	}
	got := summary(dir, Postgres)
	if got != "A|B" {
		t.Errorf("got %q, want each file once", got)
	}
}

// TestOwnHistory checks that golang-migrate's table is not written for a service whose own code
// keeps a table of that name.
func TestOwnHistory(t *testing.T) {
	const ownCode = "package main // SELECT name FROM schema_migrations"
	for _, test := range []struct {
		// goMod is the content of the service's go.mod.
		goMod string
		// code is the content of its main.go.
		code string
		// want is true if the table must be written.
		want bool
	}{
		{"module a", "package main", true},
		{"module a", ownCode, false},
		{"module a\nrequire github.com/golang-migrate/migrate/v4 v4.18.1", ownCode, true},
	} {
		dir := write(t, map[string]string{"go.mod": test.goMod, "main.go": test.code, "db/1_a.up.sql": "A"})
		plan, err := Read(filepath.Join(dir, "db"), Postgres)
		if err != nil || (plan.history != nil) != test.want {
			t.Errorf("%+v: got %+v, %v", test, plan, err)
		}
	}
}

// BenchmarkRead reads files of several shapes at two sizes. The time is linear if both sizes of a
// shape have about the same MB/s.
func BenchmarkRead(b *testing.B) {
	for _, shape := range []struct {
		// name names the shape.
		name string
		// dialect is the dialect of the file.
		dialect Dialect
		// start is the text before the repeated part.
		start string
		// repeated is the text that the file has many times.
		repeated string
	}{
		{"rows", Postgres, "INSERT INTO t VALUES (0, '')\n", ", (1, 'a name')\n"},
		{"statements", Postgres, "", "INSERT INTO t VALUES (1, 'a name');\n"},
		{"copy", Postgres, "COPY t FROM stdin;\n", "1\ta name\n"},
		{"blocks", Postgres, "-- +goose Up\n", "-- +goose StatementBegin\nSELECT 1;\n-- +goose StatementEnd\n"},
		{"mysql-rows", MySQL, "INSERT INTO t VALUES (0, '')\n", ", (1, 'a name')\n"},
		{"mysql-delimiters", MySQL, "", "DELIMITER $$\nDO 1$$\nDELIMITER ;\n"},
		{"mysql-routines", MySQL, "", "CREATE PROCEDURE p() BEGIN DO 1; END;\n"},
	} {
		for _, n := range []int{10_000, 100_000} {
			b.Run(fmt.Sprintf("%s/%d", shape.name, n), func(b *testing.B) {
				text := shape.start + strings.Repeat(shape.repeated, n)
				dir := write(b, map[string]string{"1_a.sql": text})
				b.SetBytes(int64(len(text)))
				b.ResetTimer()
				for range b.N {
					_, err := Read(dir, shape.dialect)
					if err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
