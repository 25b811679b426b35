//go:build go1.25

package engine

import (
	"context"
	"errors"
	"net"
	"os/exec"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
)

// A fakeMachine is a [machine] without sockets or processes. A connection is a pair of channels,
// and a program is a goroutine, so the fake clock of testing/synctest drives them.
type fakeMachine struct {
	// mu guards the fields below.
	mu sync.Mutex
	// lastPort is the highest port number that has been given out.
	lastPort int
	// listeners holds the listener of each proxy, by its address.
	listeners map[string]*fakeListener
	// programs holds the main function of each program, by its path.
	programs map[string]func(*fakeChild)
	// servers holds the request handler of each program that listens, by its port.
	servers map[int]func(event) error
	// reserved holds the ports that are reserved now.
	reserved map[int]bool
}

func newFakeMachine() *fakeMachine {
	return &fakeMachine{
		lastPort:  30000,
		listeners: map[string]*fakeListener{},
		programs:  map[string]func(*fakeChild){},
		servers:   map[int]func(event) error{},
		reserved:  map[int]bool{},
	}
}

func (m *fakeMachine) newPort() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lastPort++
	return m.lastPort
}

func (m *fakeMachine) listen() (net.Listener, error) {
	l := &fakeListener{port: m.newPort(), conns: make(chan net.Conn), closed: make(chan struct{})}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.listeners[l.Addr().String()] = l
	return l, nil
}

// connect passes the server's end of a connection to the listener at addr.
func (m *fakeMachine) connect(addr string, conn net.Conn) {
	m.mu.Lock()
	l := m.listeners[addr]
	m.mu.Unlock()
	select {
	case l.conns <- conn:
	case <-l.closed:
		conn.Close()
	}
}

// install returns a new path under which start finds main.
func (m *fakeMachine) install(main func(*fakeChild)) string {
	path := "/" + command.Address(m.newPort())
	m.mu.Lock()
	defer m.mu.Unlock()
	m.programs[path] = main
	return path
}

func (m *fakeMachine) build(s command.Source) (command.Binary, error) {
	return command.Binary{Path: s.Path}, nil
}

func (m *fakeMachine) start(cmd *exec.Cmd, print func(string), exited func(string)) (child, error) {
	m.mu.Lock()
	main := m.programs[cmd.Path]
	m.mu.Unlock()
	if main == nil {
		return nil, errors.New("no such file")
	}
	c := &fakeChild{print: print, done: make(chan struct{})}
	c.alive, c.kill = context.WithCancel(context.Background())
	c.running, c.terminate = context.WithCancel(c.alive)
	go func() {
		defer close(c.done)
		main(c)
		c.kill()
		exited("exit status 1")
		c.goroutines.Wait()
	}()
	return c, nil
}

func (m *fakeMachine) reserve(port int) (reservation, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.reserved[port] {
		return reservation{}, errors.New("the port is reserved")
	}
	m.reserved[port] = true
	return reservation{port: port, release: func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.reserved, port)
	}}, nil
}

func (m *fakeMachine) reserveFree() (reservation, error) { return m.reserve(m.newPort()) }

// setServer opens a port for handle, or closes the port if handle is nil.
func (m *fakeMachine) setServer(port int, handle func(event) error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.servers[port] = handle
}

func (m *fakeMachine) server(port int) func(event) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.servers[port]
}

func (m *fakeMachine) isOpen(port int) bool { return m.server(port) != nil }

func (m *fakeMachine) close() error { return nil }

// A fakeChild is a running program. It exits when its main function returns.
type fakeChild struct {
	// alive ends when the program is killed or exits.
	alive context.Context
	// kill cancels the context alive.
	kill context.CancelFunc
	// running ends when the program gets SIGTERM, is killed or exits.
	running context.Context
	// terminate cancels the context running.
	terminate context.CancelFunc
	// print writes a line to the program's output.
	print func(string)
	// goroutines counts the goroutines that main has started.
	goroutines sync.WaitGroup
	// done is closed when all goroutines of the program have ended.
	done chan struct{}
}

func (c *fakeChild) Kill()      { c.kill() }
func (c *fakeChild) Terminate() { c.terminate() }
func (c *fakeChild) Wait()      { <-c.done }

// A fakeListener accepts the connections that [fakeMachine.connect] gives it.
type fakeListener struct {
	// port is the port of its address.
	port int
	// conns carries each new connection to Accept.
	conns chan net.Conn
	// closed is closed by Close.
	closed chan struct{}
}

func (l *fakeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *fakeListener) Close() error {
	close(l.closed)
	return nil
}

func (l *fakeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: l.port} }

// errCut is what a client gets when its connection is closed.
var errCut = errors.New("the connection is closed")

// A pipe is a connection to a fake server. It carries functions in place of bytes, and the server
// runs them one after the other. Of the methods of [net.Conn], it has only Close.
type pipe struct {
	net.Conn
	// requests carries each request to the server.
	requests chan func()
	// open ends when either side closes the connection.
	open context.Context
	// cancel cancels the context open.
	cancel context.CancelFunc
	// onClose is what the server does after the last request, such as a rollback.
	onClose func()
}

// dial returns a new connection to the proxy at addr. It closes when ctx ends.
func (m *fakeMachine) dial(ctx context.Context, addr string, onClose func()) *pipe {
	c := &pipe{requests: make(chan func()), onClose: onClose}
	c.open, c.cancel = context.WithCancel(ctx)
	m.connect(addr, c)
	return c
}

func (c *pipe) Close() error {
	c.cancel()
	return nil
}

// serve is the server's side of the connection.
func (c *pipe) serve() {
	defer c.onClose()
	for c.open.Err() == nil {
		select {
		case request := <-c.requests:
			request()
		case <-c.open.Done():
		}
	}
}

// roundTrip lets the server run request, and returns its error. A request that
// returns errCut closes the connection.
func (c *pipe) roundTrip(request func() error) error {
	response := make(chan error, 1)
	send := func() {
		err := request()
		if err == errCut {
			c.Close()
		}
		response <- err
	}
	if c.open.Err() != nil {
		return errCut
	}
	select {
	case c.requests <- send:
	case <-c.open.Done():
		return errCut
	}
	select {
	case err := <-response:
		return err
	case <-c.open.Done():
		return errCut
	}
}
