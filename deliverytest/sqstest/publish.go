package sqstest

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reports each message that a process sends to a queue or a topic to the test engine, and
// injects the fault that the engine chooses.

// A publish is one message that a process sends, singly or as an entry of a batch.
type publish struct {
	// entryID is the Id of the message in its batch, or "".
	entryID string
	// content is the message. After a success, it has the MessageId and the sequence number for the sender.
	*content
	// subject is the Subject of a message to a topic, or "".
	subject string
	// submit has moto check the message, sets its MessageId, and returns the copies that queues are to
	// get. It is called with server.mu held.
	submit func() ([]copyInQueue, error)
	// failure is the reason why the message has not been taken, or nil.
	failure *apiError
}

// A copyInQueue is a message as one queue gets it.
type copyInQueue struct {
	queue string
	*content
	// delaySeconds overrides the queue's delay, unless it is nil.
	delaySeconds *int
}

// describe returns p as the engine sees it, for the queue or topic with the given name.
func (p *publish) describe(name string) op.Message {
	var headers []op.Header
	for _, name := range sortedKeys(p.attributes) {
		headers = append(headers, op.Header{Name: name, Value: p.attributes[name].value()})
	}
	if p.subject != "" {
		headers = append(headers, op.Header{Name: "Subject", Value: p.subject})
	}
	m := op.Message{Topic: name, Key: p.group, ID: p.deduplicationID, Body: []byte(p.body)}
	if strings.HasSuffix(name, fifoSuffix) {
		// Only the messages of one group stay in order, so each group is a partition.
		hash := sha256.Sum256([]byte(p.group))
		m.HasPartition, m.Partition = true, int(binary.BigEndian.Uint32(hash[:])>>1)
	}
	return m.WithHeaders(headers)
}

// publishAll sends the messages of one request to d, and sets the field failure of each message that is not
// taken. It returns an error if the request gets no response.
func (c *client) publishAll(d *destination, publishes ...*publish) error {
	var lost error
	hasFailed := map[string]bool{}
	for _, p := range publishes {
		if d.isFIFO() && hasFailed[p.group] {
			// The sender could not restore the order if an injected failure let a later message overtake.
			p.failure = errInjected
			continue
		}
		isLost, err := c.publish(d, p)
		if err != nil {
			return err
		}
		if isLost {
			lost = errCut
		}
		hasFailed[p.group] = p.failure == errInjected
	}
	return lost
}

// publish asks the engine whether to inject a fault into p, and then stores p or injects the fault. isLost
// is true if the sender must not get the response.
func (c *client) publish(d *destination, p *publish) (isLost bool, err error) {
	o := op.Publishing(p.describe(d.name), op.NoRisk)
	isStopped := op.Stops(c.gate, d.name)
	verdict, after := c.gate.Before(o)
	switch verdict {
	case op.Pass:
	case op.Fail:
		p.failure = errInjected
		after(op.Response{HasFailed: true})
		return false, nil
	case op.Cut:
		after(op.Response{})
		return false, errCut
	default:
		op.RefuseVerdict(c.gate, verdict, o.Name)
		after(op.Response{})
		return false, errCut
	}

	var response op.Response
	switch first, err := c.store(d, p, isStopped); {
	case errors.As(err, &p.failure):
		response.HasFailed = true
		op.RecordRefusal(c.gate, op.Refusal{Message: o.Message, Why: err.Error()})
	case err != nil:
		after(op.Response{HasFailed: true})
		return false, err
	case first == p.content:
		response.Outcome = op.Stored
	default:
		if first.body != p.body {
			op.RecordRefusal(c.gate, op.Refusal{
				Message: o.Message,
				Why:     "an earlier message with another body has the same deduplication ID, so this one is dropped without an error",
				Advice:  "Make the deduplication ID from the ID of the event, and not from that of its entity",
			})
		}
		p.content = first
	}
	switch verdict := after(response); verdict {
	case op.Pass:
		return false, nil
	case op.Fail:
		return true, nil
	case op.Cut:
		return false, errCut
	default:
		op.RefuseVerdict(c.gate, verdict, o.Name)
		return false, errCut
	}
}

// store submits p to moto, and adds its copies to their queues unless the option StopAt stops p or p is a
// duplicate. It returns the message that p duplicates, or else the content of p.
func (s *server) store(d *destination, p *publish, isStopped bool) (first *content, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.isFIFO() && p.deduplicationID == "" && strings.EqualFold(d.attributes["ContentBasedDeduplication"], "true") {
		p.deduplicationID = fmt.Sprintf("%x", sha256.Sum256([]byte(p.body)))
	}
	if !d.isFIFO() && p.deduplicationID != "" {
		return nil, invalid("InvalidParameterValue", "MessageDeduplicationId is only valid for a FIFO queue or topic")
	}
	p.origin, p.sent, p.sequence = d.name, time.Now(), s.history.nextSequence()
	copies, err := p.submit()
	if err != nil {
		return nil, err
	}
	if d.isFIFO() {
		first := s.history.first(d.keyOf(p.content), p.content)
		if first != p.content {
			return first, nil
		}
	}
	for _, c := range copies {
		q := s.queues[c.queue]
		q.origins[d.name] = true
		delay := q.number("DelaySeconds", 0)
		if c.delaySeconds != nil {
			delay = *c.delaySeconds
		}
		if !isStopped {
			q.add(&message{content: c.content, delay: seconds(delay), isWithheld: s.isWithholding && d.isFIFO()})
		}
	}
	s.wake()
	return p.content, nil
}

// refuseAll records that a whole request to the named queue or topic is refused.
func (c *client) refuseAll(name string, why error, advice string, publishes []*publish) {
	for _, p := range publishes {
		op.RecordRefusal(c.gate, op.Refusal{Message: p.describe(name), Why: why.Error(), Advice: advice})
	}
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }
