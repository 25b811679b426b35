package migration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	for _, test := range []struct {
		// name names the case. A name that starts with "MySQL" selects that dialect.
		name string
		// files holds the name of each file in the folder, followed by the file's content.
		files []string
		// want holds the expected statements on one line with "|" between them, or the expected
		// error.
		want string
	}{
		{"golang-migrate", []string{"10_c.up.sql", "C;", "2_b.up.sql", "B1;\nB2;", "2_b.down.sql", "X;", "README.md", "X", "3_key.sql", "X"}, "B1; B2;|C;"},
		{"plain", []string{"seed.sql", "C", "schema.SQL", "B", "001_a.sql", "A", "._a.sql", "X", "empty.sql", "-- nothing\n"}, "A|B|C"},
		{"Flyway", []string{"V1.10__c.sql", "C", "V1_2__b.sql", "B", "U1_2__b.sql", "X", "R__view.sql", "D"}, "B|C|D"},
		{"goose", []string{"1_a.sql", "-- +goose Up\n-- +goose StatementBegin\nA;\n-- +goose StatementEnd\nB;\n-- +goose Down\nX;", "embed.go", "", "key.sql", "X"}, "A; B;"},
		{"as Windows saves it", []string{"1_a.sql", "\ufeff-- +goose up\r\nA;\r\n-- +goose Down\r\nX;\r\n"}, "A;"},
		{"down first", []string{"1_a.sql", "-- +migrate Down\nX;\n-- +migrate Up\nA;"}, "A;"},
		{"no transaction", []string{"1_a.sql", "-- +goose NO TRANSACTION\n-- +goose Up\nA -- a;\n; -- b\n-- +goose StatementBegin\nB1;\nB2;\n-- +goose StatementEnd\nC;\n-- +goose Down\nX;"}, "A -- a; ; -- b|B1; B2;|C;"},
		{"dbmate", []string{"1_a.sql", "-- migrate:up transaction:false\nA;\nB;\n-- migrate:down\nX;"}, "A;|B;"},
		{"tern", []string{"1_a.sql", "A;\n---- create above / drop below ----\nX;"}, "A;"},
		{"MySQL's client", []string{"a.sql", "DELIMITER $$\nA BEGIN B;\nEND$$\r\nDELIMITER ;\nC;"}, "A BEGIN B; END; C;"},
		{"strings", []string{"1_a.sql", "-- +goose NO TRANSACTION\nA 'a--b';\nB $$b;\n$$, E'\\';\n'; /* c */\n/* d;\n*/"}, "A 'a--b';|B $$b; $$, E'\\'; '; /* c */"},
		{"MySQL's strings", []string{"a.sql", "DELIMITER //\nA 'it\\'s //\nDELIMITER ;\n'// # b\n"}, "A 'it\\'s // DELIMITER ; '; # b"},
		{"code", []string{"1_a.sql", "A", "2_b.go", ""}, "2_b.go is written in Go, so Setup must call the service's own code for its migrations"},
		{"variables", []string{"1_a.sql", "-- +goose ENVSUB ON\n"}, "1_a.sql takes values from the environment, so Setup must call goose itself"},
		{"UTF-16", []string{"1_a.sql", "\xff\xfeA\x00"}, "1_a.sql is not saved as UTF-8"},
		{"none", []string{"1_a.down.sql", "X"}, "the folder has no file named *.sql that migrates up"},
	} {
		dir := t.TempDir()
		for i := 0; i < len(test.files); i += 2 {
			if err := os.WriteFile(filepath.Join(dir, test.files[i]), []byte(test.files[i+1]), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		var got []string
		dialect := Postgres
		if strings.HasPrefix(test.name, "MySQL") {
			dialect = MySQL
		}
		files, err := Read(dir, dialect)
		for _, f := range files {
			for _, statement := range f.Statements {
				got = append(got, strings.Join(strings.Fields(statement), " "))
			}
		}
		if err != nil {
			got = []string{fmt.Sprint(err)}
		}
		if got := strings.Join(got, "|"); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
