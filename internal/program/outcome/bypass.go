package outcome

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file answers whether a function can succeed without one of its calls.
//
// The function is evaluated as it would be on the way to a subject, so nothing is assumed: any call may fail,
// and any context may have ended. A path ends at one of the calls. Each other path must return an error,
// as it does here:
//
//	err := ErrNotConnected
//	if b.js != nil { _, err = b.js.Publish(m) }
//	return err

// MaySucceedWithout reports whether f may return without an error, and without having made any of the calls.
// It also reports true if that is not known.
func (e *Evaluator) MaySucceedWithout(f *ir.Func, calls []*ir.Node) bool {
	return e.MaySucceedBeside(f, calls, nil)
}

// MaySucceedBeside is like [Evaluator.MaySucceedWithout], but also disregards the paths on which a loop
// with one of the given heads runs out of items, or is skipped because it has none.
func (e *Evaluator) MaySucceedBeside(f *ir.Func, calls []*ir.Node, batches []int) bool {
	fn := e.function(f)
	if fn == nil {
		return true
	}
	r := e.newRun(Question{Path: []ir.Call{{Func: f, Node: noNode}}}, Succeeds, nil) // no path gets to this subject
	r.avoided, r.avoidedBatches, r.arena = calls, batches, e.arenas.get()
	defer e.arenas.put(r.arena)
	a := &activation{function: fn, run: r, site: new(site)}
	maySucceed := func(s *state) bool { return !s.unwinding && s.refined(s.errorIn(s.result, f)).isSet() != yes }
	return slices.ContainsFunc(a.execute([]*state{r.startOf(fn)}), maySucceed) || r.lost || r.isExhausted()
}

// leavesBatch reports whether the edge between two blocks ends the loop with the given head, or passes it by:
//
//	if len(items) == 0 { return nil }
//	for _, item := range items { ... }
func (fn *function) leavesBatch(head, from, to int) bool {
	if from == head {
		return !cfg.InLoop(fn.Func, to, head)
	}
	test := &fn.instrs[fn.blocks[from].end-1]
	if test.Op != code.If || to != fn.blocks[from].succs[0] {
		return false
	}
	isEmpty := &fn.instrs[test.Args[0]]
	if isEmpty.Op != code.Binary || token.Token(isEmpty.N) != token.EQL {
		return false
	}
	length, limit := &fn.instrs[isEmpty.Args[0]], &fn.instrs[isEmpty.Args[1]]
	isZero := limit.Op == code.Zero || limit.Op == code.Number && limit.N == 0
	isLength := func(in *code.Instr) bool { return in.Op == code.Call && in.Name == "len" }
	// A list that the function has made itself may be empty because it has dropped the messages.
	return isZero && isLength(length) && fn.instrs[length.Args[1]].Op == code.Param && fn.leavesLoopBy(head, func(at int) bool {
		return isLength(&fn.instrs[at]) && fn.instrs[at].Args[1] == length.Args[1]
	})
}
