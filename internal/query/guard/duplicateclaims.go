package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the duplicate guards that are another call in a function on the way to the write:
// one that makes a claim, or fails for a duplicate. The search in duplicates.go applies them.
//
// claims.go grades a claim by itself. Here it is graded again for one write, which it protects only if
// each path to the write makes the claim, heeds its answer, and commits the two together.

// An otherCall is a call n before or after a guardedCall, on the same path.
type otherCall struct {
	*guardedCall
	n *ir.Node
	// first is the first claim in or below n.
	first Evidence
}

// ignoredClaim recognizes an earlier insert of nothing but keys whose row count is dropped:
//
//	tx.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
//
// It stops nothing, but it is meant to, and checkthenact reports the mistake there.
func (c *otherCall) ignoredClaim() Evidence {
	if len(c.n.Effects) != 1 || !c.graph.Before(c.n, c.Node) || !c.fd.checks.IsIgnoredClaim(c.Func, c.n, &c.n.Effects[0]) {
		return Evidence{}
	}
	return suspected(verdict.PossibleGuard.With(c.n.Effects[0].Table).At(c.n.Pos.Start()))
}

// firstClaim recognizes the first claim in or below the call; claims.go has the cases.
func (c *otherCall) firstClaim() Evidence { return c.regrade(c.first) }

// provenClaim recognizes a sound claim behind a weaker one, such as the insert within a
// function that is named markProcessed.
func (c *otherCall) provenClaim() Evidence {
	return c.regrade(c.fd.proofBehind(c.first, ir.Call{Func: c.Func, Node: c.n}, c.table))
}

// regrade returns what a claim by the call is worth to the write. Each step can only weaken it.
func (c *otherCall) regrade(claim Evidence) Evidence {
	if !claim.IsValid() || !c.mayProtectWrite(claim) {
		return Evidence{}
	}
	if claim.clearsTable {
		switch c.clearingStrength() {
		case Proven:
		case Suspected:
			claim.Code, claim.Strength = verdict.PossibleGuard, Suspected
		default:
			return Evidence{}
		}
	}
	claim = c.gradeByReaction(claim)
	if claim.Strength < Unlocked { // no transaction makes a doubtful claim certain
		return claim
	}
	return c.gradeByAtomicity(claim)
}

// mayProtectWrite reports whether claim is worth grading, given its strength and where it is made.
func (c *otherCall) mayProtectWrite(claim Evidence) bool {
	switch {
	case claim.Strength <= c.floor: // it can only get weaker
		return false
	case !runsBefore(c.n, c.Call) && (c.autocommit || !c.maySpan(c.n)): // a later claim only helps by a rollback
		return false
	case isUnknownKey(claim) && c.bypasses(c.n): // an optional insert is business data
		return false
	}
	return true
}

// gradeByReaction weakens claim unless every duplicate makes it, and stops when it is refused.
func (c *otherCall) gradeByReaction(claim Evidence) Evidence {
	r := c.fd.checks.lostClaim(c.Func, c.n, claim.by, claim.below()...).reactionTo(onward(c.Call, c.chain)...)
	if claim.by.hasAny(byAbort) && !c.autocommit { // the write may fail with the aborted transaction
		r = max(r, mayStop)
	}
	switch {
	case r == proceeds: // a duplicate goes on to the write, whatever the claim says
		return Evidence{}
	case runsBefore(c.n, c.Call) && c.fd.isAvoidable(c.upper, c.graph.BlockOf(c.n), selectsKind): // some kinds of message skip the claim
		return c.tested(c.n, Incidental, atCall(verdict.PossibleGuard, c.n))
	case !runsBefore(c.n, c.Call) && c.isOptional(endingIn(c.upper, c.n).Path): // some messages commit the write without it
		claim.Code = verdict.PossibleGuard
		return graded(claim.Reason, min(claim.Strength, Suspected))
	case r == mayStop && claim.IsSafe(): // the claim is sound, but is not known to be heeded
		claim.Code = verdict.PossibleGuard
		return suspected(claim.Reason)
	}
	return claim
}

