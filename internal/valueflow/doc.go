// Package valueflow determines where a value comes from: the message, stored
// state, a constant, or a nondeterministic source such as the clock.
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
// any. These unions are memoized. A reference met again while it is being
// resolved adds nothing, which ends recursion. A query resolves each reference
// once per calling context, so it needs no depth limit.
//
// # Soundness
//
// Results describe possible data dependence. A call whose body is unavailable is
// assumed to pass any of its arguments to its results. A value that cannot be
// traced, including one that exceeds a limit, has the source [ir.FromUnknown].
// Writes through aliases and from other goroutines are not tracked.
package valueflow
