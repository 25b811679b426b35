package scaffold_test

import (
	"crypto/rand"
	"database/sql"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/servers"
)

// The tests in this file execute fixed code where an edit could leave a service worse off than its bug did.

// An orderClient is the way in which the service in testdata/harms publishes after its commit.
type orderClient struct{ imports, client, publish, mainImports, connect string }

const (
	importNATS      = `"github.com/nats-io/nats.go"`
	importJetStream = `"github.com/nats-io/nats.go/jetstream"`
	importAMQP      = `amqp "github.com/rabbitmq/amqp091-go"`
	connectNATS     = `nats.Connect(os.Getenv("BROKER"), nats.Timeout(1<<36))`
	orFatal         = "\nif err != nil {\nlog.Fatal(err)\n}\n"
)

var (
	overJetStream = orderClient{
		importJetStream, "jetstream.JetStream", `_, err = s.Bus.Publish(ctx, "events.placed", []byte(id))` + "\nreturn err",
		importNATS + "\n" + importJetStream, "nc, err := " + connectNATS + orFatal + "bus, err := jetstream.New(nc)",
	}
	overCoreNATS = orderClient{importNATS, "*nats.Conn", `return s.Bus.Publish("events.placed", []byte(id))`, importNATS, "bus, err := " + connectNATS}
)

func overAMQP(queue, fields string) orderClient {
	return orderClient{
		importAMQP, "*amqp.Channel", `return s.Bus.PublishWithContext(ctx, "", "` + queue + `", true, false, amqp.Publishing{` + fields + `Body: []byte(id)})`,
		importAMQP, `conn, err := amqp.Dial(os.Getenv("BROKER"))` + orFatal + "bus, err := conn.Channel()",
	}
}

// library writes the package orders into a new module.
func (c orderClient) library(t *testing.T) (dir string) {
	dir = moduleWithDefaults(t)
	install(t, filepath.Join(dir, "orders"), "harms/orders.go", "IMPORT", c.imports, "CLIENT", c.client, "PUBLISH", c.publish)
	write(t, filepath.Join(dir, "orders", "driver.go"), "package orders\n\nimport _ \"github.com/jackc/pgx/v5/stdlib\"\n")
	write(t, filepath.Join(dir, "migrations", "0001_orders.up.sql"), "CREATE TABLE IF NOT EXISTS orders (id varchar(20) PRIMARY KEY);")
	run(t, dir, nil, "gofmt", "-w", ".")
	return dir
}

// addMain adds a program to that module. It runs the statement setup before it places its orders.
func (c orderClient) addMain(t *testing.T, dir, setup string) {
	install(t, dir, "harms/main.go", "IMPORT", c.mainImports, "CONNECT", c.connect, "service :=", setup+"\nservice :=")
	run(t, dir, nil, "gofmt", "-w", ".")
}

// deploy builds the program in dir, and returns its migrated database and its environment.
func deploy(t *testing.T, dir, broker string) (*sql.DB, []string) {
	run(t, dir, nil, "go", "build", "-o", "service", ".")
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	migrate(t, db, dir)
	return db, []string{"DSN=" + dsn, "BROKER=" + broker}
}

// answer publishes a message with the headers of the stream's first, as a consumer does that passes on a trace.
func (s eventStream) answer(t *testing.T, subject, body string) {
	t.Helper()
	first, err := s.stream.GetMsg(t.Context(), 1)
	must(t, err)
	conn, err := nats.Connect(s.url, nats.Timeout(time.Minute))
	must(t, err)
	defer conn.Close()
	_, err = conn.RequestMsg(&nats.Msg{Subject: subject, Header: first.Header, Data: []byte(body)}, time.Minute)
	must(t, err)
}

func TestStreamKeepsAnswersWithCopiedHeaders(t *testing.T) {
	t.Parallel()
	dir, events := overJetStream.library(t), newEventStream(t)
	overJetStream.addMain(t, dir, "")
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	_, env := deploy(t, dir, events.url)
	run(t, dir, env, "./service", "a")
	events.answer(t, "events.priced", "a")
	events.expect(t, "events.placed=a events.priced=a")
}

