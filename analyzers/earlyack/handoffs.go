package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the handoffs that the walk does not see. It knows a channel only by the field
// or global that holds it, and forgets a goroutine at the end of a loop iteration.

// reportFanOuts reports the handlers that start the work for each part of their message in a
// goroutine, and never wait:
//
//	for _, event := range batch.Events { go apply(event) }; w.WriteHeader(200)
func (c *checker) reportFanOuts() {
	for at := range c.pass.Nodes() {
		f, n := at.Func, at.Node
		switch {
		case !n.StartsGoroutine(), !n.InLoop: // not a fan-out
		case c.pass.Covers(n): // it already has a site
		case !c.messages.ReturnAcks(f): // returning early acknowledges nothing
		case c.declaredLoss(f).IsValid(): // the settings accept the loss
		case !c.messages.PassesMessage(f, n), !c.messages.DoesWork(at): // the goroutine does no work for the message
		case c.loggingName(paths.Witness{Path: []ir.Call{at}}).OK(): // it is named like a log
		case c.hasCheckedWork(at, (*cfg.Graph).OnSamePath): // another call is likely the main work
		case f.Any((*ir.Node).MayAwaitTask): // the handler may wait for it
		default:
			c.hasCandidate[f] = true
			message := check.CallName(n) + " may still handle the message when the handler returns, which acks it: a crash loses it"
			remedy := "wait for the goroutines and return their errors, or store the message before the acknowledgement"
			c.pass.Report(check.Site{Kind: verdict.Ack, At: at}, c.handoffFinding(at, message, remedy))
		}
	}
}

// reportForwarders reports the handlers that only pass their message to a channel that they were
// given, if its reader does the work:
//
//	client.Consume(topic, func(body []byte) error { requests <- decode(body); return nil })
func (c *checker) reportForwarders() {
	acked := c.ackedFuncs()
	for at := range c.pass.Nodes() {
		f, n := at.Func, at.Node
		switch {
		case !c.feedsWork(n): // no reader does work
		case c.hasCandidate[f]: // the handler is already assessed
		case c.worksOnDelivery(at): // it does work of its own
		case slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return summary.ChannelKey(v) != "" }) && c.p.Summary.HasDurableReader(n):
			// The walk follows this channel.
		case !c.p.Handlers.Reaches(f.Symbol) && !acked[f], !c.messages.PassesMessage(f, n): // it sends no message
		case c.declaredLoss(f).IsValid(): // the settings accept the loss
		case mayAwaitTaskAfter(at), c.helperReceivesReply(f, n): // it may wait for the reader
		case acked[f], c.messages.ReturnAcks(f), c.ackAfter(at) != nil:
			c.hasCandidate[f] = true
			message := "the message is acked once it is in this channel, before its reader has handled it: a crash loses it"
			remedy := "acknowledge the message only after the code that reads the channel has handled it"
			c.pass.Report(check.Site{Kind: verdict.Ack, At: at}, c.handoffFinding(at, message, remedy))
		}
	}
}

// worksOnDelivery reports whether the function of at does work during the same delivery. If a loop
// around at receives the messages, the code outside it is setup, such as the start of the workers.
func (c *checker) worksOnDelivery(at ir.Call) bool {
	f := at.Func
	for _, head := range f.Blocks[f.BlockOf(at.Node)].Loops {
		inLoop := func(n *ir.Node) bool { return cfg.InLoop(f, f.BlockOf(n), head) }
		if f.Any(func(n *ir.Node) bool { return settle.Receives(n) && inLoop(n) }) {
			return f.Any(func(n *ir.Node) bool {
				return n.IsCall() && inLoop(n) && c.messages.DoesWork(ir.Call{Func: f, Node: n})
			})
		}
	}
	return c.messages.WorksWithin(f)
}

// feedsWork reports whether n sends on one of the channels of channelsWithWork.
func (c *checker) feedsWork(n *ir.Node) bool {
	return slices.ContainsFunc(n.Channels(), func(use ir.ChannelUse) bool { return use.Sends && c.workedChannels()[use.Made] })
}

