package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// findChannelWorkers finds the functions that process message data which a handler
// has sent to a worker goroutine, through any number of stages:
//
//	p.tasks <- task{body}                       // during a delivery
//	for t := range p.tasks { process(t.body) }  // process is a handler
func (set *Set) findChannelWorkers() {
	for {
		found := set.findNextWorkers()
		if len(found) == 0 {
			return
		}
		set.markReachableFrom(found)
		tracer := valueflow.NewTracer(set.values)
		for _, s := range found {
			d := dispatchSearch{p: set, a: tracer, root: set.dispatched[s], into: set.delegates, seen: map[string]bool{}}
			d.followDelegates(s)
		}
	}
}

// findNextWorkers adds the workers of the channels on which known handlers send, and returns them.
func (set *Set) findNextWorkers() (found []string) {
	tracer := valueflow.NewTracer(set.values)
	for f := range set.prog.All() {
		if _, forwards := set.viewerAround(f); !set.reached[f.Symbol] && !forwards {
			continue
		}
		for send := range f.All() {
			if send.Kind != ir.NodeSend || len(set.receiversOf(send)) == 0 || !tracer.OfArgs(f, send).Has(ir.FromMessage) {
				continue
			}
			h, ok := set.handlerAbove(f.Symbol)
			if !ok {
				h, ok = set.viewerAround(f)
			}
			if !ok {
				continue
			}
			h.Receive, h.Loop = nil, nil
			h.Awaited = awaitsReply(f, send)
			for _, end := range set.receiversOf(send) {
				// A local channel whose receiver runs during the delivery is a part of its work.
				if summary.ChannelKey(end.channel) != "" || !set.reached[end.in.Symbol] {
					found = append(found, set.addWorkers(end, h)...)
				}
			}
		}
	}
	return found
}

// awaitsReply reports whether send is a send after which f receives a value other than a delivery.
func awaitsReply(f *ir.Func, send *ir.Node) bool {
	isReply := func(n *ir.Node) bool { return n != nil && n.MayReceiveReply() }
	return send.Kind == ir.NodeSend && slices.ContainsFunc(f.Nodes[send.ID+1:], isReply)
}

// viewerAround returns the receive loop without effects that f is, or is a closure of.
func (set *Set) viewerAround(f *ir.Func) (Handler, bool) {
	for ; f != nil; f = set.prog.Funcs[f.Parent] {
		if h, ok := set.viewers[f.Symbol]; ok {
			set.completeHandler(f.Symbol, &h)
			return h, true
		}
	}
	return Handler{}, false
}

// handlerAbove returns a handler among fn and its transitive callers.
func (set *Set) handlerAbove(fn string) (Handler, bool) {
	for caller := range cfg.Reachable(set.calls.Callers, fn) {
		if h, ok := set.HandlerFor(caller); ok {
			return h, true
		}
	}
	return Handler{}, false
}

// A channelEnd is a channel from which a function receives data in a loop.
type channelEnd struct {
	in      *ir.Func
	at      *ir.Node
	channel *ir.Value
}

func (set *Set) findChannelEnds() (ends []channelEnd) {
	for f, n := range set.prog.Nodes() {
		for _, channel := range n.Consumed() {
			ends = append(ends, channelEnd{f, n, channel})
		}
	}
	return ends
}

// receiversOf returns the ends of the channels that send may use: those in the same field or
// global, and those that are made at the same place.
func (set *Set) receiversOf(send *ir.Node) (ends []channelEnd) {
	for _, end := range set.channelEnds() {
		key := summary.ChannelKey(end.channel)
		sameLocation := key != "" && slices.ContainsFunc(send.Args, func(v *ir.Value) bool { return summary.ChannelKey(v) == key })
		sameOrigin := len(end.at.Consumed()) == 1 && slices.ContainsFunc(end.at.Channels(), func(use ir.ChannelUse) bool {
			return !use.Sends && slices.Contains(send.Channels(), ir.ChannelUse{Made: use.Made, Sends: true})
		})
		if sameLocation || sameOrigin {
			ends = append(ends, end)
		}
	}
	return ends
}

