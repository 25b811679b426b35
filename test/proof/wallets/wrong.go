//go:build wrong

package wallets

import (
	"context"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
)

const laterSchema = ""

// Pay takes money from a wallet, and announces that.
func (w Wallets) Pay(ctx context.Context, wallet string, cents int, event []byte) error {
	if _, err := w.Pool.Exec(ctx, `UPDATE wallets SET cents = cents - $2 WHERE id = $1`, wallet, cents); err != nil {
		return err
	}
	return w.Writer.WriteMessages(ctx, kafka.Message{Topic: "payments", Value: event})
}

// RelayPayments has nothing to do, since Pay publishes by itself.
func (w Wallets) RelayPayments() {}

// Close closes a wallet, and has it paid out.
func (w Wallets) Close(ctx context.Context, wallet string) error {
	if _, err := w.Pool.Exec(ctx, `UPDATE wallets SET closed = true WHERE id = $1`, wallet); err != nil {
		return err
	}
	_, err := w.Jobs.Insert(ctx, Refund{wallet}, nil)
	return err
}

// Relay sends the rows of the outbox for ever.
func (w Wallets) Relay(js jetstream.JetStream) {
	poll(func(ctx context.Context) error {
		var id int64
		var topic, payload string
		if err := w.Pool.QueryRow(ctx, `SELECT id, topic, payload FROM outbox ORDER BY id LIMIT 1`).Scan(&id, &topic, &payload); err != nil {
			return err
		}
		if _, err := w.Pool.Exec(ctx, `DELETE FROM outbox WHERE id = $1`, id); err != nil {
			return err
		}
		_, err := js.Publish(ctx, topic, []byte(payload))
		return err
	})
}

// NewWriter returns the client for reminders.
func NewWriter(broker string) *kafka.Writer {
	return &kafka.Writer{Addr: kafka.TCP(broker), BatchTimeout: time.Millisecond, Transport: &kafka.Transport{}}
}

// ConsumeCards stores the cards of a queue.
func (w Wallets) ConsumeCards(ctx context.Context, ch *amqp091.Channel) error {
	deliveries, err := ch.Consume("cards", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		var card Card
		if err := json.Unmarshal(d.Body, &card); err != nil {
			d.Reject(false)
			continue
		}
		if err := w.addCard(ctx, card); err != nil {
			log.Print(err)
		}
		d.Ack(false)
	}
	return nil
}

// OnCredit handles a message.
func (w Wallets) OnCredit(ctx context.Context, c Credit) error {
	_, err := w.Pool.Exec(ctx, `UPDATE wallets SET cents = cents + $2 WHERE id = $1`, c.Wallet, c.Cents)
	return err
}

// OnLimit handles a message.
func (w Wallets) OnLimit(ctx context.Context, l Limit) error {
	_, err := w.Pool.Exec(ctx, `UPDATE wallets SET daily_limit = $2, version = $3 WHERE id = $1`, l.Wallet, l.Cents, l.Version)
	return err
}
