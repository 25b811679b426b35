package callgraph

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// An interface that handlers implement is often called by two: the loop that takes messages
// from a broker, and a dispatcher in the process that runs what is given to it in the
// transaction of the caller. Which handlers a field may hold tells them apart.

// scanHandlers records the values that instr assigns to fields and parameters of a
// handler interface type.
func (p *Linker) scanHandlers(instr ssa.Instruction) {
	switch i := instr.(type) {
	case *ssa.Store:
		if f, ok := i.Addr.(*ssa.FieldAddr); ok && handlerMethod(i.Val.Type()) != nil {
			key := ssax.LocationKey(f)
			p.handlerValues[key] = append(p.handlerValues[key], i.Val)
		}
	case ssa.CallInstruction:
		fn := i.Common().StaticCallee()
		if fn == nil {
			return
		}
		for at, a := range i.Common().Args {
			if handlerMethod(a.Type()) != nil {
				key := ir.ParamKey(ssax.FuncSymbol(fn), at)
				p.handlerValues[key] = append(p.handlerValues[key], a)
			}
		}
	}
}

// handlerMethod returns the only method of interface t if it is named like a
// handler, or nil.
func handlerMethod(t types.Type) *types.Func {
	i, ok := t.Underlying().(*types.Interface)
	if !ok || i.NumMethods() != 1 || !heuristic.HandlerMethod.Matches(i.Method(0).Name()) {
		return nil
	}
	return i.Method(0)
}

// linkHandlerFields resolves the methods that a call through a handler field may
// run. It skips fields that may hold an unknown value.
func (p *Linker) linkHandlerFields() {
	if !p.out.prog.Whole {
		return
	}
	for key, list := range p.handlerValues {
		h := &handlerResolver{p: p, seen: map[ssa.Value]bool{}}
		if !h.all(list) || len(h.symbols) == 0 {
			continue
		}
		slices.Sort(h.symbols)
		p.out.heldMethods[key] = slices.Compact(h.symbols)
	}
}

// handlerResolver collects the handler methods of the concrete types that interface
// values may have.
type handlerResolver struct {
	p       *Linker
	seen    map[ssa.Value]bool
	symbols []string
}

func (h *handlerResolver) all(list []ssa.Value) bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(v ssa.Value) bool { return !h.add(v) })
}

// add collects the methods for v and reports whether all its concrete types are
// known.
func (h *handlerResolver) add(v ssa.Value) bool {
	if h.seen[v] {
		return true
	}
	h.seen[v] = true
	switch x := v.(type) {
	case *ssa.MakeInterface:
		m := handlerMethod(x.Type())
		if m == nil {
			return false
		}
		sel := h.p.lowerer.SSA.MethodSets.MethodSet(x.X.Type()).Lookup(m.Pkg(), m.Name())
		if sel == nil {
			return false
		}
		if fn := h.p.lowerer.SSA.MethodValue(sel); fn != nil {
			h.symbols = append(h.symbols, ssax.FuncSymbol(fn))
		}
		return true
	case *ssa.ChangeInterface:
		return h.add(x.X)
	case *ssa.Phi:
		return h.all(x.Edges)
	case *ssa.Parameter:
		i := slices.Index(x.Parent().Params, x)
		return i >= 0 && h.all(h.p.handlerValues[ir.ParamKey(ssax.FuncSymbol(x.Parent()), i)])
	}
	return false
}

// narrowByField restricts the callees of n to the types stored in its receiver
// field. It returns all if those are unknown.
func (p *Graph) narrowByField(n *ir.Node, all []string) []string {
	if len(n.Args) == 0 || !n.Recv || n.Args[0] == nil || n.Args[0].Kind != ir.ValueField {
		return all
	}
	known := p.heldMethods[n.Args[0].LocationKey("")]
	var out []string
	for _, s := range all {
		if slices.Contains(known, s) {
			out = append(out, s)
		}
	}
	if len(out) == 0 {
		return all
	}
	return out
}
