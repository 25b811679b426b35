// Package guard finds the code that protects a write from duplicate, concurrent
// or late deliveries.
//
// # Algorithm
//
// [Checks] works within one function. It summarizes each call as a list of store
// accesses, then looks for a branch on a lookup or claim with one side that
// returns successfully without any effect:
//
//	if seen, _ := inbox.Has(msg.ID); seen {
//		return nil
//	}
//
// [Finder] works on a call chain from a handler to a write. In each frame it
// inspects the branches that can skip the next call and the other calls on the
// same path, and then does the same for the middleware above the handler.
//
//   - A duplicate guard (duplicates.go) claims the delivery (claims.go) or tests
//     stored state that the handler itself changes (storedstate.go). Other state
//     would look the same to a redelivery.
//   - An indirect guard (inputs.go) changes what a second run finds, without testing
//     for a duplicate. It never makes a site safe.
//   - An ordering guard (ordering.go) compares the stored version, time or state
//     (comparisons.go). An optimistic lock is not one, nor is a comparison with the
//     value about to be written.
//   - A lock (locks.go) separates concurrent deliveries between a lookup and an
//     insert.
//   - A partitioned log (partitions.go) orders messages if the column has no
//     competing writer (writers.go).
//
// Each kind of guard is a case: a small function that a search lists, and whose name
// the effects command prints. To recognize a new kind, write a case, add it to the
// list, and add a program and its near miss to cases_test.go.
//
// [Finder.DuplicateGuards] yields all the [Evidence] that it finds, and the rule decides
// which [Strength] is enough. A guard is proven only together with a transaction or
// lock (atomic.go). The other searches return the first reason, whose code is safe
// only if the guard is proven.
//
// # Soundness
//
// Guards are over-approximated, which trades missed bugs for fewer false alarms.
// A guard on one path, or in one implementation of an interface, counts for all.
// Stores are matched by table and column, not by row. Some guards are recognized
// by name alone. Searches follow callees and callers to any depth.
package guard
