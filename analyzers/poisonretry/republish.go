package poisonretry

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// checkRepublish checks a publish if it sends a copy of the message for another attempt.
func (c *checker) checkRepublish(chain *paths.Chain) {
	level := copyLevel(chain)
	if level < 0 {
		return
	}
	t, names := c.triggerOf(chain), recovery.DestinationNames(chain.Tracer, chain.Path)
	same := c.returnsToSource(chain, level)
	forwards := !same && (!t.onFailure || t.level > level && len(t.causes) > 0)
	if forwards || heuristic.ParkingTopic.Find(names...).OK() {
		return // it forwards the message, or gives it up
	}
	t.level = level
	at := chain.Path[level]
	site := check.Site{Kind: verdict.Retry, At: at, Calls: chain.Path}
	report := func(category, problem string) {
		c.pass.Warn(site, category, at.Node.Text+" republishes the failed message "+problem, check.Step(at.Node, "sends a copy"))
	}
	confirmation := c.prog.Recovery.Confirmation(chain.Path[len(chain.Path)-1].Node)
	s, root := c.settle(chain, at)
	isRetry := same || heuristic.RetryTopic.Find(names...).OK()
	neverSettled := s.copied && s.before == nil && s.after == nil
	switch intent := c.prog.HandlerIntent(at.Func.Symbol); {
	case isRetry && (intent.Ordered || same && keepsKey(chain) && !intent.Unordered):
		report(category.LosesPlace, "to the tail of an ordered topic: later messages with its key overtake it")
	case neverSettled && root.Ack == ir.AckExplicit && !root.Cumulative && c.prog.Handlers.AcksIndividually(c.prog.IR.Funcs[root.Symbol]):
		report(category.RepublishNotAtomic, "and leaves the original unacknowledged: both are delivered again")
	case intent.ToleratesLoss():
		c.pass.Add(site, verdict.DeclaredDelivery.With(intent.Reason))
	case s.before != nil:
		report(category.RepublishNotAtomic, fmt.Sprintf("after %s (%s): a crash in between loses it", s.before.Text, check.Place(at.Func, s.before.Pos)))
	case s.after == nil:
		c.pass.Add(site, verdict.AckModeUnresolved.With(chain.Path[0].Func.Name))
	case !s.confirmed && confirmation != producer.Confirmed && confirmation != producer.Deferred && confirmation != producer.StatusUnread:
		report(category.RepublishNotAtomic, fmt.Sprintf("with no confirmation before %s (%s): a broker failure loses or duplicates it", s.after.Text, check.Place(at.Func, s.after.Pos)))
	case !s.confirmed || confirmation != producer.Confirmed:
		c.pass.Add(site, verdict.BrokerSettings.With(confirmation.String()))
	default:
		c.pass.Add(site, verdict.CopyConfirmed.Reason())
	}
	if same { // the broker's count starts again with each copy
		c.checkBound(chain, t, verdict.Reason{}, "republishes")
	}
}

// copyLevel returns the index of the call that passes on the body of the delivered message,
// or -1.
func copyLevel(chain *paths.Chain) int {
	for i, l := range slices.Backward(chain.Path) {
		if l.Node.Passes&ir.MessageBody == 0 || i > 0 && l.Func.Message < 0 && l.Func.Parent == "" {
			continue // some libraries use one type for incoming and outgoing messages
		}
		// A callee that does more than publish handles the message instead.
		if i+1 == len(chain.Path) || chain.Tracer.Summary().Reach(chain.Path[i+1].Func.Symbol)&(ir.Reads|ir.Writes|ir.CallsExternal) == 0 {
			return i
		}
	}
	return -1
}

// returnsToSource reports whether the copy goes to the topic that the message came from.
func (c *checker) returnsToSource(chain *paths.Chain, level int) bool {
	topics := model.Topics(chain.Tracer, chain.Path)
	for _, t := range topics {
		resolved := !slices.ContainsFunc(t, func(p ir.TextPart) bool { return p.Unknown && p.Location == "" })
		if resolved && slices.ContainsFunc(c.prog.Handlers.Topics(chain.Path[level].Func.Symbol), func(u ir.Text) bool { return t.String() == u.String() }) {
			return true
		}
	}
	return chain.Path[level].Node.Passes&ir.MessageTopic != 0
}

// keepsKey reports whether the copy has the partition key or message group of the original,
// which shows that their order matters.
func keepsKey(chain *paths.Chain) bool {
	return slices.ContainsFunc(chain.Path, func(l ir.Call) bool { return l.Node.Passes&ir.MessageKey != 0 })
}

// The bits of a path.
const (
	copying paths.Bits = 1 << iota // the call that publishes the copy is running
	copied
	confirmed
	acked
)

// A settlement records how a handler settles a message around the publish of its copy.
type settlement struct {
	copy ir.Call
	// before and after are acknowledgements that precede and follow the publish on some path.
	before, after *ir.Node
	latest        *ir.Node // the acknowledgement that was walked last
	// confirmed reports whether some path confirms the copy before it acknowledges.
	copied, confirmed bool
}

// settle walks the handlers at and above the start of the chain, and returns the outermost.
func (c *checker) settle(chain *paths.Chain, at ir.Call) (*settlement, handlers.Handler) {
	s := &settlement{copy: at}
	var root handlers.Handler
	f, walker := chain.Path[0].Func, c.pass.NewWalker(s)
	for _, caller := range append([]ir.Call{{Func: f}}, c.prog.Recovery.Callers(f)...) {
		if h, ok := c.prog.Handlers.Root(caller.Func.Symbol); ok || caller.Func.Message >= 0 {
			walker.WalkFunc(caller.Func.Symbol)
			if ok {
				root = h
			}
		}
	}
	return s, root
}

func (s *settlement) Options() paths.Options {
	return paths.Options{Watch: s.copy.Func, Handoffs: true, Control: true}
}

func (s *settlement) Handle(p *paths.Path, ev paths.Event) {
	switch e := ev.Effect; {
	case ev.Kind == paths.NextDelivery:
		p.Reset()
	case ev.Kind == paths.BeforeCall && ev.Node == s.copy.Node:
		p.Set(copying)
	case ev.Kind == paths.AfterCall && ev.Node == s.copy.Node:
		p.Clear(copying)
	case p.Has(copied) && (ev.Kind == paths.Waited || ev.Kind == paths.Applied && e.Kind == catalog.Flush):
		p.Set(confirmed)
	case ev.Kind != paths.Applied:
	case e.Kind == catalog.Publish && p.Has(copying):
		if s.copied = true; p.Has(acked) {
			s.before = cmp.Or(s.before, s.latest)
		}
		if p.Set(copied); e.Confirm == "sync" && !ev.Node.Mode().Buffers {
			p.Set(confirmed)
		}
	case e.Kind == catalog.Ack || e.Kind == catalog.Nack && e.Drops:
		if s.latest = ev.Node; p.Has(copied) {
			s.after, s.confirmed = cmp.Or(s.after, ev.Node), s.confirmed || p.Has(confirmed)
		}
		p.Set(acked)
	}
}
