// Package withgorm has the examples for GORM.
package withgorm

import (
	"context"

	"github.com/nats-io/nats.go/jetstream"
	"gorm.io/gorm"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type credited struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	Cents   int    `json:"cents"`
}

type statusChanged struct {
	Order   string `json:"order"`
	Status  string `json:"status"`
	Version int    `json:"version"`
}

// A Shop has one operation for each kind of repair.
type Shop struct {
	db *gorm.DB
	js jetstream.JetStream
}

// New makes the service.
func New(db *gorm.DB, js jetstream.JetStream) *Shop { return &Shop{db, js} }

// RunCredits applies payments to accounts until ctx is done.
func (s *Shop) RunCredits(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, s.credit)
}

// RunShipments tracks the status of shipments until ctx is done.
func (s *Shop) RunShipments(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, s.track)
}

// The models.
type (
	Order   struct{ ID, State string }
	Account struct {
		ID    string
		Cents int
	}
	Shipment struct {
		ID, Status string
		Version    int
	}
	HandledMessage struct {
		Consumer  string `gorm:"primaryKey"`
		MessageID string `gorm:"primaryKey"`
	}
)
