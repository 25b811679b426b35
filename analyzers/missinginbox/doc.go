// Package missinginbox reports handlers that repeat a write when a message is redelivered.
//
// Brokers deliver at least once. A crash before the acknowledgement, a rebalance or a lost
// webhook response brings the same message again. A handler that adds, appends or inserts then
// does so twice.
//
//	a.cents += e.Cents
//	return c.accounts.Save(ctx, a)
//
// Instead, record the ID of the message in an inbox table, in the transaction of the write, and
// skip a message that is already there. "deliverylint scaffold inbox" generates the table and
// the function Once, which makes such an insert.
//
//	res, err := tx.ExecContext(ctx, `INSERT INTO inbox (consumer, message_id) VALUES ('credits', $1)
//		ON CONFLICT DO NOTHING`, e.ID)
//	if err != nil {
//		return err
//	}
//	if n, err := res.RowsAffected(); err != nil || n == 0 {
//		return err // nil for a duplicate, which is then acknowledged
//	}
//	if _, err := tx.ExecContext(ctx, `UPDATE accounts SET cents = cents + $2 WHERE id = $1`, e.Account, e.Cents); err != nil {
//		return err
//	}
//
// # Categories
//
// no-dedupe: a handler increments, appends or inserts without checking for a duplicate, so a
// redelivery applies the write twice. The finding is an error if the write adds a value from
// the message to a total, and a name in that code suggests money or stock, as "balance" does.
//
// unstable-key: a unique key gets a new value in each attempt, so a duplicate never conflicts
// with the first row. This is also reported for retry loops, and for a job whose worker
// recognizes duplicates only by the job's generated ID.
//
//	_, err := c.db.ExecContext(ctx, `INSERT INTO payments (id, account, cents) VALUES ($1, $2, $3) ON CONFLICT (id) DO NOTHING`,
//		uuid.NewString(), e.Account, e.Cents)
//
// Instead, take every part of the key from the message:
//
//	_, err := c.db.ExecContext(ctx, `INSERT INTO payments (id, account, cents) VALUES ($1, $2, $3) ON CONFLICT (id) DO NOTHING`,
//		e.ID, e.Account, e.Cents)
//
// # How to fix
//
// A write needs no inbox if repeating it changes nothing. Store an absolute value, take the
// unique key from the message, or require the previous state (WHERE status = 'pending'). If a
// unique key rejects a duplicate, acknowledge the message, or it comes back forever.
//
// With -fix -unsafe-fixes, the fix records the message at the start of the handler's
// transaction. It uses your own inbox, or generates one. If repositories run the statements,
// first run "deliverylint scaffold inbox"; the fix then moves the writes into inbox.Do. Tests
// that use a database or expect exact SQL need the new table and statements.
//
// The fix stores a consumer name with each ID. Keep that name when you rename the handler, or
// handled messages count as new.
//
// # Settings
//
// With a wrong ID, an inbox drops different messages as duplicates, so the fix only proposes an
// ID that it cannot confirm. Declare the ID, and the tables in which duplicates are harmless:
//
//	messages:
//	  example.com/ledger/events.Deposited: {id: EventID}
//	tables:
//	  page_views: {role: log, reason: only used for statistics}
//
// # Limits
//
//   - A write is not reported if its broker never redelivers, or if names suggest a log or a
//     metric. "deliverylint -sites" gives the reason for each write that is not reported.
//   - An insert is reported only if the table's keys are known. Files, caches and calls to
//     other services are not checked.
//   - A deduplication check is not recognized if it asks another service, tests the broker's
//     redelivery flag, or filters a list before the loop that writes. If yours does, and the
//     write is reported, suppress the finding with an ignore comment.
//   - DynamoDB's ADD is taken to add a number unless the code shows that its value is a set.
package missinginbox
