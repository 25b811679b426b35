package ir

import "github.com/deliverylint/deliverylint/internal/catalog"

// ValueKind is the kind of a Value.
type ValueKind byte

// The kinds of values.
const (
	ValueUnknown ValueKind = iota
	ValueNil
	ValueConst
	ValueParam
	ValueFree
	ValueCall
	ValueField
	ValueGlobal
	ValueFunc
	ValueClosure
	ValueChoice
	ValueStruct
	ValueCell
	ValueCtxValue
	ValueWithValue
	// ValueText is a SQL text that is handed to a function; a zero byte in it
	// is a piece that isn't known.
	ValueText
)

// Value says where a value comes from, as far as handles and functions need.
type Value struct {
	Kind ValueKind
	// Index is a parameter, captured variable, node or cell; Result a result.
	Index, Result int
	// Name is a field, global, function or constant.
	Name string
	// Owner is the type that a field belongs to, or that a struct is of: pkg.Type.
	Owner string
	// Names are the fields of a struct, in the order of Of.
	Names []string
	Of    []*Value
	Class catalog.Class
	// Type is the short name of the value's type.
	Type string
	// Params counts the parameters of a function value.
	Params int
}
