package facts

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Table returns a table of the migrations, or nil if it is not fully known.
func (q *Program) Table(name string) *sqltext.Table { return q.prog.Store.Schema().Table(name) }

// ProducerWithoutID returns a place that builds a message of the given type, if the module
// never sets the ID of one.
func (q *Program) ProducerWithoutID(t catalog.MessageType) (token.Position, bool) {
	for _, id := range q.prog.IR.UnsetIDs {
		if entry, _ := q.prog.IR.Catalog.MessageType(id.Package, id.Type); entry.Package == t.Package && entry.Name == t.Name {
			return id.Producer.Start(), true
		}
	}
	return token.Position{}, false
}

// RunsInHandler reports whether a handler reaches the function in a source range.
func (q *Program) RunsInHandler(from, to token.Position) bool {
	inside := q.callsIn(from, to)
	if len(inside) == 0 {
		return false
	}
	// A function that ends in its receive loop, such as main, is a handler but starts up first.
	symbol := q.prog.IR.Outermost(inside[0].Func).Symbol
	_, isHandler := q.prog.Handlers.Root(symbol)
	return q.prog.Handlers.Reaches(symbol) && !(isHandler && q.prog.IR.Funcs[symbol].Any(isReceive))
}

func isReceive(n *ir.Node) bool { return n.Entry != nil && n.Entry.Kind == catalog.Receive }

// HandlerCalls returns the calls through which handlers enter the function of the
// first call in a source range, and whether none of them can run another function.
func (q *Program) HandlerCalls(from, to token.Position) (calls []token.Position, exclusive bool) {
	inside := q.callsIn(from, to)
	if len(inside) == 0 {
		return nil, false
	}
	exclusive = true
	funcs := []*ir.Func{inside[0].Func}
	for i := 0; i < len(funcs); i++ {
		if _, isHandler := q.prog.Handlers.Root(funcs[i].Symbol); isHandler {
			continue
		}
		callers := q.passing(funcs[i])
		passed := len(callers) > 0
		if !passed {
			callers = q.from.Callers(funcs[i])
		}
		for _, c := range callers {
			switch {
			case !q.prog.Handlers.Reaches(c.Func.Symbol):
			case c.Node.Pos.Line > 0:
				calls = append(calls, c.Node.Pos.Start())
				isDirect := passed || c.Node.Static != ""
				exclusive = exclusive && (isDirect || c.Node.Iface != "" && len(q.from.Callees(c.Func, c.Node)) == 1)
			case !slices.Contains(funcs, c.Func): // a synthetic wrapper
				funcs = append(funcs, c.Func)
			}
		}
	}
	return calls, exclusive
}
