package behavior

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestVersionGuards executes each form of the version guard, with versions that start at 0 and at 1.
func TestVersionGuards(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	dir := copyModule(t, filepath.Join("testdata", "versions"), "example.com/services")
	build := func() string {
		program := filepath.Join(t.TempDir(), "services")
		command(t, dir, 0, "go", "build", "-ldflags=-s -w", "-o", program, ".")
		return program
	}
	before := build()
	if _, notes := outputs(t, dir, 1, linter(t), "-fix", "-unsafe-fixes", "./..."); !strings.Contains(notes, "6 findings fixed in") {
		t.Fatalf("want six proven fixes:\n%s", notes)
	}
	after := build()
	ddl := readFile(t, filepath.Join(dir, "schema.sql")) + readFile(t, filepath.Join(dir, "add_version_columns.sql"))

	// A delivery gives the nth change of a row to one of the two programs.
	type delivery struct {
		program string
		n       int
	}
	for _, table := range []string{"bins", "crates", "drums", "pallets", "sacks", "vans"} {
		for _, c := range []struct {
			name       string
			deliveries []delivery
			want       string
		}{
			{"the bug", []delivery{{before, 2}, {before, 0}}, "change 0"},
			{"first message", []delivery{{after, 0}}, "change 0"},
			{"in order", []delivery{{after, 0}, {after, 1}, {after, 1}, {after, 2}}, "change 2"},
			{"late first message", []delivery{{after, 2}, {after, 0}}, "change 2"},
			{"late second message", []delivery{{after, 0}, {after, 2}, {after, 1}}, "change 2"},
			{"row from before the fix", []delivery{{before, 2}, {after, 0}}, "change 2"},
		} {
			if table == "bins" && c.name == "row from before the fix" { // that row has no version to compare
				continue
			}
			for first := range 2 {
				t.Run(fmt.Sprintf("%s/%s/from %d", table, c.name, first), func(t *testing.T) {
					db, url := newSchema(t, postgres, ddl+"INSERT INTO "+table+" (id, status) VALUES ('a', 'new')")
					for _, d := range c.deliveries {
						const format = `{"ID": "a", "Status": "change %d", "Version": %d, "OccurredAt": "1970-01-01T00:00:0%[2]dZ"}`
						command(t, dir, 0, d.program, url, table, fmt.Sprintf(format, d.n, first+d.n))
					}
					if got := queryValue(t, db, "SELECT status FROM "+table); got != c.want {
						t.Errorf("got %q, want %q", got, c.want)
					}
				})
			}
		}
	}
}
