package outcome

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file defines the outcomes that can be assumed of the subject, the last call of a question's
// path, and applies one when the evaluation gets to that call. The results of the subject are those of
// a reply (see replies.go), adjusted for the libraries that report an outcome in a way of their own.

// An Outcome is what is assumed of a call.
type Outcome uint8

// The outcomes.
const (
	// Succeeds means only that there is no error.
	Succeeds Outcome = iota
	// Fails means that the server cannot be reached, or that a function returns some error.
	Fails
	// Conflicts means that an insert violates a unique key, or a condition fails with an error.
	Conflicts
	// OneRow means that a row is changed or found: a count is 1 and a bool is true.
	OneRow
	// NoRow means that none is: a count is 0, a bool is false, and scanning the row is an error.
	NoRow
	// TwoRows means that an upsert of MySQL changes an existing row, which it counts twice.
	TwoRows
	// NotInserted means that an upsert returns an existing row, with a flag that says so.
	NotInserted
	// NotFound means that a call reports the absence of a row as an error.
	NotFound
	// Rejected means that an asynchronous publish is queued, and the broker then refuses it.
	Rejected
	// Declined means that a limiter, lock, breaker or provider turns the call down: a bool is
	// false, and there is an error.
	Declined

	// failsWithAnyError stands for Fails in a reply if the [ErrorKind] is AnyError.
	failsWithAnyError
	// failsWithRefusal stands for Fails in a reply if the [ErrorKind] is Refusal.
	failsWithRefusal
	// failsInServer stands for Fails in a reply if the [ErrorKind] is ServerOutage or TemporaryOutage.
	failsInServer
	// failsPlainly stands for Fails in a reply if the [ErrorKind] is PlainOutage.
	failsPlainly
	// failsUnnamed stands for Fails in a reply if the [ErrorKind] is UnnamedError, and the next for UnnamedServerError.
	failsUnnamed
	failsUnnamedInServer
	// failsAtTimeout stands for Fails in a reply if the [ErrorKind] is Timeout, and the next for Shutdown.
	failsAtTimeout
	failsAtShutdown
)

// An ErrorKind says with which errors a subject fails.
type ErrorKind uint8

// The kinds of error.
const (
	// UsualError is an outage for a library, and any error for another function.
	UsualError ErrorKind = iota
	// AnyError may also be a conflict, a missing row or one of the program's own errors.
	AnyError
	// Refusal is that of a server that does not execute a statement, perhaps because of a conflict.
	Refusal
	// Outage is the plain error of a driver, even if the subject is a function of the program.
	Outage
	// ServerOutage is like Outage, but is not the cancellation or the deadline of a context.
	ServerOutage
	// TemporaryOutage is like ServerOutage, but also fails each test by which the code picks the errors that it calls permanent.
	TemporaryOutage
	// PlainOutage is like Outage, but has only a message or code that is known to stand for one.
	PlainOutage
	// UnnamedError equals no sentinel, code or message, and has no type that a test names. A test that
	// it leaves open is one that the evaluator cannot decide for any error.
	UnnamedError
	// UnnamedServerError is like UnnamedError, but has the type of a server's error.
	UnnamedServerError
	// UnlistedError is like UnnamedError, but also equals no member of a list whose members are not known.
	UnlistedError
	// Timeout is context.DeadlineExceeded. The nearest timeout that the evaluated code has set for the subject has passed.
	Timeout
	// Shutdown is context.Canceled. Every context has ended.
	Shutdown
)

// subjectReply returns the reply of a subject that has the outcome o, with the kind of error that r asks about.
func (r *run) subjectReply(o Outcome) *value {
	switch {
	case o == Fails && r.Error == AnyError:
		return replyOf(failsWithAnyError)
	case o == Fails && r.Error == Refusal:
		return replyOf(failsWithRefusal)
	case o == Fails && (r.Error == ServerOutage || r.Error == TemporaryOutage):
		return replyOf(failsInServer)
	case o == Fails && r.Error == PlainOutage:
		return replyOf(failsPlainly)
	case o == Fails && (r.Error == UnnamedError || r.Error == UnlistedError):
		return replyOf(failsUnnamed)
	case o == Fails && r.Error == UnnamedServerError:
		return replyOf(failsUnnamedInServer)
	case o == Fails && r.Error == Timeout:
		return replyOf(failsAtTimeout)
	case o == Fails && r.Error == Shutdown:
		return replyOf(failsAtShutdown)
	}
	return replyOf(o)
}

// resultHolder names the latest result of a function in [catalog.ResultHolders].
var resultHolder = hash(0).named("result holder")

// queuedFailure names the fact that the subject is a command whose pipeline is going to fail.
var queuedFailure = hash(0).named("queued failure")

