package migration

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// FuzzRead checks, for the tools that divide a file, that nothing after the annotation for down is
// applied, that each statement has a line of the file, and that each error names the file.
func FuzzRead(f *testing.F) {
	seeds := []string{
		"A 'a;\n--b';\nB $$;\n$$; /* c;\n*/\r\nC `;\n`; # d",
		"-- +goose StatementBegin\nA;\nB;\n-- +goose StatementEnd\n-- +goose NO TRANSACTION\nX;",
		"DELIMITER //\nA; B//\nDELIMITER ;\n-- migrate:up transaction:false\nC ${a} {{b}};",
		"\\restrict a\nCOPY t FROM stdin;\n'\n\\.\n\\i b",
	}
	const down = "DROP TABLE everything"
	frames := map[*tool][2]string{
		goose:      {"-- +goose Up\n", "\n-- +goose Down\n"},
		sqlMigrate: {"-- +migrate Up\n", "\n-- +migrate Down\n"},
		dbmate:     {"-- migrate:up\n", "\n-- migrate:down\n"},
		tern:       {"", "\n" + ternDown + "\n"},
	}
	fuzztest.RunN(f, 1000, seeds, func(t *testing.T, text string) {
		for tool, frame := range frames {
			for _, dialect := range []Dialect{Postgres, MySQL} {
				migration := &file{name: "1_a.sql", text: frame[0] + text + frame[1] + down + ";"}
				s, err := tool.read(migration, nil, dialect)
				if err != nil && !strings.HasPrefix(err.Error(), "1_a.sql:") {
					t.Errorf("%s: the error has no place: %v", tool.name, err)
				}
				for _, st := range s.statements {
					isDown := strings.Contains(st.sql, down) && !strings.Contains(text, down)
					if isDown || st.line < 1 || st.line >= migration.lineAt(len(migration.text)) {
						t.Errorf("%s applies %+v", tool.name, st)
					}
				}
			}
		}
	})
}
