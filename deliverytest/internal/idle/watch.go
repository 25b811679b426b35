// Package idle decides when a program has done its work, since no call returns to say so.
//
// A program is at rest when all of these hold:
//
//   - no step is under way;
//   - its relay has ended each transaction in which it has found work;
//   - each poll has found nothing since the last step;
//   - while its habits are being learned, each new statement has had the time to come again;
//   - it has been silent for as long as [Tracker.Quiet] asks, which is mostly no time at all.
//
// The caller also waits for the handler, and asks the brokers whether each message is acknowledged.
// Apart from the last two, these are events, so a slow machine only delays them.
//
// One kind of program offers no such event: that which works on after its acknowledgement.
// The undisturbed runs measure for how long. Silence must then do, and the test says so.
package idle

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

const (
	// Reaction is the time that a program gets to do what it does at once.
	Reaction = 300 * time.Millisecond
	// Settling is the time in which a program that has started may still initialize something.
	Settling = 250 * time.Millisecond
	// ShortPeriod is the longest period of a loop that each test watches for.
	ShortPeriod = 1100 * time.Millisecond
)

// A Mode says how a run relates to the undisturbed one at the moment.
type Mode int

const (
	WithFault Mode = iota
	Replay         // it does what the undisturbed run has done
	FaultFree      // others are compared with it, so it has no result to wait for
)

// A Watch is what one run knows about the timing of its processes.
type Watch struct {
	*Profile
	// Learner is set if the run adds to the habits. Otherwise it only reads them.
	Learner *Learner
	Faults  *fault.State
	Mode    Mode
	Timeout time.Duration
	// Progress is the last time that the run has got further, and has not gone round in circles.
	Progress time.Time
	// IsUnacknowledged reports whether the service does something that no acknowledgement or answer waits for.
	IsUnacknowledged bool
	// IsStranded reports whether a relay has met the fault, and has left a row unfinished.
	IsStranded bool

	// ResponseDelay is that of an answer which a proxy holds back.
	ResponseDelay time.Duration
	// HoldsRelay is set while the polls of a relay are held back, so that its rows pile up.
	HoldsRelay bool

	// shifted is the last work for which [Tracker.Hurry] has asked for time to pass.
	shifted *op.Work
}

// Slack returns how much longer than usual the program may be silent: its loops are slow, it backs off, or it waits for an answer.
func (w *Watch) Slack() time.Duration {
	return 2*w.period() + 2*w.lag + 3*w.Faults.Backoff() + w.ResponseDelay
}

// Patience returns the time after which silence confirms a wrong result.
func (w *Watch) Patience() time.Duration {
	if w.IsStranded { // a loop that the test has not seen may free its row
		return w.Timeout + w.Slack()
	}
	return w.Timeout/4 + w.Slack()
}

// HangTime returns how long s is held back, mostly before a crash. What does not wait for it has its chance
// meanwhile: an early acknowledgement, a periodic commit, or the mark of a relay that has not waited for its publish.
func (w *Watch) HangTime(hang fault.Hang, o op.Operation) time.Duration {
	switch {
	case hang == fault.UntilNextMessage:
		return Reaction
	case hang == fault.ForOnePeriod:
		return ShortPeriod
	case o.Kind == op.Ack: // nothing is left that could come too early
		return 0
	case o.Kind == op.Publish: // a program may also give up waiting, and take that for a success
		return max(w.Timeout/4, w.AckDelay*3/2)
	}
	return w.AckDelay*3/2 + Reaction
}
