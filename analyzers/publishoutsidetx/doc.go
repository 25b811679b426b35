// Package publishoutsidetx reports messages that are not published atomically with the database
// change they announce.
//
// A database and a broker cannot commit together. In either order, a crash or failure can leave
// a change without its event, or an event for a change that never happened.
//
//	if err := tx.Commit(); err != nil {
//		return err
//	}
//	return producer.Publish(ctx, event) // wrong: a crash loses the event
//
// Instead, store the event in an outbox table, in the transaction of the change, and commit
// only if that has succeeded. A background loop, the relay, publishes the stored events.
//
//	if err := outbox.Add(ctx, tx, event); err != nil {
//		return err
//	}
//	return tx.Commit() // commits the change and its event together
//
// # Categories
//
// after-commit: a message is published after the transaction commits. A crash or broker outage
// in between loses the event.
//
// dual-write: a message is published after a write that is in no transaction. A crash or broker
// outage in between keeps the write and loses the event.
//
//	repo.Save(ctx, order)
//	events.Publish(ctx, OrderPlaced{order.ID})
//
// inside-tx: a message is published while the transaction is open. Consumers may act on a
// change that is rolled back, or is not yet visible.
//
//	events.Publish(ctx, OrderPlaced{order.ID})
//	return tx.Commit() // if this fails, the event has already been sent
//
// before-write: a message is published before the write it announces, which may then fail. This
// category is off by default, because a later write is often unrelated.
//
//	events.Publish(ctx, OrderShipped{id})
//	return repo.SetShipped(ctx, id)
//
// outbox-outside-tx: an outbox row or job is not written in the same transaction as the change,
// so a crash can keep one without the other.
//
//	repo.With(tx).Save(ctx, order)
//	outbox.Add(ctx, db, event) // uses db instead of tx
//
// outbox-uncommitted: the transaction of an outbox row or job is not committed on a path that
// reports success, so the event is never sent.
//
//	defer tx.Rollback()
//	return outbox.Add(ctx, tx, event) // tx.Commit is missing
//
// outbox-error-ignored: the transaction commits although the outbox row could not be stored, so
// the change has no event.
//
//	_ = outbox.Add(ctx, tx, event)
//	return tx.Commit()
//
// # Repair
//
// "deliverylint scaffold outbox" generates the table and the relay. A job queue in the same
// database can serve as the outbox too, if the job is inserted in the transaction, as by
// River's InsertTx.
//
// Moving the publish before the commit is no repair, because the commit can still fail. Neither
// is marking the row when the publish fails, because that code does not run after a crash.
//
// The fix stores the event through the transaction of the change. It uses your own outbox or
// job queue, and otherwise generates an outbox and starts its relay. If a repository commits
// the write by itself, "deliverylint scaffold outbox -wire" may help.
//
// # Settings
//
// Declare the topics that may be lost, and an outbox whose relay runs elsewhere:
//
//	topics:
//	  presence.*: {delivery: best-effort, reason: clients poll every minute}
//	tables:
//	  messages_out: {role: cdc, reason: Debezium reads it}
//
// # Limits
//
//   - A send on a channel counts as a publish if its receiver publishes. The value is not traced
//     to that message.
//   - A write before a polling loop is not paired with the loop's messages if neither is given data.
//   - A publish is not reported if a redelivery, a polling loop or the next run of a job sends
//     it again. "deliverylint -sites" gives the reason for each publish that is not reported.
//   - Polling loops and relays are found only in the service and its shared modules. An outbox
//     without a relay is still checked if its name and columns show what it is.
//   - Names can suggest that a message is optional. If it is not, declare its topic with
//     "delivery: required".
//   - If a transaction is passed in an unusual way, such as in a map, the code is not checked.
package publishoutsidetx
