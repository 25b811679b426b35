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

// This file isolates a run from everything else on the broker.
//
// The name of each queue and exchange gets a prefix that is unique to the run, and the run has its
// own copies of the built-in exchanges. A policy on the broker could still route a message out of
// the run, through a dead-letter exchange or an alternate exchange. An argument of a declaration
// overrides a policy, so each queue and exchange is declared with such an argument.
//
// A killed test leaves nothing behind: its queues expire, and its exchanges are deleted
// automatically when their last binding goes. Until then each exchange is bound to a helper
// exchange, the [anchor], which lasts as long as the test's own connection.

// variable is the name of the environment variable that holds the URL of the broker.
const variable = "DELIVERYTEST_RABBITMQ"

// howToStart is the advice that follows the error about a missing broker URL.
const howToStart = `Start a server with

	docker run -d --rm -p 127.0.0.1:5673:5672 rabbitmq:4

and set ` + variable + `=amqp://guest:guest@127.0.0.1:5673/`

const (
	// anchor is the name of a helper exchange and of an exclusive queue that last as long as the
	// test's own connection. On the broker, the name follows the run's unique prefix. The anchor
	// exchange routes no messages, and the bindings to it keep the run's auto-delete exchanges
	// alive.
	anchor = "(anchor)"

	// nameless is the name of the run's copy of the default exchange, whose own name is empty. On
	// the broker, the name follows the run's unique prefix.
	nameless = "(default)"

	// deadLetterExchange is the queue argument that names the exchange for rejected and expired
	// messages.
	deadLetterExchange = "x-dead-letter-exchange"

	// alternateExchange is the exchange argument that names the exchange for unroutable messages.
	alternateExchange = "alternate-exchange"

	// expiry is the time after which the broker deletes an unused queue of a run, in case the test
	// was killed.
	expiry = time.Minute
)

// builtIn maps the name of each exchange that every broker predeclares to the exchange's type.
var builtIn = map[string]string{
	"":            "direct",
	"amq.direct":  "direct",
	"amq.fanout":  "fanout",
	"amq.topic":   "topic",
	"amq.headers": "headers",
	"amq.match":   "headers",
}

// A server is one run's share of a real RabbitMQ broker: the queues and exchanges whose names start
// with a prefix that is unique to the run.
type server struct {
	// uri holds the broker's address, credentials and virtual host.
	uri amqp.URI

	// prefix starts the real name of each queue and exchange of the run. It contains a random part.
	prefix string

	// conn is the test's own connection. It bypasses the proxies, and gets no faults.
	conn *amqp.Connection

	// renewed is closed when [server.renew], which keeps the run's queues from expiring, has
	// returned.
	renewed chan struct{}

	// adminMu guards admin, returns and hasBuiltIn.
	adminMu sync.Mutex

	// admin is the test's own channel on conn, in confirm mode.
	admin *amqp.Channel

	// returns receives the test's messages that the broker returns as unroutable.
	returns chan amqp.Return

	// hasBuiltIn holds the names of the built-in exchanges for which the run's copy has been
	// declared.
	hasBuiltIn map[string]bool

	// mu guards the fields below, and the mutable fields of each [client] and [channel].
	mu sync.Mutex

	// queues holds the service's queues by the names that the service knows, without the prefix.
	queues map[string]*queue

	// published holds the routes to which the processes under test have published.
	published map[route]bool

	// alternates maps the name of each exchange that has an alternate exchange to the name of the
	// alternate exchange.
	alternates map[string]string

	// wanted holds the exchanges and queues that a client or the test has used when they did not
	// exist. A queue leaves the set when it is declared.
	wanted map[entity]bool

	// topology records the exchanges and bindings that the service has declared, from which the
	// proxy predicts which queues get a message.
	topology

	// ledger counts the messages that are on their way to a queue or a consumer, so that the test
	// does not take the service for idle too early.
	ledger
}

var _ op.DeadLetterCounter = (*server)(nil)

// open connects to the broker that DELIVERYTEST_RABBITMQ names, and declares a new run's helper
// queue and exchange, which keep the run's other exchanges from being deleted; see [anchor].
func open() (op.Server, error) {
	address := os.Getenv(variable)
	if address == "" {
		return nil, errors.New(variable + " is not set. " + howToStart)
	}
	uri, err := amqp.ParseURI(address)
	// The parser's error is not shown, because it may quote the password.
	if err != nil || uri.Scheme != "amqp" {
		return nil, errors.New(variable + " must have the form amqp://LOGIN@HOST:PORT/VHOST, without TLS, where LOGIN is USER:PASSWORD")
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
	s.wanted = map[entity]bool{}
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

// randomName returns 16 random hexadecimal digits.
func randomName() string {
	random := make([]byte, 8)
	rand.Read(random)
	return hex.EncodeToString(random)
}

// address returns the broker's address in the form HOST:PORT.
func (s *server) address() string { return net.JoinHostPort(s.uri.Host, fmt.Sprint(s.uri.Port)) }

// renew regularly redeclares the run's queues, so that a queue without a consumer does not expire
// during the run. It returns when closed reports the end of the test's own connection.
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

// do calls f with the test's own AMQP channel, and holds s.adminMu during the call. The broker
// closes a channel when a request on it fails, so do opens a new channel if necessary.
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

// isNotFound reports whether err is the broker's error for a queue or an exchange that does not
// exist.
func isNotFound(err error) bool {
	var amqpErr *amqp.Error
	return errors.As(err, &amqpErr) && amqpErr.Code == amqp.NotFound
}

// exchange returns the name on the broker of the exchange that the service calls name. For a
// built-in exchange such as amq.topic, it first declares the run's own copy, if the copy does not
// exist yet.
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
		err := s.declareOn(ch, real, builtIn[name], name != "")
		s.hasBuiltIn[name] = err == nil
		return err
	})
}

// declareOn uses the test's own channel ch to declare an exchange that lasts as long as the run.
// real is the exchange's name on the broker.
func (s *server) declareOn(ch *amqp.Channel, real, kind string, isDurable bool) error {
	args := amqp.Table{alternateExchange: s.prefix + anchor}
	if err := ch.ExchangeDeclare(real, kind, isDurable, true, false, false, args); err != nil {
		return err
	}
	return ch.ExchangeBind(s.prefix+anchor, "", real, false, nil)
}

// shown returns text with the run's prefix removed from the names of queues and exchanges, so that
// the service sees the names that it has used.
func (s *server) shown(text string) string {
	return strings.NewReplacer(s.prefix+nameless, "", s.prefix, "").Replace(text)
}
