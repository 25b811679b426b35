package guard

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the duplicate guards that are a branch on a stored value:
//
//	if order.Status == "paid" { return nil }
//
// Such a branch stops a later duplicate if the handler changes the value, and a concurrent one only if
// the value is read under a lock (duplicatelocks.go). The search in duplicates.go applies the cases.

// branchOnOwnChange recognizes a branch on state that the handler is known to change:
//
//	if order.Status == "paid" { return nil }
//
// It is sound if a lock precedes it; without one, two deliveries can both pass.
func (c *guardedCall) branchOnOwnChange() Evidence {
	if c.floor >= Racy && !c.locked() { // without a lock, the result is at best Racy
		return Evidence{}
	}
	if found := c.lockedBranch(); found.IsValid() {
		return found
	}
	return c.racyBranch()
}

// detectsDuplicate reports whether branch tests what the first delivery changes, for every message.
func (c *guardedCall) detectsDuplicate(branch *ir.Predicate) bool {
	return c.fd.mayDetectRepeat(c.upper, c.graph, c.block, c.changes, branch) && c.testsOwnChange(branch) && c.stopsEvery(branch)
}

// lockedBranch returns evidence for a branch that detects a duplicate under a lock. It is proven
// unless a duplicate may pass it again or miss the record.
func (c *guardedCall) lockedBranch() Evidence {
	detectsUnderLock := func(b *ir.Predicate) bool { return c.readsUnderLock(b) && c.detectsDuplicate(b) }
	first := c.graph.SkippingBranch(c.block, detectsUnderLock)
	if first == nil {
		return Evidence{}
	}
	// The sound branch need not be the first. It too reads under a lock, since seesRecord requires one.
	isSound := func(b *ir.Predicate) bool {
		return c.detectsDuplicate(b) && !c.mayPassAgain(b) && c.seesRecord(b, c.upper.Reads(b.From))
	}
	if sound := c.graph.SkippingBranch(c.block, isSound); sound != nil {
		return proven(c.atBranch(verdict.StoredStateCheck, sound))
	}
	return suspected(c.atBranch(verdict.PossibleGuard, first))
}

// racyBranch returns evidence for a branch that detects a duplicate, but that two deliveries can pass
// at once. Of several, it prefers one under some lock, for which the first is only a shortcut, and then
// one that reads a table which the handler writes.
func (c *guardedCall) racyBranch() Evidence {
	first := c.graph.SkippingBranch(c.block, c.detectsDuplicate)
	if first == nil {
		return Evidence{}
	}
	repeatsUnderLock := func(b *ir.Predicate) bool {
		n := c.testedCall(b)
		if b == first || n == c.Node || !c.detectsDuplicate(b) {
			return false
		}
		return c.fd.keepsLock(c.upper, n) || c.fd.EnclosingLock(endingIn(c.upper, n)).IsValid()
	}
	hasRecord := func(b *ir.Predicate) bool {
		return c.detectsDuplicate(b) && slices.ContainsFunc(c.upper.Reads(b.From), c.changes.writesOwnTable)
	}
	branch := cmp.Or(c.graph.SkippingBranch(c.block, repeatsUnderLock), c.graph.SkippingBranch(c.block, hasRecord), first)
	found := c.tested(c.testedCall(branch), Racy, c.atBranch(verdict.StoredStateCheck, branch))
	found.LacksRecord = !hasRecord(branch)
	return found
}

// mayPassAgain reports whether a duplicate may pass branch although the first delivery has changed what it compares.
func (c *guardedCall) mayPassAgain(branch *ir.Predicate) bool {
	hasMessage := func(value *ir.Lineage) bool { return c.fd.tracer.At(c.upper.Path, value).Has(ir.FromMessage) }
	switch {
	case branch.Order != nil: // it must require a message that is strictly newer
		order := c.requiredOrder(branch)
		return !order.Strict || hasMessage(order.Less) && !hasMessage(order.Greater)
	case c.leavesPassingState(branch):
		return true
	case branch.Kind != ir.TestsState:
		return false
	case len(branch.Consts) > 0: // a limit may not be reached yet
		return isBound(branch) && !slices.ContainsFunc(c.upper.Reads(branch.From), c.changes.setsConstant)
	}
	// A row that remembers only its last message forgets it when another comes in between.
	return !isBound(branch) && c.graph.SkipsIfEqual(branch, c.block) && hasMessage(branch.From)
}

