// Package txregion rewrites a region of code, with everything that it calls, to run
// in one database transaction.
//
// The transaction is a unit of the generated package dbtx, carried by a context. A walk
// visits the calls of the region in execution order and follows them into their callees.
// It wraps each pool that it finds, and makes the context reach each such pool and each
// client call that an outbox intercepts:
//
//	r.db.Exec(q)   =>   dbtx.SQL(ctx, r.db).Exec(q)
//
// A producer's region becomes the callback of outbox.Do (closure.go), which commits whatever the
// callback returns. No edit depends on which branch reports a success.
//
// A function F without a context becomes FContext and leaves a forwarding F behind, unless
// nothing else can call F (unused.go). The edits in a callee do not depend on the region, and do nothing
// outside a unit, so that several fixes can share them.
//
// A unit is one transaction, and does not imitate separate commits. The walk therefore
// accepts only:
//
//   - ordinary reads and writes, through known methods of one pool (statements.go);
//   - statements whose failure ends the region (errors.go), or that a savepoint can undo (savepoints.go);
//   - results that are read before the next statement (cursors.go);
//   - loops over the elements of a collection (loops.go).
//
// A unit also delays commits. The walk tracks whether a write is pending that used to be
// durable at that point, and declines any operation that could tell the difference: a
// goroutine, a released mutex, a cache update, a request to another service, or an unresolved
// call. A goroutine that only publishes runs in the unit instead, and a statement whose outcome
// the code ignores runs after the commit (postpone.go). The error of a walk is [Obstacles].
// Whether the statements themselves may share a transaction is the question of [facts.MayShareTx].
//
// The same walk, without edits, checks a region for the module's own transaction helper (helpers.go).
//
// Library functions that the catalog does not list are assumed to have no effect, unless
// they return an error and either take a context or belong to a client held in a field.
package txregion
