package earlyack

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func (r rule) newFinding(s *paths.Candidate) finding.Finding {
	defer crash.Blame(&s.Func.Symbol)
	f := check.NewFinding(s.ReportedFrame(), Name, s.Category, r.message(s), r.steps(s)...)
	if e := s.First.Effect; e != nil && e.ByName {
		f.Evidence = finding.ByName
	}
	if s.Category == onFailure || s.Category == givenUp {
		f.Cause = cmp.Or(r.faultyHelper(s.ReportedFrame(), s.Second.Path), r.deferringConsumer(s))
	}
	if s.Category == beforeEffect {
		f.Cause = r.hastyHelper(s)
	}
	return f
}

// deferringConsumer returns the caller of a handler if it has deferred an ack that no error prevents:
//
//	defer d.Ack(false); return handle(d)
//
// No change to a handler can then keep its message.
func (r rule) deferringConsumer(s *paths.Candidate) finding.Helper {
	consumer := r.p.IR.Outermost(s.Func)
	switch {
	case s.Second.Node().Kind != ir.NodeDefer, consumer == r.p.IR.Outermost(s.ReportedFrame().Func):
	case r.p.Outcomes.After(s.First.Path[:1], outcome.Fails).Runs(s.Second.Path) == outcome.Always:
		return finding.Helper{Package: consumer.Package, Function: consumer.Name}
	}
	return finding.Helper{}
}

// hastyHelper returns the function that acknowledges a message, if the work needs its result:
//
//	e := open(d); save(e)
//
// No caller can then do the work first.
func (r rule) hastyHelper(s *paths.Candidate) finding.Helper {
	ack, work := s.First.Path, s.Second.Path
	if len(ack) < 2 || len(work) == 0 || ack[0].Func != work[0].Func {
		return finding.Helper{}
	}
	if helper := ack[1].Func; r.p.IR.Own[helper.Package] && work[0].Node.UsesResultOf(ack[0].Node) {
		return finding.Helper{Package: helper.Package, Function: helper.Name}
	}
	return finding.Helper{}
}

// faultyHelper returns the function on the path to an ack that is given the error of a failed call:
//
//	err := save(d); settle(d, err)
//
// A helper that is not told of the failure is not at fault.
func (r rule) faultyHelper(failed ir.Call, ack []ir.Call) finding.Helper {
	for i := 1; i < len(ack); i++ {
		call, helper := ack[i-1], ack[i].Func
		if call.Func == failed.Func && r.p.IR.Own[helper.Package] && outcome.PassesError(failed, call.Node) {
			return finding.Helper{Package: helper.Package, Function: helper.Name}
		}
	}
	return finding.Helper{}
}

// message describes s in one sentence.
func (r rule) message(s *paths.Candidate) string {
	name := check.CallName(s.ReportedFrame().Node)
	then := s.Second
	switch s.Category {
	case beforeEffect:
		if s.AtFirst {
			switch kept := s.ReportedFrame().Node.Kind == ir.NodeBuffer; {
			case kept && then.Node().Kind == ir.NodeReturn:
				return fmt.Sprintf("%s holds the message in memory when the handler returns, which acks it: a crash loses it", name)
			case kept:
				return fmt.Sprintf("%s holds the message in memory when %s acks it: a crash loses it", name, callAndLine(s, then))
			case then.Node().Kind == ir.NodeReturn && s.ReportedFrame().Node.Kind == ir.NodeSend:
				return fmt.Sprintf("after the %s, a worker may still handle the message when the handler returns, which acks it: a crash loses it", name)
			case then.Node().Kind == ir.NodeReturn:
				return fmt.Sprintf("%s may still handle the message when the handler returns, which acks it: a crash loses it", name)
			}
			return fmt.Sprintf("%s runs before %s: a crash in between loses the message", name, callAndLine(s, then))
		}
		return fmt.Sprintf("%s runs while %s may still handle the message: a crash loses it", name, callAndLine(s, s.First))
	case autoAck:
		if !s.AtFirst {
			return fmt.Sprintf("%s hands the message off after %s has acked it automatically: a crash loses it", name, callAndLine(s, s.First))
		}
		return fmt.Sprintf("%s acks messages automatically before %s has handled them: a crash or a failure loses them", name, callAndLine(s, then))
	case outOfOrder:
		if s.First.Leaf().Delivery {
			return fmt.Sprintf("%s runs in one of several workers: acking one message also acks earlier, unfinished ones", name)
		}
		return fmt.Sprintf("%s handles messages concurrently: acking one also acks earlier, unfinished ones", name)
	}
	ending, loss := r.describeEnding(s)
	if s.Category == onFailure && (r.goesOnWorking(s) || r.mayFollowWork(s)) {
		loss = "this step is not retried"
	}
	return fmt.Sprintf("%s may fail, and %s: %s", name, ending, loss)
}

func commitsOffset(n *ir.Node) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Ack })
}

