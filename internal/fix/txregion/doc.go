// Package txregion rewrites a region of code, with everything that it calls, to run
// in one database transaction.
//
// The transaction is a unit of the generated package dbtx, carried by a context. A walk
// visits the calls of the region in execution order and follows them into their callees.
// It wraps each pool that it finds, and makes the context reach each such pool:
//
//	r.db.Exec(q)   =>   dbtx.SQL(ctx, r.db).Exec(q)
//
// The region is the part of a handler that becomes the callback of inbox.Do (callback.go).
//
// A function F without a context becomes FContext and leaves a forwarding F behind, unless
// nothing else can call F (unused.go). The edits in a callee do not depend on the region, and do nothing
// outside a unit, so that several fixes can share them.
//
// A unit is one transaction, and does not imitate separate commits. The walk therefore
// accepts only:
//
//   - ordinary reads and writes, through known methods of one pool (statements.go);
//   - statements whose failure ends the region (errors.go);
//   - results that are read before the next statement (cursors.go);
//   - loops over the elements of a collection (loops.go).
//
// A unit also delays commits. The walk tracks whether a write is pending that used to be
// durable at that point, and declines any operation that could tell the difference: a
// goroutine, a released mutex or a cache update. The error of a walk is [Obstacles].
// Whether the statements themselves may share a transaction is the question of [facts.MayJoin].
//
// The same walk, without edits, checks a region for the module's own transaction helper (helpers.go).
package txregion
