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
// Function values have two resolutions. [Graph.DirectFuncs] follows assignments
// and arguments. [Graph.PossibleFuncs] also follows maps, captures and results;
// it merges too many callers to pair a write with a publish, but suffices to
// find the code that handles a delivery.
//
// For a whole module, the linker also computes which executables contain each
// package, and which functions no entry point refers to.
//
// # Soundness
//
// The graph is insensitive to flow and context, so it contains edges that no
// execution takes. It lacks calls made by reflection and by libraries whose
// bodies were not loaded, unless the catalog describes them. An empty result
// therefore means unknown, not "calls nothing". Test doubles are left out.
package callgraph
