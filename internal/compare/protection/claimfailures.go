package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the claims whose failure has come to count as a first delivery:
//
//	first, err := rdb.SetNX(ctx, id, 1, ttl).Result()
//	if errors.Is(err, context.DeadlineExceeded) { return true, nil }

// claimErrors are the failures of a claim that are tried. Neither tells whether the work is done.
var claimErrors = [...]outcome.ErrorKind{outcome.UnnamedError, outcome.Timeout}

// setUnclaimedWork sets [Outcomes.UnclaimedWork], once the sequels of o are set.
func (b *builder) setUnclaimedWork(o *occurrence) {
	if !o.stopsDuplicate() || o.effect == nil && !o.Handled { // outside a handler, a key may be a lock or a rate limit
		return
	}
	// A later attempt, or a claim in another store, decides anew.
	claimsAgain := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) {
		isClaim := func(other *occurrence) bool { return last(other.path) == e.Call && (other == o || other.isClaim()) }
		return 0, slices.ContainsFunc(b.steps, isClaim)
	}
	type question struct {
		level int
		kind  outcome.ErrorKind
	}
	results := map[question]*outcome.Result{}
	for _, next := range b.steps {
		level, forks := ir.CommonPrefix(o.path, next.path)
		if !forks || next.Role == inbox || next.Auxiliary || !next.addsUp() || !o.skips(&next.Step) || b.fateOfDuplicate(o, next) != skipped {
			continue
		}
		for i, kind := range claimErrors {
			q, after := question{level, kind}, b.fateOf(o, outcome.Fails, next)
			if after != skipped {
				if results[q] == nil {
					results[q] = b.Outcomes.Ask(outcome.Question{Path: o.path[level:], Outcome: outcome.Fails, Error: kind, Watch: claimsAgain})
				}
				after = fates[results[q].Runs(next.path[level:])]
			}
			o.UnclaimedWork[i] = max(o.UnclaimedWork[i], after)
		}
	}
}

// compareClaimFailures reports a claim whose failure skipped the work, and now lets it run.
func (c *comparison) compareClaimFailures(was, is *Step) {
	isReported := func(l Loss) bool {
		return !l.IsNote && l.Harm == harmRepeated && slices.Equal(l.Path, c.now.callsOf(is))
	}
	for i, kind := range claimErrors {
		if was.UnclaimedWork[i] != skipped || is.UnclaimedWork[i] < sometimes || c.gainsClaim() || slices.ContainsFunc(c.losses, isReported) {
			continue
		}
		failure := "a failure"
		if kind == outcome.Timeout {
			failure = "a timeout"
		}
		c.report(is, Loss{
			Rule:   rulename.CheckThenAct,
			Before: fmt.Sprintf("%s of %s skipped the work", failure, is), After: "the work runs", Harm: harmRepeated, Clue: "err",
			// It may be a shortcut in front of a unique key.
			IsNote: c.now.isShortcut(is) || is.Verb != verbInsert && c.remaining((*Step).detectsDuplicate) != nil,
		})
	}
}

// isShortcut reports whether claim is that of a key, and each step that it skips for a duplicate has a protection of its own.
func (f *Flow) isShortcut(claim *Step) bool {
	for i := range f.Steps {
		if s := &f.Steps[i]; claim.skips(s) && !s.rejectsRepeat() && !f.isBehindInbox(s) {
			return false
		}
	}
	return claim.Role == inbox && claim.Verb != verbInsert
}

// rejectsRepeat reports whether s is a write that the database refuses or skips for a duplicate.
func (s *Step) rejectsRepeat() bool {
	if s.Verb == verbInsert {
		return len(s.Keys) > 0 && (s.Conflict == sqltext.ConflictNothing || s.detectsDuplicate())
	}
	return slices.ContainsFunc(s.Conditions, func(k Condition) bool {
		advances := k.Op == "<" && slices.Contains(s.Advances, k.Column) && s.isStable(k.Column)
		leavesState := k.Op == "=" && k.Literal != "" && s.sets(k.Column) && !s.stores(k.Column, k.Literal)
		return !k.Partial && k.Bypass == sqltext.NoBypass && (advances || leavesState)
	})
}

// isBehindInbox reports whether another write of f rejects a duplicate, and so skips s.
func (f *Flow) isBehindInbox(s *Step) bool {
	return slices.ContainsFunc(f.Steps, func(other Step) bool { return other.rejectsRepeat() && other.skips(s) })
}
