package scaffold_test

import (
	"crypto/rand"
	"database/sql"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/test/fixtures"
	"github.com/deliverylint/deliverylint/test/servers"
)

// shopDatabase creates a schema with the service's table.
func shopDatabase(t *testing.T, kind, postgres string) (*sql.DB, string) {
	schema := "shop_" + strings.ToLower(rand.Text())
	driver, server, drop := "pgx", postgres, "DROP SCHEMA "+schema+" CASCADE"
	dsn := server + "?search_path=" + schema
	if strings.Contains(server, "?") {
		dsn = server + "&search_path=" + schema
	}
	if kind == "mysql" {
		driver, server, drop = "mysql", servers.MariaDB(t), "DROP SCHEMA "+schema
		config, err := mysql.ParseDSN(server)
		must(t, err)
		config.DBName, config.MultiStatements = schema, true
		dsn = config.FormatDSN()
	}
	if server == "" {
		t.Skip("no database server")
	}
	open := func(dsn, statement string) *sql.DB {
		db, err := sql.Open(driver, dsn)
		must(t, err)
		t.Cleanup(func() { db.Close() })
		_, err = db.Exec(statement)
		must(t, err)
		return db
	}
	admin := open(server, "CREATE SCHEMA "+schema)
	t.Cleanup(func() {
		_, err := admin.Exec(drop)
		must(t, err)
	})
	return open(dsn, "CREATE TABLE orders (id varchar(20) PRIMARY KEY)"), dsn
}

// An eventStream is a JetStream server with one stream, for the subjects events.*.
type eventStream struct {
	url    string
	stream jetstream.Stream
}

func newEventStream(t *testing.T) eventStream {
	url := jetStream(t)
	conn, err := nats.Connect(url, nats.Timeout(time.Minute))
	must(t, err)
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	must(t, err)
	stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "events", Subjects: []string{"events.*"}})
	must(t, err)
	return eventStream{url, stream}
}

// expect compares the messages of the stream, as subject=payload, with want.
func (s eventStream) expect(t *testing.T, want string) {
	t.Helper()
	info, err := s.stream.Info(t.Context())
	must(t, err)
	var got []string
	for i := range info.State.Msgs {
		m, err := s.stream.GetMsg(t.Context(), i+1)
		must(t, err)
		got = append(got, m.Subject+"="+string(m.Data))
	}
	if got := strings.Join(got, " "); got != want {
		t.Errorf("the stream has %q, want %q", got, want)
	}
}

func expectValue(t *testing.T, db *sql.DB, query, want string) {
	t.Helper()
	var got string
	must(t, db.QueryRow(query).Scan(&got))
	if got != want {
		t.Errorf("%s: got %s, want %s", query, got, want)
	}
}

// redis starts a server and returns its socket, or "" if Redis is not installed.
func redis(t *testing.T) string {
	if _, err := exec.LookPath("redis-server"); err != nil {
		return ""
	}
	socket := filepath.Join(t.TempDir(), "redis")
	cmd := exec.Command("redis-server", "--port", "0", "--unixsocket", socket, "--save", "", "--proto-max-bulk-len", "1mb")
	must(t, cmd.Start())
	t.Cleanup(func() { kill(t, cmd) })
	return socket
}

// replaceIn applies pairs of old and new text to a file. Each old text must occur.
func replaceIn(t *testing.T, file string, pairs ...string) {
	t.Helper()
	text := read(t, file)
	for i := 0; i < len(pairs); i += 2 {
		wantAll(t, text, pairs[i])
	}
	write(t, file, strings.NewReplacer(pairs...).Replace(text))
}

// countLines returns the number of lines in the Go and SQL files below dir.
func countLines(t *testing.T, dir string) (lines int) {
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if ext := filepath.Ext(name); ext == ".go" || ext == ".sql" {
			lines += strings.Count(read(t, filepath.Join(dir, name)), "\n")
		}
		return err
	}))
	return lines
}

const importDriver = "\nimport _ \"github.com/jackc/pgx/v5/stdlib\"\n"

// copyFixture returns a copy of a fixture with this module's requirements.
func copyFixture(t *testing.T, fixture string) string {
	dir, pinned := t.TempDir(), module(t)
	must(t, fixtures.Copy(dir, fixture))
	run(t, pinned, nil, "go", "mod", "edit", "-module=example.org/wired")
	run(t, pinned, nil, "cp", "go.mod", "go.sum", dir)
	return dir
}

// generateCalled writes a called outbox for PostgreSQL and database/sql.
func generateCalled(t *testing.T, dir, broker string, withTests bool) {
	t.Helper()
	spec := generator.Spec{Kind: "outbox", DB: "postgres", Driver: "sql", Broker: broker}
	plan, err := generator.NewPlan(generator.Options{Spec: spec, Dir: dir, Tests: withTests})
	must(t, err)
	must(t, generator.Write(plan.Files, false))
}
