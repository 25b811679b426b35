// Package callgraph resolves interface calls and function values.
//
// # Algorithm
//
// A [Linker] observes every SSA function as it is lowered. It records the types
// that are converted to an interface, and the function values stored in each
// location: a field (one cell per type and field), a variable, a parameter or a
// captured variable.
//
// An interface call resolves to the methods of the converted types that
// implement the interface, as in rapid type analysis. If there are none, as in
// a library or a program wired by reflection, it resolves to all declared
// implementations, as in class hierarchy analysis. New callees are lowered in
// turn until no new interface call appears.
//
// The recorded assignments form a flow graph, as in variable type analysis
// (Sundaresan et al., 2000). It is searched backwards on demand, which also shows
// whether a value may arrive from unseen code. A call through a field or global
// is narrowed to the types that reach it only if none may.
//
// Function values have two resolutions. [Graph.DirectFuncs] follows stores,
// arguments and results. [Graph.PossibleFuncs] also follows captures, shared
// registries, and factories that are themselves function values or interface methods.
// It merges too many callers to pair a write with a publish, but suffices to find the
// code that handles a delivery. If a call has no direct callee,
// package defs is asked whether it has exactly one; see [Graph.SoleFunc].
//
// For a whole module, the linker connects gRPC clients to their servers. It also computes which executables contain each
// package, which functions no entry point refers to, and which nil tests of fields always
// have the same outcome; see [Graph.UnwiredEdges].
//
// # Soundness
//
// The graph is insensitive to flow and context, so it contains edges that no
// execution takes. It lacks calls of methods by reflection, and those made by libraries whose
// bodies were not loaded, unless the catalog describes them. An empty result
// therefore means unknown, not "calls nothing". Test doubles are left out,
// except by [Graph.EveryCallee].
package callgraph
