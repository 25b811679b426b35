package lower

import (
	"cmp"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file records a function's exchange: what it reads of an HTTP or Lambda request, and how its
// result carries the answer. An error is noted if a handler leaves it for middleware to answer, as with gin's c.Error.

// recordExchange sets Func.Exchange.
func (b *funcBuilder) recordExchange() {
	x := &b.out.Exchange
	for param := range b.fn.Signature.Params().Variables() {
		x.LambdaEvent = cmp.Or(x.LambdaEvent, ssax.LambdaEvent(param.Type()))
	}
	if results := b.fn.Signature.Results(); results.Len() > 0 && b.out.ErrResult != 0 {
		x.Result, x.Field = resultForm(results.At(0).Type())
	}
	for instr := range ssax.AllInstrs(b.fn) {
		if v, ok := instr.(ssa.Value); ok {
			x.Headers = withName(x.Headers, headerReadBy(v))
		}
		switch v := instr.(type) {
		case *ssa.Call:
			x.Senders = withName(x.Senders, catalog.BrokerOfCall(calleeSymbol(&v.Call)))
			x.UsesUnreadMiddleware = x.UsesUnreadMiddleware || isUnreadMiddleware(v, v.Call.StaticCallee())
		case *ssa.ChangeType:
			x.UsesUnreadMiddleware = x.UsesUnreadMiddleware || isUnreadMiddleware(v, ssax.FuncOf(v.X))
		case *ssa.FieldAddr:
			isNoted := ssax.FieldName(v.X.Type(), v.Field) == catalog.NotedErrorsField && b.types.isRequest(v.X.Type())
			x.ReadsNotedErrors = x.ReadsNotedErrors || isNoted
		}
	}
}

// withName adds name to a set, unless it is "".
func withName(names []string, name string) []string {
	if name == "" || slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// isUnreadMiddleware reports whether v is middleware without source that may answer noted errors.
// v is either the function from, or the result of a call to it.
func isUnreadMiddleware(v ssa.Value, from *ssa.Function) bool {
	if from == nil || len(from.Blocks) > 0 || !ssax.IsFunc(v.Type()) {
		return false
	}
	return catalog.NotingHandlers.Has(ssax.QualifiedName(v.Type())) && !catalog.PassiveMiddleware.Has(ssax.PackageOf(from))
}
