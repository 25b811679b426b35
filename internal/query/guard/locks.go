package guard

import (
	"go/types"
	"slices"
	"strings"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the locks that make one delivery wait for another:
//
//	tx.QueryRow("SELECT status FROM orders WHERE id = $1 FOR UPDATE", id)
//	tx.Exec("SELECT pg_advisory_xact_lock($1)", id)
//	rdb.SetNX(ctx, key, 1, ttl)
//
// A call takes a lock if it does so by itself (locksByItself) or through a callee (takesLock).
// It keeps the lock unless that is a row lock outside a transaction, which ends with its
// statement (keepsLock). A lock that is kept can help to prove a guard; see atomic.go. Unread
// code that is named like a lock (mayLock) only raises a doubt; see serial.go.
//
// None of these three steps examines which row or key is locked.

// A lockFinder answers which locks and transactions surround a call.
type lockFinder struct {
	*code
	locking    memo.Search[*ir.Func, bool]
	namedLocks memo.Search[*ir.Func, bool]
	ownLocks   nodeMemo[bool] // see locksByItself
	locks      lazy[*stepIndex]
	// lastLocks holds the locks around lastPath. A search asks for them once for each query that it finds.
	lastPath  []ir.Call
	lastLocks []step
}

// LocksRows reports whether fn, its closures or their callees contain a locking
// read such as SELECT FOR UPDATE. It does not check which row is locked or on which
// path.
func LocksRows(p *model.Program, fn *types.Func) bool {
	top, cs := typeutil.FuncName(fn), NewChecks(p)
	locks := func(x Access) bool { return isLookup(x) && x.Effect != nil && isLockingRead(x.Effect) }
	for f := range p.IR.All() {
		if p.IR.Outermost(f).Symbol == top && cs.funcAccesses(f.Symbol).has(locks) {
			return true
		}
	}
	return false
}

// isLockingRead reports whether the statement or query builder of e requests a row
// lock.
func isLockingRead(e *ir.Effect) bool {
	return e.Lock || slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "lock" })
}

// keepsLock reports whether n, a call in the last function of chain, takes a lock that outlasts it.
func (fd *lockFinder) keepsLock(chain *paths.Chain, n *ir.Node) bool {
	return fd.takesLock(chain.Path[len(chain.Path)-1].Func, n) && !fd.locksOutsideTx(endingIn(chain, n).Path)
}

// mayLock is like keepsLock, but also accepts a call that is named as if it did.
func (fd *lockFinder) mayLock(chain *paths.Chain, n *ir.Node) bool {
	return fd.isNamedLock(chain.Path[len(chain.Path)-1].Func, n) || fd.keepsLock(chain, n)
}

// isNamedLock reports whether n or its callees call unread code that is named like a lock.
func (fd *lockFinder) isNamedLock(f *ir.Func, n *ir.Node) bool {
	return heuristic.LockFunc.Matches(fd.unreadName(f, n)) || slices.ContainsFunc(fd.Callees(f, n), fd.holdsNamedLock)
}

// holdsNamedLock reports whether g takes such a lock for its caller or its callback. A helper that
// releases the lock again, as a logger does, protects only its own data.
func (fd *lockFinder) holdsNamedLock(g *ir.Func) bool {
	return memo.Visit(&fd.namedLocks, g, func() bool {
		locks, releases := 0, 0
		for n := range g.Calls() {
			if heuristic.UnlockFunc.Matches(fd.unreadName(g, n)) {
				releases++
			} else if !n.CallsParameter() && fd.isNamedLock(g, n) {
				locks++
			}
		}
		return locks > releases || locks > 0 && g.Any((*ir.Node).CallsParameter)
	})
}

// takesLock reports whether n or its callees take a lock that excludes other
// processes.
func (fd *lockFinder) takesLock(f *ir.Func, n *ir.Node) bool { return fd.takesLockBeside(f, n, nil) }

// takesLockBeside is like takesLock, but disregards the locks of closure, which may be nil.
func (fd *lockFinder) takesLockBeside(f *ir.Func, n *ir.Node, closure *ir.Func) bool {
	if fd.ownLocks.get(f, n, func() bool { return locksByItself(n) }) {
		return true
	}
	if n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool { return g != closure && fd.takesLockIn(g) })
}

// locksByItself reports whether n takes a lock other than through a callee.
func locksByItself(n *ir.Node) bool {
	if n.KeyAccess != nil && n.KeyAccess.Op == ir.KeySetIfAbsent && !n.KeyAccess.Memory {
		return true
	}
	if slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
		return isLockingRead(&e) || e.Kind == catalog.Dedupe || (e.Statement != nil && e.Statement.Lock != sqltext.LockNone)
	}) {
		return true
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return v != nil && (v.Kind == ir.ValueConst || v.Kind == ir.ValueSQL) && sqltext.MentionsSerializable(v.Name)
	})
}

