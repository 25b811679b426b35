package proof_test

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
	"github.com/deliverylint/deliverylint/deliverytest/mysqltest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file holds the test that a user of deliverytest would write for these programs.

// A subject is a service as the library runs it. It is passed to a child process as JSON.
type subject struct {
	// Commands holds the program and the argument of the service, and then those of its relay, if that runs apart.
	Commands [][2]string
	// Schema holds the SQL of its tables and their rows. Jobs adds the tables of River.
	Schema []string
	Jobs   bool
	// MySQL selects that database. With CountsMatchedRows, it reports the rows that a statement matches, rather than changes.
	MySQL, CountsMatchedRows bool
	// Broker is where it consumes or publishes. The zero value is none.
	Broker source
	// Questions names the methods of deliverytest.Service to call. For Requests, the messages do not go through the broker.
	Questions []string
	Messages  []string
	// Around, if set, is sent before and after each of them. It need not change anything.
	Around string
	// Attempts is the length of an outage, or 0 for the default.
	Attempts int
	// Accepted maps the failures that are intended to their reasons.
	Accepted map[string]string
}

// queue is the name of the AMQP queue and of the Kafka topic from which the services read.
const queue = "parcels"

// ask asks each question about s.
func (s subject) ask(t *testing.T) {
	service := deliverytest.Service[string]{Setup: s.setup, Start: s.start, Attempts: s.Attempts}
	if s.MySQL {
		service.Database = mysqltest.Database
	}
	for what, reason := range s.Accepted {
		service = service.Accept(what, reason)
	}
	methods := map[string]func(*testing.T, ...string){"Messages": service.Messages, "Requests": service.Requests, "Late": service.Late}
	for _, question := range s.Questions {
		methods[question](t, s.Messages...)
	}
}

func (s subject) setup(db *sql.DB, url string) error {
	for _, text := range s.Schema {
		if _, err := db.Exec(text); err != nil {
			return err
		}
	}
	if s.Jobs {
		return migrateJobs(url)
	}
	return nil
}

func (s subject) start(p *deliverytest.Process) (deliverytest.Handler[string], error) {
	env, handle, err := s.attach(p)
	if err != nil {
		return nil, err
	}
	url := p.URL()
	if s.CountsMatchedRows {
		url += "&clientFoundRows=true"
	}
	env = append(env, "DATABASE_URL="+url)
	if send := handle; s.Around != "" {
		handle = func(ctx context.Context, body string) error {
			return errors.Join(send(ctx, s.Around), send(ctx, body), send(ctx, s.Around))
		}
	}
	for i, command := range s.Commands {
		program := deliverytest.Program{Path: command[0], Args: command[1:], Env: env, Open: true}
		if i == 0 && s.Questions[0] == "Requests" {
			program.Port = p.FreePort()
			address := fmt.Sprint("127.0.0.1:", program.Port)
			program.Env = append([]string{"LISTEN=" + address}, env...)
			handle = func(ctx context.Context, order string) error { return request(ctx, address, order) }
		}
		if err := p.Run(program); err != nil {
			return nil, err
		}
	}
	return handle, nil
}

// attach returns the variables that lead to the broker of s, and the handler that sends a message there.
func (s subject) attach(p *deliverytest.Process) ([]string, deliverytest.Handler[string], error) {
	switch s.Broker {
	case jetStream:
		send, url := natstest.Sender(p), natstest.URL(p)
		return []string{"NATS_URL=" + url}, func(ctx context.Context, body string) error {
			return send(ctx, natstest.Message{Subject: "told.all", Body: body})
		}, declareStream(url)
	case rabbitMQ:
		send := rabbitmqtest.Sender(p)
		return []string{"AMQP_URL=" + rabbitmqtest.URL(p), "AMQP_QUEUE=" + queue}, func(ctx context.Context, body string) error {
			return send(ctx, rabbitmqtest.Message{Key: queue, Body: body})
		}, nil
	case kafka:
		send := kafkatest.Sender(p)
		return []string{"KAFKA_BROKER=" + kafkatest.Addr(p, queue, deadLetterTopic, paidTopic)}, func(ctx context.Context, body string) error {
			return send(ctx, kafkatest.Message{Topic: queue, Body: body})
		}, nil
	}
	return nil, nil, nil
}

// declareStream creates the stream and the consumer that the services expect, unless an earlier process has had them.
func declareStream(url string) error {
	conn, err := nats.Connect(url, nats.Timeout(patience))
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if _, err := js.Stream(ctx, "EVENTS"); !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}
	stream, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "EVENTS", Subjects: subjects})
	if err != nil {
		return err
	}
	_, err = stream.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "service", FilterSubject: "told.>"})
	return err
}

// request is the client of consume.Requests.
func request(ctx context.Context, address, line string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := fmt.Fprintln(conn, line); err != nil {
		return err
	}
	if answer, err := bufio.NewReader(conn).ReadString('\n'); answer != "done\n" {
		return errors.Join(errors.New("the request has failed"), err)
	}
	return nil
}
