package delivery

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file checks that a first test names what it lacks, and works once that line is added.

func TestFirstTests(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	source, _ := os.Getwd()
	runCases(t, firstTestCases(), false, postgres, rabbit(t), sourceVariable+"="+source)
}

func firstTestCases() []testCase {
	const (
		recorded = "recorded"
		shutdown = "^backlog$/^shutdown"
		exchange = `add rabbitmqtest.Exchange\(p, "vans", "topic"\)`
	)
	vans := func(p *deliverytest.Process) { rabbitmqtest.Exchange(p, "vans", "topic") }
	stream := func(p *deliverytest.Process) { natstest.Stream(p, "VANS_LOADED", "vans.loaded") }
	return []testCase{
		{
			name: "no exchange", only: recorded, test: porter{role: "announces"}.test,
			fails: `without any fault, RabbitMQ refuses the publish to vans:loaded: NOT_FOUND - no exchange 'vans'.*` + exchange,
		},
		{name: "a foreign exchange", only: recorded, test: porter{role: "announces", before: vans, records: "vans:loaded"}.test},
		{name: "no exchange to bind to", only: recorded, test: porter{role: "binds"}.test, fails: exchange},
		{name: "no queue to consume", only: recorded, test: porter{role: "expects a queue"}.test, fails: `RabbitMQ has no queue "parcels".*rabbitmqtest.URL`},
		{name: "a foreign exchange to bind to", only: firstMessage + "^crash_at_INSERT", test: porter{role: "binds", before: vans}.test},
		{
			name: "an exchange of no kind", only: recorded, fails: `declaring the exchange "vans": the kind must be`,
			test: porter{role: "binds", before: func(p *deliverytest.Process) { rabbitmqtest.Exchange(p, "vans", "Topic") }}.test,
		},
		{name: "no stream", only: recorded, test: toStream(nil), fails: `NATS refuses the publish to vans.loaded.*natstest.Stream\(p, "VANS_LOADED", "vans.loaded"\)`},
		{name: "a foreign stream", only: recorded, test: toStream(stream)},
		{name: "a refusal that the publisher asks for", only: recorded, test: toStream(stream, nats.ExpectLastSequence(7))},
		{name: "another stream than expected", only: recorded, test: toStream(stream, nats.ExpectStream("OTHER")), fails: "NATS refuses the publish to vans.loaded: expected stream"},
		{name: "a record that is too large", only: recorded, test: toKafka(2 << 20), fails: "Kafka refuses the publish to vans: MESSAGE_TOO_LARGE"},
		{name: "a record that fits", only: recorded, test: toKafka(2)},
		{name: "a Writer's topic is not listed", only: recorded, test: unlistedTopic, fails: `kafkatest.Addr\(p, "TOPIC"\)`},

		{name: "a consumer leaves a registry", only: shutdown, test: porter{role: "registers"}.test},
		{
			name: "a wrong consumer leaves a registry", only: shutdown, test: porter{role: "registers-and-drops"}.test,
			fails: `SELECT count\(\*\) FROM shelves +<-- injected fault: HANGS.*Accept\("shutdown: missing parcels"`,
		},
		{name: "a relay only listens", only: recorded, test: porter{role: "listens", before: vans, records: "vans:loaded"}.test},

		{
			name: "a foreign key", only: recorded, test: porter{role: "stores", more: "ALTER TABLE parcels ADD FOREIGN KEY (id) REFERENCES shelves"}.test,
			fails: `without any fault, INSERT parcels fails[^\n]*violates foreign key.*the program rejects message 1`,
		},
		{
			name: "a database on another port", only: recorded, test: porter{role: "stores", database: "db.test:5434"}.test,
			fails: `Routes: map\[string\]string\{"db.test:5434": p.URL\(\)\}.*p.Serve`,
		},
		{
			name: "a route to the database", only: recorded,
			test: porter{role: "stores", database: "db.test:5434", isRouted: true, records: "parcels"}.test,
		},
		{name: "a predicted ID", only: recorded, test: predictsID(""), fails: `request 2 fails: no shelf 1.*moves each sequence.*in Setup with a fixed ID`},
		{name: "a fixed ID", only: recorded, test: predictsID("INSERT INTO shelves VALUES (1)")},
	}
}

// A porter is a way to test the program of that name.
type porter struct {
	// role is the program's argument.
	role string
	// more is a further statement for Setup.
	more string
	// before, if set, is called at the top of Start.
	before func(*deliverytest.Process)
	// database, if set, is the address that the program dials in place of p.URL().
	database string
	// isRouted leads that address to p.URL().
	isRouted bool
	// records is a text that the golden file must have.
	records string
}

func (c porter) test(t *testing.T) {
	s := deliverytest.Service[string]{
		Setup: execute(`CREATE TABLE parcels (id text PRIMARY KEY); CREATE TABLE shelves (id text PRIMARY KEY);
			CREATE TABLE outbox (id text PRIMARY KEY);` + c.more),
		Start: c.start,
	}
	file := "TestChild.Messages.json"
	if c.role == "listens" {
		file = "TestChild.Requests.json"
		s.Timeout = 10 * time.Second
		s.Requests(t, "p1", "p2")
	} else {
		s.Messages(t, "p1", "p2")
	}
	golden, _ := os.ReadFile(filepath.Join("testdata", "deliverytest", file))
	if !strings.Contains(string(golden), c.records) {
		t.Errorf("the golden file lacks %s:\n%s", c.records, golden)
	}
}

