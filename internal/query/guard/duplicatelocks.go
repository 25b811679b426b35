package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file decides whether a duplicate guard reads under a lock, so that a concurrent delivery waits
// and then sees what the first one has committed. The lock must come no later than the read, and have a
// row to hold.

// readsUnderLock reports whether a lock is taken before the last store access that branch tests.
func (c *guardedCall) readsUnderLock(branch *ir.Predicate) bool {
	var read *ir.Node
	for _, test := range branch.Calls {
		if n := c.Func.Nodes[test.Node]; len(c.fd.checks.callAccesses(c.Func, n)) > 0 && (read == nil || n.ID > read.ID) {
			read = n
		}
	}
	isOwn := func(r ir.LineageRef) bool { return r.Kind != ir.RefFree && r.Kind != ir.RefParam }
	isReadByCaller := len(branch.Calls) == 0 && branch.From != nil && !slices.ContainsFunc(branch.From.Refs, isOwn)
	if isReadByCaller {
		return c.locked() && c.fd.isLockedAbove(c.upper, len(c.upper.Path)-1)
	}
	if read == nil {
		block := c.graph.BlockOfBranch(branch)
		return c.hasLock(func(lock *ir.Node) bool { return c.graph.Dominates(c.graph.BlockOf(lock), block) })
	}
	return c.isLockedAt(read)
}

// isLockedAt reports whether the write runs in a transaction, and a lock is taken by the
// call read or before it. A later lock does not refresh what a test has read.
func (c *guardedCall) isLockedAt(read *ir.Node) bool {
	return c.hasLock(func(lock *ir.Node) bool { return lock == read || c.graph.AlwaysPrecedes(lock, read) })
}

// hasLock reports whether the write runs in a transaction, and a lock is taken by a caller
// or by a call of this function that satisfies isInTime.
func (c *guardedCall) hasLock(isInTime func(lock *ir.Node) bool) bool {
	if !c.locked() {
		return false
	}
	locksInTime := func(n *ir.Node) bool {
		if n.Kind != ir.NodeCall || n == c.Node {
			return false
		}
		return isInTime(n) && c.fd.keepsLock(c.upper, n) && !c.locksMissingRow(n)
	}
	return c.fd.isLockedAbove(c.upper, len(c.upper.Path)-1) || c.Func.Any(locksInTime)
}

// locksMissingRow reports whether n only looks the message up in an inbox whose row this function
// inserts later. FOR UPDATE then finds no row to lock for a new message. An insert by another
// function on the chain is assumed to come first, so that the lock counts.
func (c *guardedCall) locksMissingRow(n *ir.Node) bool {
	accesses := c.fd.checks.callAccesses(c.Func, n)
	if len(accesses) != 1 || !isLookup(*accesses[0]) || !c.hasWrite() {
		return false
	}
	isInbox := func(claim *Claim) bool { return claim.IsInbox && accesses[0].seemsToHaveTableOf(claim.Effect) }
	if !slices.ContainsFunc(c.fd.Claims(), isInbox) {
		return false
	}
	for p := range c.fd.Protections(c.chain) {
		if insertsFirst := p.At.Func != c.Func || c.graph.Before(p.At.Node, n); isInbox(p.Claim) && !insertsFirst {
			return true
		}
	}
	return false
}
