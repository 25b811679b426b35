// Package outboxrelay reports relays that repeat, lose or skip events, and outbox and
// inbox tables that are not maintained.
//
// An outbox is a table of unsent events. Its relay publishes each row, then marks or deletes it.
// It must lose none, even if any of its instances crashes.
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
// others, add "outboxrelay: on" under rules in the settings.
//
// # Categories
//
// not-locked: two instances of a relay can publish the same rows. No lock, lease or leader
// election lasts until the rows are marked as sent. A mutex covers only one process.
//
//	row := o.db.QueryRowContext(ctx, `SELECT id, payload FROM outgoing_events ORDER BY id LIMIT 1`)
//
// Instead, lock the rows in the transaction that marks them:
//
//	row := tx.QueryRowContext(ctx, `SELECT id, payload FROM outgoing_events ORDER BY id LIMIT 1 FOR UPDATE`)
//
// lock-ends-early: a relay locks its rows, but the lock ends before they are sent or claimed,
// so two instances send the same rows. A row lock outside a transaction ends with its statement.
// Settings, comments and baselines that name not-locked cover these findings too.
//
// Instead, select, send and mark the rows in one transaction, or claim them before it ends.
//
// mark-before-confirm: an outbox row can be marked as sent although its publish has not
// succeeded. The relay never selects it again, so the event is lost.
//
// The mark may come first only if a failed publish rolls it back. A relay that reserves a row
// before the publish must let the reservation expire, or a crash loses the event.
//
// If a generated relay marks the row because your publisher hides an error, or does not wait for
// the broker, the finding is in that publisher.
//
// A relay also loses the event if one failed send gives the row a state, such as "failed", that no
// query selects and no code resets. Keep the row waiting until its last attempt. Giving it up at once
// is right for a malformed payload, a disabled endpoint or a 4xx answer, and is not reported.
//
// A publish of core NATS, or of AMQP without publisher confirms, succeeds before the broker has
// the message. Before the mark, wait for the confirm, or use JetStream or a checked Flush. A Kafka
// producer that waits for no acknowledgement is reported once, as publishunconfirmed/no-acks.
//
// cursor-gap: a reader resumes after the last ID or time that it saw, and so can skip rows.
// IDs and times are assigned before the commit, so row 7 can appear after row 8 has been
// read.
//
// Instead, mark or delete each row that was sent, and select the others.
//
// no-relay: events are stored in an outbox, but never sent. No program starts the relay, or
// the relay selects rows in another state than the one in which they are inserted.
//
// Instead, start the relay with the program, and check that its query selects new rows:
//
//	// In a goroutine that main starts, with the publisher for your broker:
//	return outbox.NewRelay(db, outbox.NewNATS(js)).Run(ctx)
//
// For a generated outbox, the finding is at the call that stores an event, and names the call
// that is missing. If another service sends the rows, give the table the role "cdc".
//
// An outbox of your own may have its relay in another repository. So if nothing here reads its
// table, it is reported only if the settings or a flag such as -also name this rule or category.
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
// no-lease: a worker claims a job by a state that no statement selects or resets. After a crash, the job
// stays in that state. If the work is a publish or a known handler, this is mark-before-confirm.
// If the table is an inbox, checkthenact reports it.
//
// Instead, store the time of the claim, and release old claims periodically.
//
// overtaking: a relay gives its messages a key, but goes on to the next row after a failed publish. A later
// event with that key then arrives before the failed one.
//
// Instead, end the batch, or skip the later rows of that key.
//
// # How to fix
//
// A relay may reserve rows and commit before it publishes them, if the reservation expires
// or a job resets stale reservations. "deliverylint scaffold outbox" generates a relay that
// also keeps the events of each key in order.
//
// With -fix -unsafe-fixes, a literal query gets FOR UPDATE SKIP LOCKED if the relay already
// selects, publishes and marks in one transaction. Instances then publish different rows
// concurrently, so events with one key can overtake each other.
//
// # Settings
//
// A relay polls a table, sends the rows to a broker or as webhooks, email or SMS, and marks them.
// Its table may have any name if the relay does nothing else. If it does more, it must claim
// rows, count attempts or record their delivery, and the names of the table or its columns must
// suggest messages, as "payload" and "recipient" do.
//
// List other outboxes under "outbox.tables". Under "tables", the role "cdc" says that change data
// capture delivers the rows, and the roles "log" and "state" say that old rows are kept on
// purpose. If a topic's delivery is declared "best-effort" or "repaired", its rows may be
// marked before the publish.
//
// # Limits
//
// A relay is reported only if its code shows the bug. If the bug is merely possible, the relay is
// not checked: it has no finding, but it is not safe either. For example, a caller may hold the
// lock, or a mark after a failed publish may be the deliberate end of the last attempt.
//
// "deliverylint -unknown" lists such relays, each with its reason. Read them, and make sure that a
// row counts as sent only after the broker has confirmed it.
//
// A relay is not recognized if its rows reach the sender through a channel. Rows that look like
// messages are then listed as not checked. The tables of a job library are skipped.
//
// Deployments and other repositories are not read. If only one instance ever runs, or an
// external job prunes the table, say so in an ignore comment.
//
// A mark is safe only if it is traced to the key of the selected row, so keep the table's
// migration in the repository.
package outboxrelay
