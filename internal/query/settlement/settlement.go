package settlement

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file answers the question of what becomes of a message if one call below its handler fails.
// The answer is called a settlement. Here, the settlement for save is "always lost":
//
//	if err := save(m); err != nil { log.Print(err) }
//	m.Ack()
//
// Evaluating a handler (evaluation.go) is costly, so settlements are cached by call path. And since most
// functions only return their errors, the settlement for handle -> save can usually be reused for
// handle -> save -> db.Exec.

// A Settlement is what becomes of a message after a failure. It sums up all paths that follow the failure.
type Settlement struct {
	// Acked says whether the message is acknowledged.
	Acked outcome.Answer
	// Lost says whether it is acknowledged without a copy, such as a dead letter, having been published.
	// Unlike Acked, it also accounts for a failure during a shutdown, or after an earlier call has succeeded.
	Lost outcome.Answer
	// At leads to the call that loses the message. It is empty if a return from the handler does.
	At []ir.Call

	ByLaterMessage bool // only the acknowledgement of a later message covers this one
	AbandonsBatch  bool // the messages that are lost are the later ones of the batch
	Rejected       bool // some path makes a call that rejects the message for good
	Requeued       bool // some path asks for a redelivery
	AlwaysGivesUp  bool // every path rejects it or returns a final error, and leaves it to no other work
	HearsRefusal   bool // the code receives the broker's refusal of an asynchronous publish

	// AsksAgain reports whether some path asks for a redelivery, by a call or by the error that it returns,
	// whatever the kind of the failure.
	AsksAgain bool

	givesUp      bool // like AlwaysGivesUp, but there may be other work
	discardsSome bool // the kind of the error decides whether the message is rejected for good

	// copies leads to the calls that send the delivery to another queue, if no path ends it without one.
	copies [][]ir.Call

	// These are set only if the message may be acknowledged.
	Kept           bool // the failure causes a redelivery on some path
	HasFallback    bool // the failure may cause other work, such as a dead letter
	AcksRegardless bool // some path may acknowledge without relying on such work

	// acksOnEveryPath reports whether there is no exception, not even on a condition that a success meets too.
	acksOnEveryPath bool
	// mayAckByUntracedError reports whether the acknowledgement depends on a test of an error whose
	// value was not traced, and which the code may have made from the failure.
	mayAckByUntracedError bool
	// callsPermanent reports whether some path tells a retry that the error is permanent.
	callsPermanent bool
	// mayStall reports whether the failure may stop the later commits, which would cover the message.
	mayStall bool

	// These limit what the settlement shows.
	IsOutOfReach      bool // the evaluation ran out of steps, or did not get to the call
	mayDependOnError  bool // another error may have another result
	mayTellContextEnd bool // a timeout or a shutdown may have another result
	endsContext       bool // the call is seen to get a context that the assumed timeout or shutdown ends
	readsAgain        bool // that end causes a read of a store, which may show that the write has taken effect
	isExamined        bool // all paths were followed, and some depend on the kind of the error
	losesAtOtherTime  bool // the message is kept, unless the call fails at another time, such as during a shutdown
}

// IsLoss reports whether the message is certainly acknowledged with nothing done about the failure.
func (s Settlement) IsLoss() bool {
	return s.Lost == outcome.Always && !s.Kept && !s.HasFallback && !s.Rejected
}

// An Evaluator answers questions about the messages of one program. It is not safe for concurrent use.
type Evaluator struct {
	p        *model.Program
	recovery *recovery.Index
	chains   *paths.Chains

	results        memo.Map[question, Settlement]
	returnedErrors memo.Map[ir.Call, bool]
	// steps counts the instructions that were evaluated below each call of a handler.
	steps map[ir.Call]int
	// contextEnds caches AtContextEnd, and contextEndSteps counts its instructions apart from the others.
	contextEnds     memo.Map[contextQuestion, ContextEnd]
	contextEndSteps map[ir.Call]int

	// These cache WorksWithin, findSoleWork and [settle.MayAnswerNotedErrors].
	within             memo.Search[*ir.Func, bool]
	soleWork           func() map[*ir.Node]bool
	answersNotedErrors func() bool
}

// A question identifies a cached settlement.
type question struct {
	path    string // see PathKey
	outcome outcome.Outcome
}

// NewEvaluator returns an evaluator for p.
func NewEvaluator(p *model.Program, index *recovery.Index) *Evaluator {
	c := &Evaluator{p: p, recovery: index, chains: paths.NewChains(p), steps: map[ir.Call]int{}, contextEndSteps: map[ir.Call]int{}}
	c.soleWork = sync.OnceValue(c.findSoleWork)
	c.answersNotedErrors = sync.OnceValue(func() bool { return settle.MayAnswerNotedErrors(p.IR) })
	return c
}

