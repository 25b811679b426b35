// Relays publishes in transactions of the broker, and through clients whose success says less than it seems to.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"time"

	"github.com/IBM/sarama"
	wnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
	"github.com/riverqueue/river"
)

var (
	db     *sql.DB
	pool   *pgxpool.Pool
	jobs   *river.Client[pgx.Tx]
	out, _ = sarama.NewSyncProducer(nil, nil)
)

func main() {
	http.HandleFunc("/a", func(_ http.ResponseWriter, r *http.Request) { log.Print(commitsAfterWrite(r.FormValue("id"))) })
	http.HandleFunc("/b", func(_ http.ResponseWriter, r *http.Request) { log.Print(batchBegins(r.Context(), r.FormValue("id"))) })
	go http.ListenAndServe("", nil)
	core, _ := wnats.NewPublisher(wnats.PublisherConfig{JetStream: wnats.JetStreamConfig{Disabled: true}}, nil)
	stream, _ := wnats.NewPublisher(wnats.PublisherConfig{}, nil)
	for range time.Tick(time.Second) {
		log.Print(marksLast(), marksFirst(), ignoresCommit(), toCore(core), toStream(stream), pipelined(redis.NewClient(nil)))
	}
}

func commitsAfterWrite(id string) error {
	out.BeginTxn()
	if _, _, err := out.SendMessage(&sarama.ProducerMessage{Topic: "order.placed", Value: sarama.StringEncoder(id)}); err != nil {
		return err
	}
	if _, err := db.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		out.AbortTxn()
		return err
	}
	return out.CommitTxn() // publishoutsidetx: dual-write
}

type shipment struct{ ID string }

func (shipment) Kind() string { return "shipment" }

func batchBegins(ctx context.Context, id string) error {
	var batch pgx.Batch
	batch.BeginTx(pgx.TxOptions{})
	batch.Queue("INSERT INTO orders (id) VALUES ($1)", id)
	results := pool.SendBatch(ctx, &batch)
	tx := results.Tx()
	defer tx.Rollback(ctx)
	if err := results.Close(); err != nil {
		return err
	}
	if _, err := jobs.InsertTx(ctx, tx, shipment{id}, nil); err != nil { // publishoutsidetx: outbox-in-tx
		return err
	}
	return tx.Commit(ctx)
}

func next() (id string, err error) {
	err = db.QueryRow("SELECT id, body FROM outbox WHERE sent_at IS NULL LIMIT 1").Scan(&id, new([]byte))
	return id, err
}

func mark(id string) error {
	_, err := db.Exec("UPDATE outbox SET sent_at = now() WHERE id = $1", id)
	return err
}

func marksLast() error {
	id, err := next()
	if err != nil {
		return err
	}
	out.BeginTxn()
	if _, _, err := out.SendMessage(&sarama.ProducerMessage{Value: sarama.StringEncoder(id)}); err != nil { // outboxrelay: mark-after-publish
		return err
	}
	if err := out.CommitTxn(); err != nil {
		return err
	}
	return mark(id)
}

func marksFirst() error {
	id, err := next()
	if err != nil {
		return err
	}
	out.BeginTxn()
	if _, _, err := out.SendMessage(&sarama.ProducerMessage{Value: sarama.StringEncoder(id)}); err != nil { // outboxrelay: mark-before-confirm
		return err
	}
	if err := mark(id); err != nil {
		return err
	}
	return out.CommitTxn()
}

func ignoresCommit() error {
	id, err := next()
	if err != nil {
		return err
	}
	out.BeginTxn()
	if _, _, err := out.SendMessage(&sarama.ProducerMessage{Value: sarama.StringEncoder(id)}); err != nil { // outboxrelay: mark-before-confirm
		return err
	}
	out.CommitTxn()
	return mark(id)
}

func toCore(p message.Publisher) error {
	id, err := next()
	if err != nil {
		return err
	}
	if err := p.Publish("a", message.NewMessage(id, nil)); err != nil { // outboxrelay: relay-unresolved
		return err
	}
	return mark(id)
}

func toStream(p message.Publisher) error {
	id, err := next()
	if err != nil {
		return err
	}
	if err := p.Publish("a", message.NewMessage(id, nil)); err != nil { // outboxrelay: mark-after-publish
		return err
	}
	return mark(id)
}

func pipelined(c *redis.Client) error {
	id, err := next()
	if err != nil {
		return err
	}
	ctx, pipe := context.Background(), c.Pipeline()
	if err := pipe.XAdd(ctx, &redis.XAddArgs{Stream: "a", Values: []string{"id", id}}).Err(); err != nil { // outboxrelay: mark-before-confirm
		return err
	}
	if err := mark(id); err != nil {
		return err
	}
	_, err = pipe.Exec(ctx)
	return err
}
