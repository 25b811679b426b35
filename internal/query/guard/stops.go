package guard

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the test that whatever resembles a guard must pass. A guard stops the second
// delivery only if
//
//  1. it lies on every path that a message takes to the write (isAvoidable),
//  2. it depends on which message this is (isCap, hasNoIdentity),
//  3. it reads something that the first delivery changed for good (isReleasedLock, and
//     mayDetectRepeat for a column), and
//  4. its outcome skips the write or rolls it back (reactionTo).
//
// The cases that duplicates.go, claims.go and ordering.go apply only say what a guard looks like.

// isAvoidable reports whether the contents of a message can lead it past the given block to
// the call at:
//
//	if e.Kind == "undo" { if undone(e.ID) { return nil } }
//	adjust(e)
//
// Only the tests of the message that satisfy selects count, and none of the configuration or an error.
func (cd *code) isAvoidable(upper *paths.Chain, block int, selects func(*ir.Predicate) bool) bool {
	at := upper.Path[len(upper.Path)-1]
	g := cfg.GraphOf(at.Func)
	goal := g.BlockOf(at.Node)
	if g.Dominates(block, goal) {
		return false
	}
	for i := range at.Func.Blocks {
		test, side := at.Func.Blocks[i].DataTest(), g.RequiredSide(i, block)
		if test == nil || side < 0 {
			continue
		}
		onlyIfEmpty := test.Kind == ir.TestsPresence && test.OnTrue != (side == 0) // as in e.Parent == 0
		if !selects(test) && !onlyIfEmpty || !upper.Sources(test.From).IsOnlyMessage() {
			continue
		}
		// The write may be behind the same test, and another case of a switch may lead to the guard.
		repeated := func(d cfg.Decision) bool {
			return d.Index != i && d.DataTest() != nil && reflect.DeepEqual(d.If.From, test.From) && !g.Dominates(d.Index, i)
		}
		if g.LeadsTo(i, 1-side, goal) && !slices.ContainsFunc(g.Decisions(at.Node), repeated) {
			return true
		}
	}
	return false
}

// selectsKind reports whether test may tell one kind of message from another. A test for an
// empty value does not count, because it usually lets a message without an ID through.
func selectsKind(test *ir.Predicate) bool {
	switch test.Kind {
	case ir.TestsState:
		return len(test.Consts) > 0 && !isBound(test)
	case ir.TestsBool: // a flag of the payload; one of the envelope, such as Redelivered, is no kind
		return len(test.Calls) == 0 && !test.Opaque && !test.From.Sources.Has(ir.FromMessage)
	}
	return false
}

// isCap reports whether branch compares a total of many rows with a limit:
//
//	SELECT SUM(n) FROM grants WHERE member = $1
//	if today >= 500 { return nil }
//
// Below the limit, a duplicate passes like any other message.
func (cs *Checks) isCap(f *ir.Func, branch *ir.Predicate) bool {
	if branch == nil || branch.From == nil || !branch.Is(ir.TestsState, ir.TestsBool) {
		return false
	}
	reads := cs.tracer.ReadsOf(f, branch.From)
	isSum := func(r valueflow.Read) bool { return r.Statement != nil && r.Statement.Sums && r.Field == "" }
	isColumn := func(r valueflow.Read) bool { return r.Field != "" }
	switch {
	case slices.ContainsFunc(reads, isSum):
		return branch.Op != "==" && branch.Op != "!="
	case len(reads) == 0 || slices.ContainsFunc(reads, isColumn):
		return false
	case branch.Op == "" || !isBound(branch) || len(branch.Consts) != 1:
		return false
	}
	limit, err := strconv.Atoi(branch.Consts[0])
	return err == nil && limit > 2 // a count that includes this delivery is compared with 1 or 2
}

// hasNoIdentity reports whether all the values in f are constant or differ between attempts, so
// that a key made of them cannot name the message.
func (cd *code) hasNoIdentity(f *ir.Func, values ...*ir.Lineage) bool {
	var from ir.Sources
	for _, v := range values {
		from |= cd.tracer.Of(f, v)
	}
	return from&^ir.FromConst == ir.FromNondeterministic
}

