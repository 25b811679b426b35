package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// An orderingReader finds the ordering key of one publish. If the message or its key is
// a parameter, it repeats the query for each caller.
type orderingReader struct {
	*funcIndex
	entry  *catalog.Entry
	call   *ssa.CallCommon
	block  *ssa.BasicBlock
	budget int
	// unbound reports whether the last query depended on a caller.
	unbound bool
}

func (ix *funcIndex) orderingKeys(e *catalog.Entry, c *ssa.CallCommon, block *ssa.BasicBlock) []ir.OrderingKey {
	r := &orderingReader{funcIndex: ix, entry: e, call: c, block: block, budget: limit.KeyCallers.Max()}
	return r.keys(ix.fn, nil)
}

// orderingKey computes [ir.ClientCall.KeyValue].
func (lb *lineageBuilder) orderingKey(e *catalog.Entry, c *ssa.CallCommon) *ir.Lineage {
	if arg := argAt(c, e.Client.KeyArg); arg != nil {
		return lb.lineage(arg)
	}
	payload := argAt(c, e.Payload)
	if payload == nil || e.Client.Batch != "" {
		return nil
	}
	messages := []defs.Member{{Value: defs.Local(payload)}}
	if ssax.IsSlice(payload.Type()) { // the lineage of a list does not keep the fields of its messages apart
		messages = lb.tracer.Contents(defs.Local(payload)).Members
	}
	key := new(ir.Lineage)
	for _, m := range messages {
		switch {
		case !m.Value.In(lb.fn):
			return nil
		case slices.Contains(e.Client.Key, m.Field): // batch[i].Key = key
			key.Add(lb.lineage(m.Value.SSA))
		case m.Field == "":
			for _, field := range e.Client.Key {
				key.Add(lb.lineage(m.Value.SSA).Field(field))
			}
		}
	}
	return key
}

// keys returns the keys of the publish when it is reached from fn through via.
func (r *orderingReader) keys(fn *ssa.Function, via []ir.CallSite) []ir.OrderingKey {
	r.unbound = false
	key := r.key()
	key.Via, key.Topics = via, r.topics(r.entry, r.call)
	fn = ssax.Outermost(fn)
	if !r.unbound || r.tracer.Bindings[fn] != nil {
		return []ir.OrderingKey{key}
	}
	defer delete(r.tracer.Bindings, fn)
	var out []ir.OrderingKey
	for _, call := range r.defs.Callers(fn) {
		if !r.spend(limit.KeyCallers, &r.budget) {
			key.Kind = ir.OrderingUnknown
			return append(out, key)
		}
		if call.Pos().IsValid() {
			r.tracer.Bindings[fn] = call
			site := ir.CallSite{Func: ssax.FuncSymbol(call.Parent()), Line: r.syntax.position(call.Pos()).Line}
			out = append(out, r.keys(call.Parent(), append(slices.Clip(via), site))...)
		}
	}
	// The callers matter only if they change the answer.
	if slices.ContainsFunc(out, func(k ir.OrderingKey) bool { return k.Kind != key.Kind || k.Text.String() != key.Text.String() }) {
		return out
	}
	return []ir.OrderingKey{key}
}

func (r *orderingReader) key() ir.OrderingKey {
	spec := r.entry.Client
	if spec.GeneratesKey {
		return ir.OrderingKey{Kind: ir.OrderingPerMessage}
	}
	if arg := argAt(r.call, spec.KeyArg); arg != nil {
		return r.classify(defs.Local(arg), false)
	}
	if payload := argAt(r.call, r.entry.Payload); payload != nil {
		return r.keyOf(defs.Local(payload))
	}
	return ir.OrderingKey{Kind: ir.OrderingUnknown}
}

// keyOf returns the strongest key that is assigned to a message, or the weakest one
// among the messages of a batch.
func (r *orderingReader) keyOf(message defs.Value, enclosing ...defs.Value) ir.OrderingKey {
	spec, contents := r.entry.Client, r.tracer.Contents(message)
	r.unbound = r.unbound || contents.Unbound
	var assigned, batch []ir.OrderingKey
	anyPartition := spec.Partition == ""
	for _, m := range contents.Members {
		switch {
		case slices.Contains(spec.Key, m.Field):
			assigned = append(assigned, r.classify(m.Value, ssax.IsString(m.Value.SSA.Type()) || r.mayBypass(m.Block, r.block)))
		case (m.Field == "" || m.Field == spec.Batch) && !slices.Contains(enclosing, m.Value):
			batch = append(batch, r.keyOf(m.Value, append(enclosing, message)...))
		case r.isAnyPartition(m, spec.Partition):
			anyPartition = true
		}
	}
	byKind := func(a, b ir.OrderingKey) int { return int(a.Kind) - int(b.Kind) }
	opaque := contents.Incomplete || slices.ContainsFunc(contents.Defs, func(def defs.Value) bool {
		_, slice := def.SSA.(*ssa.MakeSlice)
		return !slice && allocOf(def.SSA) == nil && !ssax.IsNil(def.SSA)
	})
	key := ir.OrderingKey{Kind: ir.OrderingMissing}
	if len(assigned) > 0 {
		key = slices.MaxFunc(assigned, byKind)
	} else if len(batch) > 0 {
		key = slices.MinFunc(batch, byKind)
	}
	if key.Kind < ir.OrderingUnknown && (opaque || !anyPartition || len(contents.Members) == 0) {
		key.Kind = ir.OrderingUnknown
	}
	return key
}

