package publishoutsidetx

import (
	"cmp"
	"go/token"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Run gives a verdict to every publish and outbox write.
//
// The state machine of rule.go yields candidates: a write and a publish that are not atomic.
// A candidate is a finding if it has the facts of facts.go, and no exemption applies. Every other
// publish is safe unless sites.go finds a doubt.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	c.reportCandidates()
	c.reportSkippedCommits()
	c.addObservedSites()
	c.addUnanalyzedSites()
	c.addRelayedRows()
}

// exemption returns the reason why s is not reported, if there is one.
func exemption(s candidate) verdict.Reason {
	if why := verdict.FirstCase(s, declaredLoss); why.IsValid() {
		return why
	}
	return undeclaredExemption(s)
}

// undeclaredExemption is like exemption, as if the user had not accepted the loss of the message.
func undeclaredExemption(s candidate) verdict.Reason {
	if isObligation(s.Candidate) { // whoever wrote an outbox wants it to work, so no guess excuses it
		return verdict.FirstCase(s, forwarderPair, undrainedTable, untracedHandle, startupWrite, repeatedJob)
	}
	return verdict.FirstCase(s,
		// The settings, or the shape of a relay, settle it.
		forwarderPair, capturedChange,
		// The message does not describe this write.
		unrelatedLaterWrite, logWrite, nonEvent, reply, awaitedRequest, startupWrite,
		// The transaction is not where the walk assumes.
		calleeTransaction, jobInCallerTransaction,
		// The event is durable in another way.
		outboxInLoop, firstAttempt, periodicResend, scheduledJob,
		// The code appears to accept the loss.
		optionalMessage,
		// Other code makes up for it.
		recovered,
		// Nothing excuses it, but the failure is not shown either.
		missingFact)
}

type checker struct {
	pass       *check.Pass
	prog       *engine.Result
	walker     *paths.Walker
	tracer     *valueflow.Tracer
	forwarders *recovery.Forwarders
	// candidates are the non-atomic pairs of a write and a publish. exemptions
	// holds, for each, the reason why it is not reported, if any.
	candidates []paths.Candidate
	exemptions []verdict.Reason
	// withoutOutbox holds the publishes in helpers that a violation reaches after
	// a write with no outbox row.
	withoutOutbox map[*ir.Node]verdict.Reason
	// brokenOutboxes finds the writes to an outbox whose relay fails an obligation.
	brokenOutboxes *check.Search
	// txEnds finds the transactions that are not committed.
	txEnds *check.Commits
	// held are the candidates of the category heldChange, and skippedCommits the functions that may
	// not commit one.
	held           []paths.Candidate
	skippedCommits map[*ir.Func]verdict.Reason
	inboxInserts   func() map[*ir.Node]bool
	// keepsWrites holds whether a function is a dispatcher or fills a cache.
	keepsWrites memo.Map[*ir.Func, bool]
	getters     memo.Map[*ir.Func, bool] // see createsDefault
	// inputs holds the results of dataOf.
	inputs memo.Map[*ir.Node, callData]
	// callersCommit holds whether the callers of a function commit after it has failed.
	callersCommit map[*ir.Func]outcome.Answer

	// Searches that confirm a safe verdict.
	reads, writes, inserts, callerTxs, unconfirmedOutboxes *check.Search
	commits                                                *check.Probe
	// rows finds the outbox writes, and otherEffects what else a function does.
	rows, otherEffects *check.Probe
	schemaChanges      *check.Probe
}

