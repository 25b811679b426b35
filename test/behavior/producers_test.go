package behavior

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/servers"
)

// The deferred constraint makes a repeated order fail at the commit.
const producerSchema = `
CREATE TABLE orders (id text UNIQUE DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE outbox (id serial, topic text, data bytea CHECK (data <> 'refused'))`

// A producerFault is a sequence of orders and the conditions under which they are placed.
type producerFault struct {
	name, orders string
	// outage makes the broker unavailable until all orders are placed.
	outage bool
}

// TestProducerFixes checks that fixed services store and send what they did before, that
// they send exactly one message per stored order under every fault, and that the
// originals do not.
func TestProducerFixes(t *testing.T) {
	postgres := servers.Postgres(t)
	s := buildSuite(t, "producers")
	s.checkFix(t, "remotejob", declined)
	s.checkFix(t, "otherbus", declined)

	healthy := producerFault{name: "no fault", orders: "a b"}
	outage := producerFault{name: "broker outage", orders: "a b", outage: true}
	duplicate := producerFault{name: "duplicate fails to commit", orders: "a a b"}
	refused := producerFault{name: "event row refused", orders: "a refused b"}
	const published, enqueued = "shop.placed v1 a, shop.placed v1 b", "placed a, placed b"
	for _, test := range []struct {
		service  string
		fix      applicability
		messages string
		exposure producerFault
	}{
		{"aftercommit", unsafe, published, outage},
		{"insidetx", unsafe, published, duplicate},
		{"literal", unsafe, published, outage},
		{"ambient", unsafe, published, outage},
		{"joined", unsafe, published, outage},
		{"dualwrite", unsafe, published, outage},
		{"helper", unsafe, published, outage},
		{"rowafter", unsafe, published, refused},
		{"rowpool", safe, published, duplicate},
		{"job", unsafe, enqueued, refused},
	} {
		t.Run(test.service, func(t *testing.T) {
			s.checkFix(t, test.service, test.fix)
			want := produced{orders: "a b", messages: test.messages}
			run := func(version, program string, fault producerFault, correct bool) {
				t.Run(version+"/"+fault.name, func(t *testing.T) {
					if got := produce(t, postgres, program, test.service, fault); (got == want) != correct {
						t.Errorf("got %+v; should equal %+v: %v", got, want, correct)
					}
				})
			}
			run("before", s.before, healthy, true)
			run("before", s.before, test.exposure, false)
			for _, fault := range []producerFault{healthy, outage, duplicate, refused} {
				run("after", s.after, fault, true)
			}
		})
	}
}

// TestPublishWithoutOptions stores a variadic publish in an outbox that has no place for options.
func TestPublishWithoutOptions(t *testing.T) {
	postgres, s := servers.Postgres(t), buildSuite(t, "options")
	s.checkFix(t, "orders", unsafe)
	const sent = "shop.placed  a, shop.placed  b"
	for _, test := range []struct {
		name, program, want string
		outage              bool
	}{
		{"no fault/before", s.before, sent, false},
		{"no fault/after", s.after, sent, false},
		{"outage/before", s.before, "", true},
		{"outage/after", s.after, sent, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := produce(t, postgres, test.program, "orders", producerFault{orders: "a a b", outage: test.outage})
			if want := (produced{"a b", test.want}); got != want {
				t.Errorf("got %+v, want %+v", got, want)
			}
		})
	}
}

// produced lists the stored orders and the sent messages or jobs, in order.
type produced struct{ orders, messages string }

// produce runs a service until it has placed its orders and the outbox is empty.
func produce(t *testing.T, postgres, program, service string, fault producerFault) produced {
	db, url := newSchema(t, postgres, producerSchema)
	if service == "job" {
		createJobTable(t, db)
	}
	js, natsURL := startJetStream(t)
	config := jetstream.StreamConfig{Name: "shop", Subjects: []string{"shop.>"}, Storage: jetstream.MemoryStorage}
	if !fault.outage {
		_, err := js.CreateStream(t.Context(), config)
		check(t, err)
	}
	log := startService(t, program, service, "DATABASE="+url, "QUEUE_DATABASE="+url, "NATS="+natsURL, "ORDERS="+fault.orders)
	eventually(t, "orders placed", true, func() bool { return strings.Contains(readFile(t, log), "done") })
	stream, err := js.CreateStream(t.Context(), config)
	check(t, err)
	eventually(t, "outbox rows", "0", func() string { return queryValue(t, db, "SELECT count(*) FROM outbox") })

	orders := queryValue(t, db, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders")
	if service == "job" {
		return produced{orders, queryValue(t, db, "SELECT string_agg(kind || ' ' || (args->>'ID'), ', ' ORDER BY id) FROM river_job")}
	}
	info, err := stream.Info(t.Context())
	check(t, err)
	var messages []string
	for i := range info.State.Msgs {
		m, err := stream.GetMsg(t.Context(), i+1)
		check(t, err)
		messages = append(messages, fmt.Sprintf("%s %s %s", m.Subject, m.Header.Get("Schema"), m.Data))
	}
	return produced{orders, strings.Join(messages, ", ")}
}

func createJobTable(t *testing.T, db *sql.DB) {
	riverBroker(t, "", db)
	_, err := db.Exec("ALTER TABLE river_job ADD CHECK (args->>'ID' <> 'refused')")
	check(t, err)
}
