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

// This file begins a session.
//
// The proxy greets the client itself, and takes any password. It then lets the driver log in to the server, since that knows
// each method of authentication. The server is told the capabilities of the client in place of those of the driver.

// capabilities holds the flags that say what a client or a server can do.
type capabilities uint32

const (
	canName         capabilities = 1 << 3 // it names a database as it connects
	canProtocol41   capabilities = 1 << 9
	canTLS          capabilities = 1 << 11
	canLongAuthData capabilities = 1 << 21 // to a request for a password

	// ofSession are those that change what a session does: found rows, long flags, local files,
	// ignored spaces, transactions, several statements, and several results of a text or a prepared statement.
	sessionCapabilities capabilities = 1<<1 | 1<<2 | 1<<7 | 1<<8 | 1<<13 | 1<<16 | 1<<17 | 1<<18
	// ofLogin are those for logging in. Without the first, MariaDB would have further ones.
	loginCapabilities = 1<<0 | canName | canProtocol41 | 1<<15 | 1<<19 | canLongAuthData
)

// A greeting is the first packet of a server.
type greeting struct {
	// head has the version, the ID of the session and the start of the challenge, and tail the rest of that and its method.
	head, tail   []byte
	id           sessionID
	capabilities capabilities
	// middle has the character set and the status.
	middle        []byte
	challengeSize byte
}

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

func (g greeting) payload() []byte {
	flags := binary.LittleEndian.AppendUint32(nil, uint32(g.capabilities))
	return slices.Concat(g.head, flags[:2], g.middle, flags[2:], []byte{g.challengeSize}, make([]byte, 10), g.tail)
}

// forClient returns g with a method that each client allows.
func (g greeting) forClient(takesTLS bool) greeting {
	g.tail = append(g.tail[:13:13], "caching_sha2_password\x00"...)
	if takesTLS {
		g.capabilities |= canTLS
	}
	return g
}

// A hello is the answer of a client to a greeting.
type hello struct {
	capabilities   capabilities
	collation      byte
	user, database string
}

func parseHello(payload []byte) (h hello, ok bool) {
	f := fields{rest: payload}
	h.capabilities = capabilities(f.integer(4))
	f.take(4)
	h.collation = byte(f.integer(1))
	f.take(23)
	if len(f.rest) > 0 { // a request for TLS ends here
		h.user = f.text()
		f.take(int(f.varying()))
	}
	if h.capabilities&canName != 0 {
		h.database = f.text()
	}
	return h, !f.isShort && h.capabilities&canProtocol41 != 0
}

// greet returns the hello of a client that may use the database.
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
			return h, s.refuse("a client does not speak MySQL's protocol without TLS, and no other is supported")
		case testdb.PrefixOf(h.user) != "" && h.user != x.user:
			return h, io.EOF // the pool of an earlier run, whose port this was
		case h.user == x.user, h.database == x.name, x.isStandIn.Load():
			return h, nil
		default:
			return h, s.refuse(fmt.Sprintf("a client asks for the database %q, and not for the one in its URL", h.database))
		}
	}
}

// refuse tells the gate and the client why the session ends.
func (s *session) refuse(why string) error {
	s.proxy.gate.Refuse(why)
	s.reply(failure("deliverytest: " + why))
	return errors.New(why)
}

// logIn takes the session with the server from its greeting to its first request.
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

// A loan is a connection as the driver has it while it logs in.
type loan struct {
	net.Conn
	from io.Reader
	// hello is nil once it has been sent.
	hello  *hello
	isOver bool
}

type loanKey struct{}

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

func (l *loan) Close() error { return nil }
