package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file recognizes claims: calls that record a delivery, so that they fail or change
// nothing for a duplicate.
//
//	func firstTime(tx *sql.Tx, id string) bool {
//		res, _ := tx.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id)
//		n, _ := res.RowsAffected()
//		return n == 1
//	}
//
// The search takes these steps for a call such as firstTime(tx, e.ID):
//
//  1. Rule out a call that protects only itself or its callback (uncachedClaimOfCall).
//  2. Try a declaration, the name of unread code, each effect of the call (claimOfEffect)
//     and any SQL that it passes. A match has a signal, by which it tells of a duplicate. That
//     of the insert above is its row count.
//  3. Otherwise search the callees (claimOfFunc). A claim there counts only if the callee
//     passes its signal on, here as a bool, since the caller could not act on it otherwise.
//
// A name is only ever suspected to be a claim, and so is a claim that a helper skips for some
// kinds of message, unless it is declared. Calls of a function parameter are not followed.
//
// The strength of a claim is that of the call alone. Whether it is atomic with a write depends
// on where it is made; see otherCall.regrade.

// A claimFinder finds the claims in and below a call.
type claimFinder struct {
	*code
	claims     memo.Search[claimQuery, Evidence]
	callClaims memo.Map[claimCall, Evidence]
	mereClaims memo.Map[ir.Call, bool] // see onlyClaims
	tables     claimTables
	claimIndex func() claimIndex
	rowLookups nodeMemo[[]*ir.Node] // by insert; see createsMissingRow
}

// A claimQuery is a search for a claim in and below f.
type claimQuery struct {
	f *ir.Func
	// table is the table of the write to be guarded. It may be unknown.
	table ir.TableID
	// least is the weakest evidence that the caller has a use for.
	least Strength
}

// A claimCall is a call in the function of a query.
type claimCall struct {
	claimQuery
	fd *claimFinder
	n  *ir.Node
}

// claimOfCall returns the first claim that n or its callees make, or no evidence.
func (fd *claimFinder) claimOfCall(q claimQuery, n *ir.Node) Evidence {
	call := claimCall{claimQuery: fd.generalized(q), fd: fd, n: n}
	return memo.Get(&fd.callClaims, call, func(c claimCall) Evidence { return fd.uncachedClaimOfCall(c.claimQuery, c.n) })
}

// uncachedClaimOfCall computes claimOfCall. claimOfFunc calls it directly, because a result
// within that search lacks the claims of recursive calls, and must not be cached.
func (fd *claimFinder) uncachedClaimOfCall(q claimQuery, n *ir.Node) Evidence {
	isKeyedRequest := func(o ir.RetryOption) bool { return o.Pos == n.Pos && !o.ByName }
	switch {
	case AtomicClaim([]ir.Call{{Func: q.f, Node: n}}).IsValid(): // it guards only its callback
		return Evidence{}
	case fd.isInboxOn(n): // it only names the pool of such a claim
		return Evidence{}
	case slices.ContainsFunc(q.f.RetryOptions, isKeyedRequest): // the key protects only its own request
		return Evidence{}
	case fd.followsMissedUpdate(q.f, n): // a redelivery updates the row instead
		return Evidence{}
	}
	return firstAtLeast(q.least, claimCall{claimQuery: q, fd: fd, n: n},
		claimCall.declaredClaim,
		claimCall.callNamedDedupe,
		claimCall.claimingEffect,
		claimCall.conditionalSet,
		claimCall.claimPassedToHelper,
		claimCall.claimInCallee,
	)
}

// declaredClaim recognizes a call of a function with a //deliverylint:dedupe comment.
// The declaration counts as proof.
func (c claimCall) declaredClaim() Evidence {
	if !IsDeclaredDedupe(c.n) {
		return Evidence{}
	}
	return proven(atCall(verdict.DeclaredGuard, c.n)).signalling(declaredSignal(c.n))
}

// callNamedDedupe recognizes a call such as markProcessed(id) whose code cannot be read. It is only
// suspected to be a claim.
func (c claimCall) callNamedDedupe() Evidence {
	why := heuristic.DedupeName.Find(c.fd.unreadName(c.f, c.n)).Reason(verdict.DedupeName)
	switch {
	case !why.IsValid():
		return Evidence{}
	case classifiesError(c.n): // isDuplicateKey(err) has such a name, but records nothing
		return Evidence{}
	case !c.mayHideClaim(): // what the call does is known, and outranks its name
		return Evidence{}
	}
	return suspected(why.At(c.n.Pos.Start())).signalling(byAnyResult)
}

