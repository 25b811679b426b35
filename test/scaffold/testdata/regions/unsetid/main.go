package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
	amqp "github.com/rabbitmq/amqp091-go"
)

type Shop struct {
	db *sql.DB
	ch *amqp.Channel
}

func (s *Shop) Place(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.ch.PublishWithContext(ctx, "", "orders.placed", false, false, amqp.Publishing{Body: []byte(id)})
}

func (s *Shop) Ship(ctx context.Context, d amqp.Delivery) error {
	_, err := s.db.ExecContext(ctx, "INSERT INTO shipments (order_id) VALUES ($1)", string(d.Body))
	return err
}

//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1
func (s *Shop) Credit(ctx context.Context, d amqp.Delivery) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET n = n + 1 WHERE id = $1", string(d.Body)); err != nil {
		return err
	}
	return tx.Commit()
}

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DB"))
	if err != nil {
		log.Fatal(err)
	}
	conn, err := amqp.Dial(os.Getenv("AMQP"))
	if err != nil {
		log.Fatal(err)
	}
	ch, err := conn.Channel()
	if err != nil {
		log.Fatal(err)
	}
	s := &Shop{db, ch}
	if len(os.Args) > 1 {
		log.Print(s.Place(ctx, os.Args[1]))
		return
	}
	ds, err := ch.Consume("orders.placed", "", false, false, false, false, nil)
	if err != nil {
		log.Fatal(err)
	}
	for d := range ds {
		if err := s.Ship(ctx, d); err != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
}
