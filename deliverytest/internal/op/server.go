package op

import (
	"context"
	"database/sql"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"
)

// A Backend is a kind of server, such as Kafka. A run opens a server of the backend when a process
// first asks for the backend's address.
type Backend struct {
	// Name is what reports call this kind of server, such as "Kafka" or "the database". For a
	// stubbed HTTP API it is the API's HOST or HOST:PORT.
	Name string

	// Port is the default port of this kind of server, such as 9092 for Kafka, or 0 if there is
	// none.
	Port int

	// IsAt reports whether an address belongs to a server of this kind, although its port is not
	// Port. An example is sqs.eu-west-1.amazonaws.com:443. IsAt may be nil.
	IsAt func(host string, port int) bool

	// TLS is a second Backend for the port on which clients begin with a TLS handshake, such as 465 for
	// SMTP. It is needed only if the server speaks first, since one proxy then cannot tell a client with
	// TLS from a client without. The two backends must have the same Name, and be attached together.
	TLS *Backend

	// IsWeb is true for a stubbed HTTP API.
	IsWeb bool

	// Env holds environment variables, in the form NAME=VALUE, that a program gets if its process has
	// a proxy for this kind of server, such as made-up credentials. The program's own Env overrides them.
	Env []string

	// Open returns a new, empty server for one run.
	Open func() (Server, error)
}

// StandsFor reports whether a program that dials the given address means a server of the kind b.
func (b *Backend) StandsFor(host string, port int) bool {
	return port != 0 && port == b.Port || b.IsAt != nil && b.IsAt(host, port)
}

// A Database is the [Backend] for the SQL server of one test. The test's Setup function and
// Process.URL connect to it.
type Database struct {
	Backend

	// URL returns the connection string for the server's drivers, given the proxy and the address
	// on which it listens, as [Host.Attach] returns them.
	URL func(client Client, addr string) string

	// Connect opens the connection pool that the test's Setup function gets, given a result of URL.
	Connect func(url string) (*sql.DB, error)

	// Password is the password of the server if the user has configured the server, and ""
	// otherwise. Reports hide the password.
	Password string

	// Close releases the server at the end of the test. It waits until the databases of all closed
	// stores have been dropped.
	Close func() error
}

// OnServer sets the Name, Open and Close fields of d, so that d connects to its SQL server lazily.
//
// The first call of d.Open calls connect, and each call of d.Open calls create to make a new
// database on the server. d.Close calls close only if connect has succeeded.
func OnServer[S any](d *Database, connect func() (*S, error), create func(*S) (Server, error), close func(*S) error) {
	var connected atomic.Pointer[S]
	connect = sync.OnceValues(connect)
	d.Name = "the database"
	d.Open = func() (Server, error) {
		s, err := connect()
		if err != nil {
			return nil, err
		}
		connected.Store(s)
		return create(s)
	}
	d.Close = func() error {
		if s := connected.Load(); s != nil {
			return close(s)
		}
		return nil
	}
}

// A Server is one run's instance of a [Backend], such as a database or a broker. It is empty at
// first, and no other run uses it. A Server may also implement [Store], [DeadLetterCounter] or
// [Diagnoser].
type Server interface {
	// Connect returns a new proxy to the server for one process. The proxy asks gate whether to
	// inject a fault into each request. addr is the address that the process dials to connect to
	// the proxy.
	Connect(gate Gate, addr *net.TCPAddr) Client

	// Close releases the server, and discards its data.
	Close() error
}

// A Store is a [Server] whose data belongs to the final state of a run, such as an SQL database or
// Redis.
type Store interface {
	Server

	// Rows returns the rows of each table as JSON objects, by the table's name. An empty table has
	// an entry too.
	Rows() (map[string][]string, error)

	// UniqueKeys returns the columns of each primary or unique key, by the table's name. It leaves
	// out keys on expressions.
	UniqueKeys() (map[string][][]string, error)

	// Freeze marks the end of the test's setup of the store. Nothing uses the store afterwards, and
	// each run starts from a Copy.
	Freeze() error

	// Copy returns a new store with the data of a frozen store.
	Copy() (Store, error)

	// OffsetSequences makes the store generate other IDs than the other copies of the same frozen
	// store do. Comparing two runs then shows which values are generated.
	OffsetSequences() error

	// ShiftTimes moves the store's recent and future timestamps back by the given duration, so that
	// leases and backoffs end without a real wait. A timestamp that is listed in fixed stays
	// unchanged.
	ShiftTimes(by time.Duration, fixed []time.Time) error

	// IsBypassed reports whether a client is connected to the store directly, rather than through a
	// proxy.
	IsBypassed() (bool, error)

	// MaxConnections returns the number of connections that all copies of the store may have open
	// together.
	MaxConnections() (int, error)
}

