// Package assignstate reports handlers that let an older message overwrite newer state.
//
// A redelivery, a second consumer or a producer without a key can deliver an older message
// after a newer one. A handler that stores whatever arrives then reverts the row. An inbox does
// not help, because neither message is a duplicate.
//
//	_, err := s.db.ExecContext(ctx, `UPDATE bookings SET status = $2 WHERE id = $1`, e.Order, e.Status)
//
// Instead, compare the message's version or event time with the stored one:
//
//	_, err := s.db.ExecContext(ctx, `UPDATE bookings SET status = $2, version = $3
//		WHERE id = $1 AND version < $3`, e.Order, e.Status, e.Version)
//
// # Categories
//
// unguarded: a message overwrites a column without a working comparison of versions, times or
// states. Upserts and saved entities count too.
//
// So does state in memory, if the program has no database or the handler is declared with
// //deliverylint:handler. The handler must copy a state, or a value beside a version, from its
// message to an entry of a map or to an entity that it is given.
//
// arrival-time: the time of delivery is stored where other code needs the time of the event. A
// out-of-order message then looks like the newest.
//
//	_, err := m.db.ExecContext(ctx, `UPDATE meters SET reading = $2, measured_at = $3 WHERE id = $1 AND measured_at < $3`,
//		e.Meter, e.Reading, time.Now())
//
// Instead, store the time that the message carries, and compare it:
//
//	_, err := m.db.ExecContext(ctx, `UPDATE meters SET reading = $2, measured_at = $3 WHERE id = $1 AND measured_at < $3`,
//		e.Meter, e.Reading, e.At)
//
// unvalidated: a message sets a column without a guard, and only an assumption excuses it, such
// as that Kafka keeps the order or that the value is set once. The finding names the
// assumption, and does not claim a bug. This category is off by default. Turn it on for an
// audit, and with -compare for new code.
//
// # How to fix
//
// If messages have no version, allow only the legal previous states (WHERE status = 'pending'),
// or fetch the current state from the service that owns it. A comparison in Go code works if
// the row is locked. Acknowledge a message that the guard skips.
//
// A row lock or an optimistic lock alone does not help, because the out-of-order message loads the
// latest row too. Nor does a comparison with the value that is about to be written, or a time
// in whole seconds, such as Stripe's "created".
//
// The fix adds a comparison such as "version <= $3". It accepts an equal version, so that a new row
// with the default version 0 accepts a first message with version 0. A message without a version
// would be skipped. So the fix declines if the code shows such messages, as by a pointer field or
// a publisher that leaves the field unset.
//
// If the write already stores the message's version or time, the fix compares with that column. It
// declines if other code may store a counter or a clock there, which could make new messages look
// outdated. If the write stores no version, the fix adds a column and its migration. Existing rows
// are then unprotected until their next message. Check that no other service or script writes the column.
//
// # Settings
//
// Declare the topics that are handled in order, even when a message is retried, and tell the fix what orders a table's changes:
//
//	topics:
//	  orders: {ordered: true, reason: partitioned by order ID}
//	tables:
//	  products: {version: revision}
//	messages:
//	  example.com/shop/events.ProductChanged: {version: Revision}
//
// # Limits
//
//   - By default, a write is reported only if the message selects the row and decides the
//     value, and several messages can address that row. "deliverylint -sites" gives the reason
//     for each write that is not reported.
//   - A Kafka key is assumed to identify the row. If no publisher shows the key, the messages
//     are assumed to arrive in order. A write of a state, such as status, is still reported if
//     it ignores the message's version or time, or if two topics set that state. A write of
//     another column, such as an address, is reported only with -also assignstate/unvalidated.
//   - State, version and time columns are recognized by name unless they are declared. The
//     previous states that a guard allows are checked only against declared transitions.
//   - In memory, any earlier test of the entity is taken for a guard, and the write is not checked.
//     Constants, caches and the Apply method of event sourcing are not reported.
//   - Out-of-order deletes, ent's upserts, and values that cannot be traced produce no finding.
package assignstate
