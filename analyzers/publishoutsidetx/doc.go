// Package publishoutsidetx reports messages that are not published atomically with
// the database change they announce.
//
// A database and a broker cannot commit together. In either order, a crash or failure
// can leave a change without its event, or an event for a change that never happened.
//
// If a helper publishes in a goroutine, each caller that changed state is reported, and
// the finding lists the helper's publishes.
//
// # Categories
//
// after-commit: a message is published after the transaction commits. A crash or
// broker outage in between loses the event.
//
//	if err := tx.Commit(); err != nil {
//		return err
//	}
//	return producer.Publish(ctx, event) // a crash before this line loses it
//
// dual-write: a message is published after a write outside any transaction. The
// event can be lost in the same way.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return err
//	}
//	return events.Publish(ctx, OrderPlaced{order.ID})
//
// inside-tx: a message is published while the transaction is open. Consumers may act
// on a change that is rolled back, or is not yet visible.
//
//	if err := repo.With(tx).Save(ctx, order); err != nil {
//		return err
//	}
//	if err := events.Publish(ctx, OrderPlaced{order.ID}); err != nil {
//		return err
//	}
//	return tx.Commit() // if this fails, the event has already been sent
//
// before-write: a message is published before the write it announces, which may then
// fail. This category is off by default, because a later write is often unrelated.
//
//	if err := events.Publish(ctx, OrderShipped{id}); err != nil {
//		return err
//	}
//	return repo.SetShipped(ctx, id)
//
// outbox-outside-tx: an outbox row or job is written outside the transaction of the
// change.
//
//	if err := repo.With(tx).Save(ctx, order); err != nil {
//		return err
//	}
//	return outbox.Add(ctx, db, event) // uses db instead of tx
//
// # Correct code
//
// Store the event in the transaction of the change, and let a relay publish it. The
// command "deliverylint scaffold outbox" generates the table and the relay.
//
//	_, err = tx.ExecContext(ctx, `INSERT INTO outbox (id, topic, payload) VALUES ($1, $2, $3)`, id, topic, payload)
//
// A job queue in the same database also works, if the job is inserted in the
// transaction: River's InsertTx, gue's EnqueueTx, watermill-sql, or your own job table
// read with SKIP LOCKED. The job does not protect a separate publish beside it.
//
// Moving the publish across the commit only exchanges one bug for the other. Marking
// the row as failed when the publish fails does not help after a crash.
//
// # Fixes
//
// The fix stores the event in the transaction. In a module without an outbox, run:
//
//	deliverylint scaffold outbox -wire
//	deliverylint -fix -unsafe-fixes ./...
//
// The write and the publish then share a transaction, which a context carries through
// repositories and publishers. For MongoDB and DynamoDB, the finding links to an outbox
// that you can copy.
//
// Otherwise the fix replaces the publish, and the module must have one of these:
//
//   - An outbox function that only stores a row in the caller's transaction, and takes
//     the same values as the publish. They are matched by type, or by parameters named
//     for the topic, key and payload. A running relay must use the same publisher, or
//     the settings must name the outbox.
//   - River or gue, whose transactional method replaces the call. For gue, the file
//     must import the adapter for its transactions.
//
// The code that builds the event moves with the call:
//
//	err := work.Do(ctx, func(ctx context.Context, tx *sql.Tx) error {
//		if err := orders.Insert(ctx, tx, o); err != nil {
//			return err
//		}
//		return outbox.Add(ctx, tx, e) // was publisher.Publish(ctx, e) after work.Do
//	})
//
// A dual write through database/sql, sqlx, pgx, gorm or bun gets a new transaction.
// An outbox row outside the transaction moves into it. A publishing helper with one
// caller in the same file gets the transaction as a parameter. An error that was only
// logged is now returned, so that the change cannot commit without its event.
//
// The fix is safe only if the outbox or queue is proved to share the transaction's pool,
// and the relay to send the same message. Otherwise it states its assumptions and needs
// -unsafe-fixes.
//
// There is no fix if the outbox needs a value that the publish lacks, or if several
// outbox functions fit. A finding names any other obstacle.
//
// # Settings
//
// Declare messages that may be lost, tables that need no event, and an outbox whose
// relay runs elsewhere:
//
//	topics:
//	  presence.*: {delivery: best-effort, reason: clients poll every minute}
//	tables:
//	  page_views: {role: log, reason: only used for statistics}
//	outbox:
//	  tables: [messages_out]
//
// To accept one finding:
//
//	//deliverylint:ignore publishoutsidetx the event is a hint, readers poll
//	bus.Publish(ctx, changed)
//
// # Message handlers
//
// A handler may publish before or after its write if a failure causes a redelivery,
// which repeats both. The publish is still reported if:
//
//   - its error is dropped, or it runs in a goroutine;
//   - the message is acknowledged before it or despite its failure, including by a
//     later Kafka offset;
//   - its failure is answered only by a reject or term. The site is unknown if an AMQP
//     dead-letter exchange may keep the message;
//   - the redelivery would stop early without publishing the message again: on a
//     conflicting insert, on a check of state that the first delivery changed, or
//     because a delete or state transition finds no row;
//   - the broker drops failed messages, or the same program also runs the function
//     outside a handler.
//
// Republishing the unchanged message before the acknowledgement counts as a redelivery,
// if the function that holds the delivery calls the client library and checks the error.
//
// The categories inside-tx and outbox-outside-tx apply in handlers as elsewhere.
//
// # Not reported
//
// These lose nothing:
//
//   - A flow that only reads before it publishes.
//   - A relay, and a publish that only wakes it after an outbox row was stored.
//   - A write whose row a poller publishes again, or a sweeper processes on a timer.
//     The state that it selects must match the state written. If either is not
//     resolved, or the poller publishes to other topics, the site is unknown.
//   - A stored value sent on a channel that other code refills from the table.
//   - A publish behind a nil test of a field that the module's programs never set, or the
//     fallback for one that they always set. The site is unknown.
//
// These are assumed to be intended:
//
//   - A write that changes no business state, judging by its name: a log, audit entry,
//     counter, cache, token or heartbeat. Likewise a helper that stores the result that
//     it returns, and ignores a failure to do so.
//   - A message that is named like telemetry, a cache invalidation or a dead letter.
//   - A notification to a person that is optional or can be requested again.
//   - A non-persistent message (Redis PUBLISH, core NATS) whose subscribers only
//     display it, a Redis PUBLISH whose error is ignored, and a push to an expiring list.
//   - A publish on the error path of another call, which usually announces the failure.
//   - Writes by in-process listeners of the event, and writes made before a worker
//     loop was started.
//   - For before-write: a write that shares no data with the message, only marks it
//     as sent, or has an error that is ignored.
//
// # Limits
//
// If an interface has no implementation in the module, its effect is inferred from
// its name. The finding then says "looks like".
//
// Pollers and relays are found only in the same module. A table counts as an outbox if
// it is declared or named as one, or if a timer loop sends and marks its rows while other
// code only inserts or deletes them. Fixes need the declaration or the name. If a table has
// only the name and nothing passes its rows on, an insert outside the transaction is unknown.
//
// A write in a goroutine that the function waits for is not paired with a later publish;
// the site is unknown.
//
// An unresolved topic is assumed to match any subscriber.
//
// A handler's response to a failed publish is judged by its returned error and its
// acknowledgements.
package publishoutsidetx
