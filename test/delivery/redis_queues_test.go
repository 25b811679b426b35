package delivery

import (
	"context"
	"errors"
	"testing"
	"time"

	redisv8 "github.com/go-redis/redis/v8"
	"github.com/hibiken/asynq"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

// This file tests what the table of flaws in parcels_test.go leaves out for the queues in Redis.

func TestQueuesInRedis(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	runCases(t, redisQueueCases(), isLong, postgres, moduleSetting(t))
}

func redisQueueCases() []testCase { return append(asynqCases(), streamCases()...) }

func asynqCases() []testCase {
	worker := func(variant string, task redistest.Task, stopAt ...string) func(*testing.T) {
		s := parcelsService("asynq", variant, redistest.Addr, redistest.TaskSender)
		s.StopAt = stopAt
		task.Type = "scans"
		return testParcels(variant, s, func(body string) redistest.Task {
			task.Body = body
			return task
		})
	}
	const crash, failure = "^message_1$/^crash_at_COMMIT", "^message_1$/^failure_at_COMMIT"
	return []testCase{
		{name: "asynq archives at once", only: failure, test: worker("skips-retry", redistest.Task{})},
		{name: "asynq without retries", only: crash, test: worker("right", redistest.Task{Queue: "low", ID: "scan", MaxRetry: redistest.NoRetry})},
		{name: "asynq outlasts a lock", only: crash, test: worker("locks", redistest.Task{MaxRetry: 2})},
		{name: "asynq schedules", only: "^message_1$/^duplicate$", fails: `marks the task as done.*publish mails.*copies of mails`, test: worker("mails-later", redistest.Task{})},
		{name: "asynq with StopAt", only: crash, test: worker("reminds-forever", redistest.Task{}, "publish:notices")},
		{name: "asynq client", test: enqueuing(asynq.TaskID("e1"), asynq.Retention(24*time.Hour))},
		{name: "asynq client unique", only: "^message_1$/^duplicate$", fails: `copies of welcome`, test: enqueuing(asynq.Unique(24 * time.Hour))},
		{name: "asynq client unique and late", only: "^message_1$/duplicate", test: enqueuing(asynq.Unique(time.Hour), asynq.ProcessAt(time.Now().Add(24*time.Hour)))},
		{name: "asynq groups", fails: `groups of tasks, which are not supported`, test: enqueuing(asynq.Group("digest"))},
	}
}

// enqueuing returns an in-process test of a handler that only enqueues a task with the given options.
func enqueuing(options ...asynq.Option) func(*testing.T) {
	return func(t *testing.T) {
		deliverytest.Service[string]{
			Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				client := asynq.NewClient(asynq.RedisClientOpt{Addr: redistest.Addr(p)})
				p.Cleanup(func() { client.Close() })
				return func(ctx context.Context, user string) error {
					_, err := client.EnqueueContext(ctx, asynq.NewTask("welcome", []byte(user)), options...)
					if errors.Is(err, asynq.ErrTaskIDConflict) || errors.Is(err, asynq.ErrDuplicateTask) {
						return nil
					}
					return err
				}, nil
			},
		}.Messages(t, "ann")
	}
}

func streamCases() []testCase {
	// producing returns an in-process test of a handler that stores a user and adds an entry, in a transaction if isAtomic is true.
	producing := func(address func(*deliverytest.Process) string, isAtomic bool) func(*testing.T) {
		return func(t *testing.T) {
			deliverytest.Service[string]{
				Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
					client := redisv8.NewClient(&redisv8.Options{Addr: address(p), MaxRetries: -1})
					p.Cleanup(func() { client.Close() })
					pipelined := client.Pipelined
					if isAtomic {
						pipelined = client.TxPipelined
					}
					return func(ctx context.Context, user string) error {
						if seen, err := client.SIsMember(ctx, "users", user).Result(); err != nil || seen {
							return err
						}
						_, err := pipelined(ctx, func(pipe redisv8.Pipeliner) error {
							pipe.SAdd(ctx, "users", user)
							return pipe.XAdd(ctx, &redisv8.XAddArgs{Stream: "signups", Values: []any{"user", user}}).Err()
						})
						return err
					}, nil
				},
			}.Messages(t, "ann")
		}
	}
	return []testCase{
		{name: "stream in a transaction", only: "^message_1$/(crash|failure|late)", test: producing(redistest.Streams, true)},
		{name: "stream in a pipeline", only: "^message_1$/^crash_at_publish_signups$", fails: `signups never gets`, test: producing(redistest.Streams, false)},
		{name: "stream as a key", only: "^message_1$/^crash_at_XADD_signups$", fails: `missing redis:signups`, test: producing(redistest.Addr, false)},
	}
}
