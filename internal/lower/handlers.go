package lower

import (
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// registers keeps what a library is given to call: functions as values of any type,
// tables of them, and options in whose fields they stand.
func (b *builder) registers(e *catalog.Entry, id int, v ssa.Value) {
	if e.Kind != catalog.Handler || v == nil {
		return
	}
	key := ir.RegisteredKey(b.out.Symbol, id)
	for range 4 {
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
		b.p.observer.Register(key, handlersIn(a)...)
		return
	}
	b.p.observer.Register(key, v)
}

// handlersIn are the functions in the fields of options that speak of a handler.
func handlersIn(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for _, r := range *a.Referrers() {
		f, ok := r.(*ssa.FieldAddr)
		if !ok || !strings.Contains(strings.ToLower(ssax.FieldName(a.Type(), f.Field)), "handle") {
			continue
		}
		switch ssax.PointedTo(f.Type()).Underlying().(type) {
		case *types.Signature, *types.Interface:
			out = append(out, ssax.StoredIn(f)...)
		}
	}
	return out
}

// takesPush: a pointer to an envelope with a message and the subscription it comes from.
func takesPush(v ssa.Value) bool {
	if m, ok := v.(*ssa.MakeInterface); ok {
		v = m.X
	}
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

// A mediator hands a request to the handler that is registered for its type:
// mediatr.Send[*CreateProduct, *Created](ctx, command) runs the Handle method that
// takes a *CreateProduct. Like other long ways it counts for handlers alone.

// mediated is the type of the request that a call hands to a mediator, "" for
// another call.
func mediated(fn *ssa.Function) string {
	origin := fn.Origin()
	if origin == nil || origin.Pkg == nil || len(fn.TypeArgs()) == 0 || fn.Signature.Params().Len() != 2 {
		return ""
	}
	if name := fn.Name(); !strings.HasPrefix(name, "Send") && !strings.HasPrefix(name, "Publish") {
		return ""
	}
	if base := PathBase(origin.Pkg.Pkg.Path()); !strings.Contains(base, "mediatr") && !strings.Contains(base, "mediator") {
		return ""
	}
	return types.TypeString(fn.TypeArgs()[0], nil)
}

// mediate shifts the arguments to where the handler's method has its parameters.
func mediate(n *ir.Node) {
	n.Args = append([]*ir.Value{{}}, n.Args...)
	if n.From != nil {
		n.From = append([]*ir.Lineage{nil}, n.From...)
	}
}
