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

// A proxy connects the clients of one process to one database and no other.
type proxy struct {
	*database
	gate      op.Gate
	isStandIn atomic.Bool
}

func (d *database) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &proxy{database: d, gate: gate}
}

func urlOf(client op.Client, addr string) string {
	u := url.URL{Scheme: "postgres", Host: addr, RawQuery: "sslmode=disable"}
	if x, ok := client.(*proxy); ok {
		u.User = x.server.url.User
		u.Path = "/" + x.name
		if password, _ := u.User.Password(); password == "" {
			u.User = url.UserPassword(u.User.Username(), "unused") // some configurations require one
		}
	}
	return u.String()
}

func (x *proxy) Serve(_ context.Context, client net.Conn) {
	s := &session{proxy: x, client: client, socket: client, responsesEnded: make(chan struct{})}
	x.sessions.Add(s)
	defer x.sessions.Remove(s)
	s.serve()
}

var _ op.Diagnoser = (*database)(nil)

func (d *database) WhyStuck() string {
	if d.sessions.Any(func(s *session) bool { return !s.hasSpoken.Load() }) {
		return "A client waits for the server to speak first, as those of MySQL do. For that, set Database to mysqltest.Database"
	}
	return ""
}

// clients returns the sessions that the server has in d, apart from the test's own.
func (d *database) clients() ([]int32, error) {
	return column[int32](d.db,
		`SELECT pid FROM pg_stat_activity WHERE datname = $1 AND backend_type = 'client backend' AND application_name <> $2`,
		d.name, d.server.databases.Prefix)
}

func (d *database) IsBypassed() (bool, error) {
	pids, err := d.clients()
	if d.sessions.Any(func(s *session) bool { return s.pid.Load() == 0 }) { // any of them may be that one
		return false, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(pids, func(pid int32) bool { return !d.pids[pid] }), err
}

func (s *session) IsBlocked() (isBlocked bool, err error) {
	query := fmt.Sprintf("SELECT cardinality(pg_blocking_pids(%d)) > 0", s.pid.Load())
	if err = s.proxy.server.admin.QueryRow(query).Scan(&isBlocked); err != nil {
		err = fmt.Errorf("asking PostgreSQL for its locks: %w", err)
	}
	return isBlocked, err
}
