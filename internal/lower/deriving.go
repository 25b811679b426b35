package lower

import (
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// deriving finds the lineages of a function's values. Memory is read
// flow-insensitively, so a result is a may; a budget bounds each question.
type deriving struct {
	b       *builder
	memo    map[ssa.Value]*ir.Lineage
	pending map[ssa.Value]bool
	// cut counts the values that were met again while they were being derived.
	cut, budget int
}

const deriveBudget = 400

func newDeriving(b *builder) *deriving {
	return &deriving{b: b, memo: map[ssa.Value]*ir.Lineage{}, pending: map[ssa.Value]bool{}}
}

// lineage is what a value may be made from, nil for one that carries nothing.
func (b *builder) lineage(v ssa.Value) *ir.Lineage {
	d := b.from
	d.budget = deriveBudget
	if o := d.of(v); !o.Empty() {
		d.memo[v] = o
		return o
	}
	return nil
}

func (b *builder) lineages(vs []ssa.Value) []*ir.Lineage {
	out := make([]*ir.Lineage, len(vs))
	known := false
	for i, v := range vs {
		out[i] = b.lineage(v)
		known = known || out[i] != nil
	}
	if !known {
		return nil
	}
	return out
}

func (d *deriving) of(v ssa.Value) *ir.Lineage {
	if v == nil || d.b.ignored(v.Type()) {
		return nil
	}
	if got, ok := d.memo[v]; ok {
		return got
	}
	if d.budget--; d.budget < 0 {
		return &ir.Lineage{Bits: ir.FromElsewhere}
	}
	if d.pending[v] {
		d.cut++
		return nil
	}
	d.pending[v] = true
	before := d.cut
	out := &ir.Lineage{}
	out.Add(d.compute(v))
	d.changes(v, out)
	delete(d.pending, v)
	if d.cut == before {
		d.memo[v] = out
	}
	return out
}

// ignored: contexts and functions carry nothing that is stored, an error tells
// only how a call went, and of a handle nobody asks.
func (b *builder) ignored(t types.Type) bool {
	if IsContext(t) || ssax.IsError(t) {
		return true
	}
	switch b.classes.Of(t) {
	case catalog.Pool, catalog.Tx, catalog.Either, catalog.Producer:
		return true
	}
	_, ok := t.Underlying().(*types.Signature)
	return ok
}

func (d *deriving) compute(v ssa.Value) *ir.Lineage {
	switch v := v.(type) {
	case *ssa.Const:
		return constLineage(v)
	case *ssa.Parameter:
		return d.b.paramLineage(v)
	case *ssa.FreeVar:
		return &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefFree, Index: d.b.freeIndex(v)}}}
	case *ssa.Global:
		return d.b.globalLineage(v)
	case *ssa.Call:
		return d.call(v, 0)
	case *ssa.Extract:
		if c, ok := v.Tuple.(*ssa.Call); ok {
			return d.call(c, v.Index)
		}
		if n, ok := v.Tuple.(*ssa.Next); ok {
			return d.of(n)
		}
		return d.of(v.Tuple)
	case *ssa.Alloc:
		return d.alloc(v)
	case *ssa.Phi:
		return d.union(v.Edges)
	}
	return d.seen(v)
}

// seen are values that are others seen differently, or computed from them.
func (d *deriving) seen(v ssa.Value) *ir.Lineage {
	switch v := v.(type) {
	case *ssa.FieldAddr:
		return d.field(v.X, ssax.FieldName(v.X.Type(), v.Field))
	case *ssa.Field:
		return d.field(v.X, ssax.FieldName(v.X.Type(), v.Field))
	case *ssa.BinOp:
		if o := d.sumOfOperands(v); o != nil {
			return o
		}
		return d.compared(v, d.union([]ssa.Value{v.X, v.Y}).Flat())
	case *ssa.UnOp:
		if v.Op == token.ARROW && d.b.delivers(v.X.Type()) {
			return &ir.Lineage{Bits: ir.FromMessage}
		}
		return d.of(v.X)
	case *ssa.Next:
		if r, ok := v.Iter.(*ssa.Range); ok {
			return d.of(r.X)
		}
	case *ssa.MakeMap:
		return d.mapped(v)
	case *ssa.Lookup:
		if isTable(v.X) {
			return d.union([]ssa.Value{v.X, v.Index}).Flat()
		}
		return d.of(v.X).Flat() // the key chooses, and is no part of it
	case *ssa.Select:
		return d.selected(v)
	case *ssa.MakeClosure, *ssa.MakeChan, *ssa.MakeSlice, *ssa.Builtin, *ssa.Function:
		return nil
	}
	if i, ok := v.(ssa.Instruction); ok {
		if x := operand(i); x != nil {
			return d.of(x)
		}
	}
	return nil
}

