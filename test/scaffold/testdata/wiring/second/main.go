package main

import (
	"database/sql"

	"github.com/nats-io/nats.go"
)

func pay(db *sql.DB) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	tx.Exec("UPDATE orders SET paid = true")
	tx.Exec("INSERT INTO outbox_events (body) VALUES ('paid')")
	return tx.Commit()
}

func forward(db *sql.DB, js nats.JetStream) {
	for {
		var id int
		var body []byte
		if db.QueryRow("SELECT id, body FROM outbox_events ORDER BY id LIMIT 1").Scan(&id, &body) != nil {
			continue
		}
		if _, err := js.Publish("orders", body); err == nil {
			db.Exec("DELETE FROM outbox_events WHERE id = $1", id)
		}
	}
}

func main() {
	db, _ := sql.Open("pgx", "")
	nc, _ := nats.Connect("")
	js, _ := nc.JetStream()
	go forward(db, js)
	pay(db)
}
