package main

import (
	"database/sql"
	"log"

	"github.com/nats-io/nats.go"
)

type router struct{ pools []*sql.DB }

func (r *router) Close() {
	for _, db := range r.pools {
		db.Close()
	}
}

func open(names ...string) *router {
	var pools []*sql.DB
	for _, name := range names {
		db, err := sql.Open("pgx", name)
		if err != nil {
			log.Fatal(err)
		}
		pools = append(pools, db)
	}
	return &router{pools}
}

func run() error {
	shards := open("east", "west")
	defer func() { shards.Close() }()
	nc, _ := nats.Connect("bus")
	defer nc.Close()
	js, _ := nc.JetStream()
	shards.pools[0].Exec("UPDATE orders SET paid = true")
	_, err := js.Publish("paid", nil)
	return err
}

func main() { log.Print(run()) }
