package assignstate

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file states the failure as facts that a finding must show.

// missingFact returns a question unless a late message is shown to regress the unguarded write s:
//
//  1. The message selects the row (selectsRow).
//  2. The message decides the value: it is the message's data, or a constant that other code
//     contradicts (carriesValue, isContradicted).
//  3. Several messages can address the row, in any order (isOneOfSeveral, answersRequest).
//  4. A newer state can follow the one that it stores (endsRow).
//
// An event reports what has happened elsewhere, and its sender is seldom in the module, so the
// third fact is assumed for it. A job asks for work, usually once for a row, and what it stores
// is the result of that work. For a job, the code must show that another message competes.
//
// A guard with a fault needs no facts, since its author expects late messages.
func (r *rule) missingFact(s *candidate) verdict.Reason {
	if s.fault != nil {
		return verdict.Reason{}
	}
	c := &column{candidate: s, o: s.overwrite, set: &s.set, state: isState(&s.set)}
	c.copied = r.carriesValue(c)
	switch {
	case !r.selectsRow(c):
		return verdict.ContestedValue.With("the message does not select the row")
	case !c.copied && !r.isContradicted(c):
		return verdict.ContestedValue.With("no other message is seen to change " + c.set.Name)
	case !r.isOneOfSeveral(c):
		return verdict.ContestedValue.With("only one job at a time may be queued for the row")
	case r.answersRequest(s):
		return verdict.ContestedValue.With("the sender waits for the reply")
	case r.endsRow(c):
		return verdict.ContestedValue.With("this may be the last change of the row")
	}
	return verdict.Reason{}
}

// selectsRow reports whether the message may determine which row c is in. A sweep that a
// message only triggers finds the current rows, however late it is.
func (r *rule) selectsRow(c *column) bool {
	// Data from the message regresses whichever row it is put in, such as the only one.
	return c.copied || r.guards.MaySelectRow(&c.chain, c.o)
}

// carriesValue reports whether two messages for one row may bring different values for c.
func (r *rule) carriesValue(c *column) bool {
	switch from := c.set.From; {
	case len(c.set.Consts) > 1 && from == ir.FromConst: // the message may choose between them
		return !r.asksForWork(c) || r.guards.ComparesMessage(&c.chain, c.set)
	case !from.Has(ir.FromMessage):
		return false
	}
	// The ID of the row is the same in all its messages, and so is a path that is made from it.
	return !r.guards.DerivesFromKey(&c.chain, c.o, c.set.Name)
}

// isContradicted reports whether other code may have stored a newer value than the constant of c.
func (r *rule) isContradicted(c *column) bool {
	rivals := r.rivals(c)
	if c.table == "" { // only the same statement is known to have the same table
		rivals = slices.DeleteFunc(r.writesOfStatement(c.candidate, c.set), func(w guard.ColumnWrite) bool {
			return !w.Differs(c.set) || guard.SameDelivery(w.Chain, &c.chain)
		})
	}
	if r.raisesContradictedFlag(c.candidate, c.set) {
		return true
	}
	if r.asksForWork(c) {
		return slices.ContainsFunc(rivals, func(w guard.ColumnWrite) bool { return r.competesWithJob(w, c) })
	}
	// The code that puts a row in a state such as "pending" asks for the message, and so comes first.
	comesFirst := func(w guard.ColumnWrite) bool {
		isLater := func(state string) bool { return !heuristic.WaitingState.Matches(state) }
		return w.Chain == nil && len(w.Set.Consts) > 0 && !slices.ContainsFunc(w.Set.Consts, isLater)
	}
	if len(rivals) == 0 { // for a constant, uncontestedState has found the other value in an entity
		return !c.set.From.Has(ir.FromMessage)
	}
	return slices.ContainsFunc(rivals, func(w guard.ColumnWrite) bool { return !comesFirst(w) })
}

// competesWithJob reports whether the write w may take effect while the job of c waits or is retried.
func (r *rule) competesWithJob(w guard.ColumnWrite, c *column) bool {
	switch {
	case heuristic.CancelledState.Find(w.Set.Consts...).OK(): // a cancellation is meant for just that time
		return !isFinal(c.set) && !heuristic.OutcomeState.Find(c.set.Consts...).OK()
	case w.Chain == nil: // the code that queues or resets the row
		return false
	case !c.state && slices.ContainsFunc(c.set.Consts, isNumber): // a count is the result of the job's own work
		return false
	case r.stepOfOneDelivery(c).IsValid(): // the job walks the row through its own states
		return false
	case w.Chain.Handler.Symbol == c.chain.Handler.Symbol, !isQueued(w.Chain):
		return true
	}
	// The steps of a pipeline run in turn, because each enqueues the next.
	return !r.enqueues(w.Chain) && !r.enqueues(&c.chain)
}

