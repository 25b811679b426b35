package guard

import (
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// An outline holds the parts of a function that a footprint looks at. In a large service, the
// footprints of most handlers include the same few thousand functions.
type outline struct {
	hasEffects bool
	// calls lists the calls that have a catalog entry, an effect or a callee with a body.
	calls []*ir.Node
	// callbacks lists the callees that the function gets as parameters, and callees the others.
	callees, callbacks []*ir.Func

	isLarge    lazy[bool]
	countedFor *outline // the root of the latest count that has reached the function
}

func (fd *footprintFinder) outlineOf(f *ir.Func) *outline {
	return memo.Get(&fd.outlines, f, func(f *ir.Func) *outline {
		o := &outline{hasEffects: fd.prog.Summary.Reach(f.Symbol) != 0}
		for n := range f.Calls() {
			callees := fd.Callees(f, n)
			if n.Entry != nil || len(n.Effects) > 0 || len(callees) > 0 {
				o.calls = append(o.calls, n)
			}
			if callsParameter(n) {
				o.callbacks = append(o.callbacks, callees...)
			} else {
				o.callees = append(o.callees, callees...)
			}
		}
		return o
	})
}

// isLarge reports whether the footprint of f would be truncated. It only counts the functions, which
// is much cheaper than collecting their tables and columns.
func (fd *footprintFinder) isLarge(f *ir.Func) bool {
	root := fd.outlineOf(f)
	return root.isLarge.get(func() bool {
		size, work := 0, append([]*ir.Func{f}, root.callbacks...)
		for len(work) > 0 && size <= limit.FootprintFunctions.Max() {
			o := fd.outlineOf(work[len(work)-1])
			work = work[:len(work)-1]
			if o.countedFor != root {
				o.countedFor = root
				size += ir.Btoi(o.hasEffects)
				work = append(work, o.callees...)
			}
		}
		return size > limit.FootprintFunctions.Max()
	})
}
