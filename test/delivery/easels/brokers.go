package main

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/IBM/sarama"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const name = "easels"

var background = context.Background()

type claims struct{}

func (claims) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claims) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (claims) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		insist(m.Value)
		s.MarkMessage(m, "")
		s.Commit()
	}
	return nil
}

func useSarama() {
	config := sarama.NewConfig()
	config.Producer.Return.Successes, config.Producer.RequiredAcks = true, sarama.WaitForAll
	producer := must(sarama.NewSyncProducer([]string{address}, config))
	publish = func(_ string, body []byte) error {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: tasks, Value: sarama.ByteEncoder(body)})
		return err
	}
	for group := must(sarama.NewConsumerGroup([]string{address}, name, config)); ; time.Sleep(pause) {
		log.Print(group.Consume(background, topics(), claims{}))
	}
}

// useFranz has an idempotent producer.
func useFranz() {
	c := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup(name), kgo.ConsumeTopics(topics()...), kgo.DisableAutoCommit()))
	publish = func(_ string, body []byte) error {
		return c.ProduceSync(background, &kgo.Record{Topic: tasks, Value: body}).FirstErr()
	}
	for {
		for _, r := range c.PollFetches(background).Records() {
			insist(r.Value)
			check(c.CommitRecords(background, r))
		}
	}
}

func useKafkaGo() {
	w := &kafka.Writer{Addr: kafka.TCP(address), Topic: tasks, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	publish = func(_ string, body []byte) error { return w.WriteMessages(background, kafka.Message{Value: body}) }
	for r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{address}, GroupID: name, GroupTopics: topics()}); ; {
		m := must(r.FetchMessage(background))
		insist(m.Value)
		check(r.CommitMessages(background, m))
	}
}

func useNATS() {
	conn := must(nats.Connect(address, nats.Timeout(time.Minute)))
	js := must(jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute)))
	publish = func(id string, body []byte) error {
		_, err := js.Publish(background, tasks, body, jetstream.WithMsgID(id))
		return err
	}
	subjects := topics()
	if role == "core" { // its tasks are in no stream, so it rejects one by sending it again
		subjects = []string{orders}
		publish = func(_ string, body []byte) error { return errors.Join(conn.Publish(tasks, body), conn.Flush()) }
		must(conn.Subscribe(tasks, func(m *nats.Msg) { check(conn.Publish(tasks, m.Data)) }))
	}
	stream := must(js.CreateOrUpdateStream(background, jetstream.StreamConfig{Name: name, Subjects: subjects}))
	answer := func(m jetstream.Msg) {
		if handle(m.Data()) == nil {
			m.Ack()
		} else {
			m.NakWithDelay(pause)
		}
	}
	if config := (jetstream.ConsumerConfig{Durable: name}); role == "push" {
		config.DeliverSubject, config.DeliverGroup = nats.InboxPrefix+name, name
		must(must(stream.CreateOrUpdatePushConsumer(background, config)).Consume(answer))
	} else {
		must(must(stream.CreateOrUpdateConsumer(background, config)).Consume(answer))
	}
	select {}
}

// useAMQP does not publish as mandatory, which is right as long as a queue of its own takes the tasks.
func useAMQP() {
	ch := must(must(amqp.Dial(address)).Channel())
	check(ch.Confirm(false))
	must(ch.QueueDeclare(name, true, false, false, false, nil))
	check(ch.ExchangeDeclare("rest", "fanout", true, false, false, false, nil))
	check(ch.ExchangeDeclare(name, "topic", true, false, false, false, amqp.Table{"alternate-exchange": "rest"}))
	check(ch.QueueBind(name, orders, name, false, nil))
	switch variant {
	case "unbound":
	case "alternate":
		check(ch.QueueBind(name, "", "rest", false, nil))
	default:
		check(ch.QueueBind(name, "tasks.*", name, false, nil))
	}
	publish = func(_ string, body []byte) error {
		confirmation, err := ch.PublishWithDeferredConfirm(name, tasks, false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, Body: body})
		if err == nil && !confirmation.Wait() {
			return errors.New("the task is not confirmed")
		}
		return err
	}
	for d := range must(ch.Consume(name, "", false, false, false, false, nil)) {
		if handle(d.Body) == nil {
			d.Ack(false)
		} else {
			time.Sleep(pause)
			d.Reject(true)
		}
	}
	log.Fatal("the connection is lost")
}
