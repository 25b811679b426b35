// Package requirements reports code that breaks a requirement, which is a rule that your
// team states under "require" in .deliverylint.yml.
//
// The rule reports nothing until you add a requirement. For example, "no-pool-write-in-tx: true"
// forbids a write that bypasses an open transaction:
//
//	if _, err := db.Exec(`UPDATE orders SET state = 'canceled' WHERE id = $1`, id); err != nil { // uses db
//		return err
//	}
//	return tx.Commit()
//
// Instead, make the write through the transaction:
//
//	if _, err := tx.Exec(`UPDATE orders SET state = 'canceled' WHERE id = $1`, id); err != nil {
//		return err
//	}
//	return tx.Commit()
//
// # Categories
//
// pool-write: a write bypasses the open transaction, so a rollback does not undo it. The
// requirement "no-pool-write-in-tx" forbids that.
//
// not-with-change: a row, such as an outbox event, and the change that it belongs to can
// commit separately. The requirement "in-transaction" forbids that.
//
// Instead, write the row before the commit, in the same transaction.
//
// unguarded-write: a column is overwritten whatever value it holds, so an out-of-order write can
// undo a newer one. The requirement "guarded" forbids that for the columns that you list under
// it.
//
// Instead, check the stored value in the WHERE clause of the statement.
//
// not-idempotent: a redelivery repeats a write or an external call. The requirement
// "idempotent-handlers" forbids that.
//
// Instead, record the message ID in the same transaction as the write, and skip a message whose
// ID is already recorded.
//
// cannot-verify: the analysis cannot tell whether the code meets a requirement, for example
// because it cannot determine the SQL text.
//
// Instead, pass the SQL text as a constant. Alternatively, move the call into a function that
// does nothing else, and declare the statement in a //deliverylint:sql comment above that
// function.
//
// # How to fix
//
// This rule has no automatic fixes.
//
// # Settings
//
// "deliverylint config init" suggests requirements that fit your code. If a requirement matches
// no code, the run fails with exit code 2.
//
// # Limits
//
// Requirements also apply to functions that nothing calls yet. The exception is a helper function
// that takes a transaction as a parameter: the rule checks such a helper only as part of each
// function that calls it.
//
// Requirements are not checked when deliverylint runs inside a tool that analyzes one package at
// a time, such as Bazel's nogo.
package requirements
