package delivery

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
	"github.com/deliverylint/deliverylint/deliverytest/smtptest"
)

// This file tests that one table of flaws gives the same verdicts on each broker, with the service in parcels.

// A parcelsBroker describes the tests of the service on one broker.
type parcelsBroker struct {
	// name is the folder of the broker's command.
	name string
	// test returns the test of a variant of that command.
	test func(variant string) func(*testing.T)
	// own holds the flaws that are typical of the broker, and their right twins.
	own []parcelsVariant
	// start starts a server that the cases share, and returns the variable that names it. It may be nil.
	start func(*testing.T) string
}

// A parcelsVariant is a variant of the service. The fields only and fails are those of its [testCase].
type parcelsVariant struct{ name, only, fails string }

// commonVariants have these verdicts on each broker. Each flaw follows its right twin.
var commonVariants = []parcelsVariant{
	{name: "right"},
	{"no-inbox", "^message_1$/^duplicate$", `parcels.scans[^:]*: got 2, want 1`},
	{"swallows-errors", "^message_1$/^failure_at_COMMIT", `parcels.scans[^:]*: got 0, want 1`},
	{"acknowledges-early", "^message_1$/^crash_at_COMMIT", `parcels.scans[^:]*: got 0, want 1.*explain earlyack`},
	{"publishes-once", "^message_1$/^crash_at_publish", `notices never gets`},
	{name: "guard"},
	{"no-guard", "", `parcels.place[^:]*: got "depot", want "van"`},
}

func parcelsBrokers() []parcelsBroker {
	return []parcelsBroker{
		parcelsOnKafka,
		parcelsOnRabbitMQ,
		parcelsOnNATS,
		parcelsOnAsynq,
		parcelsOnStreams,
		parcelsOnSQS,
	}
}

var parcelsOnKafka = parcelsBroker{name: "kafka", test: func(variant string) func(*testing.T) {
	address := func(p *deliverytest.Process) string { return kafkatest.Addr(p, "scans", "notices") }
	message := func(body string) kafkatest.Message { return kafkatest.Message{Topic: "scans", Key: "p1", Body: body} }
	return testParcels(variant, parcelsService("kafka", variant, address, kafkatest.Sender), message)
}}

var parcelsOnRabbitMQ = parcelsBroker{name: "amqp", start: rabbit, test: func(variant string) func(*testing.T) {
	message := func(body string) rabbitmqtest.Message { return rabbitmqtest.Message{Key: "scans", Body: body} }
	return testParcels(variant, parcelsService("amqp", variant, rabbitmqtest.URL, rabbitmqtest.Sender), message)
}}

var parcelsOnNATS = parcelsBroker{
	name: "nats",
	test: func(variant string) func(*testing.T) {
		address := func(p *deliverytest.Process) string {
			if variant == "mails" {
				smtptest.Addr(p)
			}
			return natstest.URL(p)
		}
		message := func(body string) natstest.Message { return natstest.Message{Subject: "scans", Body: body} }
		return testParcels(variant, parcelsService("nats", variant, address, natstest.Sender), message)
	},
	own: []parcelsVariant{{"mails", unlessLong("^message_1$/^(duplicate$|late_answer_at_publish)"), ""}},
}

func (b parcelsBroker) cases() (cases []testCase) {
	for _, variants := range [][]parcelsVariant{commonVariants, b.own} {
		for _, v := range variants {
			cases = append(cases, testCase{name: b.name + " " + v.name, only: v.only, fails: v.fails, test: b.test(v.name)})
		}
	}
	return cases
}

func parcelsCases() (cases []testCase) {
	for _, b := range parcelsBrokers() {
		cases = append(cases, b.cases()...)
	}
	return cases
}

// moduleVariable holds the folder of this module. A case runs in another folder, and builds its program from this one.
const moduleVariable = "DELIVERY_MODULE"

func TestParcels(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	for _, b := range parcelsBrokers() {
		t.Run(b.name, func(t *testing.T) {
			t.Parallel()
			env := []string{postgres, moduleSetting(t)}
			if b.start != nil {
				env = append(env, b.start(t))
			}
			runCases(t, b.cases(), isLong, env...)
		})
	}
}

func moduleSetting(t testing.TB) string {
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	return moduleVariable + "=" + dir
}

// parcelsService returns the service for a variant of the command in the given folder.
func parcelsService[M any](folder, variant string, address func(*deliverytest.Process) string, sender func(*deliverytest.Process) deliverytest.Handler[M]) deliverytest.Service[M] {
	return deliverytest.Service[M]{
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(`CREATE TABLE inbox (id text PRIMARY KEY);
				CREATE TABLE parcels (id text PRIMARY KEY, place text, number int, scans int);
				INSERT INTO parcels VALUES ('p1', 'shop', 0, 0)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[M], error) {
			path := filepath.Join(os.Getenv(moduleVariable), "parcels", folder)
			return sender(p), p.Run(deliverytest.Program{Path: path, Args: []string{variant, address(p), p.URL()}})
		},
	}
}

// testParcels returns a test that sends two scans of one parcel to s. message makes the message for the body of a scan.
func testParcels[M any](variant string, s deliverytest.Service[M], message func(body string) M) func(*testing.T) {
	const scan = `{"id": "s%d", "parcel": "p1", "number": %[1]d, "place": %q}`
	return func(t *testing.T) {
		first, second := message(fmt.Sprintf(scan, 1, "depot")), message(fmt.Sprintf(scan, 2, "van"))
		switch variant {
		case "guard", "no-guard":
			s.AnyOrder(t, first, second)
		case "mails":
			s.Accept("copies of smtp", "the service sends its notice for each delivery").Messages(t, first, second)
		default:
			s.Accept("copies of notices", "they have the same ID").Messages(t, first, second)
		}
	}
}
