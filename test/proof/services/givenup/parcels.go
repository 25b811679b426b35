// Package givenup has the broker drop what could not be stored at the moment.
package givenup

import (
	"context"
	"database/sql"

	"github.com/rabbitmq/amqp091-go"
)

// Parcels are what is on its way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Run consumes until the channel is closed.
func (p *Parcels) Run(ctx context.Context, ch *amqp091.Channel, queue string) error {
	if _, err := ch.QueueDeclare(queue, false, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		//example:begin earlyack/given-up:wrong
		if err := p.keep(ctx, string(d.Body)); err != nil {
			if err := d.Reject(false); err != nil {
				return err
			}
			continue
		}
		//example:end
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

func (p *Parcels) keep(ctx context.Context, id string) error {
	_, err := p.db.ExecContext(ctx, `INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
	return err
}
