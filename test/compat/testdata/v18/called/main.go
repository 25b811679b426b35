// The command makes each change for each argument, and runs until its input ends.
package main

import (
	"context"
	"database/sql"
	"io"
	"log"
	"os"
	"time"

	"github.com/redis/go-redis/v9"

	"example.org/wired/orders"
)

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	client := redis.NewClient(&redis.Options{Network: "unix", Addr: os.Getenv("REDIS_SOCKET")})
	publisher := &orders.Bus{Client: client}
	stopOutbox := orders.StartOutbox(db, publisher)
	defer stopOutbox()
	service := &orders.Service{DB: db, Bus: publisher}
	at := time.Date(2027, 3, 15, 9, 0, 0, 0, time.FixedZone("CET", 3600))
	for _, id := range os.Args[1:] {
		if err := service.Book(ctx, id, at); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
		if err := service.Upload(ctx, id, "plan"); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
		if err := service.Move(ctx, id, 7, at); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
		if err := service.Cancel(ctx, id); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
		if err := service.Count(ctx, id); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
		if err := service.Forward(ctx, id); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
		if err := service.Note(ctx, id, []int{1, 2}); err != nil {
			stopOutbox()
			log.Fatal(err)
		}
	}
	io.Copy(io.Discard, os.Stdin)
}
