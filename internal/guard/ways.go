package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Blind: the handler of a way hands nothing of the message on and asks it nothing. It is a
// job that looks for itself what is to do, and has no message that could be late.
func (w *Finder) Blind(way *paths.Way) bool { return w.AsksNothing(way.Path[0].Func) }

// AsksNothing is the same of a handler.
func (w *Finder) AsksNothing(f *ir.Func) bool {
	if _, ok := w.prog.Handlers.Declared(f.Symbol); ok {
		return false // the comment tells of what is made of a message
	}
	if got, ok := w.ignoresPayload[f.Symbol]; ok {
		return got
	}
	w.ignoresPayload[f.Symbol] = !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && w.from.Given(f, n).Has(ir.FromMessage)
	}) && !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.Fork != nil && w.from.Of(f, b.Fork.From).Has(ir.FromMessage)
	})
	return w.ignoresPayload[f.Symbol]
}
