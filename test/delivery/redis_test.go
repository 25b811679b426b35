package delivery

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

// This file tests services that keep marks, locks, caches or their data in Redis.

func TestRedis(t *testing.T) {
	if _, err := exec.LookPath("redis-server"); testing.Short() || err != nil && os.Getenv(redisVariable) == "" {
		t.Skip("no Redis")
	}
	_, postgres := server(t)
	source, _ := os.Getwd()
	runCases(t, redisCases(), isLong, postgres, sourceVariable+"="+source)
}

const (
	redisVariable = "DELIVERYTEST_REDIS_SERVER"

	creditLost = `accounts.cents[^:]*: got 0, want 100`
	addedTwice = `redis:cents:ann.value[^\n]*: got 200, want 100`
)

func redisCases() []testCase {
	cases := slices.Concat(markCases(), lockCases(), cacheCases(), atomicCases(), hiddenRedisCases(), shortMarkCases(), redisClientCases(), tallyCases(), redisMisuseCases())
	cases = append(cases, shortCodeCase())
	for i := range cases {
		cases[i].name = "redis " + cases[i].name
	}
	return cases
}

// A redisHandler has a client of go-redis. Its app has no pool unless the service has a Setup.
type redisHandler func(ctx context.Context, a *app, r *redis.Client, e event) error

// onRedis returns a service without a database.
func onRedis(handle redisHandler) service { return withRedis(service{}, handle) }

// besideRedis returns one that also has the accounts.
func besideRedis(handle redisHandler) service { return withRedis(newService("", nil), handle) }

func withRedis(s service, handle redisHandler) service {
	hasDatabase := s.Setup != nil
	s.Start = func(p *deliverytest.Process) (_ deliverytest.Handler[event], err error) {
		a := &app{Process: p}
		if hasDatabase {
			a, err = newApp(p)
		}
		r := newRedis(p)
		return func(ctx context.Context, e event) error { return handle(ctx, a, r, e) }, err
	}
	return s
}

func newRedis(p *deliverytest.Process) *redis.Client {
	r := redis.NewClient(&redis.Options{Addr: redistest.Addr(p)})
	p.Cleanup(func() { r.Close() })
	return r
}

func creditBlindly(ctx context.Context, a *app, e event) error {
	return run(ctx, a.db, creditSQL, e.Account, e.Cents)
}

var errBusy = errors.New("another replica is at work")

func markCases() []testCase {
	// claimFirst takes a message for a duplicate if it cannot claim it.
	claimFirst := func(ctx context.Context, a *app, r *redis.Client, e event) error {
		if isNew, err := r.SetNX(ctx, "seen:"+e.ID, 1, 24*time.Hour).Result(); err != nil || !isNew {
			return err
		}
		return creditBlindly(ctx, a, e)
	}
	markAfter := func(work handler) service {
		return besideRedis(func(ctx context.Context, a *app, r *redis.Client, e event) error {
			if n, err := r.Exists(ctx, "seen:"+e.ID).Result(); err != nil || n > 0 {
				return err
			}
			if err := work(ctx, a, e); err != nil {
				return err
			}
			return r.Set(ctx, "seen:"+e.ID, 1, 24*time.Hour).Err()
		})
	}
	// claimFor refuses a message while it is claimed and not done.
	claimFor := func(d time.Duration) service {
		return besideRedis(func(ctx context.Context, a *app, r *redis.Client, e event) error {
			switch state, err := r.SetArgs(ctx, "seen:"+e.ID, "working", redis.SetArgs{Mode: "NX", TTL: d, Get: true}).Result(); {
			case state == "done":
				return nil
			case err == nil:
				return errBusy
			case err != redis.Nil:
				return err
			}
			if err := credit(ctx, a, e); err != nil {
				return err
			}
			return r.Set(ctx, "seen:"+e.ID, "done", 24*time.Hour).Err()
		})
	}
	return []testCase{
		{name: "SETNX before the work", only: crashInWork, fails: "crashes before UPDATE accounts, " + creditLost + ".*SET seen:e1 NX", test: messages(besideRedis(claimFirst))},
		{name: "short claim before the work", only: unlessLong(firstMessage + "^crash"), test: messages(claimFor(time.Minute))},
		{name: "claim for a day", only: crashInWork, fails: "never acknowledged: another replica is at work", test: messages(claimFor(24 * time.Hour))},
		{name: "mark after the work", only: firstMessage + "^crash_at_SET", fails: `crashes before SET seen:\*, ` + creditedTwice, test: messages(markAfter(creditBlindly))},
		{name: "mark after an inbox", test: messages(markAfter(credit))},
	}
}

// A locker returns the function that releases a lock, or errBusy.
type locker func(ctx context.Context, r *redis.Client, key string) (unlock func(), err error)

var releaseOwn = redis.NewScript(`if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0`)

