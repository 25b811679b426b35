// Package batch sends pgx batches, which write only if a queued statement does.
package batch

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/segmentio/kafka-go"
)

func Read(ctx context.Context, conn *pgx.Conn, w *kafka.Writer, id string) error {
	b := &pgx.Batch{}
	b.Queue("SELECT total FROM invoices WHERE id = $1", id)
	if err := conn.SendBatch(ctx, b).Close(); err != nil {
		return err
	}
	return w.WriteMessages(ctx, kafka.Message{Value: []byte(id)})
}

func Write(ctx context.Context, conn *pgx.Conn, w *kafka.Writer, id string) error {
	b := &pgx.Batch{}
	b.Queue("SELECT total FROM invoices WHERE id = $1", id)
	remove(b, id)
	if err := conn.SendBatch(ctx, b).Close(); err != nil {
		return err
	}
	return w.WriteMessages(ctx, kafka.Message{Value: []byte(id)}) // want dual-write
}

func remove(b *pgx.Batch, id string) { b.Queue("DELETE FROM invoices WHERE id = $1", id) }
