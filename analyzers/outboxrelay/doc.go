// Package outboxrelay reports relays that repeat, lose or skip events, and outbox and
// inbox tables that are not maintained.
//
// An outbox is a table of unsent events. Its relay publishes each row, then marks or deletes it.
// The relay must not lose an event, even if it crashes.
//
//	if _, err := o.db.ExecContext(ctx, `DELETE FROM outgoing_events WHERE id = $1`, id); err != nil {
//		return err
//	}
//	_, err := o.js.Publish(ctx, "orders.paid", payload) // a failure loses the event
//
// Instead, lock each waiting row, publish it, and only then mark or delete it:
//
//	header := nats.Header{"outbox-id": {"orders/" + id}} // lets consumers tell a copy
//	msg := &nats.Msg{Subject: "orders.paid", Data: payload, Header: header}
//	if _, err := o.js.PublishMsg(ctx, msg); err != nil { // waits for the broker
//		return err // the row stays for the next round
//	}
//	if _, err := tx.ExecContext(ctx, `DELETE FROM outgoing_events WHERE id = $1`, id); err != nil {
//		return err
//	}
//	return tx.Commit()
//
// The categories mark-before-confirm, no-relay and lock-ends-early are on by default. For the
// others, add "outboxrelay: on" under "rules" in the settings.
//
// # Categories
//
// not-locked: two instances of a relay can publish the same rows. The relay holds no lock, lease
// or leadership from the time it selects the rows until it marks them as sent. A mutex is not
// enough, because it works only within one process.
//
//	row := o.db.QueryRowContext(ctx, `SELECT id, payload FROM outgoing_events ORDER BY id LIMIT 1`)
//
// Instead, lock the rows in the transaction that marks them:
//
//	row := tx.QueryRowContext(ctx, `SELECT id, payload FROM outgoing_events ORDER BY id LIMIT 1 FOR UPDATE`)
//
// lock-ends-early: a relay locks its rows, but the lock ends before they are sent or claimed, so
// two instances send the same rows. Outside a transaction, a row lock is released as soon as its
// statement ends. A setting, ignore comment or baseline entry for not-locked also applies to this
// category.
//
// Instead, select, send and mark the rows in one transaction. Alternatively, update the rows to
// claim them before the transaction ends.
//
// mark-before-confirm: an outbox row can be marked as sent although its publish has not
// succeeded. The relay never selects it again, so the event is lost.
//
// A relay may mark a row before publishing it only if a failed publish rolls the mark back. If a
// relay reserves a row before publishing it, the reservation must expire. Otherwise a crash loses
// the event.
//
// A relay that deliverylint generated marks a row when your publisher reports success. If your
// publisher hides an error, or does not wait for the broker, the finding points to the publisher.
//
// A relay also loses an event if it sets the row to a state such as "failed" after one failed
// send, and no code ever selects or resets rows in that state. Keep the row pending until the
// last attempt has failed. The rule does not report a relay that gives up immediately on a
// malformed payload, a disabled endpoint or a 4xx response, because a retry would not help.
//
// With core NATS, or with AMQP without publisher confirms, a publish call succeeds before the
// broker has the message. With AMQP, wait for the confirmation before you mark the row. With
// NATS, use JetStream, or call Flush and check its error. A Kafka producer that waits for no
// acknowledgement is reported only once, as publishunconfirmed/no-acks.
//
// cursor-gap: a reader resumes after the last ID or time that it saw, and so can skip rows. The
// database assigns IDs and timestamps before the commit, so row 7 can become visible after the
// reader has already read row 8.
//
// Instead, mark or delete each row that was sent, and select all rows that are still unsent.
//
// no-relay: events are stored in an outbox, but never sent. Either no program starts the relay,
// or new rows are inserted with a state that the relay's query does not select.
//
// Instead, start the relay with the program, and check that its query selects new rows:
//
//	// In a goroutine that main starts, with the publisher for your broker:
//	return outbox.NewRelay(db, outbox.NewNATS(js)).Run(ctx)
//
// For an outbox that deliverylint generated, the finding points to the call that stores an event,
// and tells you which call is missing. If another service sends the rows, declare the table with
// "role: cdc" (change data capture) under "tables" in .deliverylint.yml.
//
// If you wrote the outbox yourself, its relay may be in another repository. So by default, the
// rule does not report your outbox when no code in this repository reads its table. To get that
// finding, turn on this rule or category by name, in the settings or with a flag such as -also.
//
// no-prune: nothing in the repository deletes the rows of an outbox or inbox, so the table
// grows without limit. Each table is reported once.
//
// Instead, delete old rows periodically.
//
// short-retention: an inbox forgets handled messages sooner than the broker expires them,
// so a late redelivery is applied again. This is reported only if both durations are
// constants.
//
// Instead, keep the rows longer than the broker keeps the messages.
//
// no-lease: a worker claims a job by setting a state that no statement selects or resets. After a
// crash, the job stays in that state forever. If the worker publishes a message or calls a known
// message handler, the bug is reported as mark-before-confirm instead. If the table is an inbox,
// the rule checkthenact reports the bug.
//
// Instead, store the time of the claim, and release old claims periodically.
//
// overtaking: a relay gives its messages a key, but goes on to the next row after a failed publish. A later
// event with that key then arrives before the failed one.
//
// Instead, stop the batch after a failed publish, or skip the later rows that have the same key.
//
// # How to fix
//
// A relay does not have to keep a transaction open while it publishes. It can reserve rows,
// commit, and then publish them, as long as the reservations expire or a job resets stale
// reservations. "deliverylint scaffold outbox" generates a relay for you. The generated relay
// also keeps events with the same key in order.
//
// The automatic fix needs -fix -unsafe-fixes. It adds FOR UPDATE SKIP LOCKED to the relay's
// query. It is offered only if the query is a string literal, and the relay already selects,
// publishes and marks its rows in one transaction. After the change, several instances can
// publish different rows at the same time, so events with the same key can arrive out of order.
//
// # Settings
//
// The rule recognizes a relay without any settings. It looks for code that polls a table, sends
// the rows, and marks them. The rows may go to a broker, or be sent as webhooks, email or SMS. If
// the code does nothing else, the table may have any name.
//
// Code that also does other work counts as a relay only if two conditions hold. First, the code
// claims rows, counts attempts or records deliveries. Second, the name of the table or of its
// columns suggests messages, such as "payload" or "recipient".
//
// If the rule does not recognize your outbox, list its table under "outbox.tables" in
// .deliverylint.yml.
//
// Under "tables" in the same file, you can give a table a role. Use "role: cdc" if change data
// capture delivers the rows. Use "role: log" or "role: state" if you keep old rows on purpose.
//
// Under "topics", you can declare a topic with "delivery: best-effort" (losing a message is
// acceptable) or "delivery: repaired" (another system makes up for a lost message). The rule then
// allows a relay to mark the rows for that topic before it publishes them.
//
// # Limits
//
// A relay is reported only if its code clearly shows the bug. If the rule cannot tell, it counts
// the relay as not checked: there is no finding, but the relay may still have the bug. For
// example, a relay may take no lock because its caller holds one. Or a relay may deliberately
// mark a row after a failed publish, because that was the last attempt.
//
// "deliverylint -unknown" lists the relays that were not checked, and gives the reason for each.
// Read their code, and make sure that a row is marked as sent only after the broker has confirmed
// the message.
//
// The rule does not recognize a relay that passes its rows through a Go channel to the code that
// sends them. If the rows look like messages, they are listed as not checked. The rule skips
// tables that belong to a job queue library.
//
// The rule does not read deployment configuration or other repositories. If only one instance of
// the relay ever runs, or an external job deletes old rows, suppress the finding with an ignore
// comment that says so.
//
// To verify that a relay marks the same row that it selected, the rule needs to know the key of
// the table. So keep the migration that creates the table in the repository.
package outboxrelay
