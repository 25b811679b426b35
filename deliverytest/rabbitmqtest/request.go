package rabbitmqtest

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file forwards a client's requests, and adds a prefix that is unique to the run to the names
// of queues and exchanges in them. An AMQP method that the proxy does not know ends the run,
// because the method might name a queue outside the run.

// A request is a method frame from a client while the proxy decodes it.
type request struct {
	// The decoder reads the method's arguments, starting with the first argument.
	*decoder

	// method is the AMQP method that the client calls.
	method method

	// channel is the number of the AMQP channel on which the request has come.
	channel uint16
}

// carryRequests reads the client's requests and forwards them to the broker. It returns when the
// client's connection ends or must be closed.
func (x *connection) carryRequests() {
	for {
		f, err := x.next(func(frame) bool { return true })
		if err != nil {
			return
		}
		if f.kind != methodFrame {
			continue
		}
		d := &decoder{rest: f.payload}
		r := request{d, method(d.number(4)), f.channel}
		var frames []frame
		switch r.method {
		case basicPublish:
			err = x.publish(r)
		case basicAck, basicReject, basicNack:
			err = x.acknowledge(r, f)
		case basicGet:
			err = x.refuse("polls a queue with basic.get, which the test does not support")
		case transactionSelect:
			err = x.refuse("asks for transactions, which the test does not support")
		default:
			frames = x.rename(r, f)
		}
		if r.err != nil {
			err = x.refuse("makes a request that the test cannot forward: " + r.err.Error())
		}
		if err != nil || x.request(frames...) != nil {
			return
		}
	}
}

// rename returns the frames that the broker gets for the client's request r, whose original frame
// is f. The frames have the run's unique prefix in the names of queues and exchanges, and the
// test's credentials. rename sets r.err if the request cannot be forwarded.
func (x *connection) rename(r request, f frame) []frame {
	one := func(payload fields) []frame { return []frame{payload.on(r.channel)} }
	// start begins the payload for the broker with r's method ID and the two reserved bytes that
	// come first in the arguments of many AMQP methods.
	start := func() fields { return call(r.method).raw(r.bytes(2)) }
	switch r.method {
	case connectionStartOk:
		login := "\x00" + x.uri.Username + "\x00" + x.uri.Password
		return one(call(r.method).longString(r.longString()).shortString("PLAIN").longString([]byte(login)).shortString("en_US"))
	case connectionOpen:
		go x.beat()
		return one(call(r.method).shortString(x.uri.Vhost).short(0))
	case channelOpen:
		x.mu.Lock()
		defer x.mu.Unlock()
		delete(x.channels, r.channel)
	case confirmSelect:
		x.mu.Lock()
		defer x.mu.Unlock()
		x.channel(r.channel).isConfirming = true
		x.channel(r.channel).wantsConfirms = true
	case exchangeDeclare:
		return x.declareExchange(r)
	case exchangeDelete:
		return one(start().shortString(x.exchangeFor(r, r.shortString())).raw(r.rest))
	case exchangeBind, exchangeUnbind:
		payload := start()
		target := r.shortString()
		source := r.shortString()
		key := r.shortString()
		x.setBinding(binding{route{source, key}, target, true}, r.method == exchangeBind)
		return one(payload.shortString(x.exchangeFor(r, target)).shortString(x.exchangeFor(r, source)).
			shortString(key).raw(r.rest))
	case queueDeclare:
		return x.declareQueue(r)
	case queueBind, queueUnbind:
		payload := start()
		name := x.queueName(r)
		exchange := r.shortString()
		key := r.shortString()
		x.editQueue(name, func(*queue) {})
		x.setBinding(binding{route{exchange, key}, name, false}, r.method == queueBind)
		return one(payload.shortString(x.queueFor(r, name)).shortString(x.exchangeFor(r, exchange)).shortString(key).raw(r.rest))
	case queuePurge, queueDelete:
		payload := start()
		name := x.queueName(r)
		x.editQueue(name, func(q *queue) { q.mayDiscard = true })
		return one(payload.shortString(x.queueFor(r, name)).raw(r.rest))
	case basicConsume:
		const noAck = 2
		payload := start()
		name := x.queueName(r)
		tag := cmp.Or(r.shortString(), randomName())
		bits := r.octet()
		if name == "amq.rabbitmq.reply-to" {
			r.err = errors.New("direct reply-to is not supported")
			return nil
		}
		x.editQueue(name, func(q *queue) {
			q.isConsumed = true
			x.consumed[name] = true
			x.channel(r.channel).consumers[tag] = consumer{name, bits&noAck == 0}
		})
		return one(payload.shortString(x.queueFor(r, name)).shortString(tag).octet(bits).raw(r.rest))
	case connectionTuneOk, connectionClose, connectionCloseOk, channelFlow, channelFlowOk,
		channelClose, channelCloseOk, basicQos, basicCancel, basicCancelOk:
	default:
		r.err = fmt.Errorf("the method %d of class %d is not supported", r.method&0xffff, r.method>>16)
	}
	return []frame{f}
}