func TestInboxTrustsNoCopiedID(t *testing.T) {
	t.Parallel()
	dir, sender, events := moduleWithDefaults(t), moduleWithDefaults(t), newEventStream(t)
	install(t, dir, "harms/credits.go")
	write(t, filepath.Join(dir, "migrations", "0001_accounts.up.sql"), "CREATE TABLE accounts (id text PRIMARY KEY, balance bigint); INSERT INTO accounts VALUES ('a', 0);")
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	db, env := deploy(t, dir, events.url)
	expectBalance := func(want string) {
		t.Helper()
		run(t, dir, env, "./service")
		expectValue(t, db, "SELECT balance FROM accounts", want)
	}

	const five, seven = `{"Account": "a", "Cents": 5}`, `{"Account": "a", "Cents": 7}`
	run(t, sender, nil, build(t), "scaffold", "outbox", "-db", "postgres", "-driver", "sql", "-broker", "nats")
	install(t, sender, "harms/relay.go")
	run(t, sender, env, "go", "run", ".", five)
	expectBalance("5")
	expectValue(t, db, "SELECT message_id FROM inbox", "row") // as in the rows that inboxes have already

	events.answer(t, "events.paid", seven)
	events.answer(t, "events.paid", seven)
	expectBalance("19")
	events.answer(t, "events.refunded", five)
	expectBalance("24")
}

// TestRowWaitsForQueue also checks that the message survives a restart of the broker.
func TestRowWaitsForQueue(t *testing.T) {
	t.Parallel()
	url, queue := servers.RabbitMQ(t), rand.Text()
	if url == "" {
		t.Skip("no RabbitMQ")
	}
	client := overAMQP(queue, "")
	dir := client.library(t)
	client.addMain(t, dir, "")
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	db, env := deploy(t, dir, url)
	wantAll(t, run(t, dir, env, "./service", "a"), "no queue is bound")
	expectValue(t, db, "SELECT count(*) FROM outbox WHERE published_at IS NULL AND parked_at IS NULL", "1")

	conn, err := amqp.Dial(url)
	must(t, err)
	defer conn.Close()
	ch, err := conn.Channel()
	must(t, err)
	_, err = ch.QueueDeclare(queue, true, false, false, false, nil)
	must(t, err)
	run(t, dir, env, "./service", "b")
	for _, want := range []string{"a", "b"} {
		d, _, err := ch.Get(queue, true)
		if must(t, err); string(d.Body) != want || d.DeliveryMode != amqp.Persistent {
			t.Errorf("got %q with the delivery mode %d, want %q as a persistent message", d.Body, d.DeliveryMode, want)
		}
	}

	// The relay's own use of NotifyReturn does not stand in the way of a later fix.
	install(t, filepath.Join(dir, "more"), "harms/orders.go", "IMPORT", client.imports, "CLIENT", client.client, "PUBLISH", client.publish)
	wantAll(t, lint(build(t), dir, "-fix", "-unsafe-fixes", "-diff", "./..."), "+++ b/more/relay.go")
}

func TestFixDeclinesWhatBrokerMayDrop(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name   string
		client orderClient
		want   string
	}{
		{"core NATS", overCoreNATS, "can return nil for a message that is lost"},
		{"transient", overAMQP("q", "DeliveryMode: amqp.Transient, "), "may be transient"},
		{"mode from a variable", overAMQP("q", "DeliveryMode: uint8(len(id)), "), "may be transient"},
		{"persistent", overAMQP("q", "DeliveryMode: amqp.Persistent, "), "unsafe-fixes"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			wantAll(t, lint(build(t), test.client.library(t), "-plan", "./..."), test.want)
		})
	}
}

// TestLibraryNeedsItsRelay fixes a package whose program the linter does not see.
func TestLibraryNeedsItsRelay(t *testing.T) {
	t.Parallel()
	for _, hasOwnProgram := range []bool{false, true} {
		dir, events := overJetStream.library(t), newEventStream(t)
		if hasOwnProgram {
			overJetStream.addMain(t, dir, "")
		}
		run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
		overJetStream.addMain(t, dir, "")
		db, env := deploy(t, dir, events.url)
		service := exec.Command(filepath.Join(dir, "service"), "a")
		service.Env = env
		if out, err := service.CombinedOutput(); err == nil || !strings.Contains(string(out), "orders.StartOutbox has not run") {
			t.Errorf("without a relay: %v\n%s", err, out)
		}
		expectValue(t, db, "SELECT count(*) FROM orders", "0")

		overJetStream.addMain(t, dir, "defer orders.StartOutbox(db, bus)()")
		run(t, dir, env, "go", "run", ".", "a")
		events.expect(t, "events.placed=a")
	}
}
