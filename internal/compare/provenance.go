package compare

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file decides whether a finding of the work tree is the fault of the change.

// A provenance says where a finding of the work tree comes from.
type provenance uint8

const (
	// The change adds these.

	newCode        provenance = iota // nothing shows that the base had the fault
	newCaller                        // the base has the finding, but a further call leads to it
	lostProtection                   // it would be withheld, but the protection in the base shows what the team intends

	// These are not reported.

	acceptedCaller // it is like newCaller, but a comment accepts the call
	inBase         // the base has the finding
	inMergedBranch // the branch that is being merged answers for it
	leftByServices // it is in shared code whose last service has stopped using it
	behindLimit    // a limit cut its unchanged code at the base; the account names it
	unseenInBase   // its unchanged code could not be analyzed at the base

	// These are notes, because the base probably had the same fault without a finding.

	behindTimeout
	sameCalls // only lines between the write and the publish have changed
	sameUncheckedWrite
	sameFailure
	sameWrite
)

// noteOn holds the clause that explains each kind of note.
var noteOn = map[provenance]string{
	behindTimeout:      "the base may have it too, but was not analyzed in time",
	sameCalls:          "the base had both calls, but could not be analyzed",
	sameUncheckedWrite: "the base had the same write without this check",
	sameFailure:        "the base acknowledged the same failure",
	sameWrite:          "the base had the same write",
}

// provenanceOf returns the provenance of finding i of the work tree. The flags say whether new calls lead to it,
// without and with a comment that accepts them. isMerged is the result of mergedFindings.
func (c *Comparison) provenanceOf(i int, hasOpenCall, hasAcceptedCall bool, isMerged func(i int) bool) provenance {
	f, pairs := &c.Now.Findings[i], c.Pairs
	isOld := pairs.Origin(i) >= 0
	isSame := func(old finding.Finding) bool { return old.Fingerprint == f.Fingerprint }
	switch {
	case isOld && hasOpenCall:
		return newCaller
	case isOld && hasAcceptedCall:
		return acceptedCaller
	case isOld:
		return inBase
	case isMerged(i):
		return inMergedBranch
	case slices.ContainsFunc(c.Base.Superseded, isSame) && f.ServiceCalls == nil:
		return leftByServices
	case c.MayPredate(i):
		return behindLimit
	}
	switch isBaseBlind := c.BaseMayLack(f.Pos.Filename); {
	case isBaseBlind && !Touches(c.Edited, f):
		return unseenInBase
	case isBaseBlind && c.TimedOut:
		return behindTimeout
	case isBaseBlind && f.Category == category.DualWrite && !hasNewStep(c.Edited, f) && !pairs.WasSafe(i):
		return sameCalls
	case c.Base.Adds(f.Pos) && pairs.AddsCheck(i):
		return sameUncheckedWrite
	case f.Category == category.OnFailure && c.Flows.LostAlready(f.Pos):
		return sameFailure
	case pairs.IsRevealed(i):
		return sameWrite
	case finding.IsWithheld(*f) && pairs.WasProtected(i):
		return lostProtection
	}
	return newCode
}
