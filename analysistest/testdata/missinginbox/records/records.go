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
			err = s.AddToWindow(ctx, id, n)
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
