package fault

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file decides whether an outage goes on until the broker drops the message.
//
// Some brokers drop a message after a limited number of deliveries. A consumer that requeues a
// failed message without pausing uses up that limit within moments, and so loses the message in
// even a brief outage. To show that bug, the outage goes on until either the limit is used up or
// the consumer's pauses add up to briefOutage.
//
// This is the only case in which the length of an outage is measured in time, since the question is
// how long the service pauses. A busy machine makes pauses longer, and never shorter, whereas a
// real backoff stays equal or grows. Each pause therefore counts only as much as the shortest pause
// from there on. If the pauses are still long enough, the test repeats the run while no other run
// competes for the processor; see [State.HasEndedByTime].

const (
	// briefOutage is the length of an outage that every consumer should survive without using up
	// the broker's delivery limit for its message.
	briefOutage = 10 * time.Second
	// maxDeliveryLimit is the highest delivery limit of a broker that an outage tries to use up.
	// With a higher limit, the outage ends as if the broker never dropped a message.
	maxDeliveryLimit = 100
)

// deliveries records how often and how quickly a consumer requeues its message during an outage.
type deliveries struct {
	// requeues holds the time of each requeue. The test shortens the redelivery delays that a
	// consumer asks for, so each time is adjusted to what it would have been with the full delays.
	requeues []time.Time
	// skipped is the total of the redelivery delays that the consumer asked for and the test
	// skipped.
	skipped time.Duration
	// limit is the number of deliveries after which the broker drops the message, or 0 for no
	// limit.
	limit int
	// attempts is how often the outage had made the same statement or call fail by the time at
	// which the consumer last requeued its message.
	attempts int
	// maxPerDelivery is the highest number of times that the outage has made the same statement or
	// call fail within a single delivery of the message.
	maxPerDelivery int
}

// add records that the consumer has requeued its message at the time now. attempts is how often the
// outage has made the same statement or call fail so far.
func (d *deliveries) add(r op.Requeue, attempts int, now time.Time) {
	d.limit = r.Limit
	d.maxPerDelivery = max(d.maxPerDelivery, attempts-d.attempts)
	d.attempts = attempts
	d.skipped += r.Skipped
	d.requeues = append(d.requeues, now.Add(d.skipped))
}

// mayBeDropped reports whether further requeues would soon make the broker drop the message: the
// consumer has requeued it, and the broker's delivery limit is not exceeded yet and is at most
// maxDeliveryLimit.
func (d *deliveries) mayBeDropped() bool {
	return len(d.requeues) > 0 && len(d.requeues) <= d.limit && d.limit <= maxDeliveryLimit
}

// totalPause returns for how long the consumer has paused between its requeues, in total. To
// discount delays of a busy machine, no pause counts as longer than any later pause: pauses of 1s,
// 3s and 2s count as 1s, 2s and 2s. The pause before the first requeue cannot be measured, and is
// taken to equal the shortest pause, so the total in this example is 6s.
func (d *deliveries) totalPause() (sum time.Duration) {
	var pause time.Duration
	for i := len(d.requeues) - 1; i > 0; i-- {
		measured := d.requeues[i].Sub(d.requeues[i-1])
		if isLatest := i == len(d.requeues)-1; isLatest || measured < pause {
			pause = measured
		}
		sum += pause
	}
	return sum + pause
}
