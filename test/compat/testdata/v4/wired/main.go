// The command runs each argument: book=ID, pay=ID, or credit=N, which handles N messages.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"

	"example.org/wired/outbox"
)

func main() {
	db, err := sql.Open("pgx", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	outbox.Start(db)
	defer outbox.Stop()
	conn, err := nats.Connect(os.Getenv("NATS_URL"), nats.Timeout(time.Minute), nats.MaxReconnects(-1))
	if err != nil {
		log.Fatal(err)
	}
	js, err := conn.JetStream()
	if err != nil {
		log.Fatal(err)
	}
	outbox.UseNATS("wired.main", js)
	client := redis.NewClient(&redis.Options{Network: "unix", Addr: os.Getenv("REDIS_SOCKET")})
	bus := &Bus{client}
	outbox.UseBusPublish("wired.main.bus", bus)
	ctx := context.Background()
	for _, arg := range os.Args[1:] {
		switch verb, value, _ := strings.Cut(arg, "="); verb {
		case "book":
			err = book(ctx, db, bus, value)
		case "pay":
			err = pay(ctx, db, js, value)
		case "credit":
			n, _ := strconv.Atoi(value)
			err = consume(ctx, db, js, n)
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
