package outbox

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// NATS publishes to JetStream. Core NATS is not enough: it confirms nothing.
type NATS struct {
	js jetstream.JetStream
	// Subject returns the subject of a message that has no Topic.
	Subject func(Message) string
}

// NewNATS returns a publisher whose default subject is outbox.event.<AggregateType>.
// Connect with nats.MaxReconnects(-1) and nats.IgnoreAuthErrorAbort(), or a long outage or a
// refused login closes the connection for good.
func NewNATS(js jetstream.JetStream) *NATS {
	return &NATS{js: js, Subject: func(m Message) string { return "outbox.event." + m.AggregateType }}
}

// Publish returns nil after a stream has stored the message. The stream drops a
// repeated message within its duplicate window.
func (p *NATS) Publish(ctx context.Context, m Message) error {
	msg := nats.NewMsg(m.Topic)
	msg.Data = m.Payload
	for _, h := range m.Headers {
		msg.Header.Add(h.Key, string(h.Value))
	}
	setDefault := func(key, value string) {
		if _, ok := msg.Header[key]; !ok {
			msg.Header.Set(key, value)
		}
	}
	setDefault(jetstream.MsgIDHeader, m.ID)
	msg.Header.Set("outbox-id", m.ID)
	if m.Topic == "" {
		msg.Subject = p.Subject(m)
		setDefault("aggregateid", m.AggregateID)
		setDefault("type", m.Type)
	}
	// Past its default max_control_line the server hangs up, and the client does not reconnect.
	if len(msg.Subject) > 4000 {
		return refusal(fmt.Errorf("a subject of %d bytes is too long", len(msg.Subject)))
	}
	// The relay retries. Retrying here would keep a worker from other keys.
	_, err := p.js.PublishMsg(ctx, msg, jetstream.WithRetryAttempts(0))
	return err
}
