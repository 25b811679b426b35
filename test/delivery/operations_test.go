package delivery

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file tests the faults that a service meets in operation, with functions and with the program in tills.

// lateAnswerCases are functions, each flaw after its right twin.
func lateAnswerCases() []testCase {
	// releasing takes an error for a rollback, and gives up its claim.
	releasing := func(isFlawed bool) service {
		return newService("", func(ctx context.Context, a *app, e event) error {
			err := credit(ctx, a, e)
			if err != nil && isFlawed {
				run(ctx, a.db, `DELETE FROM inbox WHERE id = $1`, e.ID)
			}
			return err
		})
	}
	// classifying acknowledges after each error that it does not know to be transient.
	classifying := func(knowsEOF bool) service {
		return newService("", func(ctx context.Context, a *app, e event) error {
			err := credit(ctx, a, e)
			if isEOF := errors.Is(err, driver.ErrBadConn) || errors.Is(err, io.ErrUnexpectedEOF); isEOF && !knowsEOF {
				return nil
			}
			return err
		})
	}
	single := newService("", nil)
	single.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		conn, err := pgx.Connect(context.Background(), p.URL())
		if err == nil {
			p.Cleanup(func() { conn.Close(context.Background()) })
		}
		return func(ctx context.Context, e event) error {
			_, err := conn.Exec(ctx, guardSQL, e.Account, e.Status, e.Version)
			return err
		}, err
	}
	// retrying repeats a call at once. Only with a key does the other side know it again.
	retrying := func(hasKey bool) service {
		return service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			charges := deliverytest.State(p, "charges", func() map[string]int { return map[string]int{} }, func(m map[string]int) map[string]int { return m })
			return func(ctx context.Context, e event) (err error) {
				for range 2 {
					err = p.Step("bank charge", func() error {
						if !hasKey || charges[e.ID] == 0 {
							charges[e.ID] += e.Cents
						}
						return nil
					})
					if err == nil {
						break
					}
				}
				return err
			}, nil
		}}
	}
	// publishing sends a message without an ID to JetStream, and once more after some errors.
	publishing := func(repeats func(error) bool) service {
		return service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			conn, err := nats.Connect(natstest.URL(p), nats.Timeout(time.Minute))
			if err != nil {
				return nil, err
			}
			p.Cleanup(conn.Close)
			js, _ := jetstream.New(conn)
			_, err = js.CreateStream(context.Background(), jetstream.StreamConfig{Name: "sold"})
			return func(ctx context.Context, _ event) error {
				_, err := js.Publish(ctx, "sold", []byte("sold"))
				if repeats(err) {
					_, err = js.Publish(ctx, "sold", []byte("sold"))
				}
				return err
			}, err
		}}
	}
	const late = "^(message|request)_1$/^late_answer"
	return []testCase{
		{name: "keepsClaim", only: late, test: messages(releasing(false))},
		{name: "releasesClaim", only: late, fails: `if COMMIT takes effect, but its caller gets an error, accounts.cents[^:]*: got 200.*Accept\("late answer: accounts.cents too high"`, test: messages(releasing(true))},
		{name: "knowsTransientErrors", only: "message_1/^outage", test: messages(classifying(true))},
		{name: "missesEOF", only: "message_1/^outage", fails: "from INSERT inbox on, accounts.cents[^:]*: got 0", test: messages(classifying(false))},
		{name: "singleConnection", fails: "message 1 is never acknowledged", test: messages(single)},
		{name: "retriesWithKey", test: requests(retrying(true))},
		{name: "retriesWithoutKey", fails: `bank charge takes effect.*got 200, want 100`, test: requests(retrying(false))},
		{name: "repeatsRefusal", only: late, test: requests(publishing(func(err error) bool { return errors.As(err, new(*jetstream.APIError)) }))},
		{name: "repeatsTimeout", only: late, fails: "the topic sold gets a second copy", test: requests(publishing(func(err error) bool { return errors.Is(err, context.DeadlineExceeded) }))},
	}
}

const tillsVariable = "DELIVERY_TILLS"

func TestOperations(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	runCases(t, operationCases(), isLong, postgres, rabbit(t), buildTills(t))
}

// buildTills returns the variable that names the program.
func buildTills(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tills")
	if out, err := exec.Command("go", "build", "-o", path, "./tills").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return tillsVariable + "=" + path
}

