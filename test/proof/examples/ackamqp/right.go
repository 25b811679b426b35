//go:build ignore

// Package ackamqp acknowledges a message after its work, and keeps one that fails as a dead letter.
package ackamqp

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"strings"
	"time"

	"github.com/rabbitmq/amqp091-go"
)

// Parcels stores the parcels that are on their way.
type Parcels struct{ db *sql.DB }

// New makes the service.
func New(db *sql.DB) *Parcels { return &Parcels{db} }

// Run consumes until the channel is closed.
func (p *Parcels) Run(ctx context.Context, ch *amqp091.Channel, queue string) error {
	//example:begin ack/amqp earlyack/given-up:right
	if err := declareFailed(ch, "parcels.failed"); err != nil { // a fanout exchange, and a queue bound to it
		return err
	}
	// RabbitMQ refuses new arguments for a queue that exists. Give that one a policy instead.
	args := amqp091.Table{"x-dead-letter-exchange": "parcels.failed"}
	if _, err := ch.QueueDeclare(queue, true, false, false, false, args); err != nil {
		return err
	}
	//example:end
	//example:begin earlyack/auto-ack:right
	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil) // later: d.Ack
	//example:end
	if err != nil {
		return err
	}
	for d := range deliveries {
		//example:begin ack/amqp
		// For each delivery, with autoAck off. The work is idempotent.
		if err := p.keepOrRefuse(ctx, string(d.Body)); err != nil { // waits out an outage, and refuses only invalid data
			log.Print(err)
			if err := d.Reject(false); err != nil { // moves it to the other queue
				return err
			}
		} else if err := d.Ack(false); err != nil {
			return err
		}
		//example:end
	}
	return nil
}

func declareFailed(ch *amqp091.Channel, name string) error {
	if err := ch.ExchangeDeclare(name, amqp091.ExchangeFanout, true, false, false, false, nil); err != nil {
		return err
	}
	if _, err := ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
		return err
	}
	return ch.QueueBind(name, "", name, false, nil)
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
