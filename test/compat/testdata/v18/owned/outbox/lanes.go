package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

var (
	errTimeout = errors.New("the broker has not confirmed the message in time")
	errPending = errors.New("still waiting for the broker")
)

// publish sends the sequences of rows concurrently, and records the outcome in the rows.
// It returns the positions of those that were confirmed.
func (r *relay) publish(ctx, work context.Context, rows []*row) (sent []int64) {
	ctx, cancel := context.WithTimeout(ctx, r.Hold)
	defer cancel()
	var group sync.WaitGroup
	var mu sync.Mutex
	slots := make(chan struct{}, r.Workers)
	for _, sequence := range bySequence(rows) {
		slots <- struct{}{}
		group.Add(1)
		go func() {
			defer func() { <-slots; group.Done() }()
			for _, w := range sequence {
				if !w.loaded || ctx.Err() != nil {
					return
				}
				if err := r.attempt(work, w); err != nil {
					r.judge(w, err)
					return
				}
				w.sent = true
				mu.Lock()
				sent = append(sent, w.position)
				mu.Unlock()
			}
		}()
	}
	group.Wait()
	return sent
}

// bySequence groups rows. Topics take turns, so that a dead one does not occupy all workers.
func bySequence(rows []*row) (list [][]*row) {
	index, turns := map[string]int{}, map[string]int{}
	for _, w := range rows {
		if _, ok := index[w.sequence]; !ok {
			index[w.sequence], list = len(list), append(list, nil)
			w.turn = turns[w.msg.Topic]
			turns[w.msg.Topic]++
		}
		list[index[w.sequence]] = append(list[index[w.sequence]], w)
	}
	slices.SortStableFunc(list, func(a, b []*row) int { return a[0].turn - b[0].turn })
	return list
}

// attempt sends w and waits for the broker. A call that is slow while others are prompt, as for a
// silent partition, must not delay them. It returns errPending, and is recorded when it ends.
func (r *relay) attempt(ctx context.Context, w *row) error {
	if w.invalid != nil {
		return refusal(w.invalid)
	}
	if _, running := r.inFlight.LoadOrStore(w.position, true); running { // the client ignores the timeout
		return errTimeout
	}
	began, result := time.Now(), make(chan error, 3)
	go func() { result <- r.call(ctx, w) }()
	expiry := time.AfterFunc(r.Timeout, func() { result <- errTimeout })
	slow := time.AfterFunc(r.Timeout/20, func() {
		if !r.stopping.Load() && time.Since(time.Unix(0, r.prompt.Load())) < r.Hold+r.Timeout {
			result <- errPending
		}
	})
	err := <-result
	if errors.Is(err, errPending) {
		r.pending.Add(1)
		go r.finish(ctx, *w, result)
	} else if expiry.Stop(); slow.Stop() && err == nil {
		r.prompt.Store(began.UnixNano())
	}
	return err
}

// finish records a pending call. It needs no lock, because retry_at keeps other relays from the row.
func (r *relay) finish(ctx context.Context, w row, result chan error) {
	defer r.pending.Done()
	var sent []int64
	if r.judge(&w, <-result); w.sent {
		sent = append(sent, w.position)
	}
	r.logError(ctx, r.settle(ctx, r.db, []*row{&w}, sent))
}

// call passes w to the client. A panic fails only this message.
func (r *relay) call(ctx context.Context, w *row) (err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	defer r.inFlight.Delete(w.position)
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the publisher panicked: %v", cause)
		} else if err == nil {
			r.confirmed.Store(time.Now().UnixNano())
		}
	}()
	return r.pub.Publish(ctx, w.msg)
}
