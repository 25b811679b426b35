package delivery

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file tests functions that publish through a concrete client.

// A connector returns a function that publishes an ID. If isCareful is set, that waits for the broker.
type connector func(p *deliverytest.Process, isCareful bool) (publish func(ctx context.Context, id string) error, err error)

func connectKafka(p *deliverytest.Process, isCareful bool) (func(context.Context, string) error, error) {
	transport := &kafka.Transport{}
	w := &kafka.Writer{Addr: kafka.TCP(kafkatest.Addr(p, "events")), Topic: "events", BatchSize: 1, Transport: transport}
	if isCareful {
		w.RequiredAcks = kafka.RequireAll
	}
	p.Cleanup(func() {
		w.Close()
		transport.CloseIdleConnections()
	})
	return func(ctx context.Context, id string) error {
		return w.WriteMessages(ctx, kafka.Message{Value: []byte(id)})
	}, nil
}

func connectRabbit(p *deliverytest.Process, isCareful bool) (func(context.Context, string) error, error) {
	conn, err := amqp.Dial(rabbitmqtest.URL(p))
	if err != nil {
		return nil, err
	}
	p.Cleanup(func() { conn.Close() })
	ch, err := conn.Channel()
	if err == nil {
		_, err = ch.QueueDeclare("events", true, false, false, false, nil)
	}
	if err == nil && isCareful {
		err = ch.Confirm(false)
	}
	return func(ctx context.Context, id string) error {
		c, err := ch.PublishWithDeferredConfirm("", "events", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(id)})
		if c != nil && !c.Wait() {
			return errors.New("not confirmed")
		}
		return err
	}, err
}

func connectNATS(p *deliverytest.Process, isCareful bool) (func(context.Context, string) error, error) {
	conn, err := nats.Connect(natstest.URL(p), nats.Timeout(time.Minute))
	if err != nil {
		return nil, err
	}
	p.Cleanup(conn.Close)
	js, err := conn.JetStream(nats.MaxWait(time.Minute))
	if err == nil {
		_, err = js.AddStream(&nats.StreamConfig{Name: "EVENTS", Subjects: []string{"events"}})
	}
	return func(ctx context.Context, id string) error {
		if !isCareful {
			return conn.Publish("events", []byte(id))
		}
		_, err := js.Publish("events", []byte(id), nats.Context(ctx))
		return err
	}, err
}

// publishing returns a service that sets a status and then announces it, which is right if it comes again after any error.
func publishing(connect connector, isCareful bool) service {
	s := newService("", nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		a, err := newApp(p)
		if err != nil {
			return nil, err
		}
		publish, err := connect(p, isCareful)
		return func(ctx context.Context, e event) error {
			if _, err := a.db.ExecContext(ctx, guardSQL, e.Account, e.Status, e.Version); err != nil {
				return err
			}
			return publish(ctx, e.ID)
		}, err
	}
	return s.Accept("copies of events", "its consumers have an inbox")
}

func clientCases() (cases []testCase) {
	for _, c := range []struct {
		name    string
		connect connector
	}{{"kafka-go", connectKafka}, {"amqp", connectRabbit}, {"nats", connectNATS}} {
		test := func(isCareful bool) func(*testing.T) { return messages(publishing(c.connect, isCareful)) }
		cases = append(cases,
			testCase{name: c.name + " in a function", test: test(true)},
			testCase{name: c.name + " in a careless function", test: test(false), fails: `if publish events does not reach \w+, the topic events never gets`})
	}
	twice := func(p *deliverytest.Process, isCareful bool) (func(context.Context, string) error, error) {
		publish, err := connectNATS(p, isCareful)
		return func(ctx context.Context, id string) error {
			return errors.Join(publish(ctx, id), publish(ctx, id+" again"))
		}, err
	}
	return append(cases, testCase{
		name: "lost publishes are no ignored errors", only: firstMessage + "^no_confirmation", test: messages(publishing(twice, false)),
		fails: `2 of 2 scenarios fail.*Accept\("no confirmation: missing publish:events"`,
	})
}
