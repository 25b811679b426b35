// Package withmongo has the examples for MongoDB.
package withmongo

import (
	"context"

	"github.com/nats-io/nats.go/jetstream"
	"go.mongodb.org/mongo-driver/v2/mongo"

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
	db *mongo.Database
	js jetstream.JetStream
}

// New makes the service.
func New(db *mongo.Database, js jetstream.JetStream) *Shop { return &Shop{db, js} }

// RunCredits applies payments to accounts until ctx is done.
func (s *Shop) RunCredits(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, s.credit)
}

// RunShipments tracks the status of shipments until ctx is done.
func (s *Shop) RunShipments(ctx context.Context, consumer jetstream.Consumer) error {
	return consume.Run(ctx, consumer, s.track)
}
