// Command redis passes each ID in $IDS to one service, prints "done", and keeps running.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/redis/go-redis/v9"

	"example.com/services/cache"
	"example.com/services/helper"
	"example.com/services/list"
	"example.com/services/stream"
	"example.com/services/wrapped"
)

const cents = 1<<53 + 1 // a float64 would round it

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DATABASE"))
	if err != nil {
		log.Fatal(err)
	}
	first := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), ClientName: "stream"})
	second := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), ClientName: "list"})
	third := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), ClientName: "wrapped"})
	fourth := redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), ClientName: "helper"})
	entries := stream.New(db, first)
	items := list.New(db, second)
	bus := &wrapped.Bus{Client: third}
	events := wrapped.New(db, bus)
	for _, id := range strings.Fields(os.Getenv("IDS")) {
		switch os.Args[1] {
		case "stream":
			log.Println(entries.Place(ctx, id, cents))
		case "list":
			log.Println(items.Place(ctx, id, cents))
		case "wrapped":
			log.Println(events.Place(ctx, id, cents))
		case "helper":
			log.Println(helper.Place(ctx, db, fourth, id))
		case "cache":
			log.Println(cache.Handle(ctx, db, first, cache.Credited{EventID: id, Account: "a"}))
		}
	}
	log.Println("done")
	time.Sleep(time.Hour)
}
