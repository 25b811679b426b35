// Package requirements reports code that breaks a requirement, which is a rule that your
// team states under "require" in .deliverylint.yml.
//
// It reports nothing until you state one. For example, "no-pool-write-in-tx: true" forbids
// a write that bypasses an open transaction:
//
//	tx, err := db.Begin()
//	db.Exec("UPDATE orders SET paid = true WHERE id = $1", id) // wrong: uses db
//
// Instead, make the write through the transaction:
//
//	tx, err := db.Begin()
//	tx.Exec("UPDATE orders SET paid = true WHERE id = $1", id)
//
// # Categories
//
// pool-write: a write bypasses the open transaction, so a rollback does not undo it. The
// requirement "no-pool-write-in-tx" forbids that.
//
//	tx, err := db.Begin()
//	db.Exec("UPDATE orders SET paid = true WHERE id = $1", id)
//
// not-with-change: a row, such as an outbox event, and the change that it belongs to can
// commit separately. The requirement "in-transaction" forbids that.
//
//	tx.Commit()
//	db.Exec("INSERT INTO outbox (event) VALUES ($1)", event)
//
// Instead, write the row before the commit, in the same transaction:
//
//	tx.Exec("INSERT INTO outbox (event) VALUES ($1)", event)
//	tx.Commit()
//
// unguarded-write: a column is overwritten whatever value it holds, so a late write can
// undo a newer one. The requirement "guarded" forbids that for the columns that it lists.
//
//	db.Exec("UPDATE orders SET status = $2 WHERE id = $1", id, status)
//
// Instead, compare the stored value in the statement:
//
//	db.Exec("UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'open'", id)
//
// not-idempotent: a redelivery repeats a write or an external call. The requirement
// "idempotent-handlers" forbids that.
//
//	db.Exec("UPDATE wallets SET cents = cents + $2 WHERE id = $1", m.Wallet, m.Cents)
//
// Instead, record the message in the same transaction, and skip a duplicate:
//
//	if first, err := inbox.Once(ctx, tx, "wallets", m.ID); err != nil || !first {
//		return err
//	}
//	tx.Exec("UPDATE wallets SET cents = cents + $2 WHERE id = $1", m.Wallet, m.Cents)
//
// cannot-verify: the analysis cannot tell whether the code meets a requirement, for example
// because it cannot determine the SQL text.
//
//	db.Exec(queries[name], id)
//
// Instead, pass constant SQL text, or declare the statement above a function that does
// nothing else:
//
//	//deliverylint:sql UPDATE orders SET status = 'paid' WHERE status = 'open'
//	func markPaid(db *sql.DB, id string) error
//
// # Repair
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
