// Package fault lists what can go wrong at a step, and follows the one fault of a run.
package fault

import "github.com/deliverylint/deliverylint/deliverytest/internal/step"

// Table lists the faults that each step gets if they fit it, in the order of their trials.
var Table = []*Kind{Crash, NoConfirmation, Failure, Outage, Deadlock, LateAnswer, RateLimit, LostAnswer, BrokerRestart, NoQueue}

// The rows of [Table].
var (
	Crash = &Kind{
		Name: "crash", When: "the process crashes before %[1]s", Remark: "the process CRASHES before this",
		Fits: holdsWork, Before: step.Cut, Then: Kill,
	}
	NoConfirmation = &Kind{
		Name: "no confirmation", When: "%[1]s does not reach %[2]s", Remark: "is LOST; the publisher has asked for no confirmation",
		Fits: func(s step.Step) bool { return !hasAnswer(s) }, Before: step.Lose,
	}
	Failure = &Kind{
		Name: "failure", When: "%[1]s fails once", Remark: "FAILS",
		Fits: canBeRefused, Before: step.Fail,
	}
	Outage = &Kind{
		Name: "outage", When: "%[2]s refuses each step from %[1]s on", Remark: "FAILS",
		Fits: func(s step.Step) bool { return holdsWork(s) && canBeRefused(s) }, Before: step.Fail, Then: KeepFailing,
	}
	Deadlock = &Kind{
		Name: "deadlock", When: "%[1]s is the victim of a deadlock", Remark: "meets a DEADLOCK, which rolls back its transaction",
		Fits: func(s step.Step) bool { return s.MayLoseTx }, Before: step.Deadlock,
	}
	LateAnswer = &Kind{
		Name: "late answer", When: "%[1]s takes effect, but its caller gets an error", Remark: "TAKES EFFECT, but its answer is lost",
		Fits: takesEffect, After: step.Fail, MayStall: true,
	}
	RateLimit = &Kind{
		Name: "rate limit", When: "%[1]s gets the status 429 once", Remark: "gets the status 429, TOO MANY REQUESTS",
		Fits: func(s step.Step) bool { return s.Kind == step.Fetch || s.Kind == step.Send }, Before: step.Throttle,
	}
	LostAnswer = &Kind{
		Name: "lost answer", When: "the %[1]s is lost", Remark: "is LOST, and the connection is cut",
		Fits: step.Is(step.Reply), Before: step.Fail,
	}
	BrokerRestart = &Kind{
		Name: "broker restart", When: "%[2]s restarts just after %[1]s", Remark: "is confirmed, but LOST before the broker has stored it",
		Fits: func(s step.Step) bool { return s.Risk == step.Transient }, Before: step.Lose,
	}
	NoQueue = &Kind{
		Name: "no queue", When: "the consumer's queue is not bound yet at %[1]s", Remark: "NO QUEUE takes this",
		Fits: func(s step.Step) bool { return s.IsUnrouted && hasAnswer(s) }, Before: step.Misroute,
	}
)

// These only change the timing. The plays with two processes or two messages choose their steps.
var (
	Pause = &Kind{Remark: "PAUSED before this", Then: Yield}
	Lapse = &Kind{Remark: "PAUSED before this, and its lock is DELETED by a third replica, which had stalled until its own had expired", Then: Yield}
	Hold  = &Kind{Before: step.Hold} // the other process has its turn between a write and its commit
	Delay = &Kind{Remark: "HANGS", Then: Hang}
	Slow  = &Kind{Remark: "is SLOW", Then: Hang}
)

// These have plays of their own. A shutdown comes during a step, and the others between steps.
var (
	Shutdown   = &Kind{Name: "shutdown", Remark: "HANGS for a while, and the process gets SIGTERM", Then: Terminate}
	Restart    = &Kind{Name: "cut connection", Remark: "the connections are CUT", MayStall: true}
	Rebalance  = &Kind{Name: "rebalance", Remark: "REBALANCE", MayStall: true}
	FirstStart = &Kind{Name: "first start", Remark: "is SLOW, and the port is open"}
	Unreadable = &Kind{Name: "unreadable message", MayStall: true}
)

// takesEffect is true for a step that cannot be rolled back, and that has an answer. HTTP has a step for that.
func takesEffect(s step.Step) bool {
	return s.Kind == step.Commit || s.Kind == step.Call || s.Kind == step.Publish && hasAnswer(s) || s.CommitsItself && s.Kind != step.Poll
}

// holdsWork is false for a poll, before which a relay has nothing in its hands.
func holdsWork(s step.Step) bool { return s.Kind != step.Poll }

// hasAnswer is false for a step that can only be lost.
func hasAnswer(s step.Step) bool { return s.Risk != step.Unconfirmed }

// canBeRefused is also false for an answer, which comes after the effect.
func canBeRefused(s step.Step) bool { return hasAnswer(s) && s.Kind != step.Reply }

// A Kind is one thing that can go wrong.
type Kind struct {
	// Name is a part of the names of subtests and acceptances. Users store it, so it never changes.
	Name string
	// When is the format of a clause, given the name of the step and that of its server. Remark marks the step in the story.
	When, Remark string
	Fits         func(step.Step) bool
	// Before is the verdict on the step, and After that on its answer.
	Before, After step.Verdict
	Then          Sequel
	// MayStall is set if a program that then makes no progress has shown a harm, and not just left a doubt.
	MayStall bool
}

// A Sequel is what else happens at the step of a fault.
type Sequel int

const (
	GoOn        Sequel = iota
	KeepFailing        // so do the later steps of the same work on the same server
	Kill               // the step hangs for a while, and then the process ends
	Hang               // the step hangs until the next message has come
	Terminate          // the process is told to stop, and the step hangs for a while
	Yield              // another process has its turn first
)

// IsRace reports whether k interleaves two processes.
func (k *Kind) IsRace() bool { return k == Pause || k == Lapse || k == Hold }

// GivesError reports whether the code under test gets an error that it could ignore.
func (k *Kind) GivesError() bool {
	return k != nil && (k.Before == step.Fail || k.Before == step.Throttle || k.Before == step.Down || k.Before == step.Deadlock || k.After == step.Fail)
}
