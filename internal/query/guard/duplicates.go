package guard

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the guards that may keep a redelivery from repeating a write:
//
//	func handle(e Event) error {
//		tx := begin()
//		if !claim(tx, e.ID) { return nil } // a guard of the next call
//		credit(tx, e.Amount)               // the chain continues here, and ends in the write
//		return tx.Commit()
//	}
//
// The search goes in this order:
//
//  1. A declaration or a generated inbox, which covers the whole chain.
//  2. The write's own statement, which may hold a condition or a claim.
//  3. Each function from the handler down (searchFrame): first the branches that can skip
//     its call on the chain, then its other calls, which may be claims (claims.go).
//  4. A lookup under a lock.
//  5. The middleware above the handler (middleware.go).
//
// From step 2 on it uses the handler's footprint: what one delivery changes. A test of anything
// else gives a duplicate the same answer. If the footprint is cut short by a limit, the search
// ends with a suspected guard that names the limit.
//
// A guard is proven only if it is declared, or if just one delivery can pass it and commit the
// write. That takes a claim in the write's transaction, or a test under a lock. Whatever falls
// short is still yielded, with a lower [Strength].

// DuplicateGuards yields the guards that may keep a redelivery from repeating the last
// call of the chain. A guard in one implementation of an interface counts.
//
// The search is lazy, so a rule can stop at the first guard that is strong enough.
func (fd *Finder) DuplicateGuards(chain *paths.Chain) iter.Seq[Evidence] {
	return (&duplicateQuery{fd: fd, chain: chain}).guards()
}

func (q *duplicateQuery) guards() iter.Seq[Evidence] {
	fd, chain := q.fd, q.chain
	return func(yield func(Evidence) bool) {
		if !offer(yield, q, (*duplicateQuery).declaredHandler, (*duplicateQuery).inboxTransaction) {
			return
		}
		q.describeWrite()
		if q.changes.isTruncated() { // every test would seem to be a guard
			yield(suspected(verdict.Reached(limit.FootprintFunctions, chain.Path[0].Func.Name)))
			return
		}
		if !offer(yield, q, (*duplicateQuery).conditionChangedElsewhere, (*duplicateQuery).claimInStatement, (*duplicateQuery).claimInRequest) {
			return
		}
		for _, path := range fd.guardedPaths(chain) {
			if !q.searchFrame(path, yield) {
				return
			}
		}
		if !offer(yield, q, (*duplicateQuery).lookupUnderLock) {
			return
		}
		for _, found := range q.guardsInMiddleware() {
			if !yield(found) {
				return
			}
		}
	}
}

// searchFrame yields the guards of the last call of path within its function. It reports
// whether the consumer wants more.
func (q *duplicateQuery) searchFrame(path []ir.Call, yield func(Evidence) bool) bool {
	at := q.frame(path)
	if !offer(yield, at,
		(*guardedCall).declaredWrapper,
		(*guardedCall).branchOnOwnChange,
		(*guardedCall).branchOnStoredState,
		(*guardedCall).checkForOwnRow,
		(*guardedCall).checkInHelper,
		(*guardedCall).claimInEarlierLoop,
	) {
		return false
	}
	other := &otherCall{guardedCall: at}
	for n := range at.Func.Calls() {
		if !at.mayBeGuardedBy(n) {
			continue
		}
		other.n = n
		if !offer(yield, other, (*otherCall).ignoredClaim) {
			return false
		}
		if at.isBrokenClaim(n) {
			continue
		}
		other.first = q.fd.claimOfCall(claimQuery{f: at.Func, table: q.table, least: Suspected}, n)
		if !offer(yield, other, (*otherCall).firstClaim, (*otherCall).provenClaim, (*otherCall).rejectingCall) {
			return false
		}
	}
	return true
}

// DuplicateGuard returns the reason of the first of [Finder.DuplicateGuards], however
// weak it is, or no reason.
func (fd *Finder) DuplicateGuard(chain *paths.Chain) verdict.Reason {
	for found := range fd.DuplicateGuards(chain) {
		return found.Reason
	}
	return verdict.Reason{}
}

