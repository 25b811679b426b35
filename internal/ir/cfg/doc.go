// Package cfg answers control-flow queries about one function of the IR.
//
// # Algorithm
//
// [Graph] and [Liveness] are monotone data-flow problems,
// solved by honnef.co/go/tools/analysis/dfa/dense. Graph holds the transitive
// closure of the blocks without back edges, and so relates the calls of a single
// loop iteration. That is the relevant order in a consumer, where each iteration
// handles a different message.
//
// [Reachable] serves queries that choose their own edges. It is a lazy search,
// because most of them end within a few blocks.
//
// The remaining queries recognize forms of error handling, such as a retry loop.
// Package outcome says what runs after an error.
//
// # Soundness
//
// Reachability over-approximates, because branch conditions are not correlated;
// package paths does that. Queries named Must hold on
// all paths and return false when in doubt. Panics are not modeled. Loops are
// the natural loops recorded in the IR, so an irreducible cycle made with goto
// has no back edge and counts as one iteration.
package cfg