// mayHideClaim reports whether the call may record a message in a way that the other cases do
// not see. A helper that only computes, or whose statements are all understood, does not.
func (c claimCall) mayHideClaim() bool {
	cs := c.fd.checks
	accesses := cs.callAccesses(c.f, c.n)
	if len(accesses) == 0 {
		return !cs.effectFreeNode(c.f, c.n)
	}
	return accesses.has(func(x Access) bool {
		switch {
		case x.External:
			return true
		case x.Op == ir.KeyGet: // a read records nothing
			return false
		}
		return x.Effect.Statement == nil || x.Effect.Statement.Partial || x.Effect.Table == ""
	})
}

// classifiesError reports whether n calls a predicate on an error, such as isDuplicateKey(err).
func classifiesError(n *ir.Node) bool { return n.BoolResult && takesError(n) }

// takesError reports whether an argument of n is an error.
func takesError(n *ir.Node) bool {
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "error" })
}

// claimingEffect applies the cases of claimOfEffect to the effects of the call.
func (c claimCall) claimingEffect() Evidence {
	for _, e := range EffectsOf(c.n) {
		if found := c.fd.claimOfEffect(c.claimQuery, c.n, &e); found.IsValid() {
			found.Pos = c.n.Pos.Start()
			return found
		}
	}
	return Evidence{}
}

// conditionalSet recognizes a SET that answers with redis.Nil unless the stored value passes a comparison:
//
//	rdb.SetIFEQ(ctx, key, "spent", "issued", 0)
//
// It is only suspected, because the comparison is not read.
func (c claimCall) conditionalSet() Evidence {
	if !c.n.ComparesStored() {
		return Evidence{}
	}
	return suspected(atCall(verdict.PossibleGuard, c.n)).signalling(byValue | byNotFound) // with GET, the value is the old one
}

// claimPassedToHelper recognizes a call that passes the text of a claim:
//
//	exec(tx, "INSERT INTO receipts ... ON CONFLICT DO NOTHING", id)
//
// It is only suspected, because what the helper does with the row count is not known.
func (c claimCall) claimPassedToHelper() Evidence {
	if len(c.n.Effects) > 0 || c.n.Entry != nil {
		return Evidence{}
	}
	q := claimQuery{f: c.f, table: c.table, least: Unlocked}
	claims := func(e ir.Effect) bool { return c.fd.claimOfEffect(q, c.n, &e).IsSafe() }
	if slices.ContainsFunc(classify.PassedEffects(c.n), claims) {
		return suspected(atCall(verdict.PossibleGuard, c.n)).signalling(byAnyResult)
	}
	return Evidence{}
}

// claimInCallee continues the search in the functions that the call may run.
func (c claimCall) claimInCallee() Evidence {
	if c.n.Entry != nil && len(c.n.Effects) == 0 {
		return Evidence{}
	}
	for _, g := range c.fd.Callees(c.f, c.n) {
		if found := c.fd.claimOfFunc(claimQuery{f: g, table: c.table, least: c.least}); found.IsValid() {
			return found
		}
	}
	return Evidence{}
}

// proofBehind returns a proven claim by the call at if first, its first claim, is a weaker one.
func (fd *claimFinder) proofBehind(first Evidence, at ir.Call, table ir.TableID) Evidence {
	if !first.IsValid() || first.Strength == Proven {
		return Evidence{}
	}
	return fd.claimOfCall(claimQuery{f: at.Func, table: table, least: Proven}, at.Node)
}

// stoppingClaim returns a claim by n that may keep a duplicate from making the call at.
// It prefers a proven one.
func (fd *claimFinder) stoppingClaim(at ir.Call, n *ir.Node, table ir.TableID) Evidence {
	first := fd.claimOfCall(claimQuery{f: at.Func, table: table, least: Suspected}, n)
	proof := fd.proofBehind(first, ir.Call{Func: at.Func, Node: n}, table)
	for _, found := range []Evidence{proof, first} {
		switch {
		case !found.IsValid():
		case found.by.hasAny(byAbort): // it aborts the transaction, whatever the caller does
			return found
		case fd.reactionTo(n, found.by, at, found.below()...) != proceeds: // the caller may heed it
			return found
		}
	}
	return Evidence{}
}

// UnheededClaim returns a claim before the end of the chain whose outcome does not stop a
// duplicate. It returns nil if there is none.
func (fd *claimFinder) UnheededClaim(chain *paths.Chain) *ir.Node {
	for _, at := range chain.Path {
		for n := range at.Func.Calls() {
			if !cfg.GraphOf(at.Func).Before(n, at.Node) {
				continue
			}
			found := fd.claimOfCall(claimQuery{f: at.Func, least: Suspected}, n)
			if found.IsValid() && fd.reactionTo(n, found.by, at, found.below()...) == proceeds {
				return n
			}
		}
	}
	return nil
}
