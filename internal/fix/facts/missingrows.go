package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file knows which database calls report a missing row as an error, and with which error variable.

// calleeSymbol returns the qualified name of the function or interface method that n calls,
// such as "(*database/sql.Row).Scan".
func calleeSymbol(n *ir.Node) string {
	return cmp.Or(ir.WithoutTypeArgs(n.Static), "("+n.Iface+")."+n.Method)
}

// libraryOf returns how the library that n calls reports a missing row, or nil if that is not known.
func (p *Program) libraryOf(n *ir.Node) *catalog.MissingRow {
	if !n.IsCall() {
		return nil
	}
	symbol := strings.TrimLeft(calleeSymbol(n), "(*")
	if entry := cmp.Or(n.Entry, p.prog.Calls.Resolve(n).Entry); entry != nil {
		symbol = entry.Symbol.Package
	}
	return catalog.MissingRowOf(symbol)
}

// mayFindNoRow reports whether n may report a missing row as an error. library is the result of libraryOf.
func mayFindNoRow(n *ir.Node, library *catalog.MissingRow) bool {
	symbol := calleeSymbol(n)
	switch {
	case catalog.SingleRowReaders.Has(symbol):
		return true
	case library != nil:
		return slices.Contains(library.Finders, symbol[strings.LastIndexByte(symbol, '.')+1:])
	case n.KeyAccess != nil: // a store such as Redis returns an error for a missing key, but a map does not
		return n.KeyAccess.Op == ir.KeyGet && !n.KeyAccess.Memory
	}
	// An operation without SQL text may report a missing row even for an update or a delete.
	return n.HasEffect(func(e *ir.Effect) bool {
		return e.Statement == nil && (e.Kind == catalog.Read || e.Op == catalog.Update || e.Op == catalog.Delete)
	})
}
