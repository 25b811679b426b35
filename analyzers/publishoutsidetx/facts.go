package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the facts that make a write and a publish a finding. The walk shows that
//
//  1. one path makes both calls, and no transaction covers them.
//
// That is a failure only if
//
//  2. the message describes a write of that path (passesOnFailure, answersRefusal, describesNoWrite, sendsWaitingRows),
//  3. in a job or on a timer, something keeps the next run from sending it (nextRunPublishes), and
//  4. both calls belong to one piece of work (samework.go).
//
// Values and rows are traced imperfectly, so a fact counts as shown unless the code speaks against it.

// missingFact returns a reason if s lacks one of the facts. The site is then a question, and never safe.
func missingFact(s candidate) verdict.Reason {
	return verdict.FirstCase(s, passesOnFailure, answersRefusal, describesNoWrite, sendsWaitingRows, nextRunPublishes, laterRound, excludedBranch)
}

// passesOnFailure applies if the message is the delivery itself, on its way to another attempt:
//
//	if err := handle(d); err != nil { release(d.MessageId); publish("retry", d.Body) }
//
// It describes no write. earlyack reports a copy whose failure loses the delivery.
func passesOnFailure(s candidate) verdict.Reason {
	if site := s.Site(); mayLoseMessage(s.Candidate) && site.Effect != nil && site.Effect.Republishes && cfg.OnErrorPath(site.Path) {
		return s.unlessRequired(verdict.UnrelatedWrite.With("the message is a copy of the failed delivery"))
	}
	return verdict.Reason{}
}

// answersRefusal applies if the message is sent only when the write has changed no row:
//
//	if err := approve(id); errors.Is(err, errNotPending) { publish("refused", id) }
//
// Nothing was stored that the message could describe.
func answersRefusal(s candidate) verdict.Reason {
	site, writes := s.Site().Path[:1], s.earlierWrites()
	if s.Category != dualWrite || len(writes) == 0 || s.followsCallersWrite() {
		return verdict.Reason{}
	}
	for _, write := range writes {
		runsAfter := func(o outcome.Outcome) bool {
			return s.prog.Outcomes.After(write.Path, o).Runs(site) != outcome.Never
		}
		switch {
		case write.Effect.Op != catalog.Update && !guard.AppliesOnce(write.Effect): // an upsert that matches no row inserts one
			return verdict.Reason{}
		case runsAfter(outcome.OneRow), runsAfter(outcome.TwoRows), !runsAfter(outcome.NoRow):
			return verdict.Reason{}
		case runsAfter(outcome.Fails): // it may also follow the failure of a later call, which the evaluator lets succeed
			return verdict.Reason{}
		}
	}
	return verdict.FailureUnproven.With("the message is sent only if " + s.Other().Node().Text + " changes no row")
}

// followsCallersWrite reports whether a caller may write before it calls the function of s.
func (s candidate) followsCallersWrite() bool {
	followsWrite := func(caller ir.Call) bool { return s.writes.Earlier([]ir.Call{caller}).IsValid() }
	return slices.ContainsFunc(s.prog.Calls.Edges().Callers[s.Func], followsWrite)
}

// describesNoWrite applies if the message has nothing to do with the writes beside it:
//
//	save(customer); publish(order)
//	if remember { _ = saveDevice(user) }; publish(loggedIn(user))
func describesNoWrite(s candidate) verdict.Reason {
	write := s.Other().Node()
	switch {
	case !mayLoseMessage(s.Candidate), write == s.Site().Node():
		return verdict.Reason{}
	case s.describedWrite().Effect != nil:
		return verdict.Reason{}
	case s.followsCallersWrite(): // it may describe that of a caller
		return verdict.Reason{}
	}
	return s.unlessRequired(verdict.UnrelatedWrite.With(write.Text).At(write.Pos.Start()))
}

// sendsWaitingRows applies if a callee that is told nothing of the write publishes the rows of a query of
// its own, and changes each one only after its publish:
//
//	save(kiosk); retire(cutoff) // for _, k := range staleKiosks(cutoff) { if publish(k) == nil { remove(k) } }
//
// The message stands for that row, which a failure leaves to the next call.
func sendsWaitingRows(s candidate) verdict.Reason {
	write, call := s.Other().Node(), s.Site().Node()
	if !mayLoseMessage(s.Candidate) || call.SharesOrigin(write) || call.UsesResultOf(write) || len(write.Origins) == 0 {
		return verdict.Reason{}
	}
	for at, mark := range s.siblingWrites(calleesOf(s.Site())) {
		switch {
		case !at.Node.InLoop, !s.tracer.OfArgs(at.Func, at.Node).Has(ir.FromStored):
		case !at.Node.SharesOrigin(mark), !cfg.GraphOf(at.Func).AlwaysPrecedes(at.Node, mark):
		case s.prog.Outcomes.After([]ir.Call{at}, outcome.Fails).Runs([]ir.Call{{Func: at.Func, Node: mark}}) == outcome.Never:
			return s.unlessRequired(verdict.UnrelatedWrite.With(write.Text).At(write.Pos.Start()))
		}
	}
	return verdict.Reason{}
}