// newChecker walks the program and assesses the candidates.
func newChecker(pass *check.Pass) *checker {
	c := &checker{pass: pass, prog: pass.Prog, tracer: valueflow.NewTracer(pass.Prog.Values)}
	c.withoutOutbox = map[*ir.Node]verdict.Reason{}
	c.callersCommit = map[*ir.Func]outcome.Answer{}
	c.brokenOutboxes = pass.NewSearch(nil, c.brokenOutbox)
	c.reads = pass.NewSearch(nil, readsRows)
	c.writes = pass.NewSearch(nil, c.possibleWrite)
	c.inserts = pass.NewSearch(nil, insertsRow)
	c.callerTxs = pass.NewSearch(c.callerTransaction, nil)
	c.unconfirmedOutboxes = pass.NewSearch(nil, c.unconfirmedOutbox)
	c.commits = pass.NewProbe(check.HasEffect(catalog.Commit))
	c.rows, c.otherEffects = pass.NewProbe(check.HasEffect(catalog.OutboxWrite)), pass.NewProbe(hasOtherEffect)
	c.schemaChanges = pass.NewProbe(changesSchema)
	c.txEnds = pass.NewCommits()
	c.forwarders = c.prog.Recovery.Forwarders()
	c.skippedCommits, c.inboxInserts = map[*ir.Func]verdict.Reason{}, sync.OnceValue(c.findInboxInserts)
	var all []paths.Candidate
	c.walker, all = pass.WalkAll(rule{c})
	for _, s := range all {
		if s.Category == heldChange {
			c.held = append(c.held, s)
		} else {
			c.candidates = append(c.candidates, s)
		}
	}
	for i := range c.candidates {
		c.exemptions = append(c.exemptions, exemption(candidate{&c.candidates[i], c}))
	}
	return c
}

func (c *checker) reportCandidates() {
	var violations, accepted []paths.Candidate
	for i, s := range c.candidates {
		why := c.exemptions[i]
		if why.Code == verdict.DeclaredDelivery && !undeclaredExemption(candidate{&s, c}).IsValid() {
			accepted = append(accepted, s)
		}
		if why.IsSafe() && why.Code != verdict.DeclaredDelivery {
			why = cmp.Or(c.pass.LimitBefore(s.Site().Path), why)
		}
		switch {
		case why.Code == verdict.UnrelatedWrite && s.Category == beforeWrite && !mayAnnounceRemoval(&s):
		// An unrelated write after a publish is normal. The publish is assessed on its own.
		case why.IsValid():
			c.pass.Add(publishSite(&s), why)
		case c.prog.IR.Own[s.ReportedFrame().Func.Package]:
			violations = append(violations, candidate{&s, c}.withDescribedWrite())
			write := s.Other().ReportedFrame().Node
			for _, at := range c.otherPublishes(&s, len(s.Site().Path)-1) {
				c.withoutOutbox[at.Node] = verdict.UnrelatedWrite.With(write.Text).At(write.Pos.Start())
			}
		}
	}
	c.report(paths.Innermost(violations, accepted, c.candidates))
}

// report turns violations into findings.
func (c *checker) report(violations []paths.Candidate) {
	inHelper := map[*ir.Node]*finding.Finding{}
	// A call has one finding: that of the first category in this order.
	for _, category := range []string{insideTx, outsideTx, uncommitted, errorIgnored, afterCommit, dualWrite, beforeWrite} {
		var found []finding.Finding
		sites := map[token.Position]check.Site{}
		for _, s := range violations {
			if s.Category == category {
				f := c.newFinding(&s)
				markDatabaseJob(&f, &s)
				f.Flow = append(f.Flow, c.otherSteps(&s)...)
				at := s.Site().Path[s.Site().GoroutineDepth()]
				if inHelper[at.Node] == nil {
					first := check.NewFinding(at, Name, category, "")
					inHelper[at.Node] = &first
				}
				if at != s.ReportedFrame() {
					f.InHelper = inHelper[at.Node]
				}
				site := publishSite(&s)
				site.HasMoreSends = !c.allSendsOf(&s, func(send []ir.Call) bool {
					site.Sends = append(site.Sends, send)
					return true
				})
				found, sites[f.Pos] = append(found, f), site
			}
		}
		for _, f := range finding.Dedup(found) {
			c.pass.Report(sites[f.Pos], f)
		}
	}
}

func publishSite(s *paths.Candidate) check.Site {
	return check.Site{Kind: verdict.Publish, At: s.ReportedFrame(), Calls: s.Site().Path, Related: s.Other().Path}
}
