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

// This file relays one client connection through the proxy.
//
// A MySQL client waits for the response to each request. If a request executes a statement, the
// engine decides whether to inject a fault, and the proxy carries that out:
//
//   - To fail a statement, the proxy sends the client an error itself. The transaction stays
//     open, as it does after any server error other than a deadlock.
//   - To hold a statement before its commit, the proxy wraps it in a transaction that the client
//     does not see.
//   - To lose a response, or to start an outage, the proxy resets the TCP connection. The driver
//     has sent its request by then, so it reports an invalid connection, and database/sql does
//     not retry on another connection.

// cleanupTimeout limits the wait for a server that is still busy with the request of a client that
// has gone.
const cleanupTimeout = 10 * time.Second

// A session is one client's connection through the proxy to the MySQL server. Only the first group
// of fields (proxy, id, socket, holdsState, isInTx and sent) may be used outside the goroutine that
// serves the session.
type session struct {
	// proxy is the proxy that has accepted the connection.
	proxy *proxy
	// id is the server's ID for the session.
	id sessionID
	// socket is the TCP connection to the client, below any TLS. The proxy resets it to inject a
	// fault.
	socket net.Conn
	// holdsState is true once the client has sent LOCK TABLES or called GET_LOCK. A simulated
	// outage ends such a session even if it is idle.
	holdsState atomic.Bool
	// isInTx is true if the server's last response has left the client's transaction open.
	isInTx atomic.Bool
	// sent is the time at which the request that the server works on was sent. It is nil between
	// requests.
	sent atomic.Pointer[time.Time]

	// client is the connection to the client, inside any TLS.
	client net.Conn
	// server is the connection to the MySQL server.
	server net.Conn
	// requests delivers the client's packets. It is closed when the client has gone.
	requests <-chan packet
	// responses buffers the bytes that are read from the server.
	responses *bufio.Reader
	// next is the sequence number of the next packet that is sent to the client.
	next byte
	// status holds the status flags from the server's latest response.
	status status
	// prepared holds the client's prepared statements, keyed by their IDs.
	prepared map[statementID]*request
	// hasTableLocks is true between LOCK TABLES and UNLOCK TABLES. The proxy then cannot pause a
	// statement before its commit, because the BEGIN that this needs would release the locks.
	hasTableLocks bool
	// hasRowLocks is true if the session's open transaction has already made a write or a locking
	// read.
	hasRowLocks bool
	// rowCount is what ROW_COUNT() must return after the client's latest statement.
	rowCount int
	// isRowCountReset is true if the proxy has sent a BEGIN or a COMMIT of its own since the client's
	// latest statement, so that the server has forgotten rowCount.
	isRowCountReset bool
}

// A statementID is the number by which the server identifies a prepared statement within a session.
type statementID uint32

// A request is the SQL of a client's query or prepared statement, after [database.confine] has
// rewritten it.
type request struct {
	// operation describes the request to the engine, for example as a write named "UPDATE orders".
	// It is derived from the SQL text alone, not from session state such as an open transaction.
	operation op.Operation
	// parts holds the request's statements.
	parts []part
	// names lists every word and quoted identifier in the SQL if the request may change rows, and
	// is nil otherwise. The list thus includes each table that the request writes to directly.
	names []string
	// sql is the text that the server gets.
	sql string
}

// serve handles the client's requests, one at a time, until the client has gone or a request ends
// the session. Once the client has gone or ctx is done, the server has [cleanupTimeout] to finish
// its current request.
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

// end closes the client's connection, and returns when the server has rolled back and released all
// of the session's locks. It resets the session explicitly, because after a plain disconnect the
// server would clean up at some unknown later time.
func (s *session) end() {
	s.socket.Close()
	s.server.SetDeadline(time.Now().Add(cleanupTimeout))
	if a, err := s.ask(comResetConnection.with("")); err != nil || a.HasFailed {
		s.proxy.kill(s.id)
	} else {
		writePackets(s.server, 0, comQuit.with(""))
	}
	s.isInTx.Store(false)
	s.housekeeping()(op.Response{HasFailed: true}) // tells the engine that any open transaction has ended
}

// nextPayload waits for the client's next packet, and returns its payload. It returns io.EOF when
// the client has gone.
func (s *session) nextPayload() ([]byte, error) {
	p, ok := <-s.requests
	if !ok {
		return nil, io.EOF
	}
	s.next = p.next
	return p.payload, nil
}

// reply sends the packets of the response a to the client.
func (s *session) reply(a *response) (err error) {
	s.next, err = writePackets(s.client, s.next, a.payloads...)
	return err
}

