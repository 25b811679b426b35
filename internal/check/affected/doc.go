// Package affected finds the part of a program whose verdicts a change can affect.
//
// # Algorithm
//
// An [Outline] has a digest of each function, and of each subject through which distant code
// interacts, such as a table. It is taken from the IR and the whole-program tables, so it also
// changes with a constant, a struct tag, a callee or the options of a consumer.
//
// Given the outline of an earlier revision, a function is edited if its digest differs. A flow is an
// entry point with all that it calls. The [Region] holds the flows through the edited functions, and
// through those that depend on a changed subject. The costly rules visit only the region, and keep
// their earlier decisions on the other flows, whose positions [Renumber] moves.
//
// There is no region if the change is to something on which any flow may depend; see wiring.go.
//
// # Soundness
//
// A flow is assumed to depend on other flows only through the wiring, the subjects of subjects.go, and
// the positions that its results cite. Whoever adds a query that searches the whole program must add
// what it reads to the outline. The bounds that callers share on a function are not tracked.
package affected
