// Package env opens what the programs of this suite use.
package env

import (
	"database/sql"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func DB() *sql.DB {
	db, err := sql.Open("pgx", os.Getenv("DATABASE"))
	Check(err)
	return db
}

// JetStream is slow, so that a relay which is already running gets to its first row.
func JetStream() jetstream.JetStream {
	time.Sleep(500 * time.Millisecond)
	conn, err := nats.Connect(os.Getenv("NATS"))
	Check(err)
	js, err := jetstream.New(conn)
	Check(err)
	return js
}

func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
