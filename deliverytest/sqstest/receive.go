package sqstest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file serves the requests of a consumer. None of them goes to moto.

const (
	// defaultVisibility and maxVisibility are the default and the longest visibility timeout, in seconds.
	defaultVisibility = 30
	maxVisibility     = 12 * 60 * 60
	// maxWait is the longest wait of a long poll, in seconds.
	maxWait = 20
	// shortWait is the time that a short poll of an empty queue takes. Without it, a consumer that does not
	// pause between its polls would occupy a processor.
	shortWait = 50 * time.Millisecond
)

// A receiveInput is the request ReceiveMessage.
type receiveInput struct {
	QueueUrl                                                           string
	MaxNumberOfMessages, WaitTimeSeconds, VisibilityTimeout            *int
	AttributeNames, MessageSystemAttributeNames, MessageAttributeNames []string
}

// A receipt is one delivery of a message.
type receipt struct {
	handle  string
	queue   *queue
	message *message
	// timeout is the visibility timeout that the consumer has asked for last.
	timeout time.Duration
	// isDeleted is true once the consumer has deleted the message with this handle.
	isDeleted bool
}

// A poll holds the parameters of ReceiveMessage, with the defaults of its queue.
type poll struct{ limit, waitSeconds, visibilitySeconds int }

// newPoll checks the request in for the queue q.
func newPoll(q *queue, in receiveInput) (p poll, err error) {
	choose := func(name string, given *int, otherwise, least, most int) int {
		if given == nil {
			return otherwise
		}
		if *given < least || *given > most {
			err = invalid("InvalidParameterValue", "%s must be between %d and %d", name, least, most)
		}
		return *given
	}
	p.limit = choose("MaxNumberOfMessages", in.MaxNumberOfMessages, 1, 1, maxEntries)
	p.waitSeconds = choose("WaitTimeSeconds", in.WaitTimeSeconds, q.number("ReceiveMessageWaitTimeSeconds", 0), 0, maxWait)
	p.visibilitySeconds = choose("VisibilityTimeout", in.VisibilityTimeout, q.number("VisibilityTimeout", defaultVisibility), 0, maxVisibility)
	return p, err
}

// receiveMessage waits until the queue has a message for the process, the poll's time is over, or ctx ends.
func (c *client) receiveMessage(ctx context.Context, in receiveInput) (object, error) {
	for began := time.Now(); ctx.Err() == nil; {
		messages, wait, changed, err := c.tryReceive(in)
		if err != nil {
			return nil, err
		}
		if len(messages) > 0 {
			// The note also counts as an activity, so that the engine does not expire a fresh delivery.
			c.gate.Note(receivedText(len(messages), nameIn(in.QueueUrl)))
			return object{"Messages": messages}, nil
		}
		timer := time.NewTimer(wait - time.Since(began))
		select {
		case <-timer.C:
			return object{}, nil
		case <-changed:
		case <-ctx.Done():
		}
		timer.Stop()
	}
	return nil, errCut
}

func receivedText(n int, queue string) string {
	if n == 1 {
		return "receives a message from " + queue
	}
	return fmt.Sprintf("receives %d messages from %s", n, queue)
}

// tryReceive delivers the messages that are available now. It also returns for how long the request may
// wait for messages, and a channel that is closed when some may have come.
func (c *client) tryReceive(in receiveInput) (messages []object, wait time.Duration, changed <-chan struct{}, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	q, err := c.queueAt(in.QueueUrl)
	if err != nil {
		return nil, 0, nil, err
	}
	p, err := newPoll(q, in)
	if err != nil {
		return nil, 0, nil, err
	}
	q.isRead, c.polled[q.name] = true, true
	c.moveDeadLetters(q)
	for _, m := range q.next(p.limit) {
		r := &receipt{handle: fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64()), queue: q, message: m, timeout: seconds(p.visibilitySeconds)}
		if m.receives == 0 {
			m.firstReceived = time.Now()
		}
		m.receives++
		m.inFlight = r
		c.receipts[r.handle] = r
		c.held = append(c.held, r)
		messages = append(messages, r.encode(in))
	}
	return messages, max(seconds(p.waitSeconds), shortWait), c.changed, nil
}

