package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file handles a receive loop in another module, such as a team's messaging library.
// Findings are not reported there, so each handler that the loop feeds gets one instead.

// reportForeign reports the handlers of the module that lose messages to the violations.
func (c *checker) reportForeign(violations []paths.Candidate) {
	done := map[*ir.Func]bool{}
	for _, s := range violations {
		for _, f := range c.handlersFedBy(&s) {
			switch work, ok := c.firstWork(f); {
			case !ok, done[f]:
			case c.isTrigger(f), c.declaredLoss(f).IsValid():
			case s.Category == onFailure && !c.mayFail(work): // the loop never sees a failure of the work
			case s.Category == onFailure && c.guards.UnseenRecovery(f).IsValid():
				c.pass.Add(check.Site{Kind: verdict.Ack, At: work}, c.guards.UnseenRecovery(f))
			default:
				done[f], c.hasCandidate[f] = true, true
				c.pass.Report(check.Site{Kind: verdict.Ack, At: work}, foreignFinding(&s, work))
			}
		}
	}
}

// handlersFedBy returns the outermost handlers of the module that get the message of s,
// through a call or through a channel.
func (c *checker) handlersFedBy(s *paths.Candidate) []*ir.Func {
	var work paths.Witness
	switch {
	case s.Category == autoAck, s.Category == beforeEffect && s.AtFirst:
		work = s.Second
	case s.Category == onFailure, s.Category == beforeEffect:
		work = s.First
	default:
		return nil
	}
	last := work.Path[len(work.Path)-1]
	if last.Node.Kind == ir.NodeSend {
		return c.readersOf(last.Func)
	}
	var start []*ir.Func
	if i := slices.IndexFunc(work.Path, func(at ir.Call) bool { return c.p.IR.Own[at.Func.Package] && at.Func != s.Func }); i >= 0 {
		start = []*ir.Func{work.Path[i].Func}
	} else if work.Effect == nil { // the call of a stored handler
		start = c.possibleCallees(last.Func, last.Node)
	}
	isHandler := func(f *ir.Func) bool {
		_, ok := c.p.Handlers.Dispatched(f.Symbol)
		return ok && c.p.IR.Own[f.Package] && !f.Synthetic
	}
	adapted := func(f *ir.Func) (callees []*ir.Func) {
		if f.Synthetic || !c.p.IR.Own[f.Package] {
			for n := range f.Calls() {
				callees = append(callees, c.possibleCallees(f, n)...)
			}
		}
		return callees
	}
	return slices.DeleteFunc(slices.Collect(cfg.Reachable(adapted, start...)), func(f *ir.Func) bool { return !isHandler(f) })
}

func (c *checker) possibleCallees(f *ir.Func, n *ir.Node) (callees []*ir.Func) {
	for _, symbol := range slices.Concat(c.p.Calls.PossibleCallees(f, n), c.tracer.Callees(f, n)) {
		if g := c.p.IR.Funcs[symbol]; g != nil && !slices.Contains(callees, g) {
			callees = append(callees, g)
		}
	}
	return callees
}

// readersOf returns the handlers that receive the deliveries that feeder sends on a channel.
func (c *checker) readersOf(feeder *ir.Func) (readers []*ir.Func) {
	for symbol, h := range c.p.Handlers.AllRoots() {
		if h.Receive != nil && slices.Contains(c.p.IR.Feeders[h.Receive.Envelope()], feeder.Symbol) {
			readers = append(readers, c.p.IR.Funcs[symbol])
		}
	}
	return readers
}

// firstWork returns the first call of f that does what a message requests.
func (c *checker) firstWork(f *ir.Func) (first ir.Call, ok bool) {
	for n := range f.Calls() {
		at := ir.Call{Func: f, Node: n}
		if c.messages.DoesWork(at) && !onErrorPath(at) && (!ok || n.Pos.Line < first.Node.Pos.Line) {
			first, ok = at, true
		}
	}
	return first, ok
}

// mayFail reports whether a call may return an error. One whose callees always return nil cannot.
func (c *checker) mayFail(at ir.Call) bool {
	returnsError := func(f *ir.Func) bool {
		return f.Any(func(n *ir.Node) bool { return cfg.MayReturnError(f, n) })
	}
	callee := c.p.IR.Funcs[at.Node.Static]
	return callee == nil || returnsError(callee)
}

func foreignFinding(s *paths.Candidate, work ir.Call) finding.Finding {
	f, loop := check.NewFinding(work, Name, s.Category, ""), s.ReportedFrame().Func
	consumer := fmt.Sprintf("%s of %s", loop.Name, loop.Package)
	if s.Category == onFailure {
		f.Message = fmt.Sprintf("%s may fail, and %s still acks: the message is lost", work.Node.Text, consumer)
		f.Remedy = "make " + consumer + " redeliver or keep a message whose handler fails, or store such messages in the handler"
	} else {
		f.Message = fmt.Sprintf("%s runs after %s has acked the message: a crash or a failure loses it", work.Node.Text, consumer)
		f.Remedy = "make " + consumer + " acknowledge a message only after its handler has succeeded"
	}
	f.Flow = []finding.Step{
		{Pos: work.Func.Pos.Start(), Message: consumer + " passes a message to " + work.Func.Name},
		{Pos: f.Pos, Message: "if " + work.Node.Text + " fails, the message is lost", Crash: true},
	}
	return f
}
