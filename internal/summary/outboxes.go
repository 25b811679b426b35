package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// StoresEvents reports whether a function reaches an outbox, or is the method of a
// function type (PublisherFunc) as which some function that does is handed on: that
// may stand around all others.
func (p *Table) StoresEvents(symbol string) bool {
	return p.reach[symbol].Has(ir.Outboxes) || slices.ContainsFunc(p.calls.IndirectFuncsIn(ir.ParamKey(symbol, 0)), func(s string) bool {
		return p.reach[s].Has(ir.Outboxes)
	})
}
