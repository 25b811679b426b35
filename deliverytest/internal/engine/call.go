package engine

import (
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file calls the code under test, recovers from its panics, and limits its time.

// pollInterval is how long the engine sleeps between two checks of a condition for which it gets no
// signal.
const pollInterval = 20 * time.Millisecond

// A call is one invocation of the user's code, such as the test's Start function or the message
// handler. It runs in a goroutine of its own, since the user's code may panic or never return.
type call struct {
	// name says in error messages what was called, such as "the handler".
	name string
	// began is the time from which the call's timeout is counted.
	began time.Time
	// done is closed when the call has ended.
	done chan struct{}
	// err is the error that the user's function has returned, or its panic. It may be read only
	// after done is closed.
	err error
}

// A panicError is the error for a function of the user's code that has panicked, or whose goroutine
// has exited as it does after t.Fatal.
type panicError struct {
	// value is the argument of panic as text, without secrets.
	value string
	// stack is the stack trace of the panic, with only the frames of the user's code.
	stack string
}

func (e *panicError) Error() string { return "panic: " + e.value + "\n" + e.stack }

// hasEnded reports whether the call c has ended.
func (c *call) hasEnded() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

// launch is like [run.start], and also makes the run wait for the call when it stops. Only the goroutine
// that delivers the run's messages may call it.
func (r *run) launch(name string, f func() error, then func(error) error) *call {
	c := r.start(name, f, then)
	r.calls = append(r.calls, c)
	return c
}

// start calls f in a new goroutine, and returns without waiting. A panic in f becomes a
// [panicError], and secrets are removed from the error of f. If then is not nil, it is called with
// the error of f, and its result becomes the error of the call.
func (r *run) start(name string, f func() error, then func(error) error) *call {
	c := &call{name: name, began: time.Now(), done: make(chan struct{})}
	go func() {
		defer close(c.done)
		hasReturned := false
		defer func() {
			if !hasReturned {
				value := "the goroutine exits, as after t.Fatal"
				if v := recover(); v != nil {
					value = fmt.Sprint(v)
				}
				c.err = &panicError{r.hide(value), userFrames(string(debug.Stack()))}
			}
			if then != nil {
				c.err = then(c.err)
			}
		}()
		c.err = r.hideError(f())
		hasReturned = true
	}()
	return c
}

// userFrames returns a goroutine's stack trace without the frames of the Go runtime and of this
// library, so that only the user's code is left.
func userFrames(stack string) string {
	lines := strings.Split(stack, "\n")
	var kept []string
	for i := 1; i+1 < len(lines); i += 2 {
		function := lines[i]
		isOurs := strings.Contains(function, "/deliverytest.") || strings.Contains(function, "/deliverytest/internal/")
		if !strings.HasPrefix(function, "runtime") && !strings.HasPrefix(function, "panic(") && !isOurs {
			kept = append(kept, function, lines[i+1])
		}
	}
	return strings.Join(kept, "\n")
}

// closesWithin waits until done is closed or the limit has passed, and reports whether done was
// closed.
func closesWithin(done <-chan struct{}, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}

// overdue returns the error message for a call that has not returned within the limit.
func (c *call) overdue(limit time.Duration) string {
	return fmt.Sprintf("%s has not returned within the Timeout of %v", c.name, limit)
}

// prepare calls f, a function of the user's test such as Setup or Start, and waits for it. If f
// fails, prepare ends the run with an error that blames the test, and that calls f by the given
// name. The caller must not hold run.mu.
func (r *run) prepare(name string, f func() error) error {
	c := r.launch(name, f, nil)
	if err := r.await(c); err != nil || c.err == nil {
		return err
	}
	return r.giveUp(judge.Misuse, name+" fails: "+c.err.Error())
}

// begin lets process p start on w, either the handling of a message or one round of the outbox
// relay, and makes p the process that may send requests. It returns the running call without
// waiting for it. The caller must not hold run.mu.
func (r *run) begin(p *Process, w *work) *call {
	r.mu.Lock()
	defer r.mu.Unlock()
	name := "the handler"
	task := r.system.task(p, w)
	if w.IsRelay {
		name = "the relay"
	}
	p.work, p.Work = w, w.Work
	w.began = time.Now()
	if !p.hasEnded() {
		p.Phase = idle.Working
	}
	p.Advances(time.Now())
	r.giveTurn(p)
	return r.launch(name, task, func(err error) error {
		r.mu.Lock()
		defer r.mu.Unlock()
		var panicErr *panicError
		switch {
		case p.hasEnded(), !errors.As(err, &panicErr):
			return r.system.finish(p, w, err)
		case r.faults.IsInjected():
			// A panic after an injected fault, as from sqlx's MustExec, counts as a crash. The
			// process ends, and another process is started.
			r.trace.Event(p.name, "panics: "+panicErr.value, "")
			p.end()
			return errEnded
		}
		return r.giveUpLocked(judge.Panicked, name+" ends in a "+err.Error())
	})
}

// traceDelivery adds a line to the trace which says that process p gets the message with the given
// index. The caller holds run.mu.
func (r *run) traceDelivery(p *Process, message int) {
	r.trace.Delivers(p.name, r.Method.NameOf(message), r.Shown[message])
}

// await waits until the call c ends, or until the run ends with a problem such as a timeout. It
// returns the run's problem, or nil; the call's own error is in c.err. It returns errVerdictKnown
// if r.isVerdictKnown says early that the scenario has passed or failed. The caller must not hold
// run.mu.
func (r *run) await(c *call) error {
	ticker := time.NewTicker(5 * pollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-c.done:
			return r.err()
		case <-r.over:
			return r.err()
		case <-ticker.C:
			if isVerdictKnown := r.isVerdictKnown; isVerdictKnown != nil {
				// The function may itself call await, which must not call the function again.
				r.isVerdictKnown = nil
				if isVerdictKnown() {
					return errVerdictKnown
				}
				r.isVerdictKnown = isVerdictKnown
			}
			if err := r.shortenWaitOfCall(); err != nil {
				return r.giveUp(judge.Misuse, err.Error())
			}
			if err := r.checkTime(c, 1); err != nil {
				return err
			}
		}
	}
}

