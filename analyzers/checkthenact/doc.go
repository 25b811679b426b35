// Package checkthenact reports deduplication checks that are not atomic with the work they guard.
//
// A deduplicating handler checks whether it has seen a message, applies it, and records it.
// Unless the three steps are atomic, a crash or a concurrent delivery makes it apply the
// message twice, or never.
//
//	if found {
//		return nil
//	}
//	if err := c.process(ctx, e); err != nil {
//		return err
//	}
//	return c.handled.Add(ctx, e.ID)
//
// Instead, claim the message: insert its ID under a unique key, in the transaction of the work,
// and stop if the ID was already there.
//
//	res, err := tx.ExecContext(ctx, `INSERT INTO inbox (consumer, message_id) VALUES ('credits', $1)
//		ON CONFLICT DO NOTHING`, e.ID)
//	if err != nil {
//		return err
//	}
//	if n, err := res.RowsAffected(); err != nil || n == 0 {
//		return err // nil for a duplicate, which is then acknowledged
//	}
//
// # Categories
//
// record-outside-tx: the message is recorded after its work has committed. If the process crashes
// between the two steps, the message is redelivered and applied again.
//
// check-outside-tx: two concurrent deliveries both pass the deduplication check, so the message
// is applied twice. This happens when the check runs outside the transaction that does the work,
// or runs inside that transaction without locking a row.
//
//	if err := c.db.QueryRowContext(ctx, `SELECT done FROM credits WHERE id = $1`, e.ID).Scan(&done); err != nil {
//		return err
//	}
//	if done {
//		return nil
//	}
//	tx, err := c.db.BeginTx(ctx, nil)
//
// mark-before-effect: the message is marked as handled before its work is done. If the handler
// crashes or fails between the two steps, it skips the redelivery, and the message is lost.
// Setting a status such as "working" also counts as marking the message, if the handler skips
// rows with that status.
//
//	res, err := c.db.ExecContext(ctx, `INSERT INTO processed (message_id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
//	if err != nil {
//		return err
//	}
//	if n, err := res.RowsAffected(); err != nil || n == 0 {
//		return err
//	}
//	_, err = c.db.ExecContext(ctx, `UPDATE accounts SET cents = cents + $2 WHERE id = $1`, e.Account, e.Cents)
//
// volatile-store: handled messages are recorded in memory or in a cache, while the work is in a
// database. The handler misses a duplicate after a restart or a cache eviction, or when the
// duplicate goes to a second replica.
//
//	if c.seen[e.ID] {
//		return nil
//	}
//
// claim-ignored: the handler records the message, but the record does not stop a duplicate. For
// example, the handler does not check whether the insert added a row, or the key changes with
// each delivery. If the table has no unique key, the rule missinginbox reports the handler
// instead.
//
//	if _, err := tx.ExecContext(ctx, `INSERT INTO processed_messages (message_id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID); err != nil {
//		return err
//	}
//	if _, err := tx.ExecContext(ctx, `UPDATE accounts SET cents = cents + $2 WHERE id = $1`, e.Account, e.Cents); err != nil {
//		return err
//	}
//
// # How to fix
//
// A call to another service cannot be part of a database transaction, so send an idempotency key
// with the call. If you must mark a message before doing its work, let the mark expire, or run a
// job that resumes abandoned rows.
//
// Some handlers only store the message in a row, which a worker processes later. In that design,
// the status of the row records whether the message was handled. The handler must not change the
// row when a duplicate arrives. The worker must mark the row as done in the same transaction as
// its work.
//
// The automatic fix needs -fix -unsafe-fixes. It moves the statement that records the message
// into the same transaction as the work, and adds a unique key if the table has none. If the
// handler checks a status and then updates it, the automatic fix moves the check into the WHERE
// clause of the update. If the handler records messages in a cache, the automatic fix adds an
// inbox table.
//
// # Settings
//
// If you claim messages in a store that deliverylint does not support, declare the function that
// claims them in .deliverylint.yml. Set "key" to the position of the argument that holds the
// deduplication key, counting from 0:
//
//	functions:
//	  (example.com/shop/kv.Client).Claim: {kind: dedupe, key: 1}
//
// # Limits
//
//   - A deduplication check is not reported if the work that it guards is idempotent.
//     "deliverylint -sites" gives the reason for each check that is not reported.
//   - If the handler records the message in the same transaction as the work, the rule assumes
//     that the table of those records has a unique key.
//   - A lookup followed by an insert is reported only if deliverylint knows all the keys of the
//     table.
//   - The rule assumes the isolation level READ COMMITTED, unless the Go code sets another level.
package checkthenact
