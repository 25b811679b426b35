package redistest

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file proxies one connection from a client to Redis.
//
// The proxy handles one command at a time, so that each command of a pipeline can get a fault of
// its own, and replies and push messages keep their order. The commands of a transaction are
// forwarded at once, because the server only queues them, and the test engine decides at EXEC
// whether the whole transaction gets a fault.

// A session is one proxied connection from a process to Redis.
type session struct {
	// client is the proxy that has accepted the connection. It holds the state that all connections
	// of the process share.
	*client

	// peer is the connection to the process after any TLS has been terminated. The proxy writes
	// replies to peer.
	peer net.Conn

	// socket is the TCP connection to the process. It is the same as peer if the client does not
	// use TLS.
	socket net.Conn

	// backend is the connection to the Redis server.
	backend *conn

	// hungUp is closed when the proxy has read the client's last command, because the connection
	// has ended.
	hungUp chan struct{}

	// db is the number of the database that the client has selected.
	db int

	// isWatching is true if the client is watching a key with WATCH.
	isWatching bool

	// lastTask is the task of asynq that the client has been sent in reply to its latest command, or nil.
	lastTask *taskKey

	// tx is the transaction that the client has started with MULTI, or nil outside a transaction.
	tx *transaction
}

// A transaction is a Redis transaction between MULTI and EXEC.
type transaction struct {
	// commands holds the commands that the server has queued.
	commands []cmd

	// db is the number of the database that will be selected after the queued commands have run.
	db int
}

// IsBlocked implements [op.Session]. It always returns false, because no Redis command waits for a
// lock.
func (*session) IsBlocked() (bool, error) { return false, nil }

// errOver ends a session in a normal way, as when the client hangs up or a fault closes the
// connection. Any other error of a session ends the run.
var errOver = errors.New("the connection is over")

func (c *client) Serve(_ context.Context, socket net.Conn) {
	s := &session{client: c, peer: socket, socket: socket, hungUp: make(chan struct{})}
	defer s.recordMissedTask()
	const cannot = "the proxy for Redis cannot serve a client: "
	switch err := s.serve(); {
	case errors.Is(err, errOver):
	case errors.Is(err, errProtocol):
		op.RefuseProtocol(c.gate, cannot+err.Error())
	default:
		c.gate.Refuse(cannot + err.Error())
	}
}

// serve handles the client's commands and forwards the server's push messages until the session
// ends. It always returns an error, which is errOver for a normal end.
func (s *session) serve() error {
	from, err := s.greet()
	if err != nil {
		return err
	}
	s.backend, err = s.daemon.dial()
	if err != nil {
		return err
	}
	defer s.backend.close()

	const readAhead = 256
	commands := make(chan []string, readAhead)
	var readErr error
	go func() {
		defer close(commands)
		defer close(s.hungUp)
		var words []string
		for words, readErr = readCommand(from); readErr == nil; words, readErr = readCommand(from) {
			commands <- words
		}
	}()
	defer func() {
		s.socket.Close()
		for range commands {
		}
	}()
	for err == nil {
		select {
		case words, isOpen := <-commands:
			switch {
			case isOpen:
				err = s.handle(words)
			case readErr == errProtocol:
				err = readErr
			default:
				err = errOver
			}
		case pushed, isOpen := <-s.backend.values:
			if !isOpen {
				return errClosed
			}
			s.reply(pushed)
		}
	}
	return err
}

// greet returns the reader for the client's commands. If the client starts with a TLS handshake,
// greet completes the handshake first, and sets s.peer.
func (s *session) greet() (*bufio.Reader, error) {
	from := bufio.NewReader(s.socket)
	switch first, err := from.Peek(1); {
	case err != nil:
		return nil, errOver
	case !op.BeginsTLS(first):
		return from, nil
	}
	s.peer = op.EndTLS(peeked{s.socket, from})
	switch err, alert := s.peer.(*tls.Conn).Handshake(), new(net.OpError); {
	case errors.As(err, &alert) && alert.Op == "remote error":
		return nil, errors.New("it asks for TLS, and only a program that the test builds accepts its certificate. Turn TLS off")
	case err != nil:
		return nil, errOver
	}
	return bufio.NewReader(s.peer), nil
}

