package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file describes a handler to the user. Its mode says only what the library does with an error,
// and the code may do otherwise:
//
//	if err := handle(d); err != nil { d.Nack(false, false) } // Reject, although RabbitMQ redelivers by default

// A Reaction says what becomes of a message if some work of its handler fails.
type Reaction uint8

// The reactions.
const (
	Redeliver Reaction = iota
	Forward
	Reject
	Drop
	Skip
	UnknownReaction
)

// reactionNames spells those of a library as the settings do.
var reactionNames = [...]string{ir.Redeliver, "forward", "reject", ir.Drop, ir.Skip, "unknown"}

func (r Reaction) String() string { return reactionNames[r] }

// Reactions returns the distinct reactions of the handler f, whose mode is h, in order. It returns nil if none is known.
func (c *Evaluator) Reactions(f *ir.Func, h handlers.Handler) (list []Reaction) {
	ofLibrary, settlesItself := UnknownReaction, h.Ack == ir.AckExplicit || h.Ack == ir.AckOffset
	if i := slices.Index(reactionNames[:], h.OnError); i >= 0 && !settlesItself {
		ofLibrary = Reaction(i)
	}
	for _, path := range c.workOf(f, h) {
		r := c.reactionTo(path, h)
		if r == UnknownReaction && ofLibrary != Redeliver { // no code was seen to keep a message that the library gives up
			r = ofLibrary
		}
		list = append(list, r)
	}
	if list == nil {
		list = []Reaction{ofLibrary}
	}
	slices.Sort(list)
	if list[0] == UnknownReaction {
		return nil
	}
	return slices.Compact(list)
}

// workOf returns the paths from the handler f to its work: what its messages request, or else its logs and records,
// or else the handlers that it is given.
func (c *Evaluator) workOf(f *ir.Func, h handlers.Handler) [][]ir.Call {
	hasLoop := h.Loop != nil && f.Node(h.Loop.ID) == h.Loop
	calls := slices.DeleteFunc(slices.Collect(f.Calls()), func(n *ir.Node) bool { return hasLoop && !n.InLoop })
	var requested, records, callbacks [][]ir.Call
	for q := range c.recovery.EffectsUnder(f, calls...) {
		switch {
		case ir.KindOf(q.Effect)&DurableKinds == 0, cfg.OnErrorPath(q.Path): // a dead letter is part of the reaction
		case RequestedEffect(q.Leaf()):
			requested = append(requested, q.Path)
		default:
			records = append(records, q.Path)
		}
	}
	for _, n := range calls {
		if n.ErrResult && paths.IsHandlerCallback(c.p, f, n) {
			callbacks = append(callbacks, []ir.Call{{Func: f, Node: n}})
		}
	}
	switch {
	case requested != nil:
		return requested
	case records != nil:
		return records
	}
	return callbacks
}

// reactionTo returns the reaction to a failure of the last call of path, which starts in a handler with the mode h.
func (c *Evaluator) reactionTo(path []ir.Call, h handlers.Handler) Reaction {
	if route := c.chains.FromRoot(path); route != nil { // a dispatcher settles the messages of its handlers
		path = route
	}
	fate := c.After(path, outcome.Fails)
	if !fate.IsFinal() && fate != Forwarded && c.isAckedBefore(path) { // the evaluator sees only what follows the failure
		fate = Acknowledged
	}
	switch {
	case fate == Redelivered && h.OnError == ir.Skip && !c.p.Summary.Reach(path[0].Func.Symbol).Has(ir.Receives):
		return Skip // the handler returns the error to a library that reads on
	case fate == Redelivered:
		return Redeliver
	case fate == Forwarded:
		return Forward
	case fate == Acknowledged && (h.OnError == ir.Skip || h.Cumulative):
		return Skip
	case fate == Acknowledged:
		return Drop
	case fate.IsFinal(), c.Of(paths.Witness{Path: path}, outcome.Fails).givesUp:
		return Reject
	}
	return UnknownReaction
}

// isAckedBefore reports whether each way to the last call of path acknowledges the message first.
func (c *Evaluator) isAckedBefore(path []ir.Call) bool {
	return slices.ContainsFunc(path, func(at ir.Call) bool {
		return at.Func.Any(func(n *ir.Node) bool { return cfg.GraphOf(at.Func).AlwaysPrecedes(n, at.Node) && c.alwaysAcks(n) })
	})
}

// alwaysAcks reports whether n is an acknowledgement, or calls a helper that makes one without a condition.
func (c *Evaluator) alwaysAcks(n *ir.Node) bool {
	isAck := func(n *ir.Node) bool { return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Ack }) }
	helper := c.p.IR.Funcs[n.Static]
	switch {
	case n.Kind != ir.NodeCall:
		return false
	case helper == nil:
		return isAck(n)
	}
	return isAck(n) || helper.Any(func(inner *ir.Node) bool { return isAck(inner) && len(cfg.GraphOf(helper).Decisions(inner)) == 0 })
}
