package outboxrelay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file checks that two instances of a relay do not send the same rows.

func (r *relay) checkLocks() {
	r.pass.NewWalker(&r.timeline).WalkFunc(r.pass.Prog.IR.Outermost(r.Func).Symbol)
	if !r.timeline.read.seen && r.Func.Parent != "" {
		r.pass.NewWalker(&r.timeline).WalkFunc(r.Func.Symbol)
	}
	for _, read := range r.Reads {
		r.checkLock(read)
	}
}

func (r *relay) checkLock(read recovery.Statement) {
	site := siteOf(verdict.RelayStep, read.Query)
	// A call may run the query of one of several stores. The proof for one must not stand for all.
	isShared := slices.ContainsFunc(r.Reads, func(other recovery.Statement) bool {
		loadsItsRows := read.ComparesKey() && recovery.Precedes(other.Query, read.Query)
		return !other.Is(read) && !loadsItsRows && siteOf(verdict.RelayStep, other.Query).At == site.At && r.exclusion(other).IsSafe()
	})
	if why := r.exclusion(read); why.IsValid() {
		if !r.pass.SkipOptional || why.IsSafe() || why.IsObserved || isShared {
			r.pass.Add(site, why)
		}
		return
	}
	endsEarly := r.lockEndsEarly(read)
	if r.pass.SkipOptional && !endsEarly {
		if isShared {
			r.pass.Add(site, verdict.PossibleLock.With("only another query of this call is shown to claim its rows"))
		}
		return
	}
	next := r.Updates()
	if len(next) == 0 {
		next = r.Marks()
	}
	work := next[0].Query
	if len(r.Sends()) > 0 {
		work = r.Sends()[0]
	}
	at, t := siteOf(verdict.RelayStep, work).At.Node, r.timeline
	problem, step := "selects rows of %s with no lock or claim until %s (%s)", "selects the rows without a lock"
	inTx := false
	switch {
	case locksRows(read):
		problem, step = "locks rows of %s, but the lock ends before %s (%s)", "locks the rows only until its transaction ends"
	case t.holdsSends() && t.holds(r.Updates()...) && !t.mark.outside && !r.pass.Prog.Store.UsesOnlySQLite():
		step, inTx = "selects the rows in the transaction that marks them, but does not lock them", true
	}
	name, former := category.NotLocked, ""
	if endsEarly {
		name, former = category.LockEndsEarly, category.NotLocked
	}
	f := r.pass.Warn(site, name, site.At.Node.Text+" "+fmt.Sprintf(problem, r.Table.Name, at.Text, check.Place(site.At.Func, at.Pos))+": two instances deliver the same rows",
		check.Step(read.Leaf().Node, step), check.Step(at, "runs in every instance that has selected them"))
	if f != nil {
		f.UnlockedInTx, f.FormerCategory = inTx, former
	}
	if f != nil && endsEarly && len(r.Sends()) > 0 {
		f.Mark = r.pass.DescribeCall(next[0].Leaf())
	}
}

// lockEndsEarly reports whether read asks for a lock that is shown to protect neither a send nor a write.
// The work on business rows may have a guard of its own.
func (r *relay) lockEndsEarly(read recovery.Statement) bool {
	t := r.timeline
	return r.SendsMessages() && locksRows(read) && t.read.seen && !t.send.held && !t.writeHeld && len(r.Updates()) > 0
}

func locksRows(read recovery.Statement) bool {
	return read.Effect.Lock || read.Effect.SkipLocked || slices.ContainsFunc(read.Effect.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "lock" })
}