// describedWrite returns the last write before the publish of s that the message may describe,
// or a zero Witness.
func (s candidate) describedWrite() (last paths.Witness) {
	writes := s.earlierWrites()
	if len(writes) == 0 { // a caller or a closure has made the change
		return s.Other()
	}
	for _, q := range writes {
		isLater := last.Effect == nil || q.Path[0].Node.ID > last.Node().ID
		if isLater && s.mayDescribe(q) && !s.isAside(q, writes) {
			last = paths.Witness{Path: q.Path, Effect: q.Effect}
		}
	}
	return last
}

// withDescribedWrite returns s with the write that its message describes, if the walk has named another.
func (s candidate) withDescribedWrite() paths.Candidate {
	out, named := *s.Candidate, recovery.Query{Path: s.First.Path, Effect: s.First.Effect}
	if s.Category == afterCommit && s.followsOnlyMigration() {
		out.Category, out.First = dualWrite, s.describedWrite()
		return out
	}
	if s.Category != dualWrite || named.Effect == nil || s.mayDescribe(named) {
		return out
	}
	if write := s.describedWrite(); write.Effect != nil {
		out.First = write
	}
	return out
}

// earlierWrites returns the changes that the function of s may make before its publish.
func (s candidate) earlierWrites() (writes []recovery.Query) {
	named := s.Other()
	if named.Effect != nil && named.Effect.Kind == catalog.Write {
		writes = append(writes, recovery.Query{Path: named.Path, Effect: named.Effect})
	}
	for q := range s.prog.Recovery.EffectsBefore(s.Candidate) {
		if q.Effect.Kind == catalog.Write && !q.Effect.IsAuxiliary() && q.Path[0].Node != s.Site().Node() {
			writes = append(writes, q)
		}
	}
	return writes
}

// mayDescribe reports whether the message of s may hold a value that write is given, returns or stores.
func (s candidate) mayDescribe(write recovery.Query) bool {
	publish, call := s.Site().Node(), write.Path[0].Node
	isWritten := func(r valueflow.Read) bool { return mayBeTableOf(write, ir.NewTableID(r.Named, r.Table)) }
	loadsRow := func(arg *ir.Lineage) bool { return slices.ContainsFunc(s.tracer.ReadsOf(s.Func, arg), isWritten) }
	switch {
	case s.isSeparatePass(write), s.isMigration(write):
		return false
	case s.mayShareValue(publish, call):
		return true
	case write.Effect.Statement != nil && write.Effect.Statement.Returning: // a later call scans the row
		return true
	}
	return slices.ContainsFunc(publish.ArgLineage, loadsRow)
}

// isSeparatePass reports whether write is given no data, and the message consists of rows of other tables:
//
//	expireRuns(); for _, account := range stuckAccounts() { publish(account) }
func (s candidate) isSeparatePass(write recovery.Query) bool {
	publish, call := s.Site().Node(), write.Path[0].Node
	sent, stored := memo.Get(&s.inputs, publish, s.dataOf), memo.Get(&s.inputs, call, s.dataOf)
	switch {
	case len(stored.params) > 0, stored.from&(ir.FromMessage|ir.FromStored) != 0, runsClosure(call):
		return false
	case len(sent.params) > 0, publish.UsesResultOf(call), publish.SharesOrigin(call):
		return false
	}
	var reads []valueflow.Read
	for _, arg := range publish.ArgLineage {
		reads = append(reads, s.tracer.ReadsOf(s.Func, arg)...)
	}
	return len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool { return mayBeTableOf(write, r.TableID()) })
}

// mayShareValue reports whether the arguments of two calls have a common source, or those of
// one are constant or not traced.
func (s candidate) mayShareValue(publish, write *ir.Node) bool {
	switch {
	case publish.SharesOrigin(write), publish.UsesResultOf(write):
		return true
	case runsClosure(publish), runsClosure(write): // the closure has the arguments
		return true
	}
	sent, stored := memo.Get(&s.inputs, publish, s.dataOf), memo.Get(&s.inputs, write, s.dataOf)
	isUntraced := func(d callData) bool { return len(d.params) == 0 && d.from&(ir.FromMessage|ir.FromStored) == 0 }
	if isUntraced(sent) || isUntraced(stored) || sent.from&stored.from&^ir.FromConst != 0 {
		return true
	}
	// A caller may take two parameters from one entity, as in move(parcelID, userID). Only structs
	// of different types are told apart.
	return slices.ContainsFunc(sent.params, func(x *ir.Param) bool {
		return slices.ContainsFunc(stored.params, func(y *ir.Param) bool { return !x.Record || !y.Record || x.Type == y.Type })
	})
}

// callData holds the parameters and other sources from which the arguments of a call are computed.
type callData struct {
	params []*ir.Param
	from   ir.Sources
}