// queueName reads the name of a queue from r. As AMQP specifies, an empty name stands for the queue
// that was last declared on the channel.
func (x *connection) queueName(r request) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return cmp.Or(r.shortString(), x.channel(r.channel).lastQueue)
}

// editQueue calls f with the record of the named queue, which it creates if necessary. It holds
// server.mu during the call.
func (x *connection) editQueue(name string, f func(*queue)) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.queues[name] == nil {
		x.queues[name] = new(queue)
	}
	f(x.queues[name])
}

// queueFor returns the name on the broker of the queue that the service calls name. It sets r.err
// if the result is too long for AMQP.
func (x *connection) queueFor(r request, name string) string { return checked(r, x.prefix+name, nil) }

// exchangeFor returns the name on the broker of the exchange that the service calls name. It sets
// r.err if the result is too long for AMQP, or if the run's copy of a built-in exchange cannot be
// declared.
func (x *connection) exchangeFor(r request, name string) string {
	real, err := x.exchange(name)
	return checked(r, real, err)
}

// checked returns name unchanged. It adds an error to r.err if err is not nil, or if name exceeds
// AMQP's limit of 255 bytes.
func checked(r request, name string, err error) string {
	if len(name) > 255 {
		err = errors.New("a name is too long once the test has added its prefix")
	}
	r.err = errors.Join(r.err, err)
	return name
}

// confineExchange returns the arguments of a declaration, with the argument name set to an exchange
// of this run. name is x-dead-letter-exchange or alternate-exchange. If the client has given the
// argument, its value gets the run's prefix. Otherwise the value is the run's [anchor] exchange,
// which routes nothing, so that no policy on the broker can route messages out of the run.
func (x *connection) confineExchange(r request, args table, name string) table {
	real := x.prefix + anchor
	if given := args.get(name); given != nil {
		real = x.exchangeFor(r, string(given))
	}
	return args.with(entry{name: name, kind: textKind, value: []byte(real)})
}

// These constants are the flags that exchange.declare and queue.declare have in common.
const (
	// passive is the flag of a declaration that only checks whether the queue or exchange exists.
	passive = 1

	// durable is the flag of a declaration whose queue or exchange survives a restart of the
	// broker.
	durable = 2

	// noWait is the flag of a declaration to which the broker sends no response.
	noWait = 16
)

