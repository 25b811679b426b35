// This program has outboxes and inboxes with and without maintenance.
package main

import (
	"context"
	"log"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/segmentio/kafka-go"
)

type Relay struct {
	db *sqlx.DB
	w  *kafka.Writer
}

func NewRelay(db *sqlx.DB) *Relay {
	return &Relay{db: db, w: &kafka.Writer{RequiredAcks: kafka.RequireAll}}
}

type row struct {
	ID   int64
	Body []byte
}

func main() {
	ctx := context.Background()
	r := NewRelay(sqlx.MustOpen("pgx", ""))
	var js jetstream.JetStream
	store(r.db.MustBegin(), nil)
	prune(r.db, 30*24*time.Hour)
	log.Print(consume(ctx, js, r.db))
	for range time.Tick(time.Second) {
		log.Print(r.wrongKeepsRows(ctx), r.rightPruned(ctx), r.rightPrunedByScript(ctx))
	}
}

func store(tx *sqlx.Tx, body []byte) {
	tx.MustExec(`INSERT INTO unread_outbox (body) VALUES ($1)`, body)    // want no-relay "no code reads"
	tx.MustExec(`INSERT INTO idle_outbox (body) VALUES ($1)`, body)      // want no-relay "no program runs"
	tx.MustExec(`INSERT INTO connector_outbox (body) VALUES ($1)`, body) // verdict outside-program
	tx.MustExec(`INSERT INTO growing_outbox (body) VALUES ($1)`, body)   // verdict relayed
}

func prune(db *sqlx.DB, keep time.Duration) {
	db.MustExec(`DELETE FROM trimmed_outbox WHERE sent_at < now() - interval '1 hour'`)
	db.MustExec(`DELETE FROM brief_inbox WHERE at < now() - interval '1 day'`)        // want short-retention "after 24h0m0s"
	db.MustExec(`DELETE FROM hourly_inbox WHERE at < $1`, time.Now().Add(-time.Hour)) // want short-retention "after 1h0m0s"
	db.MustExec(`DELETE FROM monthly_inbox WHERE at < $1`, time.Now().Add(-keep))     // verdict retention-covers
}

func consume(ctx context.Context, js jetstream.JetStream, db *sqlx.DB) error {
	stream, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "orders", MaxAge: 7 * 24 * time.Hour})
	if err != nil {
		return err
	}
	consumer, err := stream.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "billing"})
	if err != nil {
		return err
	}
	_, err = consumer.Consume(func(m jetstream.Msg) {
		id := m.Headers().Get(jetstream.MsgIDHeader)
		db.MustExec(`INSERT INTO growing_inbox (message_id) VALUES ($1)`, id) // want no-prune "growing_inbox"
		db.MustExec(`INSERT INTO brief_inbox (message_id) VALUES ($1)`, id)
		db.MustExec(`INSERT INTO hourly_inbox (message_id) VALUES ($1)`, id)
		db.MustExec(`INSERT INTO monthly_inbox (message_id) VALUES ($1)`, id)
		m.Ack()
	})
	return err
}

func (r *Relay) wrongKeepsRows(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM growing_outbox WHERE sent_at IS NULL LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `UPDATE growing_outbox SET sent_at = now() WHERE id = $1`, e.ID); err != nil { // want no-prune "growing_outbox"
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) rightPruned(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM trimmed_outbox WHERE sent_at IS NULL LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `UPDATE trimmed_outbox SET sent_at = now() WHERE id = $1`, e.ID); err != nil { // verdict pruned
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) rightPrunedByScript(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM nightly_outbox WHERE sent_at IS NULL LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `UPDATE nightly_outbox SET sent_at = now() WHERE id = $1`, e.ID); err != nil { // verdict outside-program
			return err
		}
	}
	return tx.Commit()
}

func (r *Relay) neverStarted(ctx context.Context) error {
	tx, err := r.db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var rows []row
	if err := tx.SelectContext(ctx, &rows, `SELECT id, body FROM idle_outbox LIMIT 100 FOR UPDATE SKIP LOCKED`); err != nil {
		return err
	}
	for _, e := range rows {
		if err := r.w.WriteMessages(ctx, kafka.Message{Value: e.Body}); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM idle_outbox WHERE id = $1`, e.ID); err != nil {
			return err
		}
	}
	return tx.Commit()
}
