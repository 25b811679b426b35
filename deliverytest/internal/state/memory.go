package state

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// unexportedField is the name of the field that holds a value of in-memory state which JSON leaves
// out, because the value's struct has no exported fields.
const unexportedField = "(unexported)"

// Parts converts a service's in-memory state to entries of the run's final state, listed under the
// name source, such as "state:cache". There is one entry for each key or element of the state's
// JSON, and one for each value in a struct without exported fields. A map key is stored as the
// value of a field called "key", so that a generated key can be replaced by a placeholder.
func Parts(source string, state any) (parts Snapshot, err error) {
	encoded, err := json.Marshal(state)
	if err != nil {
		return nil, err
	}
	var byKey map[string]json.RawMessage
	var list []json.RawMessage
	if json.Unmarshal(encoded, &byKey) != nil && json.Unmarshal(encoded, &list) != nil {
		list = append(list, encoded)
	}
	for key, value := range byKey {
		list = append(list, []byte(`{"key":`+Quote(key)+`,"value":`+string(value)+"}"))
	}
	for _, part := range list {
		parts = append(parts, Entry{Source: source, Row: flatten("value", part)})
	}
	w := &walker{seen: map[uintptr]bool{}}
	w.walk("", reflect.ValueOf(state), false)
	for _, text := range w.found {
		parts = append(parts, Entry{Source: source, Row: Row{unexportedField: Quote(text)}})
	}
	return parts, w.err
}

// A walker uses reflection to collect the values in structs that have no exported fields. The JSON
// of such a struct is always {}, so a change to it would otherwise go unnoticed.
type walker struct {
	// found holds the path and value of each field or element that the walker has found inside a
	// struct without exported fields, such as ".views[a] = 2".
	found []string
	// seen holds the pointers on the path to the current value, so that a cycle ends the walk.
	seen map[uintptr]bool
	// err is set if the walker has met a value that cannot be compared, such as a sync.Map.
	err error
}

// marshalers lists the interfaces by which a type chooses its own JSON encoding.
var marshalers = []reflect.Type{reflect.TypeFor[json.Marshaler](), reflect.TypeFor[encoding.TextMarshaler]()}

// walk visits v, which is found at path within the state, and all that v refers to. The flag
// isHidden says that v is inside a struct without exported fields. Only such values are added to
// w.found.
func (w *walker) walk(path string, v reflect.Value, isHidden bool) {
	if !v.IsValid() || !isHidden && slices.ContainsFunc(marshalers, v.Type().Implements) {
		return
	}
	switch t := v.Type(); {
	case t.String() == "sync.Map", isHidden && t.String() == "time.Time":
		w.err = fmt.Errorf("it holds a %s, which cannot be compared. Let its read function return plain data", t)
	case t.PkgPath() == "sync", t.Kind() == reflect.Func, t.Kind() == reflect.Chan:
	case t.Kind() == reflect.Interface:
		w.walk(path, v.Elem(), isHidden)
	case t.Kind() == reflect.Pointer:
		if !w.seen[v.Pointer()] {
			w.seen[v.Pointer()] = true
			w.walk(path, v.Elem(), isHidden)
			delete(w.seen, v.Pointer())
		}
	case t.Kind() == reflect.Struct:
		isHidden = isHidden || !slices.ContainsFunc(reflect.VisibleFields(t), reflect.StructField.IsExported)
		for i := range t.NumField() {
			if f := t.Field(i); isHidden || f.IsExported() && f.Tag.Get("json") != "-" {
				w.walk(path+"."+f.Name, v.Field(i), isHidden)
			}
		}
	case t.Kind() == reflect.Map:
		for entries := v.MapRange(); entries.Next(); {
			w.walk(fmt.Sprintf("%s[%v]", path, entries.Key()), entries.Value(), isHidden)
		}
	case (t.Kind() == reflect.Slice || t.Kind() == reflect.Array) && t.Elem().Kind() != reflect.Uint8:
		for i := range v.Len() {
			w.walk(path+"[]", v.Index(i), isHidden)
		}
	case isHidden:
		w.found = append(w.found, fmt.Sprintf("%s = %v", path, v))
	}
}
