// Package protection finds the protections that a change has removed.
//
// # Algorithm
//
// [Extract] describes one revision. It inlines the calls below each entry point, and lists
// the writes, locks and publishes as the steps of a [Flow]. A [Step] holds facts: its
// transaction, its conditions, the tests that guard it, and what runs after it fails or
// changes no row. Inlining makes them independent of how the code is divided into functions,
// and needs no handler. Large code that many entry points share is related once (shared.go).
//
// Some facts say what a protection means: which fields make up a key (keys.go), which stored states
// and versions a guard admits (admissions.go), which rows a relay selects and in which order
// (polls.go), and whether messages take their turn (overlap.go).
//
// A [Change] pairs the flows and steps of two revisions by operation and table. Names only
// break ties. It returns a [Loss] for each fact that a remaining step has lost, unless the
// step has gained a protection of the same purpose.
//
// # Soundness
//
// A loss needs evidence on both sides: the fact held before, and is now known not to hold.
// The absence of a loss therefore proves nothing.
package protection
