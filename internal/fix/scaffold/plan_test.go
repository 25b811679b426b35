package scaffold

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/hint"
)

// tree maps the file names of a module to their content.
type tree map[string]string

const goMod = "module example.com/shop\ngo 1.22\n"

func importing(paths ...string) string {
	return "package shop\nimport (\n\"" + strings.Join(paths, "\"\n\"") + "\"\n)\n"
}

// options writes the module and returns o with directories inside it.
func (tr tree) options(t *testing.T, o Options) Options {
	t.Helper()
	root := t.TempDir()
	tr["go.mod"] = goMod + tr["go.mod"]
	for name, text := range tr {
		if err := Write([]File{{filepath.Join(root, name), []byte(text)}}, false); err != nil {
			t.Fatal(err)
		}
	}
	o.Kind = cmp.Or(o.Kind, "outbox")
	o.Dir, o.Now = filepath.Join(root, o.Kind), time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	if o.MigrationsDir != "" {
		o.MigrationsDir = filepath.Join(root, o.MigrationsDir)
	}
	return o
}

func TestDetect(t *testing.T) {
	const (
		pgx, pool = "github.com/jackc/pgx/v5", "github.com/jackc/pgx/v5/pgxpool"
		mysql     = "github.com/go-sql-driver/mysql"
		sqlite    = "github.com/mattn/go-sqlite3"
		sqlx      = "github.com/jmoiron/sqlx"
		nats      = "github.com/nats-io/nats.go"
		sarama    = "github.com/IBM/sarama"
		earlier   = "package outbox\nconst insertMessage = ``"
	)
	for name, c := range map[string]struct {
		files tree
		flags Spec
		want  string // part of the error, or of the result and its notes
	}{
		"imports":                {tree{"a.go": importing(pool, pgx+"/stdlib", nats, "database/sql")}, Spec{}, "postgres pgx nats"},
		"requirements":           {tree{"go.mod": "require (\n" + mysql + " v1.8.0\n" + sqlx + " v1.4.0\n" + sarama + " v1.43.0\n" + nats + " v1.40.0 // indirect\n)\n"}, Spec{}, "mysql sqlx sarama"},
		"pgx under database/sql": {tree{"a.go": importing(pgx, pgx+"/stdlib", nats), "go.mod": "require " + pgx + " v5.5.0\n"}, Spec{}, "postgres sql nats"},
		"goose in Go":            {tree{"a.go": importing(pool, nats), "m.go": importing("database/sql", "github.com/pressly/goose/v3") + "var _ *sql.Tx"}, Spec{}, "postgres pgx nats"},
		"other code": {tree{
			"a.go": importing(mysql, nats), "a_test.go": importing(sqlite), "vendor/a.go": importing(sqlite),
			"sub/go.mod": goMod, "sub/a.go": importing(sarama), "broken.go": "pack",
		}, Spec{}, "mysql sql nats"},
		"generated code": {tree{
			"a.go": importing(sqlx, mysql, nats), "inbox/inbox.go": importing("database/sql") + "var _ *sql.Tx\nconst insertRecord = ``",
		}, Spec{}, "mysql sqlx nats"},
		"driver name":        {tree{"a.go": importing("database/sql", nats) + `var db, _ = sql.Open("sqlite3", "")`}, Spec{}, "sqlite sql nats"},
		"flags win":          {tree{"a.go": importing(pool, nats)}, Spec{DB: "mysql", Broker: "custom"}, "mysql sql custom"},
		"old client":         {tree{"go.mod": "require " + nats + " v1.11.0\n"}, Spec{}, "postgres sql custom"},
		"second client":      {tree{"a.go": importing(sarama)}, Spec{Broker: "kafka"}, "consider -broker sarama"},
		"kafka-go":           {tree{"a.go": importing(kafkaGoPath)}, Spec{}, "postgres sql kafka-go"},
		"old kafka-go":       {tree{"go.mod": "require " + kafkaGoPath + " v0.4.8\n"}, Spec{}, "postgres sql custom"},
		"earlier publisher":  {tree{"a.go": importing(kafkaGoPath), "outbox/outbox.go": earlier, "outbox/publisher_custom.go": "package outbox"}, Spec{}, "sql custom"},
		"replaced publisher": {tree{"a.go": importing(sarama), "outbox/outbox.go": earlier}, Spec{}, "sql custom"},
		"unknown database":   {tree{"a.go": importing(nats), "db/1_a.up.sql": ""}, Spec{}, "No migration is added: confirm the database with -db"},
		"no broker":          {tree{}, Spec{}, "needs -broker"},
		"two brokers":        {tree{"a.go": importing(nats, sarama)}, Spec{}, "choose one with -broker"},
		"two Kafka clients":  {tree{"a.go": importing(kafkaGoPath, sarama)}, Spec{}, "choose one with -broker"},
		"two databases":      {tree{"a.go": importing(mysql, sqlite, nats)}, Spec{}, "choose one with -db"},
		"two drivers":        {tree{"a.go": importing(pool, sqlx, nats)}, Spec{}, "choose one with -driver"},
		"both transactions":  {tree{"a.go": importing(pool, nats, "database/sql") + "var _ *sql.Tx"}, Spec{}, "or sql (database/sql): choose one with -driver. Using the default, sql."},
	} {
		p, err := NewPlan(c.files.options(t, Options{Spec: c.flags}))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintln(p.spec.DB, p.spec.Driver, p.spec.Broker, p.Notes)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// A second publisher leaves the messages of the first one valid, and takes the module's path of sarama.
func TestPublisherBesideCustom(t *testing.T) {
	const shopify = "github.com/Shopify/sarama"
	o := tree{"a.go": importing(shopify)}.options(t, Options{Spec: Spec{Broker: "custom"}})
	texts := func() map[string]string {
		p, err := NewPlan(o)
		if err == nil {
			err = Write(p.Files, true)
		}
		if err != nil {
			t.Fatal(err)
		}
		byName := map[string]string{}
		for _, f := range p.Files {
			byName[filepath.Base(f.Name)] = string(f.Data)
		}
		return byName
	}
	before := texts()
	o.Broker = "sarama"
	after := texts()
	if before["outbox.go"] != after["outbox.go"] {
		t.Errorf("Enqueue has changed:\n%s", after["outbox.go"])
	}
	if imports := importsOf(after["publisher_sarama.go"]); !slices.Contains(imports, shopify) {
		t.Errorf("the publisher imports %v", imports)
	}
}

func TestMissingImports(t *testing.T) {
	const requirePgx = "require " + pgx5 + " v5.5.0\n"
	for _, c := range []struct {
		files tree
		flags Spec
		want  string
	}{
		{tree{"go.mod": requirePgx}, Spec{Driver: "pgx"}, pgx5 + "/pgxpool"},
		{tree{"go.mod": requirePgx, "a.go": importing(pgx5 + "/pgxpool")}, Spec{Driver: "pgx"}, ""},
		{tree{}, Spec{DB: "mysql"}, "github.com/go-sql-driver/mysql"},
		{tree{}, Spec{DB: "sqlite"}, ""},
	} {
		c.flags.Kind = "inbox"
		p, err := NewPlan(c.files.options(t, Options{Spec: c.flags}))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(p.MissingImports(), " "); got != c.want {
			t.Errorf("%v, %+v: got %q, want %q", c.files, c.flags, got, c.want)
		}
	}
}

func TestRegenerationKeepsSettings(t *testing.T) {
	for _, s := range all() {
		if s.Broker != "amqp" {
			continue
		}
		o := tree{"a.go": importing("gorm.io/gorm", "gorm.io/driver/mysql", "github.com/IBM/sarama"), "db/1_a.up.sql": ""}.options(t, Options{Spec: s})
		first, err := NewPlan(o)
		if err != nil {
			t.Fatal(err)
		}
		if err := Write(first.Files, false); err != nil {
			t.Fatal(err)
		}
		o.Spec = Spec{Kind: s.Kind}
		second, err := NewPlan(o)
		if err != nil {
			t.Fatal(err)
		}
		existing, err := Existing(second.Files)
		if err != nil || len(existing) != len(second.Files) || second.spec.DB != s.DB || second.spec.Driver != s.Driver || len(second.Notes) > 1 {
			t.Errorf("%+v became %+v with %d new files, %q, %v", s, second.spec, len(second.Files)-len(existing), second.Notes, err)
		}
	}
}

func TestNoNewRequirements(t *testing.T) {
	for _, modules := range [][]string{
		{"github.com/lib/pq v1.10.0"}, {"github.com/jackc/pgx/v4 v4.18.0"}, {"github.com/jackc/pgx/v5 v5.5.0"},
		{"github.com/mattn/go-sqlite3 v1.14.0"}, {"gorm.io/gorm v1.25.0", "gorm.io/driver/sqlite v1.5.0"},
		{"github.com/go-sql-driver/mysql v1.8.0"},
	} {
		p, err := NewPlan(tree{"go.mod": "require (\ngithub.com/hibiken/asynq v0.24.0\n" + strings.Join(modules, "\n") + "\n)\n"}.options(t, Options{Tests: true}))
		if err != nil {
			t.Fatal(err)
		}
		if added := p.module.newImports(p.Files); len(added) > 0 {
			t.Errorf("%s: adds %s", modules, added)
		}
	}
}

func TestMigration(t *testing.T) {
	v1, err := os.ReadFile("../../../test/scaffold/testdata/v1/postgres/outbox/outbox.up.sql")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		files tree
		flags Options
		added int
		want  string // part of the error, the notes, or an added file's name and content
	}{
		{tree{"db/009_a.sql": "-- +goose Up", "db/010_b.go": ""}, Options{}, 1, "db/011_create_outbox.sql -- +goose Up\n"},
		{tree{"db/9_a.up.sql": "", "db/10_b.up.sql": "", "queries/q.sql": ""}, Options{}, 2, "db/11_create_outbox.down.sql"},
		{tree{"db/20240101000000_a.sql": "-- migrate:up"}, Options{}, 1, "db/20300102030405_create_outbox.sql -- migrate:up\n"},
		{tree{"db/20400101000059_a.sql": "-- migrate:up"}, Options{}, 1, "db/20400101000100_create"},
		{tree{"db/V1.9__a.sql": "", "db/V1.10__b.sql": ""}, Options{}, 1, "db/V1.11__create_outbox.sql"},
		{tree{"db/1_a.up.sql": string(v1)}, Options{}, 2, "db/2_upgrade_outbox.up.sql -- Upgrades"},
		{tree{"db/1_a.up.sql": string(v1)}, Options{}, 2, "DROP COLUMN parked_at;"},
		{tree{"db/1_a.up.sql": string(v1), "db/2_b.up.sql": "ALTER TABLE outbox\nADD COLUMN parked_at date;"}, Options{}, 0, ""},
		{tree{"db/1_a.up.sql": `create table if not exists public."outbox"(id int);`}, Options{}, 2, "CREATE TABLE IF NOT EXISTS message_outbox ("},
		{tree{"db/1_a.up.sql": "CREATE TABLE outbox_events (id int);"}, Options{}, 2, "db/2_create"},
		{tree{"db/1_a.up.sql": ""}, Options{Migrations: noTool}, 0, ""},
		{tree{"a/1_a.up.sql": "", "b/1_a.up.sql": ""}, Options{}, 0, "with -migrations-dir"},
		{tree{"a/1_a.up.sql": "", "b/1_a.up.sql": ""}, Options{MigrationsDir: "b"}, 2, "b/2_create"},
		{tree{}, Options{Migrations: goose, MigrationsDir: "db"}, 1, "db/00001_create_outbox.sql"},
		{tree{}, Options{Migrations: goose}, 0, "name the directory with -migrations-dir"},
		{tree{}, Options{MigrationsDir: "db"}, 0, "name it with -migrations"},
		{tree{}, Options{Migrations: "atlas"}, 0, `unknown -migrations "atlas"`},
	} {
		c.flags.DB, c.flags.Broker = "postgres", "custom"
		p, err := NewPlan(c.files.options(t, c.flags))
		got, added := fmt.Sprint(err), []File(nil)
		if err == nil {
			added = slices.DeleteFunc(p.Files, func(f File) bool { return filepath.Dir(f.Name) == p.target.Dir })
			got = filepath.ToSlash(fmt.Sprintf("%s %s", p.Notes, added))
		}
		if len(added) != c.added || !strings.Contains(got, c.want) {
			t.Errorf("got %d files, want %d and %q:\n%s", len(added), c.added, c.want, got)
		}
	}
}

func TestMigrationStep(t *testing.T) {
	const create = "CREATE TABLE orders (id int);"
	for want, files := range map[string]tree{
		"listed by name: .*Makefile\n":           {"db/001_init.sql": create, "Makefile": "psql -f db/001_init.sql", "run.sh": "psql -f db/*"},
		`\(plain SQL\) before you deploy.*\n  -`: {"db/001_init.sql": create},
		"Nothing runs it yet. It can be":         {},
	} {
		var flags Options
		flags.DB, flags.Broker = "postgres", "custom"
		p, err := NewPlan(files.options(t, flags))
		if err != nil {
			t.Fatal(err)
		}
		if steps := p.NextSteps(hint.Flags{}); !regexp.MustCompile(want).MatchString(steps) {
			t.Errorf("want %q in:\n%s", want, steps)
		}
	}
}

func TestSupabaseTablesArePrivate(t *testing.T) {
	for dir, want := range map[string]int{"supabase/migrations": 2, "db/migrations": 0} {
		files := tree{dir + "/1_a.sql": "CREATE TABLE a (id int);"}
		p, err := NewPlan(files.options(t, Options{Spec: Spec{DB: "postgres", Broker: "custom"}}))
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(p.Files, func(f File) bool { return filepath.Base(f.Name) == "2_create_outbox.sql" })
		if i < 0 {
			t.Fatalf("%s: no migration was added", dir)
		}
		if got := strings.Count(string(p.Files[i].Data), " FROM anon, authenticated;"); got != want {
			t.Errorf("%s: %d tables are private, want %d", dir, got, want)
		}
	}
}
