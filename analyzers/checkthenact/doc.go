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
// record-outside-tx: the message is recorded after its work has committed. After a crash in
// between, the redelivery applies it again.
//
// check-outside-tx: two concurrent deliveries both pass the deduplication check, so the message is
// applied twice. The check runs outside the transaction of the work, or inside it without a row
// lock.
//
//	if err := c.db.QueryRowContext(ctx, `SELECT done FROM credits WHERE id = $1`, e.ID).Scan(&done); err != nil {
//		return err
//	}
//	if done {
//		return nil
//	}
//	tx, err := c.db.BeginTx(ctx, nil)
//
// mark-before-effect: the message is marked as handled before its work is done. After a crash
// or failure in between, the redelivery is skipped and the message is lost. A status such as
// "working" is a mark too, if it makes the handler skip the row.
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
// database. A restart, a second replica or an eviction admits a duplicate.
//
//	if c.seen[e.ID] {
//		return nil
//	}
//
// claim-ignored: the handler records the message, but the record does not stop a duplicate. For
// example, the result of the insert is not tested, or the key changes with each delivery. If the
// table has no unique key, missinginbox reports the work instead.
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
// A call to another service cannot join the transaction, so it needs an idempotency key. A mark
// that precedes the work needs an expiry time, or a job that resumes abandoned rows.
//
// If a handler only stores its message for a worker, the status of that row is the record. A
// duplicate must leave the row alone, and the worker must mark it as done in the transaction of
// its work.
//
// With -fix -unsafe-fixes, the fix puts the handler's own record into one transaction with the
// work, and adds a missing unique key. It turns the test of a status into the condition of its
// update, and gives an inbox to a handler that keeps its records in a cache.
//
// # Settings
//
// If you claim messages in an unsupported store, declare the function and the argument that
// holds the key, counted from 0:
//
//	functions:
//	  (example.com/shop/kv.Client).Claim: {kind: dedupe, key: 1}
//
// # Limits
//
//   - A check is not reported if its work is idempotent. "deliverylint -sites" gives the reason
//     for each check that is not reported.
//   - A record inserted in the transaction of the work is assumed to have a unique key.
//   - A lookup followed by an insert is reported only if all keys of the table are known.
//   - The isolation level is assumed to be read committed unless the Go code sets it.
package checkthenact
