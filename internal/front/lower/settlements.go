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
	switch listed := ix.settlement(returnedValue(i.Block(), i.Results[0])); listed.Kind {
	case catalog.Ack:
		n.Err, n.Edit().FinalError = ir.OutcomeSource{Const: ir.No}, listed.Kind
	case catalog.Nack:
		n.Err, n.Edit().FinalError = ir.OutcomeSource{Const: ir.Yes}, listed.Kind
	case catalog.Requeue:
		n.Err, n.Edit().RetryResult = ir.OutcomeSource{Const: ir.Yes}, listed.Symbol.Name
	}
}

// settlement returns the catalog's entry for the constant v, or the zero value.
func (ix *funcIndex) settlement(v ssa.Value) catalog.FinalError {
	c, ok := v.(*ssa.Const)
	if !ok || c.Value == nil || !ix.types.isLibraryType(c.Type()) {
		return catalog.FinalError{}
	}
	pkg := ssax.NamedOf(c.Type()).Obj().Pkg()
	for _, e := range ix.types.cat.FinalErrors(pkg.Path()) {
		listed, ok := pkg.Scope().Lookup(e.Symbol.Name).(*types.Const)
		if ok && types.Identical(listed.Type(), c.Type()) && constant.Compare(listed.Val(), token.EQL, c.Value) {
			return e
		}
	}
	return catalog.FinalError{}
}
