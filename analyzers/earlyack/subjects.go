package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file lists the subjects of a handler: the calls whose failure must keep its message from being
// acknowledged. They are its writes, publishes, reads and commits, the preconditions of skipped.go,
// tests for a shutdown, and calls of other handlers.
//
// The search descends the call graph depth first. It yields a witness for each call path to a subject,
// since each caller may treat the error differently. A function is visited once; further calls of it
// reuse the paths that were found below it.

// A subjectSearch collects the paths to the subjects from one function.
type subjectSearch struct {
	*checker
	root  *ir.Func
	found []paths.Witness
	// below holds the paths from each visited function. The entry is nil during the visit, which ends recursion.
	below map[*ir.Func][]paths.Witness
}

// subjectsOf returns the paths from f to the calls that do or decide the work of a message.
// If it leaves some out, it records that f has reached [limit.OutcomeSubjects].
func (c *checker) subjectsOf(f *ir.Func) []paths.Witness {
	return memo.Get(&c.subjects, f, func(f *ir.Func) []paths.Witness {
		search := subjectSearch{checker: c, root: f, below: map[*ir.Func][]paths.Witness{}}
		search.visit(f, nil)
		return search.found
	})
}

// visit adds the subjects in and below f, to which the path callers leads.
func (s *subjectSearch) visit(f *ir.Func, callers []ir.Call) {
	if below, seen := s.below[f]; seen {
		if len(below) > 1 && s.p.IR.Limits.Exceeds(limit.OutcomeSubjects, len(s.found), s.root.Symbol) {
			// The number of paths can grow exponentially. Past the limit, keep only one, preferably to a write.
			// That can still show a loss, but unprovenFailure no longer accepts the list as a proof.
			kept := max(slices.IndexFunc(below, isWrite), 0)
			below = below[kept : kept+1]
		}
		for _, w := range below {
			s.found = append(s.found, paths.Witness{Path: slices.Concat(callers, w.Path), Effect: w.Effect})
		}
		return
	}
	s.below[f] = nil
	start := len(s.found)
	for n := range f.Calls() {
		at := ir.Call{Func: f, Node: n}
		if len(callers) == 0 && isSetup(at) { // no message has arrived yet
			continue
		}
		s.visitCall(at, callers)
	}
	for _, w := range s.found[start:] {
		s.below[f] = append(s.below[f], paths.Witness{Path: w.Path[len(callers):], Effect: w.Effect})
	}
}

// visitCall adds a call if it is a subject, and the subjects in the functions that it runs.
func (s *subjectSearch) visitCall(at ir.Call, callers []ir.Call) {
	n, path := at.Node, append(slices.Clip(callers), at)
	if s.onlyCleansUp(at) {
		return
	}
	if e := s.effectThatMayFail(at); e != nil || writesKey(at) || testsShutdown(at) {
		s.found = append(s.found, paths.Witness{Path: path, Effect: e})
		return
	}
	if isPrecondition(at) {
		s.found = append(s.found, paths.Witness{Path: path, Effect: precondition})
	}
	callees := s.pass.Callees(n)
	runsHandler := s.callsGivenHandler(at)
	switch {
	case n.CallsParameter() && !runsHandler && s.isSuppliedBy(at, callers):
		// The callback is visited from the call that passes it.
	case len(callees) > 0:
		for _, callee := range callees {
			s.visitCallee(callee, path)
		}
	case runsHandler, s.messages.DoesWork(at) && s.isWorkCallback(at.Func, n):
		// The call runs a handler that was not resolved, so it stands for the work of that handler.
		s.found = append(s.found, paths.Witness{Path: path})
		for _, callee := range s.p.IR.Lookup(s.p.Calls.PossibleCallees(at.Func, n)...) {
			if s.isMiddleware(callee) {
				s.visit(callee, path)
			}
		}
	}
}

// visitCallee adds the subjects of callee, which the last call of path runs.
func (s *subjectSearch) visitCallee(callee *ir.Func, path []ir.Call) {
	at := path[len(path)-1]
	isDynamic := at.Node.Static == ""
	_, isRoot := s.p.Handlers.Root(callee.Symbol)
	switch {
	case !isRoot && isDynamic && s.isMiddleware(callee):
		s.visit(callee, path)
	case !s.mayHaveSubjects(callee): // no failure in it matters
	case isRoot && callee.Any(settle.Receives): // it has messages of its own
	case isRoot && isDynamic && at.Node.ErrResult: // it is assessed on its own, so only its error matters here
		s.found = append(s.found, paths.Witness{Path: path})
	case !paths.SameService(at.Func.Package, callee.Package): // it runs in another program
	case guard.IsInboxDo(callee): // it discards only the errors of a duplicate
	default:
		s.visit(callee, path)
	}
}

