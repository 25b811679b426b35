// Package publishoutsidetx reports messages that are not published atomically with the database
// change they describe.
//
// A database and a broker cannot commit together. Whichever comes first, a crash or failure can
// leave a change without its event, or an event for a change that never happened.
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
// after-commit: a message is published after the transaction commits. If the process crashes
// after the commit, or the broker is down, the event is lost.
//
// dual-write: a message is published after a write that is in no transaction. If the process
// crashes after the write, or the broker is down, the write remains but the event is lost.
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
// before-write: a message is published before the write that it describes, which may then fail.
// This category is off by default, because a write that follows a publish is often unrelated to
// the message.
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
// "deliverylint scaffold outbox" generates the outbox table and the relay. A job queue in the
// same database can also serve as the outbox. In that case, insert the job in the same
// transaction as the change, for example with River's InsertTx.
//
// Moving the publish before the commit does not fix the bug, because the commit can still fail.
// Flagging the row for a retry when the publish fails does not fix it either, because after a
// crash the code that sets the flag never runs.
//
// The automatic fix stores the event in the same transaction as the change. It uses your existing
// outbox or job queue. If you have neither, it generates an outbox and adds the code that starts
// the relay.
//
// # Settings
//
// In .deliverylint.yml, declare a topic as best-effort if it is acceptable to lose its messages.
// If another system, such as Debezium, sends the rows of your outbox, list the table under
// "outbox.tables" and give it the role "cdc" (change data capture) under "tables":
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
//   - A send on a Go channel counts as a publish if the code that receives from the channel
//     publishes a message. The rule does not check that the sent value ends up in that message.
//   - A publish is not reported if a lost message would be sent again by a redelivery, a polling
//     loop or the next run of a job. "deliverylint -sites" gives the reason for each publish that
//     is not reported.
//   - The rule looks for polling loops and relays only in the service and its shared modules. If
//     the relay runs elsewhere, the rule recognizes the outbox by its table name and column
//     names, such as the columns that Debezium's outbox event router uses. If the rule does not
//     recognize your outbox, list the table under "outbox.tables".
//   - The rule may skip a publish if the message's name suggests that losing it is acceptable,
//     such as a Slack notification or a password reset link. If such a message must not be lost,
//     declare its topic with "delivery: required".
//   - Code that passes a transaction in an unusual way, such as in a map, is not checked.
package publishoutsidetx
