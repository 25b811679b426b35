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
// No signature changes. A function F without a context becomes FContext and leaves a
// forwarding F behind. The edits in a callee do not depend on the region, and do nothing
// outside a unit, so that several fixes can share them.
//
// A unit delays commits. The walk tracks whether a write is pending that used to be
// durable at that point, and fails on any operation that could tell the difference: a
// statement that cannot join, a goroutine, a released mutex, a cache update, a request to
// another service, or an unresolved call. Its errors are reasons for the user.
//
// Two obstacles are rescheduled instead: a goroutine that publishes runs in the unit, and a
// statement that only updates a cache runs after the commit.
//
// Library functions that the catalog does not list are assumed to have no effect, unless
// they return an error and either take a context or belong to a client held in a field.
package txregion
