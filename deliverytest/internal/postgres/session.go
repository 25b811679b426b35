package postgres

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// This file relays one client connection through the proxy.
//
// The proxy collects a client's messages up to the message after which the client waits: Query, or
// Sync in the extended protocol. These messages are one request, and the server ends its response
// to each request with ReadyForQuery. If a request executes a statement, the engine decides whether
// to inject a fault, and the proxy carries that out:
//
//   - To fail a statement, the proxy sends a query that raises an error in its place, so that the
//     server itself aborts the transaction. Closing the connection would not work, because
//     database/sql would retry on another connection.
//   - To hold a statement before its commit, the proxy wraps it in a transaction that the client
//     does not see.
//   - To lose a response, or to start an outage, the proxy resets the TCP connection. After an
//     orderly close, a driver might repeat the statement by itself. No driver repeats a statement
//     inside a transaction, so there an outage closes the connection normally, as a server's
//     crash does.

// A session is one client's connection through the proxy to the PostgreSQL server.
type session struct {
	// proxy is the proxy that has accepted the connection.
	proxy *proxy
	// client is the connection to the client, inside any TLS.
	client net.Conn
	// server is the connection to the PostgreSQL server.
	server net.Conn
	// socket is the TCP connection to the client, below any TLS. The proxy resets it to inject a
	// fault.
	socket net.Conn
	// holdsState is true once the client has sent LISTEN or taken a session-level advisory lock. A
	// simulated outage ends such a session even if it is idle.
	holdsState atomic.Bool
	// listens counts the LISTEN statements that the server has carried out.
	listens atomic.Int32
	// hasSpoken is true once the client has sent its first bytes or closed the connection.
	hasSpoken atomic.Bool
	// isInTx is true if the server's last response has left a transaction open.
	isInTx atomic.Bool
	// responsesEnded is closed when the server has closed its end of the connection.
	responsesEnded chan struct{}
	// pid is the ID of the server process for this session, or 0 until the server has reported it.
	pid atomic.Int32

	// mu guards pending.
	mu sync.Mutex
	// pending holds the requests whose responses are not yet complete, oldest first.
	pending []*exchange
}

// An exchange is a request that has been sent to the server and waits for its response.
type exchange struct {
	// hidden lists the types of the response's messages that the client must not get, one byte
	// each. For example, "Z" hides ReadyForQuery.
	hidden string
	// after reports the complete response to the engine, and returns the engine's decision whether
	// the client gets the response or loses its connection.
	after op.After
	// verdict receives the engine's decision whether the client gets this request's response, once
	// the response is complete.
	verdict chan op.Verdict
}

// A client's first message may have one of these codes in place of the protocol version.
const (
	// cancelRequest asks the server to cancel the statement that runs on another connection.
	cancelRequest = 80877102
	// sslRequest asks the server to switch to TLS.
	sslRequest = 80877103
	// gssRequest asks the server to switch to GSSAPI encryption.
	gssRequest = 80877104
)

// serve connects the client to the server, and relays messages until either side closes the
// connection. It then reports each request that is still pending to the engine as failed.
func (s *session) serve() {
	from := bufio.NewReader(s.client)
	startup, isOwn, err := s.readStartup(from)
	if err != nil {
		return
	}
	s.server, err = net.DialTimeout(s.proxy.server.network, s.proxy.server.address, 30*time.Second)
	if err != nil {
		s.proxy.gate.Refuse("the proxy cannot connect to PostgreSQL: " + err.Error())
		return
	}
	defer s.server.Close()
	last := op.Response{HasFailed: true}
	responses := bufio.NewReader(s.server)
	if _, err = s.server.Write(startup); err == nil && isOwn {
		if err = s.logIn(responses); err != nil {
			s.proxy.gate.Refuse("the proxy cannot log in to PostgreSQL: " + err.Error())
		}
	}
	go func() {
		defer close(s.responsesEnded)
		last.Remark = s.carryResponses(responses)
		s.client.Close()
	}()
	if err == nil {
		s.carryRequests(from)
	}
	// Wait for the server to close its end, which it does after rolling back. A server that is busy
	// with a statement does not notice that the client has gone, so the wait has a limit.
	s.server.(interface{ CloseWrite() error }).CloseWrite()
	s.server.SetReadDeadline(time.Now().Add(10 * time.Second))
	<-s.responsesEnded
	s.isInTx.Store(false)
	s.expect(s.housekeeping(), "") // a dummy request, whose response tells the engine that no transaction is open
	for len(s.pending) > 0 {
		s.reportResponse(last)
		last.Remark = ""
	}
}

