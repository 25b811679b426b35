// Package upserts has the examples for a write that also creates its row.
package upserts

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"gorm.io/gorm"

	"github.com/deliverylint/deliverylint/test/proof/services/consume"
)

type versioned struct {
	Order   string `json:"order"`
	Status  string `json:"status"`
	Version int    `json:"version"`
}

type statusChanged struct {
	Order  string `json:"order"`
	Status string `json:"status"`
}

type measured struct {
	Meter   string    `json:"meter"`
	Reading int       `json:"reading"`
	At      time.Time `json:"at"`
}

// A Shuttle is a model of GORM.
type Shuttle struct {
	ID, Status string
	Version    int
}

// A Tracker keeps the latest state of each entity, in one of its stores.
type Tracker struct {
	DB        *sql.DB
	ORM       *gorm.DB
	Documents *mongo.Database
}

// Run consumes with the named handler until ctx is done.
func (t *Tracker) Run(ctx context.Context, handler string, consumer jetstream.Consumer) error {
	switch handler {
	case "version":
		return consume.Run(ctx, consumer, t.trackHaul)
	case "states":
		return consume.Run(ctx, consumer, t.trackDocket)
	case "time":
		return consume.Run(ctx, consumer, t.trackThermostat)
	case "gorm":
		return consume.Run(ctx, consumer, t.trackShuttle)
	case "mongo":
		return consume.Run(ctx, consumer, t.trackJourney)
	}
	return fmt.Errorf("no handler is called %s", handler)
}
