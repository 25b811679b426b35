// Package valueflow determines where a value comes from: the message, stored
// state, a constant, or a nondeterministic source such as the clock. It also finds
// the definitions of handles, channels, functions and SQL texts.
//
// # Algorithm
//
// Lowering summarizes each value as an [ir.Lineage]: its sources within the
// function, and references to parameters, captured variables and call results,
// by field. A [Tracer] resolves those references on demand, backwards from the
// value. It enters callees for results and leaves to callers for parameters.
//
// A query may supply the call chain that leads to the value. A parameter then
// resolves to the argument on that chain. Above the chain it resolves to the
// union over all callers, restricted to those that run in a handler if there are
// any.
//
// The result of a call is summarized once, in terms of the inputs of the function
// that makes it, and the summary is applied in every calling context, as in the
// slicing algorithm of Horwitz, Reps and Binkley (1990). Only a call that passes a
// known function gets summaries of its own. Recursive summaries are iterated to a
// fixpoint, so no answer depends on the order of queries. A value that depends on very
// many fields of its inputs is taken to depend on those inputs whole, and a field of a node
// in a recursive walk of a tree on the whole node. On a long cycle of calls, nested fields are not kept apart.
//
// A [Resolver] answers the stronger question of which values an [ir.Value] is a copy
// of. It crosses the same edges, and summarizes each result within one query.
//
// # Soundness
//
// Results describe possible data dependence. A call whose body is unavailable is
// assumed to pass any of its arguments to its results. A value that cannot be
// traced, including one that exceeds a limit, has the source [ir.FromUnknown].
// Of very many reads and deltas, only the nearest are listed.
// Writes through aliases and from other goroutines are not tracked.
package valueflow
