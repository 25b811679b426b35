package modes

import (
	"context"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	stan "github.com/nats-io/stan.go"
)

func Declare(js nats.JetStreamContext) {
	js.AddConsumer("S", &nats.ConsumerConfig{Durable: "zero"}) // earlyack: auto-ack
	js.AddConsumer("S", &nats.ConsumerConfig{Durable: "explicit", AckPolicy: nats.AckExplicitPolicy})
}

func BindZero(js nats.JetStreamContext) {
	js.Subscribe("a", func(m *nats.Msg) {
		if err := save(m.Data); err != nil {
			m.Nak()
			return
		}
		m.Ack()
	}, nats.Bind("S", "zero"), nats.ManualAck())
}

func BindExplicit(js nats.JetStreamContext) {
	js.Subscribe("a", func(m *nats.Msg) {
		if err := save(m.Data); err != nil {
			m.Nak()
			return
		}
		m.Ack() // earlyack: ack-after-effects
	}, nats.Durable("explicit"), nats.ManualAck())
}

func BindAny(js nats.JetStreamContext, name string) {
	js.Subscribe("a", func(m *nats.Msg) {
		if err := save(m.Data); err != nil {
			m.Nak()
			return
		}
		m.Ack() // earlyack: ack-mode-unresolved
	}, nats.Bind("S", name), nats.ManualAck())
}

func Ordered(js nats.JetStreamContext) {
	sub, _ := js.SubscribeSync("a", nats.OrderedConsumer())
	for {
		m, err := sub.NextMsg(1e9)
		if err != nil {
			return
		}
		if err := save(m.Data); err != nil { // earlyack: on-failure
			m.Nak()
			continue
		}
		m.Ack()
	}
}

func PushWithoutAcks(ctx context.Context, js jetstream.JetStream) {
	c, _ := js.CreatePushConsumer(ctx, "S", jetstream.ConsumerConfig{Durable: "push", AckPolicy: jetstream.AckNonePolicy})
	c.Consume(func(m jetstream.Msg) { // earlyack: auto-ack
		if err := save(m.Data()); err != nil {
			m.Nak()
			return
		}
		m.Ack()
	})
}

func LookUp(ctx context.Context, js jetstream.JetStream) {
	c, _ := js.PushConsumer(ctx, "S", "push")
	c.Consume(func(m jetstream.Msg) { // earlyack: auto-ack
		if err := save(m.Data()); err != nil {
			m.Nak()
			return
		}
		m.Ack()
	})
}

func AnyPolicy(ctx context.Context, s jetstream.Stream, policy jetstream.AckPolicy) {
	c, _ := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "any", AckPolicy: policy})
	c.Consume(func(m jetstream.Msg) {
		if err := save(m.Data()); err != nil {
			m.Nak()
			return
		}
		m.Ack() // earlyack: ack-mode-unresolved
	})
}

func Streaming(c stan.Conn) {
	c.Subscribe("a", func(m *stan.Msg) {
		if err := save(m.Data); err != nil {
			return
		}
		m.Ack() // earlyack: at-most-once
	}, stan.SetManualAckMode())
	c.Subscribe("b", func(m *stan.Msg) {
		if err := save(m.Data); err != nil {
			return
		}
		m.Ack() // earlyack: ack-after-effects
	}, stan.SetManualAckMode(), stan.DurableName("d"))
}
