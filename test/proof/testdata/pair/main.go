// This program takes a payment and announces it through a called outbox, or credits the announced
// payments. Neither side knows of a message ID.
package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/proof/outbox"
)

type service struct {
	db *sql.DB
	js jetstream.JetStream
}

func (s *service) pay(ctx context.Context, account string) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `INSERT INTO payments (account) VALUES ($1)`, account); err != nil {
		return err
	}
	if err := outbox.Enqueue(ctx, tx, outbox.Message{Topic: "orders.paid", Payload: []byte(account)}); err != nil {
		return err
	}
	return tx.Commit()
}

func (s *service) credit(m jetstream.Msg) {
	if _, err := s.db.ExecContext(context.Background(), `UPDATE accounts SET balance = balance + 100 WHERE id = $1`, string(m.Data())); err != nil {
		log.Print(err)
		m.NakWithDelay(time.Second)
		return
	}
	m.Ack()
}

func (s *service) consume(ctx context.Context) error {
	consumer, err := s.js.CreateOrUpdateConsumer(ctx, "EVENTS", jetstream.ConsumerConfig{Durable: "credits", FilterSubject: "orders.paid"})
	if err != nil {
		return err
	}
	if _, err := consumer.Consume(s.credit); err != nil {
		return err
	}
	select {}
}

func main() {
	db, err := sql.Open("pgx", os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	conn, err := nats.Connect(os.Args[2], nats.Timeout(time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	relayCtx, stop := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- outbox.NewRelay(db, outbox.NewNATS(js)).Run(relayCtx) }()
	s := &service{db, js}
	switch os.Args[1] {
	case "pay":
		err = s.pay(context.Background(), "ann")
	case "consume":
		err = s.consume(context.Background())
	}
	stop()
	if err := errors.Join(err, <-done); err != nil {
		log.Fatal(err)
	}
}
