package outbox

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A relay is a running Relay. It sweeps over the waiting rows again and again, a page in
// each round. The rows of a sequence are sent one at a time, each after the last was confirmed.
type relay struct {
	*Relay
	confirmed, prompt atomic.Int64   // when a message was last confirmed, and last confirmed promptly
	inFlight          sync.Map       // the positions of the rows whose call has not returned
	pending           sync.WaitGroup // the calls that have outlived their round
	stopping          atomic.Bool
}

// A sweep is one pass over the waiting rows.
type sweep struct {
	after, end int64 // it ends at the last row that existed at its start
	// A transaction that commits between two pages can have rows behind the sweep and ahead of it.
	// So beyond its first page, a sweep sends only up to the first row that the last one has not seen.
	seen, seenBefore        []int64
	hasUnseen, isSecondLook bool
	held                    map[string]int64 // the position from which a sequence waits for the next sweep
	// Failing retries get a limited time. The next sweep resumes them where this one has stopped.
	retryFrom, resumeAt int64
	retrying, reading   time.Duration
	again               bool // the next sweep will find more to send
}

func (s *sweep) next() *sweep {
	return &sweep{held: map[string]int64{}, retryFrom: s.resumeAt,
		seenBefore: s.seen, isSecondLook: s.hasUnseen && !s.isSecondLook}
}

// run sweeps until ctx is done. It then sends what is waiting, within twice the timeout.
func (r *relay) run(ctx context.Context) {
	sending, work := outlive(ctx, r.Timeout), outlive(ctx, 2*r.Timeout)
	defer r.pending.Wait()
	for s, failures := new(sweep), 0; sending.Err() == nil; {
		if ctx.Err() != nil {
			r.stopping.Store(true)
			r.pending.Wait()
			ctx = sending
		}
		s = s.next()
		err := r.round(sending, work, s)
		for errors.Is(err, errBusy) && sleep(sending, r.Poll) || err == nil && s.after != 0 && sending.Err() == nil {
			err = r.round(sending, work, s)
		}
		pause := r.Poll + min(4*s.reading, r.MaxBackoff) // a held backlog must not keep the database busy
		switch {
		case r.stopping.Load() && (err != nil || !s.again && s.retryFrom == 0): // the pool may be closed
			return
		case r.logError(ctx, err):
			pause, failures = max(pause, r.backoff(failures)), failures+1
		case s.again:
			pause = 0
		default:
			failures = 0
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// round sends the rows of the next page that are ready. It starts messages until ctx is done,
// and records them until work is. It writes nothing if no row is ready.
func (r *relay) round(ctx, work context.Context, s *sweep) error {
	began := time.Now()
	page, next, end, err := r.readPage(work, s.after)
	if err != nil {
		return err
	}
	if s.after == 0 {
		s.end = end
	} else {
		s.reading += time.Since(began)
	}
	page, positions := s.cutAtUnseen(page)
	ready := s.choose(page)
	if len(ready) > 0 {
		if err := r.batch(ctx, work, ready); err != nil {
			return err
		}
	}
	s.seen, s.hasUnseen = append(s.seen, positions...), s.hasUnseen || len(page) < len(positions)
	if s.hasUnseen && (!s.isSecondLook || r.stopping.Load()) { // steady traffic must not cancel every pause
		s.again = true
	}
	if s.advance(ready) {
		s.retrying += time.Since(began)
	}
	if s.after = next; next >= s.end {
		s.after = 0
	} else if s.resumeAt == 0 && s.retrying > r.Timeout/10 {
		s.resumeAt = next
	}
	return nil
}

// cutAtUnseen returns the part of page whose predecessors s cannot have missed, and the positions of all of it.
func (s *sweep) cutAtUnseen(page []*row) (safe []*row, positions []int64) {
	isCut := s.hasUnseen
	for _, w := range page {
		if _, wasSeen := slices.BinarySearch(s.seenBefore, w.position); s.after != 0 && !wasSeen {
			isCut = true
		}
		if positions = append(positions, w.position); !isCut {
			safe = append(safe, w)
		}
	}
	return safe, positions
}

func (s *sweep) isHeld(w *row) bool {
	return s.held[w.sequence] != 0 && s.held[w.sequence] <= w.position
}

// choose returns the rows of page that s may try.
func (s *sweep) choose(page []*row) (ready []*row) {
	retried := map[string]bool{}
	for _, w := range page {
		switch isRetry := w.attempts > 0; {
		case s.isHeld(w):
		case w.parked, w.due.After(time.Now()),
			isRetry && (w.position < s.retryFrom || s.resumeAt != 0),
			!isRetry && retried[w.sequence]: // it would be loaded for each retry of an outage
			s.held[w.sequence] = w.position
		default:
			ready, retried[w.sequence] = append(ready, w), isRetry
		}
	}
	return ready
}

// advance holds the sequences of the rows that were not sent. It reports whether a retry has failed.
func (s *sweep) advance(ready []*row) (retryFailed bool) {
	for _, w := range ready {
		switch isRetry := w.attempts > 0; {
		case s.isHeld(w):
			continue
		case w.sent:
			s.again = s.again || isRetry
		case w.err != nil:
			retryFailed = retryFailed || isRetry
		default: // the round had no time or no room for it
			if s.again = true; isRetry && s.resumeAt == 0 {
				s.resumeAt = w.position
			}
		}
		if !w.sent {
			s.held[w.sequence] = w.position
		}
	}
	return retryFailed
}

// outlive returns a context that is done d after ctx.
func outlive(ctx context.Context, d time.Duration) context.Context {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(d, cancel) })
	return longer
}

// sleep waits for d or until ctx is done, and reports whether it is not done.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// logError logs err if it is a failure, and reports whether it is.
func (r *Relay) logError(ctx context.Context, err error) bool {
	failed := err != nil && !errors.Is(err, errBusy) && !errors.Is(err, context.Canceled)
	if failed {
		r.Log.ErrorContext(ctx, "outbox relay", "error", err)
	}
	return failed
}