// isAnyPartition reports whether m sets the field at a dotted path to the constant that
// leaves the choice to the client.
func (r *orderingReader) isAnyPartition(m defs.Member, path string) bool {
	if rest, nested := strings.CutPrefix(path, m.Field+"."); nested {
		return slices.ContainsFunc(r.tracer.Contents(m.Value).Members, func(m defs.Member) bool { return r.isAnyPartition(m, rest) })
	}
	library := r.fn.Prog.ImportedPackage(r.entry.Symbol.Package)
	if m.Field != path || library == nil {
		return false
	}
	partition, _ := r.constant(m.Value)
	c, ok := library.Pkg.Scope().Lookup(r.entry.Client.AnyPartition).(*types.Const)
	return ok && partition == c.Val().String()
}

// classify describes the key v. Kafka clients hash an empty key like any other, so it
// counts as missing only if omitsEmpty is set.
func (r *orderingReader) classify(v defs.Value, omitsEmpty bool) ir.OrderingKey {
	traced := r.trace(v)
	key := ir.OrderingKey{Kind: ir.OrderingVariable, Text: ir.UnknownText()}
	if texts := r.texts(v); len(texts) == 1 {
		key.Text = texts[0]
	}
	isNil := !traced.Incomplete && !slices.ContainsFunc(traced.Defs, func(def defs.Value) bool { return !ssax.IsNil(def.SSA) })
	switch text, constant := key.Text.Const(); {
	case len(traced.Defs) == 0 && !traced.Incomplete && !(traced.Zero && omitsEmpty):
		key.Kind = ir.OrderingUnknown
	case isNil, constant && text == "" && omitsEmpty:
		return ir.OrderingKey{Kind: ir.OrderingMissing}
	case constant && text == "":
		key.Kind = ir.OrderingUnknown
	case constant:
		key.Kind = ir.OrderingConstant
	case r.isThrowaway(v.SSA):
		key.Kind = ir.OrderingPerMessage
	case isGenerated(v, r.trace, map[defs.Value]bool{}):
		key.Kind = ir.OrderingGenerated
	}
	return key
}

// trace returns the definitions of v, and notes whether they depend on a caller.
func (r *orderingReader) trace(v defs.Value) defs.Result {
	traced := r.tracer.Trace(v)
	r.unbound = r.unbound || traced.Unbound
	return traced
}

// isGenerated reports whether v contains a random value or time from the current call chain.
func isGenerated(v defs.Value, trace func(defs.Value) defs.Result, memo map[defs.Value]bool) bool {
	if generated, ok := memo[v]; ok {
		return generated
	}
	memo[v] = false
	traced := trace(v)
	memo[v] = len(traced.Defs) > 0 && !slices.ContainsFunc(traced.Defs, func(def defs.Value) bool {
		generated := func(x ssa.Value) bool { return isGenerated(def.With(x), trace, memo) }
		return def.Shared || !isGenerator(def.SSA) && !slices.ContainsFunc(keyParts(def.SSA), generated)
	})
	return memo[v]
}

// isThrowaway reports whether v contains a random value or time that has no other use, and
// so cannot identify an entity.
func (r *orderingReader) isThrowaway(v ssa.Value) bool {
	isUsedOnce := func(v ssa.Value) bool { return v.Referrers() != nil && len(*v.Referrers()) <= 1 }
	return cfg.Reaches(func(v ssa.Value) bool { return isUsedOnce(v) && isGenerator(v) }, func(v ssa.Value) []ssa.Value {
		if !isUsedOnce(v) {
			return nil
		}
		if param, ok := v.(*ssa.Parameter); ok && r.tracer.Bindings[v.Parent()] != nil {
			return []ssa.Value{defs.ArgumentOf(r.tracer.Bindings[v.Parent()], param)}
		}
		return keyParts(v)
	}, v)
}

// libraryCallee returns the function without a body that v calls, or nil.
func libraryCallee(v ssa.Value) *types.Func {
	if call, ok := v.(*ssa.Call); ok && isLibraryCall(&call.Call) {
		return ssax.CalledFunc(&call.Call)
	}
	return nil
}

func isGenerator(v ssa.Value) bool { return ssax.IsNondeterministic(libraryCallee(v)) }

// keyParts returns the values that v converts, concatenates or formats.
func keyParts(v ssa.Value) []ssa.Value {
	switch x := v.(type) {
	case *ssa.Convert, *ssa.ChangeType, *ssa.MakeInterface, *ssa.Extract:
		return []ssa.Value{ssax.FirstOperand(x)}
	case *ssa.BinOp:
		return []ssa.Value{x.X, x.Y}
	case *ssa.Slice:
		if args, ok := ssax.VariadicArgs(x); ok && len(args) > 0 && !slices.Contains(args, nil) {
			return args
		}
		return []ssa.Value{x.X}
	case *ssa.Call:
		// A call that takes a context looks something up.
		if libraryCallee(x) != nil && !slices.ContainsFunc(x.Call.Args, func(a ssa.Value) bool { return ssax.IsContext(a.Type()) }) {
			return x.Call.Args
		}
	}
	return nil
}
