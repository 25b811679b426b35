package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file fills in [ir.Exchange], the facts about a function that matter if it turns out to serve
// an HTTP or Lambda request. Later stages use them to decide who sends the request, and whether the
// sender learns of a failure. Handlers are not known yet, so the facts are recorded for every function.
//
// Two of the facts concern noted errors. A handler notes an error when it stores the error in the
// request's context and sets no status. The sender then sees a failure only if middleware sets one:
//
//	c.Error(err)                           // a Gin handler notes an error
//	if len(c.Errors) > 0 { c.Status(500) } // middleware reads the noted errors

// recordExchange sets Func.Exchange from the signature and the instructions of the function.
func (b *funcBuilder) recordExchange() {
	exchange := &b.out.Exchange
	exchange.LambdaEvent = lambdaEventParam(b.fn.Signature)

	results := b.fn.Signature.Results()
	firstIsError := b.out.ErrResult == 0 // ErrResult is an index
	if results.Len() > 0 && !firstIsError {
		exchange.Result, exchange.Field = resultForm(results.At(0).Type())
	}

	for instr := range ssax.AllInstrs(b.fn) {
		v, ok := instr.(ssa.Value)
		if !ok {
			continue
		}
		exchange.Headers = withName(exchange.Headers, headerReadBy(v))
		if call, ok := v.(*ssa.Call); ok {
			exchange.Senders = withName(exchange.Senders, catalog.BrokerOfCall(calleeSymbol(&call.Call)))
		}
		if b.selectsNotedErrors(v) {
			exchange.ReadsNotedErrors = true
		}
		if isUnreadMiddleware(v) {
			exchange.UsesUnreadMiddleware = true
		}
	}
}

// lambdaEventParam returns the name of the first Lambda event that sig takes, such as "SQSEvent", or "".
func lambdaEventParam(sig *types.Signature) string {
	for param := range sig.Params().Variables() {
		if event := ssax.LambdaEvent(param.Type()); event != "" {
			return event
		}
	}
	return ""
}

// selectsNotedErrors reports whether v is the address of the noted errors of a request, as in c.Errors.
// It does not tell a read from a write.
func (b *funcBuilder) selectsNotedErrors(v ssa.Value) bool {
	addr, ok := v.(*ssa.FieldAddr)
	if !ok {
		return false
	}
	owner := addr.X.Type()
	return ssax.FieldName(owner, addr.Field) == catalog.NotedErrorsField && b.types.isRequest(owner)
}

// withName appends name to names, unless it is empty or already present.
func withName(names []string, name string) []string {
	if name == "" || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// isUnreadMiddleware reports whether v is middleware that may turn noted errors into a status, and
// whose source is not loaded, so that the analysis cannot tell whether it does.
func isUnreadMiddleware(v ssa.Value) bool {
	var origin *ssa.Function
	switch v := v.(type) {
	case *ssa.Call: // r.Use(lib.NewErrorHandler())
		origin = v.Call.StaticCallee()
	case *ssa.ChangeType: // r.Use(lib.HandleErrors), which converts the function to gin.HandlerFunc
		origin = ssax.FuncOf(v.X)
	}
	if origin == nil || len(origin.Blocks) > 0 {
		return false
	}
	isMiddleware := ssax.IsFunc(v.Type()) && catalog.NotingHandlers.Has(ssax.QualifiedName(v.Type()))
	// The middleware of some packages is known to set no status for noted errors.
	return isMiddleware && !catalog.PassiveMiddleware.Has(ssax.PackageOf(origin))
}
