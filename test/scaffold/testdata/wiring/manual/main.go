package main

import (
	"database/sql"

	"github.com/nats-io/nats.go"
)

var (
	open func() *sql.DB
	nc   *nats.Conn
)

func migrate() {
	db, _ := sql.Open("pgx", "")
	defer db.Close()
}

func connect() nats.JetStream {
	js, _ := nc.JetStream()
	return js
}

func announce() error {
	_, err := connect().Publish("paid", nil)
	return err
}

func pay() error {
	open().Exec("UPDATE orders SET paid = true")
	return announce()
}

func main() {
	migrate()
	pay()
}
