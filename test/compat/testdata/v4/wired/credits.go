package main

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"example.org/wired/dbtx"
	"example.org/wired/inbox"
	"github.com/nats-io/nats.go"
)

func consume(ctx context.Context, db *sql.DB, js nats.JetStreamContext, n int) error {
	done := make(chan struct{}, n)
	_, err := js.Subscribe("events.paid", func(msg *nats.Msg) {
		if err := credit(ctx, db, msg); err != nil {
			msg.NakWithDelay(time.Second)
			return
		}
		msg.AckSync()
		done <- struct{}{}
	}, nats.ManualAck(), nats.MaxDeliver(5))
	if err != nil {
		return err
	}
	for range n {
		<-done
	}
	return nil
}

func credit(ctx context.Context, db *sql.DB, msg *nats.Msg) error {
	var messageID string
	if meta, err := msg.Metadata(); err == nil && meta != nil {
		messageID = fmt.Sprintf("%v/%v/%v", meta.Stream, meta.Sequence.Stream, meta.Timestamp.UnixNano())
	}
	if own := msg.Header.Get("Nats-Msg-Id"); own != "" {
		messageID = own
	}
	err := inbox.Do(inbox.On(ctx, db), "example.org/wired.credit/ExecContext", messageID, func(ctx context.Context) error {
		_, err := dbtx.SQL(ctx, db).ExecContext(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", string(msg.Data))
		return err
	})
	return err
}