func (d *deriving) field(x ssa.Value, name string) *ir.Lineage {
	return d.of(x).Field(name)
}

func (d *deriving) union(vs []ssa.Value) *ir.Lineage {
	out := &ir.Lineage{}
	for _, v := range vs {
		out.Add(d.of(v))
	}
	if len(out.Refs) > 0 || out.Bits&^ir.FromConst != 0 {
		out.Bits &^= ir.FromConst
		out.Consts = nil
	}
	return out
}

// isTable: a map of the package's says what belongs to what, as a function would.
func isTable(v ssa.Value) bool {
	u, ok := v.(*ssa.UnOp)
	if !ok {
		return false
	}
	_, ok = u.X.(*ssa.Global)
	return ok
}

// compared keeps the constant that a value is compared with.
func (d *deriving) compared(v *ssa.BinOp, o *ir.Lineage) *ir.Lineage {
	if v.Op != token.EQL && v.Op != token.NEQ {
		return o
	}
	for _, x := range []ssa.Value{v.X, v.Y} {
		if c, ok := x.(*ssa.Const); ok {
			o = o.Clone()
			for _, s := range constLineage(c).Consts {
				o.AddConst(s)
			}
		}
	}
	return o
}

func (d *deriving) mapped(v *ssa.MakeMap) *ir.Lineage {
	out := &ir.Lineage{}
	for _, r := range *v.Referrers() {
		if u, ok := r.(*ssa.MapUpdate); ok && u.Map == v {
			if c, ok := u.Key.(*ssa.Const); ok && !strings.ContainsAny(ssax.ConstValue(c).Name, " {};=.:") {
				out.AddField(ssax.ConstValue(c).Name, d.of(u.Value), d.b.assign(u, "", ssax.ConstValue(c).Name, u.Value))
			} else {
				out.Add(d.of(u.Value).Flat())
			}
		}
	}
	return out
}

func (d *deriving) selected(v *ssa.Select) *ir.Lineage {
	out := &ir.Lineage{}
	for _, s := range v.States {
		if s.Dir == types.SendOnly {
			continue
		}
		if d.b.delivers(s.Chan.Type()) {
			out.Bits |= ir.FromMessage
		} else {
			out.Add(d.of(s.Chan))
		}
	}
	return out
}

// delivers reports whether a channel carries deliveries.
func (b *builder) delivers(t types.Type) bool {
	c, ok := t.Underlying().(*types.Chan)
	if ok {
		_, ok = deliveryOf(b.classes, c.Elem())
	}
	return ok
}

// alloc is the content of a local variable.
func (d *deriving) alloc(a *ssa.Alloc) *ir.Lineage {
	out := &ir.Lineage{}
	for _, v := range d.b.stores[a] {
		if c, ok := v.(*ssa.Const); ok && c.Value == nil && len(d.b.stores[a]) > 1 {
			continue
		}
		out.Add(d.of(v))
	}
	return out
}

func delivers(n *ir.Node, b *builder, t types.Type) {
	if b.delivers(t) {
		n.Delivery = true
		elem := t.Underlying().(*types.Chan).Elem()
		n.Broker, _ = deliveryOf(b.classes, elem)
		if carrierOf(b.classes, elem) != nil {
			n.Carrier = types.TypeString(ssax.NamedOf(elem).Origin(), nil)
		}
	}
	if c, ok := t.Underlying().(*types.Chan); ok && ssax.IsTime(c.Elem()) {
		n.Ticks = true
	}
}