// Of returns what becomes of the message if the last call of w has the given outcome.
func (c *Evaluator) Of(w paths.Witness, o outcome.Outcome) Settlement {
	return memo.Get(&c.results, question{PathKey(w.Path), o}, func(question) Settlement {
		if o == outcome.Fails {
			return c.settleError(w)
		}
		return c.Evaluate(Scenario{Path: c.FromSettler(w.Path), Outcome: o})
	})
}

// settleError computes the settlement for an error from the last call of w. It evaluates the handler
// only if no shortcut applies.
func (c *Evaluator) settleError(w paths.Witness) Settlement {
	// A library that runs the steps of a job fails it with the error of a step, whatever the handler returns.
	if c.failsCallback(w.Path, slices.IndexFunc(w.Path, runsStep)) {
		return Settlement{Acked: outcome.Never, Lost: outcome.Never, Requeued: true}
	}
	// The generated inbox returns the error of its callback, unless the message is a duplicate.
	// Of nested calls, the innermost passes it on first.
	for i, at := range slices.Backward(w.Path) {
		if c.callsInbox(at) && c.failsCallback(w.Path, i) {
			return c.Of(paths.Witness{Path: w.Path[:i+1]}, outcome.Fails)
		}
	}
	if last := len(w.Path) - 1; last > 0 {
		if ofCaller := c.Of(paths.Witness{Path: w.Path[:last]}, outcome.Fails); c.holdsFor(ofCaller, w) {
			if !ofCaller.IsOutOfReach && c.p.Outcomes.After(w.Path[last:], outcome.Fails).MayTellContextEnd() {
				ofCaller.mayTellContextEnd = true
			}
			return ofCaller
		}
	}
	scenario := Scenario{Path: c.FromSettler(w.Path), Outcome: outcome.Fails}
	s := c.Evaluate(scenario)
	if s.Acked != outcome.Never && c.abortsOpenTx(w) { // abortsOpenTx is costly, so it is asked last
		scenario.AbortsTx = true
		s = c.Evaluate(scenario)
	}
	// A test for the end of a context tells a shutdown or a timeout from the other failures, which
	// may all lose the message:
	//
	//	if err := save(m); errors.Is(err, context.Canceled) { return }; m.Ack()
	//
	// Code that requeues some errors has chosen which ones to retry, and is left unknown.
	dependsOnKind := s.Lost == outcome.Unknown && s.mayDependOnError && !s.IsOutOfReach
	if dependsOnKind && !s.Requeued && len(w.Leaf().Effects) > 0 {
		scenario.Error = outcome.ServerOutage
		if ofServer := c.Evaluate(scenario); ofServer.IsLoss() {
			return ofServer
		}
	}
	// If the code keeps the message only for the errors that it calls permanent, it loses it in each outage:
	//
	//	if err := save(m); isInvalid(err) { return backoff.Permanent(err) }; return nil
	if dependsOnKind && s.callsPermanent {
		scenario.Error = outcome.TemporaryOutage
		if temporary := c.Evaluate(scenario); temporary.IsLoss() {
			return temporary
		}
	}
	return s
}

// failsCallback reports whether the callback of the call at index i of path fails whenever the last call of path does.
// i may be -1.
func (c *Evaluator) failsCallback(path []ir.Call, i int) bool {
	entersCallback := i >= 0 && i+1 < len(path)
	return entersCallback && c.p.Outcomes.After(path[i+1:], outcome.Fails).Succeeds() == outcome.Never
}

// PathKey returns a map key that identifies path. It is a digest, since the symbols of a deep path take kilobytes.
func PathKey(path []ir.Call) string {
	key := make([]byte, 0, 1024) // on the stack
	for _, at := range path {
		key = strconv.AppendInt(append(append(key, at.Func.Symbol...), ' '), int64(at.Node.ID), 10)
	}
	digest := sha256.Sum256(key)
	return string(digest[:])
}

// runsStep reports whether a call has a library run a function as one step of a job.
func runsStep(at ir.Call) bool { return at.Node.Callback().Result == catalog.ToJob }

// callsInbox reports whether a call runs a function through the generated inbox.
func (c *Evaluator) callsInbox(at ir.Call) bool {
	return guard.IsInboxDo(c.p.IR.Funcs[at.Node.Static])
}

