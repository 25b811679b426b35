// Command streams runs the service parcels on Redis Streams.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/test/delivery/parcels"
)

const stream, group = "scans", "parcels"

var (
	client   = redis.NewClient(&redis.Options{Addr: parcels.Address})
	consumer = fmt.Sprint("parcels-", os.Getpid())
	ctx      = context.Background()
	// claims is true if the consumer is going to claim abandoned entries.
	claims = parcels.Variant != "never-claims" && parcels.Variant != "keeps-its-name"
)

func main() {
	if err := client.XGroupCreateMkStream(ctx, stream, group, "$").Err(); err != nil && !redis.HasErrorPrefix(err, "BUSYGROUP") {
		log.Fatal(err)
	}
	if parcels.Variant == "keeps-its-name" {
		consumer = "parcels"
	}
	handle := parcels.Handler(func(id string, body []byte) error {
		return client.XAdd(ctx, &redis.XAddArgs{Stream: "notices", MaxLen: 1000, Approx: true, Values: []any{"event_id", id, "scan", body}}).Err()
	})
	for parcels.Running.Err() == nil {
		entries, err := next()
		for _, e := range entries {
			if err = handle([]byte(e.Values["scan"].(string))); err != nil {
				break
			}
			if parcels.Variant != "noack" {
				client.XAck(ctx, stream, group, e.ID)
			}
		}
		if err != nil && err != redis.Nil {
			time.Sleep(20 * time.Millisecond)
		}
	}
}

// next returns the consumer's own pending entries, or else those that another consumer has abandoned, or else new ones.
func next() ([]redis.XMessage, error) {
	entries, err := read("0")
	if err == nil && len(entries) == 0 && claims {
		claims = parcels.Variant != "claims-once"
		entries, _, err = client.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: stream, Group: group, Consumer: consumer, MinIdle: 5 * time.Minute, Start: "0"}).Result()
	}
	if err == nil && len(entries) == 0 {
		return read(">")
	}
	return entries, err
}

func read(cursor string) ([]redis.XMessage, error) {
	streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{
		Group: group, Consumer: consumer, Streams: []string{stream, cursor}, Count: 10, Block: time.Second, NoAck: parcels.Variant == "noack",
	}).Result()
	if err != nil {
		return nil, err
	}
	return streams[0].Messages, nil
}
