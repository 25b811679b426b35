package lower

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// A valueBuilder translates handles, functions and channels to symbolic values.
type valueBuilder struct {
	*funcIndex
	// enqueue is called for each function that is used as a value.
	enqueue func(*ssa.Function)
	memo    map[ssa.Value]*ir.Value
	pending map[ssa.Value]bool
	// budget bounds one query. Assignments in loops make the tree grow
	// exponentially with its depth.
	budget int
	// cycles counts the cyclic definitions met. A part of a cycle is not cached.
	cycles int
}

func newValueBuilder(ix *funcIndex, enqueue func(*ssa.Function)) *valueBuilder {
	return &valueBuilder{funcIndex: ix, enqueue: enqueue, memo: map[ssa.Value]*ir.Value{}, pending: map[ssa.Value]bool{}}
}

// of returns the symbolic value of v. Memory is treated flow-insensitively: a
// variable is a choice among all values stored in it.
func (b *valueBuilder) of(v ssa.Value) *ir.Value {
	b.budget = limit.ValueSteps.Max()
	return b.value(v)
}

func (b *valueBuilder) value(v ssa.Value) *ir.Value {
	if got, ok := b.memo[v]; ok {
		return got
	}
	if v == nil || b.pending[v] {
		b.cycles++
		return &ir.Value{}
	}
	if !b.types.MayHoldHandle(v.Type()) {
		return b.plain(v)
	}
	if !b.spend(limit.ValueSteps, &b.budget) {
		return &ir.Value{}
	}
	cycles := b.cycles
	b.pending[v] = true
	out := b.compute(v)
	delete(b.pending, v)
	if out.Class == "" {
		out.Class = b.types.Of(v.Type())
	}
	if out.Type == "" {
		out.Type = ssax.TypeName(v.Type())
	}
	if len(b.pending) == 0 || b.cycles == cycles && b.budget > 0 {
		b.memo[v] = out
	}
	return out
}

// plain returns the symbolic value of v when its type cannot hold a handle.
func (b *valueBuilder) plain(v ssa.Value) *ir.Value {
	key := plainValue{typ: ssax.TypeName(v.Type())}
	switch v := v.(type) {
	case *ssa.Const:
		c := ssax.ConstValue(v)
		key = plainValue{kind: c.Kind, name: c.Name}
	case *ssa.FreeVar:
		return &ir.Value{Kind: ir.ValueFree, Index: b.freeIndex(v), Type: key.typ}
	case *ssa.Alloc:
		if !isStruct(v) { // a captured outcome or statement
			return &ir.Value{Kind: ir.ValueCell, Index: b.cellIndex(v), Of: []*ir.Value{cmp.Or(b.stringParam(v), &ir.Value{})}, Type: key.typ}
		}
	}
	if isString(v.Type()) {
		if p := b.stringParam(v); p != nil {
			return p
		}
	}
	return b.plainValues.Get(key, func(k plainValue) *ir.Value { return &ir.Value{Kind: k.kind, Name: k.name, Type: k.typ} })
}

type plainValue struct {
	kind      ir.ValueKind
	name, typ string
}

func (b *valueBuilder) compute(v ssa.Value) *ir.Value {
	if parent := entParent(v); parent != nil {
		return b.copyOf(parent)
	}
	switch v := v.(type) {
	case *ssa.Parameter:
		return &ir.Value{Kind: ir.ValueParam, Index: b.paramIndex(v)}
	case *ssa.FreeVar:
		return &ir.Value{Kind: ir.ValueFree, Index: b.freeIndex(v)}
	case *ssa.Const:
		return ssax.ConstValue(v)
	case *ssa.Global:
		return &ir.Value{Kind: ir.ValueGlobal, Name: v.String()}
	case *ssa.Function:
		b.enqueue(v)
		return &ir.Value{Kind: ir.ValueFunc, Name: ssax.FuncSymbol(v), Params: len(v.Params)}
	case *ssa.MakeClosure:
		return b.closure(v)
	case *ssa.Call:
		return b.callValue(v)
	case *ssa.Extract:
		return b.extract(v)
	case *ssa.Alloc:
		return b.alloc(v)
	case *ssa.Phi:
		return b.choice(v.Edges)
	}
	return b.derived(v)
}

