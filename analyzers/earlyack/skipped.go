package earlyack

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the work that a handler skips although none of it has failed:
//
//	if !limiter.Allow() { return nil }                               // a gate is closed
//	if _, err := breaker.Execute(save); isOpen(err) { return nil }   // a library declines its task
//	if _, err := subscription.Get(id, nil); err != nil { return nil } // the data cannot be fetched
//
// Each such call is a subject like a read of the database: its failure loses the message if the work
// then does not run, and the message is acknowledged.

// precondition is the effect in the witness of such a subject.
var precondition = new(ir.Effect)

// isPrecondition reports whether the work may depend on the success of a call that has no effect itself.
func isPrecondition(at ir.Call) bool {
	n := at.Node
	switch {
	case n.Kind != ir.NodeCall, len(n.Effects) > 0, !n.ErrResult && !n.BoolResult:
		return false
	case n.Callback().Skips == catalog.SkipsWhenBusy, catalog.Gates.Has(n.Static):
		return true
	}
	callee := cmp.Or(n.Static, n.Iface)
	return n.ErrResult && n.DataResult && catalog.FetchMethods.Has(heuristic.Unqualified(n.Text)) && catalog.ProviderClients.Has(callee)
}

// failureOf returns the outcome that is assumed of the subject w.
func failureOf(w paths.Witness) outcome.Outcome {
	if w.Effect == precondition {
		return outcome.Declined
	}
	return outcome.Fails
}

// skippedWork returns the work for a message that does not run if the precondition w fails, as seen
// from the function at the given level of its path. It returns a zero Witness if there is none.
func (c *checker) skippedWork(w paths.Witness, level int) paths.Witness {
	path := w.Path[level:]
	for _, work := range c.subjectsOf(path[0].Func) {
		leaf := work.Path[len(work.Path)-1]
		if work.Effect == nil || !requestedEffect(leaf) || cfg.OnErrorPath(work.Path) || !c.carriesMessage(work) {
			continue
		}
		switch fork, forks := ir.CommonPrefix(path, work.Path); {
		case fork == len(path): // it is the task that the library declines
			if !c.p.Outcomes.After(path, outcome.Declined).Reacts(c.doesWork) {
				return work
			}
		case forks && cfg.GraphOf(path[fork].Func).Precedes(path[fork].Node, work.Path[fork].Node):
			if c.p.Outcomes.After(path, outcome.Declined).Runs(work.Path) == outcome.Never {
				return work
			}
		}
	}
	return paths.Witness{}
}

// carriesMessage reports whether data of the message gets to a call on the path of w.
func (c *checker) carriesMessage(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(at ir.Call) bool { return c.passesMessage(at.Func, at.Node) })
}

// describeSkipped returns the message for a step whose failure is that of a precondition.
func (s step) describeSkipped() string {
	fork, _ := ir.CommonPrefix(s.failure.Path[len(s.callers()):], s.write.Path)
	skipped := check.Cite(s.write.Path[fork].Node, s.Node)
	return fmt.Sprintf("if %s does not succeed, %s is skipped: the message is acked and its work is lost", check.CallName(s.failure.Leaf()), skipped)
}
