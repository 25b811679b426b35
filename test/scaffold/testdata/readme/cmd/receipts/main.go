// Receipts runs the consumer of test/project/testdata/readme, which has the README's first bug.
package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"example.com/shop"
)

func main() {
	ctx := context.Background()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	check(err)
	conn, err := nats.Connect(os.Getenv("NATS_URL"))
	check(err)
	js, err := jetstream.New(conn)
	check(err)
	stream, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "ORDERS", Subjects: []string{"orders.>"}})
	check(err)
	payments, err := stream.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "receipts", FilterSubject: "orders.paid"})
	check(err)
	check(shop.SubscribeToPayments(ctx, db, payments))
	select {}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
