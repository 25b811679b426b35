package callgraph

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Scan collects what linking needs: conversions to interfaces, functions put
// into fields and variables, arguments of function type.
func (p *Linker) Scan(fn *ssa.Function) {
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			p.scanHandlers(instr)
			switch i := instr.(type) {
			case *ssa.MakeInterface:
				p.convert[i.X.Type()] = true
				p.scanAdapter(i.X)
			case *ssa.Store:
				p.scanStore(i)
			case *ssa.MapUpdate:
				p.scanUpdate(i)
			case *ssa.MakeClosure:
				p.scanClosure(i)
			case ssa.CallInstruction:
				p.scanCall(i.Common())
			}
		}
	}
}

// scanAdapter: a function with methods (HandlerFunc), which call it. Those of a library
// are not read, and make a handler of it.
func (p *Linker) scanAdapter(v ssa.Value) {
	if _, ok := v.Type().Underlying().(*types.Signature); !ok {
		return
	}
	set := p.lowerer.SSA.MethodSets.MethodSet(v.Type())
	for i := range set.Len() {
		fn := p.lowerer.SSA.MethodValue(set.At(i))
		if fn == nil {
			continue
		}
		key := ir.ParamKey(ssax.SymbolOf(fn), 0)
		if pkg := set.At(i).Obj().Pkg(); len(fn.Blocks) == 0 && pkg != nil {
			if key = AdaptedKey(pkg.Path(), fn.Name()); pkg.Path() == "net/http" {
				continue
			}
		}
		p.wide[key] = append(p.wide[key], v)
	}
}

func AdaptedKey(pkg, method string) string { return "adapted " + pkg + "." + method }

// holdsFunc tells functions, and slices and maps of them. A type may be a slice
// of itself.
func holdsFunc(t types.Type) bool {
	for range 4 {
		switch u := t.Underlying().(type) {
		case *types.Signature:
			return true
		case *types.Slice:
			t = u.Elem()
		case *types.Map:
			t = u.Elem()
		default:
			return false
		}
	}
	return false
}

func (p *Linker) scanStore(i *ssa.Store) {
	if !holdsFunc(i.Val.Type()) {
		return
	}
	if key := ssax.PlaceKey(i.Addr); key != "" {
		p.fields[key] = append(p.fields[key], i.Val)
	}
}

// scanUpdate: what is put into a map that a field or variable holds.
func (p *Linker) scanUpdate(i *ssa.MapUpdate) {
	load, ok := i.Map.(*ssa.UnOp)
	if !ok || !holdsFunc(i.Value.Type()) {
		return
	}
	if key := ssax.PlaceKey(load.X); key != "" {
		p.wide[key] = append(p.wide[key], i.Value)
	}
}

// scanClosure: functions that a function literal captures.
func (p *Linker) scanClosure(i *ssa.MakeClosure) {
	for at, v := range i.Bindings {
		if holdsFunc(ssax.PointedTo(v.Type())) {
			key := ir.FreeKey(ssax.SymbolOf(i.Fn.(*ssa.Function)), at)
			p.wide[key] = append(p.wide[key], v)
		}
	}
}

// scanCall: functions that a call is given. Of a call through an interface it
// turns out later whose parameters they are.
func (p *Linker) scanCall(c *ssa.CallCommon) {
	fn := c.StaticCallee()
	if fn == nil && !c.IsInvoke() {
		return
	}
	for i, a := range c.Args {
		if _, ok := a.Type().Underlying().(*types.Signature); !ok {
			if !c.IsInvoke() && holdsFunc(a.Type()) {
				key := ir.ParamKey(ssax.SymbolOf(fn), i)
				p.wide[key] = append(p.wide[key], a)
			}
			continue
		}
		if c.IsInvoke() {
			key := p.lowerer.Iface(c.Value.Type(), c.Method) + "." + c.Method.Name()
			p.given[key] = append(p.given[key], givenFunc{i + 1, a})
			continue
		}
		key := ir.ParamKey(ssax.SymbolOf(fn), i)
		p.args[key] = append(p.args[key], a)
	}
}
