package assignstatefix

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// This file makes a late message also skip the children of its row:
//
//	res, err := tx.Exec("UPDATE orders SET ... WHERE id = $1 AND version <= $2", ...)
//	if n, err := res.RowsAffected(); err != nil || n == 0 {
//		return err
//	}
//	tx.Exec("UPDATE order_items SET ... WHERE order_id = $1", ...)
//
// The lock of the row keeps the children of two messages from being mixed, so all must be in one transaction.

// A childSkip is a return after a guarded statement that has changed no row.
type childSkip struct {
	site        *edit.Site
	handling    *facts.Handling
	exit        *rewrite.Exit
	onNoRow     string
	assumptions []string
}

// skipChildren returns the return that skips the rest of the function of w, or nil if that does more than update children.
func (w *write) skipChildren() *childSkip {
	s := w.Site
	h, err := rewrite.Replaceable(s)
	tx := facts.OpenTx(s)
	switch {
	case err != nil, tx == nil, !facts.RunsInOpenTx(s), !h.Returns(), h.Narrowed:
		return nil
	case slices.Contains(facts.Databases(s.Module), "mysql"): // it does not count a row that keeps its values
		return nil
	}
	rest := s.Enclosing(edit.Final(h.Stmts())).Behind()
	if !w.OnlyUpdatesChildren(rest) {
		return nil
	}
	rollback, noRollback := rewrite.RollbackOf(tx)
	skip, noSkip := rewrite.ReturnEarly(s, rest, nil)
	exit, noExit := rewrite.ExitLike(s, h.Stmt.Pos(), rollback, h)
	if cmp.Or(noRollback, noSkip, noExit, w.CheckAlone(rest)) != nil {
		return nil
	}
	if !alwaysWrites(s, rest) {
		return nil
	}
	c := &childSkip{site: s, handling: h, exit: exit, onNoRow: skip.Text(rollback), assumptions: skip.Assumptions}
	if c.apply(s.Edits()) != nil {
		return nil
	}
	return c
}

// alwaysWrites reports whether each message makes all the writes of rest, in the transaction of s.
// Only then has a newer message overwritten whatever a late one would store. The writes must
// come first, each with the return of its error and nothing else.
func alwaysWrites(s *edit.Site, rest []ast.Stmt) bool {
	next := 0 // the index in rest at which the next write must be
	for _, stmt := range rest {
		for _, write := range facts.OuterCalls(s.File, stmt, facts.WritesStore) {
			h := facts.HandlingOf(write)
			if h == nil || !h.Returns() || slices.Index(rest, h.Stmt) != next || !facts.RunsInOpenTx(write) {
				return false
			}
			next += len(h.Stmts())
		}
	}
	return next > 0
}

func (c *childSkip) apply(e *edit.Edits) error {
	return rewrite.Outcome{OnError: c.exit.Text(e, "err", ""), OnNoRow: c.onNoRow}.Replace(e, c.site, c.handling)
}

// A skippingUpdate is an update that a [childSkip] follows.
type skippingUpdate struct {
	rewrite.Update
	skip *childSkip
}

// Apply adds both changes to e.
func (u skippingUpdate) Apply(e *edit.Edits) {
	u.Update.Apply(e)
	_ = u.skip.apply(e) // skipChildren has tried it
}
