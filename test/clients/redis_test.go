package main

import (
	"crypto/rand"
	"errors"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

// redis returns a client, after deleting the keys of the row's earlier runs.
func (r *run) redis() *redis.Client {
	client := redis.NewClient(&redis.Options{Addr: r.shared.redis, ReadTimeout: timeout})
	r.later(func() { client.Close() })
	if r.broker != "" {
		return client // the source has done it
	}
	r.broker = "redis://" + r.shared.redis
	for _, pattern := range []string{r.topic, r.topic + "-*", "asynq:{" + r.topic + "[-}]*"} {
		keys, err := client.Keys(r.ctx, pattern).Result()
		r.check(err)
		for _, key := range keys {
			r.check(client.Del(r.ctx, key).Err())
		}
	}
	return client
}

func (r *run) redisSource() source {
	client := r.redis()
	var s source
	var send func(id string) redis.Cmder
	switch r.row.from {
	case redisStream:
		r.check(client.XGroupCreateMkStream(r.ctx, r.topic, "sorter", "0").Err())
		send = func(id string) redis.Cmder {
			return client.XAdd(r.ctx, &redis.XAddArgs{Stream: r.topic, Values: []string{"id", id}})
		}
	case redisList:
		send = func(id string) redis.Cmder { return client.LPush(r.ctx, r.topic, id) }
	case redisChannel:
		send = func(id string) redis.Cmder { return client.Publish(r.ctx, r.topic, id) }
		s.listening = func() bool {
			subscribers, err := client.PubSubNumSub(r.ctx, r.topic).Result()
			r.check(err)
			return subscribers[r.topic] > 0
		}
		s.forget = func() { r.until("the subscription ends", func() bool { return !s.listening() }) }
	}
	s.send = func(ids ...string) {
		for _, id := range ids {
			r.check(send(id).Err())
		}
	}
	return s
}

func (r *run) asynqSource() source {
	client := r.redis()
	tasks, inspector := asynq.NewClientFromRedisClient(client), asynq.NewInspectorFromRedisClient(client)
	return source{
		send: func(ids ...string) {
			for _, id := range ids {
				r.checked(tasks.Enqueue(asynq.NewTask(r.topic, []byte(id)), asynq.Queue(r.topic)))
			}
		},
		// The leases expire, so the next server recovers their tasks when it starts.
		forget: func() {
			key := "asynq:{" + r.topic + "}:lease"
			leased, err := client.ZRange(r.ctx, key, 0, -1).Result()
			r.check(err)
			for _, id := range leased {
				r.check(client.ZAdd(r.ctx, key, redis.Z{Score: 1, Member: id}).Err())
			}
		},
		// The archive is asynq's dead-letter queue.
		hurry: func() {
			r.checked(inspector.RunAllRetryTasks(r.topic))
			r.checked(inspector.RunAllArchivedTasks(r.topic))
		},
		owes: func() bool {
			queue, err := inspector.GetQueueInfo(r.topic)
			r.check(err)
			return queue.Size > 0
		},
	}
}

// redisSink is a stream, a list or a queue of asynq that the program may not write to until
// it is repaired. Redis refuses such a command when it arrives, as it does when memory is full.
func (r *run) redisSink() sink {
	client, name, user := r.redis(), r.topic+"-out", rand.Text()
	r.check(client.ACLSetUser(r.ctx, user, "on", ">test", "+@all", "~"+r.topic, "~asynq:queues").Err())
	address, struck := r.intercept(r.shared.redis)
	r.broker = "redis://" + user + ":test@" + address
	return sink{
		struck: struck,
		repair: func() { r.check(client.ACLSetUser(r.ctx, user, "allkeys").Err()) },
		arrived: func() (ids []string) {
			switch r.row.to {
			case redisStream:
				entries, err := client.XRange(r.ctx, name, "-", "+").Result()
				r.check(err)
				for _, e := range entries {
					ids = append(ids, e.Values["id"].(string))
				}
			case redisList:
				r.check(client.LRange(r.ctx, name, 0, -1).ScanSlice(&ids))
			case asynqQueue:
				tasks, err := asynq.NewInspectorFromRedisClient(client).ListPendingTasks(name)
				if !errors.Is(err, asynq.ErrQueueNotFound) {
					r.check(err)
				}
				for _, task := range tasks {
					ids = append(ids, string(task.Payload))
				}
			}
			return ids
		},
	}
}
