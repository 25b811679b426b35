package producer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file asks the first question of drops.go about the code above a client that a wired outbox wraps.
// The event is stored only if the publisher gets to that call, so this one loses each event of an outage:
//
//	if !b.conn.IsConnected() { return nil }
//	_, err := outbox.WrapJetStream(ctx, route, b.js).Publish(ctx, subject, data)
//
// The second question does not arise. If a message cannot be stored, its transaction fails, whether or not
// the publisher returns that error.

// CheckAlwaysStores describes how the publish c may succeed without calling a client, or returns nil.
// The client's call may be wrapped already, or not yet.
func (ix *Index) CheckAlwaysStores(c ir.Call) *Drop {
	search := &skipSearch{dropSearch: dropSearch{Program: ix.prog, seen: map[string]bool{}}}
	search.isCulprit = search.maySkip
	culprit, format := search.findSkip(c), "%s may report success without sending, so the event would not be stored: see %s"
	if culprit != nil && len(search.sendsOf(culprit, false)) == 0 {
		format = "%s may report success without sending, since it may use %s in place of a client"
	}
	return newDrop(culprit, format, c)
}

// CheckStoresInOutage is like [Index.CheckAlwaysStores] for a publisher that asks its client about the broker,
// and may then fail without calling it. That loses the event in a unit, which commits whatever its function returns.
func (ix *Index) CheckStoresInOutage(c ir.Call) *Drop {
	search := &skipSearch{dropSearch: dropSearch{Program: ix.prog, seen: map[string]bool{}}}
	search.isCulprit = search.dependsOnBroker
	return newDrop(search.findSkip(c), "%s needs the broker before it calls its client, so no event would be stored during an outage: see %s", c)
}

// newDrop returns nil if culprit is. format takes the text of the publish, and the culprit.
func newDrop(culprit *ir.Func, format string, publish ir.Call) *Drop {
	if culprit == nil {
		return nil
	}
	return &Drop{Culprit: NameOf(culprit), Pos: culprit.Pos.Start(), message: fmt.Sprintf(format, publish.Node.Text, describe(culprit))}
}

// A skipSearch goes from a publish down to the clients, until isCulprit holds for a function and its sends.
type skipSearch struct {
	dropSearch
	isCulprit func(f *ir.Func, sends []*ir.Node) bool
}

// findSkip returns a culprit among the functions that c may run, or nil.
func (s *skipSearch) findSkip(c ir.Call) *ir.Func {
	if c.Node.Intercept != nil || s.isInCatalog(c) && s.publishesItself(c) {
		return nil
	}
	tasks := s.sendingTasks(c)
	callees := s.Calls.EveryCallee(c.Func, c.Node)
	for _, symbol := range slices.Concat(tasks, callees) {
		body := strings.TrimSuffix(symbol, ssax.DeclaredSuffix)
		f := s.IR.Funcs[body]
		isUnread := f == nil || f.Code.Packed == ""
		switch {
		case s.seen[body]:
		case isUnread && len(callees) > 1: // a test double beside the real publisher
			return &ir.Func{Name: ir.DeclaredName(body)}
		case isUnread: // a library that runs the task, or a publisher that only a declaration describes
		case s.IsInGeneratedOutbox(f): // such as Go, which always runs its task
		case len(callees) == 1 && body == strings.TrimSuffix(callees[0], ssax.DeclaredSuffix) && len(s.sendsOf(f, len(tasks) > 0)) == 0:
			// Only a declaration says that it publishes, so it is itself the client.
		default:
			s.seen[body] = true
			if culprit := s.findSkipIn(f, len(tasks) > 0); culprit != nil {
				return culprit
			}
		}
	}
	return nil
}

// findSkipIn is like findSkip for f and the functions through which it sends. hasTask is as for checkFunc.
func (s *skipSearch) findSkipIn(f *ir.Func, hasTask bool) *ir.Func {
	sends := s.sendsOf(f, hasTask)
	if s.isCulprit(f, sends) {
		return f
	}
	for _, n := range sends {
		if hasTask && n.CallsParameter() { // the caller has checked its task
			continue
		}
		if culprit := s.findSkip(ir.Call{Func: f, Node: n}); culprit != nil {
			return culprit
		}
	}
	return nil
}

