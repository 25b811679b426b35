package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file says whether a context ends with a request. It follows the edges of makers.go, but enters
// a helper that returns a context, and passes only through the library calls that are known to derive one.

// A Lifetime says what ends a context, apart from a deadline or a cancel function of its own.
type Lifetime uint8

// The lifetimes.
const (
	// UnknownLifetime also stands for a context that differs between paths.
	UnknownLifetime Lifetime = iota
	// Endless is that of context.Background() and context.TODO().
	Endless
	// Detached is that of context.WithoutCancel(ctx).
	Detached
	// OfRequest ends when a client hangs up, or the server has answered it.
	OfRequest
)

// OutlivesRequest reports whether the end of a request is known not to end such a context.
func (l Lifetime) OutlivesRequest() bool { return l == Endless || l == Detached }

// LifetimeAt returns the lifetime of the context that the last call of path is given.
// isRPC reports whether the first function of path is given the context of a request.
func (e *Evaluator) LifetimeAt(path []ir.Call, isRPC bool) Lifetime {
	var top *frameCode
	for level, at := range path {
		fn := e.function(at.Func)
		if fn == nil {
			return UnknownLifetime
		}
		top = &frameCode{Call: at, level: level, instrs: fn.instrs, caller: top}
	}
	call, ok := top.call()
	if !ok {
		return UnknownLifetime
	}
	var roots []Lifetime
	parents := map[pathValue][]pathValue{}
	for o := range cfg.Reachable(func(o pathValue) []pathValue { return parents[o] }, call.contexts()...) {
		if len(parents) > limit.DefinitionSteps.Max() {
			return UnknownLifetime
		}
		parents[o] = e.parentsOf(o)
		if len(parents[o]) == 0 {
			roots = append(roots, o.lifetime(isRPC))
		}
	}
	mayOutlive := slices.ContainsFunc(roots, Lifetime.OutlivesRequest)
	if len(roots) == 0 || slices.Contains(roots, UnknownLifetime) || mayOutlive && slices.Contains(roots, OfRequest) {
		return UnknownLifetime
	}
	return slices.Min(roots)
}

// parentsOf returns the values that the context o is a copy of, or ends with. It returns none if they are not known.
func (e *Evaluator) parentsOf(o pathValue) []pathValue {
	switch in := o.instr(); {
	case in.Op == code.Field && o.arg(0).instr().Op == code.Call: // one of several results
		return e.parentsOfResult(o.arg(0), in.N)
	case in.Op == code.Call:
		return e.parentsOfResult(o, 0)
	case in.Op == code.Field: // it may have been assigned anywhere
		return nil
	case in.Op == code.Load && e.mayChangeElsewhere(o.arg(0)):
		return nil
	}
	return o.sources()
}

// parentsOfResult is like parentsOf for a result of a call.
func (e *Evaluator) parentsOfResult(call pathValue, result int) (list []pathValue) {
	n := call.Func.Node(call.instr().Node)
	if catalog.DerivedContexts.Has(call.instr().Name) {
		return call.contexts()
	}
	if n == nil {
		return nil
	}
	helper := e.function(e.prog.Funcs[n.Static])
	for f := call.frameCode; f != nil && helper != nil; f = f.caller {
		if f.Func == helper.Func { // a recursion
			return nil
		}
	}
	if helper == nil {
		return nil
	}
	caller := *call.frameCode
	caller.Node = n
	inner := &frameCode{Call: ir.Call{Func: helper.Func}, level: caller.level + 1, instrs: helper.instrs, caller: &caller}
	for _, in := range helper.instrs {
		if in.Op == code.Return && result < len(in.Args) {
			list = append(list, pathValue{inner, in.Args[result]})
		}
	}
	return list
}

// mayChangeElsewhere reports whether a closure or a callee may assign the variable at the address o:
//
//	func() { ctx = detach(ctx) }()
func (e *Evaluator) mayChangeElsewhere(o pathValue) bool {
	for o.instr().Op == code.Free {
		variable, _, ok := o.binding()
		if !ok {
			return true
		}
		o = variable
	}
	return o.instr().Op == code.Alloc && e.sharesVariable(o.instrs, o.at)
}

// sharesVariable reports whether a function other than the one that declares a variable may assign it.
// address is the index of its address in instrs.
func (e *Evaluator) sharesVariable(instrs []code.Instr, address int) bool {
	return slices.ContainsFunc(instrs, func(in code.Instr) bool {
		switch arg := slices.Index(in.Args, address); {
		case arg < 0, in.Op == code.Block, in.Op == code.Load:
			return false
		case in.Op == code.Store:
			return arg != 0 || instrs[address].Op != code.Alloc
		case in.Op == code.Closure:
			closure := e.function(e.prog.Funcs[instrs[in.Args[0]].Name])
			return closure == nil || e.sharesVariable(closure.instrs, len(closure.Params)+arg-1)
		}
		return true
	})
}

// lifetime returns that of a context whose parents are not known.
func (o pathValue) lifetime(isRPC bool) Lifetime {
	switch in := o.instr(); {
	case in.Op == code.Param && o.level == 0 && isRPC:
		return OfRequest
	case in.Op != code.Call:
	case in.Name == "context.Background", in.Name == "context.TODO":
		return Endless
	case in.Name == "context.WithoutCancel":
		return Detached
	case in.Name == "(*net/http.Request).Context" && o.arg(1).isServedRequest():
		return OfRequest
	}
	return UnknownLifetime
}

// isServedRequest reports whether o is the request that a server has passed to an endpoint, or a part of it:
//
//	r, c.Request, c.Request()
func (o pathValue) isServedRequest() bool {
	wholes := func(o pathValue) []pathValue {
		switch in := o.instr(); {
		case in.Op == code.FieldAddr:
			return []pathValue{o.arg(0)}
		case in.Op == code.Call && len(in.Args) == 2-in.N: // a getter, whose receiver is the last operand
			return []pathValue{o.arg(len(in.Args) - 1)}
		case in.Op == code.Call:
			return nil
		}
		return o.sources()
	}
	for v := range cfg.Reachable(wholes, o) {
		isRequest := v.instr().Op == code.Param && v.Func.Params[v.at].Request
		if len(wholes(v)) == 0 && !isRequest {
			return false
		}
	}
	return true
}
