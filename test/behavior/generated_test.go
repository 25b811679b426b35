package behavior

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestGeneratedOutbox runs services for which -fix generates the outbox, its migration and its relay.
func TestGeneratedOutbox(t *testing.T) {
	postgres, rabbitMQ := servers.Postgres(t), rabbitMQBroker(t)
	s := buildSuite(t, "generated")
	// A repeated order must fail at the commit. No fix begins a transaction if it sees such a constraint.
	ddl := strings.Replace(readMigrations(t, s.dir), "orders (id text UNIQUE", "orders (id text UNIQUE DEFERRABLE INITIALLY DEFERRED", 1)
	const refuseB = "ALTER TABLE outbox ADD CHECK (payload <> 'b');"
	type scenario struct{ name, program, outage, constraint, orders, messages, statuses string }
	// afterCommit returns the scenarios of a service that publishes after its commit, given the statuses that it logs.
	afterCommit := func(normal, inOutage string) []scenario {
		return []scenario{
			{"no fault/before", s.before, "", "", "a b c", "a b c", normal},
			{"no fault/after", s.after, "", "", "a b c", "a b c", normal},
			{"outage/before", s.before, "yes", "", "a b c", "c", inOutage},
			{"outage/after", s.after, "yes", "", "a b c", "a b c", normal},
		}
	}
	if !strings.Contains(s.fullDiff, "db *sql.DB, _ *amqp.Channel, queue") {
		t.Error("the parameter that deferred.Place no longer uses has kept its name")
	}
	for service, scenarios := range map[string][]scenario{
		"channel": afterCommit("", ""),
		"carried": afterCommit("", ""),
		"spawned": afterCommit("", ""),
		"request": afterCommit("201 409 201", "502 409 502"),
		"deferred": append(afterCommit("true false true", "false false false"),
			scenario{"refused row/after", s.after, "", refuseB, "a c", "a c", "true false false"}),
		"blamed": {
			{"no fault/before", s.before, "", "", "a b c", "a a b c", "201 400 201"},
			{"no fault/after", s.after, "", "", "a b c", "a b c", "201 400 201"},
			{"outage/before", s.before, "yes", "", "c", "c", "400 400 400"},
			{"outage/after", s.after, "yes", "", "a b c", "a b c", "201 400 201"},
			{"refused row/after", s.after, "", refuseB, "a c", "a c", "201 400 400"},
		},
	} {
		s.checkFix(t, service, unsafe)
		for _, test := range scenarios {
			t.Run(service+"/"+test.name, func(t *testing.T) {
				db, url := newSchema(t, postgres, ddl+test.constraint)
				name := uniqueName()
				address := rabbitMQ(t, name, db).address
				place := func(orders, outage string) (output string) {
					log := startService(t, test.program, service, "DATABASE="+url, "BROKER="+address, "QUEUE="+name, "ORDERS="+orders, "OUTAGE="+outage)
					eventually(t, "orders placed", true, func() bool { return strings.Contains(readFile(t, log), "done") })
					return readFile(t, log)
				}
				output := place("a a b", test.outage) // the second order fails at its commit
				if got := statusesIn(output); got != test.statuses {
					t.Errorf("answered with %s, want %s", got, test.statuses)
				}
				place("c", "")
				eventually(t, "unsent rows", "0", func() string { return queryValue(t, db, "SELECT count(*) - count(published_at) FROM outbox") })
				eventually(t, "messages", test.messages, collect(t, address, name))
				if got := queryValue(t, db, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders"); got != test.orders {
					t.Errorf("stored orders: %s", got)
				}
			})
		}
	}
}

// statusesIn returns the statuses that a service has logged.
func statusesIn(log string) string {
	var statuses []string
	for line := range strings.Lines(log) {
		if _, status, ok := strings.Cut(line, " status "); ok {
			statuses = append(statuses, strings.TrimSpace(status))
		}
	}
	return strings.Join(statuses, " ")
}

// readMigrations returns the statements of all migrations of the module in dir.
func readMigrations(t *testing.T, dir string) (ddl string) {
	files, err := filepath.Glob(filepath.Join(dir, "migrations", "*.up.sql"))
	check(t, err)
	for _, file := range files {
		ddl += readFile(t, file)
	}
	return ddl
}

// collect returns a function that returns the sorted bodies that have reached a RabbitMQ queue so far.
func collect(t *testing.T, address, queue string) func() string {
	conn, err := amqp.Dial(address)
	check(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	ch, err := conn.Channel()
	check(t, err)
	var bodies []string
	return func() string {
		for {
			m, ok, err := ch.Get(queue, true)
			if check(t, err); !ok {
				slices.Sort(bodies)
				return strings.Join(bodies, " ")
			}
			bodies = append(bodies, string(m.Body))
		}
	}
}
