// Package records keeps its data in Redis.
package records

import (
	"context"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"
	"github.com/valkey-io/valkey-go"
)

type WalletStore struct {
	rdb *redis.Client
	vk  valkey.Client
}

var (
	credit     = redis.NewScript(`return redis.call('HINCRBY', KEYS[1], 'cents', ARGV[1])`)
	creditOnce = redis.NewScript(`if redis.call('SADD', KEYS[2], ARGV[2]) == 1 then redis.call('INCRBY', KEYS[1], ARGV[1]) end`)
)

func (s *WalletStore) Add(ctx context.Context, id string, n int64) error {
	return s.rdb.HIncrBy(ctx, "wallet:"+id, "cents", n).Err()
}

func (s *WalletStore) AddByName(ctx context.Context, id string, n int64) error {
	return s.rdb.Do(ctx, "INCRBY", "wallet:"+id, n).Err()
}

func (s *WalletStore) AddBuilt(ctx context.Context, id string, n int64) error {
	return s.vk.Do(ctx, s.vk.B().Incrby().Key("wallet:"+id).Increment(n).Build()).Error()
}

func (s *WalletStore) AddByScript(ctx context.Context, id string, n int64) error {
	return credit.Run(ctx, s.rdb, []string{"wallet:" + id}, n).Err()
}

func (s *WalletStore) AddOnce(ctx context.Context, id string, n int64) error {
	return creditOnce.Run(ctx, s.rdb, []string{"wallet:" + id, "credits"}, n, id).Err()
}

func (s *WalletStore) AddToWindow(ctx context.Context, id string, n int64) error {
	s.rdb.IncrBy(ctx, "window:"+id, n)
	return s.rdb.Expire(ctx, "window:"+id, time.Minute).Err()
}

func (s *WalletStore) AddToCopy(ctx context.Context, id string, n int64) error {
	return s.rdb.IncrBy(ctx, "cache:wallet:"+id, n).Err()
}

func (s *WalletStore) Next(ctx context.Context) (int64, error) {
	return s.rdb.Incr(ctx, "number").Result()
}

func (s *WalletStore) Claim(ctx context.Context, id string) error {
	return s.vk.Do(ctx, s.vk.B().Set().Key(id).Value("1").Nx().Build()).Error()
}

func Consume(ctx context.Context, deliveries <-chan amqp.Delivery, s *WalletStore) {
	for d := range deliveries {
		id, n := d.MessageId, int64(len(d.Body))
		var err error
		switch d.Type {
		case "a":
			err = s.Add(ctx, id, n) // want no-dedupe "cents"
		case "b":
			err = s.AddByName(ctx, id, n) // want no-dedupe "wallet"
		case "c":
			err = s.AddBuilt(ctx, id, n) // want no-dedupe "wallet"
		case "d":
			err = s.AddByScript(ctx, id, n) // want no-dedupe "wallet"
		case "e":
			err = s.AddOnce(ctx, id, n)
		case "f":
			err = s.AddToWindow(ctx, id, n) // want no-dedupe "adds to window.value"
		case "g":
			err = s.AddToCopy(ctx, id, n)
		case "h":
			n, err = s.Next(ctx)
			println(n)
		}
		if err != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
}

func ConsumeClaimed(ctx context.Context, deliveries <-chan amqp.Delivery, s *WalletStore) {
	for d := range deliveries {
		if s.Claim(ctx, d.MessageId) != nil {
			d.Ack(false)
			continue
		}
		if s.Add(ctx, d.MessageId, int64(len(d.Body))) != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
}

var (
	creditAndTouch = redis.NewScript(`redis.call('EXPIRE', KEYS[1], 60); return redis.call('INCRBY', KEYS[2], 5)`)
	countInWindow  = redis.NewScript(`local k = KEYS[1]; redis.call('INCRBY', k, 5); return redis.call('EXPIRE', KEYS[1], 60)`)
)

func (s *WalletStore) Repeat(ctx context.Context, deliveries <-chan amqp.Delivery) {
	for d := range deliveries {
		id := d.MessageId
		s.rdb.Do(ctx, "ZADD", "ranks", "INCR", 5, id) // want no-dedupe "ranks"
		s.rdb.Do(ctx, "ZADD", "levels", 5, id)
		s.rdb.ZAddArgsIncr(ctx, "scores", redis.ZAddArgs{Members: []redis.Z{{Score: 5, Member: id}}}) // want no-dedupe "scores"
		s.rdb.Append(ctx, "statement:"+id, "+5")                                                      // want no-dedupe "statement"
		s.rdb.JSONNumIncrBy(ctx, "account:"+id, "$.balance", 5)                                       // want no-dedupe "account"
		s.rdb.Do(ctx, "JSON.ARRAPPEND", "card:"+id, "$.payments", 5)                                  // want no-dedupe "card"
		s.rdb.Do(ctx, "HINCRBY", "position:"+id, "px", 5)                                             // want no-dedupe "position"
		creditAndTouch.Run(ctx, s.rdb, []string{"basket:" + id, "balance:" + id})                     // want no-dedupe "balance"
		countInWindow.Run(ctx, s.rdb, []string{"window:" + id})
		d.Ack(false)
	}
}
