// Package store determines what a write does to stored data.
//
// # Algorithm
//
// SQL text and query builder clauses are reduced to a parsed statement. ORM
// entities and update documents are read field by field. The caller supplies a
// [Resolver] that traces each operand to the message, a stored row, a constant or
// a nondeterministic source, so one statement can be classified differently on
// each call chain.
//
// A [Repeat] describes a write that is not idempotent: it adds to the old value
// without a guard, or inserts a row with no unique key that is stable across
// attempts. Unique keys come from the schema files and from entity tags. An
// [Overwrite] lists the columns that a write replaces and the conditions under
// which it does.
//
// # Soundness
//
// A write is idempotent only if all of it was read; see [ir.Operands.Unread].
// A nil Repeat or Overwrite can mean that the statement, the schema or an operand
// is unknown; it does not prove that the write is safe. The schema in the source
// tree is assumed to be the deployed one. Triggers are not modeled, and stored
// procedures only for repeats. Logs, counters and delivery records are recognized by name.
package store
