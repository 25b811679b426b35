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

// This file lets the database of a run stand in for one that a program has in its source or its configuration.
// The proxy then takes TLS, and logs in for a client that asks for another database, whatever its password.

var _ op.StandIn = (*proxy)(nil)

func (x *proxy) StandIn() { x.isStandIn.Store(true) }

// ownStartup returns a first message with the user and the database of the run in place of its own.
func (x *proxy) ownStartup(startup []byte) []byte {
	body := string(startup[4:8]) + "user\x00" + x.server.url.User.Username() + "\x00database\x00" + x.name + "\x00"
	for f := strings.Split(string(startup[8:]), "\x00"); len(f) > 2; f = f[2:] {
		if f[0] != "user" && f[0] != "database" {
			body += f[0] + "\x00" + f[1] + "\x00"
		}
	}
	return message(0, body+"\x00")[1:]
}

// The requests of a server for authentication.
const (
	authenticated = 0
	plainPassword = 3
	md5Password   = 5
	scramBegin    = 10
	scramContinue = 11
	scramFinal    = 12
)

// logIn answers the requests of the server for a password. It leaves its verdict in from, for the client.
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
			return nil // the next read fails too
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
			return fmt.Errorf("its method %d of authentication is not supported", request)
		}
		if err := exchange.Err(); err != nil {
			return err
		}
		s.server.Write(message('p', response)) // if that fails, so does the next read
	}
}
