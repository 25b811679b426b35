// Example runs one of the examples whose wrong form is not among the services, as cmd/service runs those.
package main

import (
	"bufio"
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/redis/go-redis/v9"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"github.com/deliverylint/deliverylint/test/proof/examples/acks"
	"github.com/deliverylint/deliverylint/test/proof/examples/redisleft"
	"github.com/deliverylint/deliverylint/test/proof/examples/redislist"
	"github.com/deliverylint/deliverylint/test/proof/examples/relay"
	"github.com/deliverylint/deliverylint/test/proof/examples/returned"
	"github.com/deliverylint/deliverylint/test/proof/examples/startrelay"
	"github.com/deliverylint/deliverylint/test/proof/examples/upserts"
	"github.com/deliverylint/deliverylint/test/proof/examples/webhook"
	"github.com/deliverylint/deliverylint/test/proof/examples/withgorm"
	"github.com/deliverylint/deliverylint/test/proof/examples/withmongo"
	"github.com/deliverylint/deliverylint/test/proof/services/consume"
	"github.com/deliverylint/deliverylint/test/proof/services/env"
)

func main() {
	if err := run(context.Background(), os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, name string) error {
	if name == "acks" {
		return acks.Send(ctx, os.Args[2], []byte("parcel"))
	}
	db, err := env.DB()
	if err != nil {
		return err
	}
	js, err := env.JetStream()
	if err != nil {
		return err
	}
	consumer, err := js.Consumer(ctx, "EVENTS", "service")
	if err != nil {
		return err
	}
	switch example, part, _ := strings.Cut(name, "_"); example {
	case "idle":
		return startrelay.Run(ctx, db, js)
	case "returned":
		return returned.New(db).Run(ctx, consumer)
	case "webhook":
		return forward(ctx, consumer, webhook.New(db).Routes())
	case "redislist":
		return redislist.New(db).Run(ctx, redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR")}))
	case "redisleft":
		return redisleft.New(db).Run(ctx, redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR")}))
	case "upserts":
		tracker := upserts.Tracker{DB: db}
		switch part {
		case "gorm":
			tracker.ORM, err = openORM(db)
		case "mongo":
			tracker.Documents, err = openDocuments()
		}
		if err != nil {
			return err
		}
		return tracker.Run(ctx, part, consumer)
	case "relay":
		if part == "idle" {
			return relay.New(db, js).Relay(ctx)
		}
		return serve(ctx, relay.New(db, js).Pay)
	case "withgorm":
		orm, err := openORM(db)
		if err != nil {
			return err
		}
		return runShop(ctx, withgorm.New(orm, js), part, consumer)
	case "withmongo":
		documents, err := openDocuments()
		if err != nil {
			return err
		}
		return runShop(ctx, withmongo.New(documents, js), part, consumer)
	}
	return fmt.Errorf("no example is called %s", name)
}

func openORM(db *sql.DB) (*gorm.DB, error) {
	return gorm.Open(postgres.New(postgres.Config{Conn: db}), &gorm.Config{Logger: logger.Discard})
}

func openDocuments() (*mongo.Database, error) {
	client, err := mongo.Connect(options.Client().ApplyURI(os.Getenv("MONGO_URL")))
	if err != nil {
		return nil, err
	}
	return client.Database(os.Getenv("MONGO_DATABASE")), nil
}

type shop interface {
	RunCredits(context.Context, jetstream.Consumer) error
	RunShipments(context.Context, jetstream.Consumer) error
	Pay(ctx context.Context, id string) error
	Relay(context.Context) error
}

func runShop(ctx context.Context, s shop, part string, consumer jetstream.Consumer) error {
	switch part {
	case "credits":
		return s.RunCredits(ctx, consumer)
	case "shipments":
		return s.RunShipments(ctx, consumer)
	case "idle":
		return s.Relay(ctx)
	}
	return serve(ctx, s.Pay)
}

// serve reads an order's ID a line, and answers each with a line.
func serve(ctx context.Context, pay func(context.Context, string) error) error {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		fmt.Println(pay(ctx, lines.Text()) == nil)
	}
	return lines.Err()
}

// forward plays the sender of a webhook: it posts each message until the answer is 200.
func forward(ctx context.Context, consumer jetstream.Consumer, routes http.Handler) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	go http.Serve(listener, routes)
	return consume.Run(ctx, consumer, func(_ context.Context, data []byte) error {
		resp, err := http.Post("http://"+listener.Addr().String()+"/webhooks/parcels", "text/plain", bytes.NewReader(data))
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return errors.New(resp.Status)
		}
		return nil
	})
}
