package model

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// AbortsTxOnError reports whether every failure of the statement e of n makes the commit of its
// transaction fail. One that the client raises does not, such as a missing row or a value without an encoding.
func (p *Program) AbortsTxOnError(n *ir.Node, e *ir.Effect) bool {
	return !n.FailsInClient() && p.AbortsTxOnRejection(n, e)
}

// AbortsTxOnRejection is like AbortsTxOnError for the failures that the server raises, such as a
// duplicate key. PostgreSQL then aborts the transaction, but only back to a savepoint.
func (p *Program) AbortsTxOnRejection(n *ir.Node, e *ir.Effect) bool {
	switch entry := cmp.Or(n.Entry, p.Calls.Resolve(n).Entry); {
	case p.belowSavepoint()[n]:
		return false
	case entry != nil && entry.AbortsTxOnError():
		return true
	case e.ByName, e.Annotated: // the call may fail before it runs a statement
		return false
	case e.Entity != nil && (e.Entity.Document || e.Entity.Put):
		return false
	case p.IR.ImportsPostgres != p.IR.ImportsOtherSQL:
		return p.IR.ImportsPostgres
	}
	// With no driver or several, only the placeholders show the server.
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && strings.Contains(v.Name, "$1") })
}

// findBelowSavepoint returns the calls that may run after a savepoint, for any of their callers.
func (p *Program) findBelowSavepoint() map[*ir.Node]bool {
	below := map[*ir.Node]bool{}
	var add func(f *ir.Func, n *ir.Node)
	add = func(f *ir.Func, n *ir.Node) {
		if below[n] {
			return
		}
		below[n] = true
		symbols := slices.Clone(p.Calls.PossibleCallees(f, n))
		for _, arg := range n.Args {
			symbols = append(symbols, p.Calls.DirectFuncs(arg, f.Symbol)...)
		}
		for _, symbol := range symbols {
			if g := p.IR.Funcs[symbol]; g != nil {
				for call := range g.Calls() {
					add(g, call)
				}
			}
		}
	}
	for f := range p.IR.All() {
		for set := range f.Calls() {
			if !set.Savepoint() {
				continue
			}
			endsOnReturn := set.HasEffect(func(e *ir.Effect) bool { return e.Kind != catalog.Begin })
			for n := range f.Calls() {
				if n == set || !endsOnReturn && cfg.GraphOf(f).Precedes(set, n) {
					add(f, n)
				}
			}
		}
	}
	return below
}
