package lower

import (
	"go/constant"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// setSettlement lets a constant such as RocketMQ's ConsumeSuccess decide the outcome of the
// return statement n, since the library disregards any error beside it.
func (ix *funcIndex) setSettlement(n *ir.Node, i *ssa.Return) {
	if len(i.Results) == 0 {
		return
	}
	switch kind := ix.settlement(returnedValue(i.Block(), i.Results[0])); kind {
	case catalog.Ack:
		n.Err, n.Edit().FinalError = ir.OutcomeSource{Const: ir.No}, kind
	case catalog.Nack:
		n.Err, n.Edit().FinalError = ir.OutcomeSource{Const: ir.Yes}, kind
	case catalog.Requeue:
		n.Err = ir.OutcomeSource{Const: ir.Yes}
	}
}

// settlement returns the kind that the catalog gives to the constant v, or "".
func (ix *funcIndex) settlement(v ssa.Value) catalog.Kind {
	c, ok := v.(*ssa.Const)
	if !ok || c.Value == nil || !ix.types.isLibraryType(c.Type()) {
		return ""
	}
	pkg := ssax.NamedOf(c.Type()).Obj().Pkg()
	for _, e := range ix.types.cat.FinalErrors(pkg.Path()) {
		listed, ok := pkg.Scope().Lookup(e.Symbol.Name).(*types.Const)
		if ok && types.Identical(listed.Type(), c.Type()) && constant.Compare(listed.Val(), token.EQL, c.Value) {
			return e.Kind
		}
	}
	return ""
}
