// Command cmd runs the service receipts as a consumer of the subject "orders".
//
// Usage:
//
//	cmd VARIANT LIBRARY MAIL_SERVER DATABASE NATS
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	_ "github.com/lib/pq"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/delivery/receipts"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	s := receipts.Service{Variant: os.Args[1], Send: receipts.NewMailer(os.Args[2], os.Args[3]), DB: must(sql.Open("postgres", os.Args[4]))}
	conn := must(nats.Connect(os.Args[5], nats.Timeout(time.Minute), nats.ReconnectWait(100*time.Millisecond)))
	defer conn.FlushTimeout(time.Second)
	stream := must(must(jetstream.New(conn)).CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "ORDERS", Subjects: []string{"orders"}}))
	consumer := must(stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{Durable: "receipts"}))
	consuming := must(consumer.Consume(func(m jetstream.Msg) {
		var o receipts.Order
		if json.Unmarshal(m.Data(), &o) != nil {
			m.Term()
		} else if err := s.AtLeastOnce(o); err != nil {
			log.Print(err)
			m.NakWithDelay(time.Minute)
		} else {
			m.Ack()
		}
	}))
	<-ctx.Done()
	consuming.Drain()
	<-consuming.Closed()
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
