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

// This file carries one connection through the proxy.
//
// The messages of a client are collected up to the one after which it waits: Query, or Sync
// in the extended protocol. The server ends its answer to each such request with ReadyForQuery.
// A request that executes something is a statement, and the gate decides about it. One that
// is to fail is replaced by a query that raises an error, so that the server itself aborts
// the transaction. Closing the connection would not do, since database/sql then tries another.
// One that is to be held before its commit is put into a transaction that the client does not see.
// For an answer that is to be lost, and at the start of an outage, the connection is reset. Unlike its orderly end,
// that makes no driver repeat the statement by itself. None does so in a transaction, so there an outage closes it, as a server's crash does.

// A session is the connection of one client.
type session struct {
	proxy          *proxy
	client, server net.Conn
	// socket is client without any TLS. holdsState reports whether it has begun to listen, or has taken a lock for the session.
	socket     net.Conn
	holdsState atomic.Bool
	// hasSpoken reports whether the client has sent anything, and isInTx whether the last answer has left a transaction open.
	hasSpoken, isInTx atomic.Bool
	// answersEnded is closed when the server has closed the connection.
	responsesEnded chan struct{}
	pid            atomic.Int32

	mu sync.Mutex
	// pending holds the requests without an answer, oldest first.
	pending []*exchange
}

// An exchange is a request that the server has been sent.
type exchange struct {
	// hidden lists the types of the messages in its answer that the client does not get.
	hidden string
	after  op.After
	// verdict gets the result of after.
	verdict chan op.Verdict
}

// The codes that a client may send in place of the protocol's version.
const (
	cancelRequest = 80877102
	sslRequest    = 80877103
	gssRequest    = 80877104
)

func (s *session) serve() {
	from := bufio.NewReader(s.client)
	startup, isOwn, err := s.readStartup(from)
	if err != nil {
		return
	}
	s.server, err = net.DialTimeout(s.proxy.server.network, s.proxy.server.address, 30*time.Second)
	if err != nil {
		s.proxy.gate.Refuse("the proxy cannot reach PostgreSQL: " + err.Error())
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
	// The server closes its end after it has rolled back. One that is busy does not notice, so the wait has a limit.
	s.server.(interface{ CloseWrite() error }).CloseWrite()
	s.server.SetReadDeadline(time.Now().Add(10 * time.Second))
	<-s.responsesEnded
	s.isInTx.Store(false)
	s.expect(s.housekeeping(), "") // so the gate learns that any transaction is over
	for len(s.pending) > 0 {
		s.reportResponse(last)
		last.Remark = ""
	}
}

// readStartup returns the first message that is meant for the server. isOwn reports whether that has the user of the test, for whom the proxy must log in.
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
			return refuse("a client does not speak PostgreSQL's protocol without TLS, and no other is supported")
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
		case strings.HasPrefix(database, testdb.NameStart): // the pool of an earlier run, whose port this was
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

// confined returns the message that the server gets for m, which has sql at an offset.
func (s *session) confined(m []byte, at int, sql []byte) ([]byte, error) {
	text, err := s.proxy.confineRoles(string(sql))
	if text == string(sql) {
		return m, err
	}
	return message(m[0], string(m[5:at])+text+string(m[at+len(sql):])), err
}

// send passes on a request that executes sql, or what the gate wants in its place.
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

// housekeeping tells the gate of a request that is no statement.
func (s *session) housekeeping() op.After {
	_, after := s.proxy.gate.Before(op.Operation{Kind: op.Housekeeping, Session: s})
	return after
}

// hold runs a request in a transaction, and commits that when after has returned. The client
// gets one ReadyForQuery at the end, and before that any error of the commit.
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

// command returns a request for sql. Unlike a Query, it leaves the client's unnamed prepared statement alone.
// The types of the messages in its answer are 1, 2, C, 3 and Z.
func command(sql string) []byte {
	const name = "deliverytest\x00"
	return slices.Concat(
		message('P', name+sql+"\x00\x00\x00"), message('B', "\x00"+name+"\x00\x00\x00\x00\x00\x00"),
		message('E', "\x00\x00\x00\x00\x00"), message('C', "S"+name), message('S', ""))
}

// expect adds a request to those that are pending.
func (s *session) expect(after op.After, hidden string) *exchange {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := &exchange{hidden, after, make(chan op.Verdict, 1)}
	s.pending = append(s.pending, x)
	return x
}

func (s *session) write(request []byte, after op.After, hidden string) error {
	s.expect(after, hidden)
	_, err := s.server.Write(request)
	return err
}

// carryAnswers reads until the server closes the connection, even if the client has gone. It returns the remark on any last error.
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
		case 'E': // ErrorResponse
			response.HasFailed = true
			_, text, _ := strings.Cut(string(m), "\x00M")
			text, _, _ = strings.Cut(text, "\x00")
			switch {
			case !isReady: // the service would take this for a fault of the test
				s.proxy.gate.Refuse("PostgreSQL refuses a connection: " + text)
			case text != op.InjectedFailure:
				response.Remark = "PostgreSQL answers: " + text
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

// answered tells the gate that the oldest request is over, if there is one, and returns the verdict on its answer.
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

// readMessage returns a message with its type and size.
func readMessage(from *bufio.Reader) ([]byte, error) {
	head, err := from.Peek(5)
	if err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(head[1:])
	if size < 4 || size > 1<<30 {
		return nil, errors.New("invalid size of a message")
	}
	return testdb.AppendRead(nil, from, 1+int(size))
}

func message(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}

// firstInteger returns the 32-bit integer with which the body of the message m starts, or 0 if the body is too short.
func firstInteger(m []byte) uint32 {
	if len(m) < 9 {
		return 0
	}
	return binary.BigEndian.Uint32(m[5:])
}