// StrongestGuard returns the first of the strongest [Finder.DuplicateGuards], or none.
func (fd *Finder) StrongestGuard(chain *paths.Chain) (best Evidence) {
	q := &duplicateQuery{fd: fd, chain: chain}
	for found := range q.guards() {
		isBetterShown := found.Strength == best.Strength && best.LacksRecord && !found.LacksRecord
		if found.Strength > best.Strength || isBetterShown {
			best = found
		}
		if best.Strength >= Suspected { // weaker evidence is also ranked by its details
			q.floor = best.Strength
		}
		if best.Strength == Proven {
			break
		}
	}
	return best
}

// ProvenGuard returns the first of [Finder.DuplicateGuards] that is proven, or none.
func (fd *Finder) ProvenGuard(chain *paths.Chain) Evidence {
	q := &duplicateQuery{fd: fd, chain: chain, floor: Unlocked}
	for found := range q.guards() {
		if found.Strength == Proven {
			return found
		}
	}
	return Evidence{}
}

// GuardedByCallers reports whether any function between a handler and f may contain
// a duplicate guard, for any table.
func (fd *Finder) GuardedByCallers(f *ir.Func) bool {
	unknown := func() bool { return false }
	q := &duplicateQuery{fd: fd, chain: &paths.Chain{}, atomic: unknown, locked: unknown}
	stop := func(Evidence) bool { return false }
	above := fd.middlewareOf(f)
	for _, call := range above.calls {
		if !heuristic.DedupeName.Matches(call.Node.Text) && !q.searchFrame([]ir.Call{call}, stop) {
			return true
		}
	}
	return above.truncated.IsValid()
}

// A duplicateQuery is the search for the duplicate guards of the write that ends a chain.
type duplicateQuery struct {
	fd    *Finder
	chain *paths.Chain
	// floor is the strength that a guard must exceed to be of use. A costly case that cannot is skipped.
	floor Strength
	// statements are the effects of the write, with the SQL text that the chain supplies.
	statements []ir.Effect
	// table is the table of the write, "" if it is not known.
	table string
	// changes is the handler's footprint. A lookup can only detect a redelivery if the
	// handler changes what it reads. Nil means that anything may change.
	changes *footprint
	// autocommit reports whether the write is known to run outside a transaction.
	autocommit bool
	// condition holds the comparisons of the write itself.
	condition []sqltext.Column
	// atomic reports whether the write runs in a transaction, and locked whether that
	// also holds a lock. They are computed when a guard is found.
	atomic, locked func() bool
}

func (q *duplicateQuery) write() *ir.Node { return q.chain.Path[len(q.chain.Path)-1].Node }

// describeWrite sets the fields of q that follow from its chain.
func (q *duplicateQuery) describeWrite() {
	q.changes = q.fd.footprintAlong(q.chain.Path)
	for _, e := range q.write().Effects {
		resolved, _ := q.chain.Effects(&e)
		if len(resolved) == 0 {
			resolved = []ir.Effect{e}
		}
		q.statements = append(q.statements, resolved...)
	}
	for _, e := range q.statements {
		if paths.IsWrite(&e) {
			q.table, q.autocommit = normalizeTable(e.Table), !q.fd.mayRollBack(q.chain)
			q.condition, _ = store.Conditions(&e)
			break
		}
	}
	q.atomic = sync.OnceValue(func() bool { return !q.autocommit && q.fd.inTransaction(q.chain) })
	q.locked = sync.OnceValue(func() bool { return q.atomic() && q.fd.holdsLock(q.chain) })
}

// declaredHandler recognizes a handler whose //deliverylint:handling comment says that it
// is guarded, or a function that is declared idempotent. It is as sound as the declaration.
func (q *duplicateQuery) declaredHandler() Evidence {
	for _, at := range q.chain.Path {
		if d := summary.Annotation(q.fd.prog.IR.Outermost(at.Func), directive.Idempotent); d != nil {
			return proven(verdict.DeclaredGuard.With(d.Reason))
		}
	}
	if !q.chain.Handler.Guarded {
		return Evidence{}
	}
	return proven(verdict.DeclaredGuard.Reason())
}

