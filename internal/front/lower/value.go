package lower

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A valueBuilder translates the definitions of handles, functions and channels, which
// package defs finds, to symbolic values.
//
// It follows the copies of a value back to its definitions, and translates each of them. A
// parameter, or the result of a call, stays a reference that the later stages resolve:
//
//	var q Querier = s.db // the field db of parameter 0
//	if atomic {
//		q, _ = s.db.Begin() // result 0 of this call
//	}
//	save(q) // a choice of the two
//
// Memory is treated flow-insensitively: a variable whose address is taken is a choice among
// all values stored in it. A choice omits the alternatives that are nil or unknown and have
// no class, so it does not prove that there are no others.
//
// The result is unknown for a definition that translate does not list, for the part of a
// cycle that is in progress, and for a value that exceeds [limit.ValueSize].
type valueBuilder struct {
	*funcIndex
	// enqueue is called for each function that is used as a value.
	enqueue func(*ssa.Function)
	// memo holds the translated definitions, and nil for those in progress. The ones in
	// partial lack a part of a cycle, and are dropped after the outermost definition.
	memo    map[ssa.Value]*ir.Value
	partial []ssa.Value
	depth   int
}

func newValueBuilder(ix *funcIndex, enqueue func(*ssa.Function)) *valueBuilder {
	return &valueBuilder{funcIndex: ix, enqueue: enqueue, memo: map[ssa.Value]*ir.Value{}}
}

// of returns the symbolic value of v.
func (b *valueBuilder) of(v ssa.Value) *ir.Value {
	if v == nil {
		return &ir.Value{}
	}
	if len(b.sources(v)) == 0 {
		return b.definition(v)
	}
	return b.choice([]ssa.Value{v})
}

// sources extends [defs.CopiedFrom] by the calls that derive a handle or context from another.
func (b *valueBuilder) sources(v ssa.Value) []ssa.Value {
	if !b.types.MayHoldHandle(v.Type()) {
		return nil
	}
	if parent := cmp.Or(entParent(v), parentContext(v)); parent != nil {
		return []ssa.Value{parent}
	}
	if b.isRebound(v) {
		return nil
	}
	return defs.CopiedFrom(v)
}

// definition returns the symbolic value of v, which is not a copy.
func (b *valueBuilder) definition(v ssa.Value) *ir.Value {
	if !b.types.MayHoldHandle(v.Type()) {
		return b.plain(v)
	}
	if out, ok := b.memo[v]; out != nil {
		return out
	} else if ok {
		b.partial = append(b.partial, v)
		return &ir.Value{}
	}
	b.memo[v] = nil
	b.depth++
	out := b.typed(b.bounded(b.translate(v)), v)
	if b.depth--; b.depth == 0 {
		for _, x := range b.partial {
			delete(b.memo, x)
		}
		b.partial = nil
	} else if b.partial != nil {
		b.partial = append(b.partial, v)
	}
	b.memo[v] = out
	return out
}

// bounded returns v, or an unknown value if v is too large. Since parts are shared, the
// size can be exponential in that of the function.
func (b *valueBuilder) bounded(v *ir.Value) *ir.Value {
	size := 0
	if v.Contains(func(*ir.Value) bool {
		size++
		return b.limits.Exceeds(limit.ValueSize, size, b.symbol)
	}) {
		return &ir.Value{}
	}
	return v
}

// typed returns v with a missing class or type name taken from the nearest copy in chain
// that has one.
func (b *valueBuilder) typed(v *ir.Value, chain ...ssa.Value) *ir.Value {
	class, name := v.Class, v.Type
	for _, x := range slices.Backward(chain) {
		if b.types.MayHoldHandle(x.Type()) {
			class, name = cmp.Or(class, b.types.Of(x.Type())), cmp.Or(name, ssax.TypeName(x.Type()))
		}
	}
	if class != v.Class || name != v.Type {
		v = new(*v)
		v.Class, v.Type = class, name
	}
	return v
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
	case *ssa.Parameter:
		if ssax.IsBool(v.Type()) { // a flag, which a caller may fix
			return &ir.Value{Kind: ir.ValueParam, Index: b.paramIndex(v), Type: key.typ}
		}
	case *ssa.Alloc:
		if !defs.IsStruct(v) { // a captured outcome or statement
			return &ir.Value{Kind: ir.ValueCell, Index: b.cellIndex(v), Of: []*ir.Value{cmp.Or(b.stringParam(v), &ir.Value{})}, Type: key.typ}
		}
	}
	if ssax.IsString(v.Type()) {
		if p := b.stringParam(v); p != nil {
			return p
		}
	}
	return memo.Get(&b.plainValues, key, func(k plainValue) *ir.Value { return &ir.Value{Kind: k.kind, Name: k.name, Type: k.typ} })
}