// gradeByAtomicity weakens claim unless it commits together with the write, and then stays in force.
func (c *otherCall) gradeByAtomicity(claim Evidence) Evidence {
	p, isIntact := c.intactClaim(c.n)
	if claim.Code == verdict.DeclaredGuard && (!isIntact || p.Sharing != paths.Apart) { // its transaction may be out of sight
		return claim
	}
	isAtomic := claim.Strength == Proven && !c.bypasses(c.n) && c.commitsWith(c.n)
	if isAtomic && isIntact {
		if doubt := c.doubtAboutClaim(p.Claim, claim.Reason); doubt.IsValid() {
			return suspected(doubt)
		}
	}
	found := c.claimedBy(c.n, isAtomic, claim.Reason)
	// A guard that needs no test, such as a delete of the write's own rows, may leave nothing behind
	// that would turn away the retry of a failed write.
	if claim.by.hasAny(byItself) {
		found.CommitsFirst = false
	}
	return found
}

// doubtAboutClaim returns why claim may let a duplicate pass although it is atomic with the write, or
// no reason. why is the evidence for the claim, and supplies the position and detail.
func (c *otherCall) doubtAboutClaim(claim *Claim, why verdict.Reason) verdict.Reason {
	needsUniqueKey := IsClaimingInsert(claim.Effect) || upsertSignal(claim.Effect) != noSignal
	switch {
	case needsUniqueKey && claim.key() == store.KeyUnlisted: // the schema does not show the key
		why.Code = verdict.SchemaUnresolved
	case c.fd.HasUntracedKey(claim): // the key may differ between deliveries
		why.Code = verdict.ValueUnresolved
	case c.fd.isTakenBack(claim), c.fd.leavesIndex(claim.Chain, claim.Effect) != ir.No: // the row may no longer conflict
		why.Code = verdict.PossibleGuard
	default: // the transaction may have been aborted
		return HiddenAbort(c.fd.prog, claim.Chain.Path, claim.Effect)
	}
	return why
}

// commitsWith reports whether the claim that n makes is known to be in the transaction of the write.
func (c *guardedCall) commitsWith(n *ir.Node) bool {
	if p, ok := c.intactClaim(n); ok && startsChain(c.upper.Path, c.chain) {
		return p.Sharing == paths.Together
	}
	return c.atomic() && c.maySpan(n) && c.fd.inTransaction(endingIn(c.upper, n))
}

// maySpan reports whether a transaction may stay open between n and the call. Otherwise each has its own.
func (c *guardedCall) maySpan(n *ir.Node) bool {
	if c.graph.Before(n, c.Node) {
		n = c.Node
	}
	return paths.TransactionsOf(c.fd.prog).MayBeOpen(endingIn(c.upper, n).Path)
}

// bypasses reports whether some path reaches the call without an earlier guard.
func (c *guardedCall) bypasses(guard *ir.Node) bool {
	return c.graph.Before(guard, c.Node) && !c.graph.Dominates(c.graph.BlockOf(guard), c.block) && !c.claimsIfIDIsSet(guard)
}

// claimsIfIDIsSet reports whether n records the message in an inbox, and only a message without an ID skips it:
//
//	if e.ID != "" { first, err := inbox.Once(ctx, tx, consumer, e.ID) ... }
//
// No guard can tell whether such a message is a duplicate, and the generated inbox.Do lets it through too.
func (c *guardedCall) claimsIfIDIsSet(n *ir.Node) bool {
	alsoDecidesCall := func(d cfg.Decision) bool { return c.graph.RequiredSide(d.Index, c.block) >= 0 }
	own := slices.DeleteFunc(c.graph.Decisions(n), alsoDecidesCall)
	if len(own) != 1 || !c.graph.Dominates(own[0].Index, c.block) || !requiresNonEmpty(own[0]) {
		return false
	}
	id := operand{c.upper.Path, own[0].If.From}
	isID := func(column rowColumn) bool { return c.fd.carries(column.operand, id) }
	recordsID := func(claim *Claim) bool {
		switch {
		case !claim.IsInbox:
			return false
		case slices.ContainsFunc(step(claim.Chain.Path).row(), isID):
			return true
		}
		// An ID that is put together from several parts of the message has no name to compare.
		return !c.fd.hasNamedInputs(id) && callsInboxOnce(n)
	}
	return slices.ContainsFunc(c.fd.claimIndex().byCall[n], recordsID) && c.fd.sourcesOf(id).Has(ir.FromMessage)
}

