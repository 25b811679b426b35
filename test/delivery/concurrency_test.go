package delivery

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

// This file tests the scenarios for order, concurrency and the passing of time on real servers.

func TestConcurrency(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	runCases(t, concurrencyCases(), false, postgres, rabbit(t), buildTills(t))
}

func concurrencyCases() []testCase {
	return slices.Concat(concurrentProgramCases(), lockingCases(), hangUpCases(), partitionCases())
}

// scenarioTwins returns the cases of a flaw and of its right twin, which both meet only the given scenarios.
func scenarioTwins(name, only, fails string, test func(isFlawed bool) func(*testing.T)) []testCase {
	return []testCase{{name: name + "Mended", only: only, test: test(false)}, {name: name, only: only, fails: fails, test: test(true)}}
}

// lockingCases are functions that need a row lock, or a relay that waits for one.
func lockingCases() []testCase {
	const wrongOrder = `orders.placed gets \{[^}]*130[^}]*\} before`
	// announcing adds to a balance that it has read with the given clause, and stores an event.
	announcing := func(lock string) handler {
		return func(ctx context.Context, a *app, e event) error {
			return a.inTx(ctx, func(tx *sql.Tx) error {
				var cents int
				if err := tx.QueryRowContext(ctx, `SELECT cents FROM accounts WHERE id = $1 `+lock, e.Account).Scan(&cents); err != nil {
					return err
				}
				if err := run(ctx, tx, `UPDATE accounts SET cents = $2 WHERE id = $1`, e.Account, cents+e.Cents); err != nil {
					return err
				}
				return run(ctx, tx, `INSERT INTO outbox (body) VALUES ($1)`, fmt.Sprintf(`{"key": %q, "balance": %d}`, e.Account, cents+e.Cents))
			})
		}
	}
	both := func(s service) func(*testing.T) { return func(t *testing.T) { s.Requests(t, first, second) } }
	clause := func(isFlawed bool, flawed string) string {
		return map[bool]string{false: "FOR UPDATE", true: flawed}[isFlawed]
	}
	return slices.Concat(
		scenarioTwins("skipLocked", "/^slow_relay", wrongOrder, func(isFlawed bool) func(*testing.T) {
			return both(withRelay(announcing("FOR UPDATE"), relay{lock: clause(isFlawed, "FOR UPDATE SKIP LOCKED")}.round))
		}),
		scenarioTwins("unlockedRead", "^request(s_1_and_2|_1)$/^(request_race|overlap)", "two replicas get request 1 at once.*got 100, want 200", func(isFlawed bool) func(*testing.T) {
			return both(withRelay(announcing(clause(isFlawed, "")), relay{lock: "FOR UPDATE"}.round))
		}))
}

// hangUpCases are functions on pgx, which returns at once when its context ends.
func hangUpCases() []testCase {
	return scenarioTwins("detachedLate", "/^hang-up", suggests("hang-up: accounts without publish:credited"), func(isFlawed bool) func(*testing.T) {
		s := newService("", nil)
		s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			pool, err := pgxpool.New(context.Background(), p.URL())
			if err == nil {
				p.Cleanup(pool.Close)
			}
			return func(ctx context.Context, e event) error {
				if !isFlawed {
					ctx = context.WithoutCancel(ctx)
				}
				if _, err := pool.Exec(ctx, creditSQL, e.Account, e.Cents); err != nil {
					return err
				}
				return p.Publish("credited", e.ID)
			}, err
		}
		return requests(s)
	})
}

// A producer connects to Kafka, and returns a function that publishes to the topic "balances".
type producer func(p *deliverytest.Process, addr string) (func(key, value []byte) error, error)

func kafkaGoProducer(newBalancer func() kafka.Balancer) producer {
	return func(p *deliverytest.Process, addr string) (func(key, value []byte) error, error) {
		transport := new(kafka.Transport)
		w := &kafka.Writer{Addr: kafka.TCP(addr), Topic: "balances", Balancer: newBalancer(), RequiredAcks: kafka.RequireAll, BatchSize: 1, Transport: transport}
		p.Cleanup(func() { w.Close(); transport.CloseIdleConnections() })
		return func(key, value []byte) error {
			return w.WriteMessages(context.Background(), kafka.Message{Key: key, Value: value})
		}, nil
	}
}

func franzProducer(p *deliverytest.Process, addr string) (func(key, value []byte) error, error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.DefaultProduceTopic("balances"), kgo.ProducerLinger(0))
	if err == nil {
		p.Cleanup(client.Close)
	}
	return func(key, value []byte) error {
		return client.ProduceSync(context.Background(), kgo.KeySliceRecord(key, value)).FirstErr()
	}, err
}

func saramaProducer(p *deliverytest.Process, addr string) (func(key, value []byte) error, error) {
	client, err := sarama.NewSyncProducer([]string{addr}, nil)
	if err == nil {
		p.Cleanup(func() { client.Close() })
	}
	return func(key, value []byte) error {
		_, _, err := client.SendMessage(&sarama.ProducerMessage{Topic: "balances", Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value)})
		return err
	}, err
}

