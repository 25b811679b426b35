package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file recognizes reads of request headers. The names of the headers show which service sends a
// webhook, and which values change when that service retries.

// headerReadBy returns the constant name of the request header that v reads, or "".
// It does not tell requests from responses, so resp.Header.Get counts too.
//
//	r.Header.Get("svix-id")
//	req.Headers["svix-id"]
//	lookup(req.Headers, "svix-id")
//	in.ID // with the tag `header:"svix-id"`
func headerReadBy(v ssa.Value) string {
	switch v := v.(type) {
	case *ssa.Call:
		return headerReadByCall(v)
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

// headerReadByCall is like headerReadBy for a call.
func headerReadByCall(call *ssa.Call) string {
	recv, args := ssax.ReceiverAndArgs(&call.Call)
	if len(args) == 0 {
		return ""
	}
	if recv != nil && catalog.ReadsHeader(ssax.TypeName(recv.Type()), ssax.CalleeName(&call.Call)) {
		return ssax.ConstText(args[0])
	}
	// A helper of the form func(headers, name) string is assumed to look up the name.
	if len(args) == 2 && ssax.IsString(call.Type()) && holdsHeaders(args[0]) {
		return ssax.ConstText(args[1])
	}
	return ""
}

// holdsHeaders reports whether v is a map that is named like the headers of a request.
func holdsHeaders(v ssa.Value) bool {
	return ssax.IsMap(v.Type()) && catalog.HeaderMaps.Has(variableName(v))
}

// taggedHeader returns the header that a struct tag binds to the given field of owner, or "".
func taggedHeader(owner types.Type, field int) string {
	if s := ssax.StructOf(owner); s != nil {
		if name := taggedName(s, field, "header"); name != "-" {
			return name
		}
	}
	return ""
}
