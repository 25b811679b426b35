// Package checkthenact reports duplicate checks that are not atomic with the work
// they guard.
//
// A deduplicating handler checks whether it has seen a message, applies it, and records
// it. Unless the three steps are atomic, a crash or a concurrent delivery makes it
// apply the message twice, or never.
//
// A check is a lookup whose result decides whether the handler writes, directly or through
// a predicate or validation method. A record is a write that changes the result of that
// lookup. A claim does both in one step, as an insert with a unique key does.
//
// A claim in a table has four obligations: its key is the same in each delivery, a unique key or
// a condition admits only one, a duplicate skips the work, and the claim and the work share
// a transaction. A finding names the one that fails, whatever the tables of the work are called.
//
// # Categories
//
// check-outside-tx: two concurrent deliveries both pass the check. It runs outside the
// transaction of the effect, or inside it without a row lock, and no unique key,
// conditional update or isolation level stops the second. This covers a transaction that
// only replaces the checked state with a value from the message, and any unlocked test of
// state that the guarded work changes, if that is all that protects an increment or insert.
// So does a lookup whose answer is stored in the new row, as a flag for a duplicate.
//
//	if done, err := repo.Done(ctx, evt.ID); err != nil || done {
//		return err
//	}
//	return db.InTx(ctx, func(tx *sql.Tx) error { // two deliveries get here
//		if err := credit(ctx, tx, evt); err != nil {
//			return err
//		}
//		return setDone(ctx, tx, evt.ID)
//	})
//
// record-outside-tx: the message is recorded after its effect has committed. After a
// crash in between, the redelivery applies it again.
//
//	if err := accounts.Credit(ctx, evt); err != nil {
//		return err
//	}
//	return inbox.Add(ctx, evt.ID) // a crash before this line applies it twice
//
// mark-before-effect: the message is marked as handled before its effect. After a crash
// or failure in between, the redelivery is skipped and the message is lost. Deleting
// the mark on an error does not help after a crash. A delete counts as a mark if the handler
// stops when it finds no row.
//
//	fresh, err := rdb.SetNX(ctx, evt.ID, 1, 24*time.Hour).Result()
//	if err != nil || !fresh {
//		return err
//	}
//	return accounts.Credit(ctx, evt) // if this fails, the redelivery is skipped
//
// Before an increment or an insert without a unique key, any write that may stop the
// redelivery is reported: the effect is either lost or repeated.
//
// So is a write that uses the pool while the transaction of its claim is open: a rollback repeats it.
//
// A status that makes the handler skip the row is also a mark, even if a method sets it:
//
//	if job.State != "pending" {
//		return nil
//	}
//	if err := jobs.SetState(ctx, job.ID, "working"); err != nil {
//		return err
//	}
//	if err := render(ctx, job); err != nil { // a crash leaves the job "working" forever
//		return err
//	}
//	return jobs.SetState(ctx, job.ID, "done")
//
// volatile-store: handled messages are recorded in memory or in a cache, while the
// effect is in a database. A restart, a second replica or an eviction admits a duplicate.
//
//	if h.seen[evt.ID] { // empty after a restart
//		return nil
//	}
//	if err := accounts.Credit(ctx, evt); err != nil {
//		return err
//	}
//	h.seen[evt.ID] = true
//
// claim-ignored: the handler does not learn whether its claim was the first. An insert
// with ON CONFLICT DO NOTHING also succeeds for a duplicate:
//
//	_, err := tx.Exec(ctx, `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, evt.ID)
//	if err != nil {
//		return err
//	}
//	return credit(ctx, tx, evt) // also runs for a duplicate
//
// The category also covers a reversed test, an inbox whose key is not unique or is new in each
// delivery, ignoring a unique violation in a PostgreSQL transaction, which is then aborted, and
// inserting after a lookup without a unique key:
//
//	found, err := disputes.Find(ctx, evt.Order)
//	if err != nil || found != nil {
//		return err
//	}
//	return disputes.Open(ctx, uuid.New(), evt) // both deliveries insert a row
//
// # Correct code
//
// Claim the message in the transaction of the effect, and test the result:
//
//	tag, err := tx.Exec(ctx, `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, evt.ID)
//	if err != nil || tag.RowsAffected() == 0 {
//		return err
//	}
//	return credit(ctx, tx, evt)
//
// An external effect, such as a payment, needs an idempotency key. An "in progress"
// status needs an expiry time, or a sweeper that finds abandoned rows.
//
// # Fixes
//
// After deliverylint scaffold inbox, -fix -unsafe-fixes moves the check, the effect and the
// record into inbox.Do: one transaction that first claims the message. The existing check stays,
// because only it knows the messages handled before the fix. A check in memory or in a cache
// stays outside the transaction, as a shortcut.
//
// The key of the check is the message ID if success always inserts its row and no code changes
// or deletes such rows. Otherwise the ID is found as for missinginbox, whose page also
// describes Do.
//
// A status or a unique row that is written before the effect moves into the same transaction,
// unless the status also guards a call to another service.
//
// There is no fix for an effect outside the database, an intermediate status, a mark in a cache
// before the effect, or an insert that lacks a unique key. An early mark is not moved if the
// handler requeues failures without delay.
//
// Two fixes need no inbox, but a claim that inserts with ON CONFLICT DO NOTHING or an equivalent:
//
// claim-ignored: the function returns if the claim inserts no row, and acks the duplicate if
// it acks other messages. The fix is unsafe: it assumes that the key is unique to one message
// and one consumer. The claim must be the first statement of its transaction. There is no fix
// if another function claims the same key, if the function may run more than once for a
// message, or if it writes or publishes after the commit.
//
// mark-before-effect: a claim directly above the return of a transaction callback
// (pgx.BeginFunc, or a helper of the module) moves to the start of the callback. The fix is
// safe if both use the same pool, the callback only calls its transaction, and the library
// redelivers with backoff. Otherwise it states these as assumptions.
//
// # Settings
//
// Describe a claim in an unsupported store:
//
//	functions:
//	  (example.com/shop/kv.Client).Claim: {kind: dedupe, key: 1}
//
// To accept one finding:
//
//	//deliverylint:ignore checkthenact the ledger drops a second entry
//	err = ledger.Add(ctx, entry)
//
// # Not reported
//
// A race does no harm if the effect is idempotent. This check only saves work:
//
//	if done, err := repo.Done(ctx, evt.ID); err != nil || done {
//		return err
//	}
//	return repo.SetAddress(ctx, evt.Customer, evt.Address)
//
// Nor is there a finding in these cases:
//
//   - The database stops the second delivery: by a record in the transaction of the effect,
//     a lock before the check, or an isolation level above read committed.
//   - The mark does not last: it is deleted after success, expires within 15 minutes, or is
//     a status from which a redelivery or a sweeper resumes.
//   - The effect cannot happen exactly once, and the code has chosen: mail or a publish
//     before its record, or an external call after a final status.
//   - The lookup appears to be a cache, no handler reaches it, or the broker never
//     redelivers.
//
// # Limits
//
// A record inserted in the transaction of the effect is assumed to have a unique key. A
// lookup followed by an insert is reported only if all keys of the table are known.
//
// The isolation level is assumed to be read committed unless the Go code sets it. A handle
// behind an interface may be a transaction, so a check through it may be unknown.
//
// Redis scripts are assumed to read, set and delete keys.
package checkthenact
