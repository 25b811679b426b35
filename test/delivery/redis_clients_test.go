package delivery

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/bsm/redislock"
	redis8 "github.com/go-redis/redis/v8"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	redigo "github.com/gomodule/redigo/redis"
	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

// This file tests the other clients of Redis and the libraries for locks, at their defaults.

func redisClientCases() []testCase {
	starting := func(start func(p *deliverytest.Process, addr string) (deliverytest.Handler[event], error)) func(*testing.T) {
		return messages(service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) { return start(p, redistest.Addr(p)) }})
	}
	return []testCase{
		{name: "go-redis v8", test: starting(func(p *deliverytest.Process, addr string) (deliverytest.Handler[event], error) {
			r := redis8.NewClient(&redis8.Options{Addr: addr, Password: "any", DB: 20})
			p.Cleanup(func() { r.Close() })
			return func(ctx context.Context, e event) error {
				return redis8.NewScript(addOnceSource).Run(ctx, r, keysOf(e), e.Cents).Err()
			}, nil
		})},
		{name: "go-redis cluster", test: starting(func(p *deliverytest.Process, addr string) (deliverytest.Handler[event], error) {
			r := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{addr}})
			p.Cleanup(func() { r.Close() })
			return func(ctx context.Context, e event) error { return addOnce.Run(ctx, r, keysOf(e), e.Cents).Err() }, nil
		})},
		{name: "redigo", test: starting(startRedigo)},
		{name: "rueidis", test: starting(startRueidis)},
		{name: "redislock", only: unlessLong(lockTrials), test: messages(locked(func(ctx context.Context, r *redis.Client, key string) (func(), error) {
			lock, err := redislock.Obtain(ctx, r, key, 30*time.Second, nil)
			return func() { lock.Release(ctx) }, err
		}, errBusy), first, second)},
		{name: "redsync", only: unlessLong(crashInWork), test: messages(locked(func(ctx context.Context, r *redis.Client, key string) (func(), error) {
			mutex := redsync.New(goredis.NewPool(r)).NewMutex(key)
			return func() { mutex.UnlockContext(ctx) }, mutex.LockContext(ctx)
		}, errBusy), first, second)},
	}
}

func startRedigo(p *deliverytest.Process, addr string) (deliverytest.Handler[event], error) {
	pool := &redigo.Pool{MaxIdle: 1, Dial: func() (redigo.Conn, error) { return redigo.DialURL("redis://user:any@" + addr + "/1") }}
	p.Cleanup(func() { pool.Close() })
	return func(_ context.Context, e event) error {
		c, keys := pool.Get(), keysOf(e)
		defer c.Close()
		c.Send("WATCH", keys[0])
		if isSeen, err := redigo.Bool(c.Do("EXISTS", keys[0])); err != nil || isSeen {
			return err
		}
		c.Send("MULTI")
		c.Send("SET", keys[0], 1)
		c.Send("INCRBY", keys[1], e.Cents)
		_, err := redigo.Values(c.Do("EXEC"))
		return err
	}, nil
}

// startRueidis returns a handler that succeeds only once the server has invalidated its cached read.
func startRueidis(p *deliverytest.Process, addr string) (deliverytest.Handler[event], error) {
	r, err := rueidis.NewClient(rueidis.ClientOption{InitAddress: []string{addr}, Password: "any"})
	if err != nil {
		return nil, err
	}
	p.Cleanup(r.Close)
	add := rueidis.NewLuaScript(addOnceSource)
	return func(ctx context.Context, e event) error {
		readMark := func() error { return r.DoCache(ctx, r.B().Get().Key(keysOf(e)[0]).Cache(), time.Hour).Error() }
		if err := readMark(); !rueidis.IsRedisNil(err) {
			return err
		}
		if err := add.Exec(ctx, r, keysOf(e), []string{strconv.Itoa(e.Cents)}).Error(); err != nil {
			return err
		}
		for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
			if err := readMark(); !rueidis.IsRedisNil(err) {
				return err
			}
		}
		return ctx.Err()
	}, nil
}
