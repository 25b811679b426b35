// Package requirements reports code that breaks a requirement, which is a rule that your
// team states under "require" in .deliverylint.yml.
//
// It reports nothing until you state one. For example, "no-pool-write-in-tx: true" forbids
// a write that bypasses an open transaction:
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
// undo a newer one. The requirement "guarded" forbids that for the columns that it lists.
//
// Instead, compare the stored value in the statement.
//
// not-idempotent: a redelivery repeats a write or an external call. The requirement
// "idempotent-handlers" forbids that.
//
// Instead, record the message in the same transaction, and skip a duplicate.
//
// cannot-verify: the analysis cannot tell whether the code meets a requirement, for example
// because it cannot determine the SQL text.
//
// Instead, pass constant SQL text, or declare the statement with a //deliverylint:sql comment
// above a function that does nothing else.
//
// # How to fix
//
// This rule has no fixes.
//
// # Settings
//
// "deliverylint config init" proposes requirements that fit your code. A requirement that
// matches no code makes the run fail with exit code 2.
//
// # Limits
//
// Requirements also apply to functions that nothing calls yet. The exception is a helper
// that takes a transaction, which is checked together with each of its callers.
//
// Tools that analyze one package at a time, such as Bazel's nogo, check no requirement.
package requirements
