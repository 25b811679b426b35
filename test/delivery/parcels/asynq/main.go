// Command asynq runs the service parcels as a worker of asynq.
package main

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/test/delivery/parcels"
)

func main() {
	locks := redis.NewClient(&redis.Options{Addr: parcels.Address})
	queues := asynq.RedisClientOpt{Addr: parcels.Address, DB: 2}
	client := asynq.NewClient(queues)
	handle := parcels.Handler(func(id string, body []byte) error {
		_, err := client.Enqueue(asynq.NewTask("notices", body), append(options(), asynq.TaskID(id))...)
		if errors.Is(err, asynq.ErrTaskIDConflict) && parcels.Variant != "fails-on-conflict" {
			return nil
		}
		return err
	})
	mux := asynq.NewServeMux()
	mux.HandleFunc("scans", func(ctx context.Context, t *asynq.Task) error {
		if parcels.Variant == "locks" {
			if !locks.SetNX(ctx, "lock", 1, time.Minute).Val() {
				return errors.New("another worker has the lock")
			}
			defer locks.Del(ctx, "lock")
		}
		err := handle(t.Payload())
		if err != nil && parcels.Variant == "skips-retry" {
			return errors.Join(err, asynq.SkipRetry)
		}
		return err
	})
	// Only the variants that put notices into the default queue work on them.
	mux.HandleFunc("notices", func(_ context.Context, t *asynq.Task) error {
		next := asynq.NewTask("mails", t.Payload(), asynq.Queue("mail"))
		if parcels.Variant == "reminds-forever" {
			next = asynq.NewTask("notices", t.Payload(), asynq.ProcessIn(time.Hour))
		}
		_, err := client.Enqueue(next)
		return err
	})
	server := asynq.NewServer(queues, asynq.Config{Queues: map[string]int{"default": 2, "low": 1}, LogLevel: asynq.WarnLevel})
	if err := server.Start(mux); err != nil {
		log.Fatal(err)
	}
	<-parcels.Running.Done()
	server.Shutdown()
}

// options returns the options of a notice.
func options() []asynq.Option {
	foreign := asynq.Queue("mail")
	switch parcels.Variant {
	case "retains", "fails-on-conflict":
		return []asynq.Option{foreign, asynq.Retention(24 * time.Hour)}
	case "retains-briefly":
		return []asynq.Option{foreign, asynq.Retention(10 * time.Minute)}
	case "mails-later", "reminds-forever":
		return []asynq.Option{asynq.ProcessIn(24 * time.Hour)}
	}
	return []asynq.Option{foreign}
}
