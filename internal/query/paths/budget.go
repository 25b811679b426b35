package paths

import (
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A budget bounds the work of a walker in steps, so that the result does not depend on
// the machine. A step is one state that leaves one node.
//
// Each function adds to the budget, in proportion to its size, when it is first entered.
// A further context of a function is walked only while some budget is left, so the total
// is linear in the code that the walk enters. A function also has a budget of its own,
// which keeps it from using up that of the others.
type budget struct {
	steps, earned int
	// spent holds the steps in the body of each specialization.
	spent map[summaryKey]*int
}

// account returns the counter of the steps in a specialization.
func (b *budget) account(specialized summaryKey) *int {
	if b.spent[specialized] == nil {
		b.spent[specialized] = new(int)
	}
	return b.spent[specialized]
}

// enter adds the share of f, which is entered for the first time.
func (b *budget) enter(f *ir.Func) { b.earned += limit.WalkWork.Max() * (len(f.Nodes) + 1) }

// exhausted returns the limit that forbids another walk of a specialization, or 0.
func (b *budget) exhausted(specialized summaryKey) limit.Limit {
	switch {
	case *b.account(specialized) > limit.FunctionWork.Max():
		return limit.FunctionWork
	case b.steps > b.earned+2*limit.FunctionWork.Max(): // a small walk may have a costly function
		return limit.WalkWork
	}
	return 0
}

// spend counts steps of act, and reports whether it may go on.
func (w *Walker) spend(act *activation, steps int) bool {
	w.budget.steps += steps
	*act.spent += steps
	act.steps += steps
	return !w.Limits.Exceeds(limit.FunctionWork, act.steps, act.f.Symbol)
}

// Steps returns the work that w has done.
func (w *Walker) Steps() int { return w.budget.steps }
