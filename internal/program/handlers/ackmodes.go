package handlers

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// configureConsumer applies the modes of the calls that configure the consumer of h, and
// of the call that declares that consumer at the broker.
func (set *Set) configureConsumer(h *Handler, calls []ir.Call) {
	h.configureAckMode(calls)
	isConstructor := func(c ir.Call) bool { return c.Node.Entry.Kind == catalog.Consumer }
	for _, c := range calls {
		if c.Node.Mode().Doubt == catalog.DoubtUntraced && !slices.ContainsFunc(calls, isConstructor) {
			h.Doubt = catalog.DoubtUnresolved
		}
		isAlternative := func(other ir.Call) bool {
			return other.Node.Entry.Kind == c.Node.Entry.Kind && other.Node.Mode().OnError != c.Node.Mode().OnError
		}
		h.MayRepeat = h.MayRepeat || slices.ContainsFunc(calls, isAlternative)
		declaration, ambiguous := set.declarationOf(c)
		if ambiguous {
			h.Doubt = catalog.DoubtUnresolved
		} else if declaration.Node != nil {
			h.configureAckMode([]ir.Call{declaration})
		}
	}
}

// showsRedelivery reports whether f may get a message again although the mode of h drops it.
func (set *Set) showsRedelivery(f *ir.Func, h *Handler) bool {
	switch acks := set.findAcks(f); {
	case h.NoRetry != nil: // an ordered consumer reads its stream again after a restart
		return true
	case acks.found && (!h.AcksEarly || acks.broker != h.Broker): // it settles the messages of another consumer
		return true
	case h.Broker != catalog.RedisBroker || !h.AcksEarly:
		return false
	case h.Receive != nil && h.Receive == h.Loop && !f.Any(HasMessageArg): // it pops what another command has read
		return true
	}
	return set.summary.Reach(f.Symbol).Has(ir.Publishes) // it may push a failed message back
}

// configureAckMode applies the catalog modes of the calls that configure the
// consumer of h, in order.
func (h *Handler) configureAckMode(calls []ir.Call) {
	override := func(old, value string) string {
		if value == catalog.Undetermined {
			return ""
		}
		return cmp.Or(value, old)
	}
	for _, c := range calls {
		m := c.Node.Mode()
		h.Cumulative = h.Cumulative || m.Covers == catalog.CoversEarlier
		if m.Doubt != "" && m.Doubt != catalog.DoubtUntraced {
			h.Doubt = m.Doubt
		}
		if m.NoRetry.Cause != "" {
			h.NoRetry, h.NoRetryCall = &m.NoRetry, c
		}
		if m.Fallback && h.Ack != "" {
			continue
		}
		h.Ack, h.OnError = override(h.Ack, m.Ack), override(h.OnError, m.OnError)
		h.AcksEarly = h.Ack == ir.AckAuto && (h.AcksEarly || m.Early)
		unresolved := m.Ack == catalog.Undetermined && slices.ContainsFunc(c.Node.Entry.Modes, func(mode catalog.Mode) bool { return mode.Early })
		h.MayAckEarly = h.Ack == "" && (h.MayAckEarly || unresolved)
		if h.AcksEarly && h.ModeCall.Node == nil {
			h.ModeCall = c
		}
	}
}

// findModeSetters returns the method calls that change the ack mode of an existing
// consumer, such as adding a middleware to a router.
func (set *Set) findModeSetters() []ir.Call {
	return set.prog.Select(func(n *ir.Node) bool {
		isConsumerMethod := n.Entry != nil && n.Entry.Kind == catalog.Consumer && n.Recv
		return isConsumerMethod && !n.DataResult && (n.Mode().Ack != "" || n.Mode().Doubt != "")
	})
}

// settersOf selects the setters that are called on the receiver or the result of
// the registration n in f.
func (set *Set) settersOf(f *ir.Func, n *ir.Node, setters []ir.Call) []ir.Call {
	if !n.Recv || len(setters) == 0 {
		return nil
	}
	key, origins := n.Args[0].LocationKey(f.Symbol), append(set.constructorCalls(f, n.Args[0], ""), ir.Call{Func: f, Node: n})
	var out []ir.Call
	for _, c := range setters {
		recv := c.Node.Args[0]
		if key != "" && key == recv.LocationKey(c.Func.Symbol) ||
			slices.ContainsFunc(set.constructorCalls(c.Func, recv, ""), func(o ir.Call) bool { return slices.Contains(origins, o) }) {
			out = append(out, c)
		}
	}
	return out
}

// messageModeSetters returns the calls with which the handler f changes the ack mode of
// its own message, such as NSQ's DisableAutoResponse.
func messageModeSetters(f *ir.Func) []ir.Call {
	var out []ir.Call
	for n := range f.Calls() {
		if n.Entry != nil && n.Entry.Kind == catalog.Consumer && f.Message >= 0 && n.Entry.Symbol.Type == f.Params[f.Message].Type {
			out = append(out, ir.Call{Func: f, Node: n})
		}
	}
	return out
}

// uniformSubscriptions returns the subscriptions to broker in the programs of f, or nil if their
// modes differ. Which of them reach f is decided by topic filters at run time.
func (set *Set) uniformSubscriptions(f *ir.Func, broker string) []ir.Call {
	all := memo.Get(&set.subscriptions, broker, func(string) []ir.Call {
		return set.prog.Select(func(n *ir.Node) bool {
			return isConstructor(n) && n.Entry.Broker == broker && n.Mode().Ack != "" && !n.Mode().Shared
		})
	})
	calls := slices.DeleteFunc(slices.Clone(all), func(c ir.Call) bool { return !set.shareProgram(f, c.Func) })
	differs := func(c ir.Call) bool { return c.Node.Mode().OnError != calls[0].Node.Mode().OnError }
	if !set.prog.Whole || slices.ContainsFunc(calls, differs) {
		return nil
	}
	return calls
}

// sharedModes returns the calls in the programs of f that configure all handlers of broker.
func (set *Set) sharedModes(f *ir.Func, broker string) []ir.Call {
	calls := memo.Get(&set.shared, broker, func(broker string) []ir.Call {
		return set.prog.Select(func(n *ir.Node) bool { return isConstructor(n) && n.Entry.Broker == broker && n.Mode().Shared })
	})
	return slices.DeleteFunc(slices.Clone(calls), func(c ir.Call) bool { return !set.shareProgram(f, c.Func) })
}