func lockWith(release func(ctx context.Context, r *redis.Client, key, token string)) locker {
	return func(ctx context.Context, r *redis.Client, key string) (func(), error) {
		token := rand.Text()
		isMine, err := r.SetNX(ctx, key, token, 30*time.Second).Result()
		if err == nil && !isMine {
			err = errBusy
		}
		return func() { release(ctx, r, key, token) }, err
	}
}

// locked returns a service that loses an update without its lock. whenBusy is its answer if another has that.
func locked(lock locker, whenBusy error) service {
	return besideRedis(func(ctx context.Context, a *app, r *redis.Client, e event) error {
		unlock, err := lock(ctx, r, "lock:"+e.Account)
		if err == errBusy {
			return whenBusy
		} else if err != nil {
			return err
		}
		defer unlock()
		return readAndWrite("")(ctx, a, e)
	})
}

// lockTrials selects a race for a lock, and a crash of its holder.
const lockTrials = "^(message_1|messages_1_and_2)$/^(crash|race|expired_lock)_at_UPDATE"

func lockCases() []testCase {
	owned := lockWith(func(ctx context.Context, r *redis.Client, key, token string) {
		releaseOwn.Run(ctx, r, []string{key}, token)
	})
	ownerless := lockWith(func(ctx context.Context, r *redis.Client, key, _ string) { r.Del(ctx, key) })
	spinning := func(ctx context.Context, r *redis.Client, key string) (func(), error) {
		for ; ; time.Sleep(5 * time.Millisecond) {
			if unlock, err := owned(ctx, r, key); err != errBusy {
				return unlock, err
			}
		}
	}
	return []testCase{
		{name: "lock with an owner", only: unlessLong(lockTrials), test: messages(locked(owned, errBusy), first, second)},
		{name: "lock without an owner", only: lockTrials, test: messages(locked(ownerless, errBusy), first, second),
			fails: "a third deletes their lock, which has no owner, accounts.cents[^:]*: got 100, want 130"},
		{name: "spinning lock", only: unlessLong(lockTrials), test: messages(locked(spinning, errBusy), first, second)},
		{name: "lock taken for a duplicate", only: crashInWork, fails: creditLost, test: messages(locked(owned, nil))},
	}
}

var setIfNewer = redis.NewScript(`
	if tonumber(redis.call('HGET', KEYS[1], 'version') or 0) < tonumber(ARGV[2]) then
		redis.call('HSET', KEYS[1], 'status', ARGV[1], 'version', ARGV[2])
		redis.call('EXPIRE', KEYS[1], 600)
	end
	return 0`)

func cacheCases() []testCase {
	caching := func(store func(ctx context.Context, r *redis.Client, key string, e event) error) func(*testing.T) {
		s := besideRedis(func(ctx context.Context, a *app, r *redis.Client, e event) error {
			if err := setStatus(ctx, a, e); err != nil {
				return err
			}
			return store(ctx, r, "cache:"+e.Account, e)
		})
		return func(t *testing.T) { s.Late(t, first, second) }
	}
	counting := func(ignore ...string) service {
		s := onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			r.Incr(ctx, "stats:deliveries:"+e.ID)
			return addOnce.Run(ctx, r, keysOf(e), e.Cents).Err()
		})
		s.Ignore = ignore
		return s
	}
	return []testCase{
		{name: "stale cache", only: "message_1_after_2", fails: `redis:cache:ann.value[^\n]*: got "open", want "frozen"`,
			test: caching(func(ctx context.Context, r *redis.Client, key string, e event) error {
				return r.Set(ctx, key, e.Status, 10*time.Minute).Err()
			})},
		{name: "cache with a version", test: caching(func(ctx context.Context, r *redis.Client, key string, e event) error {
			return setIfNewer.Run(ctx, r, []string{key}, e.Status, e.Version).Err()
		})},
		{name: "counter", only: duplicate, fails: `redis:stats:deliveries:\*.value[^\n]*: got 2, want 1`, test: messages(counting())},
		{name: "ignored counter", test: messages(counting("redis:stats:*"))},
		{name: "short expiry", test: messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			return r.Set(ctx, "online:"+e.Account, e.Status, time.Millisecond).Err()
		}))},
	}
}

const addOnceSource = `if redis.call('SET', KEYS[1], 1, 'NX') then redis.call('INCRBY', KEYS[2], ARGV[1]) end return 0`

var addOnce = redis.NewScript(addOnceSource)

// keysOf returns the mark of e, and its balance.
func keysOf(e event) []string { return []string{"seen:" + e.ID, "cents:" + e.Account} }

