//go:build ignore

// Package ackoffset commits an offset when all messages up to it are done or kept.
package ackoffset

import (
	"context"
	"database/sql"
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
		//example:begin ack/offset
		// Automatic commits are off. The work is safe to repeat, and has a few delayed attempts.
		//example:begin earlyack/out-of-order:right
		for _, r := range fetches.Records() {
			if err := p.keepWithRetries(ctx, string(r.Value)); err != nil {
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

func (p *Parcels) keepWithRetries(ctx context.Context, id string) error {
	for attempt := 1; ; attempt++ {
		err := p.keep(ctx, id)
		if err == nil || attempt == 3 {
			return err
		}
		time.Sleep(20 * time.Millisecond) // short, for the tests
	}
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
