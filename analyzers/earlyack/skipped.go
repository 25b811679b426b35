package earlyack

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file finds the work that a handler skips although none of it has failed:
//
//	if !limiter.Allow() { return nil }                                // a gate is closed
//	if _, err := breaker.Execute(save); isOpen(err) { return nil }    // a library declines its task
//	if _, err := subscription.Get(id, nil); err != nil { return nil } // the data cannot be fetched
//
// Such a call is a precondition. Like a read of the database, it is one of the subjects that
// subjects.go collects: the calls whose failure the rule evaluates. That failure loses the message if
// the work then does not run, and the message is acknowledged.

// precondition is a sentinel, compared by address. It is the Effect of a witness that leads to a
// precondition, since the call has no effect of its own.
var precondition = new(ir.Effect)

// isPrecondition reports whether the work may depend on the success of a call that has no effect itself.
func isPrecondition(at ir.Call) bool {
	n := at.Node
	switch {
	case n.Kind != ir.NodeCall, len(n.Effects) > 0:
		return false
	case !n.ErrResult && !n.BoolResult: // it cannot refuse
		return false
	case n.ErrIgnored && n.StartsGoroutine(): // the code would wait in vain for a refused task, and not acknowledge
		return false
	case n.Callback().Skips == catalog.SkipsWhenBusy, catalog.Gates.Has(n.Static):
		return true
	}
	fetchesData := n.ErrResult && n.DataResult && catalog.FetchMethods.Has(heuristic.Unqualified(n.Text))
	return fetchesData && catalog.ProviderClients.Has(cmp.Or(n.Static, n.Iface))
}

// isGate reports whether s is a precondition, or only runs a script, as a rate limiter does, and its
// function gives up after an error.
func (s step) isGate() bool {
	asksScript := runsScript(s.failure.Path[len(s.failure.Path)-1]) && !s.messages.DoesWork(s.Call)
	return s.failure.Effect == precondition || asksScript && isTested(s.Call) && !cfg.ContinuesAfterError(s.Func, s.Node)
}

// workBehindPrecondition returns the work for a message that does not run if the precondition w fails, as seen
// from the function at the given level of its path. It returns a zero Witness if there is none.
func (c *checker) workBehindPrecondition(w paths.Witness, level int) paths.Witness {
	path := w.Path[level:]
	for _, work := range slices.Concat(c.subjectsOf(path[0].Func), c.subjectsOfCallbacks(path[0].Func)) {
		leaf := work.Path[len(work.Path)-1]
		switch {
		case work.Effect == nil, !settlement.RequestedEffect(leaf): // nothing durable, or only a log or cache
			continue
		case cfg.OnErrorPath(work.Path): // it only answers a failure
			continue
		case !c.carriesMessage(work): // it does not depend on this message
			continue
		}
		switch fork, forks := ir.CommonPrefix(path, work.Path); {
		case fork == len(path): // it is the task that the library declines
			if !c.p.Outcomes.After(path, outcome.Declined).Reacts(c.messages.DoesWork) {
				return work
			}
		case forks && cfg.GraphOf(path[fork].Func).Precedes(path[fork].Node, work.Path[fork].Node): // it comes later
			if c.p.Outcomes.After(path, failureOf(w)).Runs(work.Path) == outcome.Never {
				return work
			}
		}
	}
	return paths.Witness{}
}

// subjectsOfCallbacks returns the paths from f to the subjects of the functions that it is given.
// subjectsOf lists those under the callers that pass them.
//
//	func limited(work func() error) error { if !limiter.Allow() { return nil }; return work() }
func (c *checker) subjectsOfCallbacks(f *ir.Func) []paths.Witness {
	return memo.Get(&c.callbackSubjects, f, func(f *ir.Func) (subjects []paths.Witness) {
		for _, at := range f.CallSites() {
			if !at.Node.CallsParameter() {
				continue
			}
			for _, callback := range c.p.IR.Lookup(c.p.Calls.PossibleCallees(f, at.Node)...) {
				for _, w := range c.subjectsOf(callback) {
					w.Path = slices.Concat([]ir.Call{at}, w.Path)
					subjects = append(subjects, w)
				}
			}
		}
		return subjects
	})
}

// carriesMessage reports whether data of the message gets to a call on the path of w.
func (c *checker) carriesMessage(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(at ir.Call) bool { return c.messages.PassesMessage(at.Func, at.Node) })
}

// describeSkipped returns the message for a step whose failure is that of a precondition.
func (s step) describeSkipped() string {
	fork, _ := ir.CommonPrefix(s.failure.Path[len(s.callers()):], s.write.Path)
	skipped := check.Cite(s.write.Path[fork].Node, s.Node)
	return fmt.Sprintf("if %s does not succeed, %s is skipped: the message is acked and its work is lost",
		check.CallName(s.failure.Leaf()), skipped)
}
