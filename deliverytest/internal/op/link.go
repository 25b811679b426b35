package op

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
)

// A Link listens on the loopback interface, and passes the connections of one process to a [Client].
type Link struct {
	Client Client

	listener  net.Listener
	cancel    context.CancelFunc
	accepting chan struct{}
	serving   sync.WaitGroup

	mu    sync.Mutex
	open  map[net.Conn]connState // nil after Cut
	usage Usage
	// rejections is the number of connections that are still to be turned away after Sever.
	rejections int
}

// A connState is the state of a connection: how many have come before it, and a channel that is closed when the server has dealt with it.
type connState struct {
	earlier int
	done    chan struct{}
}

// A Usage counts the connections of a link: all that it has served, the most at once, those that came after Cut, and those that it has turned away after Sever.
type Usage struct{ Total, Peak, Late, Refused int }

// recentPorts holds those of the latest links. The pool of an earlier run may still dial one, and must not reach a later run there.
var recentPorts struct {
	sync.Mutex
	ring [2048]int
	next int
}

// ListenUnused listens on a free port that is not among those.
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
		defer listener.Close() // until then, the system cannot offer it again
	}
}

// Listen starts a link to server.
func Listen(server Server, gate Gate) (*Link, error) {
	listener, err := ListenUnused()
	if err != nil {
		return nil, err
	}
	return NewLink(listener, server, gate), nil
}

// NewLink starts a link that passes the connections of listener to server.
// The address of listener must be a [net.TCPAddr].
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

// Addr returns the host and port of l.
func (l *Link) Addr() string { return l.listener.Addr().String() }

// Usage returns the counts so far.
func (l *Link) Usage() Usage {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.usage
}

// Cut closes all connections, and turns new ones away. The port stays taken.
func (l *Link) Cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for conn := range l.open {
		conn.Close()
	}
	l.open = nil
	l.cancel()
}

// Interrupt closes all connections but the first own ones, and returns when the server has dealt with that.
// As a server does that is not back yet, it turns away the first attempt to replace each, and then takes new ones.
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

// Wait returns when the server has dealt with the connections that Cut has closed, and so has rolled back.
func (l *Link) Wait() { l.serving.Wait() }

// Close frees the port.
func (l *Link) Close() {
	l.listener.Close()
	<-l.accepting
}

// Reset ends a connection as a broken network does.
func Reset(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		tcp.SetLinger(0)
	}
	conn.Close()
}
