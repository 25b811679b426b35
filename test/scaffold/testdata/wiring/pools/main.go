package main

import (
	"database/sql"

	"github.com/nats-io/nats.go"
)

type service struct {
	nats.JetStream
	db *sql.DB
}

func (s service) pay() error {
	s.db.Exec("UPDATE orders SET paid = true")
	_, err := s.Publish("paid", nil)
	return err
}

func open(name string) *sql.DB {
	db, _ := sql.Open("pgx", name)
	return db
}

func main() {
	reports := open("reports")
	reports.Ping()
	primary := open("primary")
	nc, _ := nats.Connect("bus")
	defer nc.Close()
	js, _ := nc.JetStream()
	js.Publish("started", nil)
	service{js, primary}.pay()
}
