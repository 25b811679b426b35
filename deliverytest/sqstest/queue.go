package sqstest

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file decides which messages of a queue a consumer gets. All of it is guarded by server.mu.

// A destination is what a queue and a topic have in common.
type destination struct {
	// service is "sqs" or "sns".
	service string
	name    string
	// attributes holds the attributes that a client or the test has set.
	attributes map[string]string
}

func (d *destination) isFIFO() bool { return strings.HasSuffix(d.name, fifoSuffix) }

// number returns the value of a numeric attribute, or otherwise if the attribute is not set.
func (d *destination) number(name string, otherwise int) int {
	if n, err := strconv.Atoi(d.attributes[name]); err == nil {
		return n
	}
	return otherwise
}

// A queue holds the messages of one SQS queue.
type queue struct {
	destination
	// messages holds the messages that have not been deleted, oldest first.
	messages []*message
	// isRead is true if the service consumes the queue, so that the test waits until the queue is empty.
	isRead bool
	// isUsed is true once the queue has had a message.
	isUsed bool
	// origins has a key for each queue or topic through which the service has sent this queue a message.
	origins map[string]bool
	// hasLeftovers is true if the queue on moto may still hold messages.
	hasLeftovers bool
}

func newQueue(name string) *queue {
	return &queue{destination: destination{"sqs", name, map[string]string{}}, origins: map[string]bool{}}
}

// A message is a message in one queue.
type message struct {
	*content
	// delay is the time for which the message is still to be kept from the consumers, or 0.
	delay time.Duration
	// isWithheld is true while the message's FIFO group is made slow; see [server.Withhold].
	isWithheld bool
	// inFlight is the delivery whose visibility timeout is running, or nil.
	inFlight *receipt
	// receives counts the deliveries, and firstReceived is the time of the first.
	receives      int
	firstReceived time.Time
}

func (m *message) isVisible() bool { return m.delay == 0 && !m.isWithheld && m.inFlight == nil }

// add appends m to q. Unless m is withheld, it releases the earlier messages of its group.
func (q *queue) add(m *message) {
	for _, earlier := range q.messages {
		if earlier.group == m.group && !m.isWithheld {
			earlier.isWithheld = false
		}
	}
	q.messages = append(q.messages, m)
	q.isUsed = true
}

// remove deletes m, if q still holds it.
func (q *queue) remove(m *message) {
	q.messages = slices.DeleteFunc(q.messages, func(other *message) bool { return other == m })
}

// next returns up to limit messages that a consumer may get now, oldest first. A FIFO queue gives out
// nothing of a group while a message of that group is in flight, and nothing behind a delayed message.
func (q *queue) next(limit int) (available []*message) {
	isBlocked := map[string]bool{}
	for _, m := range q.messages {
		isBlocked[m.group] = isBlocked[m.group] || m.inFlight != nil
	}
	for _, m := range q.messages {
		isBlocked[m.group] = isBlocked[m.group] || !m.isVisible()
		if m.isVisible() && !(q.isFIFO() && isBlocked[m.group]) && len(available) < limit {
			available = append(available, m)
		}
	}
	return available
}

// redrive returns the name of the dead-letter queue, and the number of deliveries after which a message
// goes there. The name is "" if q has no redrive policy.
func (q *queue) redrive() (target string, maxReceives int64) {
	var policy struct {
		DeadLetterTargetArn string
		MaxReceiveCount     json.Number // a number or a string
	}
	json.Unmarshal([]byte(q.attributes["RedrivePolicy"]), &policy) // moto has checked any policy
	maxReceives, _ = policy.MaxReceiveCount.Int64()
	return nameIn(policy.DeadLetterTargetArn), maxReceives
}

// counts returns the attributes that count the messages of q.
func (q *queue) counts() map[string]int {
	const visible, delayed, inFlight = "ApproximateNumberOfMessages", "ApproximateNumberOfMessagesDelayed", "ApproximateNumberOfMessagesNotVisible"
	counts := map[string]int{visible: 0, delayed: 0, inFlight: 0}
	for _, m := range q.messages {
		switch {
		case m.inFlight != nil:
			counts[inFlight]++
		case m.isVisible():
			counts[visible]++
		default:
			counts[delayed]++
		}
	}
	return counts
}
