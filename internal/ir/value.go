package ir

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// ValueKind is the kind of a Value.
type ValueKind byte

// The kinds of values.
const (
	ValueUnknown   ValueKind = iota // not traced; Class and Type may still be set
	ValueNil                        // nil or a zero struct
	ValueConst                      // the constant Name
	ValueParam                      // parameter Index
	ValueFree                       // captured variable Index
	ValueCall                       // result Result of call node Index
	ValueField                      // field Name of Of[0]; "[]" is an element and "<-" a received value
	ValueGlobal                     // the package-level variable Name
	ValueFunc                       // the function Name
	ValueClosure                    // the function Name with the captured values Of
	ValueChoice                     // any one of Of
	ValueStruct                     // a struct whose fields Names hold Of
	ValueCell                       // local variable Index, which holds Of[0]
	ValueCtxValue                   // a value retrieved from the context Of[0]
	ValueWithValue                  // the context Of[0], extended by the value Of[1]
	// ValueSQL is a SQL text passed as an argument. A NUL byte in Name stands for an
	// unknown part.
	ValueSQL
	// ValueTxOf is the handle Of[0] if that is a transaction, and otherwise nil. Only conditions have it.
	ValueTxOf
)

// Value is a symbolic expression for a handle, function or channel. Ordinary data
// is described by a Lineage instead. It is a tree of bounded size, so clients may recurse on it.
type Value struct {
	Kind ValueKind
	// Index identifies the parameter, captured variable, call node or cell. Result
	// selects a result of the call.
	Index, Result int
	// Name is a field, global, function or constant, or the key of a value in a context if that is known.
	Name string
	// Owner is the qualified name of the struct type of a ValueField or ValueStruct, with any type arguments.
	Owner string
	// Names are the fields of a struct, in the order of Of.
	Names []string
	Of    []*Value
	Class catalog.Class
	// Type is the short name of the value's type.
	Type string
	// Params counts the parameters of a function value.
	Params int
	// Unit is set if package dbtx wraps the handle. It is the context whose transaction
	// the handle joins, or unknown if each statement brings its own.
	Unit *Value
}

// UnitLibrary is the library name in the catalog entries of the generated package dbtx.
const UnitLibrary = "dbtx"

// AdmitsTx reports whether v has the type of a transaction, or one that also fits a pool.
func (v *Value) AdmitsTx() bool {
	return v != nil && (v.Class == catalog.Tx || v.Class == catalog.Either)
}

// IsElement reports whether v is an element of the container Of[0], or received from it.
func (v *Value) IsElement() bool { return v.Kind == ValueField && (v.Name == "[]" || v.Name == "<-") }

// Unwrap strips variable cells, element selections and channel receives from v.
func (v *Value) Unwrap() *Value {
	for v != nil && (v.Kind == ValueCell || v.IsElement()) {
		v = v.Of[0]
	}
	return v
}

// LocationKey returns the key of the field, global, parameter or captured variable
// that v is read from, or "". The owner is the symbol of the function that contains
// v.
func (v *Value) LocationKey(owner string) string {
	if v == nil {
		return ""
	}
	switch v.Kind {
	case ValueGlobal:
		return v.Name
	case ValueParam:
		return ParamKey(owner, v.Index)
	case ValueFree:
		return FreeKey(owner, v.Index)
	case ValueField:
		return v.Owner + "." + v.Name
	}
	return ""
}

// Contains reports whether v or one of its parts satisfies match.
func (v *Value) Contains(match func(*Value) bool) bool {
	return v != nil && (match(v) || slices.ContainsFunc(v.Of, func(x *Value) bool { return x.Contains(match) }) || v.Unit.Contains(match))
}

// IsFunc reports whether v is a named function or a closure.
func (v *Value) IsFunc() bool {
	return v != nil && (v.Kind == ValueFunc || v.Kind == ValueClosure)
}

// HoldsCall reports whether v contains a result of node id.
func (v *Value) HoldsCall(id int) bool {
	return v.Contains(func(x *Value) bool { return x.Kind == ValueCall && x.Index == id })
}

// FieldKey returns the location key of the field that v is read from, or "".
func (v *Value) FieldKey() string {
	if v == nil || v.Kind != ValueField {
		return ""
	}
	return v.LocationKey("")
}

// VariableKey returns the key of the error or bool in the local or captured
// variable v, or the zero Key if v is no variable.
func (v *Value) VariableKey(isBool bool) Key {
	switch v.Kind {
	case ValueCell:
		return Key{Kind: KeyLocal, Bool: isBool, Index: v.Index}
	case ValueFree:
		return Key{Kind: KeyFree, Bool: isBool, Index: v.Index}
	}
	return Key{}
}
