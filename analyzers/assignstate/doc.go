// Package assignstate reports handlers that let an older message overwrite newer state.
//
// An older message can arrive after a newer one, for example after a redelivery, with a second
// consumer, or when the producer sets no key. A handler that stores whatever arrives then puts
// old data back into the row. An inbox does not help, because neither message is a duplicate.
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
// states. Such a comparison is called a guard. The rule checks upserts and saved entities as well
// as UPDATE statements.
//
// The rule also checks state in memory, if the program has no database or the handler has a
// //deliverylint:handler comment. It looks for a handler that copies a value from its message
// into a map entry, or into an entity that is passed to the handler. The value must be a state,
// such as a status, or must come from a message that has a version.
//
// arrival-time: the time of delivery is stored where other code needs the time of the event. An
// out-of-order message then looks like the newest one.
//
//	_, err := m.db.ExecContext(ctx, `UPDATE meters SET reading = $2, measured_at = $3 WHERE id = $1 AND measured_at < $3`,
//		e.Meter, e.Reading, time.Now())
//
// Instead, store the time that the message carries, and compare it:
//
//	_, err := m.db.ExecContext(ctx, `UPDATE meters SET reading = $2, measured_at = $3 WHERE id = $1 AND measured_at < $3`,
//		e.Meter, e.Reading, e.At)
//
// unvalidated: a message sets a column without a guard, and the write is correct only if an
// assumption holds. For example, the write may rely on Kafka keeping the messages in order, or on
// the value being set only once. The finding names the assumption, and does not claim that there
// is a bug. This category is off by default. Turn it on for an audit, or together with -compare
// to check new code.
//
// # How to fix
//
// If your messages have no version, update the row only when it is in a valid previous state
// (WHERE status = 'pending'). Alternatively, fetch the current state from the service that owns
// it. You can also do the comparison in Go code, as long as you lock the row first. When the
// guard skips a message, still acknowledge that message.
//
// A row lock or an optimistic lock alone does not help: the handler of an out-of-order message
// loads the latest row and then overwrites it. Comparing the stored value with the new value does
// not help either. A timestamp in whole seconds, such as Stripe's "created", is too coarse to put
// messages in order.
//
// The automatic fix adds a comparison such as "version <= $3". The comparison allows equal
// versions, so that a first message with version 0 can update a new row whose version defaults to
// 0. The comparison would skip a message that has no version. For that reason, there is no
// automatic fix if the code shows that the version can be missing, for example because the field
// is a pointer or a publisher leaves it unset.
//
// If the write already stores the message's version or time in a column, the automatic fix uses
// that column for the comparison. There is no automatic fix if other code may store its own
// counter or the current time in that column, because new messages could then look outdated.
//
// If the write stores no version, the automatic fix adds a version column and a migration. Each
// existing row is then unprotected until its next message arrives. In both cases, check that no
// other service or script writes to the column.
//
// # Settings
//
// In .deliverylint.yml, mark a topic as ordered if its messages are always handled in order, even
// when one of them is retried. You can also tell the automatic fix which table column and which
// message field hold the version:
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
//   - By default, a write is reported only if the message determines both the row and the new
//     value, and several messages can update that row. "deliverylint -sites" gives the reason for
//     each write that is not reported.
//   - The rule assumes that the key of a Kafka message identifies the row. If the rule finds no
//     publisher that shows which key is used, it assumes that the messages arrive in order.
//   - Even with that assumption, a write to a state column, such as status, is reported if the
//     write ignores the message's version or time, or if two topics set that column. A write to
//     any other column, such as an address, is then reported only with -also
//     assignstate/unvalidated.
//   - The rule recognizes state, version and time columns by their names, unless you declare the
//     columns in the settings.
//   - The rule checks whether a guard allows the right previous states only if you declare the
//     column's transitions in the settings.
//   - For state in memory, the rule treats any earlier condition on the entity as a guard, and
//     does not check the write. It does not report assignments of constants, writes to caches, or
//     the Apply method of an event-sourced entity.
//   - The rule does not report out-of-order deletes, upserts made with ent, or values whose
//     origin it cannot trace.
package assignstate
