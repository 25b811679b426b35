package mysqltest

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A proxy connects the MySQL clients of one process under test to the database of the run, and to
// no other database. It implements [op.Client].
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

var _ op.StandIn = (*proxy)(nil)

// StandIn tells the proxy that its process has dialed another MySQL server and has been redirected.
// The proxy then accepts TLS, and connects a client to the run's database whichever user and
// database the client asks for.
func (x *proxy) StandIn() { x.isStandIn.Store(true) }

// Serve relays one client connection to the server. It returns when the connection has ended, and
// the server has rolled back any open transaction.
func (x *proxy) Serve(ctx context.Context, client net.Conn) {
	config := x.server.config
	conn, err := net.DialTimeout(config.Net, config.Addr, config.Timeout)
	if err != nil {
		x.gate.Refuse(fmt.Sprintf("the proxy cannot connect to %s: %v", x.server.flavor, err))
		return
	}
	defer conn.Close()
	s := &session{
		proxy: x, client: client, socket: client, server: conn,
		responses: bufio.NewReader(conn), prepared: map[statementID]*request{},
	}
	if err := s.begin(); err != nil {
		return
	}
	x.sessions.Add(s)
	defer x.sessions.Remove(s)
	s.serve(ctx)
}

// begin performs both handshakes of a session: the client logs in to the proxy, and the proxy logs
// in to the server.
func (s *session) begin() error {
	x := s.proxy
	s.server.SetDeadline(time.Now().Add(x.server.config.Timeout))
	g, err := readGreeting(s.server)
	if err != nil {
		return s.refuse(fmt.Sprintf("%s refuses a connection: %v", x.server.flavor, err))
	}
	s.id = g.id
	x.server.proxied.Store(g.id, true)
	h, greetErr := s.greet(g)
	s.server.SetDeadline(time.Now().Add(x.server.config.Timeout))
	// Log in even if the client was rejected, because a server blocks a host that too often
	// connects without logging in.
	err = s.logIn(g, h)
	if greetErr != nil {
		writePackets(s.server, 0, comQuit.with(""))
		return greetErr
	}
	if err == nil {
		_, err = s.ask(comPing.with("")) // the response sets s.status
	}
	if err != nil {
		return s.refuse(fmt.Sprintf("%s refuses a connection: %v", x.server.flavor, err))
	}
	if h.database != "" && h.database != x.name {
		x.addAlias(h.database)
	}
	s.server.SetDeadline(time.Time{})
	return s.reply(&response{payloads: [][]byte{okPacket(s.status)}})
}
