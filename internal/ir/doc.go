// Package ir defines effect graphs, the intermediate representation that all
// stages after lowering work on.
//
// A [Func] keeps the control-flow graph of a Go function, but only the
// instructions that can matter to message delivery: calls, channel operations,
// returns, and certain stores. Each is a [Node]. A call of a library in the
// catalog carries [Effect] values such as "insert into orders through this
// handle". A Func holds no go/types or go/ssa objects. It refers to other
// functions by symbol, so it can be serialized as an analysis fact.
//
// # Values
//
// Operands are described in four ways, each for a different question:
//
//   - A [Value] says which handle, function or channel an operand is.
//   - A [Lineage] says which data an operand is computed from, field by field.
//   - An [Origin] says whether two calls in one function use related data.
//   - A [Key] names an error or bool whose [Outcome] is tracked along a path.
//
// All four are local to their function. They end at parameters, captured
// variables and call results, which later stages resolve. In
//
//	func save(tx *sql.Tx, o Order) error {
//		_, err := tx.Exec("INSERT INTO orders (id) VALUES ($1)", o.ID)
//		return err
//	}
//
// the write's handle is the Value "parameter 0", the column id has the Lineage
// "field ID of parameter 1", and the return passes on the Key of the call.
//
// Memory that outlives a call is named by a location key. There is one key per
// global, and one per struct field for all values of the struct type. Each instance of a
// generic type counts as a type of its own.
//
// # Soundness
//
// Values and lineages list possibilities: a lineage that has [FromMessage] may
// derive from the message, but need not on every path. [ValueUnknown],
// [FromUnknown] and [Unknown] stand for missing information and must not be read
// as evidence of absence. Lineages have a bounded size; see [Lineage.Saturated].
// A [Label] never removes an effect. Each rule decides how to treat it.
package ir
