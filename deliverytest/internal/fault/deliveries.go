package fault

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file decides whether an outage goes on until the broker drops its message.
//
// Each service should outlast a brief outage. That is the only length which is measured in time, since the question is how long the service
// pauses. A busy machine adds to each pause, and never shortens one. A backoff stays or grows. So each pause counts only as much as
// the shortest from there on. If the pauses suffice, the engine repeats the run while no other competes with it.

// briefOutage is its length, and highestLimit the most deliveries that a run waits for.
const (
	briefOutage      = 10 * time.Second
	maxDeliveryLimit = 100
)

// deliveries follows a consumer from the first time that it sends a message back without a delay.
type deliveries struct {
	// requeues holds those times and the later ones, as they would be if the test had skipped no delay. skipped is the sum of those.
	requeues []time.Time
	skipped  time.Duration
	// limit is where the broker drops the message. attempts counts those that have failed up to the last requeue, and most those of one delivery.
	limit          int
	attempts       int
	maxPerDelivery int
}

func (d *deliveries) add(r op.Requeue, attempts int, now time.Time) {
	if r.IsDelayed && d.requeues == nil {
		return
	}
	d.limit = r.Limit
	d.maxPerDelivery = max(d.maxPerDelivery, attempts-d.attempts)
	d.attempts = attempts
	d.skipped += r.Skipped
	d.requeues = append(d.requeues, now.Add(d.skipped))
}

// areLimited reports whether the broker counts them, and has not dropped the message.
func (d *deliveries) mayBeDropped() bool {
	return len(d.requeues) > 0 && len(d.requeues) <= d.limit && d.limit <= maxDeliveryLimit
}

// paused returns the time that the consumer has let pass. The pause before its first requeue counts as the shortest.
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
