// Package retrycopy retries a delivery by publishing it again, and reads with a callback.
package retrycopy

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Worker keeps notes.
type Worker struct {
	db     *sql.DB
	ch     *amqp.Channel
	decode func([]byte, any) error
}

func (w *Worker) keep(body []byte) error {
	_, err := w.db.Exec(`DELETE FROM notes WHERE id = $1`, body)
	return err
}

// AcksFirst gives the delivery up before its copy is sent.
func (w *Worker) AcksFirst(ctx context.Context, in <-chan amqp.Delivery) {
	for d := range in {
		if err := w.keep(d.Body); err != nil { // want on-failure "w.retry"
			w.retry(ctx, d)
			continue
		}
		_ = d.Ack(false)
	}
}

func (w *Worker) retry(ctx context.Context, d amqp.Delivery) {
	_ = d.Ack(false) // want before-effect "d.Ack runs before"
	if err := w.ch.PublishWithContext(ctx, "", "retry", false, false, amqp.Publishing{Body: d.Body}); err != nil {
		println(err)
	}
}

// Decodes drops what it cannot decode.
func (w *Worker) Decodes(in <-chan amqp.Delivery) {
	for d := range in {
		var id []byte
		if err := w.decode(d.Body, &id); err != nil {
			_ = d.Ack(false)
			continue
		}
		if err := w.keep(id); err == nil {
			_ = d.Ack(false)
		}
	}
}

// Start passes a callback that cannot report a failure.
func (w *Worker) Start() { w.each(func(body []byte) { println(w.keep(body)) }) } // want on-failure "its work is lost"

func (w *Worker) each(handle func([]byte)) {
	in, _ := w.ch.Consume("notes", "", true, false, false, false, nil) // want auto-ack
	for d := range in {
		handle(d.Body)
	}
}
