// Package defs finds the definitions that an SSA value may be a copy of.
//
// It is how lowering learns SQL text, consumer options, topics, query-builder
// chains and filter documents, wherever the program keeps them. Package valueflow
// answers the weaker question of which inputs a value is computed from.
//
// # Algorithm
//
// A query walks backwards from a value, carrying an access path and a calling
// context. Selecting a field or element pushes a step onto the path, and a
// matching store pops it. A pointer and its referent are not distinguished. The
// walk enters a callee for its results and returns to the same call for its
// parameters. It ends at constants, allocations, operators and library calls.
//
// The callees of a function value or interface method are found by a nested query for
// that value. The parameters of a function literal are found by following the literal
// forwards to its calls. If either search is incomplete, the call or parameter is a
// definition.
//
// Where the struct that holds a field is out of sight, as a receiver is, the walk
// continues at every store to that field in the program. Globals work the same
// way. From there on, a parameter stands for the arguments of all callers.
//
// [Slice] is the cheaper form for questions about one function. It has no access
// paths or contexts, and its client chooses the kinds of edge to follow.
// [CopyChains] follows only copies, and also returns the conversions on the way.
// [Selection] follows only fields and getters, and returns their names.
//
// # Soundness
//
// Memory is flow-insensitive, so a later store does not replace an earlier one. A
// [Result] is incomplete if the value may come from code that was not read, from a
// decoder that uses reflection, or from beyond [limit.DefinitionSteps]. A function
// that has callers in the analyzed code is assumed to have no others, unless it is
// used as a value. Stores through a pointer that is kept in a second variable or
// field may be missed.
package defs
