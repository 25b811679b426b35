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
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file calls the code under test, and limits its time.

const pollInterval = 20 * time.Millisecond

// A call runs the user's code in a goroutine of its own, since that may panic or never return.
type call struct {
	name  string
	began time.Time
	done  chan struct{}
	err   error
}

// A panicError is the result of a call that has not returned.
type panicError struct{ value, stack string }

func (e *panicError) Error() string { return "panic: " + e.value + "\n" + e.stack }

// launch starts a call of f. If then is not nil, it gets the error of f and returns that of the call.
func (r *run) launch(name string, f func() error, then func(error) error) *call {
	c := &call{name: name, began: time.Now(), done: make(chan struct{})}
	r.calls = append(r.calls, c)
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

// userFrames returns the part of a stack between a panic and this library.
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

func (c *call) overdue(limit time.Duration) string {
	return fmt.Sprintf("%s has not returned within the Timeout of %v", c.name, limit)
}

// prepare calls a function of the test that must not fail.
func (r *run) prepare(name string, f func() error) error {
	c := r.launch(name, f, nil)
	if err := r.await(c); err != nil || c.err == nil {
		return err
	}
	return r.giveUp(judge.Misuse, name+" fails: "+c.err.Error())
}

// begin has p do w: it handles the message, or makes one round of the relay.
func (r *run) begin(p *Process, w *work) *call {
	r.mu.Lock()
	defer r.mu.Unlock()
	name := "the handler"
	task := r.system.task(p, w)
	if w.IsRelay {
		name = "the relay"
	}
	p.work, p.Work = w, w.Work
	if p.Phase != idle.Ended {
		p.Phase = idle.Working
	}
	p.Advances(time.Now())
	r.giveTurn(p)
	return r.launch(name, task, func(err error) error {
		r.mu.Lock()
		defer r.mu.Unlock()
		var panicErr *panicError
		switch {
		case p.Phase == idle.Ended, !errors.As(err, &panicErr):
			return r.system.finish(p, w, err)
		case r.faults.IsInjected(): // as MustExec does; the process dies and is started again
			r.trace.Event(p.name, "panics: "+panicErr.value, "")
			p.end()
			return errEnded
		}
		return r.giveUpLocked(judge.Panicked, name+" ends in a "+err.Error())
	})
}

// gets adds to the story that p gets a message. The caller holds r.mu.
func (r *run) traceDelivery(p *Process, message int) {
	text := fmt.Sprintf("gets %s: %s", r.Method.NameOf(message), state.Short(r.Messages[message]))
	r.trace.Event(p.name, text, "")
}

// await waits for the end of c, and returns the problem of the run.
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
				r.isVerdictKnown = nil // it may make calls of its own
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

// checkTime ends the run if c has had the given multiple of its time, or is no longer of use.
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

// whyStuck returns what is known of the reason for a timeout. otherwise applies to a live process that waits for no server.
func (r *run) whyStuck(otherwise string) string {
	for _, server := range r.all() {
		if d, ok := server.(op.Diagnoser); ok && d.WhyStuck() != "" {
			return ". " + d.WhyStuck()
		}
	}
	r.mu.Lock()
	p := r.turn
	f := r.faults.Clone()
	r.mu.Unlock()
	switch {
	case p == nil:
		return ""
	case p.is(idle.Ended):
		return ". Its process has crashed, so it must heed its context"
	case r.isBlocked(p):
		return ". It waits for a lock, which a transaction that was left open may hold"
	case f.IsDown():
		return fmt.Sprintf(". An outage lasts for %d attempts, so shorten the backoff or raise Timeout", f.Attempts)
	}
	return otherwise
}
