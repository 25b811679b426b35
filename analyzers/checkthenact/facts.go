package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the facts that make a test of a store a duplicate check that can fail. The searches
// show that
//
//  1. the test decides whether an effect runs, and is not atomic with it.
//
// Most such tests are ordinary logic. One is a finding only if also
//
//  2. its key comes from the message (untracedKey, keyOfOtherOrigin),
//  3. a record writes what it reads (recordOfOtherKey, and guard.Racy for a test that the walk has not seen), and
//  4. in a job, its store has no other use (storeWithOtherUse).
//
// A claim that fails an obligation needs no such facts, since its author has stated its purpose.

// missingFact returns a reason if the check of a walk lacks one of the facts. The site is then
// a question, and never safe. The walk starts only at a check with a traced key.
func (a *assessment) missingFact() verdict.Reason {
	g := a.check
	if a.isInbox() {
		return verdict.Reason{}
	}
	return verdict.FirstCase(storeTest{a.checker, ir.Call{Func: g.Func, Node: g.Node}}, storeWithOtherUse)
}

// A storeTest is a call whose result may skip an effect.
type storeTest struct {
	*checker
	ir.Call
}

// missingFact is like [assessment.missingFact] for a test that is found from the write behind it.
func (t storeTest) missingFact() verdict.Reason {
	return verdict.FirstCase(t, keyOfOtherOrigin, storeWithOtherUse)
}

// untracedKey recognizes a check whose key is not known to come from the message, such as
// isProcessed(current). It may test something other than this delivery.
func untracedKey(g *guard.Check) verdict.Reason {
	if g.Keyed {
		return verdict.Reason{}
	}
	return verdict.ValueUnresolved.With("the key of the check")
}

// keyOfOtherOrigin recognizes a test in a scheduled job, whose message names nothing, and one that is
// given only constants:
//
//	if !enabled("alerts") { return nil }
func keyOfOtherOrigin(t storeTest) verdict.Reason {
	hasOnlyConstants := len(t.Node.Origins) == 0 && !t.checks.CallUsesMessage(t.Func, t.Node) && len(t.checks.Accesses(t.Func, t.Node)) > 0
	if hasOnlyConstants || t.p.Recovery.StartsOf(t.Call) == recovery.ByTimer {
		return verdict.FailureUnproven.With("the key of " + t.Node.Text + " does not come from the message")
	}
	return verdict.Reason{}
}

// recordOfOtherKey recognizes a write to the store of the check that may record something else. Either it
// does not use its key, as in seen[id] and then seen["last"] = true, or it cannot follow the check within
// their function. The walk then got there in another call or iteration, which has its own key.
func (a *assessment) recordOfOtherKey(s *paths.Candidate) verdict.Reason {
	record := s.First
	if s.Category == recordOutside {
		record = s.Second
	}
	g, at := a.check, callInCheckFunc(a.check, record)
	isBesideCheck := at.Func == g.Func && at.Node != g.Node && at.Node.Kind == ir.NodeCall
	inOtherCall := isBesideCheck && !cfg.GraphOf(g.Func).Precedes(g.Node, at.Node)
	return purposeIf(inOtherCall || !a.recordsKey(record), "the record may have another key")
}

// storeWithOtherUse recognizes a job's test of a table that is more than a record of jobs:
//
//	if rate, err := loadRate(currency); err == nil { return rate }
//	if export.Status != "queued" { return nil } // an endpoint creates and lists the exports
//
// A job library gives a job to one worker at a time, and such a test is usually part of the work.
func storeWithOtherUse(t storeTest) verdict.Reason {
	if t.p.Recovery.StartsOf(t.Call)&recovery.ByOther != 0 || !t.p.Handlers.Reaches(t.Func.Symbol) {
		return verdict.Reason{}
	}
	isOutsideJobs := func(x guard.Access) bool { // any table may be pruned
		return x.Op != ir.KeyDelete && !t.p.Handlers.Reaches(x.Func.Symbol) && !t.p.Handlers.IsDeadCode(x.Func)
	}
	for _, x := range t.lookups() {
		switch {
		case x.External, slices.ContainsFunc(x.Names, t.p.IR.Catalog.InboxTable):
		case t.returnsStoredData(x), slices.ContainsFunc(t.accessesByStore()[x.Names[0]], isOutsideJobs):
			return verdict.FailureUnproven.With(x.Names[0] + " may hold more than the processed jobs")
		}
	}
	return verdict.Reason{}
}

// lookups returns the accesses of the test, or of the calls that have loaded what it examines.
func (t storeTest) lookups() []guard.Access {
	accesses := t.checks.Accesses(t.Func, t.Node)
	for _, o := range t.Node.DirectOrigins {
		if o.Kind == ir.OriginCall && o.Index >= 0 && len(accesses) == 0 {
			accesses = t.checks.Accesses(t.Func, t.Func.Node(o.Index))
		}
	}
	return accesses
}

// returnsStoredData reports whether the function of the test returns a value that the lookup x has read.
func (t storeTest) returnsStoredData(x guard.Access) bool {
	f, tracer := t.Func, valueflow.NewTracer(t.p.Values)
	isOwn := func(r valueflow.Read) bool { return slices.Contains(x.Names, r.Table) }
	for i, result := range f.ResultLineage {
		if i != f.ErrResult && i != f.BoolResult && slices.ContainsFunc(tracer.ReadsOf(f, result), isOwn) {
			return true
		}
	}
	return false
}