func operationCases() (cases []testCase) {
	const (
		backlog, relayBacklog = "^backlog$/", "^relay.s_backlog$/"
		cut, outage           = "message_2/^cut", firstMessage + "^outage"
		late                  = firstRequest + "^late_answer"
		lost, unsent          = `sales lacks \{"id": "s1"\}`, `the topic sold never gets`
	)
	for _, c := range [][3]string{ // those that stall take longest
		{"nats no-reconnect", cut, `does not connect to NATS again.*Accept\("cut connection: stall"`},
		{"nats memory", cut, "does not subscribe to sales.*forgets the stream SALES"},
		{"amqp idles", cut, "does not consume from a queue"},
		{"amqp dials-once", cut, "does not consume from a queue"}, {"amqp dials-again", cut},
		{"announcer stays-away", "request_2/^cut", `does not try to connect to RabbitMQ again.*Accept\("cut connection: stall"`}, {"announcer right", "request_2/^cut"},
		{"announcer with-loop", firstRequest + "^crash_at_publish", "crashes before publish sold, " + unsent},
		{"kafka consumes-once", "message_2/^rebalance", "group rebalances before message 2, the program does not join its group again"},
		{"kafka retries-unreadable", backlog + "^unreadable", "a malformed message waits before message 1, the program does not commit"},
		{"relay needs-listener", firstRequest + "^outage_at_DELETE", "does not repeat its poll"},
		{"nats right"}, {"amqp right"}, {"kafka right"}, {"relay right"},
		{"nats retries-unreadable", backlog + "^unreadable"},
		{"nats clears-at-start", "message_2/^crash_at_INSERT", lost + `.*B runs as it starts: TRUNCATE sales.*Accept\("crash: missing sales"`},
		{"nats drops-cancelled", backlog + "^shutdown", `is told to stop during SELECT sales, sales lacks.*Accept\("shutdown: missing sales"`},
		{"nats drains", backlog},
		{"nats drains-new", backlog + "^shutdown", lost + ".*gets SIGTERM while it is idle"},
		{"nats bulk", backlog},
		{"nats bulk-only", backlog + "^(backlog|unreadable)", "a duplicate of 2.*" + lost + ".*a malformed message.*" + lost},
		{"nats no-pause", outage, lost},
		{"amqp no-pause", outage, lost},
		{"nats short-delays", outage, lost},
		{"nats sleeps", outage}, {"nats delays-later", outage}, {"nats naks-once", outage},
		{"forwarder right", late}, {"forwarder with-id", late},
		{"forwarder no-id", late, "the topic sold gets a second copy"},
		{"server right", firstRequest + "^first_start"},
		{"server late-cursor", firstRequest + "^first_start", "comes during the first start, " + unsent + ".*INSERT INTO cursors.*is SLOW"},
		{"relay passes-failed", relayBacklog + "^failure", `the topic sold gets \{"event_id": "s2"[^}]*\} before`},
		{"relay clears-on-stop", relayBacklog + "^shutdown", unsent},
	} {
		cases = append(cases, testCase{name: "tills " + c[0], only: c[1], fails: c[2], test: tills(c[0])})
	}
	return cases
}

// tills returns the test for a description of the form "ROLE VARIANT".
func tills(description string) func(*testing.T) {
	s := tillsService(description)
	if role, _, _ := strings.Cut(description, " "); role == "relay" || isTillsServer(role) {
		return func(t *testing.T) { s.Requests(t, "s1", "s2") }
	}
	return func(t *testing.T) { s.Messages(t, "s1", "s2") }
}

func isTillsServer(role string) bool {
	return slices.Contains([]string{"server", "forwarder", "announcer", "batcher", "projector", "notifier"}, role)
}

// tillsService returns the service for such a description. Its messages are the IDs of sales.
func tillsService(description string) deliverytest.Service[string] {
	role, variant, _ := strings.Cut(description, " ")
	s := deliverytest.Service[string]{
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(`CREATE TABLE sales (id text PRIMARY KEY); CREATE TABLE outbox (id text); CREATE TABLE cursors (id int PRIMARY KEY, last text)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			address, handle := tillsBroker(p, role)
			program := deliverytest.Program{Path: os.Getenv(tillsVariable), Args: []string{role, variant, address, ""}, Open: true}
			if role != "forwarder" {
				program.Args[3] = p.URL()
			}
			if isTillsServer(role) {
				program.Port = p.FreePort()
				program.Env = []string{"LISTEN=" + p.Addr(program.Port)}
				handle = func(ctx context.Context, id string) error {
					return request(ctx, "POST", "http://"+p.Addr(program.Port), "", `{"ID": "`+id+`"}`)
				}
			}
			return handle, p.Run(program)
		},
	}
	switch role {
	case "forwarder":
		s.Setup = nil
	case "nats":
		// Its consumer allows ten deliveries, so only the length of its pauses decides an outage.
		s.Attempts = 6
	}
	return s
}

// tillsBroker returns the address for a role, and the handler that gives it the sale with an ID.
func tillsBroker(p *deliverytest.Process, role string) (string, deliverytest.Handler[string]) {
	body := func(id string) string { return `{"ID": "` + id + `"}` }
	switch role {
	case "nats", "core":
		send := natstest.Sender(p)
		return natstest.URL(p), func(ctx context.Context, id string) error {
			return send(ctx, natstest.Message{Subject: "sales", Body: body(id)})
		}
	case "amqp":
		send := rabbitmqtest.Sender(p)
		return rabbitmqtest.URL(p), func(ctx context.Context, id string) error {
			return send(ctx, rabbitmqtest.Message{Key: "sales", Body: body(id)})
		}
	case "kafka", "seeker":
		send := kafkatest.Sender(p)
		return kafkatest.Addr(p), func(ctx context.Context, id string) error {
			return send(ctx, kafkatest.Message{Topic: "sales", Body: body(id)})
		}
	case "announcer":
		return rabbitmqtest.URL(p), nil
	case "server", "forwarder", "batcher", "projector", "notifier":
		return kafkatest.Addr(p, "sold"), nil
	}
	db, _ := sql.Open("postgres", p.URL()) // its first statement has any error
	p.Cleanup(func() { db.Close() })
	return kafkatest.Addr(p, "sold"), func(ctx context.Context, id string) error { return run(ctx, db, "INSERT INTO outbox VALUES ($1)", id) }
}