// moveDeadLetters moves each available message of q that has used up its deliveries to the dead-letter
// queue. Like SQS, the server does that only when a consumer polls. The caller holds s.mu.
func (s *server) moveDeadLetters(q *queue) {
	name, maxReceives := q.redrive()
	target := s.queues[name]
	for _, m := range q.next(len(q.messages)) {
		if target != nil && int64(m.receives) >= maxReceives {
			q.remove(m)
			target.add(&message{content: m.content, receives: m.receives, firstReceived: m.firstReceived})
			s.deadLetters++
			s.wake()
		}
	}
}

// A receiptInput is the request DeleteMessage or ChangeMessageVisibility, or an entry of their batches.
type receiptInput struct {
	QueueUrl, Id, ReceiptHandle string
	VisibilityTimeout           int
}

// receiptFor returns the delivery that a request names.
func (s *server) receiptFor(in receiptInput) (*receipt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q, err := s.queueAt(in.QueueUrl)
	if err != nil {
		return nil, err
	}
	r := s.receipts[in.ReceiptHandle]
	if r == nil || r.queue != q {
		return nil, invalid("ReceiptHandleIsInvalid", "The receipt handle is not valid for this queue")
	}
	return r, nil
}

// deleteMessage acknowledges a message. SQS may or may not honor the handle of an earlier delivery. The
// server does, since the test may have ended the visibility timeout early.
func (c *client) deleteMessage(in receiptInput) (object, error) {
	r, err := c.receiptFor(in)
	if err != nil {
		return nil, err
	}
	if !op.Acknowledge(c.gate, "deletes the message from "+r.queue.name, r.message.origin) {
		return nil, errCut
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	r.isDeleted = true
	r.queue.remove(r.message)
	c.release(r)
	return object{}, nil
}

// changeVisibility requeues a message if the new timeout is 0. Any other timeout may be a backoff or a
// heartbeat, so the message stays in flight until [client.Expire].
func (c *client) changeVisibility(in receiptInput) (object, error) {
	r, err := c.receiptFor(in)
	if err != nil {
		return nil, err
	}
	if in.VisibilityTimeout < 0 || in.VisibilityTimeout > maxVisibility {
		return nil, invalid("InvalidParameterValue", "VisibilityTimeout must be between 0 and %d", maxVisibility)
	}
	if in.VisibilityTimeout == 0 {
		c.gate.Note("makes the message visible again")
		c.gate.Requeued(op.Requeue{}) // it has no Limit, since a redrive policy keeps the message
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.isDeleted {
		return nil, invalid("InvalidParameterValue", "The message of the receipt handle has been deleted")
	}
	r.timeout = seconds(in.VisibilityTimeout)
	if r.timeout == 0 {
		c.release(r)
	}
	return object{}, nil
}

// release ends the delivery r, which makes its message visible unless that has been deleted or delivered
// again. The caller holds c.mu.
func (c *client) release(r *receipt) {
	c.held = slices.DeleteFunc(c.held, func(other *receipt) bool { return other == r })
	if r.message.inFlight == r {
		r.message.inFlight = nil
	}
	c.wake()
}

// forEachReceipt returns the function that serves a batch, given the one that serves a single entry.
func (c *client) forEachReceipt(serve func(receiptInput) (object, error)) func(batchInput[receiptInput]) (object, error) {
	return func(in batchInput[receiptInput]) (object, error) {
		var ids []string
		for _, entry := range in.Entries {
			ids = append(ids, entry.Id)
		}
		if err := checkBatch(ids); err != nil {
			return nil, err
		}
		successful, failed := []object{}, []failedEntry{}
		for _, entry := range in.Entries {
			entry.QueueUrl = in.QueueUrl
			var failure *apiError
			switch _, err := serve(entry); {
			case err == nil:
				successful = append(successful, object{"Id": entry.Id})
			case errors.As(err, &failure) && failure != errNoQueue:
				failed = append(failed, newFailedEntry(entry.Id, failure))
			default:
				return nil, err
			}
		}
		return object{"Successful": successful, "Failed": failed}, nil
	}
}
