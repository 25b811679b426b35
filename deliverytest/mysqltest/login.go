package mysqltest

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/go-sql-driver/mysql"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// This file handles the handshake at the start of a session.
//
// The proxy greets the client itself, and accepts any password. It then lets go-sql-driver/mysql
// log in to the server, because that driver knows every authentication method. During that login,
// the proxy replaces the driver's capability flags by the client's flags, so that the session
// behaves as the client expects.

// capabilities holds the flags with which a client or a server announces the protocol features that
// it supports.
type capabilities uint32

const (
	// canName is CLIENT_CONNECT_WITH_DB: the client names a database when it logs in.
	canName capabilities = 1 << 3
	// canProtocol41 is CLIENT_PROTOCOL_41, the only version of the protocol that the proxy speaks.
	canProtocol41 capabilities = 1 << 9
	// canTLS is CLIENT_SSL: the server offers TLS, or the client asks for TLS.
	canTLS capabilities = 1 << 11
	// canLongAuthData is CLIENT_PLUGIN_AUTH_LENENC_CLIENT_DATA: the client's authentication data
	// may be longer than 255 bytes.
	canLongAuthData capabilities = 1 << 21

	// sessionCapabilities holds the flags that change how a session behaves after the login: found
	// rows, long column flags, local files, ignored spaces, transactions, multiple statements, and
	// multiple results for queries and for prepared statements.
	sessionCapabilities capabilities = 1<<1 | 1<<2 | 1<<7 | 1<<8 | 1<<13 | 1<<16 | 1<<17 | 1<<18
	// loginCapabilities holds the capability flags that matter only for logging in. It includes
	// CLIENT_MYSQL (bit 0), without which MariaDB would negotiate extensions to MySQL's protocol.
	loginCapabilities = 1<<0 | canName | canProtocol41 | 1<<15 | 1<<19 | canLongAuthData
)

// A greeting is the initial handshake packet, which a server sends as soon as a client connects.
type greeting struct {
	// head holds the bytes before the capability flags: the versions, the session's ID, and the
	// first part of the authentication challenge.
	head []byte
	// tail holds the rest of the authentication challenge, and the name of the authentication method.
	tail []byte
	// id is the ID that the server has given the session.
	id sessionID
	// capabilities holds the server's capability flags, limited to the flags that the proxy supports.
	capabilities capabilities
	// middle holds the server's default character set and its status flags. In the packet, these
	// bytes lie between the two halves of the capability flags.
	middle []byte
	// challengeSize is the total length of the random authentication challenge, whose two parts are
	// in head and tail.
	challengeSize byte
}

// readGreeting reads a server's initial handshake packet. If the server sends an error instead,
// such as "Too many connections", readGreeting returns that error.
func readGreeting(from io.Reader) (g greeting, err error) {
	p, err := readPacket(from)
	if err != nil {
		return g, err
	}
	f := fields{rest: p.payload}
	if f.integer(1) == errHeader {
		return g, errors.New(errorText(p.payload))
	}
	f.text()
	g.id = sessionID(f.integer(4))
	f.take(9)
	g.head = p.payload[:len(p.payload)-len(f.rest)]
	low := f.integer(2)
	g.middle = f.take(3)
	g.capabilities = capabilities(low|f.integer(2)<<16)&(sessionCapabilities|loginCapabilities) | 1
	g.challengeSize = byte(f.integer(1))
	f.take(10)
	if f.isShort || len(f.rest) < 13 {
		return g, errMalformed
	}
	g.tail = f.rest
	return g, nil
}

// payload encodes g as the payload of a handshake packet.
func (g greeting) payload() []byte {
	flags := binary.LittleEndian.AppendUint32(nil, uint32(g.capabilities))
	return slices.Concat(g.head, flags[:2], g.middle, flags[2:], []byte{g.challengeSize}, make([]byte, 10), g.tail)
}

// forClient returns the greeting that the proxy sends to a client: g with the authentication method
// caching_sha2_password, which every client allows. The greeting offers TLS if takesTLS is true.
func (g greeting) forClient(takesTLS bool) greeting {
	g.tail = append(g.tail[:13:13], "caching_sha2_password\x00"...)
	if takesTLS {
		g.capabilities |= canTLS
	}
	return g
}

// A hello is the handshake response, with which a client replies to the server's greeting.
type hello struct {
	// capabilities holds the client's capability flags.
	capabilities capabilities
	// collation is the number of the collation that the client wants for its session.
	collation byte
	// user is the name with which the client logs in.
	user string
	// database is the database that the client asks for, or "".
	database string
}

// parseHello decodes a client's handshake response, or its shorter request for TLS. ok is false if
// the payload is truncated, or uses a protocol older than version 4.1.
func parseHello(payload []byte) (h hello, ok bool) {
	f := fields{rest: payload}
	h.capabilities = capabilities(f.integer(4))
	f.take(4)
	h.collation = byte(f.integer(1))
	f.take(23)
	if len(f.rest) > 0 { // a request for TLS has no further fields
		h.user = f.text()
		f.take(int(f.varying()))
	}
	if h.capabilities&canName != 0 {
		h.database = f.text()
	}
	return h, !f.isShort && h.capabilities&canProtocol41 != 0
}

// greet sends the server's greeting g to the client, and returns the client's handshake response.
// It returns an error if the client may not use the run's database.
func (s *session) greet(g greeting) (hello, error) {
	x := s.proxy
	if _, err := writePackets(s.client, 0, g.forClient(x.isStandIn.Load()).payload()); err != nil {
		return hello{}, err
	}
	for {
		p, err := readPacket(s.client)
		if err != nil {
			return hello{}, err
		}
		s.next = p.next
		switch h, ok := parseHello(p.payload); {
		case ok && h.capabilities&canTLS != 0 && s.client == s.socket && x.isStandIn.Load():
			s.client = op.EndTLS(s.client)
		case !ok, h.capabilities&canTLS != 0 && s.client == s.socket:
			op.RefuseProtocol(x.gate, "a client does not speak MySQL's protocol without TLS, which is the only supported protocol")
			return h, io.EOF
		case testdb.PrefixOf(h.user) != "" && h.user != x.user:
			// The client has the generated user name of an earlier run, whose proxy listened on the
			// same port.
			return h, io.EOF
		case h.user == x.user, h.database == x.name, x.isStandIn.Load():
			return h, nil
		default:
			return h, s.refuse(fmt.Sprintf("a client asks for the database %q, and not for the one in its URL", h.database))
		}
	}
}

// refuse reports to the engine, which ends the run with an error, that the proxy cannot serve the
// client, and sends the client an error with the reason why. It returns an error that ends the
// session.
func (s *session) refuse(why string) error {
	s.proxy.gate.Refuse(why)
	s.reply(failure("deliverytest: " + why))
	return errors.New(why)
}

// logIn logs in to the run's database on the session's connection to the server, with the test's
// credentials. g is the greeting that the server has sent, and h supplies the client's capabilities
// and collation.
func (s *session) logIn(g greeting, h hello) error {
	var replay bytes.Buffer
	writePackets(&replay, 0, g.payload())
	l := &loan{Conn: s.server, from: io.MultiReader(&replay, s.server), hello: &h}
	config := s.proxy.server.config.Clone()
	config.Net = loanNetwork
	config.DBName = s.proxy.name
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return err
	}
	conn, err := connector.Connect(context.WithValue(context.Background(), loanKey{}, l))
	if err != nil {
		return err
	}
	l.isOver = true
	return conn.Close()
}

// A loan wraps a session's connection to the server while go-sql-driver/mysql logs in on it. It
// replays the server's greeting to the driver, puts the client's capabilities into the driver's
// handshake response, and keeps the driver from closing the connection.
type loan struct {
	// Conn is the proxy's connection to the MySQL server, on which the driver logs in.
	net.Conn
	// from is what the MySQL driver reads: the server's greeting, which the proxy has already taken
	// from Conn, and then the further bytes from Conn.
	from io.Reader
	// hello is the client's handshake response. [loan.Write] copies its capability flags and
	// collation into the MySQL driver's handshake response, and then sets hello to nil.
	hello *hello
	// isOver is true once the MySQL driver has logged in. The driver's later writes, such as its
	// COM_QUIT, are discarded.
	isOver bool
}

// loanKey is the context key under which [session.logIn] passes a [loan] to the driver's dial
// function.
type loanKey struct{}

// loanNetwork is the network name that makes the driver use the [loan] in its context instead of
// dialing.
const loanNetwork = "deliverytest-loan"

func init() {
	mysql.RegisterDialContext(loanNetwork, func(ctx context.Context, _ string) (net.Conn, error) {
		if l, ok := ctx.Value(loanKey{}).(*loan); ok {
			return l, nil
		}
		return nil, net.UnknownNetworkError(loanNetwork)
	})
}

func (l *loan) Read(b []byte) (int, error) { return l.from.Read(b) }

// Write sends the MySQL driver's bytes to the server. The first write is the driver's handshake
// response, in which Write replaces the driver's [sessionCapabilities] and collation by the values
// that the proxy's client has asked for.
func (l *loan) Write(b []byte) (int, error) {
	const flagsAt, collationAt = 4, 12
	if l.isOver {
		return len(b), nil
	}
	if h := l.hello; h != nil {
		l.hello = nil
		b = slices.Clone(b)
		own := capabilities(binary.LittleEndian.Uint32(b[flagsAt:]))
		binary.LittleEndian.PutUint32(b[flagsAt:], uint32(own&loginCapabilities|h.capabilities&sessionCapabilities))
		b[collationAt] = h.collation
	}
	return l.Conn.Write(b)
}

// Close does nothing, because the session goes on using the connection after the driver has logged
// in.
func (l *loan) Close() error { return nil }
