package guard

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// A Strength says how much the code shows about a guard.
type Strength uint8

// The strengths, weakest first.
const (
	// Suspected means that a name or the shape of the code suggests a guard.
	Suspected Strength = iota + 1
	// Unlocked means that the code skips a duplicate, but a crash or a concurrent
	// delivery may come between the guard and the write.
	Unlocked
	// Proven means that the guard is atomic with the write, or declared to be.
	Proven
)

func (s Strength) String() string { return [...]string{"none", "suspected", "unlocked", "proven"}[s] }

// Evidence is one duplicate guard that a search found. The zero value is none.
//
// The reason says what the guard is, where it is and which case recognized it. Its code
// may be safe although the guard is only Unlocked; a rule decides whether that is enough.
type Evidence struct {
	verdict.Reason
	Strength Strength
}

// graded returns evidence of the given strength, or none if why is no reason.
func graded(why verdict.Reason, s Strength) Evidence {
	if !why.IsValid() {
		return Evidence{}
	}
	return Evidence{why, s}
}

func suspected(why verdict.Reason) Evidence { return graded(why, Suspected) }

func proven(why verdict.Reason) Evidence { return graded(why, Proven) }

// provenIf returns Proven evidence if atomic is true, and Unlocked evidence otherwise.
func provenIf(atomic bool, why verdict.Reason) Evidence {
	if atomic {
		return proven(why)
	}
	return graded(why, Unlocked)
}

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
