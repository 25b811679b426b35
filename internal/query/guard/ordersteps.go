package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file recognizes the writes that another statement of their transaction orders.

// checkClaims finds an earlier guarded update of the same entity whose row count decides on the write:
//
//	UPDATE payments SET status = 'paid' WHERE order_id = $1 AND status = 'pending'
//	if n == 0 { return nil }
//	UPDATE orders SET status = 'confirmed' WHERE id = $1
//
// That update locks its row until both commit, so its guard covers the write. That of a row
// with another key does not: each of a customer's payments passes its own, in any order.
func (q *orderingQuery) checkClaims() (out []Ordering) {
	fd, write := q.finder, step(q.chain.Path)
	isCounted := func(x Access) bool {
		return x.Effect != nil && x.Effect.Op == catalog.Update && !x.Node.ResultsIgnored && len(store.ConditionColumns(x.Effect)) > 1
	}
	if !fd.inTransaction(q.chain) {
		return nil
	}
	for _, claim := range fd.stepsWith(q.chain, fd.indexed(stepKind{class: countedUpdateSteps}, isCounted)) {
		fork, e := ir.Fork(claim, write), claim.effect()
		if fork < 0 || claim.mayMiss(write) || !fd.sharesKey(claim, q.chain, q.o) && !q.looksUpByKey(claim) {
			continue
		}
		chain := &paths.Chain{Handler: q.chain.Handler, Path: claim, Tracer: q.chain.Tracer}
		o, signal := store.AnyOverwrite(e, chain), fd.checks.signalOf(claim[len(claim)-1].Func, claim.node(), e)
		switch {
		case o == nil, !decisive(fd.newOrderingQuery(chain, o, e.TableID()).checkConditions()).IsSafe():
		case paths.TransactionsOf(fd.prog).Share(claim, write) != paths.Together:
		case fd.checks.lostClaim(claim[fork].Func, claim[fork].Node, signal, claim[fork+1:]...).reactionTo(write[fork:]...) == stops:
			why := verdict.ConditionalWrite.With("that of " + tableOf(e))
			out = append(out, Ordering{Reason: why.At(claim.node().Pos.Start())})
		}
	}
	return out
}

// looksUpByKey reports whether claim selects a row that the delivery has found by the key of the write:
//
//	payment := paymentOf(e.Order)
//	settle(payment.ID); confirm(e.Order)
func (q *orderingQuery) looksUpByKey(claim step) (found bool) {
	fd := q.finder
	hasOtherKey := func(query step) bool { return claim.mayFollow(query) && !fd.sharesKey(query, q.chain, q.o) }
	for _, c := range claim.row() {
		if fd.sourcesOf(c.operand)&^(ir.FromConst|ir.FromStored) != 0 {
			return false
		}
		for _, r := range fd.tracer.ReadsAt(c.path, c.value) {
			queries := fd.queriesOf(q.chain, r)
			if found = len(queries) > 0 && !slices.ContainsFunc(queries, hasOtherKey); !found {
				return false
			}
		}
	}
	return found
}

// sharesKey reports whether s selects its row by nothing but constants and the values that
// select the row of o, the write that ends chain.
func (cd *code) sharesKey(s step, chain *paths.Chain, o *store.Overwrite) bool {
	key := slices.DeleteFunc(s.row(), func(c rowColumn) bool { return cd.sourcesOf(c.operand) == ir.FromConst })
	isOther := func(c rowColumn) bool {
		return !slices.ContainsFunc(o.Key(), func(value *ir.Lineage) bool {
			return cd.haveSameInputs(operand{chain.Path, value}, c.operand)
		})
	}
	return len(key) > 0 && !slices.ContainsFunc(key, isOther)
}

// CopiesLockedRow reports whether the write o, which ends chain, takes a column from the row with the same
// key in another table, and holds the lock of that row. However late the message is, the copy is current.
func (fd *Finder) CopiesLockedRow(chain *paths.Chain, o *store.Overwrite, table ir.TableID, set *valueflow.Assignment) bool {
	if set.From&^ir.FromConst != ir.FromStored || len(chain.Consts(o.ValueOf(set.Name))) > 0 {
		return false
	}
	mayBeStale := func(query step) bool {
		isOwnLock := func(lock step) bool { return slices.Equal(lock, query) && !lock.effect().SkipLocked }
		return !fd.sharesKey(query, chain, o) || !slices.ContainsFunc(fd.locksOver(query, chain), isOwnLock)
	}
	reads := chain.Reads(o.ValueOf(set.Name))
	for _, r := range reads {
		if r.TableID().MayBe(table) {
			return false
		}
		if queries := fd.queriesOf(chain, r); len(queries) == 0 || slices.ContainsFunc(queries, mayBeStale) {
			return false
		}
	}
	return len(reads) > 0
}
