package ssax

import (
	"go/types"
	"slices"
	"strings"
)

// A webhook's endpoint is a handler: the provider delivers again until it is
// answered with a 2xx. What tells it from other endpoints is that it verifies a
// provider's signature or parses a provider's event.

// IsRequest reports whether values of a type are a request to a server, or embed one.
func IsRequest(t types.Type) bool { return requests(t, 3) }

func requests(t types.Type, depth int) bool {
	n := NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	if s, ok := n.Underlying().(*types.Struct); ok && depth > 0 {
		for f := range s.Fields() {
			if f.Embedded() && requests(f.Type(), depth-1) {
				return true
			}
		}
	}
	path, name := n.Obj().Pkg().Path(), n.Obj().Name()
	switch name {
	case "Request":
		return path == "net/http" || strings.Contains(path, "go-restful")
	case "Context":
		return path != "context" && slices.ContainsFunc([]string{"/gin", "/echo", "/iris", "/fiber", "/beego", "/goframe", "/ghttp"},
			func(w string) bool { return strings.Contains(path, w) })
	case "Ctx":
		return strings.Contains(path, "/fiber")
	case "RequestCtx":
		return strings.HasSuffix(path, "/fasthttp")
	case "RequestContext":
		return strings.Contains(path, "/hertz")
	case "APIGatewayProxyRequest", "APIGatewayV2HTTPRequest", "APIGatewayWebsocketProxyRequest", "ALBTargetGroupRequest", "LambdaFunctionURLRequest":
		return strings.HasSuffix(path, "aws-lambda-go/events")
	}
	return false
}
