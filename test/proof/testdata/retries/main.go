// This program runs a relay with one mistake, or a consumer with two.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2], os.Args[3]); err != nil {
		log.Fatal(err)
	}
}

// run starts a role. The peer is the URL of its database or payment provider.
func run(ctx context.Context, role, broker, peer string) error {
	conn, err := nats.Connect(broker, nats.Timeout(time.Minute))
	if err != nil {
		return err
	}
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	if err != nil {
		return err
	}
	if role == "relay" {
		db, err := sql.Open("pgx", peer)
		if err != nil {
			return err
		}
		return relay(ctx, db, js)
	}
	consumer, err := js.CreateOrUpdateConsumer(ctx, "EVENTS", jetstream.ConsumerConfig{Durable: "refunds", AckWait: time.Second, MaxAckPending: 1})
	if err != nil {
		return err
	}
	if _, err := consumer.Consume(refunds{peer}.handle); err != nil {
		return err
	}
	select {}
}

// relay publishes the oldest event without locking it.
func relay(ctx context.Context, db *sql.DB, js jetstream.JetStream) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var (
		id   int
		body []byte
	)
	if err := tx.QueryRowContext(ctx, `SELECT id, body FROM refund_outbox ORDER BY id LIMIT 1`).Scan(&id, &body); errors.Is(err, sql.ErrNoRows) {
		return nil
	} else if err != nil {
		return err
	}
	if _, err := js.Publish(ctx, "orders.cancelled", body); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `DELETE FROM refund_outbox WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
}

type cancellation struct{ ID, Charge string }

type refunds struct{ provider string }

// handle requeues what it cannot decode, and refunds without an idempotency key.
func (r refunds) handle(m jetstream.Msg) {
	var c cancellation
	if err := json.Unmarshal(m.Data(), &c); err != nil {
		m.Nak()
		return
	}
	req, err := http.NewRequest(http.MethodPost, r.provider, strings.NewReader(c.Charge))
	if err != nil {
		log.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		log.Print(err)
		return
	}
	resp.Body.Close()
	m.Ack()
}
