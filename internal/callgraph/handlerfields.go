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

// scanHandlers notes what is stored in fields of such a type, and given for parameters.
func (p *Linker) scanHandlers(instr ssa.Instruction) {
	switch i := instr.(type) {
	case *ssa.Store:
		if f, ok := i.Addr.(*ssa.FieldAddr); ok && handlerMethod(i.Val.Type()) != nil {
			key := ssax.PlaceKey(f)
			p.holds[key] = append(p.holds[key], i.Val)
		}
	case ssa.CallInstruction:
		fn := i.Common().StaticCallee()
		if fn == nil {
			return
		}
		for at, a := range i.Common().Args {
			if handlerMethod(a.Type()) != nil {
				key := ir.ParamKey(ssax.SymbolOf(fn), at)
				p.holds[key] = append(p.holds[key], a)
			}
		}
	}
}

// handlerMethod is the only method of an interface, if it is called to handle something.
func handlerMethod(t types.Type) *types.Func {
	i, ok := t.Underlying().(*types.Interface)
	if !ok || i.NumMethods() != 1 || !heuristic.Handles(i.Method(0).Name()) {
		return nil
	}
	return i.Method(0)
}

// linkHeld finds the methods that a call through such a field runs. A field that something
// unknown may be stored in is left out.
func (p *Linker) linkHeld() {
	if !p.out.prog.Whole {
		return
	}
	for key, list := range p.holds {
		h := &heldTypes{p: p, seen: map[ssa.Value]bool{}}
		if !h.all(list) || len(h.symbols) == 0 {
			continue
		}
		slices.Sort(h.symbols)
		p.out.heldMethods[key] = slices.Compact(h.symbols)
	}
}

// heldTypes are the methods of the types that values of an interface may be.
type heldTypes struct {
	p       *Linker
	seen    map[ssa.Value]bool
	symbols []string
}

func (h *heldTypes) all(list []ssa.Value) bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(v ssa.Value) bool { return !h.add(v) })
}

// add reports whether all that a value may be is known.
func (h *heldTypes) add(v ssa.Value) bool {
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
			h.symbols = append(h.symbols, ssax.SymbolOf(fn))
		}
		return true
	case *ssa.ChangeInterface:
		return h.add(x.X)
	case *ssa.Phi:
		return h.all(x.Edges)
	case *ssa.Parameter:
		i := slices.Index(x.Parent().Params, x)
		return i >= 0 && h.all(h.p.holds[ir.ParamKey(ssax.SymbolOf(x.Parent()), i)])
	}
	return false
}

// held narrows the methods that a call may run to those of what its receiver holds.
func (p *Graph) held(n *ir.Node, all []string) []string {
	if len(n.Args) == 0 || !n.Recv || n.Args[0] == nil || n.Args[0].Kind != ir.ValueField {
		return all
	}
	known := p.heldMethods[n.Args[0].PlaceKey("")]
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
