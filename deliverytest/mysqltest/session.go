package mysqltest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// This file carries one connection through the proxy.
//
// A client waits for the answer to each request. The gate decides about one that executes a statement.
// One that is to fail gets its error from the proxy, and so leaves its transaction open, as each error of the server but a deadlock does.
// One that is to be held before its commit is put into a transaction that the client does not see.
// For an answer that is to be lost, and at the start of an outage, the connection is reset. The driver
// has sent its request by then, so it reports an invalid connection, and database/sql does not try another.

// patience limits the wait for a server that is still busy for a client which has gone.
const cleanupTimeout = 10 * time.Second

// A session is the connection of one client. Other goroutines use only its first fields.
type session struct {
	proxy *proxy
	id    sessionID
	// socket is client without any TLS.
	socket net.Conn
	// holdsState reports whether it has taken a lock for the session, and isInTx whether the last answer has left a transaction open.
	holdsState, isInTx atomic.Bool
	// sent is the time of the request that the server works on, or nil.
	sent atomic.Pointer[time.Time]

	client, server net.Conn
	requests       <-chan packet
	responses      *bufio.Reader
	// next is the sequence number of the next packet for the client.
	next     byte
	status   status
	prepared map[statementID]*request
	// hasTableLocks is set after LOCK TABLES, whose effect a BEGIN would end.
	hasTableLocks bool
	// hasWritten reports whether its open transaction has.
	hasWritten bool
}

// A statementID is the number of a prepared statement.
type statementID uint32

// A request is SQL that has been confined to the database.
type request struct {
	operation op.Operation
	parts     []part
	// names holds those that it may write to, and sql is what the server gets.
	names []string
	sql   string
}

func (s *session) serve(ctx context.Context) {
	requests, ended := make(chan packet), make(chan struct{})
	defer close(ended)
	limit := func() { s.server.SetDeadline(time.Now().Add(cleanupTimeout)) }
	defer context.AfterFunc(ctx, limit)()
	go func() {
		defer close(requests)
		defer limit()
		for from := bufio.NewReader(s.client); ; {
			p, err := readPacket(from)
			if err != nil {
				return
			}
			select {
			case requests <- p:
			case <-ended:
				return
			}
		}
	}()
	s.requests = requests
	for err := error(nil); err == nil; {
		var payload []byte
		if payload, err = s.nextPayload(); err == nil {
			err = s.carry(payload)
		}
	}
	s.end()
}

// end returns when the server has rolled back and released all locks, which it does only after it has closed a connection.
func (s *session) end() {
	s.socket.Close()
	s.server.SetDeadline(time.Now().Add(cleanupTimeout))
	if a, err := s.ask(comResetConnection.with("")); err != nil || a.HasFailed {
		s.proxy.kill(s.id)
	} else {
		writePackets(s.server, 0, comQuit.with(""))
	}
	s.isInTx.Store(false)
	s.housekeeping()(op.Response{HasFailed: true}) // so the gate learns that any transaction is over
}

func (s *session) nextPayload() ([]byte, error) {
	p, ok := <-s.requests
	if !ok {
		return nil, io.EOF
	}
	s.next = p.next
	return p.payload, nil
}

func (s *session) reply(a *response) (err error) {
	s.next, err = writePackets(s.client, s.next, a.payloads...)
	return err
}

// carry deals with one packet of the client. An error ends the session.
func (s *session) carry(payload []byte) error {
	f := fields{rest: payload}
	switch c := command(f.integer(1)); c {
	case comQuit:
		return io.EOF
	case comInitDB:
		return s.carry(comQuery.with("USE " + quoteName(string(f.rest))))
	case comQuery, comPrepare:
		r, err := s.parse(string(f.rest))
		if err != nil {
			return s.reply(failure("deliverytest: " + err.Error()))
		} else if c == comPrepare {
			return s.prepare(r)
		}
		return s.execute(r, c.with(r.sql))
	case comExecute:
		if r := s.prepared[statementID(f.integer(4))]; r != nil && f.integer(1) != 0 {
			return s.refuse("a client opens a cursor on the server, which is not supported")
		} else if r != nil {
			return s.execute(r, payload)
		}
	case comCloseStatement:
		delete(s.prepared, statementID(f.integer(4)))
		fallthrough
	case comSendLongData: // neither has an answer
		_, err := writePackets(s.server, 0, payload)
		return err
	case comResetConnection:
		clear(s.prepared)
		s.hasTableLocks = false
	case comPing, comResetStatement, comSetOption:
	default:
		return s.refuse(fmt.Sprintf("a client sends the command %#x of MySQL's protocol, which is not supported", byte(c)))
	}
	after := s.housekeeping()
	a, err := s.ask(payload)
	return s.finish(after, a, err)
}

func (s *session) parse(sql string) (*request, error) {
	text := scan(sql, sqlscan.Escaping(!s.status.has(noBackslashEscapes)))
	if err := s.proxy.confine(text); err != nil {
		return nil, err
	}
	r := &request{operation: text.describe(), parts: text.parts()}
	if slices.ContainsFunc(r.parts, part.mayTouchRows) {
		r.names = text.names()
	}
	r.sql = withOwnLocks(text, s.proxy.server.flavor)
	return r, nil
}

