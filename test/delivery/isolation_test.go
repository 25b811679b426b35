package delivery

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/servers"
)

// The owner of this virtual host has queues and exchanges with the names of the service, and a
// policy that leads each dead or unrouted message to its own exchange.
const teamDefinitions = `{
	"users": [{"name": "guest", "password": "guest", "tags": ""}, {"name": "tester", "password": "tester", "tags": ""}],
	"vhosts": [{"name": "/"}, {"name": "team"}],
	"permissions": [
		{"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"},
		{"user": "guest", "vhost": "team", "configure": ".*", "write": ".*", "read": ".*"},
		{"user": "tester", "vhost": "team", "configure": "^deliverytest_", "write": "^deliverytest_", "read": "^deliverytest_"}
	],
	"policies": [{"vhost": "team", "name": "all", "pattern": "^(?!billing)", "apply-to": "all", "priority": 0,
		"definition": {"dead-letter-exchange": "billing", "alternate-exchange": "billing"}}]
}`

// ownersQueues holds the exchange of each.
var ownersQueues = map[string]string{"bookings": "station", "invoices": "billing", "audit": "amq.topic"}

// TestIsolation checks that tests leave the other queues of a RabbitMQ alone, and leave nothing behind.
func TestIsolation(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	lockers, owner := buildLockers(t), startTeam(t)
	run := func(name, user string, w *wiretap) child {
		broker := fmt.Sprintf("DELIVERYTEST_RABBITMQ=amqp://%s:%[1]s@%s/team", user, w.Addr())
		return child{name: name, dir: t.TempDir(), env: []string{postgres, lockers, broker, record}}
	}

	names := []string{"amqp consumer purges"}
	if isLong {
		names = append(names, "amqp consumer rejects", "amqp consumer dead-letter", "amqp relay not-mandatory")
		killed := tap(t, owner.address)
		checkExpiry := owner.killTest(t, run("amqp consumer dead-letter", "tester", killed), killed)
		defer checkExpiry()
	}
	for _, c := range named(t, programCases(), names...) {
		for _, user := range []string{"guest", "tester"} {
			w := tap(t, owner.address)
			child := run(c.name, user, w)
			if child.only = c.only; c.only == "" {
				child.only = failedWork
			}
			child.expect(t, c.fails)
			if left := owner.leftovers(t, w); len(left) > 0 {
				t.Errorf("%s as %s has left %q", c.name, user, left)
			}
			owner.checkQueues(t)
		}
	}
}

// killTest starts a test that reaches the broker through w, and kills it when it has queues.
// The function that it returns waits until those should have expired, and checks that.
func (o owner) killTest(t *testing.T, test child, w *wiretap) (checkExpiry func()) {
	cmd := test.command()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(3 * time.Minute); len(w.prefixes()) < 6 && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	cmd.Process.Kill()
	cmd.Wait()
	if len(o.leftovers(t, w)) == 0 {
		t.Error("the killed test has no queues")
	}
	expired := time.After(75 * time.Second) // looking at a queue renews it
	return func() {
		<-expired
		if left := o.leftovers(t, w); len(left) > 0 {
			t.Errorf("the killed test has left %q", left)
		}
		o.checkQueues(t)
	}
}

// An owner is a connection to the virtual host "team".
type owner struct {
	*amqp.Connection
	address string
}

