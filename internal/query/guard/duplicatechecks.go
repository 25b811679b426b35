package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file holds the duplicate guards that ask whether a record of the message exists, whatever its
// contents. The search in duplicates.go applies them.

// checkForOwnRow recognizes a lookup of a row that the handler writes:
//
//	if err := findReceipt(id); err == nil { return nil }
//
// See isAtomicCheck for when it is sound.
func (c *guardedCall) checkForOwnRow() Evidence {
	check := c.checkBefore(func(check *Check) bool {
		records := func(t *footprint) bool {
			return slices.ContainsFunc(check.Lookups, t.writes) || slices.ContainsFunc(check.Claims, t.writes)
		}
		if c.testsValue(check) || len(check.Lookups) == 0 || !records(c.changes) {
			return false
		}
		// A record that only other kinds of message get does not count.
		return len(check.Claims) > 0 || c.fd.changesAfter(c.upper.Path, check.Block, records)
	})
	if check == nil {
		return Evidence{}
	}
	why := atCall(verdict.StoredStateCheck, check.Node)
	if len(check.Claims) == 0 && !c.isLockedAt(check.Node) {
		return c.tested(check.Node, Racy, why)
	}
	if len(check.Claims) == 0 && !c.seesRecord(c.Func.Blocks[check.Block].If, check.reads()) {
		return suspected(atCall(verdict.PossibleGuard, check.Node))
	}
	return c.claimedBy(check.Node, c.isAtomicCheck(check), why)
}

// testsValue reports whether check tests a value and not just whether a row exists.
// Such a check is left to branchOnOwnChange.
func (c *guardedCall) testsValue(check *Check) bool {
	if check.Form != ir.TestsBool {
		return check.Form == ir.TestsState
	}
	// A bool that comes from no claim and no column only says whether a query has found a row, as err == nil does.
	test := c.Func.Blocks[check.Block].If
	return len(check.Claims) > 0 || len(c.upper.Reads(test.From)) > 0
}

// checkBefore returns a check that satisfies match and stops every duplicate before the call, or nil.
func (c *guardedCall) checkBefore(match func(*Check) bool) *Check {
	return c.fd.CheckBefore(c.Call, func(check *Check) bool {
		return match(check) && !c.fd.isAvoidable(c.upper, check.Block, selectsKind) && !c.fd.isReleasedLock(c.Func, check.Node)
	})
}

// isAtomicCheck reports whether only one delivery can pass check and commit the write.
func (c *guardedCall) isAtomicCheck(check *Check) bool {
	switch {
	case c.bypasses(check.Node): // some path reaches the write unchecked
		return false
	case len(check.Claims) > 0 && !c.commitsWith(check.Node): // the claim may outlast a failed write
		return false
	case c.isLockedAt(check.Node): // the other delivery waits
		return true
	}
	// Without a lock, only a claim can stop the other delivery.
	_, isIntact := c.intactClaim(check.Node)
	return isIntact
}

// checkInHelper recognizes a branch on a helper that looks the message up in an inbox and also does
// other work, so that its answer is not traced to the lookup:
//
//	if proceed, err := admit(msg); !proceed { return err }
//
// It is only suspected, because the record is not known to be atomic with the write.
func (c *guardedCall) checkInHelper() Evidence {
	isRecorded := func(x Access) bool {
		return c.fd.changesOnPath(c.chain.Path, func(t *footprint) bool { return t.writes(x) })
	}
	for _, d := range c.graph.Decisions(c.Node) {
		for _, t := range d.CallTests() {
			n := c.Func.Nodes[t.Node]
			if d.If.TestsError() || !c.fd.checks.inboxLookups(c.Func, n).has(isRecorded) {
				continue
			}
			if !c.upper.Sources(d.If.From).Has(ir.FromStored) {
				return suspected(atCall(verdict.PossibleGuard, n))
			}
		}
	}
	return Evidence{}
}

// OnlyFollowsRefusedClaim reports whether only a delivery that has lost a claim makes the call at, and
// its function has written nothing else by then.
func (fd *Finder) OnlyFollowsRefusedClaim(at ir.Call) bool {
	graph := cfg.GraphOf(at.Func)
	return slices.ContainsFunc(fd.checks.In(at.Func), func(g Check) bool {
		writesBefore := func(n *ir.Node) bool {
			return n != g.Node && graph.Before(n, at.Node) && summary.CallReaches(fd.prog.Summary, n, ir.Writes)
		}
		isRefused := len(g.Claims) > 0 && graph.RequiredSide(g.Block, graph.BlockOf(at.Node)) == g.Skip
		return isRefused && len(fd.Changes(ir.Call{Func: at.Func, Node: g.Node})) == len(g.Claims) && !at.Func.Any(writesBefore)
	})
}
