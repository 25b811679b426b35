package guard

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A Strength says how much the code shows about a guard.
type Strength uint8

// The strengths, weakest first.
const (
	// Incidental means that a test can skip the write, but nothing shows that the first
	// delivery changes its outcome. A test for a frozen account is an example.
	Incidental Strength = iota + 1
	// Racy means that a test skips a later duplicate, but takes no lock and makes no
	// claim, so two deliveries at once both pass.
	Racy
	// Suspected means that a name, a write or a lock suggests a guard that may be sound.
	Suspected
	// Unlocked means that a claim stops a duplicate, but a crash may come between the
	// claim and the write.
	Unlocked
	// Proven means that the guard is atomic with the write, or declared to be.
	Proven
)

func (s Strength) String() string {
	return [...]string{"none", "incidental", "racy", "suspected", "unlocked", "proven"}[s]
}

// Evidence is one duplicate guard that a search found. The zero value is none.
//
// The reason says what the guard is, where it is and which case recognized it. Its code
// may be safe although the guard is not Proven; a rule decides whether that is enough.
type Evidence struct {
	verdict.Reason
	Strength Strength
	// Test is the call whose result an Incidental, Racy or Unlocked guard tests, and Guarded the
	// call of the same function that leads to the write.
	Test, Guarded ir.Call
	// InCallee reports whether the decision is made inside Test, whose caller only checks the error.
	InCallee bool
	// LacksRecord reports whether a Racy test reads a column of which the handler may only write a namesake.
	LacksRecord bool
	// CommitsFirst reports whether an Unlocked claim is known to be durable before the write runs.
	CommitsFirst bool
	// by is how a claim tells of a duplicate, and inHelper is the claim if a callee makes it.
	by       signal
	inHelper *lostClaim
	// clearsTable reports whether the claim is a delete from the table of the write.
	clearsTable bool
}

// LacksAtomicity reports whether e stops a later duplicate, but is not known to be atomic with the
// write. missinginbox leaves such a write to checkthenact.
func (e Evidence) LacksAtomicity() bool { return e.Strength < Proven && e.IsSafe() }

// below returns the calls in helpers that lead to the claim.
func (e Evidence) below() []ir.Call {
	if e.inHelper == nil {
		return nil
	}
	return e.inHelper.path
}

// signalling returns e with the given signal.
func (e Evidence) signalling(by signal) Evidence {
	e.by = by
	return e
}

// graded returns evidence of the given strength, or none if why is no reason.
func graded(why verdict.Reason, s Strength) Evidence {
	if !why.IsValid() {
		return Evidence{}
	}
	return Evidence{Reason: why, Strength: s}
}

func suspected(why verdict.Reason) Evidence { return graded(why, Suspected) }

func proven(why verdict.Reason) Evidence { return graded(why, Proven) }

// offer applies the cases to subject in order and yields what they find, with the name
// of the case. It reports whether the consumer wants more.
func offer[T any](yield func(Evidence) bool, subject T, cases ...func(T) Evidence) bool {
	for _, c := range cases {
		found := c(subject)
		if !found.IsValid() {
			continue
		}
		if found.Case == "" {
			found.Case = verdict.CaseName(c)
		}
		if !yield(found) {
			return false
		}
	}
	return true
}

// firstAtLeast returns the first evidence of the cases that is strong enough, or none.
func firstAtLeast[T any](least Strength, subject T, cases ...func(T) Evidence) (first Evidence) {
	offer(func(found Evidence) bool {
		if found.Strength >= least {
			first = found
		}
		return !first.IsValid()
	}, subject, cases...)
	return first
}
