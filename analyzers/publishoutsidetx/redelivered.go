package publishoutsidetx

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file holds the exemption for a write and a publish in a message handler, where a failure between
// them makes the broker deliver the message again:
//
//	if err := upsert(o); err != nil { return err }
//	return publish(o)
//
// That is safe on two conditions. The failure must cause a redelivery, which package settlement
// decides. And the second delivery must get to the publish although the first has made the write, which
// is decided here. In a candidate s, s.Site() is the publish and s.Other() the write or commit;
// redelivery.go defines the bits that describe the delivery.

// redelivered returns a safe reason if both conditions hold, an unknown one if either is in doubt,
// and the zero Reason if either fails.
//
// It does not ask whether a failed write skips the publish. So an event is called safe even if the
// error of its write is only logged.
func redelivered(s candidate) verdict.Reason {
	if s.prog.Handlers.Context(s.Func.Symbol) != handlers.RedeliveredOnError && !s.senderRetries() {
		return verdict.Reason{} // the function also runs where nothing redelivers
	}
	if !s.redeliveryRepeats() {
		return verdict.Reason{}
	}
	later := s.Site()
	if s.Category == beforeWrite {
		later = s.Other()
	}
	switch fate := s.fateAfter(later); {
	case fate.IsFinal():
		return verdict.Reason{}
	case !fate.IsRepeated():
		return mayNotRedeliverAfter(later.Node())
	}
	for _, doubt := range []func() verdict.Reason{s.doubtSecondDelivery, s.doubtCallers} {
		if why := doubt(); why.IsValid() {
			return why
		}
	}
	return verdict.Redelivered.Reason()
}

// fateAfter returns what becomes of the delivery if the effect w fails. If the call only queues a message,
// just a crash can come between the write and the publish, and the handler has no say in that.
func (c *checker) fateAfter(w paths.Witness) settlement.Fate {
	if settlement.IsOnlyQueued(w) && !w.Async() && !w.Dropped {
		return settlement.Redelivered
	}
	return c.messages.AfterFailure(w.Path)
}

// doubtSecondDelivery returns a reason if what the first delivery has done may change the course of the second.
func (s candidate) doubtSecondDelivery() verdict.Reason {
	if n := s.deferredDelete(); n != nil {
		return unfollowedAt(n, n.Text+" may delete what a redelivery needs")
	}
	if n := s.rejectingLookup(); n != nil {
		return unfollowedAt(n, n.Text+" may cause a redelivery to be rejected")
	}
	if s.Bits&inserted != 0 && s.Category != beforeWrite && !s.republishesDuplicates(s.Candidate) {
		return verdict.ErrorUnfollowed.With("a redelivery gets past the insert, but may not send the same message")
	}
	if mayLoseMessage(s.Candidate) && s.dependsOnChange() {
		write := s.Other().Node()
		return unfollowedAt(write, "a redelivery may get another result from "+write.Text)
	}
	return verdict.Reason{}
}

// doubtCallers returns a reason if s.Func, or a caller up to the handler, may prevent or skip the redelivery.
func (s candidate) doubtCallers() verdict.Reason {
	for at := range cfg.Reachable(s.callersInHandler, s.Site().Path[0]) {
		if followsSettlement(at) {
			return mayNotRedeliverAfter(at.Node)
		}
		if mayLoseMessage(s.Candidate) && s.testsOwnWrite(at) {
			return unfollowedAt(at.Node, "a redelivery may skip "+at.Node.Text)
		}
	}
	return verdict.Reason{}
}

// callersInHandler returns the calls of at.Func that a handler reaches, or nil if the delivery starts in at.Func.
func (c *checker) callersInHandler(at ir.Call) []ir.Call {
	if _, isRoot := c.prog.Handlers.Root(at.Func.Symbol); isRoot {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.prog.Calls.Edges().Callers[at.Func]), func(caller ir.Call) bool {
		return !c.prog.Handlers.Reaches(caller.Func.Symbol)
	})
}

