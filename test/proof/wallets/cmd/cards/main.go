// Cards stores the cards that it gets from RabbitMQ.
package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/proof/wallets"
)

func main() {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	conn, err := amqp091.Dial(os.Getenv("AMQP_URL"))
	if err != nil {
		log.Fatal(err)
	}
	ch, err := conn.Channel()
	if err != nil {
		log.Fatal(err)
	}
	if _, err := ch.QueueDeclare("cards", true, false, false, false, nil); err != nil {
		log.Fatal(err)
	}
	log.Fatal(wallets.Wallets{Pool: pool}.ConsumeCards(ctx, ch))
}
