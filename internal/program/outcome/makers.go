package outcome

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file finds where a context, and the function that cancels it, come from. It evaluates nothing.

// A Maker is a call that has returned a context or a function. Level is the index of its function on a call path.
type Maker struct {
	ir.Call
	Level int
}

// HasDeadline reports whether m gives its context a time limit.
func (m Maker) HasDeadline() bool {
	return strings.HasPrefix(m.Node.Static, "context.WithTimeout") || strings.HasPrefix(m.Node.Static, "context.WithDeadline")
}

// IsStandard reports whether it is known when the context of m ends.
func (m Maker) IsStandard() bool {
	name := m.Node.Static
	return strings.HasPrefix(name, "context.") || name == "os/signal.NotifyContext" || m.IsGroup()
}

// IsGroup reports whether m makes an errgroup, whose context ends when its Wait returns.
func (m Maker) IsGroup() bool { return m.Node.Static == "golang.org/x/sync/errgroup.WithContext" }

// ContextMakers returns the calls on or beside path that return a context which its last call is given,
// or one that such a context is derived from and ends with.
func ContextMakers(path []ir.Call) []Maker {
	return makers(path, func(o pathValue) []pathValue { return o.contexts() })
}

// CalleeMakers is like [ContextMakers] for the function value that the last call of path calls, such as a cancel function.
func CalleeMakers(path []ir.Call) []Maker {
	return makers(path, func(o pathValue) []pathValue { return []pathValue{o.arg(0)} })
}

// IsContextTraced reports whether each context that the last call of path is given comes from [ContextMakers]
// alone, and not from a field, a variable of a package, or a parameter that a library supplies.
func IsContextTraced(path []ir.Call) bool {
	return !slices.ContainsFunc(trace(path, pathValue.contexts), func(o pathValue) bool {
		return o.instr().Op != code.Call && len(o.sources()) == 0
	})
}

// makers returns the calls among the values that trace finds.
func makers(path []ir.Call, operandsOf func(call pathValue) []pathValue) (list []Maker) {
	for _, o := range trace(path, operandsOf) {
		if in := o.instr(); in.Op == code.Call && o.Func.Node(in.Node) != nil {
			list = append(list, Maker{ir.Call{Func: o.Func, Node: o.Func.Node(in.Node)}, o.level})
		}
	}
	return list
}

// trace follows some operands of the last call of path back through variables, parameters and closures.
// Unlike package valueflow, it tells a derived context from its parent. It does not follow fields.
func trace(path []ir.Call, operandsOf func(call pathValue) []pathValue) []pathValue {
	frames := make([]frameCode, len(path))
	for level, at := range path {
		if frames[level] = (frameCode{Call: at, level: level}); at.Func.Code.Packed != "" {
			frames[level].instrs = at.Func.Code.Unpack()
		}
		if level > 0 {
			frames[level].caller = &frames[level-1]
		}
	}
	call, ok := frames[len(path)-1].call()
	if !ok {
		return nil
	}
	return slices.Collect(cfg.Reachable(pathValue.sources, operandsOf(call)...))
}

// A frameCode is a call of a path, with the code of its function.
type frameCode struct {
	ir.Call
	level  int
	instrs []code.Instr
	caller *frameCode
}

// call returns the instruction that makes the call of f.
func (f *frameCode) call() (_ pathValue, ok bool) {
	at := slices.IndexFunc(f.instrs, func(in code.Instr) bool {
		return in.Node == f.Node.ID && (in.Op == code.Call || in.Op == code.Go || in.Op == code.Defer)
	})
	return pathValue{f, at}, at >= 0
}

// A pathValue is the value of an instruction in a frame.
type pathValue struct {
	*frameCode
	at int
}

func (o pathValue) instr() *code.Instr  { return &o.instrs[o.at] }
func (o pathValue) arg(i int) pathValue { return pathValue{o.frameCode, o.instr().Args[i]} }

// contexts returns the operands of o that are contexts.
func (o pathValue) contexts() (list []pathValue) {
	for i := range o.instr().Args {
		if o.arg(i).instr().Class() == code.Context {
			list = append(list, o.arg(i))
		}
	}
	return list
}

// sources returns the values that o is a copy of.
func (o pathValue) sources() (list []pathValue) {
	switch in := o.instr(); in.Op {
	case code.Phi, code.Copy, code.Field:
		for i := range in.Args {
			list = append(list, o.arg(i))
		}
	case code.Load:
		return o.arg(0).contents(o.at)
	case code.Call:
		if slices.Contains(in.Results, code.Context) && in.Name != "context.WithoutCancel" {
			return o.contexts()
		}
	case code.Param:
		return o.argument()
	case code.Free:
		if bound, _, ok := o.binding(); ok {
			return []pathValue{bound}
		}
	}
	return list
}

// contents returns the values that the variable at the address o may hold when instruction at runs. One that a closure
// has captured is taken as it was when the closure was made, since it may later be reused, as for the deadline of a shutdown.
func (o pathValue) contents(at int) (list []pathValue) {
	if o.instr().Op == code.Free {
		if variable, closure, ok := o.binding(); ok {
			return variable.contents(closure)
		}
	}
	if o.instr().Op != code.Alloc {
		return []pathValue{o}
	}
	// The search goes backwards over the instructions, and stops at each store.
	var starts []int
	for i, in := range o.instrs {
		if in.Op == code.Block {
			starts = append(starts, i)
		}
	}
	isStore := func(i int) bool { return o.instrs[i].Op == code.Store && o.instrs[i].Args[0] == o.at }
	before := func(i int) (earlier []int) {
		block, isStart := slices.BinarySearch(starts, i)
		switch {
		case isStore(i), i == o.at:
		case !isStart:
			return []int{i - 1}
		default:
			for _, pred := range o.Func.Blocks[block].Preds {
				earlier = append(earlier, o.endOfBlock(starts[pred]))
			}
		}
		return earlier
	}
	for i := range cfg.Reachable(before, at) {
		if isStore(i) {
			list = append(list, pathValue{o.frameCode, o.instrs[i].Args[1]})
		}
	}
	return list
}

// endOfBlock returns the index of the last instruction of the block that starts at the given one.
func (f *frameCode) endOfBlock(start int) int {
	end := start
	for end+1 < len(f.instrs) && f.instrs[end+1].Op != code.Block {
		end++
	}
	return end
}

// argument returns what the caller passes for the parameter o, unless it only hands the function to other code.
func (o pathValue) argument() []pathValue {
	if o.caller == nil || o.caller.Node.Static != o.Func.Symbol && o.caller.Node.Iface == "" {
		return nil
	}
	call, ok := o.caller.call()
	if !ok {
		return nil
	}
	if i := o.at + 1 - call.instr().N; i < len(call.instr().Args) { // the receiver of an interface is the first operand
		return []pathValue{call.arg(i)}
	}
	return nil
}

// binding returns the variable that the closure of o has captured, and the instruction
// that makes the closure, if its function is on the path.
func (o pathValue) binding() (variable pathValue, closure int, ok bool) {
	free := o.at - slices.IndexFunc(o.instrs, func(in code.Instr) bool { return in.Op == code.Free })
	for parent := o.caller; parent != nil; parent = parent.caller {
		for i, in := range parent.instrs {
			if in.Op == code.Closure && parent.instrs[in.Args[0]].Name == o.Func.Symbol {
				return pathValue{parent, in.Args[1+free]}, i, true
			}
		}
	}
	return variable, 0, false
}
