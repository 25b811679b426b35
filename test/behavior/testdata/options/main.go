// Command options is like producers, for one service that calls the variadic Publish of JetStream itself.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/orders"
)

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DATABASE"))
	check(err)
	conn, err := nats.Connect(os.Getenv("NATS"), nats.Timeout(time.Minute))
	check(err)
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	check(err)
	for _, id := range strings.Fields(os.Getenv("ORDERS")) {
		log.Println(orders.Place(ctx, db, js, id))
	}
	log.Println("done")
	for {
		if orders.Relay(ctx, db, js) != nil {
			time.Sleep(50 * time.Millisecond)
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
