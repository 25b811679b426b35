package redistest

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file carries one connection through the proxy.
//
// It takes one command at a time, so that each of a pipeline is a step, and replies and pushes keep their order.
// The server queues the commands of a transaction at once, and the gate decides at EXEC.

// A session is the connection of one client.
type session struct {
	*client
	// socket is peer without any TLS.
	peer, socket net.Conn
	backend      *conn
	// hungUp is closed when the client has sent its last command.
	hungUp chan struct{}

	db         int
	isWatching bool
	// tx is nil outside a transaction.
	tx *transaction
}

// A transaction holds the commands that the server has queued, and the database that is selected after them.
type transaction struct {
	commands []cmd
	db       int
}

// IsBlocked is false, since no command waits for another client.
func (*session) IsBlocked() (bool, error) { return false, nil }

// errOver ends a session for a reason that is no fault of the test.
var errOver = errors.New("the connection is over")

func (c *client) Serve(_ context.Context, socket net.Conn) {
	s := &session{client: c, peer: socket, socket: socket, hungUp: make(chan struct{})}
	if err := s.serve(); !errors.Is(err, errOver) {
		c.gate.Refuse("the proxy for Redis cannot serve a client: " + err.Error())
	}
}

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

// greet returns the reader for the commands, after any handshake of TLS.
func (s *session) greet() (*bufio.Reader, error) {
	const handshake = 0x16
	from := bufio.NewReader(s.socket)
	switch first, err := from.Peek(1); {
	case err != nil:
		return nil, errOver
	case first[0] != handshake:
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

// A peeked is a connection whose first bytes are in a buffer.
type peeked struct {
	net.Conn
	from io.Reader
}

func (p peeked) Read(b []byte) (int, error) { return p.from.Read(b) }

// reply sends values after the pushes that have come before them. A client that has gone has its other commands run all the same.
func (s *session) reply(values ...value) {
	var b []byte
	for _, v := range append(s.backend.takePushes(), values...) {
		b = appendValue(b, v)
	}
	s.peer.Write(b)
}

func (s *session) handle(words []string) error {
	db := s.db
	if s.tx != nil {
		db = s.tx.db
	}
	c, err := s.parse(words, db, s.addr)
	switch {
	case err != nil:
		return err
	case c.role == unsupported:
		s.gate.Refuse(c.whyUnsupported)
		s.reply(value{kind: failure, text: "ERR deliverytest: " + c.whyUnsupported})
		return nil
	case s.tx != nil && c.verb == "EXEC":
		return s.commit()
	case s.tx == nil && strings.HasSuffix(c.verb, "UNSUBSCRIBE"): // clients clean a connection with it
		values, err := s.backend.askAll(c.words...)
		s.reply(values...)
		return err
	case s.tx != nil, c.role == housekeeping:
		return s.forward(c)
	}
	if isMissing, err := s.lacksScript(c); err != nil || isMissing { // whether it is depends on who has come first, so this is no step
		s.reply(value{kind: failure, text: "NOSCRIPT No matching script. Please use EVAL."})
		return err
	}
	_, err = s.perform(request{commands: []cmd{c}, db: db, isWatching: s.isWatching})
	return err
}

// forward passes on a command that is no step, and follows what it does to the session.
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

func (s *session) commit() error {
	tx := s.tx
	reply, err := s.perform(request{commands: tx.commands, db: tx.db, isTx: true, isWatching: s.isWatching})
	s.tx = nil
	s.isWatching = false
	if len(reply.items) > 0 {
		s.db = tx.db
	}
	return err
}

// perform does with r what the gate says, and returns the reply that the client has got.
func (s *session) perform(r request) (reply value, err error) {
	name, verdict, after := s.askGate(r)
	response := op.Response{HasFailed: true}
	switch verdict {
	case op.Cut:
		return reply, errOver
	case op.Down:
		after(response)
		op.Reset(s.socket)
		return reply, errOver
	case op.Fail:
		if reply = (value{kind: failure, text: "ERR " + op.InjectedFailure}); r.isTx {
			reply.text = "EXECABORT Transaction discarded because of: " + op.InjectedFailure
			_, err = s.backend.do("DISCARD")
		}
	case op.Pass:
		var changed int
		if reply, changed, err = s.run(s.backend, r); err == nil {
			response = r.response(reply, changed)
		}
	default:
		op.RefuseVerdict(s.gate, verdict, name)
		after(response)
		return reply, errOver
	}
	verdict = after(response)
	if err != nil {
		return reply, err
	}
	switch verdict {
	case op.Pass:
		s.reply(reply)
		return reply, nil
	case op.Fail:
		op.Reset(s.socket)
	case op.Cut:
	default:
		op.RefuseVerdict(s.gate, verdict, name)
	}
	return reply, errOver
}

// shortestTimeout is less than what clients wait for a reply by default.
const shortestTimeout = time.Second

// askGate returns what becomes of r. A request is lost if its client has given up on it while the gate
// held it back. That client repeats it, and the length of a pause must not decide whether it runs twice.
func (s *session) askGate(r request) (op.Name, op.Verdict, op.After) {
	if r.role() == housekeeping {
		return op.Name{}, op.Pass, op.Unchanged
	}
	described := r.operation(s.naming.Load())
	asked := time.Now()
	described.Session = s
	described.Lock, described.Unlocks = s.lockOf(r)
	verdict, after := s.gate.Before(described)
	select {
	case <-s.hungUp:
		if verdict == op.Pass && time.Since(asked) > shortestTimeout {
			return described.Name, op.Down, after
		}
	default:
	}
	return described.Name, verdict, after
}
