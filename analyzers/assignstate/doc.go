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
// The write is reported if the message selects the row and decides the value, and several
// messages can address the row. If one of these facts is not shown, "deliverylint review"
// asks. A version in the message implies several messages. Upserts and saved entities count.
//
// If no publisher shows the key of a Kafka topic, its messages are assumed to arrive in order.
// A state such as a status is still reported if the message has a time or version that the write
// does not compare, if the write stores a version without comparing it, or if two topics set it.
// Declare the topics as ordered if that is intended.
//
// A guard that does not work is reported too, and the finding says why. For example, the
// comparison is reversed, or Go code compares a row that it has not locked.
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
// This is reported only if other code compares the column with another time, and the broker
// can repeat the message.
//
// unvalidated: a message sets a column with no guard, and only an assumption excuses it. The
// finding names the assumption, and does not claim a bug.
//
//	_, err := h.db.ExecContext(ctx, `INSERT INTO sensors (id, online) VALUES ($1, $2)
//		ON CONFLICT (id) DO UPDATE SET online = excluded.online`, e.Sensor, e.Online)
//
// The other categories stay silent if names suggest that the value is set once, if Kafka is assumed
// to keep the order, if the value is mixed with other data, or if no newer value is seen. Turn this
// one on for an audit, and with -compare for new code. A guard, a topic that is declared as ordered,
// or an answer in "deliverylint review" silences it.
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
//   - A check that the row exists, or that the message is valid or not a duplicate.
//
// # Fixes
//
// The fix compares the version or event time of the message with that of the row:
//
//	UPDATE products SET name = $2, revision = $3 WHERE id = $1 AND revision <= $3
//
// Of two messages with the same version or time, the later delivery wins. So does a message without
// a time, for which the condition ends in OR $3 < DATE '0002-01-01'.
// If the table lacks the column, the fix adds a migration. If the handler loads an entity,
// changes it and saves it, the fix adds an early return, and stores the version:
//
//	if event.Revision < product.Revision {
//		return nil
//	}
//
// A query of sqlc is changed in its .sql file and in its generated constant, if it needs no new parameter.
//
// Only messages may set the column, and it must keep a time without loss. There is no fix if the
// handler has other effects that a late message would still apply.
//
// An unsafe fix may use the only ordering field of a message about that one row. Any other version,
// and any order of states, is only proposed: the edit follows once you declare it.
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
// A fix is unsafe without the table's schema, or if it relies on the entry "*" for all other tables.
// So is a guard by a number, since it skips a message that has none.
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
// Nor is there a finding in these cases:
//
//   - The order does not matter, as for an insert or an increment, or the table or event
//     is named like a log, a cache or a one-time event.
//   - Only one subscription sets the column, and its topic is declared as ordered or
//     published to Kafka with hashed keys, or it is the stream of a DynamoDB table.
//   - The same delivery has inserted the row.
//   - The handler answers a request that the broker never repeats, as over core NATS.
//   - The handler stores an outcome such as "succeeded" that no other code contradicts.
//   - The write is likely to be the last change of its row: it stores a state such as "refunded",
//     or its event is a deletion and the row is selected by the ID of what was deleted.
//
// # Limits
//
//   - A Kafka key is assumed to identify the row.
//   - State, version and time columns are recognized by name unless they are declared. Which
//     previous states a guard allows is checked only against declared transitions.
//   - Late deletes, ent's upserts, and values that cannot be traced produce no finding.
package assignstate