// describeEnding says how a delivery ends after the failure of s, and what becomes of its message.
func (r rule) describeEnding(s *paths.Candidate) (ending, loss string) {
	const lost = "the message is lost"
	switch then := s.Second; {
	case r.messages.ExpectsRedelivery(then.Path[0].Func):
		return r.messages.WithoutAcks(then.Path[0].Func).Cause + ", with or without an ack", lost
	case returnsAck(then.Node()):
		return "the handler's result still acks", lost
	case then.Node().Response == ir.ResponseAccepted:
		return "the request is still accepted", lost
	case classify.IsSuccess(then.Node().Response) || then.Node().Kind == ir.NodeReturn && classify.CanRespond(then.Path[0].Func):
		return "the webhook is still answered with a 2xx", lost
	case s.Category == givenUp:
		return callAndLine(s, then) + " discards the message", "no queue has a dead letter exchange"
	case isNack(then):
		return callAndLine(s, then) + " still discards the message", "it is lost"
	case then.Effect != nil && then.Effect.Kind == catalog.Ack:
		return callAndLine(s, then) + " still acks", lost
	case then.Node().FinalError() != "":
		return "the handler returns an error that discards the message", "it is lost"
	case then.Node().Kind == ir.NodeReturn:
		return "the handler returns no error", "the message is acked and lost"
	case len(r.p.IR.Select(commitsOffset)) == 0: // as with a consumer of one partition
		return "the next message is read", "this one does not come again, and is lost"
	}
	return "the next message is read", "a later commit skips this one, and it is lost"
}

// goesOnWorking reports whether other work follows the failure of s as it follows a success. The
// failure then loses one step, and not the message:
//
//	if err := loadTitle(e); err != nil { log.Print(err) }; return save(e)
func (r rule) goesOnWorking(s *paths.Candidate) bool {
	at := s.ReportedFrame()
	return r.hasCheckedWork(at, func(g *cfg.Graph, work, failed *ir.Node) bool {
		return g.Before(failed, work) && r.p.Outcomes.After([]ir.Call{at}, outcome.Fails).Runs([]ir.Call{{Func: at.Func, Node: work}}) == outcome.Always
	})
}

// mayFollowWork reports whether a caller may have done lasting work before the helper in which s fails.
func (r rule) mayFollowWork(s *paths.Candidate) bool {
	followsWork := func(at ir.Call) bool { return r.hasCheckedWork(at, (*cfg.Graph).Before) }
	return slices.ContainsFunc(s.First.Path[:s.First.Depth()], followsWork) && !failure{r, s.First}.mayUndoWork()
}

// callAndLine formats the call of w, with its line if it is in the file of the
// finding.
func callAndLine(s *paths.Candidate, w paths.Witness) string {
	n := w.Node()
	if n.Kind == ir.NodeDefer && n.Text == "func" { // it has no name by which to find it
		return "a deferred closure (" + check.Place(s.ReportedFrame().Func, n.Pos) + ")"
	}
	if n.Pos.File != s.ReportedFrame().Node.Pos.File {
		return check.CallName(n)
	}
	return check.Cite(n, s.ReportedFrame().Node)
}

// steps returns the two calls of s in execution order.
func (r rule) steps(s *paths.Candidate) []finding.Step {
	first := failureStep(s.ReportedFrame().Node, s.First.Effect)
	last := check.Crash(s.Second.Node().Pos, "the message counts as handled here")
	switch s.Category {
	case beforeEffect, autoAck:
		first.Message, last.Message = earlyAckSteps(s)
		if !s.AtFirst {
			first.Pos, last.Pos = s.First.Node().Pos.Start(), s.ReportedFrame().Node.Pos.Start()
		}
	case outOfOrder:
		first = finding.Step{Pos: s.First.Node().Pos.Start(), Message: "a goroutine handles each message"}
		last = check.Crash(s.ReportedFrame().Node.Pos, "this also acks the earlier messages")
	}
	if last.Pos.Line == 0 { // the return of the wrapper behind a method value
		last.Pos = first.Pos
	}
	if s.Category == beforeEffect && !s.AtFirst && s.First.Leaf().StartsGoroutine() {
		if work := r.workOfGoroutine(s.First.Path[len(s.First.Path)-1]); work != nil {
			return []finding.Step{first, check.Step(work, "runs in a goroutine, and may not have finished"), last}
		}
	}
	return []finding.Step{first, last}
}

// workOfGoroutine returns a call in the module that does the work of the goroutine which spawn starts, or nil.
func (r rule) workOfGoroutine(spawn ir.Call) *ir.Node {
	callees := func(f *ir.Func) (inner []*ir.Func) {
		for n := range f.Calls() {
			inner = append(inner, r.p.IR.Lookup(r.p.Calls.PossibleCallees(f, n)...)...)
		}
		return inner
	}
	for f := range cfg.Reachable(callees, r.pass.Callees(spawn.Node)...) {
		for _, at := range f.CallSites() {
			if r.p.IR.Own[f.Package] && settlement.RequestedEffect(at) {
				return at.Node
			}
		}
	}
	return nil
}

