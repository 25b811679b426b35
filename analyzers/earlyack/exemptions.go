package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds what the exemptions have in common, and the two that apply to every category.
// An exemption is a function that returns a reason not to report a candidate, or else the zero Reason.
// The others are in queuedacks.go, background.go, failures.go and facts.go; [exemption] gives their order.

// A candidate is a pair of events that may lose a message. First is the ack, handoff or failure, and
// Second is the later work or ack.
type candidate struct {
	*paths.Candidate
	rule
	compensated map[*ir.Node]bool // the result of compensatedCalls; empty during the walk
}

// compensatedCalls returns the calls after whose failure another effect succeeds on
// some path. Such a call is optional, or its failure is recorded.
func (r rule) compensatedCalls(candidates []paths.Candidate) map[*ir.Node]bool {
	calls := map[*ir.Node]bool{}
	for _, s := range candidates {
		if s.Category == compensated && r.mayCompensate(&s) {
			calls[s.ReportedFrame().Node] = true
		}
	}
	return calls
}

// mayCompensate reports whether the effect s.Second may make up for the failure s.First.
func (r rule) mayCompensate(s *paths.Candidate) bool {
	switch {
	case r.messages.OnlyLogs(s.Second):
		return false
	case republishes(s.First): // a retry or dead letter has a further fallback
		return true
	case s.First.Dropped && s.Second.Dropped: // neither is checked, so neither answers the other
		return false
	case hasKind(s.First, catalog.Commit) && hasKind(s.Second, catalog.Publish):
		return republishes(s.Second) // any other publish announces what was not stored
	}
	return true
}

// The ranks of candidates. Of those with one site and category, the walk keeps the one with the highest rank.
const (
	rankExempt   = iota // an exemption applies
	rankAccepted        // the user accepts the loss, but another handler may get to the same call
	rankIndirect        // the ack is the commit of a later offset, or is left to a dispatcher
	rankDirect          // any other candidate, such as one with an explicit ack
)

// rank returns the rank of c.
func (r rule) rank(c *paths.Candidate) int {
	endsInAck, endsInReturn := hasKind(c.Second, catalog.Ack), c.Second.Node().Kind == ir.NodeReturn
	switch why, _ := exemption(candidate{Candidate: c, rule: r}); {
	case why.IsValid():
		return rankExempt
	case r.declaredOn(c.First.Path, c.Second.Path).IsValid():
		return rankAccepted
	case c.Category == onFailure && !endsInAck && !endsInReturn:
		return rankIndirect
	case endsInReturn && r.messages.AckedByDispatcher(c.Second.Path[0].Func):
		return rankIndirect
	}
	return rankDirect
}

// autoAckOption applies if an option selects the early ack:
//
//	if opts.AutoAck { m.Ack() }
//
// The loss is only likely to be intended: the option is recognized by its name. A goroutine
// loses the message in either mode, so it is not excused.
func autoAckOption(s candidate) verdict.Reason {
	underOption := func(at ir.Call) bool { return at.Node.UnderAutoAck }
	calls := slices.Concat(s.First.Path, s.Second.Path)
	if !s.First.Leaf().StartsGoroutine() && slices.ContainsFunc(calls, underOption) {
		return verdict.AckOption.Reason()
	}
	return verdict.Reason{}
}

// triggerOnly applies if the handler that returns, or one that it wraps, does not use its message:
//
//	func hourly(ctx context.Context, _ *asynq.Task) error { expireCarts(ctx); return nil }
//
// The next trigger is likely to do the same work, but nothing shows that there is one.
func triggerOnly(s candidate) verdict.Reason {
	if s.Second.Node().Kind != ir.NodeReturn {
		return verdict.Reason{}
	}
	inTrigger := func(at ir.Call) bool { return s.p.IsHandler(at.Func) && s.isTrigger(at.Func) }
	if s.isTrigger(s.Second.Path[0].Func) || slices.ContainsFunc(s.First.Path, inTrigger) {
		return verdict.TriggerOnly.Reason()
	}
	return verdict.Reason{}
}

// isTrigger reports whether a message only tells the handler f when to run, so that the next run does
// the work of one that was lost.
func (r rule) isTrigger(f *ir.Func) bool {
	switch {
	case r.p.Recovery.RepeatsJobs(slicex.Map(r.p.HandlerTopics(f.Symbol), ir.Text.String)):
		return true // a scheduled job without arguments
	case r.guards.HandlerIgnoresPayload(f):
		return true
	case r.p.Recovery.IsScheduled(f): // a scheduled job that may have arguments
		return !r.increments.Within(f) // no later run makes up for a lost addition to a stored amount
	}
	switch h, _ := r.p.Handlers.Root(f.Symbol); {
	case h.Ack != ir.AckReturn: // unlike a job, it is not acknowledged by its result
		return false
	case h.Discovery == handlers.ByDirective: // the user states that the message is used
		return false
	}
	return !r.increments.Within(f) && r.onlyLogsMessage(f)
}

// onlyLogsMessage reports whether no branch of f depends on its message, and f passes the message only to
// loggers and to accessors such as task.Type().
func (r rule) onlyLogsMessage(f *ir.Func) bool {
	usesMessage := func(n *ir.Node) bool {
		isInLibrary := n.Static != "" && r.p.IR.Funcs[n.Static] == nil
		takesOnlyReceiver := n.Recv && len(n.Args) == 1
		isAccessor := isInLibrary && takesOnlyReceiver && len(n.Effects) == 0
		return !isAccessor && !catalog.LogFuncs.Has(n.Static) && r.messages.PassesMessage(f, n)
	}
	testsMessage := func(b ir.Block) bool {
		return b.DataTest() != nil && r.tracer.Of(f, b.If.From).Has(ir.FromMessage)
	}
	return !f.Any(usesMessage) && !slices.ContainsFunc(f.Blocks, testsMessage)
}

// optionalStep returns the reason optional-step for a doubt about the node n.
func optionalStep(n *ir.Node, detail string) verdict.Reason {
	return verdict.OptionalStep.With(detail).At(n.Pos.Start())
}

// optionalCall is like optionalStep for the call at which w is reported. format has a %s for its name.
func optionalCall(w paths.Witness, format string) verdict.Reason {
	n := w.ReportedFrame().Node
	return optionalStep(n, fmt.Sprintf(format, check.CallName(n)))
}

// optionalGoroutine is like optionalCall for the goroutine that w leads to.
func optionalGoroutine(w paths.Witness, format string) verdict.Reason {
	spawn := w.Path[len(w.Path)-1]
	return optionalStep(spawn.Node, fmt.Sprintf(format, "the goroutine in which "+check.HandlerName(spawn.Func)+" runs "+check.CallName(spawn.Node)))
}
