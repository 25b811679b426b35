package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"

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

// precedesCurrentItem reports whether v holds only elements before the one at which a loop over
// a batch stands: batch[:i] or batch[i-1], where the function also reads batch[i].
func precedesCurrentItem(v ssa.Value) bool {
	if elements, _ := ssax.VariadicArgs(v); len(elements) == 1 {
		v = elements[0]
	}
	var batch, index ssa.Value
	switch v := v.(type) {
	case *ssa.Slice:
		batch, index = v.X, v.High
	case *ssa.UnOp:
		if element, ok := v.X.(*ssa.IndexAddr); ok {
			batch, index = element.X, successorOf(element.Index)
		}
	}
	return index != nil && ssax.HasUse(index, func(current *ssa.IndexAddr) bool { return current.X == batch })
}

// successorOf returns i if v is i - 1, and otherwise nil.
func successorOf(v ssa.Value) ssa.Value {
	if diff, ok := v.(*ssa.BinOp); ok && diff.Op == token.SUB {
		if one, ok := diff.Y.(*ssa.Const); ok && one.Int64() == 1 {
			return diff.X
		}
	}
	return nil
}

// marksOwnOffset reports whether c gives the offset of a message to an ack that expects the next one to read.
func marksOwnOffset(e *catalog.Entry, c *ssa.CallCommon) bool {
	return e.IsIn(catalog.NextOffsetAcks) && slices.ContainsFunc(c.Args, func(v ssa.Value) bool {
		if list, _ := sliceLiteral(v); len(list) == 1 {
			v = list[0]
		}
		name, message := ssax.LoadedField(v)
		return (name == "Offset" || name == "TopicPartition") && ssax.TypeSymbol(message.Type()).Package == e.Symbol.Package
	})
}