// derived returns the symbolic value of a conversion, load or selection.
func (b *valueBuilder) derived(v ssa.Value) *ir.Value {
	switch v := v.(type) {
	case *ssa.ChangeType, *ssa.Convert, *ssa.ChangeInterface, *ssa.MakeInterface, *ssa.TypeAssert, *ssa.Slice:
		return b.copyOf(firstOperand(v.(ssa.Instruction)))
	case *ssa.UnOp:
		if v.Op == token.MUL {
			return b.load(v.X)
		}
		if v.Op == token.ARROW {
			return &ir.Value{Kind: ir.ValueField, Name: "<-", Of: []*ir.Value{b.value(v.X)}}
		}
	case *ssa.FieldAddr:
		return b.field(v.X, v.Field)
	case *ssa.Field:
		return b.field(v.X, v.Field)
	case *ssa.IndexAddr, *ssa.Index, *ssa.Lookup:
		return &ir.Value{Kind: ir.ValueField, Name: "[]", Of: []*ir.Value{b.value(firstOperand(v.(ssa.Instruction)))}}
	case *ssa.Next:
		if r, ok := v.Iter.(*ssa.Range); ok {
			return &ir.Value{Kind: ir.ValueField, Name: "[]", Of: []*ir.Value{b.value(r.X)}}
		}
	}
	return &ir.Value{}
}

// copyOf returns a shallow copy of the value of x, which keeps the class of x if it
// has one.
func (b *valueBuilder) copyOf(x ssa.Value) *ir.Value { return new(*b.value(x)) }

func (b *valueBuilder) closure(v *ssa.MakeClosure) *ir.Value {
	fn := v.Fn.(*ssa.Function)
	b.enqueue(fn)
	out := &ir.Value{Kind: ir.ValueClosure, Name: ssax.FuncSymbol(fn), Params: len(fn.Params)}
	for _, x := range v.Bindings {
		out.Of = append(out.Of, b.value(x))
	}
	return out
}

// field returns a field of x, or the value stored in it if x is a struct literal.
func (b *valueBuilder) field(x ssa.Value, index int) *ir.Value {
	name := ssax.FieldName(x.Type(), index)
	base := b.value(x)
	if base.Kind == ir.ValueStruct {
		for i, n := range base.Names {
			if n == name {
				out := *base.Of[i]
				return &out
			}
		}
	}
	return &ir.Value{Kind: ir.ValueField, Name: name, Owner: ssax.QualifiedName(x.Type()), Of: []*ir.Value{base}}
}

// load reads through a pointer.
func (b *valueBuilder) load(x ssa.Value) *ir.Value {
	if a, ok := x.(*ssa.Alloc); ok && !isStruct(a) {
		return b.choice(b.stores[a])
	}
	return b.copyOf(x)
}

// alloc returns the value of a struct literal or the cell of a variable.
func (b *valueBuilder) alloc(a *ssa.Alloc) *ir.Value {
	if !isStruct(a) {
		if len(b.fieldStores[a]) > 0 && len(b.stores[a]) == 0 {
			return b.structValue(a)
		}
		content := b.choice(b.stores[a])
		return &ir.Value{Kind: ir.ValueCell, Index: b.cellIndex(a), Of: []*ir.Value{content}}
	}
	if whole := b.stores[a]; len(whole) == 1 { // x := y copies a struct
		if c, ok := whole[0].(*ssa.Const); !ok || c.Value != nil {
			return b.copyOf(whole[0])
		}
	}
	return b.structValue(a)
}

func isStruct(a *ssa.Alloc) bool {
	_, ok := typeutil.Dereference(a.Type()).Underlying().(*types.Struct)
	return ok
}