// leavesPassingState reports whether branch lets each state pass that the function stores together with
// the call. A state that it stores instead of making the call does not stop a duplicate:
//
//	if status == "failed" { return nil }
//	if soldOut { return setStatus("failed") }
//	reserve(); setStatus("done")
func (c *guardedCall) leavesPassingState(branch *ir.Predicate) bool {
	reads := c.upper.Reads(branch.From)
	skips := skipTest(c.graph, c.block, branch, reads)
	if skips == nil {
		return false
	}
	return noneSkips(c.changes.collectValues(reads[0], c.assignedWithCall), skips)
}

// assignedWithCall returns what w assigns in a delivery that makes the call. There are three cases:
//
//   - The function runs w before, in or after the call. The result is the assignments of w.
//   - It runs w only instead of the call, or after an error. The result is one that changes nothing.
//   - Otherwise w runs outside the function, perhaps in the same delivery. The result is empty,
//     which collectValues takes for an unknown value.
func (c *guardedCall) assignedWithCall(w statement) (sets []valueflow.Assignment) {
	accompanies := func(at ir.Call) bool {
		if at.Func != c.Func || cfg.OnErrorPath([]ir.Call{at}) {
			return false
		}
		return at.Node == c.Node || c.graph.Precedes(at.Node, c.Node) || c.graph.Precedes(c.Node, at.Node)
	}
	runsInstead := true
	for _, chain := range c.changes.chainsTo(w.Call) {
		switch {
		case slices.ContainsFunc(chain.Path, accompanies):
			runsInstead = false
			sets = append(sets, setsOf(w.effect, &chain)...)
			if isPlainInsert(w.effect) {
				sets = append(sets, c.fd.insertedValues(chain.Path)...)
			}
		case !paths.OnPath(chain.Path, c.Func):
			runsInstead = false
		}
	}
	if runsInstead {
		return []valueflow.Assignment{{Unchanged: true}}
	}
	return sets
}

// insertedValues returns the columns that insert fills. Only those with constant values have a source.
func (cd *code) insertedValues(insert step) (sets []valueflow.Assignment) {
	for _, column := range insert.insertedRow() {
		set := valueflow.Assignment{Name: column.Name, Consts: cd.constsOf(column)}
		if len(set.Consts) > 0 {
			set.From = ir.FromConst
		}
		sets = append(sets, set)
	}
	return sets
}

// requiredOrder returns the inequality that holds if branch leads to the call.
func (c *guardedCall) requiredOrder(branch *ir.Predicate) *ir.Order {
	return branch.Order.HoldsIf(c.graph.RequiredSide(c.graph.BlockOfBranch(branch), c.block) == 0)
}

// stopsEvery reports whether branch, once it detects duplicates, does so for every message that
// reaches the call.
func (c *guardedCall) stopsEvery(branch *ir.Predicate) bool {
	// A message that names no row is not covered by the state of one.
	selects := func(test *ir.Predicate) bool {
		return selectsKind(test) || test.Kind == ir.TestsPresence && branch.Kind == ir.TestsState
	}
	switch {
	case c.fd.checks.isCap(c.Func, branch): // below the limit, a duplicate passes
		return false
	case c.testsBrokenClaim(branch): // the test is no better than its claim
		return false
	}
	return !c.fd.isAvoidable(c.upper, c.graph.BlockOfBranch(branch), selects)
}

