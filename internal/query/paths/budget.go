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
	case *b.account(specialized) > limit.FunctionWorkCeiling.Max():
		return limit.FunctionWork
	case b.steps > b.earned+limit.WalkAllowance.Max(): // a small walk may have a costly function
		return limit.WalkWork
	}
	return 0
}

// spend counts the steps of act that led to states, and merges the states. A function that
// has used its own budget keeps only a few, which still take its callers to their exits.
func (w *Walker) spend(act *activation, states []*State) []*State {
	w.budget.steps += len(states)
	*act.spent += len(states)
	states = w.mergeStates(states)
	if few := limit.CostlyFunctionStates.Max(); len(states) > few && w.Limits.Exceeds(limit.FunctionWork, *act.spent, act.f.Symbol) {
		return states[:few]
	}
	return states
}

// Steps returns the work that w has done.
func (w *Walker) Steps() int { return w.budget.steps }
