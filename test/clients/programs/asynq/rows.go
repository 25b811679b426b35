// Package asynq holds the rows for hibiken/asynq.
package asynq

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

func connect() *redis.Client {
	options, err := redis.ParseURL(env.Broker)
	if err != nil {
		log.Fatal(err)
	}
	return redis.NewClient(options)
}

func server(queue string) *asynq.Server {
	return asynq.NewServerFromRedisClient(connect(), asynq.Config{Concurrency: 2, Queues: map[string]int{queue: 1}, TaskCheckInterval: 200 * time.Millisecond})
}

// ReturnError returns the error, so that the task is retried.
func ReturnError(context.Context) error {
	const topic = "asynq-ReturnError"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		return store.Save(ctx, string(task.Payload()))
	})
	return server(topic).Run(mux)
}

// ReturnNil logs the error and returns nil.
func ReturnNil(context.Context) error {
	const topic = "asynq-ReturnNil"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		if err := store.Save(ctx, string(task.Payload())); err != nil {
			log.Print(err)
		}
		return nil
	})
	return server(topic).Run(mux)
}

// Panic shows that a panic counts as an error.
func Panic(context.Context) error {
	const topic = "asynq-Panic"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		if err := store.Save(ctx, string(task.Payload())); err != nil {
			panic(err)
		}
		return nil
	})
	return server(topic).Run(mux)
}

// SkipRetry shows that SkipRetry keeps the task in the archive.
func SkipRetry(context.Context) error {
	const topic = "asynq-SkipRetry"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		if err := store.Save(ctx, string(task.Payload())); err != nil {
			return fmt.Errorf("%v: %w", err, asynq.SkipRetry)
		}
		return nil
	})
	return server(topic).Run(mux)
}

// RevokeTask shows that RevokeTask drops the task.
func RevokeTask(context.Context) error {
	const topic = "asynq-RevokeTask"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		if err := store.Save(ctx, string(task.Payload())); err != nil {
			return fmt.Errorf("%v: %w", err, asynq.RevokeTask)
		}
		return nil
	})
	return server(topic).Run(mux)
}

// Goroutine returns while a goroutine does the work.
func Goroutine(context.Context) error {
	const topic = "asynq-Goroutine"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		go func() {
			if err := store.Save(context.WithoutCancel(ctx), string(task.Payload())); err != nil {
				log.Fatal(err)
			}
		}()
		return nil
	})
	return server(topic).Run(mux)
}

// HandlerFunc logs the error in a function that is given to Run without a ServeMux.
func HandlerFunc(context.Context) error {
	const topic = "asynq-HandlerFunc"
	return server(topic).Run(asynq.HandlerFunc(func(ctx context.Context, task *asynq.Task) error {
		if err := store.Save(ctx, string(task.Payload())); err != nil {
			log.Print(err)
		}
		return nil
	}))
}

// Middleware returns the error to a middleware that only logs it.
func Middleware(context.Context) error {
	const topic = "asynq-Middleware"
	mux := asynq.NewServeMux()
	mux.HandleFunc(topic, func(ctx context.Context, task *asynq.Task) error {
		return store.Save(ctx, string(task.Payload()))
	})
	mux.Use(func(next asynq.Handler) asynq.Handler {
		return asynq.HandlerFunc(func(ctx context.Context, task *asynq.Task) error {
			if err := next.ProcessTask(ctx, task); err != nil {
				log.Print(err)
			}
			return nil
		})
	})
	return server(topic).Run(mux)
}

// RelayEnqueue marks a row after EnqueueContext.
func RelayEnqueue(ctx context.Context) error {
	const output = "asynq-RelayEnqueue-out"
	client := asynq.NewClientFromRedisClient(connect())
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if _, err := client.EnqueueContext(ctx, asynq.NewTask(output, []byte(e.Payload)), asynq.Queue(output)); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
