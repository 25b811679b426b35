package postgres

import (
	"bufio"
	"crypto/md5"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/lib/pq/scram"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file lets the database of a run stand in for a database whose address is fixed in a
// program's source or configuration. The proxy then accepts TLS. If a client asks for another
// database, the proxy ignores the client's user and password, and logs in to the run's database
// with the test's credentials.

var _ op.StandIn = (*proxy)(nil)

// StandIn makes the proxy accept TLS, and connect a client to the run's database whichever user and
// database the client asks for.
func (x *proxy) StandIn() { x.isStandIn.Store(true) }

// ownStartup returns a client's startup message with the user and the database replaced by the
// test's user and the run's database. The other parameters stay.
func (x *proxy) ownStartup(startup []byte) []byte {
	body := string(startup[4:8]) + "user\x00" + x.server.url.User.Username() + "\x00database\x00" + x.name + "\x00"
	for f := strings.Split(string(startup[8:]), "\x00"); len(f) > 2; f = f[2:] {
		if f[0] != "user" && f[0] != "database" {
			body += f[0] + "\x00" + f[1] + "\x00"
		}
	}
	return message(0, body+"\x00")[1:]
}

// These codes say what the server asks for in an Authentication message.
const (
	// authenticated says that the login has succeeded.
	authenticated = 0
	// plainPassword asks for the password in clear text.
	plainPassword = 3
	// md5Password asks for a salted MD5 hash of the password.
	md5Password = 5
	// scramBegin asks the client to begin a SCRAM exchange.
	scramBegin = 10
	// scramContinue carries the server's challenge in a SCRAM exchange.
	scramContinue = 11
	// scramFinal carries the server's last message in a SCRAM exchange, which needs no reply.
	scramFinal = 12
)

// logIn reads the server's authentication requests from the reader, and replies to them with the
// test's password. It leaves the server's final message, which reports success or an error, unread,
// so that the client gets that message.
func (s *session) logIn(from *bufio.Reader) error {
	user := s.proxy.server.url.User
	password, _ := user.Password()
	exchange := scram.NewClient(sha256.New, user.Username(), password)
	for {
		head, err := from.Peek(9)
		if err != nil || head[0] != 'R' || firstInteger(head) == authenticated {
			return nil
		}
		m, err := readMessage(from)
		if err != nil {
			return nil // the connection is broken, which the caller's next read reports
		}
		var response string
		switch request := firstInteger(m); request {
		case plainPassword:
			response = password + "\x00"
		case md5Password:
			response = fmt.Sprintf("md5%x\x00", md5.Sum(fmt.Appendf(nil, "%x%s", md5.Sum([]byte(password+user.Username())), m[9:])))
		case scramBegin:
			exchange.Step(nil)
			response = "SCRAM-SHA-256\x00" + string(binary.BigEndian.AppendUint32(nil, uint32(len(exchange.Out())))) + string(exchange.Out())
		case scramContinue:
			exchange.Step(m[9:])
			response = string(exchange.Out())
		case scramFinal:
			continue
		default:
			return fmt.Errorf("the server's authentication method %d is not supported", request)
		}
		if err := exchange.Err(); err != nil {
			return err
		}
		s.server.Write(message('p', response)) // after a failed write, the next read fails too
	}
}
