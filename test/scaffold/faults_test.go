package scaffold_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestRelayUnderFaults runs each publisher with unroutable and oversized rows while
// the relay is killed and the broker is restarted.
func TestRelayUnderFaults(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("restarts brokers")
	}
	dsn := servers.Postgres(t)
	if dsn == "" {
		t.Skip("no PostgreSQL")
	}
	tool := build(t)
	for name, newBroker := range map[string]func(*testing.T) broker{
		"amqp": rabbitBroker, "nats": natsBroker, "kafka": kafkaBroker, "kafka-go": kafkaBroker, "sarama": kafkaBroker,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBroker(t)
			injectFaults(t, newFaultRelay(t, tool, dsn, name, b.address), b)
		})
	}
	// No client cancels a record that it has sent. The settings of kafka-go and sarama ask for no answer.
	for _, name := range []string{"kafka", "kafka-go", "sarama"} {
		t.Run("unanswered-"+name, func(t *testing.T) {
			t.Parallel()
			cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, orderTopic))
			must(t, err)
			defer cluster.Close()
			cluster.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
				cluster.KeepControl()
				return nil, nil, true
			})
			c := newFaultRelay(t, tool, dsn, name, cluster.ListenAddrs()[0])
			c.exec(t, insertRows+"VALUES (gen_random_uuid(), 'order', '1', 'healthy', '')")
			c.start(t, c.relay)
			c.await(t, "SELECT count(*) FROM outbox WHERE attempts > 0", 1)
			c.await(t, "SELECT count(published_at) + sum(refusals) FROM outbox", 0)
		})
	}
}