// sendersTo returns the functions that send on a channel of receive.
func (set *Set) sendersTo(receive *ir.Node) (senders []*ir.Func) {
	for _, send := range set.sendsTo()[receive] {
		senders = append(senders, send.Func)
	}
	return senders
}

// indexSends returns the sends that each receive may take a value from.
func (set *Set) indexSends() map[*ir.Node][]ir.Call {
	sends := map[*ir.Node][]ir.Call{}
	for f, n := range set.prog.Nodes() {
		if n.Kind != ir.NodeSend {
			continue
		}
		for _, end := range set.receiversOf(n) {
			if list := sends[end.at]; len(list) == 0 || list[len(list)-1].Node != n { // a select has several ends
				sends[end.at] = append(list, ir.Call{Func: f, Node: n})
			}
		}
	}
	return sends
}

// yields reports whether o, a lineage in e.in, derives from a received value.
func (e channelEnd) yields(o *ir.Lineage) bool {
	channel := e.channel.Unwrap()
	return o != nil && channel != nil && slices.ContainsFunc(o.Flatten().Refs, func(r ir.LineageRef) bool {
		switch channel.Kind {
		case ir.ValueField:
			return slices.Contains(strings.Split(r.Field, "."), channel.Name)
		case ir.ValueParam:
			return r.Kind == ir.RefParam && r.Index == channel.Index
		case ir.ValueFree:
			return r.Kind == ir.RefFree && r.Index == channel.Index
		}
		return false
	})
}

// addWorkers records, as copies of h, the functions that are called with a value from the channel
// and write or pass it on, or else the reader if it writes or acknowledges itself. It returns their symbols.
func (set *Set) addWorkers(end channelEnd, h Handler) (added []string) {
	f := end.in
	if _, known := set.HandlerFor(f.Symbol); known || set.IsDelegate(f.Symbol) {
		return nil
	}
	acks := set.findAcks(f).found
	if !h.Awaited && !acks {
		h.Ack = ir.AckAuto
	}
	tracer := valueflow.NewTracer(set.values)
	writesMessage := func(n *ir.Node) bool {
		isWrite := n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write })
		return isWrite && tracer.OfArgs(f, n).Has(ir.FromMessage)
	}
	handlesItself := f.Any(writesMessage) || acks && set.leadsTo(f, ir.Writes)
	if handlesItself && end.at.InLoop && !set.reached[f.Symbol] {
		h.Symbol, h.Messages, h.Loop = f.Symbol, nil, end.at
		set.dispatched[f.Symbol] = h
		return []string{f.Symbol}
	}
	for n := range f.Calls() {
		h.Messages = nil
		for i, arg := range n.ArgLineage {
			if n.InLoop && (end.yields(arg) || tracer.Local(f, arg)&(ir.FromMessage|ir.FromStored) == ir.FromMessage) {
				h.Messages = append(h.Messages, i)
			}
		}
		for _, callee := range set.calls.PossibleCallees(f, n) {
			for _, own := range set.UnwrapMethodValue(callee) {
				if _, known := set.HandlerFor(own); !known && len(h.Messages) > 0 && (set.summary.Reach(own).Has(ir.Writes) || set.feedsWriter(own)) {
					worker := h
					worker.Symbol, worker.Messages = own, shiftForReceiver(h.Messages, own != callee)
					set.dispatched[own], added = worker, append(added, own)
				}
			}
		}
	}
	return added
}

// feedsWriter reports whether fn is a stage of a pipeline: it sends to a function that writes.
func (set *Set) feedsWriter(fn string) bool {
	writes := func(end channelEnd) bool { return set.summary.Reach(end.in.Symbol).Has(ir.Writes) }
	return set.prog.Funcs[fn].Any(func(n *ir.Node) bool {
		return n.Kind == ir.NodeSend && slices.ContainsFunc(set.receiversOf(n), writes)
	})
}
