// Package events is what is told, and to whom.
package events

import (
	"context"
	"encoding/json"

	"github.com/nats-io/nats.go/jetstream"
)

type Event struct {
	Type, Key string
	Data      []byte
}

func New(typ, key string, data any) (Event, error) {
	b, err := json.Marshal(data)
	return Event{Type: typ, Key: key, Data: b}, err
}

type Publisher interface {
	Publish(ctx context.Context, e Event) error
}

type Bus struct{ js jetstream.JetStream }

func NewBus(js jetstream.JetStream) *Bus { return &Bus{js} }

func (b *Bus) Publish(ctx context.Context, e Event) error {
	_, err := b.js.Publish(ctx, e.Type, e.Data)
	return err
}