// choice returns a value that may be any of vs.
func (b *valueBuilder) choice(vs []ssa.Value) *ir.Value {
	out := &ir.Value{Kind: ir.ValueChoice}
	seen := map[ssa.Value]bool{}
	for _, v := range vs {
		if seen[v] {
			continue
		}
		seen[v] = true
		switch x := b.value(v); x.Kind {
		case ir.ValueNil, ir.ValueUnknown:
			if x.Class != "" {
				out.Of = append(out.Of, x)
			}
		case ir.ValueChoice:
			out.Of = append(out.Of, x.Of...)
		default:
			out.Of = append(out.Of, x)
		}
	}
	out.Of = distinct(out.Of)
	switch len(out.Of) {
	case 0:
		return &ir.Value{}
	case 1:
		one := *out.Of[0]
		return &one
	}
	if b.limits.Exceeds(limit.ValueChoices, len(out.Of), b.symbol) {
		return &ir.Value{}
	}
	return out
}

func (b *valueBuilder) extract(v *ssa.Extract) *ir.Value {
	switch t := v.Tuple.(type) {
	case *ssa.Call:
		if out := b.contextCall(t); out != nil {
			if v.Index == 0 || IsContext(v.Type()) {
				return out
			}
			return &ir.Value{}
		}
		return &ir.Value{Kind: ir.ValueCall, Index: b.nodeID(t), Result: v.Index}
	case *ssa.TypeAssert, *ssa.Lookup, *ssa.UnOp, *ssa.Next:
		last := v.Tuple.Type().(*types.Tuple).Len() - 1
		if n, ok := t.(*ssa.Next); ok && v.Index == 2 {
			return b.copyOf(n)
		}
		if v.Index == last && v.Index > 0 {
			return &ir.Value{}
		}
		return b.copyOf(v.Tuple)
	}
	return &ir.Value{}
}

func (b *valueBuilder) callValue(v *ssa.Call) *ir.Value {
	if out := b.contextCall(v); out != nil {
		return out
	}
	if out := b.unitValue(&v.Call); out != nil {
		return out
	}
	if out := b.outboxContext(&v.Call); out != nil {
		return out
	}
	if ssax.BuiltinName(&v.Call) == "append" {
		return b.choice(v.Call.Args)
	}
	return &ir.Value{Kind: ir.ValueCall, Index: b.nodeID(v)}
}

// contextCall models package context: WithValue and Value carry a handle, and the
// other With functions return their argument.
func (b *valueBuilder) contextCall(v *ssa.Call) *ir.Value {
	c := v.Call
	if c.IsInvoke() {
		if c.Method.Name() == "Value" && IsContext(c.Value.Type()) {
			return &ir.Value{Kind: ir.ValueCtxValue, Of: []*ir.Value{b.value(c.Value)}}
		}
		return nil
	}
	fn := c.StaticCallee()
	if fn == nil || fn.Pkg == nil || fn.Pkg.Pkg.Path() != "context" || len(c.Args) == 0 || fn.Signature.Recv() != nil {
		return nil
	}
	if fn.Name() == "WithValue" && len(c.Args) == 3 {
		return &ir.Value{Kind: ir.ValueWithValue, Of: []*ir.Value{b.value(c.Args[0]), b.value(c.Args[2])}}
	}
	if strings.HasPrefix(fn.Name(), "With") {
		return b.copyOf(c.Args[0])
	}
	return nil
}

// IsContext reports whether t is context.Context.
func IsContext(t types.Type) bool {
	return typeutil.IsTypeWithName(t, "context.Context")
}

// structValue describes the struct a by the values stored in its fields.
func (b *valueBuilder) structValue(a *ssa.Alloc) *ir.Value {
	out := &ir.Value{Kind: ir.ValueStruct, Owner: ssax.QualifiedName(a.Type())}
	for _, f := range b.fieldStores[a] {
		out.Names = append(out.Names, f.name)
		out.Of = append(out.Of, b.value(f.value))
	}
	return out
}

// distinct removes the shallow copies of earlier elements from values.
func distinct(values []*ir.Value) []*ir.Value {
	out := values[:0]
	for _, v := range values {
		if !slices.ContainsFunc(out, func(x *ir.Value) bool {
			return x.Kind == v.Kind && x.Index == v.Index && x.Result == v.Result && x.Name == v.Name && x.Owner == v.Owner && x.Class == v.Class && x.Unit == v.Unit && slices.Equal(x.Of, v.Of)
		}) {
			out = append(out, v)
		}
	}
	return out
}
