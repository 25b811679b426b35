package lower

import (
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// pendingSum is a sum whose parts are looked at when the function has been read.
type pendingSum struct {
	base  ssa.Value
	parts []ssa.Value
}

// sum is the lineage of a sum, nil if none of the parts is the value of a field.
func (d *deriving) sum(v ssa.Value, pos token.Pos, parts ...ssa.Value) *ir.Lineage {
	b := d.b
	at, ok := b.sums[v]
	if ok {
		return &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefSum, Index: at}}}
	}
	for _, p := range parts {
		name, base := ssax.LoadedField(p)
		if base == nil || setBefore(p) {
			continue
		}
		at = len(b.out.Sums)
		b.sums[v] = at
		b.out.Sums = append(b.out.Sums, ir.Sum{Field: name, Pos: b.p.position(pos)})
		b.pendingSums = append(b.pendingSums, pendingSum{base, parts})
		return &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefSum, Index: at}}}
	}
	return nil
}

// sumsOf fills in the parts of all sums.
func (b *builder) sumsOf() {
	for i := 0; i < len(b.pendingSums); i++ { // looking at one may show more
		p := b.pendingSums[i]
		b.out.Sums[i].Base = b.lineage(p.base)
		all := &ir.Lineage{}
		for _, x := range p.parts {
			all.Add(b.lineage(x).Flat())
		}
		b.out.Sums[i].All = all
	}
}

// setBefore: the field whose value is read was given a new one on every path to there (x.Fee = a;
// x.Fee += b), which nothing was added to.
func setBefore(v ssa.Value) bool {
	load, ok := v.(*ssa.UnOp)
	if !ok {
		return false
	}
	field, ok := load.X.(*ssa.FieldAddr)
	if !ok || field.X.Referrers() == nil {
		return false
	}
	for _, r := range *field.X.Referrers() {
		same, ok := r.(*ssa.FieldAddr)
		if !ok || same.Field != field.Field {
			continue
		}
		for _, r := range *same.Referrers() {
			store, ok := r.(*ssa.Store)
			if !ok || store.Addr != same || store.Block() != load.Block() && !store.Block().Dominates(load.Block()) || store.Block() == load.Block() && store.Pos() >= load.Pos() {
				continue
			}
			switch store.Val.(type) {
			case *ssa.BinOp, *ssa.Call: // may be a sum itself
			default:
				return true
			}
		}
	}
	return false
}

// sumOfOperands: x.Count + n, x.Count - n.
func (d *deriving) sumOfOperands(v *ssa.BinOp) *ir.Lineage {
	basic, ok := v.Type().Underlying().(*types.Basic)
	if !ok || basic.Info()&types.IsNumeric == 0 || v.Op != token.ADD && v.Op != token.SUB {
		return nil
	}
	return d.sum(v, v.Pos(), v.X, v.Y)
}

// sumOfCall: append(x.Items, item), x.Balance.Add(amount) of a library's number.
func (d *deriving) sumOfCall(v *ssa.Call) *ir.Lineage {
	c := v.Common()
	if f, ok := c.Value.(*ssa.Builtin); ok {
		if f.Name() == "append" && len(c.Args) == 2 && !onlyNew(v) {
			return d.sum(v, v.Pos(), c.Args[0], c.Args[1])
		}
		return nil
	}
	fn := c.StaticCallee()
	if fn == nil || len(fn.Blocks) > 0 || fn.Signature.Recv() == nil || len(c.Args) != 2 {
		return nil
	}
	if name := fn.Name(); name != "Add" && name != "Sub" || ssax.TypeName(c.Args[0].Type()) == "Time" {
		return nil
	}
	name, base := ssax.LoadedField(c.Args[0])
	if base == nil || name == "" {
		return nil
	}
	return d.sum(v, v.Pos(), c.Args[0], c.Args[1])
}

// onlyNew: what is appended to the list of a field stands behind a question whether it is in
// there (slices.Contains). Done again it changes nothing.
func onlyNew(v *ssa.Call) bool {
	list, base := ssax.LoadedField(v.Common().Args[0])
	if base == nil {
		return false
	}
	for b := v.Block(); b != nil && b.Idom() != nil; b = b.Idom() {
		branch, ok := b.Idom().Instrs[len(b.Idom().Instrs)-1].(*ssa.If)
		if !ok || len(b.Preds) != 1 {
			continue
		}
		cond := branch.Cond
		if not, ok := cond.(*ssa.UnOp); ok && not.Op == token.NOT {
			cond = not.X
		}
		asked, ok := cond.(*ssa.Call)
		if !ok || len(asked.Common().Args) == 0 {
			continue
		}
		fn := asked.Common().StaticCallee()
		if name, _ := ssax.LoadedField(asked.Common().Args[0]); name == list && fn != nil && strings.HasPrefix(fn.Name(), "Contains") {
			return true
		}
	}
	return false
}
