package ssax

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file recognizes the types and values through which a server receives a request and answers it.
// The catalog lists the types of known frameworks. Others are recognized by their structure:
//
//	type session struct{ *gin.Context }                          // embeds a request
//	type Context struct{ W http.ResponseWriter; R *http.Request } // wraps one
//
// A wrapper must also have one of the names in [catalog.RequestWrappers]. In the recursive functions,
// outer holds the types whose fields are being searched, so that a type that contains itself ends the search.

// IsReplyAddress reports whether one of the values is the reply address of a
// message, such as d.ReplyTo. Publishing to it completes a request that the other
// side retries, so it is not an event.
func IsReplyAddress(to ...ssa.Value) bool {
	return slices.ContainsFunc(to, func(v ssa.Value) bool {
		name, _ := LoadedField(v)
		return heuristic.ReplyAddressField.Matches(name)
	})
}

// IsRequest reports whether values of a type are a request to a server, embed one, or are
// a framework's wrapper of one.
func IsRequest(t types.Type) bool { return isRequestWithin(t, nil) }

// isRequestWithin implements [IsRequest].
func isRequestWithin(t types.Type, outer []*types.Named) bool {
	n := NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	hasWrapperName := catalog.RequestWrappers.Has(n.Obj().Name())
	if s, ok := n.Underlying().(*types.Struct); ok && !slices.Contains(outer, n.Origin()) {
		for f := range s.Fields() {
			if f.Embedded() && isRequestWithin(f.Type(), append(outer, n.Origin())) {
				return true
			}
			if hasWrapperName && isResponderWithin(f.Type(), append(outer, n.Origin())) {
				return true
			}
		}
	}
	if catalog.IsRequestType(n.Obj().Pkg().Path(), n.Obj().Name()) || isGatewayRequest(n) {
		return true
	}
	// The context of a web framework exposes both. That of an HTTP client has no ResponseWriter.
	return hasWrapperName && exposes(n, "Request") && exposes(n, "ResponseWriter")
}

// isGatewayRequest reports whether t has the fields of the HTTP request that a gateway sends to
// Lambda, which decodes it into a type of any name.
func isGatewayRequest(t types.Type) bool {
	isBody := func(f *types.Var) bool { return f.Name() == "Body" && IsString(f.Type()) }
	isTypical := func(f *types.Var) bool { return catalog.GatewayFields.Has(f.Name()) }
	return anyField(t, isBody) && anyField(t, isTypical)
}

// LambdaEvent returns the name of the struct of aws-lambda-go that t is, points to or is defined from, or "".
// Given "type Batch events.SQSEvent", it returns "SQSEvent" for Batch.
func LambdaEvent(t types.Type) string {
	s := StructOf(t)
	if s == nil || s.NumFields() == 0 {
		return ""
	}
	pkg := s.Field(0).Pkg() // a defined type shares the fields of its source
	if pkg == nil || !catalog.LambdaEvents.Has(pkg.Path()) {
		return ""
	}
	if n := NamedOf(t); n != nil && n.Obj().Pkg() == pkg {
		return n.Obj().Name()
	}
	for _, name := range pkg.Scope().Names() {
		if source := pkg.Scope().Lookup(name).Type(); types.Identical(source.Underlying(), s) {
			return NamedOf(source).Obj().Name()
		}
	}
	return ""
}

// IsController reports whether t embeds the controller of a web framework.
func IsController(t types.Type) bool { return isControllerWithin(t, nil) }

// isControllerWithin implements [IsController].
func isControllerWithin(t types.Type, outer []*types.Named) bool {
	n := NamedOf(t)
	if n == nil || slices.Contains(outer, n.Origin()) {
		return false
	}
	if s, ok := n.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			if f.Embedded() && isControllerWithin(f.Type(), append(outer, n.Origin())) {
				return true
			}
		}
	}
	s := TypeSymbol(n)
	return catalog.IsControllerType(s.Package, s.Name)
}

// exposes reports whether a field or accessor of n has the type of net/http with the given name.
// That type may also be one level down, in the framework's own request or response:
//
//	c.Request()         // *http.Request
//	c.Response().Writer // http.ResponseWriter
func exposes(n *types.Named, name string) bool {
	want := catalog.Symbol{Package: "net/http", Name: name}
	isWanted := func(t types.Type) bool { return TypeSymbol(t) == want }
	return slices.ContainsFunc(memberTypes(n), func(t types.Type) bool {
		member := TypeSymbol(t)
		if member.Package == want.Package {
			return member == want
		}
		return heuristic.ExchangePart.Matches(member.Name) && slices.ContainsFunc(memberTypes(NamedOf(t)), isWanted)
	})
}

// memberTypes returns the types of the fields of n, and the result types of its accessors.
func memberTypes(n *types.Named) (members []types.Type) {
	if s, ok := n.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			members = append(members, f.Type())
		}
	}
	for m := range Methods(n) {
		if sig := m.Signature(); sig.Params().Len() == 0 && sig.Results().Len() == 1 {
			members = append(members, sig.Results().At(0).Type())
		}
	}
	return members
}

// IsResponder reports whether a value of type t can send an HTTP response.
func IsResponder(t types.Type) bool { return isResponderWithin(t, nil) }

// isResponderWithin implements [IsResponder].
func isResponderWithin(t types.Type, outer []*types.Named) bool {
	s := TypeSymbol(t)
	isBareRequest := strings.HasSuffix(s.Name, "Request") && catalog.IsRequestType(s.Package, s.Name)
	if isBareRequest || isGatewayRequest(t) {
		return false // the response is a separate value
	}
	return s.Name == "ResponseWriter" || isRequestWithin(t, outer)
}

// IsHTTPHandler reports whether t is the interface http.Handler.
func IsHTTPHandler(t types.Type) bool {
	return TypeSymbol(t) == catalog.Symbol{Package: "net/http", Name: "Handler"}
}