// thenBind returns the frame that declares a queue or an exchange, followed by a frame that binds
// the queue or exchange. bits holds the declaration's flags, such as passive and noWait. binding
// lacks its last two fields, the no-wait flag and the arguments, which thenBind adds. A passive
// declaration gets no binding.
func (x *connection) thenBind(r request, bits byte, declaration, binding fields) []frame {
	if bits&passive != 0 {
		return []frame{declaration.on(r.channel)}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.channel(r.channel).isBinding = bits&noWait == 0
	return []frame{declaration.on(r.channel), binding.octet(bits & noWait / noWait).table(nil).on(r.channel)}
}

// declareExchange records an exchange.declare request, and returns the frames for the broker. The
// exchange is made auto-delete and is bound to a helper exchange of the run, the [anchor], so that
// the exchange lasts exactly as long as the run.
func (x *connection) declareExchange(r request) []frame {
	const autoDelete = 4
	reserved := r.bytes(2)
	given := r.shortString()
	kind := r.shortString()
	bits := r.octet()
	name := x.exchangeFor(r, given)
	args := r.table()
	if bits&passive == 0 {
		x.mu.Lock()
		x.kinds[given] = kind
		if alternate := args.get(alternateExchange); alternate != nil {
			x.alternates[given] = string(alternate)
		}
		x.mu.Unlock()
	}
	return x.thenBind(r, bits,
		call(exchangeDeclare).raw(reserved).shortString(name).shortString(kind).octet(bits|autoDelete).
			table(x.confineExchange(r, args, alternateExchange)),
		call(exchangeBind).short(0).shortString(x.prefix+anchor).shortString(name).shortString(""))
}

// declareQueue records a queue.declare request, and returns the frames for the broker. The queue is
// made to expire when it is unused, and is bound to the run's copy of the default exchange.
func (x *connection) declareQueue(r request) []frame {
	const exclusive, autoDelete = 4, 8
	reserved := r.bytes(2)
	given := r.shortString()
	bits := r.octet()
	args := r.table()
	name := cmp.Or(given, "generated-"+randomName())
	if string(args.get("x-queue-type")) == "stream" {
		r.err = errors.New("stream queues are not supported")
	}
	x.editQueue(name, func(q *queue) {
		x.channel(r.channel).lastQueue = name
		if bits&passive != 0 {
			return
		}
		q.isDurable = bits&durable != 0
		q.isNameless = given == ""
		q.isPrivate = given == "" || bits&exclusive != 0
		isBounded := args.get("x-max-length") != nil || args.get("x-max-length-bytes") != nil
		q.mayDiscard = q.mayDiscard || bits&autoDelete != 0 || isBounded
		q.isQuorum = string(args.get("x-queue-type")) == "quorum"
		if limit := args.get("x-delivery-limit"); q.isQuorum && limit == nil {
			// Since RabbitMQ 4, the default allows 20 redeliveries after the first delivery.
			q.limit = 20 + 1
		} else if q.isQuorum {
			q.limit = int((&decoder{rest: limit}).number(len(limit))) + 1
		}
		ttl := args.get("x-message-ttl")
		q.ttl = time.Duration((&decoder{rest: ttl}).number(len(ttl))) * time.Millisecond
		if exchange := args.get(deadLetterExchange); exchange != nil {
			q.deadLetters = &route{string(exchange), string(args.get("x-dead-letter-routing-key"))}
		}
	})
	// Declare an exclusive queue as auto-delete instead, because the broker would deny the test's
	// own connection access to an exclusive queue. The queue also becomes durable, which newer
	// brokers require of every queue that is not exclusive.
	if bits&exclusive != 0 {
		bits = bits&^exclusive | autoDelete | durable
	}
	args = x.confineExchange(r, args, deadLetterExchange)
	args = args.with(entry{name: "x-expires", kind: 'I', value: fields{}.long(uint32(expiry.Milliseconds()))})
	real := x.queueFor(r, name)
	return x.thenBind(r, bits,
		call(queueDeclare).raw(reserved).shortString(real).octet(bits).table(args),
		call(queueBind).short(0).shortString(real).shortString(x.exchangeFor(r, "")).shortString(name))
}

// acknowledge handles the client's basic.ack, basic.reject or basic.nack request r, whose original
// frame is f. Unless the request requeues the message, it first asks the test engine whether the
// request may reach the broker. It then records which messages are no longer outstanding, and
// forwards f.
func (x *connection) acknowledge(r request, f frame) error {
	tag := r.number(8)
	bits := r.octet()
	isMultiple := bits&1 != 0
	requeues := r.method == basicNack && bits&2 != 0
	if r.method == basicReject {
		isMultiple = false
		requeues = bits&1 != 0
	}
	mayPass := true
	switch {
	case requeues:
		x.gate.Note("requeues the message")
	case r.method == basicAck:
		mayPass = op.Acknowledge(x.gate, "acknowledges the message", "")
	default:
		mayPass = op.Reject(x.gate, "rejects the message")
	}
	if !mayPass {
		return net.ErrClosed
	}
	x.mu.Lock()
	ch := x.channel(r.channel)
	limit := 0
	for t, name := range ch.unacked {
		if t != tag && !(isMultiple && (t < tag || tag == 0)) {
			continue
		}
		delete(ch.unacked, t)
		x.unacked--
		limit = max(limit, x.queues[name].limit)
		if requeues || r.method != basicAck && x.queues[name].deadLetters != nil {
			x.hasFailed = true
			x.expect(1)
		}
	}
	x.mu.Unlock()
	if requeues {
		x.gate.Requeued(op.Requeue{Limit: limit})
	} else if r.method != basicAck {
		// The client has rejected the message without requeueing it. Tell the test engine that the
		// message may still be delivered again later, through a retry queue.
		x.gate.Requeued(op.Requeue{})
	}
	return x.request(f)
}
