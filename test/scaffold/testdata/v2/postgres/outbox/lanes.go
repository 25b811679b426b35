package outbox

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// An outcome is the result of publishing a batch. It identifies rows by position.
type outcome struct {
	read      int
	published []int64
	// failed groups the rows that one statement can update.
	failed map[failure][]int64
}

// A failure is what to record in a row after an unsuccessful attempt.
type failure struct {
	reason   string
	delay    time.Duration
	refusals int
	park     bool
}

// publish sends rows to the broker. The rows of one ordering key form a lane and are
// sent one at a time; lanes run concurrently.
func (r *Relay) publish(ctx context.Context, rows []row) outcome {
	var (
		group sync.WaitGroup
		mu    sync.Mutex
	)
	out := outcome{read: len(rows), failed: map[failure][]int64{}}
	lanes, next := byKey(rows), make(chan []row)
	until := time.Now().Add(r.Hold)
	for range min(r.Workers, len(lanes)) {
		group.Add(1)
		go func() {
			defer group.Done()
			for lane := range next {
				n, err := r.publishLane(ctx, lane, until)
				mu.Lock()
				r.addResult(ctx, &out, lane, n, err)
				mu.Unlock()
			}
		}()
	}
	for _, lane := range lanes {
		next <- lane
	}
	close(next)
	group.Wait()
	return out
}

// publishLane returns the number of leading rows that the broker confirmed. It stops
// at the first error so that no row overtakes an earlier one.
func (r *Relay) publishLane(ctx context.Context, lane []row, until time.Time) (int, error) {
	for i, row := range lane {
		if ctx.Err() != nil || time.Now().After(until) {
			return i, nil
		}
		if row.invalid != nil {
			return i, refusal(row.invalid)
		}
		if err := r.publishOne(ctx, row.msg); err != nil {
			return i, err
		}
	}
	return len(lane), nil
}

// publishOne waits up to Timeout for the broker's confirmation, even if ctx is
// canceled, because the broker may already have the message.
//
// Some clients ignore the context once a message is sent. Such a call is left
// running, and the message is not sent again until it returns.
func (r *Relay) publishOne(ctx context.Context, msg Message) error {
	if _, running := r.inFlight.LoadOrStore(msg.ID, true); running {
		return errors.New("an earlier attempt is still waiting for the broker")
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.Timeout)
	defer cancel()
	result := make(chan error, 1)
	go func() {
		err := r.pub.Publish(ctx, msg)
		r.inFlight.Delete(msg.ID)
		result <- err
	}()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return fmt.Errorf("no confirmation within %v: %w", r.Timeout, ctx.Err())
	}
}

// addResult adds to out that the first n rows of lane were confirmed and, unless err
// is nil, that the next one failed.
func (r *Relay) addResult(ctx context.Context, out *outcome, lane []row, n int, err error) {
	for _, row := range lane[:n] {
		out.published = append(out.published, row.position)
	}
	if err == nil {
		return
	}
	row := lane[n]
	f := failure{reason: errorText(err), refusals: row.refusals}
	if errors.Is(err, ErrRefused) {
		f.delay = r.RetryDelay << min(row.refusals, 8)
		f.refusals++
		f.park = r.MaxAttempts > 0 && f.refusals >= r.MaxAttempts
	} else {
		f.delay = min(r.RetryDelay<<min(row.attempts, 8), r.MaxBackoff)
	}
	switch {
	case f.park:
		r.Log.ErrorContext(ctx, "outbox relay: parking a message", "id", row.msg.ID, "error", err)
	case len(out.failed[f]) == 0: // an outage would otherwise log every row
		r.Log.WarnContext(ctx, "outbox relay: publishing failed", "id", row.msg.ID, "error", err)
	}
	out.failed[f] = append(out.failed[f], row.position)
}

// errorText returns a short ASCII form of err. Text that the database rejected
// would fail the whole batch.
func errorText(err error) string {
	return strings.Map(func(r rune) rune {
		if notPrintableASCII(r) {
			return '?'
		}
		return r
	}, fmt.Sprintf("%.1000s", err.Error()))
}

// byKey splits rows into lanes and preserves their order.
func byKey(rows []row) [][]row {
	type key struct{ aggregateType, aggregateID string }
	index := map[key]int{}
	var lanes [][]row
	for _, row := range rows {
		k := key{row.msg.AggregateType, row.msg.AggregateID}
		i, ok := index[k]
		if !ok {
			i = len(lanes)
			index[k] = i
			lanes = append(lanes, nil)
		}
		lanes[i] = append(lanes[i], row)
	}
	return lanes
}
