// Command producers places the orders in $ORDERS through one service, prints "done", and
// keeps relaying the outbox.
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
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverdatabasesql"

	"example.com/services/aftercommit"
	"example.com/services/ambient"
	"example.com/services/dualwrite"
	"example.com/services/events"
	"example.com/services/helper"
	"example.com/services/insidetx"
	"example.com/services/job"
	"example.com/services/joined"
	"example.com/services/literal"
	"example.com/services/otherbus"
	"example.com/services/remotejob"
	"example.com/services/rowafter"
	"example.com/services/rowpool"
)

func main() {
	ctx := context.Background()
	db, err := sql.Open("pgx", os.Getenv("DATABASE"))
	check(err)
	queueDB, err := sql.Open("pgx", os.Getenv("QUEUE_DATABASE"))
	check(err)
	jobs, err := river.NewClient(riverdatabasesql.New(db), &river.Config{})
	check(err)
	remote, err := river.NewClient(riverdatabasesql.New(queueDB), &river.Config{})
	check(err)
	conn, err := nats.Connect(os.Getenv("NATS"), nats.Timeout(time.Minute))
	check(err)
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(time.Minute))
	check(err)
	bus := events.NewBus(js, "shop.")
	store := &events.Store{DB: db}

	for _, id := range strings.Fields(os.Getenv("ORDERS")) {
		switch os.Args[1] {
		case "aftercommit":
			err = aftercommit.Place(ctx, db, bus, id)
		case "insidetx":
			err = insidetx.Place(ctx, db, bus, id)
		case "literal":
			err = literal.Place(ctx, db, bus, id)
		case "ambient":
			err = ambient.Place(ctx, store, bus, id)
		case "joined":
			err = joined.Place(ctx, store, bus, id)
		case "dualwrite":
			err = dualwrite.Place(ctx, db, bus, id)
		case "helper":
			err = helper.Place(ctx, db, bus, id)
		case "rowafter":
			err = rowafter.Place(ctx, db, id)
		case "rowpool":
			err = rowpool.Place(ctx, db, id)
		case "job":
			err = job.Place(ctx, db, jobs, id)
		case "remotejob":
			err = remotejob.Place(ctx, db, remote, id)
		case "otherbus":
			err = otherbus.Place(ctx, db, events.NewBus(js, "other."), id)
		}
		log.Println(id, err)
	}
	log.Println("done")
	for {
		if events.Relay(ctx, db, bus) != nil {
			time.Sleep(50 * time.Millisecond)
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