type plainValue struct {
	kind      ir.ValueKind
	name, typ string
}

func (b *valueBuilder) translate(v ssa.Value) *ir.Value {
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
		return &ir.Value{Kind: ir.ValueFunc, Name: b.symbolOf(v), Params: len(v.Params)}
	case *ssa.MakeClosure:
		return b.closure(v)
	case *ssa.Call:
		return b.callValue(v)
	case *ssa.Extract:
		if call, ok := v.Tuple.(*ssa.Call); ok && contextFunc(call) == "" {
			return &ir.Value{Kind: ir.ValueCall, Index: b.nodeID(call), Result: v.Index}
		} else if next, ok := v.Tuple.(*ssa.Next); ok && v.Index == 2 {
			return b.element("[]", next.Iter.(*ssa.Range).X)
		}
	case *ssa.Alloc:
		if stored := defs.Assigned(v); !defs.IsStruct(v) && (len(stored) > 0 || len(b.fieldStores[v]) == 0) {
			return &ir.Value{Kind: ir.ValueCell, Index: b.cellIndex(v), Of: []*ir.Value{b.choice(stored)}}
		}
		return b.structValue(v)
	case *ssa.MakeMap:
		return b.choice(mapValues(v, nil))
	case *ssa.UnOp:
		if v.Op == token.ARROW {
			return b.element("<-", v.X)
		}
	case *ssa.FieldAddr, *ssa.Field:
		return b.field(ssax.SelectedField(v))
	case *ssa.Lookup:
		if m, ok := v.X.(*ssa.MakeMap); ok {
			return &ir.Value{Kind: ir.ValueField, Name: "[]", Of: []*ir.Value{b.choice(mapValues(m, v.Index))}}
		}
		return b.element("[]", v.X)
	case *ssa.IndexAddr, *ssa.Index:
		return b.element("[]", ssax.FirstOperand(v))
	}
	return &ir.Value{}
}

// mapValues returns the values that the function of m may store under key, which may be nil.
func mapValues(m *ssa.MakeMap, key ssa.Value) (values []ssa.Value) {
	wanted, _ := key.(*ssa.Const)
	for _, use := range *m.Referrers() {
		if u, ok := use.(*ssa.MapUpdate); ok && u.Map == m {
			if k, ok := u.Key.(*ssa.Const); !ok || wanted == nil || ssax.ConstValue(k).Name == ssax.ConstValue(wanted).Name {
				values = append(values, u.Value)
			}
		}
	}
	return values
}

func (b *valueBuilder) element(selector string, container ssa.Value) *ir.Value {
	return &ir.Value{Kind: ir.ValueField, Name: selector, Of: []*ir.Value{b.of(container)}}
}

func (b *valueBuilder) closure(v *ssa.MakeClosure) *ir.Value {
	fn := v.Fn.(*ssa.Function)
	b.enqueue(fn)
	out := &ir.Value{Kind: ir.ValueClosure, Name: b.symbolOf(fn), Params: len(fn.Params)}
	for _, x := range v.Bindings {
		out.Of = append(out.Of, b.of(x))
	}
	return out
}

// field returns a field of x, or the value stored in it if x is a struct literal.
func (b *valueBuilder) field(name string, x ssa.Value) *ir.Value {
	base := b.of(x)
	if i := slices.Index(base.Names, name); i >= 0 && !mayReplaceHandle(x, base, i) {
		return base.Of[i]
	}
	return &ir.Value{Kind: ir.ValueField, Name: name, Owner: ssax.InstanceName(x.Type()), Of: []*ir.Value{base}}
}

