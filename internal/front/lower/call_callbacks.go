package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file describes the calls that take a function. It is the only place that decides when
// such a function runs; the later stages read [ir.Node.Callback].

// setCallback records in n, the node of instr, what the callee does with the functions among its operands.
func (b *funcBuilder) setCallback(n *ir.Node, instr ssa.CallInstruction) {
	c := instr.Common()
	described := describeCallback(n, c)
	if described.Callback == (catalog.Callback{}) {
		return
	}
	n.Edit().Callback = new(described)
	if described.Stored && described.RunsTask() {
		b.asStoredTaskCall(n, b.ids[instr], c.Args[0])
	}
}

// describeCallback describes the call c from the best source: the catalog, the language, or the callee's name.
func describeCallback(n *ir.Node, c *ssa.CallCommon) ir.Callback {
	callee, funcs := calleeSymbol(c), funcOperands(c)
	if known := catalog.CallbackOf(callee); known != (catalog.Callback{}) {
		// A sync.Once in a local variable is new, so this call is taken for its first.
		// If a loop or an earlier call has used it, the skipped task is overlooked.
		if known.Skips == catalog.SkipsAfterFirst && allocOf(c.Args[0]) == c.Args[0] {
			known.Skips = ""
		}
		if known.Last {
			slices.Reverse(funcs)
		}
		// An entry is about one function. Any others are options, such as a test of errors.
		return ir.Callback{Callback: known, Library: callee.Package, Tasks: funcs[:min(len(funcs), 1)]}
	}
	// In SSA, a range over a function is a call of the iterator with the body of the loop.
	if len(c.Args) == 1 && ssax.IsLoopBody(ssax.FuncOf(c.Args[0])) {
		return ir.Callback{Callback: catalog.Callback{Runs: catalog.ForEach, Until: catalog.UntilRefused}, Tasks: funcs}
	}
	if len(funcs) == 0 {
		return ir.Callback{Callback: guessWait(n)}
	}
	timing := guessTiming(n, c)
	return ir.Callback{Callback: catalog.Callback{Runs: timing, ByName: timing != ""}, Tasks: funcs}
}

// funcOperands returns the indices of the operands of c that are functions or lists of them, apart from a receiver.
func funcOperands(c *ssa.CallCommon) (indices []int) {
	receiver, args := ssax.ReceiverAndArgs(c)
	for i, arg := range args {
		t := ssax.Unbox(arg).Type()
		if ssax.IsSlice(t) {
			t = ssax.ElementType(t)
		}
		if ssax.IsFunc(t) {
			indices = append(indices, i+ir.Btoi(receiver != nil))
		}
	}
	return indices
}

// guessWait describes n if its name suggests that it waits for tasks, and otherwise returns the zero value.
// The Wait of a rate limiter only waits for its turn.
func guessWait(n *ir.Node) catalog.Callback {
	if heuristic.WaitCall.Matches(n.Text) && !catalog.Gates.Has(n.Static) {
		return catalog.Callback{Waits: true, ByName: true}
	}
	return catalog.Callback{}
}

// guessTiming returns when the callee of c runs the function that it takes, to judge by its name, or "".
func guessTiming(n *ir.Node, c *ssa.CallCommon) catalog.Timing {
	switch {
	case n.ReturnsFunc: // an adapter, such as gin.WrapF, leaves the call to its result
		return ""
	case heuristic.GoroutineCall.Matches(n.Text):
		return catalog.Concurrently
	case c.StaticCallee() != nil && !isLibraryCall(c): // its body shows what it does
		return ""
	case heuristic.PoolSubmitCall.Matches(n.Text):
		return catalog.Concurrently
	case heuristic.CallbackRunner.Matches(n.Text):
		return catalog.Once
	}
	return ""
}

// asStoredTaskCall turns n into a call of the function that the constructor of its pool was given:
//
//	pool, _ := ants.NewPoolWithFunc(8, handle)
//	pool.Invoke(m) // like go handle(m)
func (b *funcBuilder) asStoredTaskCall(n *ir.Node, id int, pool ssa.Value) {
	var tasks []ssa.Value
	for _, def := range b.tracer.Trace(defs.InAnyCall(pool)).Defs {
		if made, _ := ssax.CallOf(def.SSA); made != nil && catalog.CallbackOf(calleeSymbol(&made.Call)).Stored {
			tasks = append(tasks, made.Call.Args[funcOperands(&made.Call)[0]])
		}
	}
	// The call graph resolves the call as one of a variable, to which each task is assigned.
	key := ir.RegisteredKey(b.symbol, id)
	b.later(func() { b.p.observer.Assign(key, tasks...) })
	asFuncCall(n)
	n.Static, n.Dynamic = "", &ir.Value{Kind: ir.ValueGlobal, Name: key}
	n.Details.Callback.Tasks = nil // the task is now the callee
}
