package earlyack

import (
	"cmp"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// Run gives a verdict to every acknowledgement, and records receives without a handler.
//
// The state machine in rule.go follows each delivery and yields candidates: an ack with
// later work, or a failure with a later ack. A candidate is a finding if it has the facts of
// facts.go, and no exemption applies. Any other acknowledgement is safe only if package outcome
// shows that no failure of the work leads to it, and sites.go finds no other doubt.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	c.assessCandidates(c.walk())

	// The losses that the walk does not see.
	c.assessSteps()
	c.reportContextEnds()
	c.reportDroppingOptions()
	c.reportLostRetries()
	c.reportLostOutputs()
	c.reportPartialWrites()
	c.reportForwarders()
	c.reportBatchHandoffs()
	c.assessPollCommits()
	c.reportFanOuts()
	c.reportSocketForwarders()

	// The remaining sites.
	c.addExplicitAcks()
	c.addImplicitAcks()
	c.addReceives()

	if pass.Reports(category.NoReclaim) {
		c.reportUnreclaimed()
	}
}

// exemption returns the reason why s is not reported, if there is one. It is provisional if it only
// guesses from the surrounding code that the step is optional; assessSteps then has the last word.
func exemption(s candidate) (why verdict.Reason, provisional bool) {
	if why := verdict.FirstCase(s, autoAckOption, triggerOnly); why.IsValid() {
		return why, false
	}
	switch s.Category {
	case autoAck:
		why = verdict.FirstCase(s, takenForItem, caughtUpAfterCrash)
	case beforeEffect:
		why = verdict.FirstCase(s, queuedAck, ackedByFlush, readOnlyGoroutine, awaitedInLoop,
			backgroundHelper, handoffBesideWork, inProcessAlternative, caughtUpAfterCrash)
	case outOfOrder:
		why = verdict.FirstCase(s, sequentialAck)
	case onFailure, givenUp:
		if why := verdict.FirstCase(s, compensatedFailure, discardedError, optionalHelper); why.IsValid() {
			return why, true
		}
		why = verdict.FirstCase(s,
			// The step that failed is not the work of the message.
			failedSetup, acceptedRequest, failedLog, failedRecord, publishAfterWork, unusedRead,
			// The sender of a webhook may read the body rather than the status.
			unconfirmedResponse, failureInBody,
			// The message is given up on purpose.
			rejectedToDeadLetter, explicitReject,
			// The acknowledgement is that of another message.
			ackOfLaterPass)
		if !why.IsValid() { // nothing excuses it, but the loss may not be shown either
			why = s.missingFact(s.First)
		}
	}
	return why, false
}

func (c *checker) assessCandidates(candidates []paths.Candidate) {
	calls := c.compensatedCalls(candidates)
	var violations, accepted, foreign []paths.Candidate
	for s := range crash.Each(candidates, func(s paths.Candidate) string { return s.Func.Symbol }) {
		if s.Category == compensated {
			continue // it only contributes to calls
		}
		if isFailureLoss(&s) && c.messages.ReportsError(s.First) {
			continue // the work is the call that failed before, which is assessed on its own
		}
		why, provisional := exemption(candidate{&s, c.rule, calls})
		if kept := verdict.FirstCase(&s, c.keptMessage); kept.IsSafe() || kept.IsValid() && !why.IsValid() {
			why, provisional = kept, true
		}
		if why.Code == verdict.OptionalStep && isFailureLoss(&s) { // the step is not optional if it is retried
			why = c.blameRetry(s.First, why)
		}
		for _, at := range s.Site().Path {
			c.judged[at.Node] = c.judged[at.Node] || !provisional
		}
		switch declared := cmp.Or(verdict.FirstCase(s.Func, c.declaredLoss), c.acceptedCandidate(&s)); {
		case declared.IsValid():
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), declared)
			if !why.IsValid() {
				accepted = append(accepted, s)
				c.noteLoss(&s)
			}
		case !why.IsValid() && c.p.IR.Own[s.ReportedFrame().Func.Package]:
			violations = append(violations, s)
		case !why.IsValid():
			foreign = append(foreign, s)
			continue
		case !why.IsSafe() && c.p.Handlers.Reaches(s.Func.Symbol):
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), why)
		case why.Code == verdict.Polled, why.Code == verdict.PollerUnresolved, why.Code == verdict.RelayUnresolved:
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), why) // an endpoint has no other site
		default:
			continue // the acknowledgement is assessed on its own
		}
		c.hasCandidate[s.Func] = true
		for _, at := range s.Site().Path {
			c.hasCandidate[at.Func] = true
			if !slices.Contains(c.coveredCallees[s.Func], at.Func) {
				c.coveredCallees[s.Func] = append(c.coveredCallees[s.Func], at.Func)
			}
		}
	}
	for _, s := range paths.Innermost(violations, accepted, violations) {
		c.pass.Report(check.CandidateSite(verdict.Ack, &s), c.newFinding(&s))
		c.noteLoss(&s)
	}
	c.reportForeign(foreign)
}

