package publishoutsidetx

import (
	"cmp"
	"go/token"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/crash"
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
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// The rule looks for a change of state and a message about it that can fail separately:
//
//	db.Exec("UPDATE orders SET state = 'paid' ...")
//	// A crash here loses the event.
//	nc.Publish("order.paid", body)
//
// It runs in these steps:
//
//  1. Walk the paths of the program (newChecker). The state machine in rule.go gives each effect
//     a role (roleOf in roles.go) and yields candidates: a write and a publish that no transaction
//     covers (trackPairs in pairing.go), or an outbox row that may not commit with its change
//     (trackOutbox in outbox.go, then refine in obligations.go). It also records each publish
//     that it passes as an observation, with the reason that holds if no candidate covers it.
//  2. Look for a reason not to report each candidate (exemption). The first case that applies
//     decides: a loss that the user accepts, and then those that undeclaredExemption lists. A case
//     may make the site safe or unknown. The last one asks for the facts that a finding needs
//     (missingFact in facts.go). A broken outbox has a shorter list, without that case.
//  3. Report the candidates that have no such reason (reportCandidates). If one lies in a helper
//     of another, only the inner one is reported.
//  4. Report the functions that can roll back a change and still return no error
//     (reportSkippedCommits in commits.go).
//  5. Give each observation that no candidate covers its reason, unless the walk may have missed
//     something (addObservedSites and confirm in sites.go). Most safe verdicts arise here. So does
//     the unknown one for a publish after a write that the walk did not pair with it (missedWrite).
//  6. Mark as unknown the calls that may publish but that the walk did not reach or understand
//     (addUnanalyzedSites in sites.go).
//  7. Add the writes whose own row a relay publishes (addRelayedRows in relays.go).
//
// The categories of a finding are decided in these files:
//
//	dual-write            a publish follows a write outside any transaction: pairing.go
//	after-commit          a publish follows a commit: pairing.go
//	inside-tx             a publish precedes the commit: pairing.go, transactions.go
//	before-write          a write follows a publish: pairing.go
//	outbox-outside-tx     the row and the change commit apart: pairing.go, obligations.go
//	outbox-error-ignored  a failure to store the row is dropped: obligations.go
//	outbox-uncommitted    the transaction is not committed: obligations.go, commits.go
//
// The catalog says whether a call is a publish or stores an outbox row. A library's job is a publish
// if the call commits it by itself, as River's Insert does, and a row if it takes a transaction, as
// InsertTx does.
//
// Two later steps can change the category. withDescribedWrite in facts.go makes it dual-write if the
// commit is only that of a migration, and markDatabaseJob in message.go makes it outbox-outside-tx
// for a row of the module's own job table.
//
// The reason codes that -sites prints are decided in these files. Where several give a code, its
// detail tells them apart. Package verdict says which of them are safe, and which unknown.
//
//	no-prior-write, outbox-in-tx          pairing.go, unless sites.go finds a doubt
//	outbox-wake-up                        likewise, and exemptions.go
//	relay                                 relays.go, pairing.go, exemptions.go
//	relay-unresolved                      relays.go, recovered.go, outboxdoubts.go
//	declared-delivery                     intent.go, for exemptions.go and sites.go
//	declared-cdc, resent, telemetry-name  exemptions.go
//	declared-cache, search-index          pairing.go
//	auxiliary-name                        exemptions.go, pairing.go, missedwrites.go
//	notification-name                     optional.go
//	best-effort                           optional.go, sites.go
//	redelivered                           redelivered.go
//	swept, declared-polled                recovered.go
//	polled, poller-unresolved             recovered.go, relays.go
//	error-unfollowed                      redelivered.go, obligations.go
//	failure-unproven                      facts.go, samework.go
//	unrelated-write                       facts.go, laterwrites.go, exemptions.go, transactions.go,
//	                                      missedwrites.go, outboxdoubts.go, relays.go, samework.go,
//	                                      obligations.go
//	handle-unresolved                     obligations.go, commits.go, pairing.go, outboxdoubts.go
//	caller-transaction                    transactions.go, pairing.go, missedwrites.go
//	outbox-name                           outboxdoubts.go, exemptions.go
//	error-path, sql-unresolved            missedwrites.go
//	caller-unresolved, callee-unresolved  missedwrites.go, sites.go
//	effect-by-name, unread-publish        sites.go
//
// The codes that all rules share, such as limit and not-visited, come from package check.

// Run gives a verdict to every publish and outbox write.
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
	defer crash.Blame(&s.Func.Symbol)
	if why := verdict.FirstCase(s, declaredLoss); why.IsValid() {
		return why
	}
	return undeclaredExemption(s)
}

