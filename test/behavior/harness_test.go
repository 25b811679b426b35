package behavior

import (
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// patience bounds every wait. Only a failing test waits this long.
const patience = 60 * time.Second

// A suite is a directory of testdata, built before and after the fixes.
type suite struct {
	// dir is the fixed copy, a module named example.com/services.
	dir string
	// before and after are the paths of the two programs.
	before, after string
	// reported lists the directories that have findings before the fixes.
	reported map[string]bool
	// safeDiff is the output of -fix -diff; fullDiff also includes unsafe fixes.
	safeDiff, fullDiff string
}

// applicability says which flags make deliverylint change a service.
type applicability int

const (
	declined applicability = iota
	unsafe
	safe
)

func (a applicability) String() string { return [...]string{"declined", "unsafe", "safe"}[a] }

// buildSuite copies a suite, runs deliverylint with each of the setup command lines,
// and builds the suite before and after -fix -unsafe-fixes.
func buildSuite(t *testing.T, name string, setup ...string) *suite {
	t.Helper()
	bin := t.TempDir()
	s := &suite{before: filepath.Join(bin, "before"), after: filepath.Join(bin, "after"), reported: map[string]bool{}}
	s.dir = copyModule(t, filepath.Join("testdata", name), "example.com/services")
	tool := linter(t)
	for _, line := range setup {
		command(t, s.dir, 0, tool, strings.Fields(line)...)
	}
	command(t, s.dir, 0, "go", "build", "-ldflags=-s -w", "-o", s.before, ".")

	var report struct{ Findings []struct{ File string } }
	check(t, json.Unmarshal([]byte(command(t, s.dir, 1, tool, "-f", "json", "./...")), &report))
	for _, f := range report.Findings {
		s.reported[filepath.Dir(f.File)] = true
	}
	s.safeDiff = command(t, s.dir, 1, tool, "-fix", "-diff", "./...")
	s.fullDiff = command(t, s.dir, 1, tool, "-fix", "-unsafe-fixes", "-diff", "./...")
	command(t, s.dir, 1, tool, "-fix", "-unsafe-fixes", "./...")
	command(t, s.dir, 0, "go", "build", "-ldflags=-s -w", "-o", s.after, ".")
	return s
}

// linter returns the path of the command under test.
func linter(t *testing.T) string {
	t.Helper()
	tool := os.Getenv("DELIVERYLINT")
	if tool == "" {
		tool = filepath.Join(t.TempDir(), "deliverylint")
		command(t, "../..", 0, "go", "build", "-o", tool, "./cmd/deliverylint")
	}
	return tool
}

// copyModule returns a copy of a directory, as a module that has the requirements of this one.
func copyModule(t *testing.T, from, path string) string {
	t.Helper()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS(from)))
	for _, file := range []string{"go.mod", "go.sum"} {
		check(t, os.WriteFile(filepath.Join(dir, file), []byte(readFile(t, file)), 0o666))
	}
	root, err := filepath.Abs("../..")
	check(t, err)
	command(t, dir, 0, "go", "mod", "edit", "-module="+path, "-replace=github.com/deliverylint/deliverylint="+root)
	return dir
}

// checkFix checks that the service in a directory has a finding, and how it is fixed.
func (s *suite) checkFix(t *testing.T, service string, want applicability) {
	t.Helper()
	got := declined
	switch header := "+++ b/" + service + "/"; {
	case !s.reported[service]:
		t.Errorf("%s has no finding", service)
	case strings.Contains(s.safeDiff, header):
		got = safe
	case strings.Contains(s.fullDiff, header):
		got = unsafe
	}
	if got != want {
		t.Errorf("the fix for %s is %v, want %v", service, got, want)
	}
}

// command runs a program whose exit code must not exceed maxCode, and returns its
// standard output.
func command(t *testing.T, dir string, maxCode int, program string, args ...string) string {
	t.Helper()
	stdout, _ := outputs(t, dir, maxCode, program, args...)
	return stdout
}

// outputs is like command, but also returns the standard error.
func outputs(t *testing.T, dir string, maxCode int, program string, args ...string) (string, string) {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if code := cmd.ProcessState.ExitCode(); code < 0 || code > maxCode {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return string(out), stderr.String()
}

// startService runs a service until the test ends and returns the path of its log.
// The service sees only the given environment variables.
func startService(t *testing.T, program, service string, env ...string) string {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	check(t, err)
	cmd := exec.Command(program, service)
	cmd.Env, cmd.Stdout, cmd.Stderr = append([]string{}, env...), log, log
	check(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		check(t, log.Close())
		if t.Failed() {
			t.Logf("log of %s:\n%.1000s", service, readFile(t, log.Name()))
		}
	})
	return log.Name()
}

// uniqueName returns a new name for a schema, queue or topic.
func uniqueName() string { return "t" + strings.ToLower(rand.Text()[:12]) }

// newSchema runs ddl in a new PostgreSQL schema and returns a pool and a URL for it.
func newSchema(t *testing.T, serverURL, ddl string) (*sql.DB, string) {
	t.Helper()
	u, err := url.Parse(serverURL)
	check(t, err)
	name, params := uniqueName(), u.Query()
	params.Set("search_path", name)
	u.RawQuery = params.Encode()
	db, err := sql.Open("pgx", u.String())
	check(t, err)
	_, err = db.Exec("CREATE SCHEMA " + name + ";" + ddl)
	check(t, err)
	t.Cleanup(func() {
		_, err := db.Exec("DROP SCHEMA " + name + " CASCADE")
		check(t, err)
		check(t, db.Close())
	})
	return db, u.String()
}

// startJetStream starts an embedded NATS server and returns a client and its URL.
func startJetStream(t *testing.T) (jetstream.JetStream, string) {
	t.Helper()
	s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, JetStream: true, StoreDir: t.TempDir(), NoSigs: true})
	check(t, err)
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(patience) {
		t.Fatal("NATS did not start")
	}
	conn, err := nats.Connect(s.ClientURL(), nats.Timeout(patience))
	check(t, err)
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(patience))
	check(t, err)
	return js, s.ClientURL()
}

// queryValue returns the single value that a query selects, or "" for NULL.
func queryValue(t *testing.T, db *sql.DB, query string) string {
	t.Helper()
	var value sql.NullString
	check(t, db.QueryRow(query).Scan(&value))
	return value.String
}

// eventually polls get until it returns want.
func eventually[T comparable](t *testing.T, what string, want T, get func() T) {
	t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		got := get()
		if got == want {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: got %v, want %v", what, got, want)
		}
	}
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	check(t, err)
	return string(data)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
