// Package checkthenact finds handlers that tell a delivery which they have handled
// from a new one, but not safely.
//
// A broker delivers again what was not acked, and now and then what was. A handler
// that asks a store whether it has handled a message, applies it and tells the store
// does three things. If they are not one transaction, a crash or a second delivery
// finds the gap: the message is applied twice, or never.
//
// # Categories
//
// check-outside-tx: two concurrent deliveries both pass the check. It runs outside the
// transaction of the effect, or inside it without a row lock, and no unique key,
// conditional update or isolation level stops the second. If the transaction only
// replaces the checked state with a value from the message, the finding is a warning.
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
// record-outside-tx: the effect is durable, and the record comes next. A crash in
// between, and the redelivery applies the message again.
//
//	if err := accounts.Credit(ctx, evt); err != nil {
//		return err
//	}
//	return inbox.Add(ctx, evt.ID) // a crash before this line applies it twice
//
// mark-before-effect: the message is marked as handled, and then comes the effect. A
// crash or a failure in between loses it: the redelivery is taken for a duplicate.
// Deleting the mark on an error does not help after a crash.
//
//	fresh, err := rdb.SetNX(ctx, evt.ID, 1, 24*time.Hour).Result()
//	if err != nil || !fresh {
//		return err
//	}
//	return accounts.Credit(ctx, evt) // if this fails, nobody tries again
//
// A state of a row is such a mark, if the handler passes over what is in it:
//
//	if job.State != "pending" {
//		return nil
//	}
//	if err := jobs.SetState(ctx, job.ID, "working"); err != nil {
//		return err
//	}
//	if err := render(ctx, job); err != nil { // after a crash here the job stays in work for ever
//		return err
//	}
//	return jobs.SetState(ctx, job.ID, "done")
//
// volatile-store: what was handled is kept in the memory of the process, or in a
// cache beside the database that has the effect. A restart, a second replica or a
// lost key, and the message is applied twice.
//
// claim-ignored: INSERT ... ON CONFLICT DO NOTHING succeeds for a duplicate too, and
// nobody reads the row count; or a unique violation is passed over inside a Postgres
// transaction, which is aborted from then on.
//
//	_, err := tx.Exec(ctx, `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, evt.ID)
//	if err != nil {
//		return err
//	}
//	return credit(ctx, tx, evt) // for a duplicate too
//
// Or a row is looked for and inserted where there is none, and no unique key is there to
// tell the first of two deliveries from the second. One transaction sees nothing of another.
//
//	found, err := disputes.Find(ctx, evt.Order)
//	if err != nil || found != nil {
//		return err
//	}
//	return disputes.Open(ctx, uuid.New(), evt) // two deliveries open two
//
// # Right
//
// Claim the message in the transaction of the effect, and look at the answer:
//
//	tag, err := tx.Exec(ctx, `INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, evt.ID)
//	if err != nil || tag.RowsAffected() == 0 {
//		return err
//	}
//	return credit(ctx, tx, evt)
//
// An effect that no transaction covers, mail or a payment, needs an idempotency key
// at the other side. A state that says that work is under way needs a time at which it ends,
// or something that looks for rows which were left in it.
//
// # Fixes
//
// Both fixes need a claim that inserts with ON CONFLICT DO NOTHING or an equivalent. A unique
// violation would abort a PostgreSQL transaction.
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
// redelivers with backoff. Otherwise it states these as assumptions. There is no fix if the
// pools differ, the callback publishes, or the handler requeues failures without delay.
//
// # What counts
//
// A check is a call that asks a store about the message, where the function leaves
// with success and without an effect if something was found: a row, a count, a key
// of Redis, an entry of a map. A claim inserts and tells whether it was first. A
// record is a write that changes the result of the check: an insert into the same
// store, or an assignment to a column that the check tests.
//
// An effect that is the same a second time needs no record: an update by absolute
// values, an insert with ON CONFLICT, a PUT.
//
// # Not reported
//
//   - A check that only saves work: the record is an insert in the transaction of the
//     effect, and its unique key stops the second delivery.
//   - A check that is repeated under a row lock, or made under another lock or at an
//     isolation level above read committed.
//   - A mark that is also deleted after success, or that expires within 15 minutes: it
//     is a lock on work in progress.
//   - A state in which the next delivery goes on with the work, or which other code looks
//     for, as a sweeper does.
//   - Mail or an outside call behind a state that no other one follows: it may be meant to
//     happen once at most.
//   - Mail that is sent before its record: nobody can send one exactly once.
//   - A lookup and an insert under a lock, beside a claim, or into a table whose keys are not
//     known.
//   - A map from which the message is deleted again.
//   - Handlers behind a check that are all known, and do nothing that lasts.
//   - A function that returns data and may use the store as a cache.
//   - A record in a row that is more than a record, unless it is inserted, sets a flag
//     beside a change of the database, or keeps what the effect has made and the check
//     asks whether that is there.
//   - A publish that is followed by its record, where the check is in the database:
//     that is at-least-once by design, and what a relay does.
//   - A handler whose broker never delivers again what failed.
//   - Code that no handler reaches, unless it claims a key of Redis, takes a delivery,
//     or its package, function or table is named after deduplication, idempotency or
//     an inbox.
//
// # Silencing
//
// For one place, a comment with the reason:
//
//	//deliverylint:ignore checkthenact the ledger drops a second entry
//	err = ledger.Add(ctx, entry)
//
// # Limits
//
// Whether a unique key stands behind an insert is not looked up: one in the
// transaction of the effect is taken to have it. A handle that is kept behind an
// interface may be a transaction; a check through it is unknown if middleware makes
// it or a caller uses transactions. Of a store
// behind an interface that is there in memory and elsewhere, the one in memory is taken
// for a stand-in. What a
// Redis script does is not read: it may look up, set and delete.
package checkthenact
