//go:build ignore

// Package ackoffset commits an offset when all messages up to it are done or kept.
package ackoffset

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Run consumes until the client is closed.
func (p *Parcels) Run(ctx context.Context, client *kgo.Client) error {
	for {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		//example:begin ack/kafka
		// Automatic commits are off. The work is idempotent.
		//example:begin earlyack/out-of-order:right
		for _, r := range fetches.Records() {
			if err := p.keepOrRefuse(ctx, string(r.Value)); err != nil { // waits out an outage, and refuses only invalid data
				dead := &kgo.Record{Topic: "parcels.dead-letter", Key: r.Key, Value: r.Value, Headers: r.Headers}
				if err := client.ProduceSync(ctx, dead).FirstErr(); err != nil {
					return err // do not read on: the next commit would cover this message
				}
			}
			if err := client.CommitRecords(ctx, r); err != nil {
				return err
			}
		}
		//example:end
		//example:end
	}
}

// keepOrRefuse fails only for invalid data. An outage says nothing about the message, so it does not count attempts.
func (p *Parcels) keepOrRefuse(ctx context.Context, id string) error {
	for {
		err := p.keep(ctx, id)
		if err == nil || isInvalid(err) {
			return err
		}
		log.Print(err)
		time.Sleep(20 * time.Millisecond) // short, for the tests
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
