package migration

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// FuzzUp checks that splitting a file loses and adds no code, that nothing after a Down annotation
// is applied, and that a string is never split.
func FuzzUp(f *testing.F) {
	seeds := []string{
		"A 'a;\n--b';\nB $$;\n$$; /* c;\n*/\r\nC `;\n`; # d",
		"-- +goose Up\n-- +goose StatementBegin\nA;\nB;\n-- +goose StatementEnd\n-- +goose Down\nX;",
		"DELIMITER //\nA; B//\nDELIMITER ;\n-- migrate:up transaction:false\nC;",
	}
	const noTransaction = "-- +goose NO TRANSACTION\n"
	fuzztest.RunN(f, 1000, seeds, func(t *testing.T, text string) {
		isValid := utf8.ValidString(text) && !strings.Contains(text, "\x00")
		isPlainSQL := isValid
		for _, line := range strings.SplitAfter(text, "\n") {
			isPlainSQL = isPlainSQL && !marker.MatchString(line) && !setsDelimiter.MatchString(line)
		}
		for _, dialect := range []Dialect{Postgres, MySQL} {
			const down = "DROP TABLE everything;"
			statements, err := up(noTransaction+text+"\n-- +goose Down\n"+down, dialect)
			applied := strings.Join(statements, "")
			if !isValid && err == nil || strings.Count(applied, down) > strings.Count(text, down) {
				t.Errorf("the statements are %q: %v", statements, err)
			}
			if !isPlainSQL {
				continue
			}
			code := func(sql string) string { return dialect.scan(sql).WithoutBlanks().String() }
			if err != nil || code(applied) != code(text+"\n") {
				t.Errorf("the statements %q have other code than the file: %v", statements, err)
			}
			first := "A '" + strings.NewReplacer(`'`, `''`, `\`, `\\`).Replace(text) + " ';\n"
			if got, err := up(noTransaction+first+"B;", dialect); !strings.Contains(first, "DELIMITER") && (len(got) != 2 || got[0] != first) {
				t.Errorf("as a string, it gives the statements %q: %v", got, err)
			}
		}
	})
}
