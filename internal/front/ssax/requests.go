package ssax

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// IsReplyAddress reports whether one of the values is the reply address of a
// message, such as d.ReplyTo. Publishing to it completes a request that the other
// side retries, so it is not an event.
func IsReplyAddress(to ...ssa.Value) bool {
	for _, v := range to {
		if v == nil {
			continue
		}
		if name, _ := LoadedField(v); heuristic.ReplyAddressField.Matches(name) {
			return true
		}
	}
	return false
}

// IsRequest reports whether values of a type are a request to a server, embed one, or are
// a framework's wrapper of one.
func IsRequest(t types.Type) bool { return embedsRequest(t, nil) }

func embedsRequest(t types.Type, outer []*types.Named) bool {
	n := NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	if s, ok := n.Underlying().(*types.Struct); ok && !slices.Contains(outer, n.Origin()) {
		for f := range s.Fields() {
			if f.Embedded() && embedsRequest(f.Type(), append(outer, n.Origin())) {
				return true
			}
			if catalog.IsRequestWrapper(n.Obj().Name()) && canRespond(f.Type(), append(outer, n.Origin())) {
				return true
			}
		}
	}
	return catalog.IsRequestType(n.Obj().Pkg().Path(), n.Obj().Name())
}

// IsResponder reports whether a value of type t can send an HTTP response.
func IsResponder(t types.Type) bool { return canRespond(t, nil) }

func canRespond(t types.Type, outer []*types.Named) bool {
	n := NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	name := n.Obj().Name()
	if strings.HasSuffix(name, "Request") && catalog.IsRequestType(n.Obj().Pkg().Path(), name) {
		return false // the response is a separate value
	}
	return name == "ResponseWriter" || embedsRequest(t, outer)
}

// IsHTTPHandler reports whether t is the interface http.Handler.
func IsHTTPHandler(t types.Type) bool {
	n := NamedOf(t)
	return n != nil && n.Obj().Name() == "Handler" && n.Obj().Pkg() != nil && n.Obj().Pkg().Path() == "net/http"
}
