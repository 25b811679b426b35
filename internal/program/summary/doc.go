// Package summary computes the kinds of effect that each function may have,
// directly or through its callees. Later stages use them to skip functions
// that cannot matter.
//
// # Algorithm
//
// [Compute] first completes the effects of calls that lowering could not
// classify alone: calls through an interface that only a library client
// implements, annotated calls, and calls through interfaces with no
// implementation. It then seeds each function with the kinds of its own effects
// and propagates them to callers with a worklist. The sets only grow, so the
// iteration reaches a fixpoint, also for recursive functions.
//
// A send on a channel counts as a publish if a receiver of that channel
// publishes. Channels are identified by the field or variable that holds them.
//
// # Soundness
//
// A summary ignores order and branches, and treats a function passed as an
// argument as called, so it over-approximates the effects of resolved code.
// An unresolved call contributes nothing. An effect inferred from a name is
// marked as such.
package summary