// requiresNonEmpty reports whether d takes the side on which a traced value is set, as in id != "".
func requiresNonEmpty(d cfg.Decision) bool {
	test := d.If
	if test == nil || test.From == nil {
		return false
	}
	if !test.Is(ir.TestsPresence, ir.TestsState) || len(test.Consts) > 0 {
		return false
	}
	// A named string type that is compared with "" appears as a test of state without constants.
	if test.Kind == ir.TestsState && test.Op != "==" && test.Op != "!=" {
		return false
	}
	isSetOnTrue := test.Kind == ir.TestsPresence && test.OnTrue || test.Op == "!="
	takesTrueSide := d.Side == 0
	return isSetOnTrue == takesTrueSide
}

// callsInboxOnce reports whether n calls Once of the generated package inbox, which may be in any module.
func callsInboxOnce(n *ir.Node) bool { return strings.HasSuffix(n.Static, "/inbox.Once") }

// claimedBy returns evidence for a claim that the call n makes.
func (c *guardedCall) claimedBy(n *ir.Node, isAtomic bool, why verdict.Reason) Evidence {
	if isAtomic {
		return proven(why)
	}
	found := c.tested(n, Unlocked, why)
	found.CommitsFirst = c.autocommit
	return found
}

// isUnknownKey reports whether claim is an insert that may or may not have a unique key.
func isUnknownKey(claim Evidence) bool {
	return claim.Code == verdict.SchemaUnresolved || claim.Code == verdict.ValueUnresolved
}

// rejectingCall recognizes an earlier call that fails depending on state which the
// handler changes:
//
//	if err := order.Pay(); err != nil { return err } // fails if it is paid
//
// It is never proven, because the failure may have nothing to do with a duplicate.
func (c *otherCall) rejectingCall() Evidence {
	if c.floor >= Suspected {
		return Evidence{}
	}
	if c.changes != nil && !c.changes.readsOwnWrites {
		return Evidence{}
	}
	if !c.graph.Before(c.n, c.Node) || !c.fd.mayReject(c.Func, c.n, c.changes) {
		return Evidence{}
	}
	if c.fd.reactionTo(c.n, byAnyResult, c.Call) == proceeds {
		return Evidence{}
	}
	why := atCall(verdict.PossibleGuard, c.n)
	rejects := func(t *footprint) bool { return c.fd.rejectsDuplicate(c.Func, c.n, t) }
	changesWhatItTests := func(g *ir.Func) bool { return rejects(c.fd.footprintOf(g)) }
	switch {
	case !rejects(c.changes): // such as a failure for a missing row
		return c.tested(c.n, Incidental, why)
	case c.fd.isAvoidable(c.upper, c.graph.BlockOf(c.n), selectsKind): // some kinds of message skip the call
		return c.tested(c.n, Incidental, why)
	case c.isLockedAt(c.n): // the lock suggests that the test is meant for duplicates
		return suspected(why)
	case !c.fd.changesAfter(c.upper.Path, c.graph.BlockOf(c.n), rejects): // only another event changes the state
		return c.tested(c.n, Incidental, why)
	case slices.ContainsFunc(c.fd.Callees(c.Func, c.n), changesWhatItTests): // it may restore the state
		return c.tested(c.n, Incidental, why)
	}
	return c.tested(c.n, Racy, why)
}

// claimInEarlierLoop recognizes a claim in a loop from which a duplicate does not get to the call:
//
//	for _, part := range e.Parts { if !claim(part.ID) { return nil } }
//
// It is only suspected, because the loop may not run at all.
func (c *guardedCall) claimInEarlierLoop() Evidence {
	for n := range c.Func.Calls() {
		switch {
		case !n.InLoop:
			continue
		case c.graph.OnSamePath(n, c.Node): // the cases of otherCall judge it
			continue
		case !c.graph.Precedes(n, c.Node):
			continue
		}
		switch claim := c.fd.claimOfCall(claimQuery{f: c.Func, table: c.table, least: Unlocked}, n); {
		case !claim.IsValid():
		case claim.clearsTable: // see clearsInLoop
		case c.isBrokenClaim(n):
		case c.fd.createsMissingRow(c.graph, n, c.Node): // a redelivery finds the row and goes on
		case c.fd.isReleasedLock(c.Func, n): // a redelivery gets the lock too
		case c.fd.reactionTo(n, claim.by, c.Call, claim.below()...) == stops,
			MayFilterFor(ir.Call{Func: c.Func, Node: n}, c.Node):
			return suspected(atCall(verdict.PossibleGuard, n))
		}
	}
	return Evidence{}
}
