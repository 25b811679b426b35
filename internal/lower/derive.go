package lower

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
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

// call is the result of a call.
func (d *deriving) call(v *ssa.Call, result int) *ir.Lineage {
	c := v.Common()
	if o := d.sumOfCall(v); o != nil {
		return o
	}
	if _, ok := c.Value.(*ssa.Builtin); ok {
		return d.union(c.Args)
	}
	if e := d.b.entryOf(c); e != nil {
		switch e.Kind {
		case catalog.Read, catalog.SQL, catalog.Dedupe, catalog.Recall, catalog.Script:
			out := &ir.Lineage{Bits: ir.FromStored}
			d.reading(v, ir.FromStored, out)
			return out
		case catalog.Receive, catalog.Verify:
			return &ir.Lineage{Bits: ir.FromMessage}
		}
		return d.answered(e.Kind == catalog.SideEffect, d.union(c.Args).Flat())
	}
	fn := c.StaticCallee()
	if fn != nil {
		if obj, ok := fn.Object().(*types.Func); ok && heuristic.MakesFresh(obj) {
			return &ir.Lineage{Bits: ir.FromFresh}
		}
	}
	if fn != nil && len(fn.Blocks) == 0 {
		if strings.HasPrefix(fn.Name(), "Marshal") && len(c.Args) > 0 {
			return d.union(c.Args) // written down, its fields are the same
		}
		return d.answered(asksOutside(c), d.union(c.Args).Flat())
	}
	return d.answered(asksOutside(c), &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefCall, Index: d.b.nodeID(v), Result: result}}})
}

// paramLineage: a delivery is one wherever it is passed.
func (b *builder) paramLineage(v *ssa.Parameter) *ir.Lineage {
	i := b.paramIndex(v)
	out := &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefParam, Index: i}}}
	if b.classes.Of(v.Type()) == catalog.Message {
		out.Bits = ir.FromMessage
	}
	return out
}

// bound is the index of a function literal among those that are bound here.
func (b *builder) bound(m *ssa.MakeClosure) int {
	i, ok := b.bounds[m]
	if !ok {
		i = len(b.out.Bound)
		b.bounds[m] = i
		b.out.Bound = append(b.out.Bound, ir.Bound{Closure: ssax.SymbolOf(m.Fn.(*ssa.Function))})
	}
	return i
}

// flows writes down what leaves the function: results, what it stores through
// parameters and captured variables, what its literals capture.
func (b *builder) flows() {
	for _, block := range b.fn.Blocks {
		for _, instr := range block.Instrs {
			switch i := instr.(type) {
			case *ssa.MakeClosure:
				at := b.bound(i)
				from := b.lineages(i.Bindings)
				for k, v := range i.Bindings {
					if t := ssax.PointedTo(v.Type()); k < len(from) && (ssax.IsError(t) || strings.HasSuffix(ssax.TypeName(t), "Logger")) {
						from[k] = nil // how something went is no data, nor what was told of it
					}
				}
				b.out.Bound[at].From = from
			case *ssa.Store:
				b.keep(i)
			case *ssa.Return:
				b.returnFlow(i.Results)
			}
		}
	}
	b.out.Outs = b.outs(b.fn.Params)
	for i, v := range b.fn.FreeVars {
		out := &ir.Lineage{}
		for _, x := range ssax.StoredIn(v) {
			out.Add(b.lineage(x))
		}
		b.from.changes(v, out)
		b.out.FreeOuts = setLineage(b.out.FreeOuts, i, out)
	}
}

func (b *builder) returnFlow(results []ssa.Value) {
	for i, o := range b.lineages(results) {
		if o != nil && i < len(b.out.ReturnFrom) && b.out.ReturnFrom[i] != nil {
			both := b.out.ReturnFrom[i].Clone()
			both.Add(o)
			o = both
		}
		b.out.ReturnFrom = setLineage(b.out.ReturnFrom, i, o)
	}
}

func (b *builder) outs(params []*ssa.Parameter) []*ir.Lineage {
	var list []*ir.Lineage
	for i, v := range params {
		out := &ir.Lineage{}
		b.lineage(v)
		b.from.changes(v, out)
		list = setLineage(list, i, out)
	}
	return list
}

// setLineage sets an element of a list that is as long as it needs to be.
func setLineage(list []*ir.Lineage, i int, o *ir.Lineage) []*ir.Lineage {
	if o.Empty() {
		return list
	}
	for len(list) <= i {
		list = append(list, nil)
	}
	list[i] = o
	return list
}

// answered adds that a value is what another service answers.
func (d *deriving) answered(outside bool, o *ir.Lineage) *ir.Lineage {
	if !outside {
		return o
	}
	out := &ir.Lineage{Bits: ir.FromOutside}
	out.Add(o)
	return out
}

// asksOutside reports whether a call is one of a client of another service: its last
// arguments are options of gRPC's calls, or a library's method that nobody has read takes a
// context and returns something beside an error. One without a context is known by its name.
func asksOutside(c *ssa.CallCommon) bool {
	params, results := c.Signature().Params(), c.Signature().Results()
	if c.Signature().Variadic() && strings.HasSuffix(params.At(params.Len()-1).Type().String(), "google.golang.org/grpc.CallOption") {
		return true
	}
	fn := c.StaticCallee()
	if fn == nil || len(fn.Blocks) != 0 || !strings.Contains(ssax.PackageOf(fn), ".") || params.Len() == 0 || results.Len() < 2 || !ssax.IsError(results.At(results.Len()-1).Type()) {
		return false
	}
	return fn.Signature.Recv() != nil && IsContext(params.At(0).Type()) || looksUp(fn.Name(), params.At(0).Type(), results.At(0).Type())
}

// looksUp: by its name, a function gets an object by its id: CheckTransaction(id), subscription.Get(id,
// nil).
func looksUp(name string, by, found types.Type) bool {
	b, ok := by.Underlying().(*types.Basic)
	if !ok || b.Kind() != types.String {
		return false
	}
	p, ok := found.(*types.Pointer)
	if !ok || ssax.NamedOf(p) == nil {
		return false
	}
	w := heuristic.Words(name)
	return len(w) > 0 && slices.Contains([]string{"get", "check", "retrieve", "fetch", "query", "describe", "inquire", "inquiry", "find", "lookup"}, w[0])
}

// reading notes which call reads what is stored.
func (d *deriving) reading(i ssa.CallInstruction, bits ir.Sources, out *ir.Lineage) {
	if id, ok := d.b.ids[i]; ok && bits.Has(ir.FromStored) {
		out.AddRef(ir.LineageRef{Kind: ir.RefRead, Index: id})
	}
}
