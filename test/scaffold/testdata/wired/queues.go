package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"
)

func init() {
	buses["amqp"], buses["jetstream"], buses["nats"], buses["watermill"] = amqpBus, jetStreamBus, natsBus, watermillBus
	buses["corenats"], buses["redis"] = coreNATSBus, redisBus
}

func amqpBus(string) bus {
	conn, err := amqp.Dial(gatedURL(os.Getenv("AMQP_URL")))
	check(err)
	out, err := conn.Channel()
	check(err)
	receiver, err := amqp.Dial(os.Getenv("AMQP_URL"))
	check(err)
	ch, err := receiver.Channel()
	check(err)
	queue, err := ch.QueueDeclare("", false, true, true, false, nil)
	check(err)
	check(ch.QueueBind(queue.Name, "bound", "amq.direct", false, nil))
	deliveries, err := ch.Consume(queue.Name, "", true, false, false, false, nil)
	check(err)
	return bus{func(ctx context.Context, body string) error {
		return out.PublishWithContext(ctx, "amq.direct", destination("bound", body), true, false, amqp.Publishing{
			Body: []byte(body), ContentType: "text/plain", Priority: 3, Timestamp: stamp,
			Headers: amqp.Table{"n": int16(0), "nil": nil, "table": amqp.Table{"list": []any{binary, stamp, 1.5}}},
		})
	}, func() (_, id string) {
		d := <-deliveries
		id, d.MessageId, d.DeliveryTag, d.Acknowledger = d.MessageId, "", 0, nil
		return fmt.Sprintf("%s %T %#v", d.Body, d.Headers["n"], d), id
	}}
}

// natsStream subscribes to the subject itself, because the stream drops a repeated ID.
func natsStream(subject string) (*nats.Conn, func() (string, string)) {
	nc, err := nats.Connect(os.Getenv("NATS_URL"), nats.Timeout(time.Minute))
	check(err)
	js, err := nc.JetStream()
	check(err)
	_, err = js.AddStream(&nats.StreamConfig{Name: subject})
	check(err)
	sub, err := nc.SubscribeSync(subject)
	check(err)
	publisher, err := nats.Connect(gatedURL(os.Getenv("NATS_URL")), nats.Timeout(time.Minute), nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond))
	check(err)
	return publisher, func() (string, string) {
		m, err := sub.NextMsg(time.Minute)
		check(err)
		id := m.Header.Get(nats.MsgIdHdr)
		if subject == "corenats" { // the relay sets both
			id = m.Header.Get("outbox-id")
		}
		m.Header.Del("outbox-id")
		m.Header.Del(nats.MsgIdHdr)
		return fmt.Sprintf("%s %v %q", m.Subject, m.Header, m.Data), id
	}
}

func jetStreamBus(subject string) bus {
	nc, receive := natsStream(subject)
	js, err := jetstream.New(nc)
	check(err)
	return bus{func(ctx context.Context, body string) error {
		msg := &nats.Msg{Subject: destination(subject, body), Data: []byte(body), Header: nats.Header{"h": {"1", "2"}}}
		_, err := js.PublishMsg(ctx, msg, jetstream.WithMsgID(body), jetstream.WithExpectStream(subject), jetstream.WithRetryAttempts(2))
		return err
	}, receive}
}

func natsBus(subject string) bus {
	nc, receive := natsStream(subject)
	js, err := nc.JetStream()
	check(err)
	return bus{func(ctx context.Context, body string) error {
		_, err := js.Publish(destination(subject, body), []byte(body), nats.ExpectStream(subject), nats.Context(ctx))
		return err
	}, receive}
}

func coreNATSBus(subject string) bus {
	other, receive := natsStream(subject)
	nc, err := other.Opts.Connect() // the client of a route is built once
	check(err)
	return bus{func(ctx context.Context, body string) error {
		return nc.PublishMsg(&nats.Msg{Subject: subject, Data: []byte(body), Header: nats.Header{"h": {"1", "2"}}})
	}, receive}
}

func redisBus(stream string) bus {
	client := redis.NewClient(&redis.Options{Addr: gated("unix", os.Getenv("REDIS_SOCKET"))})
	reader, last := redis.NewClient(&redis.Options{Network: "unix", Addr: os.Getenv("REDIS_SOCKET")}), "0"
	return bus{func(ctx context.Context, body string) error {
		values := []any{"body", &body, "bytes", binary, "float", float32(0.1), "time", stamp, "pointer", &stamp, "bool", true, "wait", time.Second, "nil", nil}
		return client.XAdd(ctx, &redis.XAddArgs{Stream: stream, MaxLen: 9, Values: values}).Err()
	}, func() (string, string) {
		streams, err := reader.XRead(context.Background(), &redis.XReadArgs{Streams: []string{stream, last}, Count: 1}).Result()
		check(err)
		last = streams[0].Messages[0].ID
		fields := streams[0].Messages[0].Values
		id, _ := fields["outbox-id"].(string)
		delete(fields, "outbox-id")
		return fmt.Sprintf("%q", fields), id
	}}
}

func watermillBus(topic string) bus {
	channel := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	client := withFaults(channel)
	// The printed line goes here.
	messages, err := channel.Subscribe(context.Background(), topic)
	check(err)
	received := make(chan *message.Message, 100)
	go func() {
		for m := range messages {
			received <- m
			m.Ack()
		}
	}()
	return bus{func(ctx context.Context, body string) error {
		msg := message.NewMessage("id-1", []byte(body))
		msg.Metadata.Set("h", "v")
		return client.Publish(topic, msg)
	}, func() (string, string) {
		m := <-received
		return fmt.Sprintf("%v %q", m.Metadata, m.Payload), m.UUID
	}}
}

// withFaults is set by a file that is added after wiring, which declines a publisher that it sees to be in memory.
var withFaults func(*gochannel.GoChannel) message.Publisher
