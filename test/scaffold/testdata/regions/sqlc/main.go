package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go/jetstream"

	"example.com/written/db"
)

//deliverylint:handler broker=nats ack=return on-error=redeliver message=2
func ship(ctx context.Context, store db.Store, msg jetstream.Msg) error {
	return store.AddShipment(ctx, string(msg.Data()))
}

//deliverylint:handler broker=nats ack=return on-error=redeliver message=2
func credit(ctx context.Context, store db.Store, msg jetstream.Msg) error {
	return store.Credit(ctx, []string{string(msg.Data())}).Close()
}

func main() {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	store := db.NewStore(pool)
	log.Print(store.AddShipment(ctx, os.Args[1]))
}
