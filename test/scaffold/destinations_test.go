package scaffold_test

import (
	"crypto/rand"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestProgramsShareOutbox runs two binaries of one module on one table. Each sends to an exchange of RabbitMQ.
func TestProgramsShareOutbox(t *testing.T) {
	t.Parallel()
	url, postgres := servers.RabbitMQ(t), servers.Postgres(t)
	if url == "" {
		t.Skip("no RabbitMQ")
	}
	dir := module(t)
	generateCalled(t, filepath.Join(dir, "outbox"), "amqp", false)
	for _, name := range []string{"billing", "orders"} {
		install(t, filepath.Join(dir, name), "destinations/main.go", "PUBLISHER", "pub")
		install(t, filepath.Join(dir, "custom-"+name), "destinations/main.go", "PUBLISHER", "custom{pub}")
	}
	run(t, dir, nil, "go", "build", "-o", "bin/", "./...")
	conn, err := amqp.Dial(url)
	must(t, err)
	defer conn.Close()
	ch, err := conn.Channel()
	must(t, err)

	// A step runs a command with an exchange, which must then have received the orders in want.
	type step struct{ command, exchange, want string }
	for name, c := range map[string]struct {
		destination string
		steps       []step
	}{
		"two exchanges": {steps: []step{
			{"billing create a1", "x", ""}, {"orders relay a2", "y", "a2"}, {"billing relay", "x", "a1"},
		}},
		"one program with two exchanges": {steps: []step{
			{"orders create a1", "x", ""}, {"orders relay a2", "y", "a2"}, {"orders relay", "x", "a1"},
		}},
		"one exchange": {steps: []step{{"billing create a1", "x", ""}, {"orders relay a2", "x", "a1 a2"}}},
		"two custom publishers": {steps: []step{
			{"custom-billing stop a1", "x", ""}, {"custom-orders relay b1", "y", "b1"}, {"custom-billing relay", "x", "a1"},
		}},
		"one custom publisher keeps the order of a key": {steps: []step{
			{"custom-billing stop a1", "x", ""}, {"custom-orders relay a2", "x", ""},
			{"custom-billing relay", "x", "a1"}, {"custom-orders relay", "x", "a2"},
		}},
		"a stated destination": {destination: "events", steps: []step{
			{"custom-billing stop a1", "x", ""}, {"custom-orders relay a2", "x", "a1 a2"},
		}},
		"replicas":        {steps: []step{{"custom-orders stop a1", "x", ""}, {"custom-orders relay a2", "x", "a1 a2"}}},
		"shared wiring":   {steps: []step{{"custom-billing create a1 a2", "x", ""}, {"custom-orders relay", "x", "a1 a2"}}},
		"one only stores": {steps: []step{{"custom-billing store a1 a2", "x", ""}, {"custom-orders relay", "x", "a1 a2"}}},
	} {
		t.Run(name, func(t *testing.T) {
			db, dsn := shopDatabase(t, "postgres", postgres)
			execute(t, db, read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
			prefix := rand.Text()
			for _, s := range c.steps {
				exchange, args := prefix+s.exchange, strings.Fields(s.command)
				declareBound(t, ch, exchange)
				env := []string{"DSN=" + dsn, "AMQP_URL=" + url, "EXCHANGE=" + exchange, "DESTINATION=" + c.destination}
				run(t, dir, env, filepath.Join("bin", args[0]), args[1:]...)
				if got := takeBodies(t, ch, exchange); got != s.want {
					t.Errorf("after %s, the exchange %s has %q, want %q", s.command, s.exchange, got, s.want)
				}
			}
			expectValue(t, db, "SELECT count(*) - count(published_at) FROM outbox", "0")
		})
	}
}

// declareBound declares an exchange, and a queue of the same name that gets all its messages.
func declareBound(t *testing.T, ch *amqp.Channel, name string) {
	must(t, ch.ExchangeDeclare(name, amqp.ExchangeFanout, true, false, false, false, nil))
	_, err := ch.QueueDeclare(name, true, false, false, false, nil)
	must(t, err)
	must(t, ch.QueueBind(name, "", name, false, nil))
}

// takeBodies empties a queue, whose messages must have no header.
func takeBodies(t *testing.T, ch *amqp.Channel, queue string) string {
	var bodies []string
	for {
		d, ok, err := ch.Get(queue, true)
		must(t, err)
		if !ok {
			return strings.Join(bodies, " ")
		}
		if bodies = append(bodies, string(d.Body)); len(d.Headers) > 0 {
			t.Errorf("the message %s has the headers %v", d.Body, d.Headers)
		}
	}
}
