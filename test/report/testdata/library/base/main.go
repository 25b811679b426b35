// The library lends books. A pull request adds the files of the folder change, each with one bug.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"
)

var (
	db *sql.DB
	js nats.JetStreamContext
)

func main() {
	var err error
	if db, err = sql.Open("pgx", ""); err != nil {
		log.Fatal(err)
	}
	conn, err := nats.Connect(nats.DefaultURL)
	if err != nil {
		log.Fatal(err)
	}
	if js, err = conn.JetStream(); err != nil {
		log.Fatal(err)
	}
	go relay(context.Background())
	http.HandleFunc("POST /members/{id}", func(w http.ResponseWriter, r *http.Request) {
		if err := join(r.Context(), r.PathValue("id")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	start()
	log.Fatal(http.ListenAndServe("localhost:8080", nil))
}

func join(ctx context.Context, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `INSERT INTO members (id, owed) VALUES ($1, 0)`, id); err != nil {
		return err
	}
	if err := enqueue(ctx, tx, "members.joined", []byte(id)); err != nil {
		return err
	}
	return tx.Commit()
}

func enqueue(ctx context.Context, tx *sql.Tx, topic string, payload []byte) error {
	_, err := tx.ExecContext(ctx, `INSERT INTO outbox (topic, payload) VALUES ($1, $2)`, topic, payload)
	return err
}

func relay(ctx context.Context) {
	for range time.Tick(time.Second) {
		if err := sendNext(ctx); err != nil {
			log.Print(err)
		}
	}
}

func sendNext(ctx context.Context) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var id int64
	var topic string
	var payload []byte
	row := tx.QueryRowContext(ctx, `SELECT id, topic, payload FROM outbox WHERE sent_at IS NULL ORDER BY id LIMIT 1 FOR UPDATE`)
	if err := row.Scan(&id, &topic, &payload); err != nil {
		return err
	}
	if _, err := js.Publish(topic, payload); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `UPDATE outbox SET sent_at = now() WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
}

// settle acknowledges a message, or asks for it again after an error.
func settle(m *nats.Msg, err error) {
	if err != nil {
		log.Print(err)
		m.NakWithDelay(time.Minute)
		return
	}
	m.Ack()
}
