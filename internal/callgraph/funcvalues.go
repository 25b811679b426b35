package callgraph

import (
	"go/token"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// linkIndirect resolves function values that flow through captures, maps, interface
// calls and wrappers. The result merges too many callers to pair their effects with
// those of the callees, but it is precise enough to find handlers.
func (p *Linker) linkIndirect() {
	for key, given := range p.ifaceArgs {
		for _, g := range given {
			for _, s := range p.out.impls[key] {
				k := ir.ParamKey(s, g.param)
				p.indirect[k] = append(p.indirect[k], g.value)
			}
		}
	}
	for _, table := range []map[string][]ssa.Value{p.fields, p.args} {
		for k, vs := range table {
			p.indirect[k] = append(p.indirect[k], vs...)
		}
	}
	for _, k := range slices.Sorted(maps.Keys(p.indirect)) {
		find := &funcFinder{p: p, out: map[string]bool{}, seen: map[ssa.Value]int{}}
		find.visitAll(p.indirect[k], limit.FuncValueSteps.Max())
		if len(find.out) > 0 && !p.out.prog.Limits.Exceeds(limit.IndirectCallees, len(find.out), "") {
			p.out.indirectFuncs[k] = slices.Sorted(maps.Keys(find.out))
		}
	}
}

// PossibleFuncs returns the functions that v may refer to. If direct resolution
// finds none, it follows captures, maps and call results. An empty result means
// unknown.
func (p *Graph) PossibleFuncs(v *ir.Value, owner string) []string {
	if out := p.DirectFuncs(v, owner); len(out) > 0 {
		return out
	}
	v, _ = v.Unwrap(ir.FuncDepth)
	if v != nil && v.Kind == ir.ValueCall {
		return p.returnedFuncs(v, owner)
	}
	return p.indirectFuncs[v.LocationKey(owner)]
}

// returnedFuncs returns the functions that the call result v may refer to.
func (p *Graph) returnedFuncs(v *ir.Value, owner string) []string {
	f := p.prog.Funcs[owner]
	if f == nil || v.Index >= len(f.Nodes) || f.Nodes[v.Index] == nil {
		return nil
	}
	var out []string
	for _, s := range p.Resolve(f.Nodes[v.Index]).Symbols {
		if g := p.prog.Funcs[s]; v.Result < len(g.Returns) {
			out = append(out, p.DirectFuncs(g.Returns[v.Result], s)...)
		}
	}
	return out
}

// funcFinder collects the functions that a value may refer to.
type funcFinder struct {
	p   *Linker
	out map[string]bool
	// seen holds the greatest remaining depth with which each value was visited.
	seen map[ssa.Value]int
}

// visit collects the functions for v, following parameters, captures and call
// results.
func (f *funcFinder) visit(v ssa.Value, depth int) {
	if depth <= 0 && f.seen[v] == 0 {
		f.p.out.prog.Limits.Record(limit.FuncValueSteps, "")
	}
	if depth <= f.seen[v] || len(f.out) > limit.IndirectCallees.Max() {
		return
	}
	f.seen[v] = depth
	switch x := v.(type) {
	case *ssa.Function:
		f.p.lowerer.Enqueue(x)
		if len(x.Blocks) > 0 {
			f.out[ssax.FuncSymbol(x)] = true
		}
	case *ssa.MakeClosure:
		f.visit(x.Fn, depth)
	case *ssa.ChangeType:
		f.visit(x.X, depth)
	case *ssa.MakeInterface:
		f.visit(x.X, depth)
	case *ssa.Phi:
		f.visitAll(x.Edges, depth-1)
	case *ssa.Slice:
		f.visit(x.X, depth-1)
	case *ssa.Alloc:
		f.visitStores(x, depth)
	case *ssa.MakeMap:
		f.visitMap(x, depth)
	case *ssa.UnOp:
		if x.Op == token.MUL {
			f.visitLoad(x.X, depth)
		}
	case *ssa.Call:
		f.visitCall(x, depth)
	case *ssa.Extract:
		f.visit(x.Tuple, depth)
	case *ssa.Next:
		if r, ok := x.Iter.(*ssa.Range); ok {
			f.visit(r.X, depth-1)
		}
	case *ssa.Lookup:
		f.visit(x.X, depth-1)
	case *ssa.Parameter:
		if i := slices.Index(x.Parent().Params, x); i >= 0 {
			f.visitAll(f.p.indirect[ir.ParamKey(ssax.FuncSymbol(x.Parent()), i)], depth-1)
		}
	case *ssa.FreeVar:
		if i := slices.Index(x.Parent().FreeVars, x); i >= 0 {
			f.visitAll(f.p.indirect[ir.FreeKey(ssax.FuncSymbol(x.Parent()), i)], depth-1)
		}
	}
}

func (f *funcFinder) visitAll(vs []ssa.Value, depth int) {
	for _, v := range vs {
		f.visit(v, depth)
	}
}

// visitStores visits the values stored in a or its elements.
func (f *funcFinder) visitStores(a *ssa.Alloc, depth int) {
	f.visitAll(ssax.StoredValues(a), depth-1)
	for _, r := range *a.Referrers() {
		if x, ok := r.(*ssa.IndexAddr); ok {
			f.visitAll(ssax.StoredValues(x), depth-1)
		}
	}
}

func (f *funcFinder) visitMap(m *ssa.MakeMap, depth int) {
	for _, r := range *m.Referrers() {
		if u, ok := r.(*ssa.MapUpdate); ok && u.Map == m {
			f.visit(u.Value, depth-1)
		}
	}
}

func (f *funcFinder) visitLoad(x ssa.Value, depth int) {
	switch a := x.(type) {
	case *ssa.Alloc, *ssa.FreeVar:
		f.visit(a, depth-1)
	case *ssa.IndexAddr:
		f.visit(a.X, depth-1)
	case *ssa.FieldAddr, *ssa.Global:
		f.visitAll(f.p.indirect[ssax.LocationKey(a)], depth-1)
	}
}

// visitCall visits the operands of append or the results of a static callee.
func (f *funcFinder) visitCall(c *ssa.Call, depth int) {
	if ssax.BuiltinName(&c.Call) == "append" {
		f.visitAll(c.Call.Args, depth-1)
		return
	}
	fn := c.Call.StaticCallee()
	if fn == nil || fn.Signature.Results().Len() != 1 {
		return
	}
	for _, block := range fn.Blocks {
		if r, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return); ok && len(r.Results) == 1 {
			f.visit(r.Results[0], depth-1)
		}
	}
}
