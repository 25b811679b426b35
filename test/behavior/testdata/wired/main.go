// Command services runs the ledger, and stores the balances that it announces.
package main

import (
	"context"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/jmoiron/sqlx"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/ledger"
)

func main() {
	ctx, queue := context.Background(), os.Getenv("QUEUE")
	db, err := sqlx.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	conn, err := nats.Connect(os.Getenv("BROKER"), nats.Timeout(time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	consumer, err := js.CreateConsumer(ctx, queue, jetstream.ConsumerConfig{Durable: "ledger", AckWait: time.Hour})
	if err != nil {
		log.Fatal(err)
	}
	l := ledger.New(db, js, queue)
	_, err = consumer.Consume(func(m jetstream.Msg) {
		var err error
		if m.Data()[0] == '{' {
			err = l.Credit(ctx, m.Data())
		} else {
			_, err = db.ExecContext(ctx, "INSERT INTO documents (body) VALUES ($1) ON CONFLICT DO NOTHING", string(m.Data()))
		}
		if err != nil {
			log.Print(err)
			_ = m.NakWithDelay(time.Second)
			return
		}
		_ = m.Ack()
	})
	if err != nil {
		log.Fatal(err)
	}
	select {}
}
