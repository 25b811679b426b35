// Package assignstate reports handlers that let an older message overwrite newer
// state.
//
// A redelivery, a replayed dead letter, a second consumer or a producer without a key
// can deliver an older message after a newer one. A handler that stores whatever arrives
// then reverts the row. An inbox does not help, because neither message is a duplicate.
//
//	// Wrong: a late "paid" replaces "shipped".
//	_, err := db.Exec(`UPDATE orders SET status = $2 WHERE id = $1`, e.Order, e.Status)
//
// Instead, guard the write: compare the message's version or event time with the stored
// one, in the statement itself.
//
//	_, err := db.Exec(`UPDATE orders SET status = $2, version = $3
//		WHERE id = $1 AND version < $3`, e.Order, e.Status, e.Version)
//
// # Categories
//
// unguarded: a message overwrites a column without a comparison of versions, times or
// states. If an older message arrives after a newer one, the row goes back to the older
// value.
//
//	func (h *Handler) StatusChanged(ctx context.Context, e StatusChanged) error {
//		_, err := h.db.ExecContext(ctx, `UPDATE orders SET status = $2 WHERE id = $1`, e.Order, e.Status)
//		return err // a late "paid" replaces "shipped"
//	}
//
// A finding rests on three facts. If one is missing, "deliverylint review" asks about the write.
//
//   - The message selects the row.
//   - The message decides the value. That is its data, other than the ID of the row, or a
//     constant that other code contradicts, as "completed" and "failed" do.
//   - Several messages can address the row. This is assumed for events. A job usually stores
//     the result of its one run, so it is reported only if it copies a state, a version or
//     a recurring change, if another kind of message sets the column, or if it can undo a
//     cancellation. Jobs that enqueue each other do not compete, nor do the activities of a
//     Temporal or Cadence workflow.
//
// Saving a loaded entity counts as overwriting its columns. The handler of an event that
// occurs only once is reported if a recurring event updates the same column.
//
// An upsert, or a delete and insert of the same key, is reported if it sets a state, if its
// event recurs, or if another message updates the column. Unless its event occurs only
// once, an upsert is also reported if it stores a version or if a handler deletes rows of
// the table.
//
// Names such as "created" or "jobs" do not excuse a write if the program shows that order
// matters. The finding then gives that evidence:
//
//   - The write stores the message's version or event time, but does not compare it. This
//     is also reported on Kafka, unless the topic is known to be ordered.
//   - Another write of the same state has a guard. If the handler sets several states in
//     turn, the first is reported.
//   - Two kinds of webhook event store different values in the column.
//
// A guard that does not work is reported too, and the finding says why:
//
//   - The comparison is reversed, or an OR bypasses it.
//   - It compares with the current time, or with a value that is never stored.
//   - It allows a previous state that the transitions in the settings forbid.
//   - The comparison is in Go code, and uses another row, or a row that its transaction
//     read without a lock. In a webhook or a concurrent consumer, a version that is
//     compared in Go code always needs the lock.
//
// arrival-time: the time of delivery is stored where the time of the event is needed. A
// late message then looks like the newest.
//
//	_, err := h.db.ExecContext(ctx, `UPDATE meters SET measured_at = now() WHERE id = $1`, e.Meter)
//	// and elsewhere: SELECT id FROM meters WHERE measured_at > $1
//
// Instead, store the time that the message carries, and compare it:
//
//	_, err := h.db.ExecContext(ctx, `UPDATE meters SET measured_at = $2
//		WHERE id = $1 AND measured_at < $2`, e.Meter, e.MeasuredAt)
//
// This is reported only if a query or Go code compares the column with another
// time. A column that is only compared with the current time, such as the age of a
// cache entry, is not reported. Nor is the time at which a job has done its work.
//
// # Correct code
//
// If messages have no version, allow only the legal previous states:
//
//	_, err := h.db.ExecContext(ctx, `UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'pending'`, e.Order)
//
// The comparison can also be in Go code, if the row is locked. When the guard skips a late
// message, acknowledge the message, because a retry would change nothing. Alternatively,
// ignore the data in the message, and fetch the current state from the service that owns
// it.
//
// These do not protect against late messages:
//
//   - FOR UPDATE or an optimistic lock alone. The late message loads the latest row too.
//   - A comparison with the value about to be written (WHERE status <> $2), even a
//     version.
//   - A comparison with the value that was just loaded.
//   - A check of another state, which the handler does not change, or of a row in another
//     table that has another key, such as the record of the message.
//   - A check that does not decide whether the state is assigned.
//   - A check that runs only if reading the row has failed.
//   - A check that the row exists, or that the message is valid or not a duplicate.
//
// # Fixes
//
// The fix compares the version or event time of the message with that of the row:
//
//	UPDATE products SET name = $2, revision = $3 WHERE id = $1 AND (revision IS NULL OR revision <= $3)
//
// If the table lacks the column, the fix adds a migration. If the handler loads an entity,
// changes it and saves it, the fix adds an early return, and stores the version:
//
//	if event.Revision < product.Revision {
//		return nil
//	}
//
// With -unsafe-fixes, the fix assumes the only field and column that look like a version or
// an event time. Otherwise, declare which of two changes is the newer. If a declaration
// would lead to a fix, -plan prints the entry to fill in.
//
//	tables:
//	  products: {version: revision}
//	  orders:
//	    columns:
//	      status: {final: [canceled, refunded]}
//	      last_paid_at: {increasing: true}
//	  tickets:
//	    columns:
//	      status: {transitions: {open: [paid, void], paid: [used]}}
//	messages:
//	  example.com/shop/events.ProductChanged: {version: Revision, time: OccurredAt}
//
// The keys have these effects on the fixed statement:
//
//   - "version" names the column for the version or time of the last applied message.
//   - "transitions" lists the states that may directly follow each state. The statement
//     writes only if some sequence of them leads from the stored state to the new one, so a
//     row can skip a state whose message is late. States in a cycle need a version.
//   - "final" lists the stored values that no message may replace.
//   - "increasing" keeps the greater of the two values.
//
// Table and column names are matched ignoring the schema, letter case and underscores. For
// an ORM, you can give the name of the entity type. The entry "*" applies to all other
// tables, and fixes that rely on it need -unsafe-fixes. A table with its own entry is
// checked even if its names suggest that order does not matter.
//
// # Settings
//
// Besides the table settings above, declare topics that are handled in order:
//
//	topics:
//	  orders: {ordered: true, reason: partitioned by order ID}
//
// To accept one finding:
//
//	//deliverylint:ignore assignstate one partition, one consumer, and it stops at a failure
//	order.Status = e.Status
//
// # Not reported
//
// A late message does harm only if it replaces a value that a newer one set. This handler
// stores what the order's owner says now, whichever message arrives:
//
//	order, err := client.Order(ctx, e.Order)
//	if err != nil {
//		return err
//	}
//	return repo.SetStatus(ctx, order.ID, order.Status)
//
// So there is no finding in these cases:
//
//   - The written value does not come from the message: it is fetched, generated, computed
//     from stored data, or the outcome of the handler's own work.
//   - The order of the writes does not matter: the write is an insert, a delete or an
//     increment, or sets a constant that no other write contradicts.
//   - A stored state, version or time guards the write, in the query or in Go code. If the
//     analysis cannot follow the comparison or the lock, the verdict is unknown rather than
//     safe.
//   - Messages arrive in order: only one subscription sets the column, and its topic is
//     declared as ordered or published to Kafka with keys.
//   - Names suggest that the order does not matter. This covers tables of logs, jobs and
//     caches, columns such as attempts or updated_at, and the data of events that occur
//     once, such as "paid".
//
// Some unguarded writes are correct too often to be findings, so "deliverylint review" asks
// about them:
//
//   - A handler stores an outcome such as "succeeded" or "expired", and no refund or
//     other code ends the row in another way. A late "failed" is still reported.
//   - The topic is on Kafka, but no publisher in the module shows that it has keys.
//   - Names excuse the write, but another kind of message from a broker changes the column,
//     or the write stores a version together with a final state.
//
// # Limits
//
// The code rarely shows whether messages can be reordered. A Kafka key is assumed to
// identify the row.
//
// State, version and time columns are recognized by name unless they are declared. The rule
// checks which previous states a guard allows only if the settings declare transitions or
// final states. A comparison in Go code is safe only if a lock with the key of the row is
// held from the read until the write commits. Under any other lock, the verdict is unknown.
//
// Two programs of a module are assumed to share tables only if they link a common package
// that uses a database.
//
// Late deletes, ent's upserts, and values that cannot be traced produce no finding.
package assignstate