// readStartup negotiates encryption with the client, and returns the startup message or cancel
// request to send to the server. It fails if the client may not use the database that it asks for.
// isOwn is true if the message now names the test's user in place of the client's user, so that the
// proxy must log in.
func (s *session) readStartup(from *bufio.Reader) (startup []byte, isOwn bool, err error) {
	refuse := func(why string) ([]byte, bool, error) {
		s.proxy.gate.Refuse(why)
		s.client.Write(message('E', "SFATAL\x00C08004\x00Mdeliverytest: "+why+"\x00\x00"))
		return nil, false, errors.New(why)
	}
	for {
		head, err := from.Peek(8)
		s.hasSpoken.Store(true)
		if err != nil {
			return nil, false, err
		}
		size, code := binary.BigEndian.Uint32(head), binary.BigEndian.Uint32(head[4:])
		isKnown := code>>16 == 3 || code == cancelRequest || code == sslRequest || code == gssRequest
		if !isKnown || size < 8 || size > 10000 {
			const why = "a client does not speak PostgreSQL's protocol without TLS, which is the only supported protocol"
			op.RefuseProtocol(s.proxy.gate, why)
			return nil, false, errors.New(why)
		}
		startup := make([]byte, size)
		if _, err := io.ReadFull(from, startup); err != nil {
			return nil, false, err
		}
		switch {
		case code == cancelRequest:
			return startup, false, nil
		case code == sslRequest && s.proxy.isStandIn.Load():
			s.client.Write([]byte{'S'})
			s.client = op.EndTLS(s.client)
			from.Reset(s.client)
			continue
		case code == sslRequest, code == gssRequest:
			s.client.Write([]byte{'N'})
			continue
		}
		switch database := parameter(startup[8:], "database"); {
		case database == s.proxy.name:
			return startup, false, nil
		case strings.HasPrefix(database, testdb.NameStart): // a client left over from an earlier run, whose proxy had this port
			return nil, false, io.EOF
		case s.proxy.isStandIn.Load():
			return s.proxy.ownStartup(startup), true, nil
		default:
			return refuse(fmt.Sprintf("a client asks for the database %q, and not for the one in its URL", database))
		}
	}
}

// parameter returns the value of the named parameter in a startup message's list of zero-terminated
// names and values. As the server does, it stops at an empty name, and takes the last value of a
// repeated name.
func parameter(list []byte, name string) (value string) {
	fields := strings.Split(string(list), "\x00")
	for i := 0; i+1 < len(fields) && fields[i] != ""; i += 2 {
		if fields[i] == name {
			value = fields[i+1]
		}
	}
	return value
}

// carryRequests reads the client's messages, groups them into requests, and sends each request on
// with [session.send]. It returns when the client has gone, or the session must end.
func (s *session) carryRequests(from *bufio.Reader) {
	prepared, portals := map[string]string{}, map[string]string{}
	var request []byte
	var executed []string
	for {
		m, err := readMessage(from)
		if err != nil {
			return
		}
		first, rest, _ := bytes.Cut(m[5:], []byte{0})
		second, _, _ := bytes.Cut(rest, []byte{0})
		switch m[0] {
		case 'Q':
			m, err = s.confined(m, 5, first)
		case 'P':
			m, err = s.confined(m, min(len(m), 5+len(first)+1), second)
		}
		if err != nil {
			s.proxy.gate.Refuse("preparing for a statement about roles: " + err.Error())
			return
		}
		request = append(request, m...)
		switch m[0] {
		case 'P': // Parse
			prepared[string(first)] = string(second)
			continue
		case 'B': // Bind
			portals[string(first)] = prepared[string(second)]
			continue
		case 'E': // Execute
			executed = append(executed, portals[string(first)])
			continue
		case 'D', 'C': // Describe, Close
			continue
		case 'Q': // Query
			err = s.send(request, string(first))
		case 'S': // Sync
			err = s.send(request, strings.Join(executed, "\n; "))
		default: // a password, the data of a COPY, Flush or Terminate
			if len(executed) > 0 {
				s.proxy.gate.Refuse("a client executes statements in a pipeline without Sync, which is not supported")
				return
			}
			_, err = s.server.Write(request)
		}
		if err != nil {
			return
		}
		request = request[:0]
		executed = nil
	}
}

