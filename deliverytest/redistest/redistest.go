// Package redistest gives the tests of [deliverytest] a Redis or Valkey server.
//
// In Start, pass [Addr] to the code under test:
//
//	Start: func(p *deliverytest.Process) (deliverytest.Handler[Order], error) {
//		client := redis.NewClient(&redis.Options{Addr: redistest.Addr(p)})
//		p.Cleanup(func() { client.Close() })
//		return orders.NewConsumer(client).Handle, nil
//	},
//
// Each run has a server of its own: redis-server or valkey-server from PATH, or
// the binary that the variable DELIVERYTEST_REDIS_SERVER names.
//
// Each command is a step, and so is each script and each transaction. Its name has the family of
// its first key, in which a star stands for what is no word: "SET lock:order:*". A family
// in another database than 0 ends in that number, as "lock:order:*@2" does.
//
// In results, each family is a table such as "redis:lock:order:*", with a row for each key.
// To leave out a cache or a counter, list "redis:cache:*" in Ignore. A key that has
// expired stays in the result until it is written or deleted, so that no result depends on timing.
//
// If a message cannot be handled after a fault, the keys in its way expire, unless they have more
// than an hour left. So the lock of a crashed process ends, and a claim for a day does not.
//
// Redis as a broker is not supported: blocking reads, the consumers of streams, subscriptions and asynq.
package redistest

import (
	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

var backend = &op.Backend{Name: "Redis", Port: 6379, Open: open}

// Addr returns the address of the server for p, in the form 127.0.0.1:PORT. Call it in Start.
// The server accepts any credentials, and has the databases 0 to 1023.
// Once Start has called Addr, a program also reaches that server at port 6379 of any host.
func Addr(p *deliverytest.Process) string {
	_, addr := attach(op.HostOf(p))
	return addr
}

// Seed gives each run its first keys with one command, as Setup does for rows. Call it in Start, once for each command:
//
//	redistest.Seed(p, "HSET", "stock", "apples", "10")
//
// The command runs only once, and not again for a replica or after a crash. SELECT applies to the later calls.
func Seed(p *deliverytest.Process, words ...string) {
	host := op.HostOf(p)
	if c, _ := attach(host); c != nil {
		if err := c.seed(words); err != nil {
			host.Refuse("redistest.Seed: " + err.Error())
		}
	}
}

// attach returns nil if the run has ended.
func attach(host op.Host) (*client, string) {
	attached, addr := host.Attach(backend)
	c, _ := attached.(*client)
	if c != nil {
		c.naming.Store(&naming{host.IsWord})
	}
	return c, addr
}
