package scaffold

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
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
		if !slices.ContainsFunc(steps, func(step hint.Text) bool { return strings.HasPrefix(hint.Flags{}.Render(step), "Apply "+name) }) {
			t.Errorf("no step applies %s: %v", base, steps)
		}
	}
}

func TestProvideFollowsStyle(t *testing.T) {
	const create = "CREATE TABLE a (id bigint);\n"
	pgx := importing("github.com/jackc/pgx/v5/pgxpool")
	for style, test := range map[string]struct {
		module       tree
		name, marker string
	}{
		"sql-migrate":   {tree{"a.go": pgx, "db/001_a.sql": "-- +migrate Up\n" + create + "-- +migrate Down\n"}, "db/002_create_inbox.sql", "\n-- +migrate Down\n"},
		"tern":          {tree{"a.go": pgx, "db/001_a.sql": create + ternMarker}, "db/002_create_inbox.sql", ternMarker},
		"pairs":         {tree{"a.go": pgx, "db/1_a_up.sql": create, "db/1_a_down.sql": ""}, "db/2_create_inbox_up.sql", "CREATE"},
		"no pair":       {tree{"a.go": pgx, "db/1_sign_up.sql": create}, "db/2_create_inbox.sql", "CREATE"},
		"prose":         {tree{"a.go": pgx, "db/1_a.sql": "-- Kept while the broker is down.\n" + create}, "db/2_create_inbox.sql", "CREATE"},
		"unknown marks": {tree{"a.go": pgx, "db/1_a.sql": create + "-- Down\n"}, "inbox/inbox.up.sql", "CREATE"},
		"dialect":       {tree{"a.go": importing("fmt"), "db/1_a.up.sql": "CREATE TABLE a (b jsonb);"}, "db/2_create_inbox.up.sql", "CREATE"},
		"other dialect": {tree{"a.go": importing("fmt"), "db/1_a.up.sql": "CREATE TABLE a (b int AUTO_INCREMENT);"}, "inbox/inbox.up.sql", "CREATE"},
	} {
		o := test.module.options(t, Options{})
		root := filepath.Dir(o.Dir)
		inbox := Options{Spec: Spec{Kind: "inbox"}, Dir: filepath.Join(root, "inbox"), Guess: true}
		files, _, err := Provide(Needs{Packages: []Options{inbox}}, o.Now)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(files, func(f File) bool {
			return f.Name == filepath.Join(root, test.name) && strings.Contains(string(f.Data), test.marker)
		}) {
			t.Errorf("%s: no %s with %q", style, test.name, test.marker)
		}
	}
}

func TestProvideNamesChecksum(t *testing.T) {
	module := tree{"a.go": importing("github.com/jackc/pgx/v5/pgxpool"), "db/1_init.sql": "CREATE TABLE a (id bigint);", "db/atlas.sum": "h1:x="}
	o := module.options(t, Options{Spec: Spec{Broker: "custom"}})
	column := Alteration{Dir: o.Dir, Table: "a", Up: "ALTER TABLE a ADD b int", Down: "ALTER TABLE a DROP b"}
	for _, needs := range []Needs{{Packages: []Options{o}}, {Alterations: []Alteration{column}}} {
		if _, steps, err := Provide(needs, o.Now); err != nil || !strings.Contains(hint.Flags{}.Render(steps[0]), "atlas migrate hash") {
			t.Errorf("got %v, %v", steps, err)
		}
	}
}

func TestProvideAdvisesForOwnDatabase(t *testing.T) {
	for driver, want := range map[string]bool{"github.com/lib/pq": true, "github.com/go-sql-driver/mysql": false, "modernc.org/sqlite": false} {
		o := tree{"a.go": importing(driver)}.options(t, Options{})
		key := Alteration{Dir: o.Dir, Table: "a", Up: "CREATE UNIQUE INDEX b ON a (id)", Down: "DROP INDEX b", AddsKey: true}
		_, steps, err := Provide(Needs{Alterations: []Alteration{key}}, o.Now)
		if err != nil {
			t.Fatal(err)
		}
		if step := (hint.Flags{}).Render(steps[0]); strings.Contains(step, "CONCURRENTLY") != want {
			t.Errorf("%s: %s", driver, step)
		}
	}
}

func TestProvideTidiesOwnModule(t *testing.T) {
	o := tree{"a.go": importing("gorm.io/gorm")}.options(t, Options{Spec: Spec{Kind: "inbox", DB: "postgres", Driver: "pgx"}})
	root := filepath.Dir(o.Dir)
	repo, name := filepath.Dir(root), filepath.Base(root)
	for _, test := range []struct{ shell, run, want string }{
		{root, root, "Run go mod tidy."},
		{repo, root, "Run go -C " + name + " mod tidy."},
		{repo, repo, "Run go -C " + name + " mod tidy."},
	} {
		flags := hint.Flags{Shell: relpath.Paths{Dir: test.shell}, Dir: test.run}
		_, steps, err := Provide(Needs{Packages: []Options{o}, Flags: flags}, o.Now)
		if err != nil || !slices.ContainsFunc(steps, hint.Say(test.want).Equal) {
			t.Errorf("a run in %s from %s: got %v, %v; want %s", test.run, test.shell, steps, err, test.want)
		}
	}
}
