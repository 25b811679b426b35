package recovery

import (
	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// InterceptRelayed reports whether some program that contains the intercepted call c
// both starts the relay of its outbox and gives the relay the client of its route.
func InterceptRelayed(prog *ir.Program, calls *callgraph.Graph, c ir.Call) bool {
	var starts, routes callgraph.BinarySet
	for _, f := range prog.Funcs {
		for _, n := range f.Nodes {
			if n == nil || directive.RoleOf(n.Annotations) == "" || f.Test {
				continue
			}
			callee, binaries := prog.Funcs[n.Static], calls.BinariesOf(f.Package)
			if callee == nil || callee.Package != c.Node.Intercept.Package || binaries == callgraph.AllBinaries || calls.IsUnreachable(f, false) {
				continue
			}
			switch directive.RoleOf(n.Annotations) {
			case directive.RoleRelay:
				starts |= binaries
			case directive.RoleRoute:
				if route := n.Arg(0); route != nil && route.Kind == ir.ValueConst && route.Name == c.Node.Intercept.Route {
					routes |= binaries
				}
			}
		}
	}
	return starts&routes&calls.BinariesOf(c.Func.Package) != 0
}