// exclusion explains why two instances do not select the same rows with read, or why that
// is unknown.
func (r *relay) exclusion(read recovery.Statement) verdict.Reason {
	t, locks := r.timeline, locksRows(read)
	keepsLock := locks && t.read.locking[read.Library] // beyond the end of the statement
	if keepsLock && t.holds(r.Updates()...) && (t.holdsSends() || len(r.Sends()) == 0) {
		return verdict.RelayLocked.With("the rows stay locked until they are marked")
	}
	for _, claim := range r.Claims() {
		if why := r.exclusionBy(claim, read, keepsLock); why.IsValid() {
			return why
		}
	}
	callers := r.index.Callers(r.Func)
	if why := cmp.Or(r.guards.InstanceLock(read.Path, callers), r.election()); why.IsValid() {
		return why
	}
	for _, send := range r.Sends() { // each row may be locked on its own
		if why := r.guards.InstanceLock(send.Path, nil); why.IsValid() && !locks {
			return verdict.PossibleLock.With(why.Detail).At(why.Pos)
		}
	}
	switch s := read.Effect.Statement; {
	case s != nil && (s.Partial || s.Verb == sqltext.VerbUnknown):
		return verdict.SQLUnresolved.Reason()
	case s != nil && s.Lock == sqltext.LockAdvisory:
		return verdict.PossibleLock.With("an advisory lock")
	case locks && (!t.read.seen || t.read.inTx && !t.send.seen && len(r.Sends()) > 0):
		return verdict.NotVisited.Reason()
	case locks && !t.read.inTx && !t.read.inPool && (len(callers) == 0 || r.mayBeginBefore(read)):
		return verdict.CallerTransaction.Reason()
	case locks && !t.read.inTx && read.Effect.Class != catalog.Pool && slices.ContainsFunc(callers, recovery.MayBeginTransaction):
		return verdict.CallerTransaction.Reason()
	case !locks && r.pass.Prog.Store.UsesOnlySQLite():
		return verdict.PossibleLock.With("an SQLite database usually belongs to one process")
	}
	if !r.pass.Prog.IR.Whole && !locks { // an importer may elect a leader
		if file := r.pass.Prog.Store.Repository().Find(mayElectLeader); file != "" {
			return verdict.NeedsModule.With(file)
		}
	}
	return verdict.Reason{}
}

// exclusionBy is like exclusion for one claim. keepsLock reports whether the lock of read outlasts its statement.
func (r *relay) exclusionBy(claim, read recovery.Statement, keepsLock bool) verdict.Reason {
	if recovery.Fork(read.Query, claim.Query) < 0 && !slices.Equal(read.Path, claim.Path) {
		return verdict.Reason{} // the claim belongs to another store
	}
	t, at := r.timeline, claim.Leaf().Node
	claims := verdict.RelayLocked.With(at.Text + " claims the rows").At(at.Pos.Start())
	mayClaim := verdict.PossibleLock.With(at.Text).At(at.Pos.Start())
	self := r.Transition(claim, claim)
	excludesItself := self >= recovery.Removed && !claim.Deletes() // a second run does not match the same rows
	isQuery, locks := claim.Is(read), locksRows(read)
	isUnderLock, isCounted := keepsLock && t.holds(claim), !claim.Library.ResultsIgnored
	switch {
	case isQuery && claim.Deletes(): // DELETE ... RETURNING gives each row to one instance
		return claims
	case isQuery && locks && (excludesItself || t.holdsSends()): // its lock lasts until the rows are hidden or sent
		return claims
	case isUnderLock && r.Transition(read, claim) >= recovery.Removed: // the rows leave the query before their lock ends
		return claims
	case !isQuery && excludesItself && isCounted: // the row count tells an instance whether it has won
		return claims
	case !isQuery && excludesItself && recovery.Precedes(claim.Query, read.Query): // the query loads what was claimed before
		return claims
	case isQuery && locks && self == recovery.StillSelected && t.read.inPool: // the lock ends with the statement
		return verdict.PossibleLock.With(at.Text + " still selects the rows that it has claimed").At(at.Pos.Start()).Observed()
	case isQuery, isUnderLock: // it has the place of a claim, but is not shown to hide the rows
		return mayClaim
	case isCounted && (self != recovery.StillSelected || claim.Effect.Conditional): // its condition may admit only one instance
		return mayClaim
	}
	return verdict.Reason{}
}

// mayBeginBefore reports whether the relay may begin a transaction on its way to read.
func (r *relay) mayBeginBefore(read recovery.Statement) bool {
	calls := slices.DeleteFunc(slices.Collect(r.Func.Calls()), func(n *ir.Node) bool { return cfg.GraphOf(r.Func).Before(read.Path[0].Node, n) })
	for q := range r.index.EffectsUnder(r.Func, append(calls, read.Path[0].Node)...) {
		if q.Effect.Kind == catalog.Begin || q.Effect.Kind == catalog.RunInTx {
			return true
		}
	}
	return slices.ContainsFunc(read.Path, recovery.MayBeginTransaction)
}

func mayElectLeader(f store.File) bool {
	return f.IsGo() && f.InModule && !f.Analyzed && heuristic.LeaderText.Matches(f.Text)
}
