package lower

import (
	"cmp"
	"go/types"
	"reflect"
	"strings"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// resultForm returns the form of a result of type t, and the index of the field that the form names.
func resultForm(t types.Type) (_ ir.ResultForm, field int) {
	switch u := typeutil.Dereference(t).Underlying().(type) {
	case *types.Basic:
		return ir.PlainResult, 0
	case *types.Map:
		return ir.MapResult, 0
	case *types.Struct:
		form := ir.PlainResult
		for i := range u.NumFields() {
			f := u.Field(i)
			basic, _ := f.Type().Underlying().(*types.Basic)
			isNumber := basic != nil && basic.Info()&types.IsInteger != 0
			switch {
			case isNumber && isEncodedAs(u, i, catalog.StatusKey) && ssax.LambdaEvent(t) != "":
				return ir.GatewayResult, i
			case isNumber && isEncodedAs(u, i, catalog.StatusKey):
				return ir.StatusCodeResult, i
			case isNumber && basic.Kind() == types.Int && f.Name() == catalog.StatusField: // a protobuf enum is an int32
				return ir.StatusResult, i
			case ssax.IsSlice(f.Type()) && isEncodedAs(u, i, catalog.FailuresKey):
				return ir.FailuresResult, i
			case f.Embedded(), ssax.IsFunc(f.Type()): // it may hold such a field, or write the answer itself
				form = ir.OpaqueResult
			}
		}
		return form, 0
	}
	return ir.OpaqueResult, 0
}

// isEncodedAs reports whether field i of s has the given key in JSON.
func isEncodedAs(s *types.Struct, i int, key string) bool {
	tagged, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ",")
	return strings.EqualFold(cmp.Or(tagged, s.Field(i).Name()), key)
}
