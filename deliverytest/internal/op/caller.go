package op

import (
	"context"
	"sync/atomic"
)

// A Caller is the client of a request that a scenario abandons while the service is working on it.
type Caller struct {
	// hangUp holds the function that abandons the request.
	hangUp atomic.Pointer[func()]
}

// callerKey is the key under which a context holds its [Caller].
type callerKey struct{}

// NewCaller returns the context for a request, and a Caller that hangs up by canceling that context.
func NewCaller(ctx context.Context) (context.Context, *Caller) {
	c := new(Caller)
	ctx, cancel := context.WithCancel(context.WithValue(ctx, callerKey{}, c))
	c.HangsUpBy(cancel)
	return ctx, c
}

// CallerOf returns the Caller of a request's context, or nil if the request will not be abandoned.
func CallerOf(ctx context.Context) *Caller {
	c, _ := ctx.Value(callerKey{}).(*Caller)
	return c
}

// HangsUpBy replaces the way in which c hangs up, for a client that has a better one.
func (c *Caller) HangsUpBy(hangUp func()) { c.hangUp.Store(&hangUp) }

// HangUp abandons the request.
func (c *Caller) HangUp() { (*c.hangUp.Load())() }
