//go:build !wrong

package wallets

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
)

// laterSchema holds the tables that the repairs have added.
const laterSchema = `
	CREATE TABLE inbox (id text PRIMARY KEY);
	CREATE TABLE payments_outbox (id bigserial PRIMARY KEY, payload bytea NOT NULL)`

// Pay takes money from a wallet, and announces that.
func (w Wallets) Pay(ctx context.Context, wallet string, cents int, event []byte) error {
	return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `UPDATE wallets SET cents = cents - $2 WHERE id = $1`, wallet, cents); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `INSERT INTO payments_outbox (payload) VALUES ($1)`, event)
		return err
	})
}

// RelayPayments sends the events of Pay for ever.
func (w Wallets) RelayPayments() {
	poll(func(ctx context.Context) error {
		return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
			var id int64
			var payload []byte
			if err := tx.QueryRow(ctx, `SELECT id, payload FROM payments_outbox ORDER BY id LIMIT 1 FOR UPDATE`).Scan(&id, &payload); err != nil {
				return err
			}
			headers := []kafka.Header{{Key: "outbox-id", Value: fmt.Append(nil, id)}} // so that consumers can tell a copy
			if err := w.Writer.WriteMessages(ctx, kafka.Message{Topic: "payments", Value: payload, Headers: headers}); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, `DELETE FROM payments_outbox WHERE id = $1`, id)
			return err
		})
	})
}

// Close closes a wallet, and has it paid out.
func (w Wallets) Close(ctx context.Context, wallet string) error {
	return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `UPDATE wallets SET closed = true WHERE id = $1`, wallet); err != nil {
			return err
		}
		_, err := w.Jobs.InsertTx(ctx, tx, Refund{wallet}, nil)
		return err
	})
}

// Relay sends the rows of the outbox for ever.
func (w Wallets) Relay(js jetstream.JetStream) {
	poll(func(ctx context.Context) error {
		return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
			var id int64
			var topic, payload string
			if err := tx.QueryRow(ctx, `SELECT id, topic, payload FROM outbox ORDER BY id LIMIT 1 FOR UPDATE`).Scan(&id, &topic, &payload); err != nil {
				return err
			}
			if _, err := js.PublishMsg(ctx, &nats.Msg{Subject: topic, Data: []byte(payload), Header: nats.Header{"outbox-id": {fmt.Sprint(id)}}}); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, `DELETE FROM outbox WHERE id = $1`, id)
			return err
		})
	})
}

// NewWriter returns the client for reminders.
func NewWriter(broker string) *kafka.Writer {
	return &kafka.Writer{Addr: kafka.TCP(broker), BatchTimeout: time.Millisecond, Transport: &kafka.Transport{}, RequiredAcks: kafka.RequireAll}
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
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
	return nil
}

// OnCredit handles a message.
func (w Wallets) OnCredit(ctx context.Context, c Credit) error {
	return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, c.ID)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		_, err = tx.Exec(ctx, `UPDATE wallets SET cents = cents + $2 WHERE id = $1`, c.Wallet, c.Cents)
		return err
	})
}

// OnLimit handles a message.
func (w Wallets) OnLimit(ctx context.Context, l Limit) error {
	_, err := w.Pool.Exec(ctx, `UPDATE wallets SET daily_limit = $2, version = $3 WHERE id = $1 AND version < $3`, l.Wallet, l.Cents, l.Version)
	return err
}
