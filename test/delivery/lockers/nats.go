package main

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func connectNATS() (*nats.Conn, jetstream.JetStream) {
	const patience = time.Minute // the defaults of a few seconds run out on a busy machine
	conn := must(nats.Connect(address, nats.Timeout(patience)))
	js := must(jetstream.New(conn, jetstream.WithDefaultTimeout(patience)))
	config := jetstream.StreamConfig{Name: "STATION", Subjects: []string{"booking.*", "locker.*"}, Replicas: 3}
	if flaw == "transient" {
		config.Storage, config.Replicas = jetstream.MemoryStorage, 1
	}
	if flaw != "no-stream" && flaw != "core" {
		must(js.CreateOrUpdateStream(background, config))
	}
	return conn, js
}

func consumeNATS() {
	conn, js := connectNATS()
	switch flaw {
	case "core":
		must(conn.Subscribe("booking.*", func(m *nats.Msg) { handle(string(m.Data)) }))
	case "counts-own": // it also counts its own events, without an inbox
		own := jetstream.ConsumerConfig{Durable: "counter", FilterSubject: "locker.*"}
		must(must(js.CreateOrUpdateConsumer(background, "STATION", own)).Consume(func(m jetstream.Msg) {
			retry(func() error { _, err := db.Exec("UPDATE lockers SET free = free + 100"); return err })
			m.Ack()
		}))
		fallthrough
	default:
		config := jetstream.ConsumerConfig{Durable: group, FilterSubject: "booking.*"} // AckWait is 30 seconds
		if flaw == "one-delivery" {
			config.MaxDeliver = 1
		}
		must(must(js.CreateOrUpdateConsumer(background, "STATION", config)).Consume(handleNATS))
	case "push":
		must(must(conn.JetStream()).QueueSubscribe("booking.*", group, func(m *nats.Msg) {
			if book(m.Header.Get(nats.MsgIdHdr)) == nil {
				m.Ack()
			} else {
				m.NakWithDelay(time.Minute)
			}
		}, nats.ManualAck()))
	}
	select {}
}

func handleNATS(m jetstream.Msg) {
	if flaw == "early" {
		m.DoubleAck(background)
	}
	if err := book(string(m.Data())); flaw != "early" && (err == nil || flaw == "skips") {
		m.Ack()
	}
}

func publisherNATS() publisher {
	conn, js := connectNATS()
	return func(id string) error {
		if flaw == "careless" {
			return conn.Publish("locker.taken", []byte(id))
		}
		ctx, cancel := context.WithTimeout(background, 10*time.Second)
		defer cancel()
		_, err := js.Publish(ctx, "locker.taken", []byte(id), jetstream.WithMsgID(id))
		return err
	}
}
