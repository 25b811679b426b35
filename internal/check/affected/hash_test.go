package affected

import (
	"reflect"
	"testing"
)

// A field that the hasher cannot read would turn off the confinement, with no other sign.
func TestEveryFieldCanBeHashed(t *testing.T) {
	seen := map[reflect.Type]bool{cacheType: true}
	var visit func(typ reflect.Type, path string)
	visit = func(typ reflect.Type, path string) {
		if seen[typ] {
			return
		}
		seen[typ] = true
		switch typ.Kind() {
		case reflect.Struct:
			for field := range typ.Fields() {
				visit(field.Type, path+"."+field.Name)
			}
		case reflect.Map:
			visit(typ.Key(), path)
			visit(typ.Elem(), path)
		case reflect.Pointer, reflect.Slice, reflect.Array:
			visit(typ.Elem(), path)
		default:
			defer func() {
				if x := recover(); x != nil {
					t.Errorf("%s: %v", path, x)
				}
			}()
			new(hasher).add(reflect.Zero(typ))
		}
	}
	for _, typ := range []reflect.Type{reflect.TypeFor[description](), reflect.TypeFor[wiring](), reflect.TypeFor[statement]()} {
		visit(typ, typ.Name())
	}
}
