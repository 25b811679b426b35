package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// IsUnitCall reports whether n calls the generated package dbtx.
func IsUnitCall(n *ir.Node) bool {
	return n != nil && n.Entry != nil && n.Entry.Library == ir.UnitLibrary
}

// IsInboxDo reports whether f is Do of a generated inbox, which makes its claim when a
// dbtx unit begins.
func IsInboxDo(f *ir.Func) bool {
	return f != nil && f.Name == "Do" && slices.ContainsFunc(f.Nodes, IsUnitCall)
}

// bypassesUnit reports whether the calls lead through Do of a generated inbox to a write
// on a pool that dbtx does not wrap. The claim does not cover such a write.
func (fd *Finder) bypassesUnit(calls []paths.Frame) bool {
	return slices.ContainsFunc(calls, func(at paths.Frame) bool { return IsInboxDo(fd.prog.IR.Funcs[at.Node.Static]) }) &&
		calls[len(calls)-1].Node.HasEffect(func(e *ir.Effect) bool {
			h := e.Handle
			return paths.IsWrite(e) && e.Class == catalog.Pool && h != nil && h.Unit == nil && (h.Kind == ir.ValueField || h.Kind == ir.ValueGlobal)
		})
}