// noteLoss records that s is reported, or would be if the user had not accepted it.
func (c *checker) noteLoss(s *paths.Candidate) {
	c.reported[s.ReportedFrame().Func] = true
	if isFailureLoss(s) {
		c.lostFailures = append(c.lostFailures, s.First.Path[:s.Depth()+1]...)
	}
}

type checker struct {
	rule
	// observations holds the acknowledgements that the walk has passed.
	observations []paths.Observation
	// hasCandidate holds the functions in which a candidate has become a site.
	hasCandidate map[*ir.Func]bool
	// coveredCallees holds, for the function of such a candidate, the functions on the way to its site.
	coveredCallees map[*ir.Func][]*ir.Func
	// reported holds the functions that have a finding.
	reported map[*ir.Func]bool
	// lostFailures holds the calls that lead to a dropped failure with a finding.
	lostFailures []ir.Call
	// judged holds the calls of the candidates whose verdict is not provisional.
	judged                  map[*ir.Node]bool
	unchecked, hidden       *check.Search
	handoffs                *check.Search
	keyWrites, scripts      *check.Probe
	counters                *check.Probe
	preconditions           *check.Probe
	givenHandlers           *check.Probe
	receives, brokerCommits *check.Probe
	waiting                 memo.Search[*ir.Func, bool]
	workedChannels          func() map[ir.Position]bool
	outputs                 memo.Map[string, output] // by path
	commits                 *check.Commits
	cacheFills              *check.CacheFills
	subjects                memo.Map[*ir.Func, []paths.Witness]
	callbackSubjects        memo.Map[*ir.Func, []paths.Witness]
}

func newChecker(pass *check.Pass) *checker {
	r := newRule(pass)
	c := &checker{rule: r, hasCandidate: map[*ir.Func]bool{}, reported: map[*ir.Func]bool{}, judged: map[*ir.Node]bool{}}
	c.unchecked = pass.NewSearch(c.uncheckedFunc, c.uncheckedEffect)
	c.coveredCallees = map[*ir.Func][]*ir.Func{}
	c.handoffs = pass.NewSearch(c.handoffIn, nil)
	c.hidden = pass.NewSearch(nil, c.hiddenEffect)
	c.keyWrites = pass.NewProbe(writesKey)
	c.preconditions = pass.NewProbe(isPrecondition)
	c.scripts, c.counters = pass.NewProbe(runsScript), pass.NewProbe(mayCount)
	c.givenHandlers = pass.NewProbe(r.callsGivenHandler)
	c.receives, c.brokerCommits = pass.NewProbe(check.HasEffect(catalog.Receive)), pass.NewProbe(commitsTransaction)
	c.workedChannels = sync.OnceValue(c.channelsWithWork)
	c.commits, c.cacheFills = pass.NewCommits(), pass.NewCacheFills()
	return c
}

// walk runs the state machine over the program and returns the candidates.
func (c *checker) walk() []paths.Candidate {
	w, candidates := c.pass.WalkAll(c.rule)
	if t := c.pass.Trace; t != nil {
		t.Steps = slices.DeleteFunc(t.Steps, func(s paths.Step) bool { return !c.p.Handlers.Reaches(s.Path[0].Func.Symbol) })
	}
	c.observations = w.Observations()
	for i := range candidates {
		c.pointAtOption(&candidates[i])
	}
	return candidates
}

// pointAtOption moves an automatic acknowledgement from a helper that only reads the library's channel
// to the call that turns it on, where it is if the handler reads that channel itself.
func (c *checker) pointAtOption(s *paths.Candidate) {
	h, _ := c.p.Handlers.Root(s.Func.Symbol)
	dequeuesInHelper := h.Receive != nil && h.Receive.Delivery && h.Receive != h.Loop
	if s.Category == autoAck && dequeuesInHelper && s.First.Node() == h.Loop && s.First.Leaf() == h.ModeCall.Node {
		s.First = paths.Witness{Path: []ir.Call{h.ModeCall}}
	}
}
