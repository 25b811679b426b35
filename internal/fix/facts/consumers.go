package facts

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// ProducerWithoutID returns a place that builds a message of the given type, if the module
// never sets the ID of one.
func (p *Program) ProducerWithoutID(t catalog.MessageType) (token.Position, bool) {
	for _, id := range p.prog.IR.UnsetIDs {
		if entry, _ := p.prog.IR.Catalog.MessageType(id.Package, id.Type); entry.Package == t.Package && entry.Name == t.Name {
			return id.Producer.Start(), true
		}
	}
	return token.Position{}, false
}

// RunsInHandler reports whether a handler reaches the function in a source range.
func (p *Program) RunsInHandler(from, to token.Position) bool {
	inside := p.callsIn(from, to)
	if len(inside) == 0 {
		return false
	}
	// A function that ends in its receive loop, such as main, is a handler but starts up first.
	symbol := p.prog.IR.Outermost(inside[0].Func).Symbol
	_, isHandler := p.prog.Handlers.Root(symbol)
	return p.prog.Handlers.Reaches(symbol) && !(isHandler && p.prog.IR.Funcs[symbol].Any(isReceive))
}

func isReceive(n *ir.Node) bool { return n.Entry != nil && n.Entry.Kind == catalog.Receive }

// HandlerCalls returns the calls through which handlers enter the function of the
// first call in a source range, and whether none of them can run another function.
func (p *Program) HandlerCalls(from, to token.Position) (calls []token.Position, exclusive bool) {
	inside := p.callsIn(from, to)
	if len(inside) == 0 {
		return nil, false
	}
	exclusive = true
	funcs := []*ir.Func{inside[0].Func}
	for i := 0; i < len(funcs); i++ {
		if _, isHandler := p.prog.Handlers.Root(funcs[i].Symbol); isHandler {
			continue
		}
		callers := p.passing(funcs[i])
		passed := len(callers) > 0
		if !passed {
			callers = p.from.Callers(funcs[i])
		}
		for _, c := range callers {
			switch {
			case !p.prog.Handlers.Reaches(c.Func.Symbol):
			case c.Node.Pos.Line > 0:
				calls = append(calls, c.Node.Pos.Start())
				isDirect := passed || c.Node.Static != ""
				exclusive = exclusive && (isDirect || c.Node.Iface != "" && len(p.from.Callees(c.Func, c.Node)) == 1)
			case !slices.Contains(funcs, c.Func): // a synthetic wrapper
				funcs = append(funcs, c.Func)
			}
		}
	}
	return calls, exclusive
}