func (r *rule) enqueues(chain *paths.Chain) bool {
	return r.p.Summary.Reach(chain.Path[0].Func.Symbol)&(ir.Publishes|ir.WritesOutbox) != 0
}

// isOneOfSeveral reports whether several messages may be under way for the row of c.
func (r *rule) isOneOfSeveral(c *column) bool {
	switch {
	case catalog.WorkflowEngines.Has(c.chain.Handler.Broker): // a workflow waits for each activity
		return false
	case !r.asksForWork(c), !c.copied: // the rival of a constant is the second message
		return true
	case c.state, slices.ContainsFunc(c.o.Sets, isMessageTime): // a job that passes these on is an event in a queue
		return true
	case c.write.e.Op == catalog.Index, r.settings(c.candidate, c.set).Name != "", r.uncomparedVersion(c) != nil:
		return true // the row is a copy of something that changes
	case r.ignoredVersion(c) != nil, slices.ContainsFunc(r.guards.Payloads(&c.chain), isDated):
		return true // the sender tells its messages apart by their age
	case heuristic.RecurringEvent.Find(append(slices.Concat(r.eventNames(&c.chain)...), c.chain.Path[0].Func.Name)...).OK():
		return true
	}
	return slices.ContainsFunc(r.rivals(c), func(w guard.ColumnWrite) bool { return r.competesWithJob(w, c) })
}

// answersRequest reports whether the message of s is a request that the broker never repeats, and that
// is answered along with the write. Like the client of an API, its sender waits before it sends the next.
func (r *rule) answersRequest(s *candidate) bool {
	if h := &s.chain.Handler; h.Ack != ir.AckNone && !guard.IsForgotten(h) {
		return false
	}
	return slices.ContainsFunc(s.chain.Path, func(at ir.Call) bool {
		return slices.ContainsFunc(at.Func.CallSites(), func(other ir.Call) bool {
			return other != at && cfg.GraphOf(at.Func).OnSamePath(other.Node, at.Node) && r.replies.At(other)
		})
	})
}

// sendsReply reports whether a call answers a request, or sends something to its reply address.
func (r *rule) sendsReply(at ir.Call) bool {
	isAddress := func(arg *ir.Lineage) bool {
		return arg != nil && arg.Sources.Has(ir.FromMessage) && heuristic.ReplyAddressField.Matches(arg.MessageField())
	}
	sends := at.Node.Entry != nil && at.Node.Entry.Kind == catalog.Publish || summary.CallReaches(r.p.Summary, at.Node, ir.Publishes)
	return catalog.Repliers.Has(at.Node.Static) || sends && slices.ContainsFunc(at.Node.ArgLineage, isAddress)
}

func isDated(p *ir.Payload) bool { return p.Time != "" }

func isMessageTime(set valueflow.Assignment) bool {
	return set.From.IsOnlyMessage() && heuristic.DomainTimeColumn.Matches(heuristic.NormalizeColumn(set.Name))
}

// asksForWork reports whether the messages that lead to c are jobs rather than events.
func (r *rule) asksForWork(c *column) bool {
	h := &c.chain.Handler
	switch {
	case h.Discovery == handlers.ByWebhook:
		return false
	case !isQueued(&c.chain): // a broker also carries jobs, which show in the steps that they record
		return c.set.From == ir.FromConst && r.stepOfOneDelivery(c).IsValid()
	case h.Discovery == handlers.ByJobTable: // its switch is on the kind of job
		return true
	}
	// A queue also buffers the events of a provider, whose type the handler then tests.
	for level := range c.chain.Path {
		if len(r.guards.EventTypes(&c.chain, level)) > 0 {
			return false
		}
	}
	return true
}

// isQueued reports whether the messages of chain come from a job queue.
func isQueued(chain *paths.Chain) bool {
	return chain.Handler.RunsJobs() || chain.Handler.Discovery == handlers.ByJobTable
}

// missingArrivalFact is like missingFact for a column that holds the time of arrival:
//
//  1. A query or branch compares the column, so a wrong time changes a result.
//  2. The time stands for that of an event, rather than of the handler's own work.
//  3. A message can arrive much later than its event, as a redelivery does.
func (r *rule) missingArrivalFact(s *candidate) verdict.Reason {
	doesWork := r.p.Summary.Reach(s.chain.Path[0].Func.Symbol)&(ir.Reads|ir.CallsExternal) != 0
	switch {
	case !r.isCompared(s, s.set.Name):
		return verdict.ContestedValue.With("no query compares " + s.set.Name)
	case isQueued(&s.chain) && doesWork:
		return verdict.ContestedValue.With(s.set.Name + " may be the time of the job's own work")
	case guard.IsForgotten(&s.chain.Handler), r.answersRequest(s):
		return verdict.ContestedValue.With("the broker never repeats the message")
	}
	return verdict.Reason{}
}
