package publishoutsidetxfix

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file decides whether moving an event into a transaction is safe, so that -fix may do it without review.
//
// A safe edit changes only what a crash or a failed commit leaves behind. Just one form qualifies: the code
// already inserts the event as its last step before the commit, and rolls back if the insert fails.
// The fix then replaces only the handle:
//
//	if _, err := db.Exec(insertEvent, id); err != nil { // db becomes tx
//		return err
//	}
//	return tx.Commit()
//
// Any other edit changes the behavior for some input or error. Each such difference is added to the review
// as an assumption for the user to check, which makes the fix unsafe. In the text of an assumption,
// "the change" is what the transaction writes besides the event.

// assumeSameResults adds the assumptions under which the program behaves as before, if the call of r
// is replaced by one that stores the event at the given place.
func (v *review) assumeSameResults(r *row, at *place) {
	isOtherContext := func(arg ast.Expr) bool { return edit.IsContext(r.Info.TypeOf(arg)) && r.Source(arg) != at.ctx }
	if isMoved := at.pos != r.Call.Pos(); isMoved || !r.isInsert {
		v.assume("the change is not wanted if its event cannot be stored")
	} else {
		v.assumeHarmlessJoin(r.Site)
	}
	switch {
	case !r.isInsert: // the broker's errors used to reach the caller, and now reach the relay
		v.assume("the relay gets past a message that the broker refuses, such as one that is too large")
	case at.ctx != "" && slices.ContainsFunc(r.Call.Args, isOtherContext): // the old context may have another deadline
		v.assume(r.CalleeName(r.Call) + " can use the context of the transaction")
	}
}

// assumeHarmlessJoin adds the assumptions under which the write at s behaves as before, if it stays where
// it is but runs in the open transaction. It adds none for the safe form above.
func (v *review) assumeHarmlessJoin(s *edit.Site) {
	if !facts.IsLastBeforeCommit(s) {
		v.assume("the write is not wanted if the function fails before its commit")
	}
	if !facts.InsertsGivenValues(s) {
		v.assume(s.CalleeName(s.Call) + " may see the uncommitted change, " +
			"and take the start of the transaction for the time")
	}
}
