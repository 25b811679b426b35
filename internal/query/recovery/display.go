package recovery

import (
	"iter"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
)

// IsDisplayOnly reports whether the module's auto-acknowledged subscribers to
// broker only forward messages to clients or update in-memory state. At least one
// such subscriber must exist. If topics are given, this must hold for each of them.
func (ix *Index) IsDisplayOnly(broker string, topics ...ir.Text) bool {
	if len(topics) == 0 {
		topics = []ir.Text{ir.UnknownText()}
	}
	return !slices.ContainsFunc(topics, func(t ir.Text) bool { return !ix.isDisplayed(broker, patternOf(t)) })
}

// A topicPattern holds the text of a topic before its first and after its last
// wildcard or gap. If it has none, both are the whole topic.
type topicPattern struct {
	prefix, suffix string
	exact          bool
}

func patternOf(t ir.Text) topicPattern {
	const wildcards = "*>?[]{}" // those of NATS and Redis, and the braces around a gap
	s := t.String()
	first := strings.IndexAny(s, wildcards)
	if first < 0 {
		return topicPattern{s, s, s != ""}
	}
	return topicPattern{prefix: s[:first], suffix: s[strings.LastIndexAny(s, wildcards)+1:]}
}

// overlaps reports whether some topic may match both a and b.
func (a topicPattern) overlaps(b topicPattern) bool {
	if a == b {
		return true
	}
	startsAlike := b.admitsStart(a.prefix) || a.admitsStart(b.prefix)
	endsAlike := b.admitsEnd(a.suffix) || a.admitsEnd(b.suffix)
	return startsAlike && endsAlike
}

// admitsStart and admitsEnd report whether the wildcards of a let a topic start or end with s.
func (a topicPattern) admitsStart(s string) bool { return !a.exact && strings.HasPrefix(s, a.prefix) }
func (a topicPattern) admitsEnd(s string) bool   { return !a.exact && strings.HasSuffix(s, a.suffix) }

// isDisplayed implements IsDisplayOnly for one topic. A subscriber to an unknown topic
// counts only if no subscriber of the broker persists messages.
func (ix *Index) isDisplayed(broker string, topic topicPattern) bool {
	var named, shown, maybeShown, othersKept, mayBeStreamed bool
	for _, known := range []iter.Seq2[string, handlers.Handler]{ix.prog.Handlers.AllRoots(), ix.prog.Handlers.AllDispatched(), ix.prog.Handlers.AllDelegates(), ix.prog.Handlers.AllViewers()} {
		for s, h := range known {
			f := ix.prog.IR.Funcs[s]
			acknowledges := h.Ack != "" && h.Ack != ir.AckAuto // then it reads from a durable stream
			if f == nil || h.Broker != broker {
				continue
			}
			shows, keeps := ix.classifySubscriber(f)
			for _, t := range ix.prog.Handlers.Topics(s) {
				switch subscribed := patternOf(t); {
				case acknowledges: // a stream of NATS captures plain publishes too
					mayGet := keeps && broker == catalog.NATSBroker && subscribed.overlaps(topic)
					if mayGet && subscribed.prefix != "" && topic.prefix != "" {
						return false
					}
					mayBeStreamed = mayBeStreamed || mayGet && topic.prefix != ""
				case !subscribed.overlaps(topic):
					othersKept = othersKept || keeps
				case keeps:
					return false
				case subscribed == topic && topic != topicPattern{}:
					named = named || shows
				case subscribed == topicPattern{}:
					maybeShown = maybeShown || shows
				default:
					shown = shown || shows
				}
			}
		}
	}
	if mayBeStreamed { // a viewer of many topics does not show what this one is for
		return named
	}
	return named || shown || maybeShown && !othersKept
}

// IsNonPersistent reports whether the broker discards the message when no
// subscriber is connected, as core NATS does.
func IsNonPersistent(e *ir.Effect) bool {
	return e.Transient || e.Broker == catalog.NATSBroker && e.Confirm == "none"
}

// BrokerDiscards reports whether the message published by e is non-persistent and
// no JetStream stream in the module may capture it.
func (ix *Index) BrokerDiscards(e *ir.Effect) bool {
	return e.Transient || IsNonPersistent(e) && !ix.streams()
}

func (ix *Index) usesJetStream() bool {
	return ix.prog.IR.Select(func(n *ir.Node) bool { return catalog.IsJetStreamFunc(n.Static) }) != nil
}

// classifySubscriber reports whether f may persist its messages and, if not, whether it
// forwards them or updates in-memory state.
func (ix *Index) classifySubscriber(f *ir.Func) (shows, keeps bool) {
	const durable = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.CallsExternal | ir.AccessesDurableKeys
	if ix.prog.Summary.Reach(f.Symbol)&durable != 0 || ix.prog.Summary.AnyReaches(ix.prog.Handlers.DynamicCallees(f), durable) {
		return false, true
	}
	shows = ix.prog.Handlers.ServesRequest(f) || ix.prog.Summary.Reach(f.Symbol).Has(ir.AccessesKeys)
	for g := range cfg.Reachable(ix.calleesOutsideCatalog, f) {
		for n := range g.All() {
			switch {
			case n.Kind == ir.NodeSend || len(n.Sent()) > 0:
				if ix.prog.Summary.HasDurableReader(n) {
					return false, true
				}
				shows = true
			case isCallOutsideCatalog(n) && len(ix.prog.Calls.PossibleCallees(g, n)) == 0 && heuristic.MayPersist(n.Static):
				return false, true
			}
		}
	}
	return shows, false
}

func isCallOutsideCatalog(n *ir.Node) bool { return n.IsCall() && n.Entry == nil }

func (ix *Index) calleesOutsideCatalog(f *ir.Func) []*ir.Func {
	var out []*ir.Func
	for n := range f.Calls() {
		if isCallOutsideCatalog(n) {
			out = append(out, ix.prog.IR.Lookup(ix.prog.Calls.PossibleCallees(f, n)...)...)
		}
	}
	return out
}

// IsCappedList reports whether a call adds to a list of Redis that its function then trims, in a module that pops
// no list. Such a list keeps the latest entries for display, and is no queue.
func (ix *Index) IsCappedList(push ir.Call) bool {
	trims := func(n *ir.Node) bool {
		return catalog.ListTrims.Has(n.Text) && cfg.GraphOf(push.Func).Precedes(push.Node, n)
	}
	return catalog.ListPushes.Has(push.Node.Text) && push.Func.Any(trims) && !ix.pops()
}

func (ix *Index) popsLists() bool {
	return ix.prog.IR.Select(func(n *ir.Node) bool { return n.Entry != nil && catalog.ListPops.Has(n.Text) }) != nil
}
