package earlyack

import (
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the exemptions for all categories and for early acks. Those for failures
// are in failures.go, and check.go gives their order.

// A candidate is the subject of an exemption. First is the ack, handoff or failure, and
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
	failure, effect := s.First.Effect, s.Second.Effect
	switch {
	case r.onlyLogs(s.Second):
		return false
	case republishes(s.First): // a retry or dead letter has a further fallback
		return true
	case s.First.Dropped && s.Second.Dropped: // neither is checked, so neither answers the other
		return false
	case failure != nil && failure.Kind == catalog.Commit && effect != nil && effect.Kind == catalog.Publish:
		return republishes(s.Second) // any other publish announces what was not stored
	}
	return true
}

// rank prefers a candidate that would be reported, and an explicit ack or return
// to a later offset commit or a return to a dispatcher.
func (r rule) rank(c *paths.Candidate) int {
	s := candidate{Candidate: c, rule: r}
	acks := s.Second.Effect != nil && s.Second.Effect.Kind == catalog.Ack
	switch why, _ := exemption(s); {
	case why.IsValid():
		return 0
	case r.declaredOn(c.First.Path, c.Second.Path).IsValid(): // another handler may get to the same call
		return 1
	case s.Category == onFailure && !acks && s.Second.Node().Kind != ir.NodeReturn:
		return 2
	case s.Second.Node().Kind == ir.NodeReturn && r.ackedByDispatcher(s.Second.Path[0].Func):
		return 2
	}
	return 3
}

