package options

import (
	"github.com/nats-io/nats.go"
	amqp "github.com/rabbitmq/amqp091-go"
)

// OptionalAckNone leaves the mode to its caller.
func OptionalAckNone(js nats.JetStreamContext, lossy bool) {
	opts := []nats.SubOpt{nats.ManualAck()}
	if lossy {
		opts = append(opts, nats.AckNone())
	}
	_, _ = js.Subscribe("permits", func(m *nats.Msg) {
		if save(m.Data) == nil {
			_ = m.Ack()
		}
	}, opts...)
}

// Collector keeps deliveries unacknowledged until it flushes them.
type Collector struct{ pending []amqp.Delivery }

func (c *Collector) Run(deliveries <-chan amqp.Delivery) {
	for d := range deliveries {
		if c.pending = append(c.pending, d); len(c.pending) == 100 {
			flush(c.pending)
			c.pending = nil
		}
	}
}

func flush(batch []amqp.Delivery) {
	for _, d := range batch {
		if len(d.Body) == 0 || save(d.Body) == nil {
			_ = d.Ack(false)
		}
	}
}

// ReadOnly is acknowledged before its goroutine ends, but that changes nothing.
func ReadOnly(js nats.JetStreamContext) {
	_, _ = js.Subscribe("permits", func(m *nats.Msg) {
		go func() {
			var id int
			_ = db.QueryRow("SELECT id FROM permits WHERE body = $1", m.Data).Scan(&id)
		}()
	})
}