// sendsOf returns the calls of f that may lead to a client. Those of a go or defer statement count too.
func (s *dropSearch) sendsOf(f *ir.Func, hasTask bool) (sends []*ir.Node) {
	for n := range f.Calls() {
		if hasTask && n.CallsParameter() || s.mayPublish(ir.Call{Func: f, Node: n}) {
			sends = append(sends, n)
		}
	}
	return sends
}

// maySkip reports whether f may succeed without one of sends although it has a message.
func (s *dropSearch) maySkip(f *ir.Func, sends []*ir.Node) bool {
	// A function that uses the database is no mere publisher: it decides whether there is an event.
	if s.Summary.Reach(f.Symbol)&(ir.Reads|ir.Writes|ir.Transacts) != 0 {
		return false
	}
	// A loop over a batch rightly sends nothing if that is empty, but it must not pass over an item.
	var batches []int
	for _, n := range sends {
		for _, head := range f.Blocks[f.BlockOf(n)].Loops {
			if s.Outcomes.CountsRounds(f, head) && !passesOverItem(f, head, sends) {
				batches = append(batches, head)
			}
		}
	}
	return s.Outcomes.MaySucceedBeside(f, slices.Concat(sends, encodingComplaints(f)), batches)
}

// passesOverItem reports whether the loop with the given head can complete a round with neither a send nor an error.
func passesOverItem(f *ir.Func, head int, sends []*ir.Node) bool {
	isSend := func(n *ir.Node) bool { return slices.Contains(sends, n) }
	return cfg.Repeats(f, head, func(block, side int) bool { return !cfg.HasNode(f, block, isSend) && side != cfg.ErrorSide(f, block) })
}

// encodingComplaints returns the calls by which a function without an error result reports that it
// cannot encode its message. That is its only way to fail, and no outbox could store such a message.
func encodingComplaints(f *ir.Func) (calls []*ir.Node) {
	if f.ErrResult >= 0 {
		return nil
	}
	for _, encoder := range f.CallSites() {
		if !encoder.Node.ErrResult || !onlyComputes(encoder.Node) {
			continue
		}
		for n := range f.Calls() {
			if cfg.HandlesErrorOf(encoder, n) {
				calls = append(calls, n)
			}
		}
	}
	return calls
}

// dependsOnBroker reports whether the answer of a broker's client decides in f whether one of sends runs:
//
//	if !b.conn.IsConnected() { return ErrDisconnected }
//	ch, err := b.conn.Channel(); if err != nil { return err }
func (s *dropSearch) dependsOnBroker(f *ir.Func, sends []*ir.Node) bool {
	asksBroker := func(n *ir.Node) bool {
		return n.IsCall() && !slices.Contains(sends, n) && cfg.Reaches(s.isClientMethod, s.callsBelow, ir.Call{Func: f, Node: n})
	}
	testsAnswer := func(d cfg.Decision) bool {
		if tested := cfg.Sources(f, d.If.Key); len(tested) > 0 {
			return slices.ContainsFunc(tested, asksBroker)
		}
		// A result of another type, such as a status, is taken to be tested at once.
		return cfg.HasNode(f, d.Index, func(n *ir.Node) bool { return n.DataResult && asksBroker(n) })
	}
	dependsOnIt := func(send *ir.Node) bool { return slices.ContainsFunc(cfg.GraphOf(f).Decisions(send), testsAnswer) }
	return len(sends) > 0 && !slices.ContainsFunc(sends, func(send *ir.Node) bool { return !dependsOnIt(send) })
}

// isClientMethod reports whether c calls a method of a library that has a client for a broker.
func (s *dropSearch) isClientMethod(c ir.Call) bool {
	name := c.Node.Static
	if c.Node.Iface != "" {
		name = "(" + c.Node.Iface + ")." + c.Node.Method
	}
	callee, err := catalog.ParseSymbol(name)
	return err == nil && callee.Type != "" && len(s.IR.Catalog.Clients(callee.Package)) > 0
}
