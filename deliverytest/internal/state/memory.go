package state

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// unexportedField holds a value of a state that JSON leaves out.
const unexportedField = "(unexported)"

// Parts returns the entries for a state: one for each key or element of its JSON.
// A key is stored as a value, so that a generated one can be masked.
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

// A walker reads the structs without exported fields, whose JSON is always {}.
type walker struct {
	found []string
	// seen holds the pointers that lead to the present value.
	seen map[uintptr]bool
	err  error
}

var marshalers = []reflect.Type{reflect.TypeFor[json.Marshaler](), reflect.TypeFor[encoding.TextMarshaler]()}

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
