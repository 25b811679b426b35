package main

import (
	"bytes"
	"log"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
)

func consumeNATS() {
	options := []nats.Option{nats.Timeout(time.Minute)}
	if variant == "no-reconnect" {
		options = append(options, nats.NoReconnect())
	}
	conn := must(nats.Connect(address, options...))
	defer conn.FlushTimeout(time.Second)
	js := must(jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute)))
	config := jetstream.StreamConfig{Name: "SALES", Subjects: []string{"sales"}}
	if variant == "memory" {
		config.Storage = jetstream.MemoryStorage
	}
	stream := must(js.CreateOrUpdateStream(running, config))
	if strings.HasPrefix(variant, "drains") {
		consumeUntilDrain(conn)
		return
	}
	if variant == "timer" {
		go remind(js)
	}
	consumer := must(stream.CreateOrUpdateConsumer(running, jetstream.ConsumerConfig{Durable: "tills", MaxDeliver: 10}))
	for running.Err() == nil {
		fetched, err := consumer.Fetch(10, jetstream.FetchMaxWait(200*time.Millisecond))
		if err != nil {
			time.Sleep(200 * time.Millisecond)
			continue
		}
		var batch []jetstream.Msg
		for m := range fetched.Messages() {
			batch = append(batch, m)
		}
		handleBatch(batch)
	}
}

// consumeUntilDrain leaves its consumer to the client, which deletes that at the end.
func consumeUntilDrain(conn *nats.Conn) {
	options := []nats.SubOpt{nats.Durable("tills"), nats.ManualAck()}
	if variant == "drains-new" {
		options = append(options, nats.DeliverNew())
	}
	must(must(conn.JetStream()).QueueSubscribe("sales", "tills", func(m *nats.Msg) {
		if store(m.Data) == nil {
			m.Ack()
		}
	}, options...))
	<-running.Done()
	for conn.Drain(); !conn.IsClosed(); {
		time.Sleep(10 * time.Millisecond)
	}
}

func handleBatch(batch []jetstream.Msg) {
	if variant == "bulk" || variant == "bulk-only" {
		if err := storeAll(batch); err == nil || variant == "bulk-only" {
			for _, m := range batch {
				answer(m, err)
			}
			return
		}
	}
	for _, m := range batch {
		answer(m, store(m.Data()))
	}
}

// storeAll makes one statement, which fails if an ID is in it twice, or a body is no JSON.
func storeAll(batch []jetstream.Msg) error {
	var bodies [][]byte
	for _, m := range batch {
		bodies = append(bodies, m.Data())
	}
	if bodies == nil {
		return nil
	}
	_, err := db.ExecContext(running, `INSERT INTO sales SELECT json_array_elements($1)->>'ID' ON CONFLICT (id) DO UPDATE SET id = excluded.id`,
		"["+string(bytes.Join(bodies, []byte(",")))+"]")
	return err
}

func answer(m jetstream.Msg, err error) {
	switch {
	case err == nil, running.Err() != nil && variant == "drops-cancelled":
		m.Ack()
	case variant == "short-delays":
		m.NakWithDelay(time.Duration(must(m.Metadata()).NumDelivered-1) * 50 * time.Millisecond)
	case variant == "naks-once" && must(m.Metadata()).NumDelivered > 1: // it comes again after AckWait
	case variant == "sleeps":
		time.Sleep(1500 * time.Millisecond)
		fallthrough
	case variant == "no-pause", variant == "bulk-only", variant == "naks-once", variant == "delays-later" && must(m.Metadata()).NumDelivered < 3:
		m.Nak()
	default:
		m.NakWithDelay(time.Minute)
	}
}

func consumeQueue(conn *amqp.Connection) {
	ch := must(conn.Channel())
	args := amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 10}
	if variant != "no-pause" {
		must(ch.QueueDeclare("parked", true, false, false, false, nil))
		args["x-dead-letter-exchange"], args["x-dead-letter-routing-key"] = "", "parked"
	}
	if variant == "not-durable" {
		args = nil
	}
	must(ch.QueueDeclare("sales", variant != "not-durable", false, false, false, args))
	deliveries := must(ch.ConsumeWithContext(running, "sales", "", false, false, false, false, nil))
	for d := range deliveries {
		if store(d.Body) == nil {
			d.Ack(false)
		} else {
			d.Reject(true)
		}
	}
}

func consumeAMQP() {
	switch consumeQueue(must(amqp.Dial(address))); variant {
	case "idles":
		<-running.Done()
	case "dials-once", "dials-again":
		for running.Err() == nil {
			if conn, err := amqp.Dial(address); err == nil {
				consumeQueue(conn)
			} else if variant == "dials-once" {
				<-running.Done()
			}
		}
	}
}

type claims struct{}

func (claims) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claims) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (claims) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		for store(m.Value) != nil {
			if time.Sleep(200 * time.Millisecond); running.Err() != nil {
				return nil
			}
		}
		s.MarkMessage(m, "")
		s.Commit()
	}
	return nil
}

func consumeKafka() {
	group := must(sarama.NewConsumerGroup([]string{address}, "tills", sarama.NewConfig()))
	for running.Err() == nil {
		if log.Print(group.Consume(running, []string{"sales"}, claims{})); variant == "consumes-once" {
			<-running.Done()
		}
	}
}
