// Package lower translates Go packages to the effect graphs of package ir.
//
// # Algorithm
//
// [New] builds SSA for the units, with generics instantiated, and indexes what
// SSA omits: the source text of calls, annotations and DDL literals.
// [Lowerer.Run] finds the user-defined types that carry messages through
// channels and then lowers functions from a worklist, in source order. Lowering a
// function enqueues the functions that it refers to. Call resolution watches
// through an [Observer] and enqueues the implementations that it discovers.
//
// Each function is lowered once. A first pass
// (funcIndex) numbers the nodes and variables. A
// second pass (funcBuilder) emits blocks and nodes. It describes their operands by
// walking use-def edges backwards, with one component for each question:
//
//	entry.go    entryResolver   which catalog entry describes this call?
//	value.go    valueBuilder    which handle, function or channel is this?
//	lineage.go  lineageBuilder  which data is this value computed from?
//	outcome.go  outcomeBuilder  which call does this error or bool come from?
//	key.go      keyReader       which key of which store does this call access?
//	query.go    queryReader     which table, columns and conditions does this query have?
//	branch.go   branchBuilder   which data and calls does this condition test?
//
// Each of these files opens with the algorithm of its component. The component's other
// files have its name as a prefix, as in query_gorm.go. The rest are named likewise:
//
//	lowerer.go   the worklist, and what is indexed or done once for the program
//	index.go     the first pass
//	function.go  the second pass
//	call.go      the part of the second pass that lowers a call
//	text.go      the constant parts of strings
//	shape.go     guesses about the calls for which the code supplies no callee
//
// Strings, options and query chains are read from their definitions, which package
// defs finds anywhere in the program. If a part of a query is a parameter, the
// query is read again for each caller; see [ir.Variant].
//
// A call with a catalog entry gets its effects here. SQL text is parsed by package
// sqltext. If the text is a parameter, [EffectsOfSQL] completes the effect for
// each caller later.
//
// # Adding a library
//
// Most libraries need only a catalog file. An ORM also needs code here if it
// declares keys in struct tags (query_entity.go), or if catalog clauses cannot express
// its queries (see query_squirrel.go and query_mongo.go). SQL that it takes as a value
// is read in query_expressions.go.
//
// # Soundness
//
// Lowering is neither sound nor complete. It makes these approximations:
//
//   - A variable whose address is taken may hold any value stored in it, in any
//     order. There is no alias analysis, so a store through an unrelated pointer,
//     reflection or package unsafe is missed.
//   - A function with no body and no catalog entry has no effect, and its results
//     derive from all of its arguments. Its call may be marked as unread.
//   - A global that is initialized to a constant keeps that value.
//   - If a SQL text or query chain depends on a branch, one variant stands for all.
//   - Some decisions rest on names; see package heuristic.
//
// A backward walk that is cut short yields an unknown or
// partial result and records its limit in [ir.Program.Limits].
package lower