func (s *session) prepare(r *request) error {
	after := s.housekeeping()
	a, err := s.ask(comPrepare.with(r.sql))
	if err == nil && !a.HasFailed {
		f := fields{rest: a.payloads[0][1:]}
		s.prepared[statementID(f.integer(4))] = r
	}
	return s.finish(after, a, err)
}

// housekeeping tells the gate of a request that is no statement.
func (s *session) housekeeping() op.After {
	_, after := s.proxy.gate.Before(op.Operation{Kind: op.Housekeeping, Session: s})
	return after
}

// stepFor returns the step that r is now.
func (s *session) operationFor(r *request) op.Operation {
	described := r.operation
	isAlone := !s.status.has(inTransaction)
	if !isAlone && !s.status.has(autocommit) && r.operation.Kind == op.Housekeeping &&
		slices.ContainsFunc(r.parts, part.enablesAutocommit) {
		described = scan("COMMIT", sqlscan.BackslashEscapes).describe()
	}
	described.Session = s
	if described.Kind == op.Housekeeping {
		return described
	}
	if isAlone && s.status.has(autocommit) {
		e := effectOf(r.parts, func() []routine {
			if l, err := s.proxy.currentLayout(); err == nil { // Rows reports it
				return l.routines
			}
			return nil
		})
		described.Autocommits = e != noWrite
		described.IsAtomic = e == atomicWrite || s.hasTableLocks
	}
	described.MayLoseTx = s.hasWritten && !isAlone && described.Kind == op.Write
	s.hasWritten = !described.IsTxControl() && (s.hasWritten && !isAlone || described.Kind == op.Write)
	described.IsOutsideTx = isAlone && s.proxy.sessions.Any(func(other *session) bool {
		return other.proxy == s.proxy && other.isInTx.Load()
	})
	return described
}

// execute passes on the payload that executes r, or does what the gate wants in its place.
func (s *session) execute(r *request, payload []byte) error {
	described := s.operationFor(r)
	verdict, after := testdb.Ask(s.proxy.gate, described)
	switch verdict {
	case op.Pass:
		a, err := s.run(r, payload)
		return s.finish(after, a, err)
	case op.Cut:
		return net.ErrClosed
	case op.Down:
		after(op.Response{HasFailed: true})
		for _, other := range s.proxy.sessions.All() {
			if other == s || other.proxy == s.proxy && other.holdsState.Load() {
				op.Reset(other.socket)
			}
		}
		return net.ErrClosed
	case op.Hold:
		return s.hold(r, payload, after)
	case op.Fail:
		a, err := s.fail(payload, failure(op.InjectedFailure), described.Kind == op.Commit)
		return s.finish(after, a, err)
	case op.Deadlock:
		a, err := s.fail(payload, deadlock(), true)
		return s.finish(after, a, err)
	default:
		op.RefuseVerdict(s.proxy.gate, verdict, described.Name)
		after(op.Response{HasFailed: true})
		op.Reset(s.socket)
		return net.ErrClosed
	}
}

// run lets the server execute r, and keeps track of what that may change.
func (s *session) run(r *request, payload []byte) (*response, error) {
	s.proxy.touch(r.names...)
	for _, p := range r.parts {
		if p.holdsState() {
			s.holdsState.Store(true)
		}
		if verb := p.verb(); verb == "LOCK" || verb == "UNLOCK" {
			s.hasTableLocks = verb == "LOCK"
		}
	}
	if slices.ContainsFunc(r.parts, part.mayChangeSchema) {
		defer s.proxy.forgetLayout()
	}
	return s.ask(payload)
}

// fail completes a, the answer to a request that the server does not get.
func (s *session) fail(payload []byte, a *response, rollsBack bool) (_ *response, err error) {
	if command(payload[0]) == comExecute { // the server may have got long values for it
		_, err = s.ask(comResetStatement.with(string(payload[1:5])))
	}
	if rollsBack && err == nil {
		_, err = s.ask(comQuery.with("ROLLBACK"))
	}
	a.IsInTx = s.status.has(inTransaction)
	return a, err
}

// hold runs r in a transaction, and commits that when after has returned. The client gets any error of the commit in place of its answer.
func (s *session) hold(r *request, payload []byte, after op.After) error {
	a, err := s.ask(comQuery.with("BEGIN"))
	if err == nil {
		a, err = s.run(r, payload)
	}
	s.isInTx.Store(false)
	a.IsInTx = false
	if err != nil {
		return s.finish(after, a, err)
	}
	verdict := after(a.Response)
	if verdict == op.Cut {
		return net.ErrClosed
	}
	if verdict == op.Fail { // the write commits, but the client misses its response
		op.Reset(s.socket)
	}
	after = s.housekeeping()
	commit, err := s.ask(comQuery.with("COMMIT"))
	if !commit.HasFailed {
		commit.payloads = a.payloads
	}
	return s.finish(after, commit, err)
}

// finish tells the gate of an answer, and then the client. err is set if the server has not sent all of it.
func (s *session) finish(after op.After, a *response, err error) error {
	if err != nil {
		s.server.Close() // the rest may still come
		after(op.Response{HasFailed: true, Remark: a.Remark})
		if a.HasFailed {
			s.reply(a)
		}
		return err
	}
	if after(a.Response) != op.Pass {
		op.Reset(s.socket)
		return net.ErrClosed
	}
	return s.reply(a)
}
