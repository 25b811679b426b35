package main

import (
	"database/sql"

	"github.com/hibiken/asynq"
	amqp "github.com/rabbitmq/amqp091-go"
)

func withdraw(db *sql.DB, tasks *asynq.Client, request string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	tx.Exec("UPDATE accounts SET balance = balance - 100")
	if _, err := tasks.Enqueue(asynq.NewTask("payout", nil), asynq.TaskID(request)); err != nil {
		return err
	}
	return tx.Commit()
}

func pay(db *sql.DB, ch *amqp.Channel) error {
	db.Exec("UPDATE orders SET paid = true")
	return ch.Publish("orders", "paid", true, false, amqp.Publishing{})
}

func main() {
	db, _ := sql.Open("pgx", "")
	conn, _ := amqp.Dial("")
	ch, _ := conn.Channel()
	ch.NotifyReturn(make(chan amqp.Return))
	withdraw(db, asynq.NewClient(asynq.RedisClientOpt{}), "r1")
	pay(db, ch)
}
