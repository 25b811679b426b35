package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"example.com/written/db"
)

var js jetstream.JetStream

func announce(ctx context.Context, id string) error {
	_, err := js.Publish(ctx, "orders", []byte(id))
	return err
}

func create(ctx context.Context, store db.Store, id string) error {
	arg := db.CreateOrderTxParams{
		ID: id,
		AfterCreate: func(id string) error {
			return announce(ctx, id)
		},
	}
	if err := store.CreateOrderTx(ctx, arg); err != nil {
		return err
	}
	return nil
}

func add(ctx context.Context, store db.Store, id string) error {
	if err := store.AddShipment(ctx, id); err != nil {
		return err
	}
	return announce(ctx, "shipped")
}

func addAll(ctx context.Context, store db.Store, ids []string) error {
	if err := store.Credit(ctx, ids).Close(); err != nil {
		return err
	}
	return announce(ctx, "credited")
}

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
	conn, err := nats.Connect(os.Getenv("NATS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	js, err = jetstream.New(conn)
	if err != nil {
		log.Fatal(err)
	}
	switch store := db.NewStore(pool); os.Args[1] {
	case "create":
		log.Print(create(ctx, store, os.Args[2]))
	case "add":
		log.Print(add(ctx, store, os.Args[2]))
	case "addAll":
		log.Print(addAll(ctx, store, os.Args[2:]))
	}
}
