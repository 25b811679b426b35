package defs

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file lets a walk cross the calls of function values and interface methods.

// A callee is a function that a call runs.
type callee struct {
	fn *ssa.Function
	// closure is the expression that bound the captured variables of fn, if known.
	closure Value
}

// SoleFunc returns the only function that the function value v can be, or nil.
func (t *Tracer) SoleFunc(v Value) *ssa.Function {
	var sole *ssa.Function
	for _, c := range funcsOf(t.Trace(v)) {
		if sole != nil && sole != c.fn {
			return nil
		}
		sole = c.fn
	}
	return sole
}

// callees returns the functions that the call c in the context of v may run. The result is
// empty unless the walk may look into all of them.
func (w *walk) callees(v Value, c *ssa.CallCommon) []callee {
	switch {
	case c.StaticCallee() != nil:
		if fn := w.index.body(c); fn != nil {
			if _, ok := c.Value.(*ssa.MakeClosure); ok {
				return []callee{{fn, v.With(c.Value)}}
			}
			return []callee{{fn: fn}}
		}
		return nil
	case ssax.BuiltinName(c) != "", ssax.IsStdInterface(c.Value.Type()), w.index.isLibraryCall(c):
		return nil
	}
	inner := walk{Tracer: w.Tracer, steps: w.calleeSteps, calleeSteps: w.calleeSteps, findsTypes: c.IsInvoke()}
	inner.start(v.With(c.Value), nil)
	w.Unbound = w.Unbound || inner.Unbound
	var found []callee
	if c.IsInvoke() {
		found = w.index.methodsOf(inner.Result, c.Method)
	} else {
		found = funcsOf(inner.Result)
	}
	// Tracing ignores type assertions, so it may find functions that this call cannot run.
	return slices.DeleteFunc(found, func(f callee) bool {
		has, needs := f.fn.Signature, c.Signature()
		return has.Params().Len() != needs.Params().Len() || has.Results().Len() != needs.Results().Len()
	})
}

// calleesInAnyCall is like callees, but considers all callers if the called value is a
// parameter. It returns v in the context that it used.
func (w *walk) calleesInAnyCall(v Value, c *ssa.CallCommon) (Value, []callee) {
	wasUnbound := w.Unbound
	w.Unbound = false
	callees := w.callees(v, c)
	if shared := (Value{v.SSA, v.frame, true}); len(callees) == 0 && w.Unbound {
		if callees = w.callees(shared, c); len(callees) > 0 {
			v = shared
		}
	}
	w.Unbound = w.Unbound || wasUnbound
	return v, callees
}

// funcsOf returns the definitions of a function value, or nil if one of them has no body.
func funcsOf(r Result) []callee {
	return calleesOf(r, func(def Value) (c callee) {
		switch x := def.SSA.(type) {
		case *ssa.Function:
			c.fn = x
		case *ssa.MakeClosure:
			c = callee{x.Fn.(*ssa.Function), def}
		}
		return c
	})
}

// methodsOf returns the implementations of m by the definitions of an interface value, or
// nil if one of them has no body.
func (ix *Index) methodsOf(r Result, m *types.Func) []callee {
	r.Defs = slices.DeleteFunc(r.Defs, func(def Value) bool { return ix.isTestDouble(ssax.Unbox(def.SSA).Type()) })
	return calleesOf(r, func(def Value) (c callee) {
		if box, ok := def.SSA.(*ssa.MakeInterface); ok {
			prog := box.Parent().Prog
			if method := prog.MethodSets.MethodSet(box.X.Type()).Lookup(m.Pkg(), m.Name()); method != nil {
				c.fn = prog.MethodValue(method)
			}
		}
		return c
	})
}

func calleesOf(r Result, resolve func(Value) callee) (out []callee) {
	if r.Incomplete {
		return nil
	}
	for _, def := range r.Defs {
		switch c := resolve(def); {
		case ssax.IsNil(def.SSA), slices.Contains(out, c):
		case c.fn == nil || len(c.fn.Blocks) == 0:
			return nil
		default:
			out = append(out, c)
		}
	}
	return out
}

// A callbackCall is a call of a function value, and the context in which it is made.
type callbackCall struct {
	call ssa.CallInstruction
	at   Value
}

// callbackCalls returns the calls of the function literal fn, whose enclosing function is
// in the context of v. The result is empty if fn may be called from anywhere else.
func (w *walk) callbackCalls(v Value, fn *ssa.Function) []callbackCall {
	if fn.Parent() == nil {
		return nil
	}
	var calls []callbackCall
	seen := map[Value]bool{}
	var flows func(v Value, uses []ssa.Instruction) bool
	to := func(v Value) bool { return flows(v, *v.SSA.Referrers()) }
	flows = func(v Value, uses []ssa.Instruction) bool {
		if seen[v] {
			return true
		}
		seen[v] = true
		return w.spend(w.calleeSteps) && !slices.ContainsFunc(uses, func(use ssa.Instruction) bool {
			switch use := use.(type) {
			case *ssa.Phi, *ssa.ChangeType:
				return !to(v.With(use.(ssa.Value)))
			case *ssa.UnOp:
				return use.Op != token.MUL || !to(v.With(use))
			case *ssa.BinOp: // a comparison with nil
				return false
			case *ssa.Store:
				variable, ok := use.Addr.(*ssa.Alloc)
				return use.Addr != v.SSA && (!ok || !to(v.With(variable)))
			case *ssa.MakeClosure:
				return !to(v.With(ssax.CapturedAs(use, v.SSA)))
			case ssa.CallInstruction:
				if use.Common().Value == v.SSA {
					calls = append(calls, callbackCall{use, v})
					return slices.Contains(use.Common().Args, v.SSA)
				}
				callees, i := w.callees(v, use.Common()), slices.Index(ssax.OperandsOf(use.Common()), v.SSA)
				return len(callees) == 0 || v.entered(use) ||
					slices.ContainsFunc(callees, func(c callee) bool { return !to(w.inCallee(v, use, c, c.fn.Params[i])) })
			}
			return true
		})
	}
	if m := w.index.closures[fn]; m != nil && to(v.With(m)) || m == nil && flows(v.With(fn), w.index.literalUses[fn]) {
		return calls
	}
	return nil
}