// autoAckOption applies if an option selects the early ack:
//
//	if opts.AutoAck { m.Ack() }
//
// The loss is only likely to be intended: the option is recognized by its name. A goroutine
// loses the message in either mode, so it is not excused.
func autoAckOption(s candidate) verdict.Reason {
	underOption := func(at ir.Call) bool { return at.Node.UnderAutoAck }
	if !s.First.Leaf().StartsGoroutine() && slices.ContainsFunc(slices.Concat(s.First.Path, s.Second.Path), underOption) {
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

// isTrigger reports whether the handler f takes nothing from its message, or a scheduler repeats it.
// A job may still log its message. One without arguments may even add to a count, since each run does.
func (r rule) isTrigger(f *ir.Func) bool {
	if r.p.Recovery.RepeatsJobs(slicex.Map(r.p.HandlerTopics(f.Symbol), ir.Text.String)) {
		return true
	}
	if r.guards.HandlerIgnoresPayload(f) || r.p.Recovery.IsScheduled(f) && !r.increments.Within(f) {
		return true
	}
	h, _ := r.p.Handlers.Root(f.Symbol)
	if h.Ack != ir.AckReturn || h.Discovery == handlers.ByDirective || r.increments.Within(f) {
		return false
	}
	usesMessage := func(n *ir.Node) bool {
		isInLibrary := n.Static != "" && r.p.IR.Funcs[n.Static] == nil
		isAccessor := isInLibrary && n.Recv && len(n.Args) == 1 && len(n.Effects) == 0 // such as task.Type()
		return !isAccessor && !catalog.LogFuncs.Has(n.Static) && r.passesMessage(f, n)
	}
	testsMessage := func(b ir.Block) bool { return b.DataTest() != nil && r.tracer.Of(f, b.If.From).Has(ir.FromMessage) }
	return !f.Any(usesMessage) && !slices.ContainsFunc(f.Blocks, testsMessage)
}

// queuedAck applies if the acknowledgement stays in memory until a call that follows the work, and
// that no failure of the work leads to:
//
//	pipe.XAck(ctx, stream, group, m.ID); if err := save(m); err != nil { return err }; pipe.Exec(ctx)
func queuedAck(s candidate) verdict.Reason {
	isSender := s.senderOf(s.First.Path[len(s.First.Path)-1])
	if !s.AtFirst || isSender == nil {
		return verdict.Reason{}
	}
	sends := func(n *ir.Node) bool {
		return cfg.Reaches(isSender, func(n *ir.Node) (calls []*ir.Node) {
			for _, f := range s.pass.Callees(n) {
				calls = slices.AppendSeq(calls, f.Calls())
			}
			return calls
		}, n)
	}
	g, ack, work := cfg.GraphOf(s.Func), s.First.Node(), s.Second.Node()
	sendsEarly := func(n *ir.Node) bool {
		return (n == ack || n == work || g.Precedes(ack, n) && g.Precedes(n, work)) && sends(n)
	}
	sendsLater := func(n *ir.Node) bool { return g.Precedes(work, n) && sends(n) }
	if s.Func.Any(sendsEarly) || !s.Func.Any(sendsLater) {
		return verdict.Reason{}
	}
	watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) { return 0, isSender(e.Node) }
	after := s.p.Outcomes.Ask(outcome.Question{Path: s.Second.Path, Outcome: outcome.Fails, Watch: watch})
	if sent, _ := after.Ends(func(e outcome.Ending) bool { return e.How == outcome.Stops }); sent != outcome.Never {
		return verdict.Reason{}
	}
	return verdict.AckAfterEffects.With("a later call sends the acknowledgement")
}

// senderOf returns a test for the calls that send ack to the broker, or nil if it needs none.
func (r rule) senderOf(ack ir.Call) func(*ir.Node) bool {
	switch n := ack.Node; {
	case !n.HasEffect(acks):
	case catalog.Pipelines.Has(n.Iface):
		return func(n *ir.Node) bool { return catalog.PipelineRunners.Has(n.Iface + "." + n.Method) }
	case n.Entry.IsIn(catalog.OffsetMarks):
		consumers := r.groupsOf(ack)
		commitsOnItsOwn := func(c ir.Call) bool { return !c.Node.Mode().AwaitsCommit }
		if n.Mode().AwaitsCommit || len(consumers) > 0 && !slices.ContainsFunc(consumers, commitsOnItsOwn) {
			return func(n *ir.Node) bool { return n.Entry.IsIn(catalog.OffsetSenders) }
		}
	case n.Mode().AwaitsCommit:
		return func(n *ir.Node) bool { return n.Mode().Commits }
	case n.Entry != nil && catalog.ExchangeBrokers.Has(n.Entry.Broker): // a transaction includes the acks of its channel
		return func(n *ir.Node) bool { return n.Mode().Commits && r.consumesFrom(ack, n.Arg(catalog.ReceiverArg)) }
	}
	return nil
}

// groupsOf returns the constructors of the consumers that may run the method in which ack is. Those that are
// given a value of its type, as in group.Consume(ctx, topics, &handler{}), stand for all others.
func (r rule) groupsOf(ack ir.Call) []ir.Call {
	all := r.callsBeside(ack, catalog.Consumer)
	runsMethod := func(at ir.Call) bool {
		return slices.ContainsFunc(at.Node.ArgTypes(), func(t string) bool { return strings.TrimPrefix(t, "*") == ack.Func.Package+"."+ack.Func.Receiver() })
	}
	var own []ir.Call
	for _, at := range slices.DeleteFunc(r.callsBeside(ack, catalog.Handler), func(at ir.Call) bool { return !runsMethod(at) }) {
		group := at.Node.Arg(catalog.ReceiverArg).Unwrap()
		if group == nil || group.Kind != ir.ValueCall {
			return all
		}
		own = append(own, ir.Call{Func: at.Func, Node: at.Func.Node(group.Index)})
	}
	if len(own) > 0 {
		return own
	}
	return all
}

// consumesFrom reports whether the message of ack comes from the channel, a field or a value of the same function.
func (r rule) consumesFrom(ack ir.Call, channel *ir.Value) bool {
	return slices.ContainsFunc(r.callsBeside(ack, catalog.Receive), func(receive ir.Call) bool {
		from := receive.Node.Arg(catalog.ReceiverArg)
		return channel.FieldKey() != "" && channel.FieldKey() == from.FieldKey() || receive.Func == ack.Func && reflect.DeepEqual(channel, from)
	})
}

// ackedByFlush applies if the code that empties a buffer acknowledges its messages:
//
//	b.pending = append(b.pending, m); b.flush() // flush stores b.pending and acks
//
// It is only likely, because the walk does not know which messages the flush stored.
func ackedByFlush(s candidate) verdict.Reason {
	if buffer := s.First.Leaf(); buffer.Kind == ir.NodeBuffer && acksWhileFlushing(buffer, s.Second) {
		return verdict.OptionalStep.With("the code that flushes the buffer acknowledges the message")
	}
	return verdict.Reason{}
}

// acksWhileFlushing reports whether ack is in a callee that reads the given buffer or
// is passed its messages. The message has then left the buffer.
func acksWhileFlushing(buffer *ir.Node, ack paths.Witness) bool {
	reads := func(f *ir.Func) bool { return slices.Contains(f.BuffersRead, summary.ChannelKey(buffer.Args[0])) }
	for i, callee := range ack.Path[1:] {
		if reads(callee.Func) || reads(ack.Path[i].Func) && slices.ContainsFunc(callee.Func.Params, func(q ir.Param) bool { return q.HoldsMessages }) {
			return true
		}
	}
	return false
}

// awaitedInLoop applies if a later loop waits for the goroutine, before any ack of its function:
//
//	go save(); go ship(); for range 2 { if err := <-results; err != nil { return err } }
//
// The walk does not count rounds, so it has taken a path on which the loop has none.
func awaitedInLoop(s candidate) verdict.Reason {
	spawn := s.First.Path[len(s.First.Path)-1]
	f, g := spawn.Func, cfg.GraphOf(spawn.Func)
	awaits := func(wait *ir.Node) bool {
		inOtherLoop := wait.InLoop && !cfg.InLoop(f, f.BlockOf(spawn.Node), cfg.InnermostLoop(f, f.BlockOf(wait)))
		if !inOtherLoop || !waits(wait) || !g.Before(spawn.Node, wait) {
			return false
		}
		return !f.Any(func(ack *ir.Node) bool { return ack.HasEffect(acks) && g.Before(ack, wait) })
	}
	if spawn.Node.StartsGoroutine() && f.Any(awaits) {
		return verdict.OptionalStep.With("a loop may wait for the goroutine")
	}
	return verdict.Reason{}
}

// readOnlyGoroutine applies if the goroutine that takes the message only reads:
//
//	go show(load(m.ID)); m.Ack()
//
// Nothing durable is likely to be lost, unless it has an effect outside the catalog.
func readOnlyGoroutine(s candidate) verdict.Reason {
	const relevant = ir.Reads | durableKinds | ir.CallsParam | ir.AccessesDurableKeys
	var reach ir.Kinds
	for _, f := range s.pass.Callees(s.First.Leaf()) {
		reach |= s.p.Summary.Reach(f.Symbol)
	}
	if s.First.Leaf().StartsGoroutine() && reach&relevant == ir.Reads {
		return verdict.OptionalStep.With("the goroutine only reads")
	}
	return verdict.Reason{}
}

// backgroundHelper applies if a helper beside the main work starts the goroutine, or if
// the goroutine does not get the message:
//
//	func place(o Order) error { go warm(o); return save(o) } // deep below the handler
//
// Such a goroutine is only likely to be optional.
func backgroundHelper(s candidate) verdict.Reason {
	spawn := s.First
	if !spawn.Leaf().StartsGoroutine() {
		return verdict.Reason{}
	}
	last := len(spawn.Path) - 1
	f := spawn.Path[last].Func
	getsMessage := takesMessage(s.p, f) || s.passesMessage(f, spawn.Leaf()) || slices.ContainsFunc(spawn.Path, s.passesWork)
	if getsMessage && (s.isResponsible(spawn, last) || s.addsInBackground(spawn)) {
		return verdict.Reason{}
	}
	return verdict.OptionalStep.With("a function that it calls starts a goroutine")
}

// addsInBackground reports whether the goroutine of spawn adds to a stored amount. No later
// message makes up for that, so it is not an optional step.
func (r rule) addsInBackground(spawn paths.Witness) bool {
	return r.increments.Below(spawn.Leaf())
}

// sequentialAck applies if no delivery starts the goroutine that acknowledges:
//
//	go purge(m); reader.CommitMessages(ctx, m) // in a loop that itself runs in a goroutine
//
// The commits are then in order. An ack that precedes the work is a candidate of its own.
func sequentialAck(s candidate) verdict.Reason {
	spawn := s.First.Leaf()
	isPerDelivery := func(at ir.Call) bool {
		return at.Node.InLoop || takesMessage(s.p, at.Func) || s.p.Handlers.Reaches(at.Func.Symbol)
	}
	acksInside := slices.ContainsFunc(s.Second.Path, func(at ir.Call) bool { return at.Node == spawn })
	if !spawn.Delivery && (!acksInside || !slices.ContainsFunc(s.First.Path, isPerDelivery)) {
		return verdict.AckAfterEffects.With("one goroutine acknowledges all messages")
	}
	return verdict.Reason{}
}

// isHandoff reports whether w passes the message to a goroutine, channel or list.
func isHandoff(w paths.Witness) bool { return w.Effect == nil }

// handoffBesideWork applies if a helper starts a goroutine for a delivery that also has a
// durable effect:
//
//	save(order); notify(order) // notify starts a goroutine
//
// The effect is likely the work of the message.
func handoffBesideWork(s candidate) verdict.Reason {
	spawn := s.First.Path[len(s.First.Path)-1]
	isHelper := !takesMessage(s.p, spawn.Func) && !s.p.Handlers.IsDelegate(spawn.Func.Symbol)
	if !spawn.Node.StartsGoroutine() || !isHelper || s.addsInBackground(s.First) {
		return verdict.Reason{}
	}
	besideWork := func(at ir.Call) bool { return s.hasCheckedWork(at, (*cfg.Graph).OnSamePath) }
	if slices.ContainsFunc(s.First.Path, besideWork) {
		return verdict.OptionalStep.With("a function that it calls starts a goroutine")
	}
	return verdict.Reason{}
}

// inProcessAlternative applies if the handoff is in one implementation of an interface, and
// another one publishes:
//
//	s.tasks.Enqueue(t) // a broker's client, or an executor that starts a goroutine
//
// The executor is likely for deployments without a broker, which have no acknowledgements.
func inProcessAlternative(s candidate) verdict.Reason {
	if !isHandoff(s.First) {
		return verdict.Reason{}
	}
	for i, callee := range s.First.Path[1:] {
		n := s.First.Path[i].Node
		if n.Iface == "" || s.p.Handlers.IsDelegate(callee.Func.Symbol) || takesMessage(s.p, callee.Func) {
			continue
		}
		publishes := func(symbol string) bool {
			return symbol != callee.Func.Symbol && s.p.Summary.Reach(symbol).Has(ir.Publishes)
		}
		if r := s.p.Calls.Resolve(n); r.Entry != nil && r.Entry.Kind == catalog.Publish || slices.ContainsFunc(r.Symbols, publishes) {
			return verdict.OptionalStep.With("another implementation of " + n.Text + " publishes")
		}
	}
	return verdict.Reason{}
}
