package runner

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestInterruptibleDoesNotWait(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var shown []string
	returned, finished := make(chan struct{}), make(chan struct{})
	_, err := interruptible(ctx, Config{Progress: func(s string) { shown = append(shown, s) }}, func(cfg Config) (int, error) {
		defer close(finished)
		cfg.progress("early")
		cancel()
		<-returned
		cfg.progress("late")
		return 1, nil
	})
	close(returned)
	<-finished
	if !errors.Is(err, context.Canceled) || !slices.Equal(shown, []string{"early", ""}) {
		t.Errorf("error = %v, progress = %q", err, shown)
	}
}

func TestBoundedAbandonsWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := WithTimeout(t.Context(), time.Minute)
		defer cancel()
		stuck := make(chan int)
		defer close(stuck)
		_, err := Bounded(ctx, Config{}, func(Config) (int, error) { return <-stuck, nil })
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want a timeout", err)
		}
	})
}