// confined returns the Query or Parse message m with its statements about roles rewritten so that
// their effects cannot outlast the tests; see [database.confineRoles]. sql is the SQL text in m,
// and at is the offset of that text.
func (s *session) confined(m []byte, at int, sql []byte) ([]byte, error) {
	text, err := s.proxy.confineRoles(string(sql))
	if text == string(sql) {
		return m, err
	}
	return message(m[0], string(m[5:at])+text+string(m[at+len(sql):])), err
}

// send asks the engine whether to inject a fault into a request that executes sql, and then
// forwards, fails or pauses the request, or drops the connection. request holds the client's
// messages for the request. An error ends the session.
func (s *session) send(request []byte, sql string) error {
	raise := func(first, text string) []byte {
		return message('Q', first+"DO $$ BEGIN RAISE '"+text+"' USING ERRCODE = 'insufficient_resources'; END $$\x00")
	}
	tokens := sqlscan.Postgres(sql)
	code := tokens.WithoutBlanks()
	if createsSessionState(code) {
		s.holdsState.Store(true)
	}
	if verb := changesOtherData(code, s.proxy.name); verb != "" {
		why := "deliverytest: " + verb + " is not allowed, since a test may change only the database that it is given"
		return s.write(raise("", why), s.housekeeping(), "")
	}
	if isHousekeeping(code) {
		return s.write(request, s.housekeeping(), "")
	}
	s.mu.Lock()
	isAlone := len(s.pending) == 0 && !s.isInTx.Load()
	s.mu.Unlock()
	known := s.proxy.routinesAfter(code)
	statement := describe(tokens)
	statement.Session = s
	statement.Autocommits = isAlone && known.canHold(code)
	statement.IsOutsideTx = isAlone && s.proxy.sessions.Any(func(other *session) bool {
		return other.proxy == s.proxy && other.isInTx.Load()
	})
	verdict, after := testdb.Ask(s.proxy.gate, statement)
	switch verdict {
	case op.Pass:
		return s.write(request, after, "")
	case op.Cut:
		return net.ErrClosed
	case op.Down:
		after(op.Response{HasFailed: true})
		if !isAlone {
			s.socket.Close()
		}
		for _, other := range s.proxy.sessions.All() {
			if other == s || other.proxy == s.proxy && other.holdsState.Load() {
				op.Reset(other.socket)
			}
		}
		return net.ErrClosed
	case op.Hold:
		return s.hold(request, after)
	case op.Fail:
		if statement.Kind == op.Commit { // a commit that fails ends its transaction
			return s.write(raise("ROLLBACK; ", op.InjectedFailure), after, "")
		}
		return s.write(raise("", op.InjectedFailure), after, "")
	default:
		op.RefuseVerdict(s.proxy.gate, verdict, statement.Name)
		after(op.Response{HasFailed: true})
		op.Reset(s.socket)
		return net.ErrClosed
	}
}

// housekeeping tells the engine of a request that never gets an injected fault, such as a ping. The
// caller must call the returned function with the request's response.
func (s *session) housekeeping() op.After {
	_, after := s.proxy.gate.Before(op.Operation{Kind: op.Housekeeping, Session: s})
	return after
}

// hold runs an autocommit request inside a transaction, and commits the transaction only when after
// has returned. The function after reports the response to the engine, and blocks while the engine
// delays the commit. The client sees any error of the commit, and then a single ReadyForQuery, as
// if there had been no such transaction.
func (s *session) hold(request []byte, after op.After) error {
	s.expect(op.Unchanged, "12C3Z")
	x := s.expect(after, "Z")
	if _, err := s.server.Write(append(command("BEGIN"), request...)); err != nil {
		return err
	}
	select {
	case verdict := <-x.verdict:
		if verdict != op.Cut {
			return s.write(command("COMMIT"), s.housekeeping(), "12C3")
		}
	case <-s.responsesEnded:
	}
	return net.ErrClosed
}

// command returns the messages that execute sql in the extended protocol. A Query message would
// destroy the client's unnamed prepared statement, and these messages do not. The server responds
// with messages of the types 1, 2, C, 3 and Z.
func command(sql string) []byte {
	const name = "deliverytest\x00"
	return slices.Concat(
		message('P', name+sql+"\x00\x00\x00"), message('B', "\x00"+name+"\x00\x00\x00\x00\x00\x00"),
		message('E', "\x00\x00\x00\x00\x00"), message('C', "S"+name), message('S', ""))
}

