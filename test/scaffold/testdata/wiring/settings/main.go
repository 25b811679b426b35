// Both connections use the same settings, although one reads them from a field.
package main

import (
	"database/sql"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

type settings struct{ Host string }

func load() *settings { return &settings{Host: os.Getenv("HOST")} }

func dial(s *settings) (*amqp.Connection, error) { return amqp.Dial("amqp://" + s.Host) }

type server struct{ settings *settings }

func (s *server) run(db *sql.DB) {
	conn, _ := dial(s.settings)
	ch, _ := conn.Channel()
	db.Exec("INSERT INTO orders (id) VALUES (1)")
	ch.Publish("", "orders", false, false, amqp.Publishing{})
}

func main() {
	s := load()
	dial(s)
	db, _ := sql.Open("pgx", os.Getenv("DSN"))
	(&server{settings: s}).run(db)
}
