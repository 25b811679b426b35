package lower

import (
	"cmp"
	"go/types"
	"strings"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file classifies the result types of handlers. Lambda and some web frameworks take the answer to
// a request from the handler's result, so a handler can report a failure although its error is nil:
//
//	return events.APIGatewayProxyResponse{StatusCode: 500}, nil

// resultForm classifies a result of type t. If t is a struct with a field that can report a failure,
// field is the index of the first such field. Otherwise it is 0.
func resultForm(t types.Type) (form ir.ResultForm, field int) {
	switch underlying := typeutil.Dereference(t).Underlying().(type) {
	case *types.Basic:
		return ir.PlainResult, 0
	case *types.Map:
		return ir.MapResult, 0
	case *types.Struct:
		form, field = structResultForm(underlying)
		if form == ir.StatusCodeResult && ssax.LambdaEvent(t) != "" {
			form = ir.GatewayResult
		}
		return form, field
	}
	return ir.OpaqueResult, 0
}

// structResultForm is like resultForm for a struct, which it judges by the fields alone.
func structResultForm(s *types.Struct) (form ir.ResultForm, field int) {
	form = ir.PlainResult
	for i := range s.NumFields() {
		f := s.Field(i)
		basic, _ := f.Type().Underlying().(*types.Basic)
		isInteger := basic != nil && basic.Info()&types.IsInteger != 0
		isInt := basic != nil && basic.Kind() == types.Int
		switch {
		case isInteger && isEncodedAs(s, i, catalog.StatusKey): // Code int `json:"statusCode"`
			return ir.StatusCodeResult, i
		case isInt && f.Name() == catalog.StatusField: // Status int, but not a protobuf enum, which is an int32
			return ir.StatusResult, i
		case ssax.IsSlice(f.Type()) && isEncodedAs(s, i, catalog.FailuresKey): // BatchItemFailures []Failure
			return ir.FailuresResult, i
		case f.Embedded(): // the embedded type may have one of the fields above
			form = ir.OpaqueResult
		case ssax.IsFunc(f.Type()): // the function may write the response itself
			form = ir.OpaqueResult
		}
	}
	return form, 0
}

// isEncodedAs reports whether field i of s has the given key in JSON, ignoring case.
func isEncodedAs(s *types.Struct, i int, key string) bool {
	tagged := taggedName(s, i, "json")
	return strings.EqualFold(cmp.Or(tagged, s.Field(i).Name()), key)
}