// A peeked is a connection whose first bytes have already been read into a buffer. Its Read method
// returns the buffered bytes first.
type peeked struct {
	// Conn is the client's connection, which serves all methods other than Read.
	net.Conn

	// from is the buffered reader of Conn.
	from io.Reader
}

func (p peeked) Read(b []byte) (int, error) { return p.from.Read(b) }

// reply sends values to the client, after any push messages that the server has sent before them.
// It ignores write errors, so that the remaining commands of a client that has hung up still run,
// as they would on a real server.
func (s *session) reply(values ...value) {
	var b []byte
	for _, v := range append(s.backend.takePushes(), values...) {
		b = appendValue(b, v)
	}
	s.peer.Write(b)
}

// handle handles one command of the client, given as its verb and arguments.
func (s *session) handle(words []string) error {
	s.lastTask = nil
	db := s.db
	if s.tx != nil {
		db = s.tx.db
	}
	c, err := s.parse(words, db, s.addr)
	switch {
	case s.tx != nil && c.role == tasking:
		c = c.refused("the service uses the keys of asynq in a transaction, which is not supported")
	case s.tx != nil && c.role == consume:
		c = c.refused("the service sends " + c.verb + " in a transaction, which is not supported")
	case c.isForStream():
		c = s.prepareForStream(c)
	}
	switch {
	case err != nil:
		return err
	case c.role == unsupported:
		s.gate.Refuse(c.whyUnsupported)
		s.reply(value{kind: failure, text: "ERR deliverytest: " + c.whyUnsupported})
		return nil
	case s.tx != nil && c.verb == "EXEC":
		return s.commit()
	case s.tx == nil && strings.HasSuffix(c.verb, "UNSUBSCRIBE"):
		// Subscriptions are not supported, but client libraries send UNSUBSCRIBE to reset a
		// connection.
		values, err := s.backend.askAll(c.words...)
		s.reply(values...)
		return err
	case s.tx != nil, c.role == housekeeping:
		return s.forward(c)
	case c.role == consume:
		return s.consume(c)
	}
	// Reply to an EVALSHA for a script that is not loaded without telling the test engine, and
	// without a fault. Whether such an EVALSHA fails depends on timing, because another process may
	// have loaded the script already.
	if isMissing, err := s.lacksScript(c); err != nil || isMissing {
		s.reply(value{kind: failure, text: "NOSCRIPT No matching script. Please use EVAL."})
		return err
	}
	if c.role == tasking {
		return s.handleAsynq(c)
	}
	_, err = s.perform(s.actionFor(request{commands: []cmd{c}, db: db, isWatching: s.isWatching}))
	return err
}

// forward sends a command to the server without injecting a fault, and passes the reply to the
// client. It is for commands that neither read nor write data, such as PING, and for the commands
// that a transaction queues. It records how the command changes the session, as SELECT, MULTI and
// WATCH do.
func (s *session) forward(c cmd) error {
	reply, err := s.backend.ask(c.words...)
	if err != nil {
		return err
	}
	s.reply(reply)
	switch {
	case reply.isFailure():
	case s.tx != nil && reply.is("QUEUED"):
		s.tx.commands = append(s.tx.commands, c)
		s.tx.db = c.dbAfter()
	case c.verb == "SELECT":
		s.db = c.dbAfter()
	case c.verb == "MULTI":
		s.tx = &transaction{db: s.db}
	case c.verb == "WATCH":
		s.isWatching = true
	case c.verb == "UNWATCH", c.verb == "DISCARD":
		s.tx = nil
		s.isWatching = false
	case c.verb == "RESET":
		s.tx = nil
		s.isWatching = false
		s.db = 0
	case c.verb == "QUIT":
		return errOver
	}
	return nil
}

// commit handles EXEC: it runs the queued commands as one request, which may get a fault, and ends
// the transaction.
func (s *session) commit() error {
	tx := s.tx
	reply, err := s.perform(s.actionFor(request{commands: tx.commands, db: tx.db, isTx: true, isWatching: s.isWatching}))
	s.tx = nil
	s.isWatching = false
	if len(reply.items) > 0 {
		s.db = tx.db
	}
	return err
}
