// Package paths explores the execution paths and call chains of a program.
//
// # Path-sensitive walk
//
// A [Walker] runs a [Rule], a typestate machine, over the paths of each function.
// The abstract [State] holds the rule's [Bits], the open transactions with bits
// of their own, the outcomes of errors and booleans that are still live, and the
// values of database handles, functions and SQL text. A call whose error is
// tested splits the state in two, and a branch that contradicts a known outcome
// is pruned. Blocks are swept in reverse postorder until none sees a new state.
//
// Three things keep the states few. Liveness drops the calls, outcomes and values
// that nothing reads. Joinable bits and the results of optional calls stop separating
// states once there are many, as in property simulation (Das, Lerner and Seigle, 2002).
// Later iterations of a loop start from the union of the earlier ones.
//
// A callee is walked once for each distinct entry state and abstract arguments,
// disregarding the inherited bits that it never reads. Its summary is the set of exit
// states, each with the error it returns, so the caller's error check selects the
// matching effects. Summaries of recursive functions are iterated to a fixpoint.
//
// The work is bounded in steps, and so is linear in the code that a walk enters; see
// budget.go. A function that reaches a bound is recorded in the walker's limits.
//
// Every bit has a [Witness], the call path to the event that set it. A rule
// reports by pairing a bit with the current event:
//
//	tx.Commit()         // the rule calls Set(committed)
//	producer.Publish(m) // the rule calls Pair(category, -1, committed, false)
//
// If a caller set the bit, the pair stays pending in the summary and completes
// in that caller. A [Candidate] therefore belongs to the innermost function that
// contains both events. Bits set in one loop iteration are hidden from the next
// and restored after the loop. A witness that rests on a guess never hides a proven
// one; see doubts.go.
//
// # Transactions
//
// A statement is [Inside] a transaction only if its handle derives from that Begin, through
// arguments, contexts, structs, setters or functional options. It is [Outside] if its handle
// is a pool, or older than the Begin. Otherwise it is [Undecided]. A rule gets the answer for
// one path in Event.Place. [Transactions] gives it for a call path, in the contexts that the
// entry points of the program provide.
//
// # Call chains
//
// [Chains] searches backwards from an effect to the handlers that reach it. Each
// [Chain] is a calling context in which values can be traced. Chains do not
// consider branch conditions, other than those that a constant argument, a concrete
// type or the wiring of the module's programs decides. The walk prunes those branches too.
//
// # Soundness
//
// A candidate needs only one path, which may be infeasible if it depends on
// conditions that the state does not track. The absence of a candidate rests on
// these assumptions:
//
//   - An unresolved call has no effect, and runs its function arguments as [ir.Callback] says.
//   - If the rule disregards Event.Place: a stored handle that could be a pool or a
//     transaction is a pool, and an unknown one is the innermost open transaction.
//   - A goroutine inherits the state at its go statement and changes the spawning path
//     only if its function waits for it. Interleavings and panics are not modeled.
//   - Joining states as the rule allows, or loop iterations, hides no candidate.
//   - Packages under unrelated internal directories do not call each other.
//   - No analysis limit was reached.
//
// # Design
//
// The state of a path holds an error only if the code tests it, since tracking every call
// would double the states at each line. Loop iterations are separate, or a consumer's loop
// would pair the write for one message with the publish for the next. A dispatcher's call is
// not followed into the handlers of a shared registry, or their goroutines and failures would
// be attributed to the dispatcher.
package paths
