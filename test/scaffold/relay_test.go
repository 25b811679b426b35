package scaffold_test

import (
	"database/sql"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/twmb/franz-go/pkg/kfake"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/test/servers"
)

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

// TestWiredRelay wires and fixes two commands that share a database and end in os.Exit.
func TestWiredRelay(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	install(t, filepath.Join(dir, "orders"), "relayed/main.go")
	install(t, filepath.Join(dir, "users"), "relayed/main.go")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./...")
	run(t, dir, nil, "go", "build", "-o", "bin/", "./...")
	_, err := db.Exec("ALTER TABLE orders DROP CONSTRAINT orders_pkey;" + read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	command := func(t *testing.T, s eventStream, name string, args ...string) string {
		return run(t, dir, []string{"DSN=" + dsn, "NATS_URL=" + s.url}, "bin/"+name, args...)
	}

	t.Run("bad messages", func(t *testing.T) {
		s := newEventStream(t)
		log := command(t, s, "orders", "events.a=1", "events.a=huge", "nostream.a=2", "forbidden.a=2", "events.b=3", "events.a=4")
		if strings.Count(log, "parking a message") != 1 {
			t.Errorf("want one parked message in the log:\n%s", log)
		}
		s.expect(t, "events.a=1 events.b=3 events.a=4")
	})
	t.Run("rows of another program", func(t *testing.T) {
		s := newEventStream(t)
		_, err := db.Exec("DELETE FROM outbox WHERE published_at IS NULL; UPDATE outbox SET published_at = NULL")
		must(t, err)
		// Locking or updating a row changes these columns.
		const versions = "SELECT string_agg(xmin || '/' || xmax, ' ') FROM (SELECT xmin, xmax FROM outbox UNION ALL SELECT xmin, xmax FROM outbox_relay) AS r"
		var before string
		must(t, db.QueryRow(versions).Scan(&before))
		command(t, s, "users")
		expectValue(t, db, versions, before)
		s.expect(t, "")
		command(t, s, "orders")
		s.expect(t, "events.a=1 events.b=3 events.a=4")
	})
}

// TestDefaultTopicIsStored checks that a record does not go to the topic of the client that relays it.
func TestDefaultTopicIsStored(t *testing.T) {
	t.Parallel()
	dir := module(t)
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	install(t, dir, "relayed/topics.go")
	generateWired(t, filepath.Join(dir, "outbox"), generator.Options{Spec: generator.Spec{DB: "postgres", Driver: "sql"}}, generator.Franz)
	_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "charges", "refunds"))
	must(t, err)
	defer cluster.Close()
	if got := run(t, dir, []string{"DSN=" + dsn, "KAFKA_BROKERS=" + cluster.ListenAddrs()[0]}, "go", "run", "."); got != "charges" {
		t.Errorf("the charge arrived in %s", got)
	}
}

// generateWired writes the package that -wire would write for some clients.
func generateWired(t *testing.T, dir string, o generator.Options, clients ...generator.ClientName) {
	t.Helper()
	paths := map[generator.ClientName]string{
		generator.AMQP: "github.com/rabbitmq/amqp091-go", generator.Sarama: "github.com/IBM/sarama", generator.Redis: "github.com/redis/go-redis/v9",
		generator.Confluent: "github.com/confluentinc/confluent-kafka-go/v2/kafka", generator.PubSub: "cloud.google.com/go/pubsub/v2",
		generator.SQS: "github.com/aws/aws-sdk-go-v2/service/sqs", generator.SNS: "github.com/aws/aws-sdk-go-v2/service/sns",
	}
	o.Kind, o.Dir = "outbox", dir
	for _, client := range clients {
		o.Clients = append(o.Clients, generator.Client{Name: client, Path: paths[client]})
	}
	plan, err := generator.NewPlan(o)
	must(t, err)
	must(t, generator.Write(plan.Files, false))
}

// TestWiredPackages checks the wired package of each database and driver, and runs its tests.
func TestWiredPackages(t *testing.T) {
	t.Parallel()
	tool := build(t)
	env := []string{"TEST_DATABASE_URL=" + servers.Postgres(t), "TEST_MYSQL_DSN=" + servers.MariaDB(t)}
	for _, w := range combinations() {
		if w.broker != "nats" {
			continue
		}
		t.Run(w.db+"-"+w.driver, func(t *testing.T) {
			t.Parallel()
			dir := module(t)
			o := generator.Options{Spec: generator.Spec{DB: w.db, Driver: w.driver}, Tests: true}
			o.Uses = []string{"WrapJetStream"}
			generateWired(t, filepath.Join(dir, "least", "outbox"), o, generator.JetStream)
			if w.driver == "sql" {
				o.Parts, o.Complete = generator.Parts{Enqueue: true, Async: true}, true
				generateWired(t, filepath.Join(dir, "most", "outbox"), o, generator.AMQP)
			}
			run(t, dir, nil, "go", "vet", "./...")
			run(t, dir, env, "go", "test", "-vet=off", "./...")
			if w.db == "sqlite" { // its lease is not recognized as a lock, and staticcheck is slow on its driver
				run(t, dir, nil, tool, "./...")
				return
			}
			if w.driver == "gorm" { // without a caller, a *gorm.DB is not known to be a transaction
				run(t, dir, nil, tool, "./...")
			} else {
				run(t, dir, nil, tool, "-strict", "./...")
			}
			run(t, dir, nil, staticcheck(t), "./...")
		})
	}
}

// TestBacklog measures the rounds of a relay with 200,000 waiting rows and stale statistics.
// It sends them all only with -throughput.
func TestBacklog(t *testing.T) {
	t.Parallel()
	pkg := filepath.Join(module(t), "outbox")
	generateWired(t, pkg, generator.Options{Spec: generator.Spec{DB: "postgres", Driver: "sql"}, Tests: true}, generator.AMQP)
	install(t, pkg, "backlog_test.go")
	t.Log(run(t, pkg, []string{"TEST_DATABASE_URL=" + servers.Postgres(t)}, "go", "test", "-vet=off", "-v", "-run", "RoundCost", "-short="+strconv.FormatBool(!*measure)))
}
