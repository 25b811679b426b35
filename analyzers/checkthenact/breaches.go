package checkthenact

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file builds the reports for the claims that fail an obligation; see obligations.go.

// A breach is a way in which a claim fails to protect an effect, with the words that describe it.
type breach struct {
	category    string
	format      string // of the message; see message.go
	consequence string // what happens to the effect, as the last step of the finding
	remedy      string
}

const (
	heedClaimRemedy = "do the work only if this delivery is the first to claim the message"
	shareTxRemedy   = "run the claim and the write on the handle of one transaction"
	committedEarly  = "is committed before the claim, which may still be rolled back"
)

var (
	onlyDuplicateWorks = breach{
		category:    claimIgnored,
		format:      reversedTest,
		consequence: "runs only for a duplicate",
		remedy:      heedClaimRemedy,
	}
	duplicateAlsoWorks = breach{
		category:    claimIgnored,
		format:      ignoredOutcome,
		consequence: "does the work, even for a duplicate",
		remedy:      heedClaimRemedy,
	}
	failedWorkIsSkipped = breach{
		category:    markBefore,
		format:      recordsFailure,
		consequence: "fails, and is not tried again",
		remedy:      "record the message only if its work has succeeded",
	}
	claimAlwaysConflicts = breach{
		category:    markBefore,
		format:      alwaysConflicts,
		consequence: "never runs",
		remedy:      "claim the message by an update of its pending row, in the transaction of the work",
	}
	retryFindsClaim = breach{
		category:    markBefore,
		format:      commitsBeforeRetry,
		consequence: "is skipped by the retry",
		remedy:      "roll the claim back on each path that asks for the message again",
	}
	writeEscapes = breach{
		category:    markBefore,
		format:      besideClaim,
		consequence: committedEarly,
		remedy:      shareTxRemedy,
	}
	writeCommitsFirst = breach{
		category:    recordOutside,
		format:      recordsApart,
		consequence: committedEarly,
		remedy:      shareTxRemedy,
	}
	claimCommitsFirst = breach{
		category:    markBefore,
		format:      marksFirst,
		consequence: "does the work: after a failure or crash here, a redelivery finds the mark and skips the work",
		remedy:      shareTxRemedy,
	}
)

// A breachSite is the pair of calls, in one function, that the report of a breach cites.
type breachSite struct {
	test ir.Call // decides whether the message is new; the finding points here
	work ir.Call // is lost or repeated
	// toClaim and toWork lead from the handler to the statements of the claim and of the work.
	// They are the same if the breach involves only one such statement.
	toClaim, toWork *paths.Chain
}

// protectionSite returns the site for the claim of p and the effect that ends toWork.
func protectionSite(p guard.Protection, toWork *paths.Chain) breachSite {
	return breachSite{test: p.At, work: p.Work, toClaim: p.Chain, toWork: toWork}
}

// claimingCall returns the call that makes the claim in a callback of s.test, or else s.test.
func (s breachSite) claimingCall() ir.Call {
	if level := slices.Index(s.toClaim.Path, s.test); level >= 0 {
		if inner := s.toClaim.InnermostClosure(level); inner > level {
			return s.toClaim.Path[inner]
		}
	}
	return s.test
}

// at returns the report of b at the site s.
func (b breach) at(s breachSite) *report {
	work := s.work.Node
	f := check.NewFinding(s.test, Name, b.category, formatMessage(b.format, s.test, s.work),
		check.Step(s.test.Node, "decides whether the message is new"),
		check.Crash(work.Pos, check.CallName(work)+" "+b.consequence))
	if claim := s.claimingCall(); claim != s.test {
		f.Flow = slices.Insert(f.Flow, 1, check.Step(claim.Node, "claims the message"))
	}
	f.Remedy = b.remedy
	f.Check = &finding.DuplicateCheck{
		Effect:       work.Pos.Start(),
		StoredEffect: true,
		MarksFirst:   b.category == markBefore,
		Record:       finding.BrokenClaim,
	}
	return newReport(f, s.test, slices.Concat(s.toClaim.Path, s.toWork.Path))
}

// brokenKeyReport returns the report for a claim, made by the call at, whose key has the given defect.
func brokenKeyReport(claim *guard.Claim, at ir.Call, defect guard.Defect) *report {
	text := fmt.Sprintf("%s claims the message, but %s: a duplicate is not recognized",
		at.Node.Text, claim.Describe(defect))
	f := check.NewFinding(at, Name, claimIgnored, text)
	f.Flow = []finding.Step{check.Crash(at.Node.Pos, at.Node.Text+" succeeds for a duplicate too")}
	f.Remedy = "take the key of the claim from the message, and give it a unique index"
	if defect == guard.AlwaysSucceeds {
		f.Remedy = "claim the message with ON CONFLICT DO NOTHING"
	}
	return newReport(f, at, claim.Chain.Path)
}

// abortedCommitReport returns the report for a claim, made by the call at, whose conflict fails the commit.
func abortedCommitReport(claim *guard.Claim, at ir.Call) *report {
	text := at.Node.Text + " fails on a duplicate, but its transaction is then committed: " +
		"Postgres has aborted it, so every redelivery fails"
	f := check.NewFinding(at, Name, claimIgnored, text,
		check.Crash(at.Node.Pos, "a duplicate aborts the transaction here, so its commit fails"))
	f.Remedy = "insert with ON CONFLICT DO NOTHING and test the row count, or roll back after a duplicate"
	return newReport(f, at, claim.Chain.Path)
}
