package runner

import (
	"context"
	"sync"
)

// interruptible returns the result of work, or an error as soon as ctx is done.
// Type checking and SSA construction cannot be canceled, so work may then go on
// in the background until its current phase ends. It reports no more progress.
func interruptible[T any](ctx context.Context, cfg Config, work func(Config) (T, error)) (T, error) {
	var mu sync.Mutex
	inner := cfg
	inner.Progress = func(status string) {
		mu.Lock()
		defer mu.Unlock()
		if ctx.Err() == nil {
			cfg.progress(status)
		}
	}
	var (
		result T
		err    error
		done   = make(chan struct{})
	)
	go func() {
		defer close(done)
		result, err = work(inner)
	}()
	select {
	case <-done:
	case <-ctx.Done():
	}
	if ctx.Err() == nil {
		return result, err
	}
	mu.Lock()
	defer mu.Unlock()
	cfg.progress("")
	return *new(T), ctx.Err()
}
