// Package publishoutsidetx reports messages that are not published atomically with the database
// change they describe.
//
// A database and a broker cannot commit together. In either order, a crash or failure can leave
// a change without its event, or an event for a change that never happened.
//
//	if err := tx.Commit(); err != nil {
//		return err
//	}
//	if _, err := o.js.Publish(ctx, "orders.paid", []byte(id)); err != nil {
//		return err
//	}
//
// Instead, store the event in an outbox table, in the transaction of the change, and commit
// only if that has succeeded. A background loop, the relay, publishes the stored events.
//
//	event := outbox.Message{Topic: "orders.paid", Key: []byte(id), Payload: []byte(id)}
//	if err := outbox.Enqueue(ctx, tx, event); err != nil {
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
//	if _, err := o.db.ExecContext(ctx, `INSERT INTO payments (id, account, cents) VALUES ($1, 'shop', 100)`, id); err != nil {
//		return err
//	}
//	return o.pub.OrderPaid(ctx, id)
//
// inside-tx: a message is published while the transaction is open. Consumers may act on a
// change that is rolled back, or is not yet visible.
//
//	if err := o.pub.OrderPaid(ctx, id); err != nil {
//		return err
//	}
//	return tx.Commit()
//
// before-write: a message is published before the write that it describes, which may then fail. This
// category is off by default, because a later write is often unrelated.
//
//	if err := o.pub.OrderPaid(ctx, id); err != nil {
//		return err
//	}
//	_, err := o.db.ExecContext(ctx, `UPDATE orders SET state = 'paid' WHERE id = $1`, id)
//
// outbox-outside-tx: an outbox row or job is not written in the same transaction as the change,
// so a crash can keep one without the other.
//
//	if err := tx.Commit(); err != nil {
//		return err
//	}
//	return store(ctx, o.db, id) // inserts the outbox row
//
// outbox-uncommitted: the transaction of an outbox row or job is not committed on a path that
// reports success, so the event is never sent.
//
// Instead, commit on every path that reports success, and return the error of the commit.
//
// outbox-error-ignored: the transaction commits although the outbox row could not be stored, so
// the change has no event.
//
// Instead, return that error, so that the change is rolled back too.
//
// # How to fix
//
// "deliverylint scaffold outbox" generates the table and the relay. A job queue in the same
// database can serve as the outbox too, if the job is inserted in the transaction, as by
// River's InsertTx.
//
// Moving the publish before the commit is no fix, because the commit can still fail. Neither
// is marking the row when the publish fails, because that code does not run after a crash.
//
// The fix stores the event through the transaction of the change. It uses your own outbox or
// job queue, and otherwise generates an outbox and starts its relay.
//
// # Settings
//
// Declare the topics that may be lost, and an outbox whose relay runs elsewhere:
//
//	topics:
//	  presence.*: {delivery: best-effort, reason: clients poll every minute}
//	outbox:
//	  tables: [messages_out]
//	tables:
//	  messages_out: {role: cdc, reason: Debezium reads it}
//
// # Limits
//
//   - A send on a channel counts as a publish if its receiver publishes. The value is not traced
//     to that message.
//   - A publish is not reported if a redelivery, a polling loop or the next run of a job sends
//     it again. "deliverylint -sites" gives the reason for each publish that is not reported.
//   - Polling loops and relays are found only in the service and its shared modules. An outbox
//     whose relay runs elsewhere is recognized by its name and columns, such as those of Debezium's
//     router. If yours is not, list it under "outbox.tables".
//   - Names can suggest that a message is optional. If it is not, declare its topic with
//     "delivery: required".
//   - If a transaction is passed in an unusual way, such as in a map, the code is not checked.
package publishoutsidetx
