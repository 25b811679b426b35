package main

import (
	"fmt"
	"net/url"

	amqp "github.com/rabbitmq/amqp091-go"
)

// channel returns a channel in confirm mode.
func (r *run) channel() *amqp.Channel {
	conn, err := amqp.Dial(r.shared.rabbitMQ)
	r.check(err)
	r.later(func() { conn.Close() })
	ch, err := conn.Channel()
	r.check(err)
	r.check(ch.Confirm(false))
	r.broker = r.shared.rabbitMQ
	return ch
}

// declare creates an empty queue.
func (r *run) declare(ch *amqp.Channel, name string, args amqp.Table) {
	remove := func() { r.checked(ch.QueueDelete(name, false, false, false)) }
	remove()
	r.checked(ch.QueueDeclare(name, true, false, false, false, args))
	r.later(remove)
}

// take empties a queue, and returns its payloads.
func (r *run) take(ch *amqp.Channel, queue string) (payloads []string) {
	for {
		d, ok, err := ch.Get(queue, true)
		r.check(err)
		if !ok {
			return payloads
		}
		payloads = append(payloads, string(d.Body))
	}
}

// amqpSource is a queue. Its dead letters belong in the queue topic+"-dead".
func (r *run) amqpSource() source {
	ch, dead := r.channel(), r.topic+"-dead"
	var args amqp.Table
	if r.row.from == amqpGuarded {
		args = amqp.Table{"x-dead-letter-exchange": "amq.direct"}
	}
	r.declare(ch, r.topic, args)
	r.declare(ch, dead, nil)
	r.check(ch.QueueBind(dead, r.topic, "amq.direct", false, nil))
	send := func(ids ...string) {
		for _, id := range ids {
			m := amqp.Publishing{Body: []byte(id), Headers: amqp.Table{"_watermill_message_uuid": id}}
			if r.row.from == amqpCQRS {
				m.Body, m.Headers["name"] = fmt.Appendf(nil, `{"ID": %q}`, id), "Parcel"
			}
			confirmation, err := ch.PublishWithDeferredConfirm("", r.topic, false, false, m)
			r.check(err)
			if !confirmation.Wait() {
				r.Fatalf("%s is refused", id)
			}
		}
	}
	return source{
		send: send,
		forget: func() {
			r.until("the consumer is gone", func() bool {
				queue, err := ch.QueueDeclarePassive(r.topic, true, false, false, false, nil)
				r.check(err)
				return queue.Consumers == 0
			})
		},
		hurry: func() { send(r.take(ch, dead)...) },
	}
}

// amqpSink is a queue that is full until it is repaired.
func (r *run) amqpSink() sink {
	ch, name := r.channel(), r.topic+"-out"
	r.declare(ch, name, amqp.Table{"x-max-length": 0, "x-overflow": "reject-publish"})
	u, err := url.Parse(r.broker)
	r.check(err)
	var s sink
	u.Host, s.struck = r.intercept(u.Host)
	r.broker = u.String()
	s.repair = func() { r.declare(ch, name, nil) }
	var arrived []string
	s.arrived = func() []string {
		arrived = append(arrived, r.take(ch, name)...)
		return arrived
	}
	return s
}