// holdsFor reports whether s, the settlement for the path of w without its last call, can be reused for w.
func (c *Evaluator) holdsFor(s Settlement, w paths.Witness) bool {
	last := len(w.Path) - 1
	switch {
	case s.IsOutOfReach: // so is the longer path
		return true
	case !c.onlyReturnsError(w.Path[last-1], w.Path[last]):
		return false
	case s.Acked == outcome.Never && !s.Rejected: // every error keeps the message
		return true
	case s.mayDependOnError: // the callers may treat this error specially
		return false
	case c.abortsOpenTx(w): // the commit fails too, even if the error is dropped
		return false
	}
	return !c.p.Outcomes.After(w.Path[last:], outcome.Fails).Reacts(c.DoesWork)
}

// onlyReturnsError reports whether at.Func, when called by caller, reports a failure of at.Node by
// returning an error and in no other way:
//
//	if _, err := db.Exec(query); err != nil { return fmt.Errorf("saving: %w", err) }
func (c *Evaluator) onlyReturnsError(caller, at ir.Call) bool {
	f := at.Func
	switch {
	case f.Parent != "": // a closure shares variables with its parent
		return false
	case f.ErrResult < 0, f.BoolResult >= 0: // it returns no error, or a flag as well
		return false
	case caller.Node.Kind != ir.NodeCall: // go and defer discard the error
		return false
	case !c.p.Calls.MayCall(caller.Func, caller.Node, f.Symbol): // f is a callback, not the callee
		return false
	case c.p.Summary.Reach(f.Symbol).Has(ir.Receives): // it may receive or acknowledge messages itself
		return false
	case f.Any(func(n *ir.Node) bool { return n.FinalError() != "" || n.Response != ir.NoResponse }):
		return false // it may forbid a retry, or send an HTTP status
	}
	return memo.Get(&c.returnedErrors, at, func(at ir.Call) bool {
		after := c.p.Outcomes.After([]ir.Call{at}, outcome.Fails)
		isOther := func(e outcome.Ending) bool { return e.Err != ir.Yes || e.Answer == ir.Yes }
		other, _ := after.Ends(isOther)
		return other == outcome.Never && !after.AssignsOutside() && !after.MayEndOtherwise(isOther)
	})
}

// abortsOpenTx reports whether a failure of the write w makes a later commit fail.
func (c *Evaluator) abortsOpenTx(w paths.Witness) bool {
	if w.Effect == nil || !paths.IsWrite(w.Effect) || !c.AbortsTx(w.Leaf(), w.Effect) {
		return false
	}
	txs := paths.TransactionsOf(c.p)
	return txs.MayBeOpen(w.Path) && txs.Place(w.Path) == paths.Inside
}

// FromSettler extends path upwards to the function that decides whether the message is acknowledged.
// Of several callers, it follows only the first, so it misses a loss that only another one causes.
func (c *Evaluator) FromSettler(path []ir.Call) []ir.Call {
	for {
		callers := c.settlingCallers(path[0].Func)
		if len(callers) == 0 || slices.Contains(path, callers[0]) {
			return path
		}
		path = slices.Concat(callers[:1], path)
	}
}

// settlingCallers returns the calls of f that take part in deciding whether its message is acknowledged.
func (c *Evaluator) settlingCallers(f *ir.Func) []ir.Call {
	h, isRoot := c.p.Handlers.Root(f.Symbol)
	receivesItself := h.Receive != nil && f.Node(h.Receive.ID) == h.Receive // a callee of a loop has the receive of that loop
	isGivenMessages := h.Loop == nil && !receivesItself
	returnsOnlyError := len(f.Results) == 1 && f.ErrResult == 0
	switch {
	case isRoot && h.Mode().IsCumulative(h.Broker) && isGivenMessages:
		// A caller may receive the next message, whose acknowledgement covers this one.
		return slices.DeleteFunc(slices.Clone(c.p.Calls.Edges().Callers[f]), func(at ir.Call) bool {
			return at.Node.Kind != ir.NodeCall || !at.Func.Any(settle.Receives)
		})
	case isRoot, f.Any(settle.Receives): // the delivery starts in f
		return nil
	case c.isHandler(f) && (returnsOnlyError || c.p.Handlers.AcksIndividually(f)): // its error or its ack decides
		return nil
	}
	return c.chains.HandlerCallers(f)
}

// AbortsTx reports whether a failure of the statement e of n fails the commit. A unit of the generated
// package dbtx survives it.
func (c *Evaluator) AbortsTx(n *ir.Node, e *ir.Effect) bool {
	return !guard.JoinsUnit(e) && c.p.AbortsTxOnError(n, e)
}