// choice returns a value that may be any of vs.
func (b *valueBuilder) choice(vs []ssa.Value) *ir.Value {
	chains := defs.CopyChains(b.sources, vs...)
	if len(chains) == 0 {
		return &ir.Value{}
	}
	common := chains[0] // the copies that all definitions pass through
	for _, chain := range chains {
		for len(common) > len(chain) || !slices.Equal(common, chain[:len(common)]) {
			common = common[:len(common)-1]
		}
	}
	var alternatives []*ir.Value
	for _, chain := range chains {
		switch x := b.typed(b.definition(chain[len(chain)-1]), chain[len(common):]...); {
		case len(chains) == 1:
			return b.typed(x, common...)
		case x.Kind == ir.ValueChoice:
			alternatives = append(alternatives, x.Of...)
		case x.Class != "", // its class is of use even if its origin is unknown
			x.Kind != ir.ValueNil && x.Kind != ir.ValueUnknown: // it says where the value comes from
			alternatives = append(alternatives, x)
		}
	}
	out := b.bounded(&ir.Value{Kind: ir.ValueChoice, Of: alternatives})
	switch out.Of = distinct(out.Of); len(out.Of) {
	case 0:
		out = &ir.Value{}
	case 1:
		out = out.Of[0]
	}
	return b.typed(out, common...)
}

func (b *valueBuilder) callValue(v *ssa.Call) *ir.Value {
	c := &v.Call
	switch {
	case c.IsInvoke() && c.Method.Name() == "Value" && ssax.IsContext(c.Value.Type()):
		return &ir.Value{Kind: ir.ValueCtxValue, Name: b.contextKey(c.Args[0]), Class: b.types.lookupClass(v), Of: []*ir.Value{b.of(c.Value)}}
	case contextFunc(v) == "WithValue":
		return &ir.Value{Kind: ir.ValueWithValue, Name: b.contextKey(c.Args[1]), Of: []*ir.Value{b.of(c.Args[0]), b.of(c.Args[2])}}
	}
	return cmp.Or(b.unitValue(c), b.outboxContext(c), &ir.Value{Kind: ir.ValueCall, Index: b.nodeID(v)})
}

// contextKey returns a text that equal keys of a context share, or "" if the key is not known.
func (b *valueBuilder) contextKey(key ssa.Value) string {
	key = ssax.Unbox(key)
	t := types.Unalias(key.Type())
	if named, ok := t.(*types.Named); ok && named.TypeArgs().Len() > 0 {
		return "" // an instance has another name than its origin
	}
	switch u := t.Underlying().(type) {
	case *types.Struct:
		if u.NumFields() == 0 {
			return t.String()
		}
	case *types.Basic:
		if traced := b.tracer.Trace(defs.Local(key)); len(traced.Defs) == 1 && !traced.Incomplete {
			if k, ok := traced.Defs[0].SSA.(*ssa.Const); ok && k.Value != nil {
				return t.String() + "(" + k.Value.ExactString() + ")"
			}
		}
	}
	return ""
}

// contextFunc returns the name of the function of package context that v calls, or "".
func contextFunc(v *ssa.Call) string {
	if s := calleeSymbol(&v.Call); s.Package == "context" && s.Type == "" {
		return s.Name
	}
	return ""
}

// parentContext returns the context from which v is derived without adding a value, or nil.
func parentContext(v ssa.Value) ssa.Value {
	call, index := ssax.CallOf(v)
	if call != nil && index == 0 && strings.HasPrefix(contextFunc(call), "With") && contextFunc(call) != "WithValue" {
		return call.Call.Args[0]
	}
	return nil
}

// structValue describes the struct a by the values stored in its fields.
func (b *valueBuilder) structValue(a *ssa.Alloc) *ir.Value {
	out := &ir.Value{Kind: ir.ValueStruct, Owner: ssax.InstanceName(a.Type())}
	for _, f := range b.fieldStores[a] {
		out.Names = append(out.Names, f.name)
		out.Of = append(out.Of, b.of(f.value))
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