// An Expirer is a [Store] that removes data by itself after a while, as Redis does.
type Expirer interface {
	// Expire removes the data that would expire within the given duration.
	Expire(within time.Duration) error
}

// A DeadLetterCounter is a broker's [Server] that moves failed messages to a dead-letter queue by
// itself, without a publish by the service.
type DeadLetterCounter interface {
	// DeadLetters returns the number of messages that the broker has dead-lettered so far.
	DeadLetters() (int, error)
}

// A Diagnoser is a [Server] that may be able to explain why a client makes no progress.
type Diagnoser interface {
	// WhyStuck returns a hint to add to the error message about a timeout or a failed fault-free
	// run, as a sentence without the final period. It returns "" if the server has no hint.
	WhyStuck() string
}

// A Client is the proxy that serves all connections of one process to one [Server]. The Client of a
// broker also implements [Consumer].
type Client interface {
	// Serve proxies conn. It returns when conn has been closed and the server has dealt with all
	// requests from conn. ctx is canceled when the process ends.
	Serve(ctx context.Context, conn net.Conn)
}

// A StandIn is a [Client] that can accept connections which were meant for another server of the
// same kind. The sandbox redirects such connections, for example from a database host that is
// hard-coded in the program.
type StandIn interface {
	// StandIn tells the proxy that the process has dialed another server, and has been redirected
	// to the proxy. The proxy then accepts settings that were meant for the dialed server, such as
	// its user and database name.
	StandIn()
}

// A Consumer is the [Client] of a message broker. It tracks what its process consumes, so that the
// engine can tell when the process has finished with a message.
type Consumer interface {
	// IsSubscribed reports whether the process has subscribed to any topic or queue.
	IsSubscribed() bool

	// Unacknowledged says what the process still has to do to finish its messages, such as
	// "acknowledge its message". The text completes the sentence "the program does not ...". It is
	// "" if no message is outstanding.
	Unacknowledged() (string, error)

	// Expire ends the broker's timeouts for the outstanding messages now, so that the broker
	// delivers the messages again without a real wait.
	Expire()

	// Leave is called after the process has ended. It does at once what the broker would do after a
	// timeout, such as removing the process from its consumer group.
	Leave()
}

// An OptionalBroker is the [Consumer] of a server that only some services use as a broker, such as
// Redis. For any other service, the engine treats the client as if it were no Consumer.
type OptionalBroker interface {
	// IsBroker reports whether the server has been used as a broker in this run. It must not block,
	// because the caller holds the engine's lock.
	IsBroker() bool
}

// A Delayer is a [Consumer] whose broker can keep a message until a later time, such as a task that
// is scheduled for tomorrow. [Consumer.Unacknowledged] leaves such a message out.
type Delayer interface {
	// Delayed is like [Consumer.Unacknowledged], but counts delayed messages too.
	Delayed() (string, error)

	// SkipDelay makes the next delayed message due, unless the process has another message to finish.
	SkipDelay() error
}

// A Subscriber is a [Consumer] that can list the subscriptions which a test has not exercised.
type Subscriber interface {
	// UnusedSubscriptions returns the sorted names of the topics or queues that the process
	// consumes, but that have not had any message.
	UnusedSubscriptions() []string
}

// A Restarter is a [Consumer] that must update the broker's state when the test simulates a restart
// of the broker. For any other consumer, a restart only closes the connections.
type Restarter interface {
	// Restart discards the state that the broker keeps only in memory. The engine calls Restart
	// before it closes the process's connections. The argument own is the number of connections
	// that the test itself made through the proxy, before the service connected.
	//
	// lost is a clause for the trace, such as ", and forgets the stream S", or "" if nothing is
	// lost.
	Restart(own int) (lost string, err error)
}

// A Rebalancer is a [Consumer] whose process may be a member of a consumer group, as in Kafka.
type Rebalancer interface {
	// Rebalance starts a rebalance, which makes the process join its consumer groups again. The
	// test sends the process no message until the process has rejoined.
	Rebalance()
}

// A Committer is a [Consumer] whose process acknowledges messages by committing an offset, as in
// Kafka. A process may instead keep its offsets in its database, and never commit any.
type Committer interface {
	// HasReadWithoutCommit reports whether the process has fetched all its messages, and has never
	// committed an offset.
	HasReadWithoutCommit() bool

	// ExpectNoCommits makes the proxy count a fetched message as finished, and leave it to the
	// process where to start reading.
	ExpectNoCommits()
}

// A Listener is the [Client] of a database that can notify its clients, as PostgreSQL does.
type Listener interface {
	// Listens returns how many requests for notifications, such as LISTEN, have taken effect on the
	// open connections of the process.
	Listens() int
}

