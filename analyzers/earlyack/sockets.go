package earlyack

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks the consumers without an effect that the walk follows. A write to a socket
// is not one, since beside other work it only notifies a client. Nor is a Redis script, which then
// maintains a cache or lock.

// reportSocketForwarders reports the acks that precede the only work of a consumer:
//
//	m.Ack(); conn.Write(m.Body)
func (c *checker) reportSocketForwarders() {
	for _, o := range c.observations {
		ack := o.ReportedFrame()
		if o.Effect == nil || !acks(o.Effect) || c.pass.Covers(o.Node()) || c.declaredLoss(ack.Func).IsValid() {
			continue
		}
		for _, at := range append(c.takersOf(o.Path[0].Func), o.Path[0]) {
			if write := c.soleWrite(at); write != nil {
				text := fmt.Sprintf("%s runs before %s (%s): a crash in between loses the message", ack.Node.Text, write.Text, check.Place(ack.Func, write.Pos))
				f := check.NewFinding(ack, Name, beforeEffect, text)
				f.Flow = []finding.Step{
					{Pos: f.Pos, Message: ack.Node.Text + " acks"},
					check.Crash(write.Pos, write.Text+" forwards the message only afterwards"),
				}
				f.Remedy = "ack each message after it is written"
				c.pass.Report(check.Site{Kind: verdict.Ack, At: ack, Calls: o.Path}, f)
				break
			}
		}
	}
}

// soleWrite returns a write of the message to a socket or through a script that follows a call,
// if their function has no durable effect.
func (c *checker) soleWrite(at ir.Call) *ir.Node {
	f := at.Func
	if c.p.Summary.Reach(f.Symbol)&(settlement.DurableKinds|ir.CallsParam) != 0 || !c.p.IR.Own[f.Package] {
		return nil
	}
	for n := range f.Calls() {
		writes := catalog.SocketWrites.Has(cmp.Or(n.Static, n.Iface+"."+n.Method)) || c.isSoleScript(ir.Call{Func: f, Node: n})
		if writes && c.messages.PassesMessage(f, n) && cfg.GraphOf(f).Precedes(at.Node, n) {
			return n
		}
	}
	return nil
}

// isSoleScript reports whether a call runs a script, and its function has no other effect.
// A script that releases a lock, for one, follows the claim of a key.
func (c *checker) isSoleScript(at ir.Call) bool {
	isOtherWrite := func(n *ir.Node) bool {
		return n != at.Node && n.IsCall() && c.keyWrites.At(ir.Call{Func: at.Func, Node: n})
	}
	if at.Node.Kind != ir.NodeCall || c.p.Summary.Reach(at.Func.Symbol)&(settlement.DurableKinds|ir.CallsParam) != 0 {
		return false
	}
	return c.scripts.At(at) && !at.Func.Any(isOtherWrite)
}

// takersOf returns the calls of f if it receives messages for its callers.
func (c *checker) takersOf(f *ir.Func) []ir.Call {
	if !c.fetchesForCaller(f) {
		return nil
	}
	return slices.Clone(c.tracer.Callers(f))
}

// ackedForCaller applies if the function that acknowledges returns the message, so that
// whatever its caller does comes too late:
//
//	func take() Message { m := receive(); m.Ack(); return m }
//
// No effect follows the ack in that function, so the site would otherwise be called safe.
func (c *checker) ackedForCaller(ack ir.Call) verdict.Reason {
	if len(c.takersOf(ack.Func)) > 0 && !onErrorPath(ack) {
		return verdict.AtMostOnce.With("the message is acknowledged before its function returns it")
	}
	return verdict.Reason{}
}
