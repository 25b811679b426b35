package scaffold_test

import (
	"bufio"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/servers"
)

// shopOutcome lists the flows that failed, the rows, the messages and the calls to a peer of one run.
// A flow that has a result adds it to failed, in quotes.
type shopOutcome struct{ failed, rows, messages, calls string }

// TestCallSiteFixes runs a service before and after it is wired and fixed. Both must have
// the same outcome, and the fixed one must store no change whose message it cannot store.
func TestCallSiteFixes(t *testing.T) {
	t.Parallel()
	const flows = "repository hidden legacy readback early loop twice scope closure inside canceled notified recorded spawned background"
	normal := shopOutcome{
		failed:   "recorded",
		calls:    "notified=1",
		rows:     "background canceled closure early hidden1 hidden2 inside legacy loop1 loop2 notified readback recorded repository scope spawned twice1 twice2",
		messages: "repository hidden legacy readback loop2 twice1 twice2 twice3 scope closure inside canceled notified spawned background",
	}
	withoutTable := shopOutcome{
		failed: "repository hidden legacy readback twice scope closure inside canceled notified recorded spawned background",
		rows:   "early loop1 recorded",
	}
	tool, postgres := build(t), servers.Postgres(t)
	for _, c := range []struct {
		name, db, driver, store string
		replace                 []string
	}{
		{"sql", "postgres", "sql", "sql.go", nil},
		{"pgx5", "postgres", "pgx", "pgx.go", nil},
		{"pgx4", "postgres", "pgx", "pgx.go", []string{
			"pgx/v5/pgconn", "pgconn", "pgx/v5", "pgx/v4", "pgxpool.New", "pgxpool.Connect", "pgx.BeginFunc(ctx, s.db,", "s.db.BeginFunc(ctx,",
		}},
		{"gorm", "postgres", "gorm", "gorm.go", nil},
		{"sqlx", "mysql", "sqlx", "sql.go", []string{
			"$1", "?", "*sql.DB", "*sqlx.DB", `sql.Open("pgx"`, `sqlx.Open("mysql"`,
			`"github.com/jackc/pgx/v5/stdlib"`, "\"github.com/go-sql-driver/mysql\"\n\t\"github.com/jmoiron/sqlx\"",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			db, dsn := shopDatabase(t, c.db, postgres)
			dir := shopModule(t, c.store, c.replace...)
			run(t, dir, nil, "go", "build", "-o", "service", ".")
			runShop(t, dir, db, dsn, flows, normal)

			run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-db", c.db, "-driver", c.driver, "-dir", "outbox", "-tests")
			run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./...")
			wantAll(t, read(t, filepath.Join(dir, "shop", "shop.go")), "dbtx.AfterCommit(", "dbtx.UseSavepoints(ctx)")
			run(t, dir, nil, "go", "build", "-o", "service", ".")
			if c.driver == "sql" {
				run(t, dir, nil, "go", "test", "-vet=off", "./shop")
			}
			if c.name == "pgx4" { // TestWritten covers the other drivers
				run(t, dir, nil, tool, "scaffold", "inbox", "-tests")
				run(t, dir, []string{"TEST_DATABASE_URL=" + postgres}, "go", "test", "-vet=off", "./outbox", "./inbox")
			}
			runShop(t, dir, db, dsn, flows, withoutTable)
			_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
			must(t, err)
			runShop(t, dir, db, dsn, flows, normal)
			if c.driver == "sql" {
				checkFailedCommit(t, dir, db, dsn)
			}
		})
	}
	t.Run("hazards", func(t *testing.T) { testCallSiteHazards(t, tool) })
}

// checkFailedCommit checks that a fixed function returns zero results if outbox.Do cannot commit,
// although its callback has set those of a success. It leaves a table that accepts no order.
func checkFailedCommit(t *testing.T, dir string, db *sql.DB, dsn string) {
	const flows = "receipt quote"
	wantAll(t, read(t, filepath.Join(dir, "shop", "shop.go")), `result = "receipt"`, `result = "quote"`)
	runShop(t, dir, db, dsn, flows, shopOutcome{failed: `"receipt" "quote"`, rows: "quote receipt", messages: "receipt"})
	_, err := db.Exec("CREATE TABLE permits (id varchar(20) PRIMARY KEY);" +
		"ALTER TABLE orders ADD FOREIGN KEY (id) REFERENCES permits DEFERRABLE INITIALLY DEFERRED")
	must(t, err)
	runShop(t, dir, db, dsn, flows, shopOutcome{failed: `"" receipt "" quote`})
}