// A Locker is the [Client] of a store such as Redis, whose locks expire and can be deleted by any
// client.
type Locker interface {
	// Release deletes each lock that the process holds and whose key has the pattern lock. The
	// pattern comes from the [Operation.Lock] of the operation that has taken the lock.
	Release(lock string) error
}

// A Session is one connection of a process to a database. The engine uses sessions as map keys, so
// the dynamic type must be comparable.
type Session interface {
	// IsBlocked reports whether the session's current statement is waiting for a lock.
	IsBlocked() (bool, error)
}

// A Delivery is a message that the test sends to the service through a broker.
type Delivery struct {
	// Topic is the message's destination, in the same form as [Message.Topic].
	Topic string

	// Log names the ordered log that the message is appended to, such as a Kafka topic. It is set
	// only if acknowledging a message also acknowledges all earlier messages in the log.
	Log string

	// Key is the message's partition key or FIFO group. Messages with the same Topic and the same
	// non-empty Key are delivered to one consumer at a time, in order.
	Key string

	// Body is the message's payload.
	Body string

	// Missing says what the process must do before the message can be sent, such as "read the topic
	// orders". The text completes the sentence "the program does not ...". It is "" if the process
	// is ready.
	Missing func() (string, error)

	// Try sends the message with the given body. If the process turns out not to be ready, Try
	// sends nothing and returns what the process must do first, such as "read the topic orders".
	// Try may be called after the process has ended.
	Try func(body string) (missing string, err error)

	// Storage says how the broker keeps the message, once Try has sent it. If Storage is nil, the
	// broker keeps the message [OnDisk].
	Storage func() (Storage, error)
}

// A Storage says how a broker keeps a message until a consumer has finished it.
type Storage int

const (
	// OnDisk means that the message survives a restart of the broker.
	OnDisk Storage = iota

	// InMemory means that a restart of the broker may lose the message; see [Restarter].
	InMemory

	// Unstored means that the broker passes the message on once, and never again, as core NATS does.
	Unstored
)

// Malformed returns a body that the consumer's decoder cannot parse: truncated JSON if d.Body is a
// JSON object, and invalid bytes if d.Body is binary. It returns "" for any other body, because any
// text may be valid for the consumer.
func (d *Delivery) Malformed() string {
	switch {
	case strings.HasPrefix(strings.TrimSpace(d.Body), "{"):
		return `{"unreadable`
	case !utf8.ValidString(d.Body), strings.ContainsFunc(d.Body, func(c rune) bool { return c < ' ' && !unicode.IsSpace(c) }):
		return "\xff\xff\xff"
	}
	return ""
}

// A Host is a running instance of the service under test, as packages such as kafkatest see it.
// Through the Host, such a package starts proxies for the instance and sends it messages.
type Host interface {
	// Attach returns the process's proxy for a kind of server, such as Kafka, and the proxy's
	// address in the form HOST:PORT. If the proxy cannot be started, Attach ends the run with an
	// error and returns a nil Client.
	Attach(*Backend) (Client, string)

	// Send waits until the process is ready for d, and then sends d to the broker. It does not wait
	// for the process to handle the message.
	Send(d Delivery) error

	// State returns the named value that all processes of the run share. The first call for a name
	// calls create to make the value. If create also returns a read function, the result of read
	// becomes a part of the run's final state.
	State(name string, create func() (value any, read func() (any, error))) any

	// IsWord reports whether a segment of a URL path or a Redis key is a fixed word, such as
	// "orders", rather than a value that differs between entities or runs, such as an ID.
	IsWord(text string) bool

	// RefusesKey reports whether the stubbed HTTP API with the given host refuses a request, because
	// a different request has used its idempotency key.
	RefusesKey(api string, reuse KeyReuse) bool

	// Refuse ends the run with the error message why. It is for a mistake in the test, not in the
	// service.
	Refuse(why string)
}

// A Handle is embedded in deliverytest.Process, and holds the engine's object for that process, a
// [Host]. Packages such as kafkatest get the object with [HostOf], so the public type needs no
// exported method for that.
type Handle struct {
	// host is the engine's object for the deliverytest.Process that embeds this Handle.
	host Host
}

// NewHandle wraps h, the engine's object for a process, for embedding in deliverytest.Process.
// [HostOf] gets h back.
func NewHandle(h Host) Handle { return Handle{h} }

func (h Handle) get() Host { return h.host }

// HostOf returns the engine's object behind a *deliverytest.Process, or behind any other value that
// embeds a [Handle]. Packages such as kafkatest use the object to start proxies and send messages.
func HostOf(process interface{ get() Host }) Host { return process.get() }