// expect appends a request to the session's pending requests, before the request is sent. after is
// called with the response, and hidden lists the types of the response's messages that the client
// must not get.
func (s *session) expect(after op.After, hidden string) *exchange {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := &exchange{hidden, after, make(chan op.Verdict, 1)}
	s.pending = append(s.pending, x)
	return x
}

// write records a request as pending with [session.expect], and sends the request to the server.
func (s *session) write(request []byte, after op.After, hidden string) error {
	s.expect(after, hidden)
	_, err := s.server.Write(request)
	return err
}

// carryResponses relays the server's messages to the client, and reports each complete response to
// the engine, which may inject a fault. It reads until the server closes the connection, even if
// the client has gone. If the last, incomplete response has an error, carryResponses returns that
// error's text for the trace.
func (s *session) carryResponses(from *bufio.Reader) string {
	to := bufio.NewWriter(s.client)
	var response op.Response
	for isReady := false; ; {
		m, err := readMessage(from)
		if err != nil {
			to.Flush()
			return response.Remark
		}
		s.mu.Lock()
		isHidden := len(s.pending) > 0 && strings.IndexByte(s.pending[0].hidden, m[0]) >= 0
		s.mu.Unlock()
		switch m[0] {
		case 'K': // BackendKeyData
			pid := int32(firstInteger(m))
			s.proxy.mu.Lock()
			s.proxy.pids[pid] = true
			s.proxy.mu.Unlock()
			s.pid.Store(pid)
		case 'D': // DataRow
			response.Digest = crc32.Update(response.Digest, crc32.IEEETable, m)
		case 'C': // CommandComplete, such as "INSERT 0 2"
			tag := strings.TrimSuffix(string(m[5:]), "\x00")
			rows, _ := strconv.Atoi(tag[strings.LastIndexByte(tag, ' ')+1:])
			response.Rows += rows
			if tag == "LISTEN" {
				s.listens.Add(1)
			}
		case 'E': // ErrorResponse
			response.HasFailed = true
			_, text, _ := strings.Cut(string(m), "\x00M")
			text, _, _ = strings.Cut(text, "\x00")
			switch {
			case !isReady: // the login has failed; end the run, or the error would look like an injected fault
				s.proxy.gate.Refuse("PostgreSQL refuses a connection: " + text)
			case text != op.InjectedFailure:
				response.Remark = "PostgreSQL responds: " + text
			}
		case 'Z': // ReadyForQuery
			isInTx := string(m[5:]) != "I"
			s.isInTx.Store(isInTx)
			isReady = true
			response.IsInTx = isInTx && !isHidden
			if s.reportResponse(response) != op.Pass {
				op.Reset(s.socket)
			}
			response = op.Response{}
		}
		if !isHidden {
			to.Write(m)
		}
		if from.Buffered() == 0 {
			to.Flush()
		}
	}
}

// reportResponse reports the response of the oldest pending request to the engine, and returns the
// engine's decision whether the client gets that response. It returns Pass if no request is
// pending.
func (s *session) reportResponse(response op.Response) op.Verdict {
	s.mu.Lock()
	if len(s.pending) == 0 {
		s.mu.Unlock()
		return op.Pass
	}
	x := s.pending[0]
	s.pending = s.pending[1:]
	s.mu.Unlock()
	verdict := x.after(response)
	x.verdict <- verdict
	return verdict
}

// readMessage reads one message of PostgreSQL's protocol, and returns it with its five-byte header,
// which holds its type and its size.
func readMessage(from *bufio.Reader) ([]byte, error) {
	head, err := from.Peek(5)
	if err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(head[1:])
	if size < 4 || size > 1<<30 {
		return nil, errors.New("invalid size of a message")
	}
	return op.AppendRead(nil, from, 1+int(size))
}

// message encodes a message of PostgreSQL's protocol that has the given type byte and body.
func message(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}

// firstInteger returns the 32-bit integer with which the body of the message m starts, or 0 if the
// body is too short.
func firstInteger(m []byte) uint32 {
	if len(m) < 9 {
		return 0
	}
	return binary.BigEndian.Uint32(m[5:])
}
