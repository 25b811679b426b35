package callgraph

import (
	"go/types"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Scan collects the inputs of call resolution from fn: conversions to interfaces,
// and function values that are stored, captured or passed.
func (p *Linker) Scan(fn *ssa.Function) {
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			p.scanHandlers(instr)
			switch i := instr.(type) {
			case *ssa.MakeInterface:
				p.convertedTypes[i.X.Type()] = true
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

// scanAdapter records a function converted to an adapter type such as HandlerFunc
// as the receiver of that type's methods. A library's adapter has no body, so it is
// recorded by package and method name.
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
		key := ir.ParamKey(ssax.FuncSymbol(fn), 0)
		if pkg := set.At(i).Obj().Pkg(); len(fn.Blocks) == 0 && pkg != nil {
			if key = AdapterKey(pkg.Path(), fn.Name()); pkg.Path() == "net/http" {
				continue
			}
		}
		p.indirect[key] = append(p.indirect[key], v)
	}
}

// AdapterKey returns the location key of the functions converted to a library's
// adapter type.
func AdapterKey(pkg, method string) string { return "adapted " + pkg + "." + method }

// holdsFunc reports whether t is a function type or a slice or map of functions.
// The search is bounded because types can be recursive.
func holdsFunc(t types.Type) bool {
	for range limit.FuncContainerDepth.Max() {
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
	if key := ssax.LocationKey(i.Addr); key != "" {
		p.fields[key] = append(p.fields[key], i.Val)
	}
}

// scanUpdate records a function stored in a map that a field or global holds.
func (p *Linker) scanUpdate(i *ssa.MapUpdate) {
	load, ok := i.Map.(*ssa.UnOp)
	if !ok || !holdsFunc(i.Value.Type()) {
		return
	}
	if key := ssax.LocationKey(load.X); key != "" {
		p.indirect[key] = append(p.indirect[key], i.Value)
	}
}

// scanClosure records the functions that a closure captures.
func (p *Linker) scanClosure(i *ssa.MakeClosure) {
	for at, v := range i.Bindings {
		if holdsFunc(typeutil.Dereference(v.Type())) {
			key := ir.FreeKey(ssax.FuncSymbol(i.Fn.(*ssa.Function)), at)
			p.indirect[key] = append(p.indirect[key], v)
		}
	}
}

// scanCall records the function arguments of c. Those of an interface call are
// bound to parameters once the call is resolved.
func (p *Linker) scanCall(c *ssa.CallCommon) {
	fn := c.StaticCallee()
	if fn == nil && !c.IsInvoke() {
		return
	}
	for i, a := range c.Args {
		if _, ok := a.Type().Underlying().(*types.Signature); !ok {
			if !c.IsInvoke() && holdsFunc(a.Type()) {
				key := ir.ParamKey(ssax.FuncSymbol(fn), i)
				p.indirect[key] = append(p.indirect[key], a)
			}
			continue
		}
		if c.IsInvoke() {
			key := p.lowerer.RecordInterfaceCall(c.Value.Type(), c.Method) + "." + c.Method.Name()
			p.ifaceArgs[key] = append(p.ifaceArgs[key], funcArgument{i + 1, a})
			continue
		}
		key := ir.ParamKey(ssax.FuncSymbol(fn), i)
		p.args[key] = append(p.args[key], a)
	}
}