// inboxTransaction recognizes a write in the callback of a generated inbox:
//
//	inbox.Do(ctx, db, id, func(ctx context.Context) error { return credit(ctx) })
//
// It is sound because the claim and the write commit together, unless the write uses a
// pool that the inbox does not control.
func (q *duplicateQuery) inboxTransaction() Evidence {
	why := AtomicClaim(q.chain.Path)
	if !why.IsValid() || q.fd.bypassesUnit(q.chain.Path) {
		return Evidence{}
	}
	return proven(why)
}

// conditionChangedElsewhere recognizes a write that requires a state which another
// statement of the handler changes:
//
//	UPDATE orders SET total = total + $2 WHERE id = $1 AND status = 'open'
//	UPDATE orders SET status = 'closed' WHERE id = $1
//
// It is only likely: the other statement may not run, or may change another row.
func (q *duplicateQuery) conditionChangedElsewhere() Evidence {
	for _, c := range q.condition {
		isState := c.From == sqltext.FromLiteral || c.From == sqltext.FromNull || c.Op == "<" && heuristic.VersionColumn.Matches(c.Name)
		changesColumn := func(t *footprint) bool { return t.detectsRepeat([]valueflow.Read{{Table: q.table, Field: c.Name}}) }
		if isState && changesColumn(q.changes) && q.fd.changesOnPath(q.chain.Path, changesColumn) {
			return suspected(verdict.PossibleGuard.With("the condition on " + c.Name))
		}
	}
	return Evidence{}
}

// claimInStatement recognizes a WITH query in which one part returns a row only for the
// first delivery:
//
//	WITH c AS (INSERT ... ON CONFLICT DO NOTHING RETURNING id) UPDATE ...
//
// It is sound if the other parts need that row, and the claim meets its own obligations.
func (q *duplicateQuery) claimInStatement() Evidence {
	returnsClaim := func(e ir.Effect) bool {
		if e.Statement == nil || !e.Statement.Feeds {
			return false
		}
		return IsClaimingInsert(&e) || // a duplicate conflicts with the row
			e.Op == catalog.Delete || // a duplicate finds no row
			store.RejectsRepeat(&e) // a duplicate fails the condition
	}
	if !slices.ContainsFunc(q.statements, returnsClaim) {
		return Evidence{}
	}
	for _, e := range q.statements {
		if returnsClaim(e) && e.Statement.Gates && q.admitsOneDelivery(&e) {
			return proven(verdict.Claimed.With(e.Table))
		}
	}
	return suspected(verdict.PossibleGuard.With("a claim in the same statement"))
}

// claimInRequest recognizes a transaction of DynamoDB that one of its parts cancels for a duplicate:
//
//	{Put: {Item: id, ConditionExpression: "attribute_not_exists(id)"}}, {Update: ...}
//
// Any other condition, and a request token, is only likely to do so.
func (q *duplicateQuery) claimInRequest() (found Evidence) {
	for _, e := range q.statements {
		if store.ClaimsInTransaction(&e, q.chain) {
			return proven(verdict.Claimed.With("a conditional put in the same transaction"))
		}
		if store.MayCancelRepeat(&e, q.chain) {
			found = suspected(verdict.PossibleGuard.With("a condition or token of the transaction"))
		}
	}
	return found
}

// admitsOneDelivery reports whether e, a part of the write, is known to change no row for a duplicate.
func (q *duplicateQuery) admitsOneDelivery(e *ir.Effect) bool {
	claim := q.fd.newClaim(q.chain, e)
	switch {
	case claim == nil, claim.KeyDefect() != NoDefect:
		return false
	case IsClaimingInsert(e):
		return claim.key() == store.KeyStable && !q.fd.HasUntracedKey(claim)
	}
	return !mayTransitionAgain(e, q.chain)
}

// A guardedCall is a call that leads to the write, in a function that may guard it.
type guardedCall struct {
	*duplicateQuery
	ir.Call
	graph *cfg.Graph
	block int
	// upper is the chain that ends in the call. It also traces conditions.
	upper *paths.Chain
}

func (q *duplicateQuery) frame(path []ir.Call) *guardedCall {
	at := path[len(path)-1]
	g := cfg.GraphOf(at.Func)
	return &guardedCall{q, at, g, g.BlockOf(at.Node), &paths.Chain{Handler: q.chain.Handler, Path: path, Tracer: q.fd.conditions}}
}

