// Package scaffold_test writes every outbox and inbox that deliverylint knows to
// write, checks them with vet, staticcheck and deliverylint, and runs their tests
// against PostgreSQL, SQLite, JetStream and a Kafka made of Go.
package scaffold_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/deliverylint/deliverylint/test/fixtures"
	"github.com/deliverylint/deliverylint/test/servers"
)

// module makes a module that has the requirements of this one.
func module(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	mod, err := os.ReadFile("go.mod")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(mod), "\n")
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "go.mod"), "module example.com/written\n"+strings.Replace(rest, "=> ../..", "=> "+root, 1))
	sum, err := os.ReadFile("go.sum")
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "go.sum"), string(sum))
	enableOptional(t, dir)
	return dir
}

// enableOptional turns on the optional categories that generated and fixed code must pass.
func enableOptional(t *testing.T, dir string) {
	t.Helper()
	write(t, filepath.Join(dir, ".deliverylint.yml"), `rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
`)
}

// unordered lets the fixes store some publishes of a client although others are declined.
const unordered = "topics: {\"*\": {ordered: false, reason: the flows are independent}}\n"

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

var prebuilt = flag.String("tool", os.Getenv("DELIVERYLINT"), "test this deliverylint binary instead of building one")

// install copies the Go file testdata/<name>.txt into dir and applies the replacements,
// which are pairs of old and new text.
func install(t *testing.T, dir, name string, replacements ...string) {
	t.Helper()
	text := read(t, filepath.Join("testdata", name+".txt"))
	write(t, filepath.Join(dir, filepath.Base(name)), strings.NewReplacer(replacements...).Replace(text))
}

// read returns the text of a file, which may be the fixture of a release.
func read(t *testing.T, name string) string {
	t.Helper()
	data, err := fixtures.ReadFile(name)
	must(t, err)
	return string(data)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// build builds the command of the repository that this module lies in.
func build(t *testing.T) string {
	t.Helper()
	if *prebuilt != "" {
		return *prebuilt
	}
	tool := filepath.Join(binDir, "deliverylint")
	buildOnce.Do(func() { run(t, "../..", nil, "go", "build", "-o", tool, "./cmd/deliverylint") })
	return tool
}

// staticcheck builds the same binary as make lint. Only identical binaries share their
// cached analysis of the libraries.
func staticcheck(t *testing.T) string {
	t.Helper()
	staticcheckOnce.Do(func() {
		run(t, ".", []string{"GOBIN=" + binDir}, "go", "install", "-ldflags=-w", "honnef.co/go/tools/cmd/staticcheck@v0.8.2")
	})
	return filepath.Join(binDir, "staticcheck")
}

var (
	binDir                     string
	buildOnce, staticcheckOnce sync.Once
)

// TestMain provides the directory of the command, which all tests share. Many tests wait for
// servers, so by default more run at once than there are processors.
func TestMain(m *testing.M) {
	servers.SpeedUpBuilds()
	if err := flag.Set("test.parallel", strconv.Itoa(2*runtime.GOMAXPROCS(0))); err != nil {
		panic(err)
	}
	var err error
	if binDir, err = os.MkdirTemp("", "scaffold"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(binDir)
	m.Run()
}

// run runs a program that has to succeed and returns what it prints.
func run(t *testing.T, dir string, env []string, program string, args ...string) string {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", filepath.Base(program), strings.Join(args, " "), err, out)
	}
	return string(out)
}

// services are what the written tests need. JetStream and Kafka run in this
// process, the others are started if they are installed.
func services(t *testing.T, postgresSettings ...string) []string {
	t.Helper()
	return []string{
		"TEST_DATABASE_URL=" + servers.Postgres(t, postgresSettings...), "TEST_MYSQL_DSN=" + servers.MariaDB(t),
		"NATS_URL=" + sharedJetStream(t), "KAFKA_BROKERS=" + kafka(t), "AMQP_URL=" + servers.RabbitMQ(t),
	}
}

// jetStream starts a server in this process that stores on disk.
func jetStream(t *testing.T) string {
	t.Helper()
	return startJetStream(t, server.RANDOM_PORT, t.TempDir()).ClientURL()
}

// sharedJetStream is like jetStream, for tests that create and delete streams in parallel.
// The server removes its folder when the last stream goes, which fails a concurrent
// creation, so one stream stays.
func sharedJetStream(t *testing.T) string {
	t.Helper()
	url := jetStream(t)
	conn, err := nats.Connect(url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "permanent"}); err != nil {
		t.Fatal(err)
	}
	return url
}

func startJetStream(t *testing.T, port int, dir string) *server.Server {
	t.Helper()
	user := &server.User{Username: "u", Permissions: &server.Permissions{Publish: &server.SubjectPermission{Deny: []string{"forbidden.>"}}}}
	s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: port, JetStream: true, StoreDir: dir, NoSigs: true, NoLog: true,
		Users: []*server.User{user}, NoAuthUser: user.Username})
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() {
		s.Shutdown()
		s.WaitForShutdown()
	})
	if !s.ReadyForConnections(20 * time.Second) {
		t.Fatal("the NATS server does not start")
	}
	return s
}

func kafka(t *testing.T) string {
	t.Helper()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.AllowAutoTopicCreation())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return strings.Join(c.ListenAddrs(), ",")
}