func testCallSiteHazards(t *testing.T, tool string) {
	dir := shopModule(t, "sql.go")
	files := []string{"hazards.go", "cache.go"}
	for _, file := range files {
		install(t, filepath.Join(dir, "store"), "callsites/"+file)
	}
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-db", "postgres", "-driver", "sql")
	out, _ := exec.Command(tool, "-C", dir, "-f", "json", "./...").Output() // findings set the exit code
	var report struct {
		Findings []struct {
			File  string
			Line  int
			NoFix struct{ Reason, Next string }
		}
	}
	must(t, json.Unmarshal(out, &report))
	for _, file := range files {
		reasons := map[int]string{}
		for _, f := range report.Findings {
			if filepath.Base(f.File) == file {
				reasons[f.Line] += f.NoFix.Reason + "; " + f.NoFix.Next
			}
		}
		for i, line := range strings.Split(read(t, filepath.Join(dir, "store", file)), "\n") {
			if _, want, ok := strings.Cut(line, "// no fix: "); ok && !strings.Contains(reasons[i+1], want) {
				t.Errorf("%s:%d: the reason is %q, want %q", file, i+1, reasons[i+1], want)
			}
		}
	}

	diff := func(procs string) string {
		cmd := exec.Command(tool, "-C", dir, "-cache=off", "-fix", "-unsafe-fixes", "-diff", "./...")
		cmd.Env = append(cmd.Environ(), "GOMAXPROCS="+procs)
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	patch := diff("1")
	for _, want := range []string{
		`WithTx(ctx, tx), "first")`,
		`WithTx(ctx, tx), "second")`,
		" \t\th.Events.Publish(ctx, \"rejected\")",
		"+\t\treturn h.Insert(ctx, announced)",
		"UseSavepoints(ctx)\n+\t\tif err := h.Insert(ctx, \"charged\")",
		"UseSavepoints(ctx)\n+\t\tif err := h.tryInsert(ctx, \"a\")",
		"+\t\t\treported = true",
		"}); panicked != nil {",
		`+		if err := h.exec(ctx, "DELETE FROM helped")`,
		"+\t\treturn h.Events.Publish(ctx, returned)",
		"does not announce the write on line",
	} {
		if strings.Count(patch, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, patch)
		}
	}
	if again := diff("4"); again != patch {
		t.Errorf("the fixes differ between runs:\n%s\nand:\n%s", patch, again)
	}
}

func shopModule(t *testing.T, store string, replacements ...string) string {
	dir := module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), read(t, filepath.Join(dir, ".deliverylint.yml"))+unordered)
	for file, pkg := range map[string]string{"main.go": ".", "bus.go": "bus", "shop.go": "shop", "async.go": "shop", "shop_test.go": "shop", store: "store"} {
		install(t, filepath.Join(dir, pkg), "callsites/"+file, replacements...)
	}
	if store == "pgx.go" {
		install(t, filepath.Join(dir, "queries"), "callsites/queries.go", replacements...)
	}
	return dir
}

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

// shopPeer starts a server that looks up the order in each request's path. The function stops
// it and lists the calls as id=rows, so a call that came before the commit shows as id=0.
func shopPeer(t *testing.T, db *sql.DB) (url string, calls func() string) {
	var seen []string
	peer := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		id, rows := strings.TrimPrefix(r.URL.Path, "/"), ""
		if err := db.QueryRow("SELECT count(*) FROM orders WHERE id = '" + id + "'").Scan(&rows); err != nil {
			t.Error(err)
		}
		seen = append(seen, id+"="+rows)
	}))
	t.Cleanup(peer.Close)
	return peer.URL, func() string {
		peer.Close()
		return strings.Join(seen, " ")
	}
}

// runShop runs the named flows of the service in dir, and then deletes their rows.
func runShop(t *testing.T, dir string, db *sql.DB, dsn, flows string, want shopOutcome) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	url := jetStream(t)
	conn, err := nats.Connect(url, nats.Timeout(time.Minute))
	must(t, err)
	defer conn.Close()
	js, err := jetstream.New(conn)
	must(t, err)
	stream, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "orders"})
	must(t, err)

	peer, calls := shopPeer(t, db)
	var log strings.Builder
	cmd := exec.CommandContext(ctx, filepath.Join(dir, "service"), strings.Fields(flows)...)
	cmd.Env, cmd.Stderr = []string{"DSN=" + dsn, "NATS_URL=" + url, "PEER=" + peer}, &log
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	failed, _ := bufio.NewReader(stdout).ReadString('\n')
	var messages, ids []string
	for ctx.Err() == nil {
		if m, err := stream.GetMsg(ctx, uint64(len(messages)+1)); err == nil {
			messages = append(messages, string(m.Data))
		} else if len(messages) < len(strings.Fields(want.messages)) {
			time.Sleep(50 * time.Millisecond)
		} else {
			break
		}
	}
	stdin.Close()
	exit := cmd.Wait()

	rows, err := db.Query("SELECT id FROM orders")
	must(t, err)
	for rows.Next() {
		ids = append(ids, "")
		must(t, rows.Scan(&ids[len(ids)-1]))
	}
	slices.Sort(ids)
	if got := (shopOutcome{strings.TrimSpace(failed), strings.Join(ids, " "), strings.Join(messages, " "), calls()}); got != want || exit != nil {
		t.Fatalf("got  %q\nwant %q\nexit: %v\n%.3000s", got, want, exit, &log)
	}
	_, err = db.Exec("DELETE FROM orders")
	must(t, err)
}
