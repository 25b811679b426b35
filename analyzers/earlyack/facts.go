package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file holds the facts that make an acknowledged failure a finding. The walk or the evaluator
// shows that
//
//  1. a call of the delivery fails, and the message is acknowledged all the same.
//
// The message is lost only if also
//
//  2. the message can get to that call (otherTopic),
//  3. the call is its work, and not the commit of a duplicate (commitOfDuplicate), a step after the work
//     (followsWork), or in a job one part of it (partOfJob), and
//  4. no timer has that work done later (caughtUp).
//
// The last is also required of an early acknowledgement (caughtUpAfterCrash).

// A failure is a call that fails during a delivery.
type failure struct {
	rule
	paths.Witness
}

// missingFact returns a reason if the failure w lacks one of the facts. The site is then a question,
// and never safe.
func (r rule) missingFact(w paths.Witness) verdict.Reason {
	f := failure{r, w}
	if why := verdict.FirstCase(f, otherTopic, commitOfDuplicate); why.IsValid() {
		return why
	}
	switch {
	case settlement.IsDeadLetter(w), cfg.OnErrorPath(w.Path): // the earlier work has failed, and this is all that tells of it
		return verdict.Reason{}
	case r.mustDeliver(w.Path[0].Func): // the settings make every step count
		return verdict.Reason{}
	}
	return verdict.FirstCase(f, followsWork, partOfJob, caughtUp)
}

// commitOfDuplicate applies if only a duplicate makes the commit that fails. Its transaction is empty,
// and an earlier delivery has done the work:
//
//	if n, _ := claim(tx, id); n == 0 { return tx.Commit() }
func commitOfDuplicate(f failure) verdict.Reason {
	if !hasKind(f.Witness, catalog.Commit) || !slices.ContainsFunc(f.Path, f.guards.OnlyFollowsRefusedClaim) {
		return verdict.Reason{}
	}
	return verdict.FailureUnproven.With("only a duplicate makes this commit, and it has written nothing")
}

// ackOfLaterPass applies if the failure and the acknowledgement are in separate calls of a function
// that receives its own messages, and acknowledges them one by one:
//
//	if err := drain(); err != nil { log.Print(err) }; drain()
func ackOfLaterPass(s candidate) verdict.Reason {
	if s.First.Node() == s.Second.Node() {
		return verdict.Reason{}
	}
	for _, at := range s.Second.Path[1:] {
		if h, _ := s.p.Handlers.Root(at.Func.Symbol); h.Receive != nil && !h.Cumulative && paths.OnPath(s.First.Path, at.Func) {
			return verdict.FailureUnproven.With("the ack belongs to a later call of " + at.Func.Name)
		}
	}
	return verdict.Reason{}
}

// takenForItem applies if a callback takes an element for each item of another list. That item may be the
// job, and the element a mere supply:
//
//	for _, url := range urls { timed(func() { code = pop() }); insert(code, url) }
func takenForItem(s candidate) verdict.Reason {
	calls := s.First.Path[s.First.Depth():]
	passesCallback := func(at ir.Call) bool { return slices.ContainsFunc(at.Node.Args, (*ir.Value).IsFunc) }
	f, n := calls[0].Func, calls[0].Node
	if !n.InLoop || !slices.ContainsFunc(calls, passesCallback) || !s.p.Outcomes.CountsRounds(f, cfg.InnermostLoop(f, f.BlockOf(n))) {
		return verdict.Reason{}
	}
	return verdict.FailureUnproven.With("the loop takes an element for each of its own items, so that element may be no job")
}

// caughtUp applies if the failure leaves a row waiting, and a timer passes such rows to the same work:
//
//	if err := deliver(m.ID); err != nil { log.Print(err) } // and elsewhere:
//	for range ticker.C { for _, id := range pending() { deliver(id) } }
func caughtUp(f failure) verdict.Reason {
	return f.p.Recovery.CatchingUp(recovery.Loss{Path: f.Path, Fails: true})
}

