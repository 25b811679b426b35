// Package fault lists what can go wrong at a step, and follows the one fault of a run.
package fault

import "github.com/deliverylint/deliverylint/deliverytest/internal/op"

// Table lists the faults that each step gets if they fit it, in the order of their trials.
var Table = []*Kind{Crash, NoConfirmation, Failure, Outage, Deadlock, AmbiguousFailure, RateLimit, LostResponse, BrokerRestart, NoQueue}

// The rows of [Table].
var (
	Crash = &Kind{
		Name: "crash", When: "the process crashes before %[1]s", Remark: "the process CRASHES before this",
		Fits: holdsWork, Before: op.Cut, Then: Kill,
	}
	NoConfirmation = &Kind{
		Name: "no confirmation", When: "%[1]s does not reach %[2]s", Remark: "is LOST; the publisher has asked for no confirmation",
		Fits: func(o op.Operation) bool { return !hasResponse(o) }, Before: op.Lose,
	}
	Failure = &Kind{
		Name: "failure", When: "%[1]s fails once", Remark: "FAILS",
		Fits: canFail, Before: op.Fail,
	}
	Outage = &Kind{
		Name: "outage", When: "%[2]s refuses each step from %[1]s on", Remark: "FAILS",
		Fits: func(o op.Operation) bool { return holdsWork(o) && canFail(o) }, Before: op.Fail, Then: KeepFailing,
	}
	Deadlock = &Kind{
		Name: "deadlock", When: "%[1]s is the victim of a deadlock", Remark: "meets a DEADLOCK, which rolls back its transaction",
		Fits: func(o op.Operation) bool { return o.MayLoseTx }, Before: op.Deadlock,
	}
	AmbiguousFailure = &Kind{
		Name: "late answer", When: "%[1]s takes effect, but its caller gets an error", Remark: "TAKES EFFECT, but its answer is lost",
		Fits: takesEffect, After: op.Fail, MayStall: true,
	}
	RateLimit = &Kind{
		Name: "rate limit", When: "%[1]s gets the status 429 once", Remark: "gets the status 429, TOO MANY REQUESTS",
		Fits: func(o op.Operation) bool { return o.Kind == op.HTTPRead || o.Kind == op.HTTPWrite }, Before: op.Throttle,
	}
	LostResponse = &Kind{
		Name: "lost answer", When: "the %[1]s is lost", Remark: "is LOST, and the connection is cut",
		Fits: op.Is(op.HTTPResponse), Before: op.Fail,
	}
	BrokerRestart = &Kind{
		Name: "broker restart", When: "%[2]s restarts just after %[1]s", Remark: "is confirmed, but LOST before the broker has stored it",
		Fits: func(o op.Operation) bool { return o.Risk == op.Transient }, Before: op.Lose,
	}
	NoQueue = &Kind{
		Name: "no queue", When: "the consumer's queue is not bound yet at %[1]s", Remark: "NO QUEUE takes this",
		Fits: func(o op.Operation) bool { return o.IsUnrouted && hasResponse(o) }, Before: op.Misroute,
	}
)

// These only change the timing. The plays with two processes or two messages choose their steps.
var (
	Pause       = &Kind{Remark: "PAUSED before this", Then: Yield}
	ExpiredLock = &Kind{Remark: "PAUSED before this, and its lock is DELETED by a third replica, which had stalled until its own had expired", Then: Yield}
	Hold        = &Kind{Before: op.Hold} // the other process has its turn between a write and its commit
	Delay       = &Kind{Remark: "HANGS", Then: Hang}
	Slow        = &Kind{Remark: "is SLOW", Then: Hang}
)

// These have plays of their own. A shutdown comes during a step, and the others between steps.
var (
	Shutdown         = &Kind{Name: "shutdown", Remark: "HANGS for a while, and the process gets SIGTERM", Then: Terminate}
	CutConnection    = &Kind{Name: "cut connection", Remark: "the connections are CUT", MayStall: true}
	Rebalance        = &Kind{Name: "rebalance", Remark: "REBALANCE", MayStall: true}
	FirstStart       = &Kind{Name: "first start", Remark: "is SLOW, and the port is open"}
	MalformedMessage = &Kind{Name: "unreadable message", MayStall: true}
)

// takesEffect is true for a step that cannot be rolled back, and that has an answer. HTTP has a step for that.
func takesEffect(o op.Operation) bool {
	return o.Kind == op.Commit || o.Kind == op.Wrapped || o.Kind == op.Publish && hasResponse(o) || o.Autocommits && o.Kind != op.Poll
}

// holdsWork is false for a poll, before which a relay has nothing in its hands.
func holdsWork(o op.Operation) bool { return o.Kind != op.Poll }

// hasResponse is false for a step that can only be lost.
func hasResponse(o op.Operation) bool { return o.Risk != op.Unconfirmed }

// canFail is also false for an answer, which comes after the effect.
func canFail(o op.Operation) bool { return hasResponse(o) && o.Kind != op.HTTPResponse }

// A Kind is one thing that can go wrong.
type Kind struct {
	// Name is a part of the names of subtests and acceptances. Users store it, so it never changes.
	Name string
	// When is the format of a clause, given the name of the step and that of its server. Remark marks the step in the story.
	When, Remark string
	Fits         func(op.Operation) bool
	// Before is the verdict on the step, and After that on its answer.
	Before, After op.Verdict
	Then          FollowUp
	// MayStall is set if a program that then makes no progress has shown a harm, and not just left a doubt.
	MayStall bool
}

// A FollowUp is what else happens at the step of a fault.
type FollowUp int

const (
	Continue    FollowUp = iota
	KeepFailing          // so do the later steps of the same work on the same server
	Kill                 // the step hangs for a while, and then the process ends
	Hang                 // the step hangs until the next message has come
	Terminate            // the process is told to stop, and the step hangs for a while
	Yield                // another process has its turn first
)

// IsRace reports whether k interleaves two processes.
func (k *Kind) IsRace() bool { return k == Pause || k == ExpiredLock || k == Hold }

// GivesError reports whether the code under test gets an error that it could ignore.
func (k *Kind) GivesError() bool {
	return k != nil && (k.Before == op.Fail || k.Before == op.Throttle || k.Before == op.Down || k.Before == op.Deadlock || k.After == op.Fail)
}
