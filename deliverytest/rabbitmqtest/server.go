package rabbitmqtest

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file keeps a run apart from all else on the broker.
//
// Each name gets the prefix of the run, and the built-in exchanges are replaced by copies.
// A policy could still lead a message out of the prefix, through a dead-letter or an alternate
// exchange. An argument overrides a policy, so each queue and exchange has one.
//
// A killed test leaves nothing: queues expire, and exchanges delete themselves with their last
// binding. Until then each is bound to the anchor, which lives as long as the test's connection.

const variable = "DELIVERYTEST_RABBITMQ"

const howToStart = `Start a server with

	docker run -d --rm -p 127.0.0.1:5673:5672 rabbitmq:4

and set ` + variable + `=amqp://guest:guest@127.0.0.1:5673/`

const (
	// These names follow the prefix. The anchor routes nothing.
	anchor, nameless = "(anchor)", "(default)"

	deadLetterExchange = "x-dead-letter-exchange"
	alternateExchange  = "alternate-exchange"

	expiry = time.Minute
)

// builtIn holds the type of each exchange that a broker has from the start.
var builtIn = map[string]string{
	"":            "direct",
	"amq.direct":  "direct",
	"amq.fanout":  "fanout",
	"amq.topic":   "topic",
	"amq.headers": "headers",
	"amq.match":   "headers",
}

// A server is the part of the broker that one run has.
type server struct {
	uri    amqp.URI
	prefix string
	conn   *amqp.Connection
	// renewed is closed when the goroutine that renews the queues has ended.
	renewed chan struct{}

	// adminMu guards the test's own channel, and copies, which holds the built-in exchanges that it has made.
	adminMu    sync.Mutex
	admin      *amqp.Channel
	returns    chan amqp.Return
	hasBuiltIn map[string]bool

	mu sync.Mutex
	// queues holds those of the service, by the names that it knows.
	queues map[string]*queue
	// published holds the routes that processes have sent to.
	published map[route]bool
	// alternates holds the alternate exchange of each exchange that has one.
	alternates map[string]string
	topology
	ledger
}

var _ op.DeadLetterCounter = (*server)(nil)

func open() (op.Server, error) {
	address := os.Getenv(variable)
	if address == "" {
		return nil, errors.New(variable + " is not set. " + howToStart)
	}
	uri, err := amqp.ParseURI(address)
	if err != nil || uri.Scheme != "amqp" { // the error may quote the password
		return nil, errors.New(variable + " must have the form amqp://USER:PASSWORD@HOST:PORT/VHOST, without TLS")
	}
	s := &server{
		uri:        uri,
		prefix:     "deliverytest_" + randomName() + ".",
		renewed:    make(chan struct{}),
		hasBuiltIn: map[string]bool{},
		queues:     map[string]*queue{},
	}
	s.topology = topology{map[string]string{}, map[binding]bool{}}
	s.published = map[route]bool{}
	s.alternates = map[string]string{}
	s.conn, err = amqp.Dial(address)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to RabbitMQ at %s: %w", s.address(), err)
	}
	name := s.prefix + anchor
	err = s.do(func(ch *amqp.Channel) error {
		if _, err := ch.QueueDeclare(name, false, false, true, false, amqp.Table{deadLetterExchange: name}); err != nil {
			return err
		}
		if err := ch.ExchangeDeclare(name, "direct", false, true, false, false, amqp.Table{alternateExchange: name}); err != nil {
			return err
		}
		return ch.QueueBind(name, name, name, false, nil)
	})
	if err != nil {
		s.conn.Close()
		return nil, fmt.Errorf("declaring a queue on RabbitMQ: %w", err)
	}
	go s.renew(s.conn.NotifyClose(make(chan *amqp.Error, 1)))
	return s, nil
}

func randomName() string {
	random := make([]byte, 8)
	rand.Read(random)
	return hex.EncodeToString(random)
}

func (s *server) address() string { return net.JoinHostPort(s.uri.Host, fmt.Sprint(s.uri.Port)) }

// renew keeps the queues without a consumer from expiring, as long as the connection is open.
func (s *server) renew(closed chan *amqp.Error) {
	defer close(s.renewed)
	ticker := time.NewTicker(expiry / 4)
	defer ticker.Stop()
	for {
		select {
		case <-closed:
			return
		case <-ticker.C:
			for _, name := range s.queueNames(func(*queue) bool { return true }) {
				s.length(name)
			}
		}
	}
}

func (s *server) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &client{server: s, gate: gate, consumed: map[string]bool{}}
}

func (s *server) Close() error {
	var errs []error
	for _, name := range s.queueNames(func(*queue) bool { return true }) {
		errs = append(errs, s.do(func(ch *amqp.Channel) error {
			_, err := ch.QueueDelete(s.prefix+name, false, false, false)
			return err
		}))
	}
	errs = append(errs, s.conn.Close())
	<-s.renewed
	return errors.Join(errs...)
}

// do calls f with the test's own channel. A method that fails closes that, so it may have to open another.
func (s *server) do(f func(*amqp.Channel) error) error {
	s.adminMu.Lock()
	defer s.adminMu.Unlock()
	if s.admin == nil || s.admin.IsClosed() {
		ch, err := s.conn.Channel()
		if err != nil {
			return err
		}
		s.admin = ch
		s.returns = ch.NotifyReturn(make(chan amqp.Return, 1))
		if err := ch.Confirm(false); err != nil {
			return err
		}
	}
	return f(s.admin)
}

func isNotFound(err error) bool {
	var amqpErr *amqp.Error
	return errors.As(err, &amqpErr) && amqpErr.Code == amqp.NotFound
}

// exchange returns the real name of an exchange.
func (s *server) exchange(name string) (string, error) {
	real := s.prefix + name
	if name == "" {
		real += nameless
	}
	if builtIn[name] == "" {
		return real, nil
	}
	return real, s.do(func(ch *amqp.Channel) error {
		if s.hasBuiltIn[name] {
			return nil
		}
		args := amqp.Table{alternateExchange: s.prefix + anchor}
		if err := ch.ExchangeDeclare(real, builtIn[name], name != "", true, false, false, args); err != nil {
			return err
		}
		s.hasBuiltIn[name] = true
		return ch.ExchangeBind(s.prefix+anchor, "", real, false, nil)
	})
}

// shown returns text with the names that the service knows.
func (s *server) shown(text string) string {
	return strings.NewReplacer(s.prefix+nameless, "", s.prefix, "").Replace(text)
}
