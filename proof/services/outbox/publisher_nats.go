package outbox

import (
	"context"
	"errors"
	"time"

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
// Connect with nats.MaxReconnects(-1), or a long outage closes the connection for good.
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
	if m.Topic == "" {
		msg.Subject = p.Subject(m)
		setDefault("aggregateid", m.AggregateID)
		setDefault("type", m.Type)
	}
	// The relay retries. Retrying here would keep a worker from other keys.
	_, err := p.js.PublishMsg(ctx, msg, jetstream.WithRetryAttempts(0))
	if err != nil && p.isRefusal(ctx, msg.Subject, err) {
		return refusal(err)
	}
	return err
}

// isRefusal reports whether err was caused by the message and not by an outage.
func (p *NATS) isRefusal(ctx context.Context, subject string, err error) bool {
	var apiErr *jetstream.APIError
	switch {
	case errors.Is(err, jetstream.ErrNoStreamResponse):
		// A stream that is electing a leader does not respond either.
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, err := p.js.StreamNameBySubject(ctx, subject)
		return errors.Is(err, jetstream.ErrStreamNotFound)
	case errors.As(err, &apiErr):
		const messageTooLarge, headerTooLarge = 10054, 10097
		return apiErr.ErrorCode == messageTooLarge || apiErr.ErrorCode == headerTooLarge
	}
	return errors.Is(err, nats.ErrMaxPayload) || errors.Is(err, nats.ErrBadSubject) || errors.Is(err, nats.ErrBadHeaderMsg)
}
