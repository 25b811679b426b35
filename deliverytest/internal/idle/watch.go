// Package idle decides when the program of an end-to-end test has finished its work, since no
// function call returns to say so.
//
// A program is idle when all of these conditions hold:
//
//   - No operation is in progress.
//   - The program's outbox relay has ended each transaction in which it has found work.
//   - Each poll has found nothing since the last operation. A poll is a background query with which
//     a loop of the program looks for work.
//   - While the program's [Profile] is being learned, each new background query has had time to
//     repeat.
//   - The program has been silent for as long as [Tracker.Quiet] asks, which is usually no time at
//     all.
//
// The caller also waits for the handler, and asks the brokers whether each message is acknowledged.
// All conditions but the last two in the list are events rather than timeouts, so a slow machine
// only delays them.
//
// A program that goes on working after its acknowledgement offers no such event. The fault-free
// runs measure for how long it goes on. The test must then rely on silence, and says so in its
// output.
//
// Statements are identified by their shape, which is their text without the values.
package idle

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file defines Watch, which holds what one run knows about the timing of the program under
// test, and computes how long the run waits for that program.

const (
	// Reaction is the time that the test allows a program for something that the program does
	// immediately, such as making its next statement or publish.
	Reaction = 300 * time.Millisecond
	// Settling is the time for which a program may go on initializing after it seems to be ready.
	Settling = 250 * time.Millisecond
	// ShortPeriod is the time for which a fault-free run watches an idle program before the first
	// message. Every background loop with at most this period shows itself in that time.
	ShortPeriod = 1100 * time.Millisecond
)

// A Mode says what a run is doing at the moment: injecting faults, replaying messages, or serving
// as the fault-free run. The mode affects how long the run waits for a silent program.
type Mode int

const (
	// WithFault is the mode of a scenario while it injects its fault or delivers its duplicate, as
	// opposed to while it only repeats the fault-free run.
	WithFault Mode = iota
	// Replay is the mode of a scenario while it delivers messages just as the fault-free run did,
	// for example to build up the state before its fault.
	Replay
	// FaultFree is the mode of a run that has no expected final state to wait for, because other
	// runs are compared with this run.
	FaultFree
)

// A Watch holds what one run knows about the timing of the program under test. The trackers of all
// processes of the run share it.
type Watch struct {
	// Profile is what the fault-free runs have learned about the program: which queries it makes in
	// the background, and how long it takes to finish and acknowledge a message.
	*Profile
	// Learner is set in a fault-free run that finds out the program's background queries and
	// delays. It is nil in a run that only uses those findings.
	Learner *Learner
	// Faults says which of the run's faults have been injected so far.
	Faults *fault.State
	// Mode says whether the run is injecting faults, replaying messages, or serving as the
	// fault-free run.
	Mode Mode
	// Timeout is the test's limit on waiting for the service. Most other waiting times are
	// fractions of it.
	Timeout time.Duration
	// Progress is the last time at which the run has advanced. Statements and calls that the
	// program merely repeats do not count.
	Progress time.Time
	// IsUnacknowledged is true if the service does work that no acknowledgement or response waits
	// for, so that only silence shows when the work is done.
	IsUnacknowledged bool
	// IsStranded is true if a fault was injected into the outbox relay, and a table that the relay
	// polls still differs from the expected state, as when a row is not marked as sent.
	IsStranded bool

	// ResponseDelay is the time for which a proxy withholds a response from the program, or 0.
	ResponseDelay time.Duration
	// HoldsRelay is true while the test holds back the polls of the outbox relay, so that outbox
	// rows pile up.
	HoldsRelay bool

	// atStop holds the text without values of each statement and HTTP request that a process has
	// made after it got SIGTERM without a message.
	atStop []string
	// shifted identifies the latest delivery of a message during which [Tracker.Hurry] has asked to
	// shift the stored timestamps into the past, so that leases end. It keeps Hurry from asking
	// twice for the same delivery.
	shifted *op.Work
}

// Slack returns the extra time to add to a timeout because the program has known reasons to be
// silent: slow polls, delayed work, a retry backoff, or a response that the test withholds.
func (w *Watch) Slack() time.Duration {
	return 2*w.period() + 2*w.lag + 3*w.Faults.Backoff() + w.ResponseDelay
}

// Patience returns for how long a program must be silent before the test concludes that nothing
// more will happen, and that a wrong state is therefore final.
func (w *Watch) Patience() time.Duration {
	// Wait longer if a fault has made the outbox relay leave a row unsent: a slow background loop
	// that the test has not seen yet may still free the row for another attempt.
	if w.IsStranded {
		return w.Timeout + w.Slack()
	}
	return w.Timeout/4 + w.Slack()
}

// HangTime returns for how long a fault holds back the statement or call o, usually before a crash.
// The delay gives code that wrongly does not wait for o the time to act: an early acknowledgement,
// a periodic commit of offsets, or a relay that marks a row as sent before its publish has
// finished.
func (w *Watch) HangTime(hang fault.Hang, o op.Operation) time.Duration {
	switch {
	case hang == fault.UntilNextMessage:
		return Reaction
	case hang == fault.ForOnePeriod:
		return ShortPeriod
	case o.Kind == op.Ack:
		// Do not hold back an acknowledgement: it is the last operation for a message, so the
		// program has no later operation that it could make too early.
		return 0
	case o.Kind == op.Publish:
		// Hold back a publish for longer than other operations, to expose a program that stops
		// waiting for the broker's confirmation and treats the publish as successful. The time is not
		// round, so that chance does not decide whether a timeout of five seconds ends first.
		return max(w.Timeout/4+2*Reaction, w.AckDelay*3/2)
	}
	return w.AckDelay*3/2 + Reaction
}
