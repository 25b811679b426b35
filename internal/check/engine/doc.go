// Package engine runs the stages of the analysis in order and gives their
// results to the rules.
//
// The stages are lower, callgraph, summary, handlers, valueflow, store and
// recovery. Rules query the [Result] through the packages paths and guard.
// See docs/contributing/architecture.md for an overview.
//
// [Build] analyzes a whole module. [Analyzer] runs the same stages on a single
// package and the facts of its imports, for drivers such as nogo; it sees
// fewer callers and implementations, and so decides fewer sites.
//
// A package that cannot be translated to SSA is recorded as a failure. Its
// functions are treated like those of a library without source.
//
// # Design
//
// Summaries are per function, so that per-package drivers can cache them as facts. Such a
// driver starts a process for every package, so facts are kept small and catalog files are
// parsed on first use. A whole-module run lowers all packages again, because it then finds
// options and SQL text in importers too.
//
// Syntax and types stay in memory. Loading them again for fixes would cost a tenth more
// time, to save a seventh of the memory. Rules run concurrently, so a result that they share
// must not depend on which rule asks first.
package engine
