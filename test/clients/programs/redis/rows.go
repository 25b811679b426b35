// Package redis holds the rows for the streams, lists and channels of redis/go-redis.
package redis

import (
	"context"
	"log"
	"time"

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

// AckAfter acknowledges after the work, and reads its pending entries when it starts.
func AckAfter(ctx context.Context) error {
	const topic = "redis-AckAfter"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				return err
			}
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// AckBefore acknowledges before the work.
func AckBefore(ctx context.Context) error {
	const topic = "redis-AckBefore"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				return err
			}
		}
	}
}

// AckLogged acknowledges after a failure that it has logged.
func AckLogged(ctx context.Context) error {
	const topic = "redis-AckLogged"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				log.Print(err)
			}
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// NoAck shows that with NoAck, an entry is never pending.
func NoAck(ctx context.Context) error {
	const topic = "redis-NoAck"
	client := connect()
	for {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, ">"}, NoAck: true}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				return err
			}
		}
	}
}

// OnlyNew shows that ">" never returns an entry that was left pending.
func OnlyNew(ctx context.Context) error {
	const topic = "redis-OnlyNew"
	client := connect()
	for {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, ">"}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				log.Print(err)
				continue
			}
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// AutoClaim takes over the pending entries with XAutoClaim.
func AutoClaim(ctx context.Context) error {
	const topic = "redis-AutoClaim"
	client := connect()
	for {
		entries, _, err := client.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: topic, Group: "sorter", Consumer: "a", Start: "0"}).Result()
		if err != nil {
			return err
		}
		if len(entries) == 0 {
			streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, ">"}}).Result()
			if err != nil {
				return err
			}
			entries = streams[0].Messages
		}
		for _, m := range entries {
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				log.Print(err)
				continue
			}
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// DeleteBefore shows that a deleted entry stays pending without its fields.
func DeleteBefore(ctx context.Context) error {
	const topic = "redis-DeleteBefore"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if id, ok := m.Values["id"].(string); ok {
				if err := client.XDel(ctx, topic, m.ID).Err(); err != nil {
					return err
				}
				if err := store.Save(ctx, id); err != nil {
					return err
				}
			}
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// AckQueued shows that an XAck on a pipeline is sent only by Exec.
func AckQueued(ctx context.Context) error {
	const topic = "redis-AckQueued"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		pipe := client.Pipeline()
		for _, m := range streams[0].Messages {
			pipe.XAck(ctx, topic, "sorter", m.ID)
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				return err
			}
		}
		if _, err := pipe.Exec(ctx); err != nil {
			return err
		}
	}
}

// AckDelBefore acknowledges and deletes before the work.
func AckDelBefore(ctx context.Context) error {
	const topic = "redis-AckDelBefore"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := client.XAckDel(ctx, topic, "sorter", "KEEPREF", m.ID).Err(); err != nil {
				return err
			}
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				return err
			}
		}
	}
}

// AckDelAfter acknowledges and deletes after the work.
func AckDelAfter(ctx context.Context) error {
	const topic = "redis-AckDelAfter"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := store.Save(ctx, m.Values["id"].(string)); err != nil {
				return err
			}
			if err := client.XAckDel(ctx, topic, "sorter", "KEEPREF", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// Pop shows that BRPop removes the element.
func Pop(ctx context.Context) error {
	const topic = "redis-Pop"
	client := connect()
	for {
		popped, err := client.BRPop(ctx, 0, topic).Result()
		if err != nil {
			return err
		}
		if err := store.Save(ctx, popped[1]); err != nil {
			return err
		}
	}
}

// Move keeps an element in a second list until its work is done, and moves that list back when it starts.
func Move(ctx context.Context) error {
	const topic = "redis-Move"
	client := connect()
	const working = topic + "-working"
	left, err := client.LLen(ctx, working).Result()
	if err != nil {
		return err
	}
	for range left {
		if err := client.LMove(ctx, working, topic, "LEFT", "RIGHT").Err(); err != nil {
			return err
		}
	}
	for {
		id, err := client.BLMove(ctx, topic, working, "RIGHT", "LEFT", 0).Result()
		if err != nil {
			return err
		}
		if err := store.Save(ctx, id); err != nil {
			return err
		}
		if err := client.LRem(ctx, working, 1, id).Err(); err != nil {
			return err
		}
	}
}

// Subscribe shows that a channel does not redeliver.
func Subscribe(ctx context.Context) error {
	const topic = "redis-Subscribe"
	for m := range connect().Subscribe(ctx, topic).Channel() {
		if err := store.Save(ctx, m.Payload); err != nil {
			return err
		}
	}
	return nil
}

// ForwardAdd acknowledges after XAdd.
func ForwardAdd(ctx context.Context) error {
	const topic, output = "redis-ForwardAdd", "redis-ForwardAdd-out"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			if err := client.XAdd(ctx, &redis.XAddArgs{Stream: output, Values: m.Values}).Err(); err != nil {
				return err
			}
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// ForwardUnread acknowledges without reading the result of XAdd.
func ForwardUnread(ctx context.Context) error {
	const topic, output = "redis-ForwardUnread", "redis-ForwardUnread-out"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			client.XAdd(ctx, &redis.XAddArgs{Stream: output, Values: m.Values})
			if err := client.XAck(ctx, topic, "sorter", m.ID).Err(); err != nil {
				return err
			}
		}
	}
}

// ForwardTxPipeline sends XAdd and XAck in one MULTI, which a refusal discards.
func ForwardTxPipeline(ctx context.Context) error {
	const topic, output = "redis-ForwardTxPipeline", "redis-ForwardTxPipeline-out"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			pipe := client.TxPipeline()
			pipe.XAdd(ctx, &redis.XAddArgs{Stream: output, Values: m.Values})
			pipe.XAck(ctx, topic, "sorter", m.ID)
			if _, err := pipe.Exec(ctx); err != nil {
				return err
			}
		}
	}
}

// ForwardPipeline shows that a plain pipeline runs XAck although XAdd is refused.
func ForwardPipeline(ctx context.Context) error {
	const topic, output = "redis-ForwardPipeline", "redis-ForwardPipeline-out"
	client := connect()
	// The entries that are pending from an earlier run come first, and then the new ones.
	for start := "0"; ; start = ">" {
		streams, err := client.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "sorter", Consumer: "a", Streams: []string{topic, start}}).Result()
		if err != nil {
			return err
		}
		for _, m := range streams[0].Messages {
			pipe := client.Pipeline()
			pipe.XAdd(ctx, &redis.XAddArgs{Stream: output, Values: m.Values})
			pipe.XAck(ctx, topic, "sorter", m.ID)
			if _, err := pipe.Exec(ctx); err != nil {
				return err
			}
		}
	}
}

// RelayPush marks a row after LPush.
func RelayPush(ctx context.Context) error {
	const output = "redis-RelayPush-out"
	client := connect()
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := client.LPush(ctx, output, e.Payload).Err(); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayQueued marks a row whose XAdd is only queued on a pipeline.
func RelayQueued(ctx context.Context) error {
	const output = "redis-RelayQueued-out"
	client := connect()
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		pipe := client.Pipeline()
		for _, e := range events {
			if err := pipe.XAdd(ctx, &redis.XAddArgs{Stream: output, Values: []string{"id", e.Payload}}).Err(); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
		if _, err := pipe.Exec(ctx); err != nil {
			return err
		}
	}
	return nil
}
