package fault

import "time"

// This file decides whether an outage goes on until the broker drops its message.
//
// Each service should outlast a brief outage. That is the only length which is measured in time, since the question is how long the service
// pauses. A busy machine adds to each pause, and never shortens one. A backoff stays or grows. So each pause counts only as much as
// the shortest from there on. If the pauses suffice, the engine repeats the run while no other competes with it.

// briefOutage is its length, and highestLimit the most deliveries that a run waits for.
const briefOutage, highestLimit = 10 * time.Second, 100

// deliveries holds the times at which a consumer has sent a message back without a delay, and the limit at which its broker drops that.
type deliveries struct {
	requeues []time.Time
	limit    int
}

func (d *deliveries) add(limit int, now time.Time) {
	d.limit, d.requeues = limit, append(d.requeues, now)
}

// areLimited reports whether the broker counts them, and has not dropped the message.
func (d *deliveries) areLimited() bool {
	return len(d.requeues) > 0 && len(d.requeues) <= d.limit && d.limit <= highestLimit
}

// paused returns the time that the consumer has let pass. The pause before its first requeue counts as the shortest.
func (d *deliveries) paused() (sum time.Duration) {
	var pause time.Duration
	for i := len(d.requeues) - 1; i > 0; i-- {
		if measured := d.requeues[i].Sub(d.requeues[i-1]); i == len(d.requeues)-1 || measured < pause {
			pause = measured
		}
		sum += pause
	}
	return sum + pause
}

// outlast reports whether a brief outage is over. The consumer may also have gone on to try in place.
func (d *deliveries) outlast(now time.Time) bool {
	return !d.areLimited() || d.paused() >= briefOutage || now.Sub(d.requeues[len(d.requeues)-1]) >= briefOutage
}