func (fd *lockFinder) takesLockIn(g *ir.Func) bool {
	return memo.Visit(&fd.locking, g, func() bool {
		return g.Any(func(n *ir.Node) bool {
			// A callback is examined where it is passed. Here it would stand for those of all callers.
			return n.IsCall() && !n.CallsParameter() && fd.takesLock(g, n)
		})
	})
}

// locksOutsideTx reports whether the last call of path only locks a row outside any transaction.
// Such a lock ends with its statement.
func (fd *lockFinder) locksOutsideTx(path []ir.Call) bool {
	at := path[len(path)-1]
	if at.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Read && tableOf(e) != "" }) {
		return paths.TransactionsOf(fd.prog).Place(path) == paths.Outside
	}
	var locks []ir.Call
	for _, g := range fd.Callees(at.Func, at.Node) {
		for n := range g.Calls() {
			if fd.takesLock(g, n) {
				locks = append(locks, ir.Call{Func: g, Node: n})
			}
		}
	}
	return len(locks) == 1 && !paths.OnPath(path, locks[0].Func) && fd.locksOutsideTx(append(path, locks[0]))
}

// locksOver returns the locks that may be held from query until the write that ends chain commits.
func (fd *lockFinder) locksOver(query step, chain *paths.Chain) []step {
	if !slices.Equal(fd.lastPath, chain.Path) {
		index := fd.locks.get(func() *stepIndex { return &stepIndex{selects: fd.takesLock} })
		fd.lastPath, fd.lastLocks = slices.Clone(chain.Path), fd.stepsWith(chain, index)
	}
	locks := slices.Clone(fd.lastLocks)
	for i, at := range chain.Path {
		if at.Node.Entry != nil && fd.locksAroundClosure(chain.Path[i:]) { // an isolated transaction
			locks = append(locks, chain.Path[:i+1])
		}
	}
	return slices.DeleteFunc(locks, func(lock step) bool {
		isNew := func(key operand) bool { return isClock(fd.sourcesOf(key)) }
		switch kind := lock.effect().Kind; {
		case lock.mayMiss(query), lock.admitsOthers(), slices.ContainsFunc(lock.lockKeys(), isNew):
			return true
		case kind == catalog.Read: // it ends with its transaction
			return fd.areApart(lock, chain.Path)
		case kind == catalog.Dedupe, lock.node().KeyAccess != nil: // it is outside the database
			return false
		}
		return fd.areApart(query, chain.Path) // an isolation level covers only its own transaction
	})
}

// makesOthersWait reports whether lock is known to keep a second delivery from query until write has committed.
func (fd *lockFinder) makesOthersWait(lock, query, write step) bool {
	mayDiffer := func(key operand) bool { return !(fd.sourcesOf(key) | ir.FromMessage).IsOnlyMessage() }
	switch s := lock.effect().Statement; {
	case s == nil, s.SkipLocked, s.Lock != sqltext.LockUpdate && s.LockFunc != "PG_ADVISORY_XACT_LOCK":
		return false
	case !lock.alwaysPrecedes(query), slices.ContainsFunc(lock.lockKeys(), mayDiffer), fd.locksOtherKey(lock, query):
		return false
	}
	return paths.TransactionsOf(fd.prog).Share(lock, write) == paths.Together
}

// admitsOthers reports whether a second delivery can go on although the first holds the lock s.
func (s step) admitsOthers() bool {
	text := s.effect().Statement
	if text == nil {
		return false
	}
	isShared := text.Lock == sqltext.LockKeyShare || strings.HasSuffix(text.LockFunc, "_SHARED")
	return isShared || strings.HasPrefix(text.LockFunc, "PG_TRY_") && s.node().ResultsIgnored
}

// lockKeys returns the values that say what s locks.
func (s step) lockKeys() (keys []operand) {
	switch e := s.effect(); {
	case s.node().KeyAccess != nil:
		keys = append(keys, operand{s, s.node().KeyAccess.Key})
	case e.Statement != nil && e.Statement.Lock == sqltext.LockAdvisory:
		for _, value := range e.Data.Params {
			keys = append(keys, operand{s, value})
		}
	default:
		for _, c := range s.row() {
			keys = append(keys, c.operand)
		}
	}
	return keys
}

// locksOtherKey reports whether lock depends on a part of the message that does not select the row of
// query. Two messages about that row may then take different locks.
func (fd *lockFinder) locksOtherKey(lock, query step) bool {
	row := query.row()
	return len(row) > 0 && slices.ContainsFunc(lock.lockKeys(), func(key operand) bool {
		return !slices.ContainsFunc(row, func(c rowColumn) bool { return !fd.differ(key, c.operand) })
	})
}

// ReliesOnRowLock reports whether g makes no claim, and asks for a lock on the row that it reads.
func (g *Check) ReliesOnRowLock() bool {
	return len(g.Claims) == 0 && slices.ContainsFunc(g.Lookups, func(x Access) bool { return x.Effect != nil && isLockingRead(x.Effect) })
}
