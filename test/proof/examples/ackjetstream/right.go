//go:build ignore

// Package ackjetstream acknowledges a message after its work, and keeps an invalid one as a dead letter.
package ackjetstream

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/services/env"
)

const retryDelay = 50 * time.Millisecond // short, for the tests

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Run consumes until ctx is done.
func (p *Parcels) Run(ctx context.Context, consumer jetstream.Consumer) error {
	js, err := env.JetStream()
	if err != nil {
		return err
	}
	for {
		msg, err := consumer.Next(jetstream.FetchContext(ctx))
		if errors.Is(err, nats.ErrTimeout) {
			continue
		}
		if err != nil {
			return err
		}
		//example:begin ack/jetstream
		//example:begin earlyack:right
		err = p.keep(ctx, string(msg.Data())) // keep is idempotent
		//example:end
		if isInvalid(err) { // no retry helps, and such messages would fill MaxAckPending
			_, err = js.Publish(ctx, "parcels.dead-letter", msg.Data()) // a stream stores this subject
		}
		//example:begin earlyack:right
		if err != nil {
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
		//example:end
	}
}

// isInvalid reports whether err is of SQL's class of data exceptions.
func isInvalid(err error) bool {
	var refusal interface{ SQLState() string }
	return errors.As(err, &refusal) && strings.HasPrefix(refusal.SQLState(), "22")
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