// isReleasedLock reports whether n only tests or sets a key that f always deletes when it is done.
// That excludes a concurrent delivery, but not a later one.
func (cd *code) isReleasedLock(f *ir.Func, n *ir.Node) bool {
	taken := cd.checks.callAccesses(f, n)
	if len(taken) == 0 || !taken[0].External {
		return false
	}
	return memo.Get(&cd.releasedLocks, ir.Call{Func: f, Node: n}, func(ir.Call) bool { return cd.releases(f, n, taken) })
}

// releases computes isReleasedLock, given the accesses of n.
func (cd *code) releases(f *ir.Func, n *ir.Node, taken accessList) bool {
	lock := taken[0]
	isElsewhere := func(x Access) bool { return !x.SeemsToShareStore(lock) }
	// A map has one purpose. One Redis holds both locks and records, which a lookup may be for.
	if taken.has(isElsewhere) || !lock.Memory && (len(taken) > 1 || lock.Op != ir.KeySetIfAbsent) {
		return false
	}
	for release := range f.Calls() {
		accesses := cd.checks.callAccesses(f, release)
		if release == n || len(accesses) != 1 || isElsewhere(*accesses[0]) {
			continue
		}
		deletes := accesses[0].Op == ir.KeyDelete || accesses[0].Op == ir.KeyScript
		sameKey := release.SharesOrigin(n) || lock.Memory && release.Kind == ir.NodeDefer
		if deletes && sameKey && cd.alwaysReleases(f, n, release, lock.Memory) {
			return true
		}
	}
	return false
}

// alwaysReleases reports whether the call release of f deletes the key of n after a success too.
func (cd *code) alwaysReleases(f *ir.Func, n, release *ir.Node, inMemory bool) bool {
	// A closure, or a helper that gets the error, may release only on failure.
	mayKeepKey := func(g *ir.Func) bool {
		seesError := g.Parent != "" || slices.ContainsFunc(g.Params, func(q ir.Param) bool { return q.Type == "error" })
		return seesError && len(g.Blocks) > 1 && slices.ContainsFunc(g.Blocks, func(b ir.Block) bool { return b.If != nil })
	}
	switch g := cfg.GraphOf(f); {
	case slices.ContainsFunc(cd.Callees(f, release), mayKeepKey):
		return false
	case release.Kind == ir.NodeDefer:
		return true
	case release.StartsGoroutine(), !inMemory, !g.Before(n, release): // it may be meant to expire
		return false
	default:
		isOptional := func(d cfg.Decision) bool {
			follows := g.Follows(g.BlockOf(n), d.Index) && !TestsResult(d.Block, n)
			return follows && (!d.If.TestsError() || d.Outcome() != ir.No)
		}
		return !slices.ContainsFunc(g.Decisions(release), isOptional)
	}
}

// testsReleasedLock reports whether branch tests a call that satisfies isReleasedLock.
func (cd *code) testsReleasedLock(f *ir.Func, branch *ir.Predicate) bool {
	return slices.ContainsFunc(branch.Calls, func(t ir.CallTest) bool { return cd.isReleasedLock(f, f.Nodes[t.Node]) })
}

// reactionTo returns what the function of at does about its call when the call n has given the
// signal, through the calls below.
func (cd *code) reactionTo(n *ir.Node, by signal, at ir.Call, below ...ir.Call) reaction {
	return cd.checks.lostClaim(at.Func, n, by, below...).reactionTo(at)
}

// onward returns the calls that lead from at to the end of chain, or only at if it is in middleware.
func onward(at ir.Call, chain *paths.Chain) []ir.Call {
	if i := slices.Index(chain.Path, at); i >= 0 {
		return chain.Path[i:]
	}
	return []ir.Call{at}
}

// passesError reports whether f may fail because its call n does.
func (cd *code) passesError(f *ir.Func, n *ir.Node) bool {
	return n.Kind == ir.NodeCall && n.ErrResult && cd.checks.lostClaim(f, n, byError).isPassedOn()
}
