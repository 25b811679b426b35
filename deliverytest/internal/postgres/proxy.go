package postgres

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A proxy connects the PostgreSQL clients of one process under test to the database of the run, and
// to no other database. It implements [op.Client].
type proxy struct {
	// database is the run's database, to which the proxy connects each client.
	*database
	// gate is the proxy's interface to the engine, which decides which of the process's statements
	// get a fault.
	gate op.Gate
	// isStandIn is true if the process dials a database address from its own source or
	// configuration, and is redirected to the proxy; see [proxy.StandIn].
	isStandIn atomic.Bool
}

// Connect returns a proxy through which one process uses d. The proxy asks gate whether to inject a
// fault into each statement.
func (d *database) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &proxy{database: d, gate: gate}
}

// urlOf returns the postgres:// URL with which a driver connects to a proxy that listens at addr.
// client is that proxy. If client is nil, the URL has no user and no database.
func urlOf(client op.Client, addr string) string {
	u := url.URL{Scheme: "postgres", Host: addr, RawQuery: "sslmode=disable"}
	if x, ok := client.(*proxy); ok {
		u.User = x.server.url.User
		u.Path = "/" + x.name
		if password, _ := u.User.Password(); password == "" {
			u.User = url.UserPassword(u.User.Username(), "unused") // some programs reject a URL without a password
		}
	}
	return u.String()
}

// Serve relays one client connection to the server. It returns when the connection has ended, and
// the server has rolled back any open transaction.
func (x *proxy) Serve(_ context.Context, client net.Conn) {
	s := &session{proxy: x, client: client, socket: client, responsesEnded: make(chan struct{})}
	x.sessions.Add(s)
	defer x.sessions.Remove(s)
	s.serve()
}

var _ op.Listener = (*proxy)(nil)

// Listens implements [op.Listener]. A LISTEN takes effect when its transaction commits, so a session
// with an open transaction does not count.
func (x *proxy) Listens() (n int) {
	for _, s := range x.sessions.All() {
		if s.proxy == x && !s.isInTx.Load() {
			n += int(s.listens.Load())
		}
	}
	return n
}

var _ op.Diagnoser = (*database)(nil)

// WhyStuck returns a hint for the user if a client has connected but has sent nothing, as a MySQL
// driver does. Otherwise it returns "".
func (d *database) WhyStuck() string {
	if d.sessions.Any(func(s *session) bool { return !s.hasSpoken.Load() }) {
		return "A client waits for the server to speak first, as those of MySQL do. For that, set Database to mysqltest.Database"
	}
	return ""
}

// clients returns the server's process IDs for all client connections to d, apart from the
// library's own connections.
func (d *database) clients() ([]int32, error) {
	return column[int32](d.db,
		`SELECT pid FROM pg_stat_activity WHERE datname = $1 AND backend_type = 'client backend' AND application_name <> $2`,
		d.name, d.server.databases.Prefix)
}

// IsBypassed reports whether a client is connected to d without going through a proxy.
func (d *database) IsBypassed() (bool, error) {
	pids, err := d.clients()
	if d.sessions.Any(func(s *session) bool { return s.pid.Load() == 0 }) { // a session that is still logging in may own any of the pids
		return false, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(pids, func(pid int32) bool { return !d.pids[pid] }), err
}

// IsBlocked reports whether the session waits for a lock that another session holds. It asks through
// the pool of the run's own database. The pool server.admin may be busy for a long time with creating
// and dropping the databases of other runs, and a race cannot go on without the answer.
func (s *session) IsBlocked() (isBlocked bool, err error) {
	query := fmt.Sprintf("SELECT cardinality(pg_blocking_pids(%d)) > 0", s.pid.Load())
	if err = s.proxy.db.QueryRow(query).Scan(&isBlocked); err != nil {
		err = fmt.Errorf("asking PostgreSQL for its locks: %w", err)
	}
	return isBlocked, err
}