// partitionCases publish the new balance of an account, or only the amount, with different clients and keys.
func partitionCases() (cases []testCase) {
	const ignored, keyless, different = `both have the key "ann", which the producer's balancer ignores`, "they have no key", "they have different keys"
	ofAccount := func(e event) []byte { return []byte(e.Account) }
	ofEvent := func(e event) []byte { return []byte(e.ID) }
	none := func(event) []byte { return nil }
	hashing := kafkaGoProducer(func() kafka.Balancer { return new(kafka.Hash) })
	ofBob := event{ID: "e2", Account: "bob", Cents: 30}
	for _, c := range []struct {
		name     string
		connect  producer
		key      func(event) []byte
		isAmount bool
		next     event
		fails    string
	}{
		{name: "a hashed key", connect: hashing, key: ofAccount, next: second},
		{name: "two entities", connect: hashing, key: ofAccount, next: ofBob},
		{name: "amounts without a key", connect: hashing, key: none, isAmount: true, next: second},
		{name: "no balancer", connect: kafkaGoProducer(func() kafka.Balancer { return nil }), key: ofAccount, isAmount: true, next: second, fails: ignored},
		{name: "the event's ID", connect: hashing, key: ofEvent, next: second, fails: different},
		{name: "franz-go with a key", connect: franzProducer, key: ofAccount, next: second},
		{name: "franz-go without a key", connect: franzProducer, key: none, next: second, fails: keyless},
		{name: "sarama with a key", connect: saramaProducer, key: ofAccount, next: second},
	} {
		s := newService("", nil)
		s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			a, err := newApp(p)
			if err != nil {
				return nil, err
			}
			publish, err := c.connect(p, kafkatest.Addr(p, "balances"))
			return func(_ context.Context, e event) error {
				var cents int
				if err := a.db.QueryRow(creditSQL+" RETURNING cents", e.Account, e.Cents).Scan(&cents); err != nil {
					return err
				}
				if c.isAmount {
					cents = e.Cents
				}
				return publish(c.key(e), fmt.Appendf(nil, `{"account": %q, "cents": %d}`, e.Account, cents))
			}, err
		}
		cases = append(cases, testCase{name: "partitions, " + c.name, only: "/^partitions", fails: c.fails, test: func(t *testing.T) { s.Requests(t, first, c.next) }})
	}
	// The idempotent producer of franz-go gives up a record only when its client is closed.
	forwarding := service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		publish, err := franzProducer(p, kafkatest.Addr(p, "balances"))
		return func(_ context.Context, e event) error { return publish(ofAccount(e), ofEvent(e)) }, err
	}}
	return append(cases, testCase{name: "a producer outlives its crash", only: "/^crash", test: requests(forwarding)})
}

// concurrentProgramCases are variants of the program in tills, each flaw after its right twin.
func concurrentProgramCases() (cases []testCase) {
	const (
		overlap, slowPartition, hangUp = "/^overlap", "/^slow_partition", "/^hang-up"
		lostBacklog, restarts          = "^backlog$/^lost_backlog", "^(backlog|message_2)$/^(backlog|crash|duplicate$)"
	)
	for _, c := range [][3]string{
		{"seeker right", restarts}, {"seeker at-end", restarts, `sales lacks \{"id": "s2"\}`},
		{"core right", "/^(overlap|race|.*duplicate)"}, {"core goroutines", overlap, `message 2 takes effect first: cursors.last[^:]*: got "s1", want "s2"`},
		{"projector one-key", slowPartition}, {"projector one-partition", slowPartition},
		{"projector two-keys", slowPartition, `own events for request 2 before those for request 1, sales lacks \{"id": "s2"\}`},
		// Once kafka-go is connected, chance decides whether it publishes with a canceled context.
		{"notifier right", hangUp}, {"notifier attached", "request_1" + hangUp, suggests("hang-up: sales without publish:sold")},
		{"amqp not-durable", lostBacklog, "sales lacks.*forgets the messages in the queue sales"},
		{"nats memory", lostBacklog, "sales lacks.*forgets the stream SALES"},
		{"nats timer", "recorded", `If a timer does that, add "publish:sales" to Ignore and to StopAt`},
	} {
		cases = append(cases, testCase{name: "concurrent " + c[0], only: c[1], fails: c[2], test: tills(c[0])})
	}
	withoutTimer := tillsService("nats timer")
	withoutTimer.Ignore, withoutTimer.StopAt = []string{"publish:sales"}, []string{"publish:sales"}
	return append(cases, testCase{
		name: "concurrent nats timer left out", only: firstMessage + "^(crash|duplicate$)", test: func(t *testing.T) { withoutTimer.Messages(t, "s1") },
	})
}

// shortMarkCases have a mark in Redis that lasts for two weeks, or for ten minutes.
func shortMarkCases() []testCase {
	script := redis.NewScript(`if redis.call('SET', KEYS[1], 1, 'NX', 'EX', ARGV[2]) then redis.call('INCRBY', KEYS[2], ARGV[1]) end return 1`)
	return twins("shortMark", firstMessage+"^delayed", "comes again after 50 minutes, "+addedTwice, func(isFlawed bool) func(*testing.T) {
		keep := map[bool]time.Duration{false: 14 * 24 * time.Hour, true: 10 * time.Minute}[isFlawed]
		return messages(onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
			return script.Eval(ctx, r, []string{"done:" + e.ID, "cents:" + e.Account}, e.Cents, keep.Seconds()).Err()
		}))
	})
}