// undeclaredExemption is like exemption, as if the user had not accepted the loss of the message.
func undeclaredExemption(s candidate) verdict.Reason {
	if isObligation(s.Candidate) { // whoever wrote an outbox wants it to work, so no guess excuses it
		return verdict.FirstCase(s, forwarderPair, undrainedTable, untracedHandle, appendedChange, startupWrite, laterRound, repeatedJob)
	}
	return verdict.FirstCase(s,
		// The settings, or the shape of a relay, settle it (exemptions.go).
		forwarderPair, capturedChange,
		// The message does not describe this write (laterwrites.go for the first, then exemptions.go).
		unrelatedLaterWrite, logWrite, nonEvent, reply, awaitedRequest, startupWrite,
		// The transaction is not where the walk assumes (transactions.go).
		calleeTransaction, jobInCallerTransaction,
		// The event is durable in another way (exemptions.go).
		outboxInLoop, firstAttempt, periodicResend, scheduledJob,
		// The code appears to accept the loss (optional.go).
		optionalMessage,
		// Other code makes up for it (recovered.go).
		recovered,
		// Nothing excuses it, but the failure is not shown either (facts.go).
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
	// messages says whether a message comes again after a failure.
	messages *settlement.Evaluator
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
	buses                                                  memo.Search[*ir.Func, verdict.Reason] // see busBehind
	// rows finds the outbox writes, and otherEffects what else a function does.
	rows, otherEffects *check.Probe
	schemaChanges      *check.Probe
	cacheFills         *check.CacheFills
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
	c.cacheFills = pass.NewCacheFills()
	c.messages = settlement.NewEvaluator(c.prog.Program, c.prog.Recovery)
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
		for _, isDoubtful := range []bool{true, false} { // the pass lets a proven finding replace a doubtful one
			c.reportAlike(inHelper, slices.DeleteFunc(slices.Clone(violations), func(s paths.Candidate) bool {
				return s.Category != category || s.IsDoubtful() != isDoubtful
			}))
		}
	}
}

// reportAlike reports violations of one category. inHelper holds the findings that several callers share.
func (c *checker) reportAlike(inHelper map[*ir.Node]*finding.Finding, violations []paths.Candidate) {
	var found []finding.Finding
	sites := map[token.Position]check.Site{}
	for _, s := range violations {
		f := c.newFinding(&s)
		markDatabaseJob(&f, &s)
		f.Flow = append(f.Flow, c.otherSteps(&s)...)
		at := s.Site().Path[s.Site().GoroutineDepth()]
		if inHelper[at.Node] == nil {
			first := check.NewFinding(at, Name, s.Category, "")
			inHelper[at.Node] = &first
		}
		if at != s.ReportedFrame() {
			f.InHelper = inHelper[at.Node]
		}
		if s.Category == outsideTx { // if it is reported at the change, its row must not get a safe site of its own
			c.pass.Cover(rowOf(&s).Path)
		}
		site := publishSite(&s)
		site.HasMoreSends = !c.allSendsOf(&s, func(send []ir.Call) bool {
			site.Sends = append(site.Sends, send)
			return true
		})
		found, sites[f.Pos] = append(found, f), site
	}
	for _, f := range finding.Dedup(found) {
		c.pass.Report(sites[f.Pos], f)
	}
}

func publishSite(s *paths.Candidate) check.Site {
	return check.Site{Kind: verdict.Publish, At: s.ReportedFrame(), Calls: s.Site().Path, Related: s.Other().Path}
}
