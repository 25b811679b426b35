package delivery

import (
	"context"
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file tests StopAt with the program in easels, which never comes to rest once it gets a task of its own.

const easelsVariable = "DELIVERY_EASELS"

func TestFlows(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	path := filepath.Join(t.TempDir(), "easels")
	if out, err := exec.Command("go", "build", "-o", path, "./easels").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cases := flowCases()
	if !isLong {
		cases = named(t, cases,
			"easels franz stores-first", "easels pull stores-first", "easels amqp stores-first",
			"easels franz without StopAt", "easels pull without StopAt", "easels amqp without StopAt",
			"easels sarama one-topic", "easels franz one-topic", "easels kafka-go one-topic",
			"easels pull one-topic", "easels push one-topic", "easels core crash", "easels amqp one-topic",
			"easels amqp unbound", "StopAt unmatched", "StopAt invalid", "StopAt no topic", "StopAt of a fake")
	}
	runCases(t, cases, isLong, postgres, rabbit(t), easelsVariable+"="+path)
}

func flowCases() (cases []testCase) {
	const (
		crash, late = firstMessage + "^crash_at_publish", firstMessage + "^late_answer_at_publish"
		noQueue     = firstMessage + "^no_queue"
	)
	add := func(name, only, fails string, s deliverytest.Service[string]) {
		cases = append(cases, testCase{name: name, only: only, fails: fails, test: func(t *testing.T) { s.Messages(t, "o1") }})
	}
	// withCopies is for a test of all faults. Only JetStream drops the copy of a task that follows a crash.
	withCopies := func(s deliverytest.Service[string], role string) deliverytest.Service[string] {
		switch role {
		case "pull", "push":
			return s
		case "core":
			s = s.Accept("no confirmation: missing publish:tasks.paint", "core NATS has none")
		}
		return s.Accept("copies of "+easelsTopic(role), "a painter knows its tasks")
	}
	for _, role := range []string{"sarama", "franz", "kafka-go", "pull", "push", "core", "amqp"} {
		name, topic := "easels "+role, easelsTopic(role)
		add(name+" right", "", "", withCopies(easels(role, "right"), role))
		add(name+" stores-first", crash, "the topic "+topic+" never gets", easels(role, "stores-first"))

		// The orders of the test still arrive, and a publish that comes again is dropped where it is without StopAt.
		switch s := easels(role, "one-topic"); role {
		case "core": // its orders need a stream, and its publish has no answer
			add(name+" crash", firstMessage+"^crash_at_INSERT", "", withCopies(easels(role, "right"), role))
		case "franz":
			add(name+" one-topic", late, "", s)
		default:
			add(name+" one-topic", late, "", withCopies(s, role))
		}

		s := easels(role, "right")
		s.StopAt, s.Timeout = nil, 12*time.Second
		add(name+" without StopAt", "", `(does not|keeps repeating).*add to the Service: StopAt: \[\]string\{"publish:`+topic+`"\}`, s)
	}
	add("easels amqp unbound", noQueue, "the topic easels:tasks.paint never gets", easels("amqp", "unbound"))
	add("easels amqp alternate", "", "", withCopies(easels("amqp", "alternate"), "amqp"))

	for _, c := range [][3]string{
		{"unmatched", "publish:task", `"publish:task" in StopAt matches no publish. It could stop "publish:tasks.paint"`},
		{"invalid", "publish:[", `the pattern "publish:\[" is not valid`},
		{"no topic", "tasks.*", `"tasks.\*" in StopAt must name a topic, as in "publish:tasks.\*"`},
	} {
		s := easels("pull", "right")
		s.StopAt = append(s.StopAt, c[1])
		add("StopAt "+c[0], "", c[2], s)
	}
	add("StopAt of a fake", "", "matches no publish. Nothing is published to a broker", deliverytest.Service[string]{
		StopAt: []string{"publish:tasks"},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			return func(_ context.Context, id string) error { return p.Publish("tasks", id) }, nil
		},
	})
	return cases
}

// easelsTopic returns the name that the tasks of a role have in a result.
func easelsTopic(role string) string {
	if role == "amqp" {
		return "easels:tasks.paint"
	}
	return "tasks.paint"
}

// easels returns a service that stops at its tasks.
func easels(role, variant string) deliverytest.Service[string] {
	orders := "orders"
	if variant == "one-topic" {
		orders = "tasks.paint"
	}
	return deliverytest.Service[string]{
		StopAt: []string{"publish:" + strings.Replace(easelsTopic(role), "paint", "*", 1)},
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(`CREATE TABLE orders (id text PRIMARY KEY)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			address, send := easelsBroker(p, role, orders)
			handle := func(ctx context.Context, id string) error { return send(ctx, `{"Order": "`+id+`"}`) }
			return handle, p.Run(deliverytest.Program{Path: os.Getenv(easelsVariable), Args: []string{role, variant, address, p.URL()}, Open: true})
		},
	}
}

// easelsBroker returns the address for a role, and the handler that sends a body to a topic.
func easelsBroker(p *deliverytest.Process, role, topic string) (string, deliverytest.Handler[string]) {
	switch role {
	case "pull", "push", "core":
		send := natstest.Sender(p)
		return natstest.URL(p), func(ctx context.Context, body string) error {
			return send(ctx, natstest.Message{Subject: topic, Body: body})
		}
	case "amqp":
		send := rabbitmqtest.Sender(p)
		return rabbitmqtest.URL(p), func(ctx context.Context, body string) error {
			return send(ctx, rabbitmqtest.Message{Exchange: "easels", Key: topic, Body: body})
		}
	}
	send := kafkatest.Sender(p)
	return kafkatest.Addr(p, "tasks.paint"), func(ctx context.Context, body string) error {
		return send(ctx, kafkatest.Message{Topic: topic, Body: body})
	}
}
