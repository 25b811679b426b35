// Package retried has handlers that decide for themselves whether a failed message
// comes again.
package retried

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"

	"github.com/hibiken/asynq"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
)

const upsert = "INSERT INTO visas (id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET granted = true"

type Worker struct {
	db  *sql.DB
	ch  *amqp.Channel
	out *kafka.Writer
}

func granted(id string) kafka.Message { return kafka.Message{Value: []byte("granted " + id)} }

func (w *Worker) postpone(ctx context.Context, d amqp.Delivery) error {
	return w.ch.PublishWithContext(ctx, "", "visas.later", false, false, amqp.Publishing{Body: d.Body})
}

// Postponed acknowledges once a copy is in the retry queue.
func (w *Worker) Postponed(ctx context.Context, d amqp.Delivery) error {
	if _, err := w.db.Exec(upsert, d.MessageId); err != nil {
		return d.Nack(false, true)
	}
	if err := w.out.WriteMessages(ctx, granted(d.MessageId)); err != nil {
		if err := w.postpone(ctx, d); err != nil {
			return d.Nack(false, true)
		}
	}
	return d.Ack(false)
}

func (w *Worker) Loop(ctx context.Context, r *kafka.Reader) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if _, err := w.db.Exec(upsert, m.Key); err != nil {
			return err
		}
		if err := w.out.WriteMessages(ctx, granted(string(m.Key))); err != nil {
			if err := w.out.WriteMessages(ctx, kafka.Message{Topic: "visas.later", Key: m.Key, Value: m.Value}); err != nil {
				return err
			}
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

// CopyMayFail acknowledges even if the copy was not sent.
func (w *Worker) CopyMayFail(ctx context.Context, d amqp.Delivery) error {
	if _, err := w.db.Exec(upsert, d.MessageId); err != nil {
		return d.Nack(false, true)
	}
	if err := w.out.WriteMessages(ctx, granted(d.MessageId)); err != nil { // want dual-write
		if err := w.postpone(ctx, d); err != nil {
			log.Print(err)
		}
	}
	return d.Ack(false)
}

// OnlyReported sends the error instead of the message.
func (w *Worker) OnlyReported(ctx context.Context, d amqp.Delivery) error {
	if _, err := w.db.Exec(upsert, d.MessageId); err != nil {
		return d.Nack(false, true)
	}
	if err := w.out.WriteMessages(ctx, granted(d.MessageId)); err != nil { // want dual-write
		if err := w.ch.PublishWithContext(ctx, "", "visas.later", false, false, amqp.Publishing{Body: []byte(err.Error())}); err != nil {
			return d.Nack(false, true)
		}
	}
	return d.Ack(false)
}

func (w *Worker) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("never", w.neverRetried)
	mux.HandleFunc("mostly", w.mostlyRetried)
}

func (w *Worker) neverRetried(ctx context.Context, t *asynq.Task) error {
	id := string(t.Payload())
	if _, err := w.db.Exec(upsert, id); err != nil {
		return err
	}
	if err := w.out.WriteMessages(ctx, granted(id)); err != nil { // want dual-write
		return fmt.Errorf("%v: %w", err, asynq.SkipRetry)
	}
	return nil
}

func (w *Worker) mostlyRetried(ctx context.Context, t *asynq.Task) error {
	id := string(t.Payload())
	if _, err := w.db.Exec(upsert, id); err != nil {
		return err
	}
	err := w.out.WriteMessages(ctx, granted(id))
	if errors.Is(err, kafka.MessageSizeTooLarge) {
		return asynq.SkipRetry
	}
	return err
}
