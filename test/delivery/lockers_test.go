package delivery

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file holds the test that a user would write for the program in lockers.

// These variables tell a case where the program and this package are.
const lockersVariable, sourceVariable = "DELIVERY_LOCKERS", "DELIVERY_SOURCE"

// buildLockers returns the variable that names the program.
func buildLockers(t testing.TB) string {
	t.Helper()
	path, err := builtLockers()
	if err != nil {
		t.Fatal(err)
	}
	return lockersVariable + "=" + path
}

// builtLockers builds the program once, into scratch.
var builtLockers = sync.OnceValues(func() (string, error) {
	if path := os.Getenv(lockersVariable); path != "" {
		return path, nil
	}
	path := filepath.Join(scratch, "lockers")
	if out, err := exec.Command("go", "build", "-o", path, "./lockers").CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return path, nil
})

const lockersSchema = `
	CREATE TABLE lockers (free int, twice int GENERATED ALWAYS AS (2 * free) STORED, id smallserial);
	CREATE TABLE bookings (id text PRIMARY KEY);
	CREATE TABLE outbox (row_version serial, id text, sent bool DEFAULT false, taken timestamptz, due timestamptz DEFAULT now());
	INSERT INTO lockers VALUES (10);
`

// A lockers is a way to run that program. Its messages are the IDs of bookings.
type lockers struct {
	client, role, flaw string
	// env is added to the environment.
	env []string
	// port is set if it is fixed.
	port int
	// before, if set, gets the address of the broker before the program starts.
	before func(address string) error
}

func (l lockers) service() deliverytest.Service[string] {
	schema := lockersSchema
	if l.role == "relay" { // it stores no booking, so only this key makes "b1" the ID of a receipt
		schema += "ALTER TABLE outbox ADD UNIQUE (id)"
	}
	return deliverytest.Service[string]{
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(schema)
			return err
		},
		Start:  l.start,
		Ignore: map[string][]string{"backs-off": {"outbox.due"}, "retention": {"outbox"}}[l.flaw],
	}
}

func (l lockers) start(p *deliverytest.Process) (deliverytest.Handler[string], error) {
	address, handle := l.broker(p)
	program := deliverytest.Program{Path: os.Getenv(lockersVariable), Open: true}
	switch l.role {
	case "relay":
		db, err := sql.Open("postgres", p.URL())
		if err != nil {
			return nil, err
		}
		p.Cleanup(func() { db.Close() })
		handle = func(ctx context.Context, id string) error {
			_, err := db.ExecContext(ctx, "INSERT INTO outbox (id) VALUES ($1)", id)
			return err
		}
	case "server":
		if program.Port = l.port; l.port == 0 {
			program.Port = p.FreePort()
		}
		handle = func(ctx context.Context, id string) error {
			return request(ctx, "POST", fmt.Sprintf("http://127.0.0.1:%d/?id=%s", program.Port, id), "", "")
		}
	}
	program.Env = append([]string{
		"CLIENT=" + l.client, "ROLE=" + l.role, "FLAW=" + l.flaw,
		"DATABASE=" + p.URL(), "BROKER=" + address, fmt.Sprint("LISTEN=127.0.0.1:", program.Port),
	}, l.env...)
	if l.before != nil {
		if err := l.before(address); err != nil {
			return nil, err
		}
	}
	return handle, p.Run(program)
}

// broker returns the address for the client, and the handler that sends a booking there.
func (l lockers) broker(p *deliverytest.Process) (string, deliverytest.Handler[string]) {
	switch l.client {
	case "amqp":
		send := rabbitmqtest.Sender(p)
		return rabbitmqtest.URL(p), func(ctx context.Context, id string) error {
			return send(ctx, rabbitmqtest.Message{Exchange: "station", Key: "booking.made", Body: id})
		}
	case "nats":
		send := natstest.Sender(p)
		return natstest.URL(p), func(ctx context.Context, id string) error {
			return send(ctx, natstest.Message{Subject: "booking.made", Headers: map[string]string{"Nats-Msg-Id": id}, Body: id})
		}
	}
	send := kafkatest.Sender(p)
	return kafkatest.Addr(p, "receipts"), func(ctx context.Context, id string) error {
		return send(ctx, kafkatest.Message{Topic: "bookings", Body: id})
	}
}

// test asks the question that suits the role of l about s.
func (l lockers) test(t *testing.T, s deliverytest.Service[string]) {
	if l.role == "relay" || l.role == "server" {
		s.Requests(t, "b1", "b2")
	} else {
		s.Messages(t, "b1", "b2")
	}
}

// program returns the case for a description of the form "CLIENT ROLE [FLAW [NAME=VALUE...]]".
func program(description, only, fails string) testCase {
	words := append(strings.Fields(description), "")
	l := lockers{client: words[0], role: words[1], flaw: words[2], env: words[min(3, len(words)-1) : len(words)-1]}
	return testCase{name: description, only: only, fails: fails, test: func(t *testing.T) { l.test(t, l.service()) }}
}
