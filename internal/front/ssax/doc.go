// Package ssax answers local questions about go/ssa and go/types values for
// lowering and call resolution.
//
// Most functions match a short SSA pattern or build a name, such as [FuncSymbol]
// and [LocationKey]. Three parts do more:
//
//   - [Classifier] decides whether a type is a transaction, pool or message. Besides
//     the types in the catalog, it recognizes structs that embed a handle,
//     interfaces with the method signatures of a driver, and types with methods to
//     acknowledge and reject.
//   - [Nilness] inspects the return statements of error constructors and wrappers,
//     so that a path that returns fmt.Errorf(...) is known to fail.
//   - [NoReturn], [TruncateAtFatal] and [NormalSuccs] remove control flow that a
//     normal execution cannot take.
//
// # Soundness
//
// A false or empty result means that the pattern was not recognized, not that the
// property is absent. The package assumes that error variables at package level
// are non-nil, that functions named like log.Fatal do not return, and that
// recover returns nil. [LoopHeaders] finds only natural loops, so it misses a
// loop that goto statements enter at several points.
//
// TruncateAtFatal modifies its function and leaves dominators and referrers as
// they were. Analyses that need well-formed SSA must run before it.
package ssax
