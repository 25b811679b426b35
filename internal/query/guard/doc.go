// Package guard finds the code that protects a write from duplicate, concurrent
// or late deliveries.
//
// # Algorithm
//
// [Checks] works within one function, and finds the branches that skip its work for a
// duplicate (checks.go).
//
// [Finder] works on a call chain from a handler to a write. In each frame it
// inspects the branches that can skip the next call and the other calls on the
// same path. It does the same in a helper that runs the write as its callback, and in the
// middleware above the handler.
//
//   - A duplicate guard (duplicates.go) claims the delivery (claims.go) or tests
//     stored state that the handler itself changes (storedstate.go). Other state
//     would look the same to a redelivery.
//   - An indirect guard (inputs.go) changes what a second run finds, without testing
//     for a duplicate. It never makes a site safe.
//   - An ordering guard (ordering.go) compares the stored version, time or state
//     (comparisons.go), also in helpers (helpers.go). An optimistic lock is not one,
//     nor is a comparison with the value about to be written.
//   - A lock (locks.go) separates concurrent deliveries between a lookup and an
//     insert (serial.go).
//   - A partitioned log (partitions.go) orders messages if the column has no
//     competing writer (writers.go).
//
// Each search is explained at the top of the first file that is named for it above.
//
// Each kind of guard is a case: a small function that a search lists, and whose name
// the effects command prints. A case says only what a guard looks like. Whether it stops the
// second delivery is one test for all of them (stops.go), which follows the outcome of a
// claim through helpers to the branch that acts on it (outcome.go).
//
// A case sees a branch as an ir.Predicate, whose lineage does not reliably name the field of
// the message. To recognize one, add a property to Predicate and set it in lower/branch.go.
//
// [Finder.DuplicateGuards] yields all the [Evidence] that it finds, and the rule decides
// which [Strength] is enough. A guard is proven only together with a transaction or
// lock (atomic.go). The other searches return the first reason, whose code is safe
// only if the guard is proven.
//
// # Soundness
//
// Guards are over-approximated, which trades missed bugs for fewer false alarms.
// A guard that only the configuration, an error or an empty ID bypasses counts for all
// paths, and one in an implementation of an interface for all implementations.
// Guards are found by table and column. To prove one, its statements must also agree in
// their rows, order and transaction (steps.go, records.go). A name counts only for
// code that cannot be read. Searches follow callees and callers to any depth.
package guard