// carry handles one request of the client, given its payload, and sends the client any response. An
// error ends the session.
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
	case comSendLongData: // the server responds neither to this command nor to comCloseStatement
		_, err := writePackets(s.server, 0, payload)
		return err
	case comResetConnection:
		clear(s.prepared)
		s.hasTableLocks = false
		s.isRowCountReset = false
	case comPing, comResetStatement, comSetOption:
	default:
		return s.refuse(fmt.Sprintf("a client sends the command %#x of MySQL's protocol, which is not supported", byte(c)))
	}
	after := s.housekeeping()
	a, err := s.ask(payload)
	return s.finish(after, a, err)
}

// parse scans a client's SQL, rewrites it to affect only the run's database, and works out what
// kind of request it is. An error says why the SQL is not allowed.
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

// prepare lets the server prepare the statement r, and remembers r under the statement's ID for
// later executions.
func (s *session) prepare(r *request) error {
	after := s.housekeeping()
	a, err := s.ask(comPrepare.with(r.sql))
	if err == nil && !a.HasFailed {
		f := fields{rest: a.payloads[0][1:]}
		s.prepared[statementID(f.integer(4))] = r
	}
	return s.finish(after, a, err)
}

// housekeeping tells the engine of a request that never gets an injected fault, such as a ping. The
// caller must call the returned function with the request's response.
func (s *session) housekeeping() op.After {
	_, after := s.proxy.gate.Before(op.Operation{Kind: op.Housekeeping, Session: s})
	return after
}

// operationFor returns the description of r from which the engine decides whether to inject a
// fault. To what the text of r tells, it adds what depends on the session's state, such as whether
// the statement commits by itself, and records whether the open transaction has locked rows.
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
			// If the schema cannot be read, assume that it has no routines. [database.Rows] reports
			// the error when it reads the schema for a snapshot.
			if l, err := s.proxy.currentLayout(); err == nil {
				return l.routines
			}
			return nil
		})
		described.Autocommits = e != noWrite
		described.IsAtomic = e == atomicWrite || s.hasTableLocks
	}
	isWrite := described.Kind == op.Write
	hadRowLocks := s.hasRowLocks && !isAlone
	described.MayLoseTx = hadRowLocks && (isWrite || slices.ContainsFunc(r.parts, part.mayWaitForRows))
	s.hasRowLocks = !described.IsTxControl() && (hadRowLocks || isWrite || slices.ContainsFunc(r.parts, part.locksRows))
	described.IsOutsideTx = isAlone && s.proxy.sessions.Any(func(other *session) bool {
		return other.proxy == s.proxy && other.isInTx.Load()
	})
	return described
}

// execute asks the engine whether to inject a fault into the request r, and then forwards, fails or
// pauses r, or drops the connection. payload is the packet that makes the server execute r. An
// error ends the session.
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

// run sends payload, which executes the request r, to the server, and returns the response. It
// records the tables that r may write to, the locks that r takes, and whether r may change the
// schema.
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
	if slices.ContainsFunc(r.parts, func(p part) bool { return p.calls("ROW_COUNT") }) {
		if err := s.restoreRowCount(); err != nil {
			return new(response), err
		}
	}
	a, err := s.ask(payload)
	s.rowCount = a.rowCount
	s.isRowCountReset = false
	return a, err
}

// fail does what the server would do for a request that fails, although the server never gets the
// request in payload. It rolls the transaction back if rollsBack is true. It returns the error
// response a, with the session's transaction state filled in.
func (s *session) fail(payload []byte, a *response, rollsBack bool) (_ *response, err error) {
	if command(payload[0]) == comExecute {
		// Discard any parameter values that the client has sent ahead with COM_STMT_SEND_LONG_DATA.
		_, err = s.ask(comResetStatement.with(string(payload[1:5])))
	}
	if rollsBack && err == nil {
		_, err = s.ask(comQuery.with("ROLLBACK"))
	}
	a.IsInTx = s.status.has(inTransaction)
	return a, err
}

// hold runs the autocommit request r inside a transaction, and commits the transaction only when
// after has returned. The function after reports the response to the engine, and blocks while the
// engine delays the commit. If the commit fails, the client gets the commit's error in place of the
// request's response.
func (s *session) hold(r *request, payload []byte, after op.After) error {
	a, err := s.ask(comQuery.with("BEGIN"))
	s.isRowCountReset = true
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
	if verdict == op.Fail {
		// Inject an ambiguous failure: the client is disconnected, but its write still commits.
		op.Reset(s.socket)
	}
	after = s.housekeeping()
	commit, err := s.ask(comQuery.with("COMMIT"))
	s.isRowCountReset = true
	if !commit.HasFailed {
		commit.payloads = a.payloads
	}
	return s.finish(after, commit, err)
}

// finish reports the response a to the engine by calling after, and then sends a to the client,
// unless the engine decides that the response is lost. err is the error from reading the response.
// If err is not nil, the response is incomplete and the session ends.
func (s *session) finish(after op.After, a *response, err error) error {
	if err != nil {
		// Close the connection, so that the unread rest of this response is not mistaken for the
		// response to a later request.
		s.server.Close()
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
