package earlyack

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file doubts the acknowledgements that may precede work in an order which the walk does not follow.

// storedAck applies if the function of the ack is given to a library, which runs it at another call:
//
//	ack := sync.OnceFunc(func() { d.Ack(false) })
func (c *checker) storedAck(ack ir.Call) verdict.Reason {
	parent := c.p.IR.Funcs[ack.Func.Parent]
	if parent == nil || c.p.IsEntry(ack.Func) {
		return verdict.Reason{}
	}
	for n := range parent.Calls() {
		if n.Callback().Runs == catalog.Later && n.UsesClosure(ack.Func.Symbol) {
			return verdict.CalleeUnresolved.With("a function that is passed to " + n.Text)
		}
	}
	return verdict.Reason{}
}

// ackInEachRound applies if each round of a loop with work acknowledges the same message:
//
//	for _, item := range order.Items { save(item); d.Ack(false) }
//
// The walk takes each round for another message, as in a batch, so it does not pair the ack with the next write.
func (c *checker) ackInEachRound(ack ir.Call) verdict.Reason {
	if !ack.Node.AcksInEachRound() || !c.messages.PassesMessage(ack.Func, ack.Node) {
		return verdict.Reason{}
	}
	f := ack.Func
	head := cfg.InnermostLoop(f, f.BlockOf(ack.Node))
	isLoopBody := head < 0 // all of f is the body of a range over a function
	inRound := func(match func(*ir.Node) bool) bool {
		return f.Any(func(n *ir.Node) bool { return (isLoopBody || cfg.InLoop(f, f.BlockOf(n), head)) && match(n) })
	}
	goesOn := func(n *ir.Node) bool { return n.Jump() == ir.NextRound && cfg.GraphOf(f).Before(ack.Node, n) }
	works := func(n *ir.Node) bool { return n.IsCall() && c.messages.DoesWork(ir.Call{Func: f, Node: n}) }
	switch {
	case isLoopBody && !inRound(goesOn): // the body leaves the loop after the ack
	case inRound(settle.Receives): // the ack is for whatever the consumer has received last
	case inRound(works):
		return verdict.AtMostOnce.With("the first round of the loop acknowledges the message")
	}
	return verdict.Reason{}
}
