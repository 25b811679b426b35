// This command stores and announces a photo, with version 4 of pgx.
package main

import (
	"context"
	"log"

	"github.com/jackc/pgx/v4/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"
)

func upload(ctx context.Context, db *pgxpool.Pool, ch *amqp.Channel, id string) error {
	if _, err := db.Exec(ctx, "INSERT INTO photos (id) VALUES ($1)", id); err != nil {
		return err
	}
	return ch.PublishWithContext(ctx, "", "photos", false, false, amqp.Publishing{Body: []byte(id)})
}

func main() {
	db, _ := pgxpool.Connect(context.Background(), "")
	conn, _ := amqp.Dial("")
	ch, _ := conn.Channel()
	log.Print(upload(context.Background(), db, ch, "a"))
}