// dataOf traces the arguments of n. It omits the receiver,
// contexts and handles, which all calls share.
func (s candidate) dataOf(n *ir.Node) (d callData) {
	f := s.Func
	for i, arg := range n.ArgLineage {
		if i == 0 && n.Recv && n.Entry == nil { // that of a library may be a query with its operands
			continue
		}
		inputs := s.tracer.InputsAt([]ir.Call{{Func: f}}, arg)
		d.from |= inputs.Rest
		for _, r := range inputs.Params {
			switch param := &f.Params[r.Index]; {
			case f.Method && r.Index == 0:
			case param.Type == "Context" && !param.Request:
			case param.Class == "", param.Class == catalog.Message:
				d.params = append(d.params, param)
			}
		}
	}
	return d
}

func runsClosure(n *ir.Node) bool {
	return n.Dynamic.IsFunc() || slices.ContainsFunc(n.Args, (*ir.Value).IsFunc)
}

// mayBeTableOf reports whether table is that of q, or one of them is unknown.
func mayBeTableOf(q recovery.Query, table ir.TableID) bool {
	return table.Guess == "" || q.Effect.Table == "" || slices.ContainsFunc(q.Effect.TableIDs(), table.IsLikely)
}

// isAside reports whether the message of s is also sent without any of the writes, and does not
// stand for this one when it is made.
func (s candidate) isAside(write recovery.Query, writes []recovery.Query) bool {
	switch {
	case write.Path[0].Node.InLoop && !s.Site().Node().InLoop: // only an empty batch skips it
		return false
	case s.Site().Node().Kind == ir.NodeDefer: // it runs after the writes, wherever it is written
		return false
	case !s.publishesWithout(writes):
		return false
	case s.recordsOwnRow():
		return true
	case s.prog.Recovery.StartsOf(s.Site().Path[0]) == recovery.ByJob: // its failure may still end the job's work
		return false
	}
	failed := s.prog.Outcomes.After(write.Path[:1], outcome.Fails)
	return write.Path[0].Node.ErrResult && failed.Runs(s.Site().Path[:1]) == outcome.Always
}

// publishesWithout reports whether some path gets to the publish of s past all the writes.
func (s candidate) publishesWithout(writes []recovery.Query) bool {
	f, hasWrite := s.Func, map[int]bool{}
	for _, q := range writes {
		hasWrite[f.BlockOf(q.Path[0].Node)] = true
	}
	goal := f.BlockOf(s.Site().Node())
	next := func(block int) []int {
		if hasWrite[block] {
			return nil
		}
		return f.Blocks[block].Succs
	}
	return !hasWrite[goal] && cfg.Reaches(func(block int) bool { return block == goal }, next, 0)
}

// recordsOwnRow reports whether the callee that publishes goes on to insert a row for the same
// values. That row, rather than an earlier one, is what the message stands for:
//
//	func remind(id string) error { publish(id); return saveReminder(id) }
func (s candidate) recordsOwnRow() bool {
	for at, write := range s.siblingWrites(calleesOf(s.Site())) {
		if cfg.GraphOf(at.Func).AlwaysPrecedes(at.Node, write) && at.Node.SharesOrigin(write) &&
			s.inserts.At(ir.Call{Func: at.Func, Node: write}).IsValid() {
			return true
		}
	}
	return false
}

// nextRunPublishes applies if the code runs again, and nothing shows that it then omits the publish:
//
//	func poll(ctx context.Context, t *asynq.Task) error { setStatus(id, "waiting"); return enqueue(id) }
//	for range ticker.C { saveRates(fetch()); publish("rates.updated") }
func nextRunPublishes(s candidate) verdict.Reason {
	if !mayLoseMessage(s.Candidate) {
		return verdict.Reason{}
	}
	switch starts := s.prog.Recovery.StartsOf(s.Site().Path[0]); {
	case starts&recovery.ByOther != 0: // nothing need run it again
	case starts&recovery.ByJob != 0 && s.dropsFailure(): // the job is done, although the message is not sent
	case starts&recovery.ByTimer != 0 && !s.Site().PropagatesError(s.prog.Program) && len(s.earlierLookups()) == 0:
		// The error is dropped, and the next run reads nothing from which it could rebuild the message.
	case s.deselectsRow():
	default:
		return s.unlessRequired(verdict.FailureUnproven.With("the next run may send the message"))
	}
	return verdict.Reason{}
}

// dropsFailure reports whether the handler of s may succeed although the publish fails.
func (s candidate) dropsFailure() bool {
	site := s.Site()
	switch {
	case site.Dropped, site.Async(), s.Bits&acked != 0, s.Func.ErrResult < 0:
		return true
	case s.prog.Handlers.Context(s.Func.Symbol) != handlers.RedeliveredOnError: // a caller discards the error
		return true
	}
	return cfg.Reaches(followsSettlement, s.callersInHandler, site.Path[0]) || s.fateAfter(site).IsFinal()
}
