package outcome

import (
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file models package context, since a cancellation can carry an outcome:
//
//	if save(o) != nil { cancel() }
//	if ctx.Err() != nil { return }
//
// A context that the evaluated code derives is a value of the kind context, which holds its parent.
// If it can be cancelled, its root names an object that holds the cause, or zero while it is live.
// Its cancel function is a value of the kind canceller with the same root. A deadline passes only
// if the question assumes a [Timeout].

var (
	errCanceled = newValue(value{kind: sentinel, name: "context.Canceled"})
	errDeadline = newValue(value{kind: sentinel, name: "context.DeadlineExceeded"})
)

// contextFunc executes a function of package context or a method of a Context, and returns its result.
// It returns nil if the result is not known.
func (c *call) contextFunc() *value {
	s, ctx := c.state, c.receiver()
	switch c.method() {
	case "WithValue":
		return newValue(value{kind: context, elems: c.args})
	case "WithCancel", "WithCancelCause", "WithTimeout", "WithDeadline":
		root := s.alloc(c.fresh(), zero).root
		isTimed := c.method() == "WithTimeout" // a deadline may be the time at which the message expires
		child := newValue(value{kind: context, root: root, trait: traitIf(isTimed, timed), elems: c.args[:1]})
		return tuple(child, newValue(value{kind: canceller, root: root}))
	case "WithoutCancel":
		child := derive(0, ctx)
		child.trait = detached
		return child
	case "Value":
		return contextValue(ctx, c.args[1])
	case "Done", "Err", "Cause":
		return c.testContext(ctx)
	}
	return nil
}

// contextValue returns ctx.Value(key), which is a symbol unless the evaluated code has set the key.
func contextValue(ctx, key *value) *value {
	const keyArg, valueArg = 1, 2 // of context.WithValue
	for ; ctx.kind == context; ctx = ctx.parentContext() {
		if len(ctx.elems) == valueArg+1 && equal(ctx.elems[keyArg], key) == yes {
			return ctx.elems[valueArg]
		}
	}
	return derive(0, ctx, key)
}

// testContext executes ctx.Done(), ctx.Err() or context.Cause(ctx). It returns nil if the result is not known.
func (c *call) testContext(ctx *value) *value {
	s := c.state
	if s.struck && !s.isAtOtherItem() {
		c.run.testsContext = true
	}
	switch {
	case s.cancellation(ctx) == errDeadline && c.method() != "Done":
		return errDeadline
	case c.method() == "Err" && s.cancellation(ctx).isSet() == yes:
		return errCanceled
	case c.run.avoided != nil && c.method() != "Done":
		return c.lastingError(ctx)
	case c.run.avoided == nil && !s.struck: // before the subject is called, a context is not assumed to be live
		return nil
	case c.method() == "Done":
		return newValue(value{kind: done, elems: c.args})
	}
	return s.cancellation(ctx)
}

// lastingError returns ctx.Err() or context.Cause(ctx) for a context that may end at any time. Once it is set, it stays so:
//
//	if ctx.Err() != nil { return ctx.Err() }
func (c *call) lastingError(ctx *value) *value {
	s, root := c.state, ctx.errorRoot()
	if last := s.stored(root); last != nil && s.refined(last).isSet() == yes {
		return last
	}
	err := newSymbol(c.fresh(), 0)
	s.alloc(root, err)
	return err
}

// setLastingError records that ctx has ended, since a receive from its Done channel has proceeded:
//
//	case <-ctx.Done(): return ctx.Err()
func (s *state) setLastingError(ctx *value) {
	err := newSymbol(ctx.id.named("ended"), 0)
	err.nonzero = true
	s.alloc(ctx.errorRoot(), err)
}

// errorRoot names the object that holds the lasting error of the context v.
func (v *value) errorRoot() hash { return v.id.named("Err") }

// endContext applies the [Timeout] or [Shutdown] of the question to the subject c, and reports whether its
// context is seen to end in that way. A timeout ends the innermost one that the evaluated code has given
// a timeout, and a shutdown one that comes from outside.
func (c *call) endContext() bool {
	isShutdown := c.run.Error == Shutdown
	c.state.isShutDown = c.state.isShutDown || isShutdown
	ctx := c.argument(code.Context)
	for ; ctx != nil && ctx.kind == context; ctx = ctx.parentContext() {
		if ctx.trait == timed && !isShutdown {
			c.state.alloc(ctx.root, errDeadline)
			return true
		}
	}
	return isShutdown && ctx != nil && ctx.kind == symbol && ctx.trait != detached
}

// cancel executes a call of a context.CancelFunc. It returns nil for another function value.
func (c *call) cancel() *value {
	switch s := c.state; {
	case c.callee.kind == canceller:
		if s.stored(c.callee.root) == zero { // only the first call counts
			cause := c.receiver() // the argument of a CancelCauseFunc, or else zero
			if cause == zero {
				cause = errCanceled
			}
			s.alloc(c.callee.root, cause)
		}
	case c.instrs[c.in.Args[0]].Class() == code.CancelFunc:
		// The context is not known. Only a direct call after the subject may be a reaction to the
		// outcome, whereas "defer cancel()" is routine.
		if s.struck && c.in.Op == code.Call {
			s.cancelled = true
		}
	default:
		return nil
	}
	return zero
}

// cancellation returns the error with which ctx or one of its ancestors has been cancelled, or zero.
func (s *state) cancellation(ctx *value) *value {
	for ; ctx.kind == context; ctx = ctx.parentContext() {
		if cause := s.stored(ctx.root); cause != nil && cause != zero {
			return cause
		}
	}
	if s.isShutDown {
		return errCanceled
	}
	if s.cancelled { // an unknown context was cancelled, which may be ctx
		return newSymbol(ctx.id.named("cause"), told)
	}
	return zero
}

// acksDespiteShutdown reports whether c is an acknowledgement whose context need not end in a [Shutdown]:
//
//	reader.CommitMessages(context.WithoutCancel(ctx), m)
func (c *call) acksDespiteShutdown(ctx *value) bool {
	for ctx.kind == context {
		ctx = ctx.parentContext()
	}
	return c.run.Error == Shutdown && ctx.trait == detached && c.run.does(c.node, catalog.Ack)
}