// newFaultRelay builds a relay for the broker and creates its tables.
func newFaultRelay(t *testing.T, tool, dsn, broker, address string) *crash {
	t.Helper()
	dir, schema := module(t), "faults_"+strings.ReplaceAll(filepath.Base(t.Name()), "-", "_")
	run(t, dir, nil, tool, "scaffold", "outbox", "-db", "postgres", "-driver", "pgx", "-broker", broker)
	install(t, dir, "faults/main.go")
	install(t, dir, "faults/"+broker+".go")
	run(t, dir, nil, "go", "build", "-o", "relay")
	db, err := pgx.Connect(t.Context(), dsn)
	must(t, err)
	t.Cleanup(func() { db.Close(context.Background()) })
	c := &crash{relay: filepath.Join(dir, "relay"), db: db, env: []string{
		"TEST_DATABASE_URL=" + dsn + "&search_path=" + schema, "BROKER=" + address,
		fmt.Sprintf(`RELAY={"Workers": 200, "MaxAttempts": 3, "RetryDelay": %d, "Poll": %[1]d, "ParkAfter": %[1]d, "MaxBackoff": %d, "Hold": %[2]d, "Timeout": %d}`,
			20*time.Millisecond, time.Second, 2*time.Second),
	}}
	c.exec(t, fmt.Sprintf("DROP SCHEMA IF EXISTS %s CASCADE; CREATE SCHEMA %[1]s; SET search_path = %[1]s", schema))
	t.Cleanup(func() { c.exec(t, "DROP SCHEMA "+schema+" CASCADE") })
	c.exec(t, read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	return c
}

const (
	insertRows = "INSERT INTO outbox (id, aggregatetype, aggregateid, type, payload) "

	// A wave has perWave healthy rows for each key, and badPerWave rows in between.
	perWave    = 20
	badPerWave = 50
)

// addWave inserts the nth wave. A healthy payload is the key and a sequence number.
// Of the bad rows, four exceed the broker's size limit, one also exceeds the client's,
// and the rest are unroutable.
func (c *crash) addWave(t *testing.T, n int) {
	t.Helper()
	c.exec(t, insertRows+fmt.Sprintf(`SELECT gen_random_uuid(), topic, key, type, convert_to(payload, 'UTF8') FROM (
  SELECT i, 'order', (i %% %[1]d)::text, 'healthy', format('%%s %%s', i %% %[1]d, %[3]d * %[2]d + i / %[1]d)
  FROM generate_series(0, %[1]d * %[2]d - 1) AS i
  UNION ALL
  SELECT i, CASE WHEN i %% 10 = 0 THEN 'order' ELSE 'unbound' END, gen_random_uuid()::text, 'bad',
    repeat('x', CASE WHEN i = 10 THEN 20 * %[5]d WHEN i %% 10 = 0 THEN 2 * %[5]d ELSE 1 END)
  FROM generate_series(1, %[4]d) AS i
) AS wave (i, topic, key, type, payload) ORDER BY i`, keys, perWave, n, badPerWave, maxMessageSize))
}

func injectFaults(t *testing.T, c *crash, b broker) {
	const (
		waves   = 7
		pending = "SELECT count(*) FROM outbox WHERE type = 'healthy' AND published_at IS NULL"
	)
	awaitParked := func(n int) {
		// Each poll repeats a healthy message, whose confirmation shows that the broker is up.
		c.await(t, "WITH traffic AS ("+insertRows+`SELECT gen_random_uuid(), 'order', '0', 'healthy', '0 0' WHERE (`+pending+`) = 0)
SELECT count(*) FROM outbox WHERE type = 'bad' AND published_at IS NULL AND parked_at IS NOT NULL`, n)
		c.await(t, pending, 0)
	}
	// A whole batch of unroutable rows comes first.
	c.exec(t, insertRows+fmt.Sprintf("SELECT gen_random_uuid(), 'unbound', i::text, 'bad', '' FROM generate_series(1, %d) AS i", batch))
	c.addWave(t, 0)
	relay := c.start(t, c.relay)
	c.await(t, pending, 0)
	awaitParked(batch + badPerWave)

	// The broker stops under load, and stays down for more attempts than park a row.
	c.addWave(t, 1)
	time.Sleep(50 * time.Millisecond)
	b.stop()
	c.addWave(t, 2)
	c.await(t, "SELECT least(count(*), 1) FROM outbox WHERE type = 'healthy' AND published_at IS NULL AND attempts > 3", 1)
	b.start()
	c.await(t, pending, 0)

	// A table lock holds the relay between publishing and marking, where it is killed.
	kill(t, relay)
	for n := 3; n < waves; n++ {
		c.addWave(t, n)
		c.exec(t, "BEGIN; LOCK TABLE outbox_relay; COMMIT") // waits for the dead relay's session
		c.exec(t, "BEGIN; LOCK TABLE outbox IN SHARE MODE")
		relay = c.start(t, c.relay)
		c.await(t, "SELECT least(count(*), 1) FROM pg_locks WHERE relation = 'outbox'::regclass AND NOT granted", 1)
		kill(t, relay)
		c.exec(t, "COMMIT")
	}
	c.start(t, c.relay)
	c.await(t, pending, 0)

	const bad = batch + waves*badPerWave
	awaitParked(bad)
	payloads := b.payloads()
	checkSequences(t, payloads, waves*perWave)
	t.Logf("%d healthy rows became %d messages; %d bad rows are parked", keys*waves*perWave, len(payloads), bad)
}

// checkSequences checks that each key has the numbers 0 to perKey-1. A number may be
// repeated but must not come before its predecessor.
func checkSequences(t *testing.T, payloads []string, perKey int) {
	t.Helper()
	var next [keys]int
	for _, payload := range payloads {
		var key, n int
		_, err := fmt.Sscan(payload, &key, &n)
		must(t, err)
		if n > next[key] {
			t.Fatalf("key %d: %d was published before %d", key, n, next[key])
		}
		next[key] = max(next[key], n+1)
	}
	for key, n := range next {
		if n != perKey {
			t.Errorf("key %d: %d of %d messages", key, n, perKey)
		}
	}
}
