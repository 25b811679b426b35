package project

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// TestDocumentedSQL checks that the SQL samples read or update columns of the outbox, version 2.
func TestDocumentedSQL(t *testing.T) {
	schema, err := os.ReadFile("test/compat/testdata/v2/wired/outbox/outbox.up.sql")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for name, text := range pages(t) {
		for _, m := range regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(text, -1) {
			for _, s := range sqltext.Parse(sqltext.Text(m[1])) {
				if s.Table != "outbox" || (s.Verb != sqltext.VerbSelect && s.Verb != sqltext.VerbUpdate) {
					t.Errorf("%s: unexpected statement in\n%s", name, m[1])
				}
				for _, c := range slices.Concat(s.Set, s.Compared) {
					if checked++; !slices.Contains(strings.Fields(string(schema)), c.Name) {
						t.Errorf("%s: the outbox has no column %s", name, c.Name)
					}
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no columns found")
	}
}
