// Package republish sends a failed message to a retry queue before acknowledging it.
package republish

import (
	"context"
	"database/sql"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/segmentio/kafka-go"
)

type Worker struct {
	db     *sql.DB
	ch     *amqp.Channel
	writer *kafka.Writer
}

func (w *Worker) save(ctx context.Context, body []byte) error {
	if _, err := w.db.ExecContext(ctx, "INSERT INTO deeds (body) VALUES ($1) ON CONFLICT DO NOTHING", body); err != nil {
		return err
	}
	_, err := w.db.ExecContext(ctx, "INSERT INTO deed_copies (body) VALUES ($1) ON CONFLICT DO NOTHING", body)
	return err
}

func (w *Worker) Inline(ctx context.Context, d amqp.Delivery) {
	if err := w.save(ctx, d.Body); err != nil {
		if err := w.ch.PublishWithContext(ctx, "", "deeds.later", false, false, amqp.Publishing{Body: d.Body}); err != nil {
			_ = d.Nack(false, true)
			return
		}
	}
	_ = d.Ack(false)
}

func (w *Worker) postpone(ctx context.Context, d amqp.Delivery) error {
	return w.ch.PublishWithContext(ctx, "", "deeds.later", false, false, amqp.Publishing{Body: d.Body})
}

func (w *Worker) Helper(ctx context.Context, d amqp.Delivery) error {
	if err := w.save(ctx, d.Body); err != nil {
		if err := w.postpone(ctx, d); err != nil {
			return err
		}
	}
	return d.Ack(false)
}

func (w *Worker) settle(ctx context.Context, d amqp.Delivery, err error) {
	if err != nil {
		if w.postpone(ctx, d) != nil {
			_ = d.Nack(false, true)
			return
		}
	}
	_ = d.Ack(false)
}

func (w *Worker) SettledByHelper(ctx context.Context, d amqp.Delivery) {
	w.settle(ctx, d, w.save(ctx, d.Body))
}

// RoutedBack takes the queue from the delivery.
func (w *Worker) RoutedBack(ctx context.Context, d amqp.Delivery) error {
	if err := w.save(ctx, d.Body); err != nil {
		if err := w.ch.PublishWithContext(ctx, "later", d.RoutingKey, false, false, amqp.Publishing{Body: d.Body, ReplyTo: d.ReplyTo}); err != nil {
			return err
		}
	}
	return d.Ack(false)
}

func (w *Worker) forward(ctx context.Context, m kafka.Message) bool {
	return w.writer.WriteMessages(ctx, kafka.Message{Topic: "deeds.later", Value: m.Value}) == nil
}

func (w *Worker) Loop(ctx context.Context, r *kafka.Reader) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if err := w.save(ctx, m.Value); err != nil && !w.forward(ctx, m) {
			return err
		}
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func (w *Worker) Unchecked(ctx context.Context, d amqp.Delivery) error {
	if err := w.save(ctx, d.Body); err != nil {
		if err := w.postpone(ctx, d); err != nil { // want on-failure "w.postpone may fail"
			log.Print(err)
		}
	}
	return d.Ack(false)
}
