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

// A proxy connects the clients of one process to one database and no other.
type proxy struct {
	*database
	gate      op.Gate
	isStandIn atomic.Bool
}

func (d *database) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &proxy{database: d, gate: gate}
}

var _ op.StandIn = (*proxy)(nil)

// StandIn makes x take TLS, and any user and database.
func (x *proxy) StandIn() { x.isStandIn.Store(true) }

func (x *proxy) Serve(ctx context.Context, client net.Conn) {
	config := x.server.config
	conn, err := net.DialTimeout(config.Net, config.Addr, config.Timeout)
	if err != nil {
		x.gate.Refuse(fmt.Sprintf("the proxy cannot reach %s: %v", x.server.flavor, err))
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

// begin lets the client and the server each log in.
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
	// A server blocks a host that too often connects without logging in.
	err = s.logIn(g, h)
	if greetErr != nil {
		writePackets(s.server, 0, comQuit.with(""))
		return greetErr
	}
	if err == nil {
		_, err = s.ask(comPing.with("")) // for the status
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
