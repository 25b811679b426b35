package earlyack

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Run gives a verdict to every acknowledgement, and records receives without a handler.
//
// The state machine in rule.go follows each delivery and yields candidates: an ack with
// later work, or a failure with a later ack. A candidate is a finding unless an exemption
// applies. foreign.go moves those in dependencies to the module's handlers, loststeps.go adds
// the failures beside other work, lostwork.go the dropped errors that the walk does not follow,
// lostretries.go the failures that the broker does not redeliver, and
// handoffs.go and sockets.go the handoffs and writes that the walk does not see.
// Every other acknowledgement is safe unless sites.go finds a doubt.
func Run(pass *check.Pass) {
	c, candidates := newChecker(pass)
	c.reportCandidates(candidates)
	c.reportLostSteps()
	c.reportLostWork()
	c.reportLostRetries()
	c.reportForwarders()
	c.reportFanOuts()
	c.reportSocketForwarders()
	c.addExplicitAcks()
	c.addImplicitAcks()
	c.addReceives()
}

// exemption returns the reason why s is not reported, if there is one.
func exemption(s candidate) verdict.Reason {
	return verdict.FirstCase(s, removalFromList, failureBetweenAttempts, compensatedFailure, localExemption)
}

// localExemption tries the exemptions that do not depend on other candidates.
func localExemption(s candidate) verdict.Reason {
	if why := verdict.FirstCase(s, autoAckOption, triggerOnly); why.IsValid() {
		return why
	}
	switch s.Category {
	case autoAck:
		return verdict.Reason{}
	case beforeEffect:
		return verdict.FirstCase(s, ackedByFlush, readOnlyGoroutine, backgroundHelper, handoffBesideWork, inProcessAlternative)
	case onFailure, givenUp:
		return verdict.FirstCase(s,
			// The step that failed is not the work of the message.
			discardedError, acceptedRequest, failedLog, failedRecord, publishAfterWork, unusedRead, optionalHelper, droppedByCaller,
			// The code may still cause a redelivery, in a way that the walk does not follow.
			failureAsResult, retriedInPlace, requeuedElsewhere, refusedElsewhere, unconfirmedResponse,
			failureInBody, refusedCount,
			// The message is given up on purpose.
			rejectedToDeadLetter, explicitReject)
	}
	return verdict.FirstCase(s, sequentialAck)
}

func (c *checker) reportCandidates(candidates []paths.Candidate) {
	calls := compensatedCalls(candidates)
	var violations, foreign []paths.Candidate
	for _, s := range candidates {
		if s.Category == compensated {
			continue // it only contributes to calls
		}
		subject := candidate{&s, c.rule, calls}
		why, declared := exemption(subject), verdict.FirstCase(s.Func, c.declaredLoss)
		if !verdict.FirstCase(subject, compensatedFailure, optionalHelper, discardedError, droppedByCaller, refusedElsewhere).IsValid() {
			for _, at := range s.Site().Path {
				c.judged[at.Node] = true
			}
		}
		switch {
		case declared.IsValid():
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), declared)
		case !why.IsValid() && c.p.IR.Own[s.ReportedFrame().Func.Package]:
			violations = append(violations, s)
		case !why.IsValid():
			foreign = append(foreign, s)
			continue
		case !why.IsSafe() && c.p.Handlers.Reaches(s.Func.Symbol):
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), why)
		default:
			continue // the acknowledgement is assessed on its own
		}
		c.hasCandidate[s.Func] = true
		for _, at := range s.Site().Path {
			c.hasCandidate[at.Func] = true
		}
	}
	for _, s := range paths.Innermost(violations, violations) {
		c.pass.Report(check.CandidateSite(verdict.Ack, &s), c.newFinding(&s))
		c.reported[s.ReportedFrame().Func] = true
	}
	c.reportForeign(foreign)
}

type checker struct {
	rule
	walker *paths.Walker
	// hasCandidate holds the functions in which a candidate has become a site.
	hasCandidate map[*ir.Func]bool
	// reported holds the functions that have a finding.
	reported map[*ir.Func]bool
	// judged holds the calls of the candidates, except those that are excused only because the
	// delivery has other work, or its endpoint can refuse it. loststeps.go takes a second look at these.
	judged                                map[*ir.Node]bool
	unchecked, hidden, keyWrites, scripts *check.Search
	plainAcks                             func() map[*ir.Node]bool
}

// newChecker walks the program and returns the candidates.
func newChecker(pass *check.Pass) (*checker, []paths.Candidate) {
	r := newRule(pass)
	w, candidates := pass.WalkAll(r)
	if t := pass.Trace; t != nil {
		t.Steps = slices.DeleteFunc(t.Steps, func(s paths.Step) bool { return !r.p.Handlers.Reaches(s.Path[0].Func.Symbol) })
	}
	c := &checker{rule: r, walker: w, hasCandidate: map[*ir.Func]bool{}, reported: map[*ir.Func]bool{}, judged: map[*ir.Node]bool{}}
	c.unchecked = pass.NewSearch(nil, c.uncheckedEffect)
	c.hidden = pass.NewSearch(nil, c.hiddenEffect)
	c.keyWrites = pass.NewSearch(nil, writesKey)
	c.scripts = pass.NewSearch(nil, runsScript)
	c.plainAcks = sync.OnceValue(c.findPlainAcks)
	return c, candidates
}
