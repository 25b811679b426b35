package scaffold_test

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/test/servers"
)

var sdks = flag.Bool("sdks", false, "also run the wrapped Confluent, asynq, AWS and Pub/Sub clients, which take minutes to compile")

// TestWiredClients wires a program that uses every client, which type-checks the result.
// It then runs testdata/wired/contract.go.txt for each client.
func TestWiredClients(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata/wired")))
	requireAllClients(t, dir)
	out := run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	lines := regexp.MustCompile(`outbox\.\w+\(.*`).FindAllString(out, -1)
	if len(lines) != 1 || strings.Contains(out, "not wired") {
		t.Fatalf("want one line to add, for Watermill's in-memory publisher:\n%s", out)
	}
	queues := filepath.Join(dir, "queues.go")
	write(t, queues, strings.Replace(read(t, queues), "// The printed line goes here.", lines[0], 1))
	enableOptional(t, dir)
	run(t, dir, nil, tool, "-strict", "./outbox", "./dbtx")

	dsn := servers.Postgres(t)
	if dsn == "" {
		t.Skip("PostgreSQL is not installed")
	}
	names, large := []string{"sarama", "kafkago", "franz", "amqp", "jetstream", "nats", "corenats", "redis", "watermill"}, []string{"confluent", "asynq", "sqs", "sns", "pubsub"}
	var rabbit string
	if node := servers.StartRabbitMQ(t, "max_message_size = 1000000"); node != nil {
		rabbit = node.URL
	}
	env := []string{"NATS_URL=" + sharedJetStream(t), "AMQP_URL=" + rabbit, "REDIS_SOCKET=" + redis(t)}
	if *sdks {
		names = append(names, large...)
	} else {
		must(t, os.Remove(filepath.Join(dir, "sdks.go")))
		for _, name := range large {
			must(t, os.Remove(filepath.Join(dir, "outbox", "client_"+name+".go")))
		}
	}
	install(t, dir, "wired/contract.go")
	settings := filepath.Join(dir, "outbox", "settings.go")
	write(t, settings, strings.NewReplacer("time.Second", "200 * time.Millisecond", "time.Minute", "time.Hour", "250 *", "20 *").Replace(read(t, settings)))
	run(t, dir, nil, "go", "build", "-o", "wired", ".")
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			if name == "amqp" && slices.Contains(env, "AMQP_URL=") {
				t.Skip("RabbitMQ is not installed")
			}
			if (name == "redis" || name == "asynq") && slices.Contains(env, "REDIS_SOCKET=") {
				t.Skip("Redis is not installed")
			}
			t.Parallel()
			db, dsn := shopDatabase(t, "postgres", dsn)
			_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
			must(t, err)
			outage := filepath.Join(t.TempDir(), "outage")
			own := []string{"DATABASE_URL=" + dsn, "KAFKA_BROKERS=" + faultyKafka(t, name, outage), "OUTAGE=" + outage}
			t.Log(run(t, dir, slices.Concat(env, own), "./wired", name))
		})
	}
}

// faultyKafka starts a cluster with one topic. It hangs up on producers while the file outage exists.
func faultyKafka(t *testing.T, topic, outage string) string {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(7, topic))
	must(t, err)
	t.Cleanup(cluster.Close)
	cluster.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		_, err := os.Stat(outage)
		return nil, errors.New("hang up"), err == nil
	})
	return cluster.ListenAddrs()[0]
}

// requireAllClients makes dir a module that requires every client.
func requireAllClients(t *testing.T, dir string) {
	for _, name := range []string{"go.mod", "go.sum"} {
		write(t, filepath.Join(dir, name), read(t, "../../analysistest/testdata/"+name))
	}
}