// mayHaveSubjects reports whether f is worth visiting.
func (s *subjectSearch) mayHaveSubjects(f *ir.Func) bool {
	const kinds = settlement.DurableKinds | ir.Reads | ir.Transacts | ir.CallsParam | ir.AccessesDurableKeys
	return s.p.Summary.Reach(f.Symbol)&kinds != 0 || s.givenHandlers.Within(f) || s.preconditions.Within(f)
}

// testsShutdown reports whether a call asks if a context has ended, while a message is being handled.
func testsShutdown(at ir.Call) bool {
	n := at.Node
	receivesLater := func(m *ir.Node) bool { return settle.Receives(m) && !cfg.GraphOf(at.Func).AlwaysPrecedes(m, n) }
	testsContext := n.Iface == "context.Context" && (n.Method == "Err" || n.Method == "Done")
	return testsContext && !at.Func.Any(receivesLater)
}

// onlyCleansUp reports whether a call is deferred and neither does work nor ends a transaction, as the
// release of a lock.
func (c *checker) onlyCleansUp(at ir.Call) bool {
	n := at.Node
	return n.Kind == ir.NodeDefer && len(n.Effects) == 0 && !c.messages.DoesWork(at) &&
		!c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(at.Func, n), settlement.DurableKinds|ir.Transacts|ir.CallsParam)
}

// passesClosure reports whether an argument of a call is a function.
func passesClosure(at ir.Call) bool { return slices.ContainsFunc(at.Node.Args, (*ir.Value).IsFunc) }

// isSuppliedBy reports whether one of callers has passed the function that the call at runs.
func (c *checker) isSuppliedBy(at ir.Call, callers []ir.Call) bool {
	possible := c.p.Calls.PossibleCallees(at.Func, at.Node)
	isPossible := func(f *ir.Func) bool { return slices.Contains(possible, f.Symbol) }
	return slices.ContainsFunc(callers, func(caller ir.Call) bool {
		if len(possible) == 0 { // there are too many to list
			return passesClosure(caller)
		}
		return slices.ContainsFunc(c.pass.Callees(caller.Node), isPossible)
	})
}

// effectThatMayFail returns an effect of the call that changes or reads durable state, or nil.
func (c *checker) effectThatMayFail(at ir.Call) *ir.Effect {
	n := at.Node
	mayBeRefusedLater := func(e *ir.Effect) bool { return e.Confirm == "async" }
	if settlement.CannotFail(n) && !n.HasEffect(mayBeRefusedLater) {
		return nil
	}
	effects := c.p.Recovery.EffectsOf(at)
	for i := range effects {
		switch e := &effects[i]; {
		case e.Kind == catalog.Begin && !n.ErrIgnored: // an untested begin ends in a panic
			return e
		case e.Kind == catalog.Bind && n.ErrResult && !n.ErrIgnored && !passesClosure(at):
			return e // it connects, or prepares a statement
		case e.Kind == catalog.Commit, e.Kind == catalog.Read:
			return e
		case ir.KindOf(e)&settlement.DurableKinds != 0 && !store.AuxiliaryReason(e).IsSafe() && !addsToBatch(n):
			return e // it makes a change that matters, outside a batch
		}
	}
	return nil
}

// addsToBatch reports whether n only adds a statement to a batch, which reports its failure later.
func addsToBatch(n *ir.Node) bool { return n.Entry.IsIn(catalog.BatchQueuers) }

// isWrite reports whether w is a write to the database that may be the work of a message.
func isWrite(w paths.Witness) bool {
	e := w.Effect
	if !hasKind(w, catalog.Write) || e.ByName { // only a name suggests a write
		return false
	}
	return !e.IsAuxiliary() && !settlement.RecordsMessageID(e)
}

// hasKind reports whether w leads to an effect of the given kind.
func hasKind(w paths.Witness, kind catalog.Kind) bool {
	return w.Effect != nil && w.Effect.Kind == kind
}

// isSetup reports whether a call runs before the receive loop of its function.
func isSetup(at ir.Call) bool {
	receivesLater := func(n *ir.Node) bool {
		return n.InLoop && settle.Receives(n) && cfg.GraphOf(at.Func).Before(at.Node, n)
	}
	return !at.Node.InLoop && at.Func.Message < 0 && at.Func.Any(receivesLater)
}
