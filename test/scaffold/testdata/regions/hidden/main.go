// This command handles a message for each argument. Its handler cannot name the pool.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.com/written/ledger"
)

type Event struct{ ID, Order string }

//deliverylint:handler broker=nats ack=return on-error=redeliver message=2
func handle(ctx context.Context, l *ledger.Ledger, e Event) error {
	return l.Add(ctx, e.Order)
}

func main() {
	db, err := sql.Open("pgx", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	l := ledger.New(db)
	for _, id := range os.Args[1:] {
		if err := handle(context.Background(), l, Event{id, id}); err != nil {
			log.Fatal(err)
		}
	}
}
