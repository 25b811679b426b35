package rabbitmqtest

import (
	"net"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file passes on the publishes of a client, one at a time.
//
// Whatever the client has asked for, each is mandatory and confirmed, so that the test learns
// its outcome. The client gets only the answers that it wants. If the broker returns a message,
// the test stands in for the queue of a service that is not running, and keeps the return to itself.
// A publish that meets a fault, or is stopped, goes to the anchor, and so to no queue.

// confirms is the part of a channel that concerns publishes.
type confirms struct {
	// isConfirming reports whether the broker confirms, and wantsConfirms whether the client has asked for that.
	isConfirming, wantsConfirms bool
	// count is the number of publishes since then.
	count   uint64
	publish *publish
	// hidesContent is set while the frames of a returned message come.
	hidesContent bool
}

// A publish is one that the broker has yet to confirm.
type publish struct {
	route
	name                    op.Name
	verdict                 op.Verdict
	isMandatory, isReturned bool
	// wouldBeTaken reports whether it is stopped, and a queue would otherwise take it.
	wouldBeTaken bool
	// tag is the number by which the client knows it, or 0 if that wants no confirmation. answer is the broker's, once it has come.
	tag          uint64
	confirmation method
	confirmed    chan struct{}
	// finish tells the gate of its outcome, and returns the verdict on that. Only the first call does so.
	finish func() op.Verdict
}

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
		x.mu.Unlock()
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

// confirm returns what the client gets for the broker's answer to p, if anything.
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

// readContent reads the frames that follow a publish.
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

// noteResponse is told that the broker returns, confirms or refuses a publish. It returns what the client gets at once.
// The caller holds server.mu.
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

func (p *publish) outcome() op.Outcome {
	switch {
	case p.verdict != op.Pass, p.confirmation != basicAck:
		return op.Dropped
	case p.isReturned && !p.wouldBeTaken:
		return op.Forwarded
	}
	return op.Stored
}