// followsSettlement reports whether the function of a call has ended the delivery before it.
func followsSettlement(at ir.Call) bool {
	return at.Func.Any(func(n *ir.Node) bool {
		settles := n.Kind == ir.NodeCall && n.HasEffect((*ir.Effect).EndsRedelivery)
		return settles && cfg.GraphOf(at.Func).AlwaysPrecedes(n, at.Node)
	})
}

// mayNotRedeliverAfter returns the reason for a call whose failure is not shown to cause a redelivery.
func mayNotRedeliverAfter(n *ir.Node) verdict.Reason {
	return unfollowedAt(n, "the message may not be delivered again after "+n.Text)
}

// unfollowedAt returns the reason error-unfollowed at the position of n.
func unfollowedAt(n *ir.Node, detail string) verdict.Reason {
	return verdict.ErrorUnfollowed.With(detail).At(n.Pos.Start())
}

// redeliveryRepeats reports whether a failure that the handler reports leads to a second delivery
// that reaches the publish again.
func (s candidate) redeliveryRepeats() bool {
	switch {
	case s.Category == outsideTx && !s.enqueuesAfterWrite():
		return false // a redelivery makes up only for a job that follows its write
	case s.Category == insideTx: // only the branch for a duplicate has nothing to roll back
		return isDuplicateBranch(s.Candidate) && s.republishesDuplicates(s.Candidate)
	case s.Category == beforeWrite:
		return true
	case s.Bits&acked != 0:
		return false // the broker has already forgotten the message
	case s.Bits&inserted != 0 && !s.republishesDuplicates(s.Candidate) && !s.passesInserts():
		return false // the repeated insert fails before the publish
	case s.skipsRepeat(s.Candidate), s.skipsUnchanged():
		return false // the redelivery finds nothing to change
	}
	for f := s.Func; f != nil; f = s.prog.IR.Funcs[f.Parent] {
		if s.mayReturnEarly(f) {
			return false
		}
	}
	return true
}

// enqueuesAfterWrite reports whether s adds a job to a library's queue once the write is durable,
// and returns the error. A redelivery then repairs its loss as it does that of a publish.
func (s candidate) enqueuesAfterWrite() bool {
	site := s.Site()
	addsLibraryJob := site.Effect != nil && site.Effect.Broker != ""
	return addsLibraryJob && s.Bits&(wrote|committed) != 0 && site.PropagatesError(s.prog.Program)
}

// mayReturnEarly reports whether f, which is or encloses the function of s, may skip the
// publish because it finds what the first delivery wrote:
//
//	if exists(id) { return nil }; save(id); return publish(id)
func (s candidate) mayReturnEarly(f *ir.Func) bool {
	stopsAfter := func(check paths.Bits) bool {
		const ignoreErrorBranches = true
		return s.walker.MaySucceedWith(f.Symbol, check, wrote|committed|sent|outboxed, ignoreErrorBranches)
	}
	stopsAfterRead := func() bool { return stopsAfter(read) && !guard.ReadsDisjointTables(s.prog.Program, f) }
	switch {
	case f != s.Func:
		return stopsAfterRead()
	case s.alwaysPublishes(s.Candidate):
		return false
	}
	write := s.Other().Node()
	mustWrite := !cfg.MayBypass(f, write) && s.prog.Outcomes.PropagatesError(f, write)
	return stopsAfter(triedInsert) || (!mustWrite && stopsAfterRead())
}

// alwaysPublishes reports whether every successful path of the function calls the
// publisher, and the publisher reads nothing that could make it skip the message.
func (c *checker) alwaysPublishes(s *paths.Candidate) bool {
	site := s.Site()
	reads := func(at ir.Call) bool { return c.prog.Summary.Reach(at.Func.Symbol).Has(ir.Reads) }
	return cfg.MustCall(s.Func, site.Node()) && !slices.ContainsFunc(site.Path[1:], reads)
}

