// Package assignstate finds message handlers that let an older message overwrite newer
// state.
//
// A broker keeps the order within a partition or queue, and only until something is
// tried again: a redelivery, a dead letter that is put back, a second consumer or a
// producer without a key brings an older message after a newer one. A handler that
// stores what a message says, whatever the row holds by then, goes back to the older
// state and stays there. An inbox doesn't help: each of the two messages is new.
//
// # Categories
//
// unguarded: a column or field of a row that is there already gets its value from the
// message, and nothing on the way compares the two versions, times or states.
//
//	func (h *Handler) StatusChanged(ctx context.Context, e StatusChanged) error {
//		_, err := h.db.ExecContext(ctx, `UPDATE orders SET status = $2 WHERE id = $1`, e.Order, e.Status)
//		return err // "paid" that comes after "shipped" wins
//	}
//
// The same goes for an entity that is read, changed and stored:
//
//	order.Status = e.Status
//	return h.orders.Save(ctx, order)
//
// for an upsert:
//
//	_, err := h.db.ExecContext(ctx,
//		`INSERT INTO products (id, name) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET name = EXCLUDED.name`, e.ID, e.Name)
//
// and for handlers that each set a constant of their own, of which the last wins:
//
//	return h.payments.UpdateStatus(ctx, e.Payment, "completed") // and "failed" in another one
//
// A delete followed by an insert of the same key counts as an upsert. An upsert is reported
// if it sets a state, if its event recurs, or if another message updates the column. Unless
// its event occurs once, a version from the message or a consumer that deletes rows suffices.
//
// arrival-time: the time at which the message came is stored where the time at which
// the thing happened is wanted: another way to the same write stores a time of the
// message, or some code orders by the column. The late message then counts as the
// newest.
//
//	_, err := h.db.ExecContext(ctx, `UPDATE meters SET measured_at = now() WHERE id = $1`, e.Meter)
//	// and elsewhere: SELECT id FROM meters WHERE measured_at > $1
//
// # Right
//
// Compare something of the message with what is stored, in the statement that writes:
//
//	_, err := h.db.ExecContext(ctx,
//		`UPDATE orders SET status = $2, version = $3 WHERE id = $1 AND version < $3`, e.Order, e.Status, e.Version)
//
// Or let only the states be left that the new one may follow:
//
//	_, err := h.db.ExecContext(ctx, `UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'pending'`, e.Order)
//
// Or refuse before the write, by the version:
//
//	if e.Version <= order.Version {
//		return nil
//	}
//
// or in a method of the entity:
//
//	func (o *Order) MarkPaid() error {
//		if o.Status != Pending {
//			return ErrTransition
//		}
//		o.Status = Paid
//		return nil
//	}
//
// What is refused so is late, not failed: ack it. Where the message only says that
// something has changed, ask the service that owns it what it is now. Store the time
// that the message gives.
//
// These are no guards, and are reported:
//
//   - An optimistic lock (WHERE version = what was loaded) and FOR UPDATE. They keep
//     other writers out; the late message loads the newest version too.
//   - A question for the very value that is set: if order.Status == e.Status, WHERE
//     status <> $2.
//   - An inbox, a check for duplicates, a check that the row is there or isn't deleted.
//   - A check of the message alone: that its status is a known one.
//
// # Fixes
//
// A fix needs to know what orders the changes of a row. Declare it in .deliverylint.yml; a
// finding without a declaration prints the entry to fill in.
//
//	tables:
//	  products: {version: revision}
//	  orders:
//	    columns:
//	      status: {final: [cancelled, refunded]}
//	      last_paid_at: {increasing: true}
//
// Names match without schema, case and underscores. For an ORM, the name may be that of the
// entity type. The entry "*" applies to all other tables, and makes their fixes unsafe.
// An entry that names a table also overrides event and column names that hide a finding.
//
// version is the column that stores the version or event time of the last applied message. A
// statement that sets it from the message skips newer rows. An equal version is written.
//
//	UPDATE products SET name = $2, revision = $3 WHERE id = $1 AND (revision IS NULL OR revision <= $3)
//
// final lists the stored values that no message may replace. Of two other states, the later
// message still wins.
//
//	UPDATE orders SET status = $2 WHERE id = $1 AND (status IS NULL OR status NOT IN ('cancelled', 'refunded'))
//
// If the code reads the row count, a late message must still find its row. A PostgreSQL UPDATE
// that sets only the state and a modification time then keeps the state with CASE; other
// statements have no fix. An increasing column keeps its greater value in the same way:
//
//	SET last_paid_at = CASE WHEN last_paid_at > $2 THEN last_paid_at ELSE $2 END
//
// These fixes of an UPDATE or upsert are safe unless they state an assumption, for example
// because the guard also holds back other columns. Final states in a gorm Where or a MongoDB
// filter need -unsafe-fixes. So does the early return before a loaded entity is changed:
//
//	if event.Revision < product.Revision {
//		return nil
//	}
//
// That row must be read with a lock, in a serializable transaction, or with optimistic
// locking; a read in a gorm Transaction gets the lock. The return must skip no other effect.
//
// Version and state guards are not offered if code that handles no message makes the same
// write. A version must not be set from a local clock or counter, as gorm's UpdatedAt is. If
// neither the message nor the row has a version, add both first.
//
// # Not reported
//
//   - A column that only one ordered subscription sets, unless goroutines share its messages.
//     A topic is ordered if the settings say so (topics: {orders: {ordered: true, reason: ...}})
//     or the module publishes it to Kafka with keys. Without a visible publisher, the verdict
//     for Kafka, Kinesis and Event Hubs is unknown.
//   - A write of the only state that is declared final.
//   - Writes that no delivery reaches. A handler of requests counts if it is called a
//     webhook or verifies a signature.
//   - Plain inserts, deletes, sums (x = x + $1), ON CONFLICT DO NOTHING, $setOnInsert, columns
//     that are set once (WHERE x IS NULL).
//   - A write behind a condition on a state, a version, a sequence or a time: in a
//     WHERE, a filter, a ConditionExpression; a branch that leaves before the write, in
//     the handler or in what calls it; a function that fails on a stored state; a read
//     that finds only rows in a certain state.
//   - A constant that is the only one in the program for its column; one of a last
//     state (cancelled, completed, deleted) where no other last state is stored; a flag
//     that no other function contradicts.
//   - Values computed from what is stored, made anew, or asked of another service, and
//     constants on a branch that its answer decides.
//   - A field that is set only where it was empty, or had another value that the code knows.
//   - What begins the life of an entity by the kind of event that a branch is for (case
//     "user.created"), or by the names of the functions on the way (created, registered,
//     added, opened); what ends it or happens once (deleted, confirmed, closed), unless it
//     is one of several constants or an upsert as above. Nothing is late that says that
//     something was refunded or returned.
//   - Texts for people, of several words.
//   - Keys, times, versions and counters of tries; columns of errors, reasons and
//     checksums. A row that was inserted on the way, until a message tells of it.
//     The time of the latest event (last_order_at) is reported.
//   - Histories, logs, inboxes, outboxes, jobs and deliveries, by the name of the table;
//     caches that are no SQL tables. An update of a job table that copies message data and
//     sets no state is reported.
//   - Times of arrival where that is what is wanted, by the name of the column: created,
//     updated, received, processed, last seen, heartbeat, lease, expiry.
//
// # Silencing
//
// For one place, a comment with the reason:
//
//	//deliverylint:ignore assignstate one partition, one consumer, and it stops at a failure
//	order.Status = e.Status
//
// # Limits
//
// The rule's findings are warnings. Whether the broker keeps the order for an entity,
// and whether an older message may come again, is not in the code.
//
// Which column holds a state, a version or a time, and what happens once, names tell.
//
// A guard protects only its own call chain. If other chains to the same statement are
// guarded, the finding is at the unguarded call, or the verdict is unknown if that call has
// several possible callees.
//
// Two programs of a module are taken to share tables only if they link a common package
// that opens or accesses a database.
//
// An ent update is checked if one function builds and runs it. ent's upserts are not checked.
//
// That a condition asks for a state is enough: whether its states are the right ones
// is not looked at.
//
// A finding is at the assignment of the field where an entity was read and is stored
// again, else at the call that leads from the handler to the write; one for each place.
//
// A value is followed through calls, fields and literals; where that ends, the finding
// ends too. Triggers and conditions in stored procedures are not seen.
//
// deliverylint effects FILE:LINE says what was seen at a line and why it is silent.
package assignstate
