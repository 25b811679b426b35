package lower

import (
	"cmp"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the calls of a logger that end the program from behind a wrapper, an
// interface or a variable, and the calls that end a request with an error.

// endsInFailure reports whether call gives up the work of its goroutine. An abort with another status
// does not return either, but the end of a path would hide that it may acknowledge a webhook.
func (ix *abstractIndex) endsInFailure(call *ssa.Call) bool {
	return ix.isFatal(call) || ssax.AbortsRequest(&call.Call) && abortResponse(&call.Call) == ir.ResponseError
}

// isFatal reports whether call logs and does not return. The name selects the calls whose
// callees are examined, and decides for those that cannot be read.
func (ix *abstractIndex) isFatal(call *ssa.Call) bool {
	if call.Call.Signature().Results().Len() > 0 {
		return false
	}
	return ssax.IsFatalLog(call) || isNamedFatal(&call.Call) && exitSearch{ix, map[*ssa.Function]bool{}}.exits(call)
}

func isNamedFatal(c *ssa.CallCommon) bool {
	return heuristic.FatalFunc.Matches(cmp.Or(ssax.CalleeName(c), variableName(c.Value)))
}

// An exitSearch decides whether calls can return.
type exitSearch struct {
	*abstractIndex
	// returning holds the answers so far. A function that is being examined may return.
	returning map[*ssa.Function]bool
}

// exits reports whether instr is a call whose callees never return.
func (s exitSearch) exits(instr ssa.Instruction) bool {
	call, ok := instr.(*ssa.Call)
	if !ok || call.Call.Signature().Results().Len() > 0 {
		return false
	}
	c := &call.Call
	if ssax.IsFatalLog(call) || c.IsInvoke() && ssax.NoReturn(c.Method) {
		return true
	}
	if c.IsInvoke() {
		list := slices.Collect(s.implementing(c.Value.Type()))
		if len(list) == 0 {
			return isNamedFatal(c)
		}
		return !slices.ContainsFunc(list, func(t types.Type) bool {
			member, _, _ := types.LookupFieldOrMethod(t, true, c.Method.Pkg(), c.Method.Name())
			m, ok := member.(*types.Func)
			return !ok || m != c.Method && !ssax.NoReturn(m) && s.mayReturn(s.p.SSA.FuncValue(m))
		})
	}
	values := []ssa.Value{c.Value}
	if location := ssax.LoadedLocation(c.Value); location != "" {
		values = s.supply().stored[location]
	}
	if len(values) == 0 {
		return isNamedFatal(c)
	}
	return !slices.ContainsFunc(values, func(v ssa.Value) bool { return s.mayReturn(ssax.FuncOf(v)) })
}

// mayReturn reports whether fn, which is nil if it is not known, has a path to a return.
func (s exitSearch) mayReturn(fn *ssa.Function) bool {
	if fn == nil {
		return true
	}
	if obj, ok := fn.Object().(*types.Func); ok && ssax.NoReturn(obj) {
		return false
	}
	if len(fn.Blocks) == 0 {
		return !heuristic.FatalFunc.Matches(fn.Name())
	}
	if _, seen := s.returning[fn]; !seen {
		s.returning[fn] = true
		next := func(b *ssa.BasicBlock) []*ssa.BasicBlock {
			if slices.ContainsFunc(b.Instrs, s.exits) {
				return nil
			}
			return b.Succs
		}
		returns := func(b *ssa.BasicBlock) bool {
			_, ok := b.Instrs[len(b.Instrs)-1].(*ssa.Return)
			return ok && !slices.ContainsFunc(b.Instrs, s.exits)
		}
		s.returning[fn] = cfg.Reaches(returns, next, fn.Blocks[0])
	}
	return s.returning[fn]
}