// deferredDelete returns a deferred call that deletes from a store which s.Func reads, or nil. The
// call runs even if the publish fails, so the second delivery may miss its input:
//
//	f, err := files.Get(id); ...; defer files.Delete(id); return publish(f)
//
// The store and the deletion are recognized by the text of the calls, so an alias of the store is missed.
func (s candidate) deferredDelete() *ir.Node {
	deletesSource := func(del *ir.Node) bool {
		source, method, ok := strings.Cut(del.Text, ".")
		return ok && del.Recv && heuristic.DeleteVerb.Matches(method) && s.Func.Any(func(read *ir.Node) bool {
			return read.DataResult && read.ErrResult && strings.HasPrefix(read.Text, source+".")
		})
	}
	for n := range s.Func.Calls() {
		if n.Kind != ir.NodeDefer || !cfg.GraphOf(s.Func).Before(n, s.Site().Node()) {
			continue
		}
		if deletesSource(n) {
			return n
		}
		if closure := s.prog.IR.Funcs[n.Static]; closure != nil && closure.Parent == s.Func.Symbol {
			for m := range closure.Calls() {
				if deletesSource(m) && closure.BlockOf(m) == 0 { // the entry block always runs
					return m
				}
			}
		}
	}
	return nil
}

// rejectingLookup returns a read whose result decides between the publish and giving up the
// message, or nil. It may find what the first delivery wrote:
//
//	if exists(id) { d.Reject(false); continue }; save(id); publish(id)
func (s candidate) rejectingLookup() *ir.Node {
	graph := cfg.GraphOf(s.Func)
	for _, d := range graph.Decisions(s.Site().Node()) {
		rejects := func(n *ir.Node) bool {
			otherSide := 1 - d.Side
			return n.HasEffect(func(e *ir.Effect) bool { return e.Drops }) && graph.RequiredSide(d.Index, graph.BlockOf(n)) == otherSide
		}
		for n := range s.Func.Calls() {
			isTestedRead := guard.TestsResult(d.Block, n) && summary.CallReaches(s.prog.Summary, n, ir.Reads)
			if isTestedRead && s.Func.Any(rejects) {
				return n
			}
		}
	}
	return nil
}

// testsOwnWrite reports whether the call at depends on a column or key that the first delivery has set:
//
//	if o.State == "paid" { return errPaid }; setState(o, "paid"); return publish(o)
func (s candidate) testsOwnWrite(at ir.Call) bool {
	f := at.Func
	return slices.ContainsFunc(cfg.GraphOf(f).Decisions(at.Node), func(d cfg.Decision) bool {
		switch test := d.Block.DataTest(); {
		case d.If.TestsError():
			return false
		case s.publishesOtherwise(f, d): // the other branch publishes too
			return false
		case test != nil && slices.ContainsFunc(s.tracer.ReadsOf(f, test.From), s.writesColumnOf):
			return true
		}
		return cfg.HasNode(f, d.Index, func(n *ir.Node) bool { return readsKeySetBefore(n, at) })
	})
}

// writesColumnOf reports whether a write before the publish of s sets the column that r reads.
func (s candidate) writesColumnOf(r valueflow.Read) bool {
	isColumn := func(name string) bool { return store.SameColumn(name, r.Field) }
	for query := range s.prog.Recovery.EffectsBefore(s.Candidate) {
		e := query.Effect
		columns, _ := e.Columns()
		if e.Kind == catalog.Write && r.SeemsToShareTable(e) && slices.ContainsFunc(columns, isColumn) {
			return true
		}
	}
	return false
}

// readsKeySetBefore reports whether get reads from a key-value store in which a key is set before call.
func readsKeySetBefore(get *ir.Node, call ir.Call) bool {
	if get.KeyAccess == nil || get.KeyAccess.Op != ir.KeyGet {
		return false
	}
	return call.Func.Any(func(set *ir.Node) bool {
		key := set.KeyAccess
		setsSameStore := key != nil && key.Op == ir.KeySet && key.Store == get.KeyAccess.Store
		return setsSameStore && cfg.GraphOf(call.Func).Before(set, call.Node)
	})
}
