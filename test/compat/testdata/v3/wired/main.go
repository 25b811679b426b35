// The command stores and announces an order for each argument, client:topic=id.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"
	"time"

	"example.org/platform"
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
	conn, err := nats.Connect(os.Getenv("NATS_URL"), nats.Timeout(time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	outbox.UseCoreNATS("wired.main", conn)
	js, err := conn.JetStream()
	if err != nil {
		log.Fatal(err)
	}
	outbox.UseNATS("wired.main.js", js)
	client := redis.NewClient(&redis.Options{Network: "unix", Addr: os.Getenv("REDIS_SOCKET")})
	outbox.UseRedis("wired.main.client", client)
	bus := &Bus{platform.Dial()}
	outbox.UseBusPublish("wired.main.bus", bus)
	ctx := context.Background()
	for _, arg := range os.Args[1:] {
		via, message, _ := strings.Cut(arg, ":")
		topic, id, _ := strings.Cut(message, "=")
		switch via {
		case "core":
			err = viaCore(ctx, db, conn, topic, id)
		case "stream":
			err = viaStream(ctx, db, js, topic, id)
		case "redis":
			err = viaRedis(ctx, db, client, topic, id)
		case "bus":
			err = viaBus(ctx, db, bus, topic, id)
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