// failPipeline makes c fail if it executes a pipeline in which a failing subject was queued:
//
//	pipe.Set(ctx, key, value, 0) // the subject
//	_, err := pipe.Exec(ctx)     // c
func (c *call) failPipeline() {
	if s := c.state; s.fact(queuedFailure) != nil && catalog.PipelineRunners.Has(c.node.Iface+"."+c.method()) {
		s.result = c.withError(s.result, faultOf(outage))
		s.learn(queuedFailure, nil)
	}
}

// callSubject returns the state after c, which is the subject.
func (c *call) callSubject() []*state {
	s, outcome := c.state, c.run.Outcome
	if c.run.when == atSecondCall && !s.passed { // this is the first call, which succeeds
		s.passed, s.result = true, c.resultsOfReply(replyOf(c.run.success))
		return []*state{s}
	}
	if s.isAtOtherItem() { // only one item of a batch has the assumed outcome
		outcome = c.run.success
	}
	c.recordSubjectCall()
	c.applyOutcome(outcome)
	c.adjustSubjectError(outcome)
	return []*state{s}
}

// recordSubjectCall notes in the run that the subject is called, for the questions that a [Result] answers.
func (c *call) recordSubjectCall() {
	s, r := c.state, c.run
	operands := s.summarize(0, c.args...)
	if s.isAtOtherItem() {
		usesFirstItem := operands.tags&anyItem == ownItem || operands.id == r.firstOperands.id
		r.stays = r.stays || usesFirstItem
		r.batches[s.batch] = r.batches[s.batch] || !s.erred
	}
	if !r.struck { // no path has called the subject yet
		r.struck = true
		r.struckAt, r.firstOperands = r.steps, operands
	}
	r.repeated = r.repeated || s.struck // this path has called it before
	r.mayFailLate = r.Outcome == Fails && catalog.LateFailers.Has(c.in.Name)
}

// applyOutcome gives the subject c its results, and notes in the state what the outcome means for later calls.
func (c *call) applyOutcome(outcome Outcome) {
	s, r := c.state, c.run
	s.struck = true
	if r.when == atShutdown && !r.isBaseline() {
		s.isShutDown = true
	}
	if outcome == Fails && (r.Error == Timeout || r.Error == Shutdown) && c.endContext() {
		r.endsContext = true
	}
	if r.Aborts && outcome != r.success {
		s.aborted = true
	}
	s.result = c.resultsOfReply(r.subjectReply(outcome))
	if holder := s.fact(resultHolder); holder != nil {
		s.learn(holder.id, r.subjectReply(outcome))
	}
	if outcome == Fails && catalog.Pipelines.Has(c.node.Iface) {
		s.learn(queuedFailure, one)
	}
}

// adjustSubjectError handles the cases in which the subject c does not simply return the error of its reply.
func (c *call) adjustSubjectError(outcome Outcome) {
	s, entry := c.state, c.entry()
	isLibrary := entry != nil && entry.Library != "" && !entry.ByName
	panicsOnError := isLibrary && strings.HasPrefix(c.method(), "Must")
	switch {
	case outcome == Rejected, c.run.when == inResult: // the call succeeds, and its result reports the failure later
		s.result = c.withError(s.result, zero)
	case outcome == Declined && c.node.Callback().Refusal != "": // the catalog names the error
		s.result = c.withError(s.result, newValue(value{kind: sentinel, name: c.node.Callback().Refusal}))
	case outcome == Declined && catalog.Gates.Has(c.node.Static): // the code may test for any error of the library
		s.result = c.withError(s.result, faultOf(anyCause))
	case strings.HasPrefix(c.in.Name, "(context.Context)."): // an error of ctx.Err() means a shutdown
		s.isShutDown = s.isShutDown || outcome == Fails
		s.result = cmp.Or(c.contextFunc(), s.result)
	case panicsOnError && (outcome == Fails || outcome == Conflicts): // db.MustExec(query)
		s.startPanic(c.at)
	case outcome != Fails:
		// The outcome determines the error.
	case c.run.when == inOutage, c.run.Error != UsualError:
		// The question asks for a kind of error, which the reply has supplied.
	case c.run.when != forAnyCause && c.node.HasEffect(func(e *ir.Effect) bool { return e.Atomic }):
		// A transaction of DynamoDB that is throttled has the same type of error as one whose condition fails.
		s.result, c.run.hasNamedFault = c.withError(s.result, namedOutage(catalog.TransactionCancellation)), true
	case !isLibrary, c.run.when == forAnyCause: // the failure need not be an outage
		s.result = c.withError(s.result, faultOf(anyCause))
	}
}
