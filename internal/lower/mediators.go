package lower

import (
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
)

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
