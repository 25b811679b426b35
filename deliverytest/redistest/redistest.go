// Package redistest gives the tests of [deliverytest] a Redis or Valkey server.
//
// In the test's Start function, pass [Addr] to the code under test:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[Order], error) {
//		client := redis.NewClient(&redis.Options{Addr: redistest.Addr(p)})
//		p.Cleanup(func() { client.Close() })
//		return orders.NewConsumer(client).Handle, nil
//	},
//
// Each run has its own server. The server's program is redis-server or valkey-server from PATH, or
// the binary that the environment variable DELIVERYTEST_REDIS_SERVER names.
//
// # Operations and key patterns
//
// Each command, Lua script and transaction is one operation, a point at which a fault can be
// injected. The operation's name contains the key pattern of its first key, as in "SET
// lock:order:*". In a key pattern, a star replaces each part of the key that is not a fixed word,
// such as an ID. For a key outside database 0, the pattern ends with the number of the database, as
// in "lock:order:*@2".
//
// Each command in a pipeline is an operation of its own. A part of a key with up to six letters
// counts as a fixed word only if both fault-free runs have it. So a short random code does not get
// into a key pattern.
//
// # The final state
//
// The final state has a table for each key pattern, such as "redis:lock:order:*", with a row for each
// key. To leave out a cache or a counter, list its table in Ignore, as in "redis:cache:*". An expired
// key stays in the final state until the key is written or deleted, so that the final state does not
// depend on timing.
//
// The table shows whether a key expires, but not when. The test can miss a key that lives for only
// milliseconds in three cases: on Redis 7.0 or older, under WATCH, and in a script that does not
// declare the key.
//
// go-redis repeats a command whose response is lost, so a plain INCR can count twice after a fault.
// If the exact count does not matter, list the counter in Ignore.
//
// If the service deletes a key that does not exist, the final state cannot show whether a fault
// loses that delete. The test then reports that it "cannot tell". Create the key with [Seed].
//
// Each run restores all seeded keys, and the test reads the whole value of each key that a command
// writes. So many seeded keys or large values make a test slow.
//
// # Locks and expiry
//
// If the service cannot handle a message after a fault, the test makes the keys that block the
// service expire, unless they have more than an hour left. So the lock of a crashed process ends,
// but a deduplication key that lasts for a day does not.
//
// A fault may leave a lock behind. The test cannot tell a harmless lock from a key that blocks a
// customer for a week, so it reports the key. If the key is harmless, list it in Ignore, as in
// "redis:lock:*".
//
// If the service takes a lock with SET NX and releases it with a plain DEL, each race under that
// lock also runs with the fault "expired lock". The test assumes that any script which releases a
// lock checks the lock's owner.
//
// # Tasks of asynq
//
// The library asynq, in the versions 0.24.0 to 0.26.0, needs only [Addr]. An enqueue is a publish
// whose topic is the task's type, and [TaskSender] sends the test's tasks to a worker. An archived
// task is a dead letter. The keys of asynq are no part of the final state.
//
// A retry or a scheduled task runs as soon as the service has nothing else to do. If no worker of
// the service reads a task's queue, the test assumes that another service finishes the task at once.
//
// # Streams
//
// A stream is a key like any other, unless the test calls [Streams] or [EntrySender]. Then XADD is a
// publish, XACK is an acknowledgement, and consumer groups work. The entries of a crashed consumer stay
// pending. The test only adds an hour to their idle time, so the service must claim or reread them.
//
// # Limits
//
// WAIT succeeds without any effect. The cluster client of go-redis sees a cluster with one node.
// PUBLISH counts as a publish.
//
// Sentinel is not supported. Nor are blocking reads of lists and sorted sets, subscriptions, XREAD,
// XACKDEL, and asynq's groups of tasks. A client that uses these features ends the test with an error.
package redistest

import (
	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// backend tells the test engine Redis's default port, and how to start a server. Each run that uses
// Redis starts its own server process.
var backend = &op.Backend{Name: "Redis", Port: 6379, Open: open}

// Addr returns the address of the Redis server for p, in the form 127.0.0.1:PORT. Call it in the
// test's Start function.
//
// The server accepts any credentials, and has the databases 0 to 1023. Once Start has called Addr,
// a program's connections to port 6379 of any host also go to this server.
func Addr(p *deliverytest.Process) string {
	_, addr := attach(op.HostOf(p))
	return addr
}

// Seed runs one Redis command to create the keys that each run starts with, as the test's Setup
// function does for the rows of the database. Call it in the test's Start function, once for each
// command:
//
//	redistest.Seed(p, "HSET", "stock", "apples", "10")
//
// The command runs only once, and not again when Start is called for a second replica or after a
// crash. A SELECT command chooses the database for the later calls of Seed.
func Seed(p *deliverytest.Process, words ...string) {
	host := op.HostOf(p)
	if c, _ := attach(host); c != nil {
		if err := c.seed(words); err != nil {
			host.Refuse("redistest.Seed: " + err.Error())
		}
	}
}

// attach returns the Redis proxy for a process and the proxy's address. The proxy is nil if the run
// has ended.
func attach(host op.Host) (*client, string) {
	attached, addr := host.Attach(backend)
	c, _ := attached.(*client)
	if c != nil {
		c.naming.Store(&naming{host.IsWord})
	}
	return c, addr
}