// testsOwnChange reports whether the work behind branch is known to change its outcome. A
// test for a row must skip the work if there is one, not if there is none.
func (c *guardedCall) testsOwnChange(branch *ir.Predicate) bool {
	reads := c.upper.Reads(branch.From)
	isCheck := func(g Check) bool { return c.Func.Blocks[g.Block].If == branch }
	switch {
	case branch.Op != "" && isBound(branch) && c.changes.accumulatesAny(reads): // as in stock < quantity
		return false
	case c.testsOwner(branch, reads):
		return false
	case slices.ContainsFunc(c.fd.checks.WithTentative(c.Func), isCheck):
		// A check is known to skip the work if it finds its row, so the two doubts below do not arise.
	case testsLookupError(branch): // the work stops if the lookup fails, not if it finds a row
		return false
	case branch.Found == ir.SideEither && branch.Op == "": // nothing shows which side has the row
		reads = slices.DeleteFunc(slices.Clone(reads), func(r valueflow.Read) bool { return r.Field == "" })
	}
	reads = slices.DeleteFunc(slices.Clone(reads), c.changes.leaves)
	detects := func(t *footprint) bool { return t.detectsRepeat(reads) }
	return detects(c.changes) && c.fd.changesAfter(c.upper.Path, c.graph.BlockOfBranch(branch), detects)
}

// testsOwner reports whether branch requires a stored reference to equal a variable, which it does for
// a duplicate too:
//
//	if image.UserID != e.UserID { return errForbidden }
func (c *guardedCall) testsOwner(branch *ir.Predicate, reads []valueflow.Read) bool {
	requiresEqual := (branch.Op == "==" || branch.Op == "!=") && !c.graph.SkipsIfEqual(branch, c.block)
	isOther := func(r valueflow.Read) bool { return !heuristic.ReferenceColumn.Matches(r.Field) }
	return requiresEqual && len(branch.Consts) == 0 && !slices.ContainsFunc(reads, isOther)
}

// testsKeyStore reports whether branch tests a key in a store such as Redis, or in a map
// that the same function fills. A map that it only reads is a table of handlers or settings.
func (c *guardedCall) testsKeyStore(branch *ir.Predicate) bool {
	isRecord := func(x Access) bool {
		if k := x.Node.KeyAccess; k != nil && c.fd.hasNoIdentity(x.Func, k.Key) {
			return false
		}
		fills := func(y Access) bool { return y.Op != ir.KeyGet && y.SeemsToShareStore(&x) }
		return x.External && (!x.Memory || c.fd.checks.funcAccesses(c.Func.Symbol).has(fills))
	}
	return slices.ContainsFunc(branch.Calls, func(t ir.CallTest) bool {
		accesses := c.fd.checks.Accesses(c.Func, c.Func.Nodes[t.Node])
		cachesTable := slices.ContainsFunc(accesses, func(x Access) bool { return !x.External })
		return !cachesTable && slices.ContainsFunc(accesses, isRecord)
	})
}

// branchOnStoredState recognizes any other branch on a lookup, unless the handler is known
// not to change its outcome:
//
//	if job.Stopped { return nil }
//
// A key in a cache or map is likely to record the message, and a lock suggests that the
// author thought of duplicates. Otherwise the branch is no evidence.
func (c *guardedCall) branchOnStoredState() Evidence {
	if c.floor >= Suspected {
		return Evidence{}
	}
	branch := c.fd.storedStateBranch(c.upper, c.graph, c.block, c.changes)
	if branch == nil || c.testsBrokenClaim(branch) {
		return Evidence{}
	}
	why := c.atBranch(verdict.PossibleGuard, branch)
	switch {
	case !c.stopsEvery(branch): // some duplicates get past it
		return c.tested(c.testedCall(branch), Incidental, why)
	case c.testsKeyStore(branch):
		return suspected(why)
	case c.testsOwnChange(branch): // see branchOnOwnChange
		return Evidence{}
	case !c.readsUnderLock(branch): // nothing suggests that it is meant for duplicates
		return c.tested(c.testedCall(branch), Incidental, why)
	}
	return suspected(why)
}

func (c *guardedCall) atBranch(code verdict.Code, branch *ir.Predicate) verdict.Reason {
	return code.With("in " + c.Func.Name).At(branch.Pos.Start())
}

// testedCall returns a call whose result branch tests. If the value comes from elsewhere,
// such as a parameter, it returns the guarded call.
func (c *guardedCall) testedCall(branch *ir.Predicate) *ir.Node {
	for _, test := range branch.Calls {
		if n := c.Func.Nodes[test.Node]; n != nil && n.Pos.Line > 0 {
			return n
		}
	}
	return c.Node
}