func atomicCases() []testCase {
	// add checks the mark, and then sends both writes together.
	add := func(ctx context.Context, r redis.Cmdable, together redis.Pipeliner, e event) error {
		if n, err := r.Exists(ctx, keysOf(e)[0]).Result(); err != nil || n > 0 {
			return err
		}
		together.IncrBy(ctx, keysOf(e)[1], int64(e.Cents))
		together.Set(ctx, keysOf(e)[0], 1, 0)
		_, err := together.Exec(ctx)
		return err
	}
	seeded := service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		redistest.Seed(p, "INCRBY", "cents:ann", "7")
		r := newRedis(p)
		return func(ctx context.Context, e event) error { return r.IncrBy(ctx, "cents:ann", int64(e.Cents)).Err() }, nil
	}}
	return []testCase{
		{name: "pipeline", only: firstMessage + "^crash_at_SET", fails: addedTwice, test: messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			return add(ctx, r, r.Pipeline(), e)
		}))},
		{name: "MULTI", only: firstMessage + "^duplicate_race", fails: "at once, " + addedTwice + ".*MULTI; INCRBY cents:ann; SET seen:e1; EXEC",
			test: messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
				return add(ctx, r, r.TxPipeline(), e)
			}))},
		{name: "WATCH", test: messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			return r.Watch(ctx, func(tx *redis.Tx) error { return add(ctx, tx, tx.TxPipeline(), e) }, keysOf(e)[0])
		}))},
		{name: "script", test: messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			return addOnce.Run(ctx, r, keysOf(e), e.Cents).Err()
		}), first, second)},
		{name: "generated values", test: messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			const store = `if redis.call('SET', KEYS[1], ARGV[1], 'NX') then
				redis.call('HSET', KEYS[2], 'at', ARGV[2]); redis.call('ZADD', 'due', ARGV[2], ARGV[3]); redis.call('XADD', 'log', '*', 'id', ARGV[1]) end return 0`
			id := rand.Text()
			return r.Eval(ctx, store, []string{"seen:" + e.ID, "payment:" + id}, id, time.Now().UnixMilli(), e.ID).Err()
		}), first, second)},
		{name: "seed", only: firstMessage + "^crash_at_ack", fails: `redis:cents:ann.value[^\n]*: got 207, want 107`, test: messages(seeded)},
	}
}

// tallyCases run the closed program in testdata/tally.
func tallyCases() []testCase {
	tally := func(env ...string) func(*testing.T) {
		return func(t *testing.T) {
			deliverytest.Service[string]{Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				redistest.Addr(p)
				url := "http://" + p.Addr(8080)
				return func(ctx context.Context, order string) error { return request(ctx, "POST", url, "", order) },
					p.Run(deliverytest.Program{Path: filepath.Join(os.Getenv(sourceVariable), "testdata/tally"), Port: 8080, Env: env})
			}}.Messages(t, "o1")
		}
	}
	if !isLong {
		return []testCase{{name: "program with TLS", only: firstMessage + "^crash_at_LREM", test: tally("TLS=1")}}
	}
	return []testCase{
		{name: "program with TLS", only: firstMessage + "^(duplicate|crash|failure|outage|late)", test: tally("TLS=1")}, // its relay has no lock
		{name: "program that marks first", only: firstMessage + "^crash_at_publish", fails: `the topic counted never gets.*LREM outbox`, test: tally("FLAW=mark-first")},
	}
}

func redisMisuseCases() []testCase {
	sending := func(command string) func(*testing.T) {
		return messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, _ event) error {
			var words []any
			for _, word := range strings.Fields(command) {
				words = append(words, word)
			}
			r.Do(ctx, words...)
			return nil
		}))
	}
	withVariables := func(path, server string) func(*testing.T) {
		return func(t *testing.T) {
			t.Setenv("PATH", path)
			t.Setenv(redisVariable, server)
			sending("INCR n")(t)
		}
	}
	return []testCase{
		{name: "blocking read", fails: `consumes messages with BRPOP, which is not supported`, test: sending("BRPOP jobs 0")},
		{name: "asynq", fails: `unknown script 930269f on the keys of asynq`, test: sending("EVAL return(1) 1 asynq:queues")},
		{name: "no server", fails: "neither redis-server nor valkey-server is in PATH. Install .*" + redisVariable, test: withVariables("", "")},
		{name: "wrong server", fails: redisVariable + " names no program", test: withVariables("", "/missing/redis-server")},
		{name: "wrong seed", fails: `redistest.Seed: "SET A 1" is not a command that writes keys`, test: messages(service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			redistest.Seed(p, "SET a 1")
			return nil, nil
		}})},
		{name: "function with TLS", fails: "it asks for TLS", test: messages(service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			r := redis.NewClient(&redis.Options{Addr: redistest.Addr(p), TLSConfig: &tls.Config{ServerName: "redis"}})
			p.Cleanup(func() { r.Close() })
			return func(ctx context.Context, _ event) error { return r.Incr(ctx, "n").Err() }, nil
		}})},
	}
}
