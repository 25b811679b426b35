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
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// redelivered applies if a failure causes a redelivery, which repeats the write and the publish:
//
//	if err := upsert(o); err != nil { return err }; return publish(o) // in a handler
//
// It is sound, given the conditions of redeliveryRepeats, unless the handler destroys or rejects its input.
func redelivered(s candidate) verdict.Reason {
	if s.prog.Handlers.Context(s.Func.Symbol) != handlers.RedeliveredOnError && !s.senderRetries() {
		return verdict.Reason{} // the function also runs where nothing redelivers
	}
	loss, inTask := s.lossInTask()
	if loss == outcome.Always || !inTask && s.hidesFailedEffect() || !s.redeliveryRepeats() {
		return verdict.Reason{}
	}
	if n := s.Second.Node(); loss != outcome.Never {
		return verdict.ErrorUnfollowed.With("the message may not be delivered again after " + n.Text).At(n.Pos.Start())
	}
	if n := s.deferredDelete(); n != nil {
		return verdict.ErrorUnfollowed.With(n.Text + " may delete what a redelivery needs").At(n.Pos.Start())
	}
	if n := s.rejectingLookup(); n != nil {
		return verdict.ErrorUnfollowed.With(n.Text + " may cause a redelivery to be rejected").At(n.Pos.Start())
	}
	if s.Bits&inserted != 0 && s.Category != beforeWrite && !s.republishesDuplicates(s.Candidate) {
		return verdict.ErrorUnfollowed.With("a redelivery gets past the insert, but may not send the same message")
	}
	if mayLoseMessage(s.Candidate) && s.dependsOnChange() {
		write := s.Other().Node()
		return verdict.ErrorUnfollowed.With("a redelivery may get another result from " + write.Text).At(write.Pos.Start())
	}
	for at := range cfg.Reachable(s.callersInHandler, s.Site().Path[0]) {
		if h, _ := s.prog.Handlers.Root(at.Func.Symbol); h.Doubt == catalog.DoubtUnresolved {
			return verdict.ErrorUnfollowed.With("the consumer may not redeliver a failed message").At(at.Func.Pos.Start())
		}
		if s.givesUpDelivery(at) {
			return verdict.ErrorUnfollowed.With("the message may not be delivered again after " + at.Node.Text).At(at.Node.Pos.Start())
		}
		if mayLoseMessage(s.Candidate) && s.testsOwnWrite(at) {
			return verdict.ErrorUnfollowed.With("a redelivery may skip " + at.Node.Text).At(at.Node.Pos.Start())
		}
	}
	for i, at := range s.Site().Path {
		// Only these functions can reject the delivery, or tell the library not to retry.
		mayGiveUp := i == 0 || at.Func.Any(func(n *ir.Node) bool { return n.FinalError() != "" })
		if mayGiveUp && !s.prog.Outcomes.FailureOf(at.Func, at.Node).IsComplete() {
			return verdict.ErrorUnfollowed.With("the message may not be delivered again after " + at.Node.Text).At(at.Node.Pos.Start())
		}
	}
	return verdict.Redelivered.Reason()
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
	case s.Site().StopsRedelivery(s.prog.Program):
		return false // its failure gives up the message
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
	return site.Effect != nil && site.Effect.Broker != "" && s.Bits&(wrote|committed) != 0 && site.PropagatesError(s.prog.Program)
}

// mayReturnEarly reports whether f, which is or encloses the function of s, may skip the
// publish because it finds what the first delivery wrote.
func (s candidate) mayReturnEarly(f *ir.Func) bool {
	stopsAfter := func(check paths.Bits) bool {
		return s.walker.MaySucceedWith(f.Symbol, check, wrote|committed|sent|outboxed, true)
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
	return cfg.MustCall(s.Func, site.Node()) && !slices.ContainsFunc(site.Path[1:], func(l ir.Call) bool { return c.prog.Summary.Reach(l.Func.Symbol).Has(ir.Reads) })
}

// deferredDelete returns a call that deletes from a source of the function of s even if the
// publish fails, or nil:
//
//	f, err := files.Get(id); ...; defer files.Delete(id); return publish(f)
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
				if deletesSource(m) && closure.BlockOf(m) == 0 {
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
			return n.HasEffect(func(e *ir.Effect) bool { return e.Drops }) && graph.RequiredSide(d.Index, graph.BlockOf(n)) == 1-d.Side
		}
		for n := range s.Func.Calls() {
			if guard.TestsResult(d.Block, n) && summary.CallReaches(s.prog.Summary, n, ir.Reads) && s.Func.Any(rejects) {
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
	f, graph := at.Func, cfg.GraphOf(at.Func)
	isWritten := func(r valueflow.Read) bool {
		for q := range s.prog.Recovery.EffectsBefore(s.Candidate) {
			columns, _ := q.Effect.Columns()
			isColumn := func(name string) bool { return store.SameColumn(name, r.Field) }
			if q.Effect.Kind == catalog.Write && q.Effect.Table == r.Table && slices.ContainsFunc(columns, isColumn) {
				return true
			}
		}
		return false
	}
	readsSetKey := func(get *ir.Node) bool {
		return get.KeyAccess != nil && get.KeyAccess.Op == ir.KeyGet && f.Any(func(set *ir.Node) bool {
			key := set.KeyAccess
			return key != nil && key.Op == ir.KeySet && key.Store == get.KeyAccess.Store && graph.Before(set, at.Node)
		})
	}
	return slices.ContainsFunc(graph.Decisions(at.Node), func(d cfg.Decision) bool {
		switch test := d.Block.DataTest(); {
		case d.If.TestsError(), s.publishesOtherwise(f, d):
			return false
		case test != nil && slices.ContainsFunc(s.tracer.ReadsOf(f, test.From), isWritten):
			return true
		}
		return cfg.HasNode(f, d.Index, readsSetKey)
	})
}
