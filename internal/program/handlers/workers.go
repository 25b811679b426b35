package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// findChannelWorkers finds the functions that process message data which a handler
// has sent to a worker goroutine:
//
//	p.tasks <- task{body}                       // during a delivery
//	for t := range p.tasks { process(t.body) }  // process is a handler
func (p *Set) findChannelWorkers() {
	tracer := valueflow.NewTracer(p.values)
	var found []string
	for _, symbol := range p.prog.Order {
		f := p.prog.Funcs[symbol]
		if !p.reached[symbol] {
			continue
		}
		for send := range f.All() {
			if send.Kind != ir.NodeSend || !tracer.OfArgs(f, send).Has(ir.FromMessage) {
				continue
			}
			h, ok := p.handlerAbove(symbol)
			if !ok {
				continue
			}
			h.Receive, h.Loop = nil, nil
			h.Awaited = slices.ContainsFunc(f.Nodes[send.ID+1:], func(n *ir.Node) bool { return n != nil && !n.Delivery && len(n.Consumed()) > 0 })
			if !h.Awaited {
				h.Ack = ir.AckAuto
			}
			for _, channel := range send.Args {
				found = append(found, p.addWorkers(summary.ChannelKey(channel), h)...)
			}
		}
	}
	p.markReachableFrom(found)
}

// handlerAbove returns a handler among fn and its transitive callers.
func (p *Set) handlerAbove(fn string) (Handler, bool) {
	for caller := range cfg.Reachable(p.calls.Callers, fn) {
		if h, ok := p.HandlerFor(caller); ok {
			return h, true
		}
	}
	return Handler{}, false
}

// addWorkers records, as copies of h, the functions that write and are called with a
// value from the channel. It returns their symbols.
func (p *Set) addWorkers(channel string, h Handler) (added []string) {
	field := channel[strings.LastIndexByte(channel, '.')+1:]
	isReceived := func(r ir.LineageRef) bool { return slices.Contains(strings.Split(r.Field, "."), field) }
	for _, symbol := range p.summary.Receivers(channel) {
		if _, known := p.HandlerFor(symbol); known || p.IsDelegate(symbol) {
			continue
		}
		f := p.prog.Funcs[symbol]
		for n := range f.Calls() {
			if !n.InLoop {
				continue
			}
			h.Messages = nil
			for i, arg := range n.ArgLineage {
				if arg != nil && slices.ContainsFunc(arg.Flatten().Refs, isReceived) {
					h.Messages = append(h.Messages, i)
				}
			}
			for _, callee := range p.calls.PossibleCallees(f, n) {
				for _, own := range p.UnwrapMethodValue(callee) {
					if _, known := p.HandlerFor(own); !known && len(h.Messages) > 0 && p.summary.Reach(own).Has(ir.Writes) {
						worker := h
						worker.Symbol, worker.Messages = own, shiftForReceiver(h.Messages, own != callee)
						p.dispatched[own], added = worker, append(added, own)
					}
				}
			}
		}
	}
	return added
}