// requireContainer gives the module in dir a stand-in for a dependency injection container.
func requireContainer(t *testing.T, dir string) {
	write(t, filepath.Join(dir, "fx", "go.mod"), "module go.uber.org/fx\n")
	write(t, filepath.Join(dir, "fx", "fx.go"), "package fx\n\nfunc Provide(constructors ...interface{}) {}\n")
	run(t, dir, nil, "go", "mod", "edit", "-require=go.uber.org/fx@v1.0.0", "-replace=go.uber.org/fx=./fx")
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

// TestWiring wires the programs in testdata/wiring. Each line of a program's file "want" must
// occur in the command's output or in the wired source; one after "!" must not be in the source.
func TestWiring(t *testing.T) {
	t.Parallel()
	tool := build(t)
	for name, newline := range map[string]string{"pools": "\n", "shards": "\n", "once": "\n", "dials": "\n", "injected": "\r\n", "exits": "\n", "manual": "\n", "narrow": "\n", "wrapped": "\n"} {
		t.Run(name, func(t *testing.T) {
			dir := module(t)
			if name == "injected" {
				requireContainer(t, dir)
			}
			file := filepath.Join(dir, name, "main.go")
			write(t, file, strings.ReplaceAll(read(t, "testdata/wiring/"+name+"/main.go"), "\n", newline))
			out := lint(tool, dir, "-plan", "./...") + run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
			source := read(t, file)
			words := strings.Join(strings.Fields(out+source), " ")
			for line := range strings.Lines(read(t, "testdata/wiring/"+name+"/want")) {
				text, absent := strings.CutPrefix(strings.TrimSpace(line), "!")
				if absent && strings.Contains(source, text) || !absent && !strings.Contains(words, text) {
					t.Errorf("want %s%s\n%s", line, out, source)
				}
			}
			if strings.Count(source, newline) != strings.Count(source, "\n") {
				t.Error("the line endings are mixed")
			}
			if out := run(t, dir, nil, tool, "scaffold", "outbox", "-wire"); !strings.HasSuffix(out, "Nothing to change.\n") {
				t.Errorf("second run:\n%s", out)
			}
		})
	}
}

// TestWiringDeclined checks the programs in testdata/wiring that must not be wired. The command
// must fail, print each line of the file "want" and write nothing.
func TestWiringDeclined(t *testing.T) {
	t.Parallel()
	tool := build(t)
	for _, name := range []string{"refused", "topics", "databases", "twice", "loops", "brokers", "copies", "settings", "replay", "guards", "lambda", "second"} {
		t.Run(name, func(t *testing.T) {
			dir, source := t.TempDir(), read(t, "testdata/wiring/"+name+"/main.go")
			requireAllClients(t, dir)
			write(t, filepath.Join(dir, "main.go"), source)
			cmd := exec.Command(tool, "scaffold", "outbox", "-wire", "-C", dir)
			out, _ := cmd.CombinedOutput()
			for line := range strings.Lines(read(t, "testdata/wiring/"+name+"/want")) {
				if !strings.Contains(string(out), strings.TrimSpace(line)) {
					t.Errorf("want %s%s", line, out)
				}
			}
			files, _ := filepath.Glob(filepath.Join(dir, "*"))
			if code := cmd.ProcessState.ExitCode(); code != 2 || len(files) != 3 || read(t, filepath.Join(dir, "main.go")) != source {
				t.Errorf("exit code %d, files %v; want 2 and no change", code, files)
			}
			obstacle := map[string]string{"guards": "may make the broker refuse", "lambda": "frozen between invocations", "topics": "goes on after db.Exec has failed"}[name]
			if out := lint(tool, dir, "-plan", "./..."); strings.Contains(out, "-wire") || !strings.Contains(out, obstacle) {
				t.Errorf("want the findings to give the obstacle in place of -wire:\n%s", out)
			}
		})
	}
}

// TestWiringIgnoresRelays overrules the outbox that the module seems to have.
func TestWiringIgnoresRelays(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), t.TempDir()
	requireAllClients(t, dir)
	write(t, filepath.Join(dir, "main.go"), read(t, "testdata/wiring/second/main.go"))
	wantAll(t, run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-ignore-relays"), "main.go (edited)")
}

// TestRegeneration checks which files a second run replaces.
func TestRegeneration(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	write(t, filepath.Join(dir, "main.go"), read(t, "testdata/wiring/pools/main.go"))
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	const edit = "\n// An edit.\n"
	for _, name := range []string{"outbox/send.go", "outbox/start.go", "outbox/settings.go", "dbtx/dbtx.go"} {
		text := read(t, filepath.Join(dir, name))
		if name == "outbox/start.go" {
			_, text, _ = strings.Cut(text, "DO NOT EDIT.\n\n")
		}
		write(t, filepath.Join(dir, name), text+edit)
	}
	expectEdited := func(want ...string) {
		t.Helper()
		files, _ := fs.Glob(os.DirFS(dir), "*/*.go")
		got := slices.DeleteFunc(files, func(name string) bool { return !strings.HasSuffix(read(t, filepath.Join(dir, name)), edit) })
		if !slices.Equal(got, want) {
			t.Errorf("edits are left in %v, want %v", got, want)
		}
	}
	wantAll(t, run(t, dir, nil, tool, "scaffold", "outbox", "-wire"), "start.go is not marked as generated")
	expectEdited("outbox/settings.go", "outbox/start.go")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-force")
	expectEdited("outbox/settings.go")
}

// TestOldGoLine runs the README's commands in a module whose go.mod omits indirect requirements,
// and whose version of pgx has no Pool.Ping.
func TestOldGoLine(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata/oldgoline")))
	write(t, filepath.Join(dir, "go.mod"), "module example.com/photos\n\ngo 1.16\n\nrequire (\n\tgithub.com/jackc/pgx/v4 v4.1.2\n\tgithub.com/rabbitmq/amqp091-go v1.16.0\n)\n")
	run(t, dir, nil, "go", "mod", "tidy")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	run(t, dir, nil, "go", "mod", "tidy")
	wantAll(t, run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./..."), "1 finding fixed")
	run(t, dir, nil, "go", "list", "-deps", "./...")
}

func TestWiringWritesNothing(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	source := read(t, "testdata/wiring/pools/main.go")
	write(t, filepath.Join(dir, "main.go"), source)
	write(t, filepath.Join(dir, "outbox", "start.go"), "package outbox\n")
	for flag, want := range map[string]string{
		"-dry-run":               "+\toutbox.Start(primary)\n",
		"-force=false":           "start.go is already there",
		"-dir=a/internal/outbox": "would not compile",
	} {
		out, _ := exec.Command(tool, "scaffold", "outbox", "-wire", "-C", dir, flag).CombinedOutput()
		if !strings.Contains(string(out), want) {
			t.Errorf("%s: want %q in:\n%s", flag, want, out)
		}
		if files, _ := filepath.Glob(filepath.Join(dir, "*", "*")); len(files) != 1 || read(t, filepath.Join(dir, "main.go")) != source {
			t.Fatalf("%s has changed the module: %v", flag, files)
		}
	}
}

// TestWiringSharedPool wires two programs that open their pools with one function. Only one
// publishes, and a second run must not start a relay for the other.
func TestWiringSharedPool(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	for file, pkg := range map[string]string{"bus.go": "bus", "sql.go": "store"} {
		install(t, filepath.Join(dir, pkg), "callsites/"+file, "func Open(dsn string) (*Store, error)",
			"func New(db *sql.DB) *Store { return &Store{db} }\n\nfunc Open(dsn string) (*sql.DB, error)", "&Store{db: db}", "db")
	}
	for name, use := range map[string]string{"api": "store.New(db).Scope(nil, events)", "probe": "println(db, events)"} {
		write(t, filepath.Join(dir, name, "main.go"), `package main
import (
	"example.com/written/bus"
	"example.com/written/store"
)
func main() {
	db, _ := store.Open("")
	events, _ := bus.Connect("")
	`+use+"\n}\n")
	}
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	if source := read(t, filepath.Join(dir, "api", "main.go")); !strings.Contains(source, "outbox.Start(") {
		t.Errorf("the relay is not started in:\n%s", source)
	}
	if out := run(t, dir, nil, tool, "scaffold", "outbox", "-wire"); !strings.HasSuffix(out, "Nothing to change.\n") {
		t.Errorf("second run:\n%s", out)
	}
}

// TestWiringHeldPool wires a program whose pool is opened by another module. The only pool that
// the program opens itself is for migrations, and must not get the relay.
func TestWiringHeldPool(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	install(t, dir, "held/main.go")
	install(t, filepath.Join(dir, "bus"), "callsites/bus.go")
	install(t, filepath.Join(dir, "platform"), "held/platform.go")
	write(t, filepath.Join(dir, "platform", "go.mod"), "module example.com/platform\n")
	run(t, dir, nil, "go", "mod", "edit", "-require=example.com/platform@v0.0.0", "-replace=example.com/platform=./platform")
	out := run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	source := strings.Join(strings.Fields(read(t, filepath.Join(dir, "main.go"))), " ")
	want := "store.Wait() if pool := store.Pools().Writer.DB; pool != nil { outbox.Start(pool) } defer outbox.Stop()"
	if !strings.Contains(source, want) || strings.Count(source, "outbox.Start") != 1 {
		t.Errorf("want only %s in:\n%s\n%s", want, source, out)
	}
}