// declaredWrapper recognizes a write below a function with a //deliverylint:dedupe
// comment. It is as sound as the declaration.
func (c *guardedCall) declaredWrapper() Evidence {
	if !IsDeclaredDedupe(c.Node) {
		return Evidence{}
	}
	return proven(atCall(verdict.DeclaredGuard, c.Node))
}

// branchOnOwnChange recognizes a branch on state that the handler is known to change:
//
//	if order.Status == "paid" { return nil }
//
// It is sound if a lock precedes it; without one, two deliveries can both pass.
func (c *guardedCall) branchOnOwnChange() Evidence {
	if c.floor >= Racy && !c.locked() { // without a lock, the result is at best Racy
		return Evidence{}
	}
	detects := func(branch *ir.Predicate) bool {
		return c.fd.mayDetectRepeat(c.upper, c.graph, c.block, c.changes, branch) && c.testsOwnChange(branch) && c.stopsEvery(branch)
	}
	// Under a lock, the test is proven unless a duplicate may pass it again or miss the record.
	if branch := c.graph.SkippingBranch(c.block, func(b *ir.Predicate) bool { return c.readsUnderLock(b) && detects(b) }); branch != nil {
		isSound := func(b *ir.Predicate) bool {
			return detects(b) && !c.mayPassAgain(b) && c.seesRecord(b, c.upper.Reads(b.From))
		}
		if c.graph.SkippingBranch(c.block, isSound) == nil {
			return suspected(c.atBranch(verdict.PossibleGuard, branch))
		}
		return proven(c.atBranch(verdict.StoredStateCheck, branch))
	}
	// Any other test is racy. What remains is to choose the branch to show.
	if branch := c.graph.SkippingBranch(c.block, detects); branch != nil {
		repeatsUnderLock := func(b *ir.Predicate) bool {
			n := c.testedCall(b)
			return b != branch && n != c.Node && detects(b) && (c.fd.keepsLock(c.upper, n) || c.fd.EnclosingLock(endingIn(c.upper, n)).IsValid())
		}
		hasRecord := func(b *ir.Predicate) bool {
			return detects(b) && slices.ContainsFunc(c.upper.Reads(b.From), c.changes.writesOwnTable)
		}
		// Before a test under a lock, the first one is only a shortcut.
		branch = cmp.Or(c.graph.SkippingBranch(c.block, repeatsUnderLock), c.graph.SkippingBranch(c.block, hasRecord), branch)
		found := c.tested(c.testedCall(branch), Racy, c.atBranch(verdict.StoredStateCheck, branch))
		found.LacksRecord = !hasRecord(branch)
		return found
	}
	return Evidence{}
}

