package behavior

import (
	"bytes"
	"io"
	"net"
	"net/url"
	"sync"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
)

// A bus is the broker of a deployment.
type bus struct {
	link *link
	// deliver publishes a message for the handler of a bug, and waits for its ack.
	deliver func(bug, delivery)
	// events counts the events of the producer.
	events func() int
}

func jetStreamBus(t *testing.T, sc script) bus {
	js, address := startJetStream(t)
	stream := func() jetstream.Stream {
		s, err := js.Stream(t.Context(), sc.Stream)
		check(t, err)
		return s
	}
	return bus{
		link: newLink(t, address),
		deliver: func(b bug, m delivery) {
			msg := &nats.Msg{Subject: b.Subject, Data: m.Body, Header: nats.Header{"Event-Id": {m.ID}}}
			stored, err := js.PublishMsg(t.Context(), msg)
			check(t, err)
			eventually(t, "ack on "+b.Queue, true, func() (acked bool) {
				for c := range stream().ListConsumers(t.Context()).Info() {
					acked = acked || c.Name == b.Queue && c.AckFloor.Stream >= stored.Sequence
				}
				return acked
			})
		},
		events: func() int {
			subject := sc.Bugs[dualWrite].Subject
			info, err := stream().Info(t.Context(), jetstream.WithSubjectFilter(subject))
			check(t, err)
			return int(info.State.Subjects[subject])
		},
	}
}

// basicAck is the size, class and method of the frame basic.ack. AMQP has no query for
// unacknowledged messages, so the test looks for it in the service's traffic.
const basicAck = "\x00\x00\x00\x0d\x00\x3c\x00\x50"

func rabbitMQBus(t *testing.T, sc script, address string) bus {
	if address == "" {
		t.Skip("RabbitMQ is not installed")
	}
	conn, err := amqp.Dial(address)
	check(t, err)
	ch, err := conn.Channel()
	check(t, err)
	t.Cleanup(func() {
		for _, b := range sc.Bugs {
			if b.Queue != "" {
				_, _ = ch.QueueDelete(b.Queue, false, false, false)
			}
		}
		_ = conn.Close()
	})
	output, link := uniqueName(), newLink(t, address)
	events := func() int {
		q, err := ch.QueueDeclare(output, false, false, true, false, nil)
		check(t, err)
		return q.Messages
	}
	events() // declares the queue
	check(t, ch.ExchangeDeclare(sc.Exchange, "topic", true, false, false, false, nil))
	check(t, ch.QueueBind(output, sc.Bugs[dualWrite].Subject, sc.Exchange, false, nil))
	return bus{link: link, events: events, deliver: func(b bug, m delivery) {
		acks := link.count(basicAck)
		check(t, ch.Publish(sc.Exchange, b.Subject, false, false, amqp.Publishing{MessageId: m.ID, Body: m.Body}))
		eventually(t, "acks on "+b.Queue, acks+1, func() int { return link.count(basicAck) })
	}}
}

// A link is a proxy between a service and its broker.
type link struct {
	url string

	mu   sync.Mutex
	sent []byte // by the service
	// epoch counts the cuts and restorations. A connection works only in the even epoch that it began in.
	epoch int
}

func newLink(t *testing.T, brokerURL string) *link {
	u, err := url.Parse(brokerURL)
	check(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	broker := u.Host
	u.Host = listener.Addr().String()
	l := &link{url: u.String()}
	go func() {
		for {
			service, err := listener.Accept()
			if err != nil {
				return
			}
			go l.forward(service, broker)
		}
	}()
	return l
}

func (l *link) forward(service net.Conn, address string) {
	defer service.Close()
	began := l.record(nil)
	broker, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer broker.Close()
	go io.Copy(service, broker)
	for buf := make([]byte, 4096); ; {
		n, err := service.Read(buf)
		if err != nil {
			return
		}
		if l.record(buf[:n]) == began && began%2 == 0 {
			_, _ = broker.Write(buf[:n])
		}
	}
}

// record notes what the service has sent, and returns the epoch.
func (l *link) record(data []byte) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sent = append(l.sent, data...)
	return l.epoch
}

// count returns how often the service has sent text.
func (l *link) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Count(l.sent, []byte(text))
}

// cut silently drops what the service sends.
func (l *link) cut() { l.advance() }

// restore lets new connections work again.
func (l *link) restore() { l.advance() }

func (l *link) advance() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.epoch++
}
