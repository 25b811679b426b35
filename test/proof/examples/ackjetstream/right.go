//go:build ignore

// Package ackjetstream acknowledges a message after its work.
package ackjetstream

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const retryDelay = 50 * time.Millisecond // short, for the tests

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Run consumes until ctx is done.
func (p *Parcels) Run(ctx context.Context, consumer jetstream.Consumer) error {
	for {
		msg, err := consumer.Next(jetstream.FetchContext(ctx))
		if errors.Is(err, nats.ErrTimeout) {
			continue
		}
		if err != nil {
			return err
		}
		//example:begin ack/jetstream earlyack:right
		if err := p.keep(ctx, string(msg.Data())); err != nil { // keep is safe to repeat
			log.Print(err)
			if err := msg.NakWithDelay(retryDelay); err != nil {
				return err
			}
			continue
		}
		if err := msg.Ack(); err != nil {
			return err
		}
		//example:end
	}
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
