package op

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
)

// A Link is the listening side of a proxy. It accepts the connections that one process makes to one
// server, and passes each connection to a [Client]. The engine closes the connections of a link to
// simulate a crash or a network failure.
type Link struct {
	// Client is the proxy that serves the accepted connections, and forwards their requests to the
	// server.
	Client Client

	// listener accepts the process's connections.
	listener net.Listener

	// cancel cancels the context that the link passes to [Client.Serve].
	cancel context.CancelFunc

	// accepting is closed when the goroutine that accepts connections has ended.
	accepting chan struct{}

	// serving counts the running calls of [Client.Serve].
	serving sync.WaitGroup

	// mu guards the fields below.
	mu sync.Mutex

	// open holds the connections that are being served. It is nil after [Link.Cut].
	open map[net.Conn]connState

	// usage counts the connections that the listener has accepted so far, served or rejected.
	usage Usage

	// rejections is the number of new connections that the link must still reject after
	// [Link.Interrupt] has simulated a network failure.
	rejections int
}

// A connState is what a [Link], the listener of a proxy, knows about one open connection.
type connState struct {
	// earlier is the number of connections that the proxy had served before this connection.
	earlier int

	// done is closed when [Client.Serve] has returned for the connection.
	done chan struct{}
}

// A Usage counts the connections that one process has made to one proxy; see [Link.Usage].
type Usage struct {
	// Total is the number of connections that the proxy has served.
	Total int

	// Peak is the largest number of connections that were open at the same time.
	Peak int

	// Late is the number of connections that arrived after a simulated crash ([Link.Cut]), and were
	// closed at once.
	Late int

	// Refused is the number of connections that were rejected after a simulated network failure
	// ([Link.Interrupt]).
	Refused int
}

// recentPorts holds the ports of the most recent proxies, so that no new proxy reuses such a port.
// The connection pool of an earlier run may still dial its old port, and must not connect to a
// later run.
var recentPorts struct {
	sync.Mutex

	// ring holds the port numbers. A new port overwrites the oldest port.
	ring [2048]int

	// next is the index in ring at which the next port is stored.
	next int
}

// ListenUnused listens on a free loopback port that no recent proxy has used.
func ListenUnused() (net.Listener, error) {
	recentPorts.Lock()
	defer recentPorts.Unlock()
	for {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		port := listener.Addr().(*net.TCPAddr).Port
		if !slices.Contains(recentPorts.ring[:], port) {
			recentPorts.ring[recentPorts.next] = port
			recentPorts.next = (recentPorts.next + 1) % len(recentPorts.ring)
			return listener, nil
		}
		defer listener.Close() // Keep the recently used port taken, so that the next try gets another.
	}
}

// Listen starts a proxy for server on an unused loopback port. The proxy asks gate whether to
// inject a fault into each request.
func Listen(server Server, gate Gate) (*Link, error) {
	listener, err := ListenUnused()
	if err != nil {
		return nil, err
	}
	return NewLink(listener, server, gate), nil
}

// NewLink starts a new proxy for server, which serves the connections of listener. The proxy asks
// gate whether to inject a fault into each request. The address of listener must be a
// [net.TCPAddr].
func NewLink(listener net.Listener, server Server, gate Gate) *Link {
	ctx, cancel := context.WithCancel(context.Background())
	l := &Link{listener: listener, cancel: cancel, accepting: make(chan struct{}), open: map[net.Conn]connState{}}
	l.Client = server.Connect(gate, listener.Addr().(*net.TCPAddr))
	go func() {
		defer close(l.accepting)
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			l.serve(ctx, conn)
		}
	}()
	return l
}

// serve passes conn to the proxy l.Client in a new goroutine. It closes conn instead if the link
// has been cut, or is rejecting connections after [Link.Interrupt].
func (l *Link) serve(ctx context.Context, conn net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open == nil {
		l.usage.Late++
		conn.Close()
		return
	}
	if l.rejections > 0 {
		l.rejections--
		l.usage.Refused++
		conn.Close()
		return
	}
	done := make(chan struct{})
	l.open[conn] = connState{l.usage.Total, done}
	l.usage.Total++
	l.usage.Peak = max(l.usage.Peak, len(l.open))
	l.serving.Add(1)
	go func() {
		defer l.serving.Done()
		defer close(done)
		l.Client.Serve(ctx, conn)
		conn.Close()
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.open, conn)
	}()
}

// Addr returns the address on which the proxy listens, in the form HOST:PORT.
func (l *Link) Addr() string { return l.listener.Addr().String() }

// Usage returns the counts of the connections made to the proxy so far.
func (l *Link) Usage() Usage {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.usage
}

// Cut closes all connections of the link, as the crash of the process would, and makes the link
// close each new connection at once. The link keeps its port until [Link.Close].
func (l *Link) Cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for conn := range l.open {
		conn.Close()
	}
	l.open = nil
	l.cancel()
}

// Interrupt simulates a network failure or a restart of the server. It closes the link's open
// connections, waits until the server has dealt with their end, and returns how many it has closed.
// The argument own is the number of connections that the test itself made before the service
// connected. Those connections stay open.
//
// Like a server that is not back yet, the link then rejects as many new connections as Interrupt
// has closed, and accepts connections again afterwards.
func (l *Link) Interrupt(own int) (closed int) {
	l.mu.Lock()
	open := maps.Clone(l.open)
	maps.DeleteFunc(open, func(_ net.Conn, s connState) bool { return s.earlier < own })
	l.rejections = len(open)
	l.mu.Unlock()
	for conn := range open {
		conn.Close()
	}
	for _, s := range open {
		<-s.done
	}
	return len(open)
}

// Wait blocks until the server has dealt with the end of all connections that [Link.Cut] has
// closed. Their open transactions have then been rolled back.
func (l *Link) Wait() { l.serving.Wait() }

// Close stops listening, and frees the link's port. It does not close open connections.
func (l *Link) Close() {
	l.listener.Close()
	<-l.accepting
}

// Reset closes conn abruptly, as a broken network does. The peer of a TCP connection gets the error
// "connection reset" instead of the end of the stream.
func Reset(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		tcp.SetLinger(0)
	}
	conn.Close()
}