// failureStep describes the call n, whose effect e fails. e may be nil.
func failureStep(n *ir.Node, e *ir.Effect) finding.Step {
	switch {
	case e == nil || e.Shown(e.Table) == "":
		return check.Step(n, "fails")
	case e.Kind == catalog.Read:
		return check.Step(n, "fails to read "+e.Shown(e.Table))
	}
	return check.Step(n, "fails to write to "+e.Shown(e.Table))
}

const ackedUnfinished = "the message is acked here, without waiting for its work"

// earlyAckSteps returns the two step messages for an ack that precedes the work.
func earlyAckSteps(s *paths.Candidate) (first, last string) {
	name, kind := check.CallName(s.ReportedFrame().Node), s.ReportedFrame().Node.Kind
	switch {
	case s.Category == autoAck && !s.AtFirst:
		return check.CallName(s.First.Node()) + " acks the message", "the message then waits in memory"
	case !s.AtFirst:
		return check.CallName(s.First.Node()) + " hands the message off", ackedUnfinished
	case kind == ir.NodeSend && s.Second.Node().Kind == ir.NodeReturn:
		return "the " + name + " leaves the message in memory", ackedUnfinished
	case kind != ir.NodeGo && s.First.Leaf().Kind == ir.NodeGo:
		return name + " leaves work to the goroutine at " + check.Place(s.ReportedFrame().Func, s.First.Leaf().Pos), ackedUnfinished
	case kind == ir.NodeBuffer || kind == ir.NodeGo || s.Second.Node().Kind == ir.NodeReturn:
		return name + " keeps the message in memory", ackedUnfinished
	}
	return "the message is acked here", check.Work(s.Second.Effect) + " only afterwards"
}

// describe returns the message for a step whose dropped error causes the given loss.
func (s step) describe(loss string) string {
	treatment := "does not cause a redelivery"
	switch hasOtherResult := len(s.Func.Results) > ir.Btoi(s.Func.ErrResult >= 0); {
	case !s.Node.ErrIgnored && (s.Node.ErrEscapes || hasOtherResult):
	case s.Func.Any(func(n *ir.Node) bool { return isLateRefusal(ir.Call{Func: s.Func, Node: n}) }):
		treatment = "comes after the status was sent"
	case s.Func.Any(func(n *ir.Node) bool { return n.Response != ir.NoResponse && cfg.HandlesErrorOf(s.Call, n) }):
		// The code answers the failure, though not with an error status.
	case s.isOnlyLogged():
		treatment = "is only logged"
	case !isTested(s.Call):
		treatment = "is ignored"
	}
	fate := "the message is acked"
	if s.settlementOf(s.failure).ByLaterMessage {
		fate = "a later commit skips the message,"
	}
	return fmt.Sprintf("%s may fail, and its error %s: %s and %s", check.CallName(s.Node), treatment, fate, loss)
}

// isOnlyLogged reports whether the branch for the error of s logs, and stores or sends nothing.
func (s step) isOnlyLogged() bool {
	reactions := slices.DeleteFunc(slices.Collect(s.Func.Calls()), func(n *ir.Node) bool { return !cfg.HandlesErrorOf(s.Call, n) })
	logs := func(n *ir.Node) bool { return heuristic.OutputCall.Find(n.Static, n.Iface, n.Text).OK() }
	works := func(n *ir.Node) bool { return s.messages.DoesWork(ir.Call{Func: s.Func, Node: n}) }
	return slices.ContainsFunc(reactions, logs) && !slices.ContainsFunc(reactions, works)
}

// describeWrite is like describe for the loss of s.write.
func (s step) describeWrite() string {
	if s.isGate() {
		return s.describeSkipped()
	}
	if skipped := s.write.Node(); s.isLookup() {
		return fmt.Sprintf("%s may fail, and %s (line %d) is then skipped, but the message is acked", s.Node.Text, skipped.Text, skipped.Pos.Line)
	}
	if ack := s.ackInLaterLoop(); ack != nil {
		return fmt.Sprintf("%s may fail, and a later loop still acks that message (line %d): this write is lost", s.Node.Text, ack.Pos.Line)
	}
	if h, _ := s.p.Handlers.Root(s.handler().Symbol); settlement.AcksEarlierDeliveries(h) && len(s.settlementOf(s.failure).At) == 0 {
		return s.Node.Text + " may fail, and the ack of the next message covers this one too: this write is lost"
	}
	return s.describe("this write is lost")
}

// ackInLaterLoop returns the call that acknowledges after the failure of s if it is in another loop
// of the same function, and otherwise nil.
func (s step) ackInLaterLoop() *ir.Node {
	f := s.Func
	for _, ack := range s.settlementOf(s.failure).At {
		bothInLoops := ack.Func == f && ack.Node.InLoop && s.Node.InLoop
		if bothInLoops && !cfg.InLoop(f, f.BlockOf(s.Node), cfg.InnermostLoop(f, f.BlockOf(ack.Node))) {
			return ack.Node
		}
	}
	return nil
}
