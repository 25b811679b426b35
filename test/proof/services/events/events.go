// Package events is an ordinary wrapper of a broker client.
package events

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// A Publisher announces changes to orders.
type Publisher struct{ js jetstream.JetStream }

// New returns a publisher that uses js.
func New(js jetstream.JetStream) *Publisher { return &Publisher{js} }

// OrderPaid announces that an order was paid.
func (p *Publisher) OrderPaid(ctx context.Context, id string) error {
	if _, err := p.js.Publish(ctx, "orders.paid", []byte(id)); err != nil {
		return fmt.Errorf("announcing order %s: %w", id, err)
	}
	return nil
}
