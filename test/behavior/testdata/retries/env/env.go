// Package env connects the services to their servers.
package env

import (
	"database/sql"
	"log"
	"os"
)

// Address and Queue locate the messages.
var Address, Queue = os.Getenv("BROKER"), os.Getenv("QUEUE")

// Payload is the body of all messages.
type Payload struct{ ID, Text string }

func Must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func Store(db *sql.DB, text string) error {
	_, err := db.Exec("INSERT INTO documents (body) VALUES ($1) ON CONFLICT DO NOTHING", text)
	return err
}
