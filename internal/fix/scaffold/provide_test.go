package scaffold

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestProvideNumbersMigrations checks that the steps name the files that are written, although
// each package has planned its migration with the same version.
func TestProvideNumbersMigrations(t *testing.T) {
	module := tree{"a.go": importing("github.com/jackc/pgx/v5/pgxpool"), "db/0001_init.up.sql": "", "db/0001_init.down.sql": ""}
	outbox := module.options(t, Options{Spec: Spec{Broker: "custom"}})
	root := filepath.Dir(outbox.Dir)
	inbox := Options{Spec: Spec{Kind: "inbox"}, Dir: filepath.Join(root, "inbox")}

	files, steps, err := Provide(Needs{Packages: []Options{outbox, inbox}}, outbox.Now)
	if err != nil {
		t.Fatal(err)
	}
	for _, base := range []string{"0002_create_outbox.up.sql", "0003_create_inbox.up.sql"} {
		name := filepath.Join(root, "db", base)
		if !slices.ContainsFunc(files, func(f File) bool { return f.Name == name }) {
			t.Errorf("%s is not written", base)
		}
		if !slices.ContainsFunc(steps, func(step string) bool { return strings.HasPrefix(step, "Apply "+name) }) {
			t.Errorf("no step applies %s: %q", base, steps)
		}
	}
}
