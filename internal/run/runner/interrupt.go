package runner

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/crash"
)

// A timeoutError is the cause of a context from [WithTimeout] that has expired.
type timeoutError time.Duration

func (d timeoutError) Error() string { return "timed out after " + time.Duration(d).String() }

func (timeoutError) Unwrap() error { return context.DeadlineExceeded }

// WithTimeout returns a context whose expiry makes [Analyze] return a partial result.
func WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, d, timeoutError(d))
}

// TimedOut reports whether ctx comes from [WithTimeout] and has expired.
func TimedOut(ctx context.Context) bool {
	_, ok := errors.AsType[timeoutError](context.Cause(ctx))
	return ok
}

// grace is the time after a timeout in which a run may still put its partial result together.
const grace = 5 * time.Second

// Bounded returns the result of work, which is to stop soon after ctx is done. If a phase
// that does not watch ctx keeps it from that, Bounded abandons it and returns the cause of ctx.
func Bounded[T any](ctx context.Context, cfg Config, work func(Config) (T, error)) (T, error) {
	last, abandon := context.WithCancel(context.WithoutCancel(ctx))
	defer abandon()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(grace, abandon) })()
	result, err := interruptible(last, cfg, work)
	if err != nil && last.Err() != nil {
		err = fmt.Errorf("%w%s", context.Cause(ctx), StoppedAt(err))
	}
	return result, err
}

// A stopError is the error of a context that has stopped some work.
type stopError struct {
	error
	// status describes that work, as for Config.Progress.
	status string
}

func (e *stopError) Unwrap() error { return e.error }

// StoppedAt returns a clause that says which work was going on when err stopped it, or "" if that is not known.
func StoppedAt(err error) string {
	if e, ok := errors.AsType[*stopError](err); ok && e.status != "" {
		return "; it stopped while " + e.status
	}
	return ""
}

// undecided returns the problem that ctx was done before some work on the packages of j. err is the
// error of that work.
func (j job) undecided(ctx context.Context, cfg Config, what string, err error) Problem {
	packages := strings.Join(j.patterns, " ")
	if j.whole || packages == "" {
		packages = "./..."
	}
	return Problem{
		File: filepath.Join(j.dir, "go.mod"), Line: 1,
		Message: fmt.Sprintf("%v: %s for %s in %s%s", context.Cause(ctx), what, packages, cfg.show(j.dir), StoppedAt(err)),
	}
}

// interruptible returns the result of work, or an error as soon as ctx is done.
// Type checking and SSA construction cannot be canceled, so work may then go on
// in the background until its current phase ends. It reports no more progress. A panic of work
// becomes its error.
func interruptible[T any](ctx context.Context, cfg Config, work func(Config) (T, error)) (T, error) {
	var mu sync.Mutex
	latest := ""
	inner := cfg
	inner.Progress = func(status string) {
		mu.Lock()
		defer mu.Unlock()
		if ctx.Err() == nil {
			latest = status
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
		defer crash.Recover(&err)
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
	return *new(T), &stopError{ctx.Err(), latest}
}
