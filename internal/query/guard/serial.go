package guard

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds what may keep two deliveries from running a call at the same time.

// Serialization returns the first reason that the cases give why two deliveries may be
// unable to run a call at the same time. It tries each chain from a handler to the call.
// The cases are [Finder.PartitionOrder] and [Finder.EnclosingLock].
func (fd *Finder) Serialization(at ir.Call, cases ...verdict.Case[*paths.Chain]) verdict.Reason {
	chains := fd.To(at.Func, at.Node)
	if len(chains) == 0 {
		chains = append(chains, *fd.FromFrames([]ir.Call{at}))
	}
	for i := range chains {
		if why := verdict.FirstCase(&chains[i], cases...); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// PartitionOrder recognizes a consumer of a log such as Kafka, which is likely to handle
// two messages about one entity in turn. It does not separate two copies of one message,
// which a rebalance gives to different consumers.
func (fd *Finder) PartitionOrder(chain *paths.Chain) verdict.Reason {
	if !fd.usesPartitionedLog(chain) {
		return verdict.Reason{}
	}
	return verdict.PossibleGuard.With("the order of a partition")
}

// EnclosingLock recognizes a lock, a claim or an isolated transaction before the end of
// the chain, such as SELECT pg_advisory_xact_lock($1). It is only likely, because neither
// the key of the lock nor its release is examined.
func (fd *Finder) EnclosingLock(chain *paths.Chain) verdict.Reason {
	for i, at := range chain.Path {
		// A call on the chain counts if it wraps a closure, as WithLock does.
		wraps := i+1 < len(chain.Path) && chain.Path[i+1].Func.Parent == at.Func.Symbol
		for n := range at.Func.Calls() {
			encloses := cfg.GraphOf(at.Func).Before(n, at.Node) || (n == at.Node && wraps)
			switch {
			case !encloses:
			case fd.isNamedLock(at.Func, n), // unread code is named like a lock
				n == at.Node && fd.locksAroundClosure(chain.Path[i:]),                     // the wrapper locks for its closure
				n == at.Node && wraps && fd.claimsBeforeClosure(at, chain.Path[i+1].Func), // the wrapper claims the message for it
				n != at.Node && fd.keepsLock(chain.UpTo(at.Func), n),                      // an earlier call leaves a lock held
				n != at.Node && fd.stoppingClaim(at, n, ir.TableID{}).IsSafe():            // an earlier claim admits one delivery
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return verdict.Reason{}
}

// claimsBeforeClosure reports whether the helper that at calls runs closure only after a claim that admits one delivery:
//
//	func once(id string, work func() error) error { if !claim(id) { return nil }; return work() }
func (fd *Finder) claimsBeforeClosure(at ir.Call, closure *ir.Func) bool {
	followsClaim := func(call ir.Call) bool {
		return fd.follows(call, func(_ *ir.Func, n *ir.Node) bool { return fd.stoppingClaim(call, n, ir.TableID{}).IsSafe() })
	}
	isUnclaimed := func(path []ir.Call) bool { return !slices.ContainsFunc(path, followsClaim) }
	ways := fd.callbackPaths(at, closure)
	return len(ways) > 0 && !slices.ContainsFunc(ways, isUnclaimed)
}

// OptimisticLock recognizes a write that requires the version which was read:
//
//	UPDATE accounts SET balance = $2, version = version + 1 WHERE id = $1 AND version = $3
//
// Only one of two concurrent deliveries changes the row, and the other is likely to stop.
// That also protects the other writes of the handler.
func (fd *Finder) OptimisticLock(chain *paths.Chain) verdict.Reason {
	requiresVersion := func(e *ir.Effect) bool {
		return paths.IsWrite(e) && e.Op != catalog.Insert && e.Op != catalog.Delete && slices.ContainsFunc(store.ConditionColumns(e), heuristic.VersionColumn.Matches)
	}
	for _, at := range fd.footprintOf(chain.Path[0].Func).statements {
		if at.Node.HasEffect(requiresVersion) {
			return atCall(verdict.PossibleGuard, at.Node)
		}
	}
	return verdict.Reason{}
}

// RaceGuard returns a reason if something other than the Racy guard may stop the second of two
// concurrent deliveries. A lock must precede the test, since it does not refresh what that has read.
func (fd *Finder) RaceGuard(chain *paths.Chain, racy Evidence) verdict.Reason {
	toTest := *chain
	locksItself := fd.mayLock(chain.UpTo(racy.Test.Func), racy.Test.Node)
	if i := slices.Index(chain.Path, racy.Guarded); i >= 0 && !locksItself {
		toTest.Path = append(slices.Clone(chain.Path[:i]), racy.Test)
	}
	why := verdict.FirstCase(&toTest, fd.EnclosingLock)
	if paths.TransactionsOf(fd.prog).Place(chain.Path) != paths.Outside {
		why = cmp.Or(why, verdict.FirstCase(racy.Test, fd.isolatedRead))
	}
	if !why.IsValid() && fd.sharesSQLiteTx(fd.queriesBehind(toTest.Path), chain.Path) {
		return verdict.PossibleGuard.With("SQLite has one writer at a time")
	}
	if fd.mayHaveReadVersion(&toTest) {
		why = cmp.Or(why, verdict.FirstCase(chain, fd.OptimisticLock))
	}
	return why
}

// sharesSQLiteTx reports whether the queries run in the transaction of write, and the database appears to be
// SQLite. Its transactions are serializable: of two that read and then write, one fails with SQLITE_BUSY.
func (cd *code) sharesSQLiteTx(queries []step, write step) bool {
	mayBeApart := func(query step) bool { return paths.TransactionsOf(cd.prog).Share(query, write) != paths.Together }
	return len(queries) > 0 && !slices.ContainsFunc(queries, mayBeApart) && cd.prog.Store.UsesOnlySQLite()
}

// queriesBehind returns the reads that the last call of path makes, itself or in its callees.
func (cd *code) queriesBehind(path step) []step {
	return slices.DeleteFunc(slices.Clone(cd.databaseSteps(path[0].Func)), func(s step) bool {
		return len(s) < len(path) || !slices.Equal(s[:len(path)], path) || s.effect().Kind != catalog.Read
	})
}

// isolatedRead recognizes a test that reads through an open transaction of a store such as Firestore,
// which aborts one of two that conflict. It is only likely, because the record may be written elsewhere.
func (fd *Finder) isolatedRead(test ir.Call) verdict.Reason {
	isIsolated := func(x Access) bool {
		readsTx := isLookup(x) && x.Effect != nil && x.Effect.Class == catalog.Tx
		return readsTx && x.Node.Entry != nil && x.Node.Entry.DetectsWriteConflicts()
	}
	hasOwnTx := summary.CallReaches(fd.prog.Summary, test.Node, ir.Transacts)
	if hasOwnTx || !fd.checks.callAccesses(test.Func, test.Node).has(isIsolated) {
		return verdict.Reason{}
	}
	return atCall(verdict.PossibleGuard, test.Node)
}

// mayHaveReadVersion reports whether the last call of chain, or an earlier one, reads more than an inbox.
// A version that is read after a test is current for the second delivery too.
func (fd *Finder) mayHaveReadVersion(chain *paths.Chain) bool {
	reads := func(f *ir.Func, n *ir.Node) bool {
		return fd.checks.callAccesses(f, n).has(func(x Access) bool { return isLookup(x) && !isInboxAccess(x) })
	}
	test := chain.Path[len(chain.Path)-1]
	return reads(test.Func, test.Node) || slices.ContainsFunc(chain.Path, func(at ir.Call) bool { return fd.follows(at, reads) })
}
