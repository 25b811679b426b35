package ir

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
