package runner

import (
	"reflect"
	"testing"
)

// The cache would silently drop an unexported field, function or channel.
func TestOutcomeIsPlainData(t *testing.T) {
	seen := map[reflect.Type]bool{}
	var visit func(path string, typ reflect.Type)
	visit = func(path string, typ reflect.Type) {
		if seen[typ] {
			return
		}
		seen[typ] = true
		switch typ.Kind() {
		case reflect.Func, reflect.Chan, reflect.Interface:
			t.Errorf("%s has type %s", path, typ)
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			visit(path, typ.Elem())
		case reflect.Struct:
			for f := range typ.Fields() {
				if f.Tag.Get("cache") == "-" { // it is derived from the other fields
					continue
				}
				if !f.IsExported() {
					t.Errorf("%s.%s is unexported", path, f.Name)
				}
				visit(path+"."+f.Name, f.Type)
			}
		}
	}
	visit("outcome", reflect.TypeFor[outcome]())
}