func (c porter) start(p *deliverytest.Process) (deliverytest.Handler[string], error) {
	if c.before != nil {
		c.before(p)
	}
	p.Serve("registry.test", deliverytest.Reply(`{}`))
	program := deliverytest.Program{Path: filepath.Join(os.Getenv(sourceVariable), "testdata", "porter"), Args: []string{c.role}}
	database := p.URL()
	if c.database != "" {
		database = "postgres://porter@" + c.database + "/parcels?sslmode=disable"
	}
	if c.isRouted {
		program.Routes = map[string]string{c.database: p.URL()}
	}
	program.Env = []string{"DATABASE=" + database, "BROKER=" + rabbitmqtest.URL(p)}
	if c.role != "listens" {
		send := rabbitmqtest.Sender(p)
		return func(ctx context.Context, id string) error {
			return send(ctx, rabbitmqtest.Message{Key: "parcels", Body: id})
		}, p.Run(program)
	}
	db, err := sql.Open("postgres", p.URL())
	p.Cleanup(func() { db.Close() })
	return func(ctx context.Context, id string) error {
		_, err := db.ExecContext(ctx, `WITH stored AS (INSERT INTO outbox VALUES ($1)) SELECT pg_notify('outbox', '')`, id)
		return err
	}, errors.Join(err, p.Run(program))
}

// execute returns a Setup that runs the given statements.
func execute(statements string) func(*sql.DB, string) error {
	return func(db *sql.DB, _ string) error {
		_, err := db.Exec(statements)
		return err
	}
}

// toStream returns the test of a function that publishes to JetStream, and ignores the error.
func toStream(before func(*deliverytest.Process), options ...nats.PubOpt) func(*testing.T) {
	start := func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
		if before != nil {
			before(p)
		}
		conn, err := nats.Connect(natstest.URL(p), nats.Timeout(time.Minute), nats.NoReconnect())
		if err != nil {
			return nil, err
		}
		p.Cleanup(conn.Close)
		js, err := conn.JetStream(nats.MaxWait(time.Minute))
		return func(_ context.Context, id string) error {
			js.Publish("vans.loaded", []byte(id), options...)
			return p.Publish("log", id)
		}, err
	}
	return func(t *testing.T) { deliverytest.Service[string]{Start: start}.Requests(t, "p1") }
}

// toKafka returns the test of a function that produces a record of the given size, and ignores the error.
func toKafka(size int) func(*testing.T) {
	start := func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
		client, err := kgo.NewClient(kgo.SeedBrokers(kafkatest.Addr(p, "vans")),
			kgo.ProducerBatchMaxBytes(4<<20), kgo.ProducerBatchCompression(kgo.NoCompression()))
		if err != nil {
			return nil, err
		}
		p.Cleanup(client.Close)
		return func(ctx context.Context, id string) error {
			client.ProduceSync(ctx, &kgo.Record{Topic: "vans", Value: []byte(strings.Repeat("x", size))})
			return p.Publish("log", id)
		}, nil
	}
	return func(t *testing.T) { deliverytest.Service[string]{Start: start}.Requests(t, "p1") }
}

func unlistedTopic(t *testing.T) {
	deliverytest.Service[string]{Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
		w := &kafka.Writer{Addr: kafka.TCP(kafkatest.Addr(p)), Topic: "vans", Transport: new(kafka.Transport)}
		p.Cleanup(w.Transport.(*kafka.Transport).CloseIdleConnections)
		return func(ctx context.Context, id string) error {
			return w.WriteMessages(ctx, kafka.Message{Value: []byte(id)})
		}, nil
	}}.Requests(t, "p1")
}

// predictsID returns a test whose first request creates a shelf, and whose second fills the shelf 1.
func predictsID(seed string) func(*testing.T) {
	s := deliverytest.Service[int]{
		Setup: execute(`CREATE TABLE shelves (id serial PRIMARY KEY, parcels int DEFAULT 0);` + seed),
		Start: func(p *deliverytest.Process) (deliverytest.Handler[int], error) {
			db, err := sql.Open("postgres", p.URL())
			p.Cleanup(func() { db.Close() })
			return func(ctx context.Context, shelf int) error {
				if shelf == 0 {
					_, err := db.ExecContext(ctx, `INSERT INTO shelves DEFAULT VALUES`)
					return err
				}
				const fill = `UPDATE shelves SET parcels = parcels + 1 WHERE id = $1 RETURNING id`
				err := db.QueryRowContext(ctx, fill, shelf).Scan(&shelf)
				if errors.Is(err, sql.ErrNoRows) {
					return fmt.Errorf("no shelf %d", shelf)
				}
				return err
			}, err
		},
	}
	return func(t *testing.T) { s.Requests(t, 0, 1) }
}