// mayPassAgain reports whether a duplicate may pass branch although the first delivery has changed what it compares.
func (c *guardedCall) mayPassAgain(branch *ir.Predicate) bool {
	hasMessage := func(value *ir.Lineage) bool { return c.fd.tracer.At(c.upper.Path, value).Has(ir.FromMessage) }
	switch {
	case branch.Order != nil: // it must require a message that is strictly newer
		order := c.requiredOrder(branch)
		return !order.Strict || hasMessage(order.Less) && !hasMessage(order.Greater)
	case branch.Kind != ir.TestsState:
		return false
	case len(branch.Consts) == 1 && !isBound(branch):
		return c.leavesPassingState(branch)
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
	if len(reads) != 1 || reads[0].Field == "" {
		return false
	}
	accompanies := func(at ir.Call) bool {
		if at.Func != c.Func || cfg.OnErrorPath([]ir.Call{at}) {
			return false
		}
		return at.Node == c.Node || c.graph.Precedes(at.Node, c.Node) || c.graph.Precedes(c.Node, at.Node)
	}
	mayRunToo := func(chain paths.Chain) bool {
		return !paths.OnPath(chain.Path, c.Func) || slices.ContainsFunc(chain.Path, accompanies)
	}
	states := c.changes.collectValues(reads[0], func(w statement) (sets []valueflow.Assignment) {
		chains := c.changes.chainsTo(w.Call)
		if !slices.ContainsFunc(chains, mayRunToo) { // an empty result would stand for an unknown value
			return []valueflow.Assignment{{Unchanged: true}}
		}
		for _, chain := range chains {
			if slices.ContainsFunc(chain.Path, accompanies) {
				sets = append(sets, setsOf(w.effect, &chain)...)
			}
		}
		return sets
	})
	skips := func(value string) bool { return (value == branch.Consts[0]) == c.graph.SkipsIfEqual(branch, c.block) }
	return noneSkips(states, skips)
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
		fills := func(y Access) bool { return y.Op != ir.KeyGet && y.SameStore(&x) }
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

// tested returns evidence for a test of the result of n.
func (c *guardedCall) tested(n *ir.Node, s Strength, why verdict.Reason) Evidence {
	usesResult := slices.ContainsFunc(c.Func.Blocks, func(b ir.Block) bool { return TestsResult(&b, n) })
	inCallee := n != c.Node && n.Entry == nil && !usesResult
	return Evidence{Reason: why, Strength: s, Test: ir.Call{Func: c.Func, Node: n}, Guarded: c.Call, InCallee: inCallee}
}

// readsUnderLock reports whether a lock is taken before the last store access that branch tests.
func (c *guardedCall) readsUnderLock(branch *ir.Predicate) bool {
	var read *ir.Node
	for _, test := range branch.Calls {
		if n := c.Func.Nodes[test.Node]; len(c.fd.checks.callAccesses(c.Func, n)) > 0 && (read == nil || n.ID > read.ID) {
			read = n
		}
	}
	isOwn := func(r ir.LineageRef) bool { return r.Kind != ir.RefFree && r.Kind != ir.RefParam }
	if read == nil && len(branch.Calls) == 0 && branch.From != nil && !slices.ContainsFunc(branch.From.Refs, isOwn) {
		return c.locked() && c.fd.isLockedAbove(c.upper, len(c.upper.Path)-1) // a caller has read the value
	}
	if read == nil {
		return c.isLockedAt(c.graph.BlockOfBranch(branch))
	}
	return c.isLockedAt(c.graph.BlockOf(read))
}

// isLockedAt reports whether the write runs in a transaction, and a lock is taken before
// the end of the given block. A later lock does not refresh what a test has read.
func (c *guardedCall) isLockedAt(block int) bool {
	if !c.locked() {
		return false
	}
	locksInTime := func(n *ir.Node) bool {
		if n.Kind != ir.NodeCall || n == c.Node {
			return false
		}
		return c.graph.Dominates(c.graph.BlockOf(n), block) && c.fd.keepsLock(c.upper, n) && !c.locksMissingRow(n)
	}
	return c.fd.isLockedAbove(c.upper, len(c.upper.Path)-1) || c.Func.Any(locksInTime)
}

// locksMissingRow reports whether n only looks the message up in an inbox. FOR UPDATE finds no row
// to lock there for a new message.
func (c *guardedCall) locksMissingRow(n *ir.Node) bool {
	accesses := c.fd.checks.callAccesses(c.Func, n)
	if len(accesses) != 1 || !isLookup(*accesses[0]) || len(c.chain.Path) == 0 {
		return false
	}
	isInbox := func(claim *Claim) bool { return claim.IsInbox && accesses[0].hasTableOf(claim.Effect) }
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

// checkForOwnRow recognizes a lookup of a row that the handler writes:
//
//	if err := findReceipt(id); err == nil { return nil }
//
// See isAtomicCheck for when it is sound.
func (c *guardedCall) checkForOwnRow() Evidence {
	check := c.checkBefore(func(check *Check) bool {
		testsValue := check.Form == ir.TestsState || check.Form == ir.TestsBool // see branchOnOwnChange
		if test := c.Func.Blocks[check.Block].If; check.Form == ir.TestsBool && len(check.Claims) == 0 && len(c.upper.Reads(test.From)) == 0 {
			testsValue = false // a helper only says whether its query has found a row, as by err == nil
		}
		records := func(t *footprint) bool {
			return slices.ContainsFunc(check.Lookups, t.writes) || slices.ContainsFunc(check.Claims, t.writes)
		}
		if testsValue || len(check.Lookups) == 0 || !records(c.changes) {
			return false
		}
		// A record that only other kinds of message get does not count.
		return len(check.Claims) > 0 || c.fd.changesAfter(c.upper.Path, check.Block, records)
	})
	if check == nil {
		return Evidence{}
	}
	why := atCall(verdict.StoredStateCheck, check.Node)
	if len(check.Claims) == 0 && !c.isLockedAt(c.graph.BlockOf(check.Node)) {
		return c.tested(check.Node, Racy, why)
	}
	if len(check.Claims) == 0 && !c.seesRecord(c.Func.Blocks[check.Block].If, check.reads()) {
		return suspected(atCall(verdict.PossibleGuard, check.Node))
	}
	return c.claimedBy(check.Node, c.isAtomicCheck(check), why)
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
	case c.locked(): // the other delivery waits
		return true
	}
	// Without a lock, the check must make a claim in the transaction of the write.
	return len(check.Claims) > 0 && c.commitsWith(check.Node)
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

// checkInHelper recognizes a branch on a helper that looks the message up in an inbox and also does
// other work, so that its answer is not traced to the lookup:
//
//	if proceed, err := admit(msg); !proceed { return err }
//
// It is only likely, because the record is not known to be atomic with the write.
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

// claimInEarlierLoop recognizes a claim in a loop from which a duplicate does not get to the call:
//
//	for _, part := range e.Parts { if !claim(part.ID) { return nil } }
//
// It is only likely, because the loop may not run at all.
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

// bypasses reports whether some path reaches the call without an earlier guard.
func (c *guardedCall) bypasses(guard *ir.Node) bool {
	return c.graph.Before(guard, c.Node) && !c.graph.Dominates(c.graph.BlockOf(guard), c.block) && !c.claimsIfIDIsSet(guard)
}

// claimsIfIDIsSet reports whether n records the message in an inbox, and only a message without an ID skips it:
//
//	if e.ID != "" { first, err := inbox.Once(ctx, tx, consumer, e.ID) ... }
//
// No guard can tell whether such a message is a duplicate, and Do lets it through too.
func (c *guardedCall) claimsIfIDIsSet(n *ir.Node) bool {
	own := slices.DeleteFunc(c.graph.Decisions(n), func(d cfg.Decision) bool { return c.graph.RequiredSide(d.Index, c.block) >= 0 })
	if len(own) != 1 || !c.graph.Dominates(own[0].Index, c.block) {
		return false
	}
	test := own[0].If
	if test == nil || test.From == nil {
		return false
	}
	isSetOnTrue := test.Kind == ir.TestsPresence && test.OnTrue || test.Op == "!="
	if !test.Is(ir.TestsPresence, ir.TestsState) || len(test.Consts) > 0 || isSetOnTrue != (own[0].Side == 0) {
		return false
	}
	id := operand{c.upper.Path, test.From}
	isID := func(column rowColumn) bool { return c.fd.carries(column.operand, id) }
	recordsID := func(claim *Claim) bool {
		// An ID that is put together from several parts of the message has no name to compare.
		return claim.IsInbox && (slices.ContainsFunc(step(claim.Chain.Path).row(), isID) || !c.fd.carries(id, id) && strings.HasSuffix(n.Static, "/inbox.Once"))
	}
	return slices.ContainsFunc(c.fd.claimIndex().byCall[n], recordsID) && c.fd.sourcesOf(id).Has(ir.FromMessage)
}

// mayBeGuardedBy reports whether the call n of the same function is worth examining.
func (c *guardedCall) mayBeGuardedBy(n *ir.Node) bool {
	switch {
	case n == c.Node:
		return false
	case c.graph.OnSamePath(n, c.Node): // a delivery makes both calls
	case c.graph.Precedes(c.Node, n) && c.atomic(): // n may run after the write, or a loop around it, and roll it back
	case c.clearsInLoop(n): // n may delete what the first delivery wrote
	default:
		return false
	}
	if field, _ := c.fd.prog.Calls.UnwiredBy(c.Func, n); field != "" {
		return false
	}
	// A redelivery gets past both of these.
	return !c.fd.createsMissingRow(c.graph, n, c.Node) && !c.fd.isReleasedLock(c.Func, n)
}

// clearsInLoop reports whether n only deletes from the table of the write, in an earlier loop.
func (c *guardedCall) clearsInLoop(n *ir.Node) bool {
	if !n.InLoop || !c.graph.Precedes(n, c.Node) {
		return false
	}
	accesses := c.fd.checks.callAccesses(c.Func, n)
	return len(accesses) == 1 && accesses[0].Op == ir.KeyDelete && !accesses[0].External && normalizeTable(accesses[0].Effect.Table) == c.table
}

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
	if !c.first.IsValid() || c.first.Strength == Proven {
		return Evidence{}
	}
	return c.regrade(c.fd.claimOfCall(claimQuery{f: c.Func, table: c.table, least: Proven}, c.n))
}

// regrade returns what a claim by the call is worth to the write.
func (c *otherCall) regrade(claim Evidence) Evidence {
	if !claim.IsValid() {
		return claim
	}
	precedes := runsBefore(c.n, c.Call)
	switch {
	case claim.Strength <= c.floor: // it can only get weaker
		return Evidence{}
	case !precedes && (c.autocommit || !c.maySpan(c.n)): // a later claim only helps by a rollback
		return Evidence{}
	case isUnknownKey(claim) && c.bypasses(c.n): // an optional insert is business data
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
	r := c.fd.checks.lostClaim(c.Func, c.n, claim.by, claim.below()...).reactionTo(onward(c.Call, c.chain)...)
	if claim.by&byAbort != 0 && !c.autocommit {
		r = max(r, mayStop)
	}
	switch {
	case r == proceeds: // a duplicate goes on to the write, whatever the claim says
		return Evidence{}
	case precedes && c.fd.isAvoidable(c.upper, c.graph.BlockOf(c.n), selectsKind): // some kinds of message skip the claim
		return c.tested(c.n, Incidental, atCall(verdict.PossibleGuard, c.n))
	case r == mayStop && claim.IsSafe(): // the claim is sound, but is not known to be heeded
		claim.Code = verdict.PossibleGuard
		return suspected(claim.Reason)
	case claim.Strength < Unlocked: // no transaction makes a doubtful claim certain
		return claim
	}
	p, inTable := c.intactClaim(c.n)
	if claim.Code == verdict.DeclaredGuard && (!inTable || p.Sharing != paths.Apart) { // its transaction may be out of sight
		return claim
	}
	isAtomic := claim.Strength == Proven && !c.bypasses(c.n) && c.commitsWith(c.n)
	// An atomic claim in a table is still in doubt if its unique key is not in the schema, its
	// value is not traced, its row may be taken back, or its transaction may have been aborted.
	if isAtomic && inTable && (IsClaimingInsert(p.Effect) || upsertSignal(p.Effect) != 0) && p.key() == store.KeyUnlisted {
		claim.Code = verdict.SchemaUnresolved
		return suspected(claim.Reason)
	}
	if isAtomic && inTable && c.fd.HasUntracedKey(p.Claim) {
		claim.Code = verdict.ValueUnresolved
		return suspected(claim.Reason)
	}
	if isAtomic && inTable && (c.fd.isTakenBack(p.Claim) || c.fd.leavesIndex(p.Chain, p.Effect) != ir.No) {
		claim.Code = verdict.PossibleGuard
		return suspected(claim.Reason)
	}
	if isAtomic && inTable {
		if why := HiddenAbort(c.fd.prog, p.Chain.Path, p.Effect); why.IsValid() {
			return suspected(why)
		}
	}
	found := c.claimedBy(c.n, isAtomic, claim.Reason)
	found.CommitsFirst = found.CommitsFirst && claim.by&byItself == 0
	return found
}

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
	case c.fd.isAvoidable(c.upper, c.graph.BlockOf(c.n), selectsKind):
		return c.tested(c.n, Incidental, why)
	case c.isLockedAt(c.graph.BlockOf(c.n)):
		return suspected(why)
	case !c.fd.changesAfter(c.upper.Path, c.graph.BlockOf(c.n), rejects): // only another event changes the state
		return c.tested(c.n, Incidental, why)
	case slices.ContainsFunc(c.fd.Callees(c.Func, c.n), changesWhatItTests): // it may restore the state
		return c.tested(c.n, Incidental, why)
	}
	return c.tested(c.n, Racy, why)
}
