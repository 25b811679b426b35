package stores

import (
	"context"
	"database/sql"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/test/clients/stores/queues"
	"github.com/deliverylint/deliverylint/test/servers"
)

type program = func(context.Context) error

// testQueues checks that each optional category reports exactly the programs that its fault harms.
func testQueues(t *testing.T, tool linter) {
	const transient, noReclaim, noLease, overtaking = "publishunconfirmed/transient", "earlyack/no-reclaim", "outboxrelay/no-lease", "outboxrelay/overtaking"
	dir := moduleOf(t, "queues")
	sites := tool.sites(t, dir, transient, noReclaim, noLease, overtaking)
	expect := func(category string, run program, want bool, harms func(*testing.T, program) bool) {
		name := row[program]{run: run}.name()
		t.Run(name, func(t *testing.T) {
			isReported := slices.ContainsFunc(in(sites, name), func(s site) bool { return s.Rule+"/"+s.Category == category })
			if isHarmed := harms(t, run); isHarmed != want || isReported != want {
				t.Errorf("harmed: %v, reported: %v, want %v: %v", isHarmed, isReported, want, in(sites, name))
			}
		})
	}
	queues.DB = open(t, "pgx", servers.Postgres(t))
	queues.Redis = redis.NewClient(&redis.Options{Addr: started(t, servers.Redis(t))})
	defer queues.Redis.Close()
	for _, group := range []string{"sorters", "packers"} {
		check(t, queues.Redis.XGroupCreateMkStream(t.Context(), "parcels", group, "0").Err())
	}
	check(t, queues.Redis.XAdd(t.Context(), &redis.XAddArgs{Stream: "parcels", Values: []string{"id", "a"}}).Err())
	expect(noReclaim, queues.ReadsNew, true, losesInterruptedWork)
	expect(noReclaim, queues.Reclaims, false, losesInterruptedWork)
	expect(noLease, queues.ClaimsForGood, true, losesInterruptedWork)
	expect(noLease, queues.Leases, false, losesInterruptedWork)
	expect(overtaking, queues.SkipsRow, true, reorders)
	expect(overtaking, queues.EndsBatch, false, reorders)
	expect(overtaking, queues.SkipsKey, false, reorders)

	publishAndRestart(t, queues.Transient, queues.TransientByBinding, queues.Persistent)
	expect(transient, queues.Transient, true, isEmpty("refunds"))
	expect(transient, queues.TransientByBinding, true, isEmpty("orders"))
	expect(transient, queues.Persistent, false, isEmpty("payouts"))

	tool.run(t, dir, "-enable", transient, "-fix")
	const persistent = "amqp.Publishing{Body: body, DeliveryMode: amqp.Persistent}"
	if fixed := read(t, filepath.Join(dir, "queues/rows.go")); strings.Count(fixed, persistent) != 3 {
		t.Errorf("the fix does not give just the two reported programs the message of Persistent:\n%s", fixed)
	}
}

// losesInterruptedWork ends a program at its write, lets its claims grow old, and runs it again.
func losesInterruptedWork(t *testing.T, run program) bool {
	create(t, queues.DB, "queues/postgres.sql")
	execute(t, queues.DB, `INSERT INTO print_jobs VALUES ('a'); INSERT INTO bind_jobs VALUES ('a');
		ALTER TABLE parcels ADD CONSTRAINT fault CHECK (false)`)
	if err := run(t.Context()); err == nil || !strings.Contains(err.Error(), `"fault"`) {
		t.Fatalf("the program does not end at its write: %v", err)
	}
	execute(t, queues.DB, `UPDATE print_jobs SET claimed_at = 'epoch'; UPDATE bind_jobs SET claimed_at = 'epoch';
		ALTER TABLE parcels DROP CONSTRAINT fault`)
	if err := run(t.Context()); !errors.Is(err, sql.ErrNoRows) {
		check(t, err)
	}
	var saved int
	check(t, queues.DB.QueryRow(`SELECT count(*) FROM parcels`).Scan(&saved))
	return saved == 0
}

// reorders runs a relay twice on two events with one key. The first is too large until the second run.
func reorders(t *testing.T, relay program) bool {
	create(t, queues.DB, "queues/postgres.sql")
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "gates"))
	check(t, err)
	defer cluster.Close()
	queues.Kafka, err = kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.ConsumeTopics("gates"))
	check(t, err)
	defer queues.Kafka.Close()
	execute(t, queues.DB, `INSERT INTO outbox (key, body) VALUES ('k', repeat('x', 2000000)), ('k', 'second')`)
	check(t, relay(t.Context()))
	execute(t, queues.DB, `UPDATE outbox SET body = 'first' WHERE id = 1`)
	check(t, relay(t.Context()))
	fetches := queues.Kafka.PollRecords(t.Context(), 1)
	check(t, fetches.Err())
	return string(fetches.Records()[0].Value) != "first"
}

// publishAndRestart runs the publishers, and then kills RabbitMQ and starts it again.
func publishAndRestart(t *testing.T, publishers ...program) {
	node := servers.StartRabbitMQ(t, "")
	if node == nil {
		t.Skip("RabbitMQ is missing")
	}
	connect := func() {
		conn, err := amqp.Dial(node.URL)
		check(t, err)
		t.Cleanup(func() { conn.Close() })
		queues.Channel, err = conn.Channel()
		check(t, err)
		check(t, queues.Channel.Confirm(false))
	}
	connect()
	for _, publish := range publishers {
		check(t, publish(t.Context()))
	}
	// A confirmation covers the message, but not the declaration of its queue, which may still be in a buffer.
	time.Sleep(5 * time.Second)
	node.Kill()
	node.Start()
	connect()
}

func isEmpty(queue string) func(*testing.T, program) bool {
	return func(t *testing.T, _ program) bool {
		_, found, err := queues.Channel.Get(queue, true)
		check(t, err)
		return !found
	}
}
