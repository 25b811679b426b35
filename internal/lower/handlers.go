package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// recordRegistration records the handlers that a call registers with a library: a
// function, a collection of functions or an options struct.
func (b *funcBuilder) recordRegistration(e *catalog.Entry, id int, v ssa.Value) {
	if e.Kind != catalog.Handler || v == nil {
		return
	}
	key := ir.RegisteredKey(b.out.Symbol, id)
	for {
		switch x := v.(type) {
		case *ssa.MakeInterface:
			v = x.X
			continue
		case *ssa.ChangeType:
			v = x.X
			continue
		case *ssa.UnOp:
			if a, ok := x.X.(*ssa.Alloc); ok && isStruct(a) {
				v = a
			}
		}
		break
	}
	if a, ok := v.(*ssa.Alloc); ok && isStruct(a) {
		b.p.observer.Register(key, handlerOptions(a)...)
		return
	}
	b.p.observer.Register(key, v)
}

// handlerOptions returns the values stored in those fields of an options struct
// that are named like handlers.
func handlerOptions(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for _, r := range *a.Referrers() {
		f, ok := r.(*ssa.FieldAddr)
		if !ok || !heuristic.HandlerOption.Matches(ssax.FieldName(a.Type(), f.Field)) {
			continue
		}
		switch typeutil.Dereference(f.Type()).Underlying().(type) {
		case *types.Signature, *types.Interface:
			out = append(out, ssax.StoredValues(f)...)
		}
	}
	return out
}

// isPushEnvelope reports whether v points to a struct with the Message and
// Subscription fields of a Pub/Sub push request.
func isPushEnvelope(v ssa.Value) bool {
	v = ssax.Unbox(v)
	ptr, ok := v.Type().Underlying().(*types.Pointer)
	if !ok {
		return false
	}
	s, ok := ptr.Elem().Underlying().(*types.Struct)
	if !ok || s.NumFields() > 4 {
		return false
	}
	message, subscription := false, false
	for f := range s.Fields() {
		message = message || f.Name() == "Message"
		subscription = subscription || f.Name() == "Subscription" && isString(f.Type())
	}
	return message && subscription
}

// A mediator passes a request to the handler registered for its type:
// mediatr.Send[*CreateProduct, *Created](ctx, command) runs the Handle method that
// takes a *CreateProduct. Like other indirect calls, these are used only to follow
// messages from handlers.

// mediatorRequestType returns the request type if fn is the Send or Publish
// function of a mediator library, or "".
func mediatorRequestType(fn *ssa.Function) string {
	origin := fn.Origin()
	if origin == nil || origin.Pkg == nil || len(fn.TypeArgs()) == 0 || fn.Signature.Params().Len() != 2 {
		return ""
	}
	if !heuristic.MediatorFunc.Matches(fn.Name()) || !heuristic.MediatorPackage.Matches(origin.Pkg.Pkg.Path()) {
		return ""
	}
	return types.TypeString(fn.TypeArgs()[0], nil)
}

// alignMediatorArgs inserts a placeholder receiver so that the arguments line up
// with the parameters of the handler method.
func alignMediatorArgs(n *ir.Node) {
	n.Args = append([]*ir.Value{{}}, n.Args...)
	if n.ArgLineage != nil {
		n.ArgLineage = append([]*ir.Lineage{nil}, n.ArgLineage...)
	}
}
