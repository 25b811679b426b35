package lower

import (
	"go/types"
	"reflect"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// headerReadBy returns the constant name of the request header that v reads, or "".
//
//	r.Header.Get("svix-id")
//	req.Headers["svix-id"]
//	lookup(req.Headers, "svix-id")
//	in.ID // with the tag `header:"svix-id"`
func headerReadBy(v ssa.Value) string {
	switch v := v.(type) {
	case *ssa.Call:
		recv, args := ssax.ReceiverAndArgs(&v.Call)
		switch {
		case recv != nil && len(args) > 0 && catalog.ReadsHeader(ssax.TypeName(recv.Type()), ssax.CalleeName(&v.Call)):
			return ssax.ConstText(args[0])
		case len(args) == 2 && ssax.IsString(v.Type()) && holdsHeaders(args[0]):
			return ssax.ConstText(args[1])
		}
	case *ssa.Lookup:
		if name := ssax.ConstText(v.Index); name != "" && holdsHeaders(v.X) {
			return name
		}
	case *ssa.Field:
		return taggedHeader(v.X.Type(), v.Field)
	case *ssa.UnOp:
		if field, ok := v.X.(*ssa.FieldAddr); ok {
			return taggedHeader(field.X.Type(), field.Field)
		}
	}
	return ""
}

func holdsHeaders(v ssa.Value) bool {
	return ssax.IsMap(v.Type()) && catalog.HeaderMaps.Has(variableName(v))
}

func taggedHeader(owner types.Type, field int) string {
	if s := ssax.StructOf(owner); s != nil {
		return reflect.StructTag(s.Tag(field)).Get("header")
	}
	return ""
}
