package rabbitmqtest

import (
	"net"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file forwards a client's publishes, one at a time.
//
// Whatever the client has asked for, the proxy makes each publish mandatory and has the broker
// confirm it, so that the test learns the outcome. The client gets only the responses that it has
// asked for. If the broker returns a message as unroutable, the test assumes that the queue of
// another service would take the message, and does not pass the return to the client.
//
// A message that gets a fault, or whose topic is in the test option StopAt, goes to the run's
// [anchor] exchange, which routes it to no queue.

// A confirms is the part of a [channel]'s state that tracks publisher confirms.
type confirms struct {
	// isConfirming is true once the broker confirms the channel's publishes, whether the client or
	// the proxy has asked for that.
	isConfirming bool

	// wantsConfirms is true if the client has put the channel into confirm mode.
	wantsConfirms bool

	// count is the number of publishes since the client put the channel into confirm mode.
	count uint64

	// publish is the publish that waits for the broker's confirmation, or nil if there is none.
	publish *publish

	// hidesContent is true while the broker sends the header and body frames of a returned message
	// that the client must not see.
	hidesContent bool
}

// A publish is a client's basic.publish that the broker has not confirmed yet.
type publish struct {
	// route holds the exchange and the routing key that the client has given the message.
	route

	// name identifies the publish in scenario names and error messages, such as "publish
	// orders:paid".
	name op.Name

	// verdict is the fault that the test engine injects into the publish, or [op.Pass] for none.
	verdict op.Verdict

	// isMandatory is true if the client has set the mandatory flag, and so wants an unroutable
	// message back.
	isMandatory bool

	// isReturned is true if the broker has returned the message as unroutable.
	isReturned bool

	// wouldBeTaken is true if the test option StopAt withholds the message, and a queue would
	// otherwise have taken the message.
	wouldBeTaken bool

	// tag is the delivery tag that the client expects in the confirmation, or 0 if the client wants
	// no confirmation.
	tag uint64

	// confirmation is basicAck or basicNack once the broker has responded, and 0 until then.
	confirmation method

	// closeReason says why the channel has been closed before the broker could confirm the publish.
	// It is empty if the channel is open, or has ended with the client's connection.
	closeReason string

	// confirmed is closed when the broker has responded to the publish, or has closed the channel.
	confirmed chan struct{}

	// finish tells the test engine whether the publish has taken effect, and returns the engine's
	// decision whether the client gets the confirmation. Later calls only repeat that decision.
	finish func() op.Verdict
}

// publish asks the test engine whether to inject a fault into the basic.publish request r, forwards
// the request or injects the fault, and waits for the broker's confirmation. After an error, the
// caller closes the connection.
func (x *connection) publish(r request) error {
	const mandatory = 1
	r.bytes(2)
	p := &publish{
		route:       route{r.shortString(), r.shortString()},
		isMandatory: r.octet()&mandatory != 0,
		confirmed:   make(chan struct{}),
	}
	exchange := x.exchangeFor(r, p.exchange)
	h, body, content, err := x.readContent(r.channel)
	if err != nil || r.err != nil {
		return err
	}
	x.mu.Lock()
	ch := x.channel(r.channel)
	risk := op.NoRisk
	switch q := x.queues[p.key]; {
	case !ch.wantsConfirms:
		risk = op.Unconfirmed
	case !h.isPersistent && !x.storesAll(p.route), p.exchange == "" && q != nil && !q.isDurable:
		risk = op.Transient
	}
	if q := x.queues[h.replyTo]; q != nil {
		q.isForReplies = true
	}
	x.hasExpiring = x.hasExpiring || h.expiration != ""
	x.published[p.route] = true
	x.mu.Unlock()

	var after op.After
	m := op.Message{Topic: topicOf(p.exchange, p.key), ID: h.messageID, Body: body}.WithHeaders(h.applicationHeaders())
	isStopped := op.Stops(x.gate, m.Topic)
	o := op.Publishing(m, risk)
	p.name = o.Name
	p.verdict, after = x.gate.Before(o)
	p.finish = sync.OnceValue(func() op.Verdict {
		x.mu.Lock()
		outcome := p.outcome()
		refusal := op.Refusal{Message: m, Why: p.whyRefused()}
		if !x.hasExchange(p.exchange) {
			refusal.Advice = adviceOn(p.exchange)
		}
		x.mu.Unlock()
		if refusal.Why != "" {
			op.RecordRefusal(x.gate, refusal)
		}
		return after(op.Response{Outcome: outcome})
	})
	defer p.finish()
	switch p.verdict {
	case op.Cut:
		return net.ErrClosed
	case op.Fail, op.Lose, op.Misroute:
		exchange = x.prefix + anchor
	case op.Pass:
		x.mu.Lock()
		if isStopped && x.hasExchange(p.exchange) {
			exchange = x.prefix + anchor
			p.wouldBeTaken = len(x.destinations(p.route)) > 0
		}
		x.mu.Unlock()
	default:
		op.RefuseVerdict(x.gate, p.verdict, p.name)
		return errRefused
	}
	payload := call(basicPublish).short(0).shortString(exchange).shortString(p.key).octet(mandatory)
	frames := append([]frame{payload.on(r.channel)}, content...)
	x.mu.Lock()
	if ch.isClosing {
		p.closeReason = "the broker has closed the channel"
		x.mu.Unlock()
		return nil
	}
	if !ch.isConfirming {
		const noResponse = 1
		frames = append([]frame{call(confirmSelect).octet(noResponse).on(r.channel)}, frames...)
	}
	ch.isConfirming = true
	ch.publish = p
	if ch.wantsConfirms {
		ch.count++
		p.tag = ch.count
	}
	x.mu.Unlock()
	if err := x.request(frames...); err != nil {
		return err
	}
	select {
	case <-p.confirmed:
	case <-x.responsesEnded:
	}
	return nil
}

// confirm reports the broker's confirmation of p to the test engine, and returns the basic.ack or
// basic.nack frame for the client. It returns nil if the client wants no confirmation, or if an
// injected fault has closed the connection.
func (x *connection) confirm(channel uint16, p *publish) *frame {
	response := p.confirmation
	switch verdict := p.finish(); verdict {
	case op.Pass:
	case op.Fail, op.Cut:
		x.conn.Close()
		return nil
	default:
		op.RefuseVerdict(x.gate, verdict, p.name)
		x.conn.Close()
		return nil
	}
	switch {
	case p.tag == 0:
		return nil
	case p.verdict == op.Fail:
		response = basicNack
	}
	f := call(response).longLong(p.tag).octet(0).on(channel)
	return &f
}

// readContent reads the header and body frames that follow a basic.publish on the given channel. It
// returns the decoded header, the whole body, and the frames as they were read.
func (x *connection) readContent(channel uint16) (h header, body []byte, frames []frame, err error) {
	for frames == nil || uint64(len(body)) < h.bodySize {
		f, err := x.next(func(f frame) bool { return f.channel == channel && f.kind != methodFrame })
		switch {
		case err != nil:
			return h, nil, nil, err
		case f.kind == bodyFrame:
			body = append(body, f.payload...)
		default:
			if h, err = decodeHeader(f.payload); err != nil {
				return h, nil, nil, x.refuse("sends a message that the test cannot read: " + err.Error())
			}
		}
		frames = append(frames, f)
	}
	return h, body, frames, nil
}

// noteResponse records the broker's response m to the pending publish: basic.return, basic.ack or
// basic.nack. If the fault [op.Misroute] has made a mandatory message unroutable, noteResponse
// returns the basic.return frame for the client. Otherwise it returns nil. The caller must hold
// server.mu.
func (c *confirms) noteResponse(m method, channel uint16) *frame {
	switch p := c.publish; {
	case p == nil:
		c.hidesContent = true
	case m == basicReturn && p.verdict == op.Misroute && p.isMandatory:
		const noRoute = 312
		f := call(m).short(noRoute).shortString("NO_ROUTE").shortString(p.exchange).shortString(p.key).on(channel)
		return &f
	case m == basicReturn:
		p.isReturned = true
		c.hidesContent = true
	default:
		c.publish = nil
		p.confirmation = m
		close(p.confirmed)
	}
	return nil
}

// whyRefused returns the reason for which the broker has refused the publish without any fault, or
// "" if it has not. The caller must hold server.mu.
func (p *publish) whyRefused() string {
	switch {
	case p.verdict != op.Pass:
		return ""
	case p.confirmation == basicNack:
		return "it responds with basic.nack, as it does for a full queue"
	}
	return p.closeReason
}

// outcome reports what has become of the published message. It is dropped if it got a fault or the
// broker has not acknowledged it. It counts as forwarded to another service if it matched no queue.
// Otherwise it is stored. The caller must hold server.mu.
func (p *publish) outcome() op.Outcome {
	switch {
	case p.verdict != op.Pass, p.confirmation != basicAck:
		return op.Dropped
	case p.isReturned && !p.wouldBeTaken:
		return op.Forwarded
	}
	return op.Stored
}
