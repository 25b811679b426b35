package main

import (
	"database/sql"
	"os"

	"github.com/IBM/sarama"
)

func pay(db *sql.DB, producer sarama.SyncProducer) int {
	db.Exec("UPDATE orders SET paid = true")
	if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: "paid"}); err != nil {
		return 1
	}
	return 0
}

func main() {
	db, _ := sql.Open("pgx", "")
	producer, err := sarama.NewSyncProducer([]string{"kafka:9092"}, nil)
	if err != nil {
		os.Exit(2)
	}
	if pay(db, producer) != 0 {
		os.Exit(3)
	}
	os.Exit(pay(db, producer))
}
