package project

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

var (
	indexChange   = regexp.MustCompile(`\w+ INDEX (?:CONCURRENTLY )?outbox_\w+(?: ON outbox (.*)| RENAME TO \w+)?;\n`)
	indexedColumn = regexp.MustCompile(`([a-z_]+)[ ,)]`)
)

// TestDocumentedSQL checks that the SQL samples about the generated outbox read, update, delete by or index
// columns of its version 2. The tutorial has an outbox of its own.
func TestDocumentedSQL(t *testing.T) {
	schema, err := os.ReadFile("test/compat/testdata/v2/wired/migrations/0002_create_outbox.up.sql")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	checkColumn := func(page, column string) {
		if checked++; !slices.Contains(strings.Fields(string(schema)), column) {
			t.Errorf("%s: the outbox has no column %s", page, column)
		}
	}
	for name, text := range pages(t) {
		for _, m := range regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(text, -1) {
			for _, change := range indexChange.FindAllStringSubmatch(m[1], -1) {
				for _, column := range indexedColumn.FindAllStringSubmatch(change[1], -1) {
					checkColumn(name, column[1])
				}
			}
			rest := indexChange.ReplaceAllString(m[1], "")
			if isAboutOutbox := strings.Contains(rest, "outbox") && name != "docs/start/tutorial.md"; !isAboutOutbox {
				continue
			}
			for _, s := range sqltext.Parse(sqltext.Text(rest)) {
				if s.Table != "outbox" || (s.Verb != sqltext.VerbSelect && s.Verb != sqltext.VerbUpdate && s.Verb != sqltext.VerbDelete) {
					t.Errorf("%s: unexpected statement in\n%s", name, m[1])
				}
				for _, c := range slices.Concat(s.Set, s.Compared) {
					checkColumn(name, c.Name)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no columns found")
	}
}
