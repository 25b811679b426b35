package lower

import (
	"go/types"
	"runtime"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/pacer"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file lowers functions on all cores. The result does not depend on their number or timing:
// while bodies are built, the program and the SSA form are only read, and shared caches hold
// nothing that depends on the order of queries. All changes are made before or afterwards,
// in the order of the queue.

// batchSize bounds the builders that are held at once.
const batchSize = 256

// A task is the lowering of one function.
type task struct {
	fn *ssa.Function
	// builder is nil if the function could not be prepared.
	builder *funcBuilder
	// panicked is the panic, if any, while the body was built.
	panicked error
}

// Drain lowers the scheduled functions and those that they refer to. A function on which
// lowering panics gets an empty body and is recorded in the program's Failures.
func (lw *Lowerer) Drain() {
	for len(lw.queue) > 0 {
		batch := make([]*task, min(len(lw.queue), batchSize))
		for i := range batch {
			batch[i] = lw.prepare(lw.queue[i])
		}
		lw.queue = lw.queue[len(batch):]
		lw.buildBodies(batch)
		for _, t := range batch {
			lw.commit(t)
		}
	}
}

// prepare runs the steps that change what the lowering of other functions reads.
func (lw *Lowerer) prepare(fn *ssa.Function) *task {
	t := &task{fn: fn}
	lw.inFunc(fn, func(fn *ssa.Function) {
		lw.observer.Scan(fn)
		if cause := lw.Omitted[lw.symbolOf(fn)]; cause != "" {
			lw.failFunc(fn, cause)
			return
		}
		ssax.TruncateAtFatal(fn, lw.abstract.endsInFailure)
		b := lw.newFuncBuilder(fn)
		if b.isSkipped = !lw.Annotations.isDescribedByStatements(fn) && lw.isTooLarge(fn); !b.isSkipped {
			b.findStatementCalls()
		}
		t.builder = b
	})
	return t
}

// buildBodies runs the builders concurrently. A closure follows its parent on the same
// goroutine, because it depends on how the parent uses it.
func (lw *Lowerer) buildBodies(batch []*task) {
	families := map[*ssa.Function][]*task{}
	for _, t := range batch {
		if t.builder != nil {
			outermost := ssax.Outermost(t.fn)
			families[outermost] = append(families[outermost], t)
		}
	}
	work := make(chan []*task, len(families))
	for _, family := range families {
		work <- family
	}
	close(work)
	var wg crash.Group
	for range min(runtime.GOMAXPROCS(0), len(families)) {
		wg.Go(func() {
			for family := range work {
				lw.buildFamily(family)
			}
		})
	}
	wg.Wait()
}

func (lw *Lowerer) buildFamily(family []*task) {
	pacer.Yield()
	built := map[string]*ir.Func{}
	for _, t := range family {
		f := t.builder.out
		parent, inBatch := built[f.Parent]
		if !inBatch {
			parent = lw.out.Funcs[f.Parent]
		}
		if t.panicked = crash.Try(func() { t.builder.build(parent) }); t.panicked == nil {
			built[f.Symbol] = f
		}
	}
}

// commit adds the function of t to the program, with the changes that its builder has put off.
func (lw *Lowerer) commit(t *task) {
	if t.panicked != nil {
		lw.failFunc(t.fn, t.panicked.Error())
	}
	applied := t.builder != nil && lw.inFunc(t.fn, func(*ssa.Function) {
		for _, change := range t.builder.changes {
			change()
		}
	})
	if applied && t.panicked == nil {
		lw.out.Add(t.builder.out)
	} else {
		lw.inFunc(t.fn, lw.addStub)
	}
}

// later puts off a change of the program until the function is committed.
func (b *funcBuilder) later(change func()) { b.changes = append(b.changes, change) }

// enqueue is [Lowerer.Enqueue] for a builder.
func (b *funcBuilder) enqueue(fn *ssa.Function) {
	if b.p.needsLowering(fn) {
		b.later(func() { b.p.Enqueue(fn) })
	}
}

// register is [Observer.Register] for a builder.
func (b *funcBuilder) register(key string, values ...ssa.Value) {
	b.later(func() { b.p.observer.Register(key, values...) })
}

// recordInterfaceCall is [Lowerer.RecordInterfaceCall] for a builder.
func (b *funcBuilder) recordInterfaceCall(t types.Type, m *types.Func) string {
	name := memo.Get(&b.interfaceNames, t, interfaceName)
	b.later(func() { b.p.addInterfaceMethod(name, t, m) })
	return name
}
