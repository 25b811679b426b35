// Package roles has an outbox for any event: its rows are the topic, the key and the
// payload that a publish has too, in another order.
package roles

import (
	"context"
	"encoding/json"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/segmentio/kafka-go"
)

// Write stores a row, which the relay publishes.
func Write(ctx context.Context, tx pgx.Tx, aggregateID uuid.UUID, topic, partitionKey string, payload any) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, `INSERT INTO ferry_outbox (aggregate_id, topic, partition_key, payload) VALUES ($1, $2, $3, $4)`, aggregateID, topic, partitionKey, body)
	return err
}

type Producer struct{ w *kafka.Writer }

func (p *Producer) Publish(ctx context.Context, topic, key string, payload any) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return err
	}
	return p.w.WriteMessages(ctx, kafka.Message{Topic: topic, Key: []byte(key), Value: body})
}

// PublishRaw publishes what is encoded already; the outbox would encode it once more.
func (p *Producer) PublishRaw(ctx context.Context, topic, key string, payload []byte) error {
	return p.w.WriteMessages(ctx, kafka.Message{Topic: topic, Key: []byte(key), Value: payload})
}

// Tell has no key.
func (p *Producer) Tell(ctx context.Context, topic string, payload any) error {
	return p.Publish(ctx, topic, "", payload)
}

// Relay sends the oldest row.
func Relay(ctx context.Context, db *pgxpool.Pool, p *Producer) error {
	var id int64
	var topic, key string
	var payload []byte
	if err := db.QueryRow(ctx, `SELECT id, topic, partition_key, payload FROM ferry_outbox ORDER BY id LIMIT 1`).Scan(&id, &topic, &key, &payload); err != nil {
		return err
	}
	if err := p.PublishRaw(ctx, topic, key, payload); err != nil {
		return err
	}
	_, err := db.Exec(ctx, `DELETE FROM ferry_outbox WHERE id = $1`, id)
	return err
}

type Arrival struct {
	Ferry uuid.UUID
	At    time.Time
}

type Ferries struct {
	db       *pgxpool.Pool
	producer *Producer
}

// Dock reads before it writes.
func (f *Ferries) Dock(ctx context.Context, ferry uuid.UUID) error {
	var pier int
	if err := f.db.QueryRow(ctx, `SELECT pier FROM ferries WHERE id = $1`, ferry).Scan(&pier); err != nil {
		return err
	}

	// Only now it is there.
	if _, err := f.db.Exec(ctx, `UPDATE ferries SET docked_at = $2 WHERE id = $1`, ferry, pier); err != nil {
		return err
	}

	// Tell those who wait.
	out := Arrival{Ferry: ferry, At: time.Now().UTC()}
	return f.producer.Publish(ctx, "ferries.docked", ferry.String(), out) // want dual-write
}

// Encoded has bytes.
func (f *Ferries) Encoded(ctx context.Context, ferry uuid.UUID, body []byte) error {
	if _, err := f.db.Exec(ctx, `UPDATE ferries SET encoded = true WHERE id = $1`, ferry); err != nil {
		return err
	}
	return f.producer.PublishRaw(ctx, "ferries.encoded", ferry.String(), body) // want dual-write
}

// Named has a key that is no ID.
func (f *Ferries) Named(ctx context.Context, name string) error {
	if _, err := f.db.Exec(ctx, `UPDATE ferries SET named = true WHERE name = $1`, name); err != nil {
		return err
	}
	return f.producer.Publish(ctx, "ferries.named", name, Arrival{}) // want dual-write
}

// Keyless has none for the row.
func (f *Ferries) Keyless(ctx context.Context, ferry uuid.UUID) error {
	if _, err := f.db.Exec(ctx, `UPDATE ferries SET keyless = true WHERE id = $1`, ferry); err != nil {
		return err
	}
	return f.producer.Tell(ctx, "ferries.keyless", ferry) // want dual-write
}

// Twice has another write through the pool.
func (f *Ferries) Twice(ctx context.Context, ferry uuid.UUID) error {
	if _, err := f.db.Exec(ctx, `UPDATE piers SET free = false WHERE ferry = $1`, ferry); err != nil {
		return err
	}
	if _, err := f.db.Exec(ctx, `UPDATE ferries SET twice = true WHERE id = $1`, ferry); err != nil {
		return err
	}
	return f.producer.Publish(ctx, "ferries.twice", ferry.String(), Arrival{Ferry: ferry}) // want dual-write
}
