// Command tally counts orders in the Redis at a fixed address, and announces each through an outbox there.
package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

var count = redis.NewScript(`
	if redis.call('SET', KEYS[1], 1, 'NX') then
		redis.call('INCR', 'orders')
		redis.call('RPUSH', 'outbox', ARGV[1])
	end
	return 0`)

func main() {
	options := &redis.Options{Addr: "redis:6379", Username: "tally", Password: "hunter2-7f3a", DB: 3}
	if os.Getenv("TLS") != "" {
		options.TLSConfig = &tls.Config{ServerName: "redis"}
	}
	client := redis.NewClient(options)
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			if err := relay(context.Background(), client); err != nil && err != redis.Nil {
				log.Print(err)
			}
		}
	}()
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		order, _ := io.ReadAll(r.Body)
		if err := count.Run(r.Context(), client, []string{"seen:" + string(order)}, fmt.Sprintf(`{"event_id": %q}`, order)).Err(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})))
}

func relay(ctx context.Context, client *redis.Client) error {
	event, err := client.LIndex(ctx, "outbox", 0).Result()
	if err != nil {
		return err
	}
	send := func() error { return client.Publish(ctx, "counted", event).Err() }
	mark := func() error { return client.LRem(ctx, "outbox", 1, event).Err() }
	if os.Getenv("FLAW") == "mark-first" {
		send, mark = mark, send
	}
	if err := send(); err != nil {
		return err
	}
	return mark()
}
