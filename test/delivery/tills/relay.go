package main

import (
	"context"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// relay sends the outbox to Kafka, with one key. It also keeps a session that listens.
func relay() {
	client := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic("sold"), kgo.ProducerLinger(0)))
	listener := must(db.Conn(running))
	must(listener.ExecContext(running, "LISTEN outbox"))
	for ticks := time.Tick(300 * time.Millisecond); running.Err() == nil; <-ticks {
		if variant == "needs-listener" && listener.PingContext(running) != nil {
			continue
		}
		round(client)
	}
}

// failedAttempts counts the publishes that have failed since the last one that has succeeded.
var failedAttempts int

func round(client *kgo.Client) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	rows, err := tx.Query(`SELECT id FROM outbox ORDER BY id FOR UPDATE`)
	if err != nil {
		return err
	}
	var all, sent []string
	for id := ""; rows.Next(); all = append(all, id) {
		check(rows.Scan(&id))
	}
	for _, id := range all {
		err := client.ProduceSync(context.Background(), kgo.KeyStringRecord("till", `{"event_id": "`+id+`"}`)).FirstErr()
		if err != nil {
			failedAttempts++
		}
		if err == nil || failedAttempts == 10 && variant == "ten-attempts" {
			err, failedAttempts = nil, 0
		}
		if err != nil && variant != "passes-failed" {
			break
		} else if err == nil {
			sent = append(sent, id)
		}
		if running.Err() != nil && variant == "clears-on-stop" {
			sent = all
			break
		}
	}
	if sent == nil {
		return rows.Err()
	}
	if _, err := tx.Exec(`DELETE FROM outbox WHERE id = ANY($1)`, pq.Array(sent)); err != nil {
		return err
	}
	return tx.Commit()
}

// serve stores a sale for each request, and follows them with a cursor. Its first start skips the older ones.
func serve() {
	client := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic("sold"), kgo.ProducerLinger(0)))
	placeCursor := func() {
		must(db.Exec(`INSERT INTO cursors SELECT 1, coalesce(max(id), '') FROM sales ON CONFLICT DO NOTHING`))
	}
	if variant != "late-cursor" {
		placeCursor()
	}
	go func() {
		log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if store(must(io.ReadAll(r.Body))) != nil {
				w.WriteHeader(http.StatusInternalServerError)
			}
		})))
	}()
	if variant == "late-cursor" {
		placeCursor()
	}
	for range time.Tick(300 * time.Millisecond) {
		var id string
		if db.QueryRow(`SELECT sales.id FROM sales JOIN cursors ON sales.id > last ORDER BY 1 LIMIT 1`).Scan(&id) == nil &&
			client.ProduceSync(context.Background(), kgo.StringRecord(id)).FirstErr() == nil {
			db.Exec(`UPDATE cursors SET last = $1`, id)
		}
	}
}

// forward publishes the body of each request. Its client repeats a publish whose answer is lost.
func forward() {
	options := []kgo.Opt{kgo.SeedBrokers(address), kgo.DefaultProduceTopic("sold"), kgo.ProducerLinger(0)}
	if variant != "right" {
		options = append(options, kgo.DisableIdempotentWrite())
	}
	client := must(kgo.NewClient(options...))
	log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		record := kgo.SliceRecord(must(io.ReadAll(r.Body)))
		if variant == "no-id" {
			record.Value = []byte("sold")
		}
		if client.ProduceSync(r.Context(), record).FirstErr() != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})))
}

// batch stores a sale in a slow transaction, and gives its event to a producer that sends a little later.
func batch() {
	client := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic("sold"), kgo.ProducerLinger(300*time.Millisecond)))
	sell := func(body []byte) error {
		produce := func() { client.Produce(context.Background(), kgo.SliceRecord(body), nil) }
		tx, err := db.Begin()
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.Exec(`INSERT INTO sales VALUES ($1::json->>'ID')`, string(body)); err != nil {
			return err
		}
		if variant == "before-commit" {
			produce()
		}
		if _, err := tx.Exec(`SELECT pg_sleep(0.8)`); err != nil {
			return err
		}
		err = tx.Commit()
		if err == nil && variant != "before-commit" {
			produce()
		}
		return err
	}
	log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if sell(must(io.ReadAll(r.Body))) != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})))
}

// announce stores a sale, and then publishes it as well as it can. A slow loop reads its settings.
func announce() {
	go func() {
		for range time.Tick(2500 * time.Millisecond) {
			db.Exec(`SELECT FROM cursors`)
		}
	}()
	ch := must(must(amqp.Dial(address)).Channel())
	log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := must(io.ReadAll(r.Body))
		if store(body) != nil {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		for variant == "right" && ch.IsClosed() {
			if conn, err := amqp.Dial(address); err == nil {
				ch = must(conn.Channel())
			}
		}
		ch.Publish("", "sold", false, false, amqp.Publishing{Body: body})
	})))
}
