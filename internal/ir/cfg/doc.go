// Package cfg answers control-flow queries about one function of the IR.
//
// # Algorithm
//
// [Graph], [Liveness] and [PropagatesError] are monotone data-flow problems,
// solved by honnef.co/go/tools/analysis/dfa/dense. Graph holds the transitive
// closure of the blocks without back edges, and so relates the calls of a single
// loop iteration. That is the relevant order in a consumer, where each iteration
// handles a different message.
//
// [Reachable] serves queries that choose their own edges. It is a lazy search,
// because most of them end within a few blocks.
//
// The remaining queries recognize what a function does with the error of a
// call: return it, ignore it, or retry.
//
// # Soundness
//
// Reachability over-approximates, because branch conditions are not correlated;
// package paths does that. Queries named Must, and [PropagatesError], hold on
// all paths and return false when in doubt. Panics are not modeled. Loops are
// the natural loops recorded in the IR, so an irreducible cycle made with goto
// has no back edge and counts as one iteration.
package cfg
