// Package inboxsequence has no ID in its payload, and gets its first message twice.
package inboxsequence

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"reflect"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		var e credit
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if deliveries++; deliveries == 1 {
			expire(m)
		}
		if err := apply(ctx, db, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

type credit struct {
	ID     string
	Amount int
}

var deliveries int

// expire has m delivered again, as if its deadline had passed; the client then ignores the ack.
// It stands for the broker, so it uses reflection: a handler that nacks and goes on gets no fix.
func expire(m jetstream.Msg) {
	reflect.ValueOf(m).MethodByName("NakWithDelay").Call([]reflect.Value{reflect.ValueOf(10 * time.Millisecond)})
}

func apply(ctx context.Context, db *sql.DB, e credit) error {
	_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
