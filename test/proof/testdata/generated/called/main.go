// This service consumes from RabbitMQ through the generated inbox, and publishes there through the generated outbox.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/proof/inbox"
	"github.com/deliverylint/deliverylint/test/proof/outbox"
)

func main() {
	log.Fatal(run(context.Background()))
}

func run(ctx context.Context) error {
	driver, url := "mysql", os.Getenv("DATABASE_URL")
	if strings.HasPrefix(url, "postgres:") {
		driver = "pgx"
	}
	db, err := sql.Open(driver, url)
	if err != nil {
		return err
	}
	dial := func() (*amqp.Connection, error) { return amqp.Dial(os.Getenv("AMQP_URL")) }
	conn, err := dial()
	if err != nil {
		return err
	}
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	if err := ch.ExchangeDeclare("shop", amqp.ExchangeTopic, true, false, false, false, nil); err != nil {
		return err
	}
	queue, err := ch.QueueDeclare(os.Getenv("AMQP_QUEUE"), true, false, false, false, nil)
	if err != nil {
		return err
	}
	go outbox.NewRelay(db, outbox.NewAMQP(dial, "shop")).Run(ctx)

	deliveries, err := ch.Consume(queue.Name, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err = credit(ctx, db, string(d.Body)); err == nil {
			err = d.Ack(false)
		} else {
			log.Print(err)
			time.Sleep(20 * time.Millisecond)
			err = d.Nack(false, true)
		}
		if err != nil {
			return err
		}
	}
	return amqp.ErrClosed
}

// credit adds a cent to the one account, for the message with the given ID.
func credit(ctx context.Context, db *sql.DB, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if isFirst, err := inbox.Once(ctx, tx, "credits", id); err != nil || !isFirst {
		return err
	}
	if _, err := tx.ExecContext(ctx, `UPDATE accounts SET cents = cents + 1 WHERE id = 'e0'`); err != nil {
		return err
	}
	if err := outbox.Enqueue(ctx, tx, outbox.Message{Topic: "account.credited", Key: []byte("e0"), Payload: []byte(id)}); err != nil {
		return err
	}
	return tx.Commit()
}