// caughtUpAfterCrash is like caughtUp for work that follows the acknowledgement.
func caughtUpAfterCrash(s candidate) verdict.Reason {
	if s.mustDeliver(s.Func) {
		return verdict.Reason{}
	}
	return s.p.Recovery.CatchingUp(recovery.Loss{Path: s.Second.Path})
}

// followsWork applies if the function has done other work on every path to the failure:
//
//	if err := store.Grant(o); err != nil { return err }; if err := welcome(o); err != nil { log.Print(err) }
//
// The walk gets there without that work only through an implementation that does nothing.
func followsWork(f failure) verdict.Reason {
	isDone := func(at ir.Call) bool {
		return f.hasCheckedWork(at, func(g *cfg.Graph, work, n *ir.Node) bool {
			call := ir.Call{Func: at.Func, Node: work}
			return g.AlwaysPrecedes(work, n) && f.hasIdleImplementation(call) && f.alwaysWorks(call, map[*ir.Func]bool{})
		})
	}
	if slices.ContainsFunc(f.Path[:f.Depth()+1], isDone) && !f.mayUndoWork() {
		return optionalCall(f.Witness, "%s follows the work")
	}
	return verdict.Reason{}
}

// hasIdleImplementation reports whether one of the callees of an interface method does no work.
func (r rule) hasIdleImplementation(at ir.Call) bool {
	isIdle := func(symbol string) bool { return r.p.Summary.Reach(symbol)&settlement.DurableKinds == 0 }
	return at.Node.Iface != "" && slices.ContainsFunc(r.p.Calls.PossibleCallees(at.Func, at.Node), isIdle)
}

// alwaysWorks reports whether a call cannot succeed without work, in the callees that do any.
func (r rule) alwaysWorks(at ir.Call, seen map[*ir.Func]bool) bool {
	if settlement.RequestedEffect(at) {
		return true
	}
	for _, g := range r.pass.Callees(at.Node) {
		if seen[g] || !r.messages.WorksWithin(g) {
			continue
		}
		seen[g] = true
		mayBeSkipped := func(d cfg.Decision) bool { return !d.If.TestsError() || d.RequiresError() }
		works := func(call ir.Call) bool {
			isCertain := !call.Node.InLoop && !slices.ContainsFunc(cfg.GraphOf(g).Decisions(call.Node), mayBeSkipped)
			return isCertain && r.alwaysWorks(call, seen)
		}
		if slices.ContainsFunc(g.CallSites(), works) {
			return true
		}
	}
	return false
}

// partOfJob applies if a job loses a step after other work, or one of the rows that it has selected:
//
//	for _, user := range dueUsers() { if err := remind(user); err != nil { log.Print(err) } }
//
// Jobs are long, and a retry would repeat the rest. One of the items that the job was given does count.
func partOfJob(f failure) verdict.Reason {
	followsWork := func(at ir.Call) bool { return f.hasCheckedWork(at, (*cfg.Graph).Precedes) }
	takesSelectedRow := func(at ir.Call) bool {
		return at.Node.InLoop && f.tracer.OfArgs(at.Func, at.Node).Has(ir.FromStored) && !f.messages.PassesMessage(at.Func, at.Node)
	}
	switch calls := f.Path[:f.Depth()+1]; {
	case f.p.Recovery.StartsOf(calls[0])&recovery.ByOther != 0:
	case slices.ContainsFunc(calls, followsWork) && !f.mayUndoWork(), slices.ContainsFunc(calls, takesSelectedRow):
		return verdict.FailureUnproven.With("the job loses only a part of its work")
	}
	return verdict.Reason{}
}

// mayUndoWork reports whether the failure may take the earlier writes of a transaction with it.
func (f failure) mayUndoWork() bool {
	return hasKind(f.Witness, catalog.Commit) || paths.TransactionsOf(f.p.Program).MayBeOpen(f.Path[:f.Depth()+1])
}