// channelsWithWork returns the channels that a function with a durable effect reads in a loop.
// A single receive waits for the reply to a request.
func (c *checker) channelsWithWork() map[ir.Position]bool {
	worked := map[ir.Position]bool{}
	for at := range c.pass.Nodes() {
		for _, use := range at.Node.Channels() {
			if !use.Sends && at.Node.InLoop && len(at.Node.Consumed()) > 0 && c.worksOrDispatches(at.Func) {
				worked[use.Made] = true
			}
		}
	}
	return worked
}

// worksOrDispatches reports whether f does work itself, or calls in a loop a function that it was given and that writes.
func (c *checker) worksOrDispatches(f *ir.Func) bool {
	dispatches := func(n *ir.Node) bool {
		return n.IsCall() && n.InLoop && len(n.Args) > 0 && n.CallsFuncValue() && c.pass.CallbackMayWrite(f, n)
	}
	return c.messages.WorksWithin(f) || f.Any(dispatches)
}

// ackedFuncs returns the functions whose message is acknowledged by other code: the stored
// functions that a handler calls before its ack, and loops that only forward what is already acked.
func (c *checker) ackedFuncs() map[*ir.Func]bool {
	acked := map[*ir.Func]bool{}
	for symbol, h := range c.p.Handlers.AllViewers() {
		acked[c.p.IR.Funcs[symbol]] = h.Mode().OnReceipt
	}
	for symbol := range c.p.Handlers.AllRoots() {
		f := c.p.IR.Funcs[symbol]
		if f == nil {
			continue
		}
		for n := range f.Calls() {
			if n.Kind != ir.NodeCall || !n.CallsFuncValue() || !c.messages.PassesMessage(f, n) {
				continue
			}
			if at := (ir.Call{Func: f, Node: n}); !mayAwaitTaskAfter(at) && (c.messages.ReturnAcks(f) || c.ackAfter(at) != nil) {
				for _, callback := range c.possibleCallees(f, n) {
					acked[callback] = true
				}
			}
		}
	}
	return acked
}

// ackAfter returns an acknowledgement that follows a node in its function, or nil. One in a branch
// after a send does not count: a select may take it for the messages that it drops.
func (c *checker) ackAfter(at ir.Call) *ir.Node {
	graph := cfg.GraphOf(at.Func)
	for n := range at.Func.All() {
		isAck := n.HasEffect(acks) || c.acksInHelper(ir.Call{Func: at.Func, Node: n})
		if !isAck || !graph.Before(at.Node, n) {
			continue
		}
		if at.Node.Kind != ir.NodeSend || graph.BlockOf(n) == graph.BlockOf(at.Node) {
			return n
		}
	}
	return nil
}

// acksInHelper reports whether a call passes the message to a function that always acknowledges it,
// without waiting for anything:
//
//	func finish(m Message) { if err := m.Ack(); err != nil { log.Print(err) } }
func (c *checker) acksInHelper(at ir.Call) bool {
	helpers := c.pass.Callees(at.Node)
	if at.Node.Kind != ir.NodeCall || len(helpers) != 1 {
		return false
	}
	helper := helpers[0]
	alwaysAcks := helper.Any(func(n *ir.Node) bool { return n.HasEffect(acks) && cfg.MustCall(helper, n) })
	return alwaysAcks && !helper.Any((*ir.Node).MayAwaitTask) && c.messages.PassesMessage(at.Func, at.Node)
}

// mayAwaitTaskAfter reports whether the function of a node may go on to wait for another goroutine.
func mayAwaitTaskAfter(at ir.Call) bool {
	return at.Func.Any(func(n *ir.Node) bool {
		return n != at.Node && n.MayAwaitTask() && cfg.GraphOf(at.Func).Precedes(at.Node, n)
	})
}

func (c *checker) handoffFinding(at ir.Call, message, remedy string) finding.Finding {
	f := check.NewFinding(at, Name, beforeEffect, message)
	f.Remedy = remedy
	f.Flow = []finding.Step{
		{Pos: f.Pos, Message: "the message is handed off to another goroutine"},
		{Pos: f.Pos, Message: ackedUnfinished, Crash: true},
	}
	if ack := c.ackAfter(at); ack != nil && at.Node.Kind == ir.NodeSend {
		f.Flow[1].Pos = ack.Pos.Start()
	}
	return f
}
