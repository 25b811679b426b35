// Package missinginbox reports handlers that repeat a write when a message is redelivered.
//
// Brokers deliver at least once. The same message arrives again after a crash before the
// acknowledgement, a rebalance or a lost webhook response. A handler that adds, appends or
// inserts then does so twice.
//
//	a.cents += e.Cents
//	return c.accounts.Save(ctx, a)
//
// Instead, record the message ID in an inbox table, in the same transaction as the write, and
// skip a message whose ID is already there. "deliverylint scaffold inbox" generates the table and
// a function, Once, that inserts the ID.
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
// redelivery applies the write twice. The finding has the severity "error" if the write adds a
// value from the message to a total, and the code uses a name that suggests money or stock, such
// as "balance".
//
// unstable-key: a unique key gets a new value in each attempt, so a duplicate never conflicts
// with the first row. The rule also reports such a key in a retry loop. It reports a job too, if
// the job gets a newly generated ID and its worker recognizes duplicates only by that ID.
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
// A write needs no inbox if it is idempotent. To make a write idempotent, store an absolute value
// instead of adding to one, take the unique key from the message, or update the row only in its
// previous state (WHERE status = 'pending'). When a unique key rejects a duplicate, acknowledge
// the message. Otherwise the broker redelivers it forever.
//
// The automatic fix needs -fix -unsafe-fixes. It records the message ID at the start of the
// handler's transaction. It uses your existing inbox, or generates an inbox if you have none.
// Afterwards, add the inbox table to the databases that your tests use, and add the new
// statements to tests that expect exact SQL.
//
// If the handler writes through repository types instead of running SQL itself, run "deliverylint
// scaffold inbox" before you apply the automatic fix. The automatic fix then wraps the writes in
// a call to the generated function inbox.Do.
//
// The code that the automatic fix adds stores a consumer name with each message ID. Do not change
// that name when you rename the handler. Under a new name, messages that were already handled
// would count as new.
//
// # Settings
//
// If the ID is not unique to each message, an inbox mistakes different messages for duplicates
// and drops them. So when the automatic fix cannot confirm which field is the ID, it only
// suggests a field. Declare the ID field under "messages" in .deliverylint.yml. Under "tables",
// give the role "log" to each table in which duplicate rows are harmless:
//
//	messages:
//	  example.com/ledger/events.Deposited: {id: EventID}
//	tables:
//	  page_views: {role: log, reason: only used for statistics}
//
// # Limits
//
//   - A write is not reported if the broker never redelivers messages, or if the names in the
//     code suggest that the write is a log entry or a metric. "deliverylint -sites" gives the
//     reason for each write that is not reported.
//   - An insert is reported only if deliverylint knows the keys of the table.
//   - The rule does not check writes to files or caches, or calls to other services.
//   - The rule does not recognize a deduplication check that asks another service, reads the
//     broker's redelivery flag, or removes duplicates from a list before a loop writes the items.
//     If such a check causes a false positive, suppress the finding with an ignore comment.
//   - The rule assumes that a DynamoDB ADD adds a number, unless the code shows that the value is
//     a set.
package missinginbox
