package facts

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the publishes that would overtake a message once that waits in an outbox.

// OtherPublishes returns the places, other than the finding's, that send at once to the topic of op or
// through its client, or may do so. They are in source order, and above the wrappers of the client.
func (op *Operation) OtherPublishes() (places []token.Position) {
	q, fl := op.program(), op.flow
	finding := fl.path[len(fl.path)-1]
	level := slices.Index(op.path, finding)
	if op.Kind != Publish || level < 0 {
		return nil
	}
	// A wrapper is a function between the finding and the client, or a sibling of one in the publisher's own package.
	isWrapper := func(f *ir.Func) bool {
		isSibling := f.Package == op.Statement.call.Func.Package && f.Package != finding.Func.Package && f.Parent == ""
		return isSibling || slices.ContainsFunc(op.path[level+1:], func(c ir.Call) bool { return c.Func == f })
	}
	for _, send := range memo.Get(&q.orderedSends, op.Call, q.findOrderedSends) {
		isDirect, seen := memo.Get(&q.directCalls, send, q.findDirectCalls), map[ir.Call]bool{finding: true}
		for queue := []ir.Call{send}; len(queue) > 0; queue = queue[1:] {
			c := queue[0]
			if seen[c] || !c.Func.Synthetic && !isDirect[c.Node.Pos.Start()] {
				continue
			}
			seen[c] = true
			callers := slices.Concat(q.from.Callers(c.Func), q.from.NonHandlerCallers(c.Func))
			_, isHandler := q.prog.Handlers.Root(c.Func.Symbol)
			switch {
			case cfg.OnErrorPath([]ir.Call{c}): // a dead letter or an error report must go out even if the database is down
			case !fl.shows(c), isWrapper(c.Func) && len(callers) > 0 && !isHandler:
				queue = append(queue, callers...)
			case fl.isInProgram(c.Func.Package) && !op.IsBelow(c.Node.Pos.Start()):
				places = append(places, c.Node.Pos.Start())
			}
		}
	}
	slices.SortFunc(places, func(a, b token.Position) int {
		return cmp.Or(cmp.Compare(a.Filename, b.Filename), a.Line-b.Line, a.Column-b.Column)
	})
	return slices.Compact(places)
}

// findSends returns all calls that hand a message to a broker's client.
func (p *Program) findSends() (sends []ir.Call) {
	for f, n := range p.prog.IR.Calls() {
		if c := (ir.Call{Func: f, Node: n}); isSend(c) {
			sends = append(sends, c)
		}
	}
	return sends
}

// findOrderedSends returns the sends whose messages may arrive in order with those of own, which is one of them.
func (p *Program) findOrderedSends(own ir.Call) []ir.Call {
	sends := []ir.Call{own}
	for _, send := range p.sends() {
		if send != own && p.keepsOrderWith(own, send) && !areUnrelated(p.module, own, send) {
			sends = append(sends, send)
		}
	}
	return sends
}

// findDirectCalls returns the places of the calls that lead to send, other than from a relay.
func (p *Program) findDirectCalls(send ir.Call) map[token.Position]bool {
	w := &senderWalk{Program: p, isStored: func(token.Position) bool { return false }, relays: p.outboxRelays(), isDirect: map[*ir.Func]bool{}}
	w.visit([]ir.Call{send})
	places := map[token.Position]bool{}
	for _, sender := range w.found {
		places[sender.Pos] = true
	}
	return places
}