// checkTime ends the run and returns its problem if the call c has taken longer than the given
// multiple of the timeout. It also ends the run if the fault-free run, with which this run would be
// compared, has turned out to be incomplete. The time that a server takes to start does not count.
// The caller must not hold run.mu.
func (r *run) checkTime(c *call, multiple time.Duration) error {
	if late := r.outdated.Load(); late != nil && late != r {
		return r.giveUp(judge.Misuse, errOutdated.Error())
	}
	var s system
	var isOpening bool
	r.locked(func() {
		s = r.system
		isOpening = r.isOpening
		if c.began.Before(r.opened) {
			c.began = r.opened
		}
	})
	if isOpening {
		return nil
	}
	return s.checkTime(c, multiple)
}

// diagnosis returns a sentence to append to an error, with a server's own explanation of why its client
// makes no progress, or "". The caller must not hold run.mu.
func (r *run) diagnosis() string {
	for _, server := range r.all() {
		if d, ok := server.(op.Diagnoser); ok {
			if why := d.WhyStuck(); why != "" {
				return ". " + why
			}
		}
	}
	return ""
}

// whyStuck returns a sentence to append to the message of a timeout, which names the likely reason:
// a server's own diagnosis, a crash, a database lock or an outage. If none of these applies, it
// returns otherwise, or "" if no process has been given a message yet. The caller must not hold
// run.mu.
func (r *run) whyStuck(otherwise string) string {
	if why := r.diagnosis(); why != "" {
		return why
	}
	r.mu.Lock()
	p := r.turn
	isDown := r.faults.IsDown()
	attempts := r.faults.Attempts
	r.mu.Unlock()
	switch {
	case p == nil:
		return ""
	case p.is(idle.Ended):
		return ". Its process has crashed, so it must heed its context"
	case r.isBlocked(p):
		return ". It waits for a lock, which a transaction that was left open may hold"
	case isDown:
		return fmt.Sprintf(". An outage lasts for %d attempts, so shorten the backoff or raise Timeout", attempts)
	}
	return otherwise
}
