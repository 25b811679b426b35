package main

import (
	"database/sql"

	"github.com/nats-io/nats.go"
)

var (
	db       *sql.DB
	sequence uint64
)

func connect(url string) (*nats.Conn, nats.JetStream) {
	nc, _ := nats.Connect(url)
	js, _ := nc.JetStream()
	return nc, js
}

func pay(nc *nats.Conn, js nats.JetStream) error {
	db.Exec("UPDATE orders SET paid = true")
	return announce(nc, js)
}

func announce(nc *nats.Conn, js nats.JetStream) error {
	js.Publish("a", nil)
	js.PublishAsync("b", nil)
	js.Publish("c", nil, nats.ExpectLastSequence(1))
	ack, _ := js.Publish("d", nil)
	sequence = ack.Sequence
	return nc.Publish("e", nil)
}

func main() {
	pay(connect("europe"))
	pay(connect("asia"))
}
