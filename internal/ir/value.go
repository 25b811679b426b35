package ir

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
)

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

// FuncDepth bounds how far a value of func type is followed.
const FuncDepth = 5

// Content is a value with the variables and lists that hold it taken off, and what
// is left of a depth; nil if that doesn't suffice.
func (v *Value) Content(depth int) (*Value, int) {
	for ; v != nil && depth > 0; depth-- {
		if v.Kind != ValueCell && (v.Kind != ValueField || v.Name != "[]" && v.Name != "<-") {
			return v, depth - 1
		}
		v = v.Of[0]
	}
	return nil, 0
}

// PlaceKey names the field, variable, parameter or captured variable of the owner
// that a value is taken from, "" for none.
func (v *Value) PlaceKey(owner string) string {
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

func (v *Value) HoldsCall(id, depth int) bool {
	if v == nil || depth == 0 {
		return false
	}
	if v.Kind == ValueCall && v.Index == id {
		return true
	}
	return slices.ContainsFunc(v.Of, func(x *Value) bool { return x.HoldsCall(id, depth-1) })
}

// FieldKey names the field that a value is taken from, "" for any other value.
func (v *Value) FieldKey() string {
	if v == nil || v.Kind != ValueField {
		return ""
	}
	return v.PlaceKey("")
}
