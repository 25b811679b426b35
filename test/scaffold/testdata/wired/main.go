// Wired publishes through each supported client. It knows nothing of an outbox.
package main

import (
	"context"
	"database/sql"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
)

// A bus publishes a message, and returns the next one that the broker has received: a
// description and, apart from that, its ID.
type bus struct {
	publish func(ctx context.Context, body string) error
	receive func() (text, id string)
}

var (
	buses = map[string]func(topic string) bus{}
	// contract is set by a file that is added after wiring.
	contract func(*sql.DB, bus)
)

func main() {
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		panic(err)
	}
	defer db.Close()
	contract(db, buses[os.Args[1]](os.Args[1]))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
