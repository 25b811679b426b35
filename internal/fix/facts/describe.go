package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Class returns the class of a type, or "" if it is no handle.
func (p *Program) Class(t types.Type) catalog.Class { return p.classes.Of(t) }

// Call describes the call that ends at a position.
func (p *Program) Call(end token.Position) Call { return memo.Get(&p.described, end, p.describe) }

func (p *Program) describe(end token.Position) Call {
	var out Call
	for _, c := range p.callsEndingAt(end) {
		n := c.Node
		entry := n.Entry
		if entry == nil {
			entry = p.prog.Calls.Resolve(n).Entry
		}
		if entry != nil {
			out.Kind, out.Broker = entry.Kind, entry.Broker
			if len(n.Effects) == 0 {
				out.Effects |= p.classify(n, &ir.Effect{Kind: entry.Kind})
			}
		}
		for i := range n.Effects {
			if kind := n.Effects[i].Kind; out.Kind == "" && (kind == catalog.Commit || kind == catalog.Rollback) {
				out.Kind = kind // through the module's own transaction interface
			}
			out.Effects |= p.classify(n, &n.Effects[i])
			if n.Effects[i].SQLParam != nil {
				out.Effects |= WritesStore // a query may be an INSERT with a RETURNING clause
			}
		}
		if access := n.KeyAccess; access != nil && !access.Memory {
			if out.KeyValue = true; access.Op != ir.KeyGet {
				out.Effects |= WritesStore
			}
		}
		out.Statements = append(out.Statements, p.statementsOf(n, entry)...)
		if entry == nil && len(n.Effects) == 0 {
			out.Statements = append(out.Statements, p.suppliedBy(c)...)
		}
		out.Responds = n.Response != ir.NoResponse
		out.Refuses = n.Response == ir.ResponseError || n.Response == ir.ResponseUnknown
		out.WritesBody = n.WritesBody()
		out.IsGuess = n.HasEffect((*ir.Effect).IsGuess)
		p.addCallees(&out, c, map[string]bool{})
	}
	return out
}

func (p *Program) possibleCallees(c ir.Call) []string {
	return slices.Concat(p.from.Callees(c.Func, c.Node), p.prog.Calls.Omitted(c.Func, c.Node))
}

// addCallees adds the functions that c may run, looking through method wrappers.
func (p *Program) addCallees(out *Call, c ir.Call, seen map[string]bool) {
	for _, symbol := range p.possibleCallees(c) {
		f := p.prog.IR.Funcs[symbol]
		if f == nil || seen[symbol] {
			continue
		}
		seen[symbol] = true
		if f.Synthetic {
			for _, inner := range f.CallSites() {
				p.addCallees(out, inner, seen)
			}
			continue
		}
		pos := f.Pos.Start()
		if !slices.Contains(out.Callees, pos) {
			out.Callees = append(out.Callees, pos)
		}
	}
}

// callsEndingAt returns the nodes of one call expression. A generic function has one for each instance.
func (p *Program) callsEndingAt(end token.Position) (calls []ir.Call) {
	for _, c := range p.callsInFile(end.Filename) {
		if c.Node.Pos.EndLine == end.Line && c.Node.Pos.EndCol == end.Column {
			calls = append(calls, c)
		}
	}
	return calls
}

// operationOf returns the nodes of the call of s. In a chain such as db.QueryRow(q).Scan(&x), they
// are those of the last call that has an effect.
func operationOf(s *edit.Site) []ir.Call {
	if s.Call == nil {
		return nil
	}
	q := Of(s.Package)
	for call := s.Call; call != nil; {
		calls := q.callsEndingAt(s.Fset.Position(call.End()))
		if q.reachable(calls) != 0 {
			return calls
		}
		_, method := s.Method(call)
		if method == nil {
			break
		}
		call, _ = ast.Unparen(method.X).(*ast.CallExpr)
	}
	return q.instancesOf(s)
}
