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

// A Backend is a kind of server, such as Kafka. A run opens it when a process first asks for its address.
type Backend struct {
	Name string
	// Port is its usual one, if it has any. IsWeb is set for a host that speaks HTTP, whose Name is then its address.
	Port  int
	IsWeb bool
	Open  func() (Server, error)
}

// A Database is the product for the SQL server of one test. Setup and Process.URL use it.
type Database struct {
	Backend
	// URL returns what the drivers of the server take, given the results of [Host.Attach].
	URL func(client Client, addr string) string
	// Connect returns the pool that Setup gets for such a URL.
	Connect func(url string) (*sql.DB, error)
	// Password is that of a server which the user has named, or "".
	Password string
	// Close waits until the stores that were closed are gone.
	Close func() error
}

// OnServer sets the Name, Open and Close of d. It connects to a server only when a run first needs a database, which create then makes there.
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

// A Server is empty at first, and nothing but its run uses it. It may also be a [Store], a [Parker] or a [Diagnoser].
type Server interface {
	// Connect returns the proxy for one process, whose clients dial addr.
	Connect(gate Gate, addr *net.TCPAddr) Client
	Close() error
}

// A Store is a server whose data is a part of the result.
type Store interface {
	Server
	// Rows returns the rows of each table as JSON objects. It has an entry for an empty table too.
	Rows() (map[string][]string, error)
	// Freeze ends the use of a store that has been set up. Each run then starts from a Copy.
	Freeze() error
	Copy() (Store, error)
	// OffsetSequences makes it generate other values than the other copies do.
	OffsetSequences() error
	// ShiftTimes moves its recent and future times back, so that leases and backoffs end. It leaves the fixed ones alone.
	ShiftTimes(by time.Duration, fixed []time.Time) error
	// IsBypassed reports whether a client is connected, other than through a proxy.
	IsBypassed() (bool, error)
	// MaxConnections returns the number of connections that all copies may have together.
	MaxConnections() (int, error)
}

// A DeadLetterCounter is a server that sets messages aside by itself.
type DeadLetterCounter interface {
	DeadLetters() (int, error)
}

// A Diagnoser is a server that may know why a client does not go on.
type Diagnoser interface {
	// WhyStuck returns a sentence without its period, or "".
	WhyStuck() string
}

// A Client stands for all connections of one process. It may also be a [Consumer].
type Client interface {
	// Serve carries a connection until it is closed, and the server has dealt with its requests.
	// ctx ends with the process.
	Serve(ctx context.Context, conn net.Conn)
}

// A StandIn is a client that must be told if the process takes it for another server of its kind.
type StandIn interface {
	StandIn()
}

// A Consumer is the client of a broker.
type Consumer interface {
	// IsSubscribed reports whether the process has asked for any messages.
	IsSubscribed() bool
	// Unacknowledged names a message that the process has yet to acknowledge, as the end of
	// "the program does not ...". It returns "" if there is none.
	Unacknowledged() (string, error)
	// Expire does at once what a timeout would do with the messages that the process holds.
	Expire()
	// Leave does at once what timeouts would do after the end of the process.
	Leave()
}

// A Subscriber is a consumer that can name what a test leaves out.
type Subscriber interface {
	// UnusedSubscriptions returns, in order, the topics or queues that the process reads, and in which no message has come.
	UnusedSubscriptions() []string
}

// A Restarter is a consumer that has more to do than to lose its connections when its broker restarts.
type Restarter interface {
	// Restart is called before they are cut. It drops what the broker has only in memory, and returns a clause about that, or "". The first own connections were those of the test.
	Restart(own int) (lost string, err error)
}

// A Rebalancer is a consumer in a group.
type Rebalancer interface {
	// Rebalance tells the process to join again. It gets no message until it has.
	Rebalance()
}

// A Locker is the client of a store whose locks expire, and can be released by anyone.
type Locker interface {
	// Release removes each lock that the process holds under the given [Step.Lock].
	Release(lock string) error
}

// A Session is one connection to a database. It must be comparable.
type Session interface {
	// IsBlocked reports whether it waits for a lock.
	IsBlocked() (bool, error)
}

// A Delivery is a message that the test sends.
type Delivery struct {
	// Topic says where it is sent, in the form in which a publish would.
	Topic string
	// Log names the sequence that the message joins, if an acknowledgement also covers the earlier
	// messages in it. Messages with the same Log and Key, unless that is empty, reach one consumer in order.
	Log, Key string
	Body     string
	// Missing says what the process must do before it can be sent, as the end of "the program does not ...", or returns "".
	Missing func() (string, error)
	// Try sends it with the given body, unless it finds something else to be missing. The process may have ended.
	Try func(body string) (missing string, err error)
}

// Malformed returns a body that no decoder for that of d can read, or "" if d is plain text.
func (d *Delivery) Malformed() string {
	switch {
	case strings.HasPrefix(strings.TrimSpace(d.Body), "{"):
		return `{"unreadable`
	case !utf8.ValidString(d.Body), strings.ContainsFunc(d.Body, func(c rune) bool { return c < ' ' && !unicode.IsSpace(c) }):
		return "\xff\xff\xff"
	}
	return ""
}

// A Host is a process under test.
type Host interface {
	// Attach returns the proxy of the process for a product, and its address.
	// If there is none, it ends the run and returns nil.
	Attach(*Backend) (Client, string)
	// Send returns when d has been sent.
	Send(d Delivery) error
	// State returns the value with the given name, which all processes of the run share. The first call creates it.
	// What read returns is a part of the result, unless that function is nil.
	State(name string, create func() (value any, read func() (any, error))) any
	// IsWord reports whether a part of a path or a key is the same for each entity, and in each run.
	IsWord(text string) bool
	// Refuse ends the run, since the test is at fault.
	Refuse(why string)
}

// A Handle is embedded in a process. It gives the modules access to it, without an exported method.
type Handle struct{ host Host }

// NewHandle returns the handle for h.
func NewHandle(h Host) Handle { return Handle{h} }

func (h Handle) get() Host { return h.host }

// HostOf returns the host of the [Handle] that process embeds.
func HostOf(process interface{ get() Host }) Host { return process.get() }