func startTeam(t *testing.T) owner {
	definitions, err := os.CreateTemp("", "definitions-*.json")
	if err != nil {
		t.Fatal(err)
	}
	defer os.Remove(definitions.Name())
	_, err = definitions.WriteString(teamDefinitions)
	if err := errors.Join(err, definitions.Chmod(0o644), definitions.Close()); err != nil { // the server has a user of its own
		t.Fatal(err)
	}
	node := servers.StartRabbitMQ(t, "load_definitions = "+definitions.Name())
	if node == nil {
		t.Skip("no RabbitMQ")
	}
	conn, err := amqp.Dial(node.URL + "team")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	u, _ := url.Parse(node.URL)
	o := owner{conn, u.Host}
	ch := o.channel(t)
	err = ch.Confirm(false)
	for queue, exchange := range ownersQueues {
		if exchange != "amq.topic" {
			err = errors.Join(err, ch.ExchangeDeclare(exchange, "topic", true, false, false, false, nil))
		}
		_, declared := ch.QueueDeclare(queue, true, false, false, false, nil)
		err = errors.Join(err, declared, ch.QueueBind(queue, "#", exchange, false, nil))
	}
	if err != nil {
		t.Fatal(err)
	}
	o.fill(t)
	return o
}

func (o owner) channel(t *testing.T) *amqp.Channel {
	ch, err := o.Channel()
	if err != nil {
		t.Fatal(err)
	}
	return ch
}

// fill sends one message to each of the owner's exchanges.
func (o owner) fill(t *testing.T) {
	ch := o.channel(t)
	defer ch.Close()
	if err := ch.Confirm(false); err != nil {
		t.Fatal(err)
	}
	for _, exchange := range ownersQueues {
		if c, err := ch.PublishWithDeferredConfirm(exchange, "k", false, false, amqp.Publishing{Body: []byte("own")}); err != nil || !c.Wait() {
			t.Fatalf("publishing to %s: %v", exchange, err)
		}
	}
}

// checkQueues checks that each of the owner's queues has just its own message. That of the next check shows that its binding still works.
func (o owner) checkQueues(t *testing.T) {
	t.Helper()
	ch := o.channel(t)
	defer ch.Close()
	for queue := range ownersQueues {
		if d, ok, err := ch.Get(queue, true); err != nil || !ok || string(d.Body) != "own" || d.MessageCount > 0 || d.Redelivered {
			t.Fatalf("%s has the message %q and %d more: %v", queue, d.Body, d.MessageCount, err)
		}
	}
	o.fill(t)
}

// leftovers returns the queues and exchanges that exist among those whose names w has seen.
func (o owner) leftovers(t *testing.T, w *wiretap) (left []string) {
	if len(w.prefixes()) == 0 {
		t.Fatal("no run has reached the broker")
	}
	for _, prefix := range w.prefixes() {
		for _, name := range []string{"bookings", "parked", "station", "amq.topic", "(default)", "(anchor)"} {
			ch := o.channel(t)
			if _, err := ch.QueueDeclarePassive(prefix+name, false, false, false, false, nil); err == nil {
				left = append(left, "queue "+prefix+name)
			} else if ch = o.channel(t); ch.ExchangeDeclarePassive(prefix+name, "direct", false, false, false, false, nil) == nil {
				left = append(left, "exchange "+prefix+name)
			}
			ch.Close()
		}
	}
	return left
}

// A wiretap passes connections on to a broker, and notes the prefixes of the runs, which nothing else shows.
type wiretap struct {
	net.Listener
	mu   sync.Mutex
	seen map[string]bool
}

func tap(t *testing.T, address string) *wiretap {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	w := &wiretap{Listener: listener, seen: map[string]bool{}}
	carry := func(to, from net.Conn) {
		defer to.Close()
		io.Copy(io.MultiWriter(w, to), from)
	}
	go func() {
		for client, err := w.Accept(); err == nil; client, err = w.Accept() {
			if broker, err := net.Dial("tcp", address); err == nil {
				go carry(client, broker)
				go carry(broker, client)
			}
		}
	}()
	return w
}

var runPrefix = regexp.MustCompile(`deliverytest_[0-9a-f]{16}\.`)

func (w *wiretap) Write(data []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, prefix := range runPrefix.FindAll(data, -1) {
		w.seen[string(prefix)] = true
	}
	return len(data), nil
}

func (w *wiretap) prefixes() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(maps.Keys(w.seen))
}
