package outbox

import (
	"bytes"
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// AMQPCall is the result of WrapAMQP.
type AMQPCall struct {
	Publish func(exchange, key string, mandatory, immediate bool, msg amqp.Publishing) error
}

// WrapAMQP returns the client's Publish or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapAMQP(ctx context.Context, route string, client interface {
	Publish(exchange, key string, mandatory, immediate bool, msg amqp.Publishing) error
}) AMQPCall {
	if r := recorderOf(ctx, route); r != nil {
		return AMQPCall{r.storeAMQP}
	}
	return AMQPCall{client.Publish}
}

// AMQPContextCall is the result of WrapAMQPContext.
type AMQPContextCall struct {
	PublishWithContext func(ctx context.Context, exchange, key string, mandatory, immediate bool, msg amqp.Publishing) error
}

// WrapAMQPContext returns the client's PublishWithContext or, if ctx carries a transaction, a
// replacement that stores the message in it.
//
//deliverylint:wired client
func WrapAMQPContext(ctx context.Context, route string, client interface {
	PublishWithContext(ctx context.Context, exchange, key string, mandatory, immediate bool, msg amqp.Publishing) error
}) AMQPContextCall {
	if r := recorderOf(ctx, route); r != nil {
		return AMQPContextCall{r.storeAMQPContext}
	}
	return AMQPContextCall{client.PublishWithContext}
}

type amqpProperties struct {
	Exchange  string
	Mandatory bool
	// Publishing has no body. It is a gob, because JSON would lose the types of headers.
	Publishing []byte
}

func init() {
	gob.Register(amqp.Table{})
	gob.Register(amqp.Decimal{})
	gob.Register(time.Time{})
	gob.Register([]any{})
}

func (r *recorder) storeAMQP(exchange, key string, mandatory, _ bool, msg amqp.Publishing) error {
	// A queue may be bound to several keys, so an exchange is one sequence.
	m := Message{Topic: key, AggregateType: fitColumn(cmp.Or(exchange, key)), Payload: msg.Body}
	msg.Body = nil
	var buf bytes.Buffer
	if err := cmp.Or(msg.Headers.Validate(), gob.NewEncoder(&buf).Encode(msg)); err != nil {
		return r.fail(err)
	}
	return record(r, m, amqpProperties{exchange, mandatory, buf.Bytes()})
}

func (r *recorder) storeAMQPContext(_ context.Context, exchange, key string, mandatory, immediate bool, msg amqp.Publishing) error {
	return r.storeAMQP(exchange, key, mandatory, immediate, msg)
}

// An amqpRoute holds the relay's connection, which lasts as long as the process.
type amqpRoute struct {
	mu   sync.Mutex
	dial func() (*amqp.Connection, error)
	conn *amqp.Connection
}

var amqpRoutes sync.Map // route name -> *amqpRoute

// UseAMQP has the relay send the messages of route with publisher confirms. It calls
// dial whenever it has a message and no connection.
//
//deliverylint:wired route
func UseAMQP(route string, dial func() (*amqp.Connection, error)) {
	entry, _ := amqpRoutes.LoadOrStore(route, new(amqpRoute))
	a := entry.(*amqpRoute)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.dial = dial
	register(route, a.send)
}

func (a *amqpRoute) channel() (*amqp.Channel, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.conn == nil || a.conn.IsClosed() {
		conn, err := a.dial()
		if err != nil {
			return nil, err
		}
		a.conn = conn
	}
	return a.conn.Channel()
}

// send uses a new channel, so that a return or a channel error belongs to m alone.
func (a *amqpRoute) send(ctx context.Context, m Message, p amqpProperties) error {
	msg, err := p.decode(m)
	if err != nil {
		return refusal(err)
	}
	ch, err := a.channel()
	if err != nil {
		return err
	}
	defer ch.Close()
	if err := ch.Confirm(false); err != nil {
		return err
	}
	confirms := ch.NotifyPublish(make(chan amqp.Confirmation, 1))
	returned, closed := ch.NotifyReturn(make(chan amqp.Return, 1)), ch.NotifyClose(make(chan *amqp.Error, 1))
	mandatory := p.Mandatory || p.Publishing == nil
	if err := ch.PublishWithContext(ctx, p.Exchange, m.Topic, mandatory, false, msg); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case confirm := <-confirms:
		switch {
		case len(returned) > 0: // an unroutable message is returned and then confirmed
			return refusal(fmt.Errorf("no queue is bound to %s: %s", m.Topic, (<-returned).ReplyText))
		case confirm.Ack:
			return nil
		case len(closed) > 0:
			return <-closed
		}
		return errors.New("the broker did not confirm the message")
	}
}

func (p amqpProperties) decode(m Message) (amqp.Publishing, error) {
	msg := amqp.Publishing{Body: m.Payload}
	if p.Publishing != nil {
		err := gob.NewDecoder(bytes.NewReader(p.Publishing)).Decode(&msg)
		return msg, err
	}
	// The message is from Enqueue.
	msg.MessageId, msg.DeliveryMode, msg.Headers = m.ID, amqp.Persistent, amqp.Table{}
	for _, h := range m.Headers {
		msg.Headers[h.Key] = string(h.Value)
	}
	return msg, nil
}
