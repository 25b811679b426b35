package ir

// FieldKey names the field that a value is taken from, "" for any other value.
func (v *Value) FieldKey() string {
	if v == nil || v.Kind != ValueField {
		return ""
	}
	return v.PlaceKey("")
}
