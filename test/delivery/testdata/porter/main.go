// Porter stores parcels. Its argument says where they come from, and what else it does.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

var (
	role = os.Args[1]
	db   = must(sql.Open("postgres", os.Getenv("DATABASE")))
	conn = must(amqp.Dial(os.Getenv("BROKER")))
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	switch role {
	case "listens":
		listen(ctx)
	case "registers", "registers-and-drops":
		must(http.Post("http://registry.test/join", "", nil)).Body.Close()
		consume(ctx)
		must(http.Post("http://registry.test/leave", "", nil)).Body.Close()
	default:
		consume(ctx)
	}
	conn.Close()
}

// announce publishes a parcel's ID to an exchange of another service, without a confirmation.
func announce(id string) {
	ch := must(conn.Channel())
	defer ch.Close()
	must(0, ch.Publish("vans", "loaded", false, false, amqp.Publishing{MessageId: id, Body: []byte(id)}))
}

func consume(ctx context.Context) {
	ch := must(conn.Channel())
	if role != "expects a queue" {
		must(ch.QueueDeclare("parcels", true, false, false, false, nil))
	}
	if role == "binds" {
		must(0, ch.QueueBind("parcels", "#", "vans", false, nil))
	}
	deliveries := must(ch.Consume("parcels", "", false, false, false, false, nil))
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case d, ok := <-deliveries:
			if !ok {
				log.Fatal("the connection has ended")
			}
			handle(ctx, d)
		}
	}
}

func handle(ctx context.Context, d amqp.Delivery) {
	id := string(d.Body)
	must(db.Exec(`SELECT count(*) FROM shelves`))
	if role == "registers-and-drops" && ctx.Err() != nil {
		must(0, d.Ack(false))
		return
	}
	if _, err := db.Exec(`INSERT INTO parcels VALUES ($1) ON CONFLICT DO NOTHING`, id); err != nil {
		must(0, d.Reject(false))
		return
	}
	if role == "announces" {
		announce(id)
	}
	must(0, d.Ack(false))
}

// listen announces the rows of the outbox at its start and after each notification. It never polls.
func listen(ctx context.Context) {
	listener := pq.NewListener(os.Getenv("DATABASE"), time.Second, time.Second, nil)
	must(0, listener.Listen("outbox"))
	for ctx.Err() == nil {
		var id string
		if db.QueryRow(`SELECT id FROM outbox`).Scan(&id) == nil {
			announce(id)
			must(db.Exec(`DELETE FROM outbox WHERE id = $1`, id))
			continue
		}
		select {
		case <-ctx.Done():
		case <-listener.Notify:
		}
	}
}
