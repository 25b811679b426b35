// Package partitions retries Kafka messages.
package partitions

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"github.com/segmentio/kafka-go"
)

var w = &kafka.Writer{RequiredAcks: kafka.RequireAll}

var errInvalid = errors.New("invalid order")

func apply(db *sql.DB, body []byte) error {
	var id int
	if err := json.Unmarshal(body, &id); err != nil {
		return errors.Join(errInvalid, err)
	}
	_, err := db.Exec(`DELETE FROM carts WHERE id = $1`, id)
	return err
}

func WrongTail(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := apply(db, m.Value); err != nil {
			if err := w.WriteMessages(ctx, kafka.Message{Topic: m.Topic, Key: m.Key, Value: m.Value}); err != nil { // want loses-place "overtake"
				return err
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func WrongEndlessCopies(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := apply(db, m.Value); err != nil {
			if err := w.WriteMessages(ctx, kafka.Message{Topic: m.Topic, Value: m.Value}); err != nil { // want unbounded "republishes"
				return err
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func RightDeadLetter(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := apply(db, m.Value); err != nil {
			if err := w.WriteMessages(ctx, kafka.Message{Topic: m.Topic + ".dead", Key: m.Key, Value: m.Value}); err != nil {
				return err
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func RightRetryTopic(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := apply(db, m.Value); err != nil {
			if err := w.WriteMessages(ctx, kafka.Message{Topic: "orders.retry", Key: m.Key, Value: m.Value}); err != nil { // verdict copy-confirmed
				return err
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func WrongLoop(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		for {
			if err := apply(db, m.Value); err == nil { // want unbounded "blocks the consumer"
				break
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(time.Second):
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func RightCountedLoop(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		for range 5 {
			if err := apply(db, m.Value); err == nil {
				break
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(time.Second):
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}
