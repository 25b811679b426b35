package earlyack

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks the acknowledgements that cover a whole batch. The walk follows one message at
// a time, so it sees neither the records that still wait for their turn, nor the handoffs of earlier ones.

// commitsAtNextPoll reports whether each receive of h lets the library commit what the previous one returned.
func commitsAtNextPoll(h handlers.Handler) bool {
	polls := h.Receive != nil && h.Receive.Entry != nil && catalog.OffsetBrokers.Has(h.Broker)
	return polls && h.Ack == ir.AckAuto && !h.AcksEarly
}

// assessPollCommits reports the commits of a whole poll that run for each of its records:
//
//	for _, r := range fetches.Records() { save(r); client.CommitUncommittedOffsets(ctx) }
func (c *checker) assessPollCommits() {
	for _, at := range c.p.IR.Select(settle.CommitsPoll) {
		if !c.pass.IsOwn(at.Func) || c.pass.Covers(at.Node) {
			continue
		}
		path, work := c.recordLoopAround([]ir.Call{at}, map[ir.Call]bool{at: true})
		if work == nil || !c.p.IR.Own[path[0].Func.Package] || c.declaredLoss(c.p.IR.Outermost(path[0].Func)).IsValid() {
			continue
		}
		commit := path[0]
		site := check.Site{Kind: verdict.Ack, At: commit, Calls: path}
		polls := c.pollsOf(at, commit.Func)
		if len(polls) > 0 && !slices.ContainsFunc(polls, func(poll ir.Call) bool { return !takesOneRecord(poll) }) {
			continue
		}
		if slices.ContainsFunc(path, isConditional) || slices.ContainsFunc(polls, takesOneRecord) { // as in i == len(records)-1
			c.pass.Add(site, verdict.OptionalStep.With("the commit covers the whole poll, and may run before its last record"))
			continue
		}
		message := fmt.Sprintf("%s commits all that was received before %s has handled the rest: a crash in between loses those messages",
			check.CallName(commit.Node), check.Cite(work, commit.Node))
		f := check.NewFinding(commit, Name, beforeEffect, message,
			check.Step(commit.Node, "acks the later messages of the batch too"),
			check.Crash(work.Pos, "a crash before their turn loses them"))
		f.Remedy = "commit after the loop, or commit only the message that was handled"
		c.pass.Report(site, f)
	}
}

// pollsOf returns the receives that may feed the loop in f: those of that function, or else all of its programs.
func (c *checker) pollsOf(commit ir.Call, f *ir.Func) []ir.Call {
	all := c.callsBeside(commit, catalog.Receive)
	own := slices.DeleteFunc(slices.Clone(all), func(poll ir.Call) bool { return c.p.IR.Outermost(poll.Func) != c.p.IR.Outermost(f) })
	if len(own) > 0 {
		return own
	}
	return all
}

func takesOneRecord(poll ir.Call) bool { return poll.Node.Mode().Covers == catalog.CoversMessage }

// callsOf returns the library calls of the given kind. The caller must not modify them.
func (r rule) callsOf(kind catalog.Kind) []ir.Call {
	return memo.Get(r.callsOfKind, kind, func(catalog.Kind) []ir.Call {
		return r.p.IR.Select(func(n *ir.Node) bool { return n.Entry != nil && n.Entry.Kind == kind })
	})
}

// callsBeside returns the calls of the given kind into the library of at, in the programs that contain at.
func (r rule) callsBeside(at ir.Call, kind catalog.Kind) []ir.Call {
	own := r.p.Calls.BinariesOf(at.Func.Package)
	return slices.DeleteFunc(slices.Clone(r.callsOf(kind)), func(other ir.Call) bool {
		return other.Node.Entry.Symbol.Package != at.Node.Entry.Symbol.Package || !r.p.Calls.BinariesOf(other.Func.Package).Intersects(own)
	})
}

// recordLoopAround extends path upwards to a loop that does work for each record, and receives none.
// It returns that work, or nil if a receive comes first. It skips the calls in seen, and adds those that it tries.
func (c *checker) recordLoopAround(path []ir.Call, seen map[ir.Call]bool) (_ []ir.Call, work *ir.Node) {
	f, commit := path[0].Func, path[0].Node
	receives := func(n *ir.Node) bool { return n.Delivery || n != commit && c.receives.At(ir.Call{Func: f, Node: n}) }
	findWork := func(isInLoop func(*ir.Node) bool) *ir.Node {
		for n := range f.Calls() {
			isRetried := len(cfg.RetryBlocks(f, n)) > 0
			if isInLoop(n) && !isRetried && c.messages.DoesWork(ir.Call{Func: f, Node: n}) && c.messages.PassesMessage(f, n) {
				return n
			}
		}
		return nil
	}
	for _, head := range slices.Backward(f.Blocks[f.BlockOf(commit)].Loops) {
		isInLoop := func(n *ir.Node) bool { return cfg.InLoop(f, f.BlockOf(n), head) }
		if f.Any(func(n *ir.Node) bool { return isInLoop(n) && receives(n) }) {
			return nil, nil
		}
		if work := findWork(isInLoop); work != nil {
			return path, work
		}
	}
	if f.Any(receives) {
		return nil, nil
	}
	for _, caller := range c.p.Calls.Edges().Callers[f] {
		if caller.Node.Kind != ir.NodeCall || seen[caller] {
			continue
		}
		seen[caller] = true
		if classify.IteratesRecords(caller.Func, caller.Node) { // f is the body of the loop
			return path, findWork(func(*ir.Node) bool { return true })
		}
		if longer, work := c.recordLoopAround(slices.Concat([]ir.Call{caller}, path), seen); work != nil {
			return longer, work
		}
	}
	return nil, nil
}

// isConditional reports whether more than errors decides if a call runs in an iteration of its loop.
func isConditional(at ir.Call) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	return slices.ContainsFunc(cfg.GraphOf(f).Decisions(at.Node), func(d cfg.Decision) bool {
		other := f.Blocks[d.Succs[1-d.Side]]
		panics := len(other.Succs) == 0 && !slices.ContainsFunc(other.Nodes, func(id int) bool { return f.Nodes[id].Kind == ir.NodeReturn })
		return !d.If.TestsError() && !panics && (head < 0 || cfg.InLoop(f, d.Index, head))
	})
}

// reportBatchHandoffs reports the loops that hand their records off, and acknowledge the batch without waiting:
//
//	for _, r := range fetches.Records() { work <- r }
//	client.CommitUncommittedOffsets(ctx) // or the next poll, if the client commits automatically
func (c *checker) reportBatchHandoffs() {
	set := c.p.Handlers
	for _, loops := range []iter.Seq2[string, handlers.Handler]{set.AllRoots(), set.AllDelegates(), set.AllViewers()} {
		for symbol, h := range loops {
			f, receive := c.p.IR.Funcs[symbol], cmp.Or(h.Loop, h.Receive)
			switch {
			case f == nil, receive == nil, f.Node(receive.ID) != receive, receive.Delivery: // it polls no batch
			case !c.p.IR.Own[f.Package], c.hasCandidate[f], c.declaredLoss(f).IsValid():
			default:
				c.reportBatchHandoff(ir.Call{Func: f, Node: receive}, h)
			}
		}
	}
}

func (c *checker) reportBatchHandoff(receive ir.Call, h handlers.Handler) {
	f, g := receive.Func, cfg.GraphOf(receive.Func)
	for n := range f.All() {
		if n == receive.Node || !g.Precedes(receive.Node, n) {
			continue
		}
		at, ack := ir.Call{Func: f, Node: n}, batchAckAfter(receive, n)
		if ack == nil && commitsAtNextPoll(h) {
			ack = receive.Node
		}
		waitsFirst := func(m *ir.Node) bool {
			isInTime := ack == receive.Node && m.InLoop || m == n || g.Precedes(n, m) && (g.Precedes(m, ack) || !ack.InLoop)
			return isInTime && m != ack && c.mayWait(ir.Call{Func: f, Node: m})
		}
		if ack == nil || !c.onlyHandsOff(at, map[*ir.Func]bool{}) || f.Any(waitsFirst) {
			continue
		}
		message := fmt.Sprintf("%s hands the message off, and %s commits it without waiting: a crash loses it", check.CallName(n), check.Cite(ack, n))
		finding := c.handoffFinding(at, message, "acknowledge a batch only after all of its work is done, or each message where it is handled")
		finding.Flow[1].Pos = ack.Pos.Start()
		c.pass.Report(check.Site{Kind: verdict.Ack, At: at, Calls: []ir.Call{at, {Func: f, Node: ack}}}, finding)
		c.hasCandidate[f] = true
		return
	}
}

// batchAckAfter returns a call that follows n and acknowledges all that the receive has returned, or nil.
func batchAckAfter(receive ir.Call, n *ir.Node) *ir.Node {
	f, g := receive.Func, cfg.GraphOf(receive.Func)
	head := cfg.InnermostLoop(f, f.BlockOf(n))
	for ack := range f.Calls() {
		// The walk pairs the handoff of one message with its own acknowledgement.
		followsLoop := classify.IteratesRecords(f, n) || head >= 0 && !cfg.InLoop(f, f.BlockOf(ack), head)
		switch {
		case ack.Kind != ir.NodeCall, !ack.HasEffect(acks), !g.Precedes(n, ack), g.OnErrorPath(ack):
		case settle.CommitsPoll(ack), followsLoop && ack.UsesResultOf(receive.Node):
			return ack
		}
	}
	return nil
}

// onlyHandsOff reports whether a node leaves the work of the message to another goroutine, itself or in its callees.
func (c *checker) onlyHandsOff(at ir.Call, seen map[*ir.Func]bool) bool {
	var handsOff bool
	switch n := at.Node; {
	case n.Kind != ir.NodeSend && n.Kind != ir.NodeGo && n.Kind != ir.NodeCall, !c.messages.PassesMessage(at.Func, n):
	case n.Kind == ir.NodeSend:
		handsOff = c.feedsWork(n) || c.p.Summary.HasDurableReader(n)
	case n.StartsGoroutine():
		handsOff = c.messages.DoesWork(at) && !c.loggingName(paths.Witness{Path: []ir.Call{at}}).OK()
	default:
		handsOff = slices.ContainsFunc(c.pass.Callees(n), func(f *ir.Func) bool {
			isNew := !seen[f]
			seen[f] = true
			return isNew && f.Any(func(m *ir.Node) bool { return c.onlyHandsOff(ir.Call{Func: f, Node: m}, seen) })
		})
	}
	return handsOff && !c.hasCheckedWork(at, (*cfg.Graph).OnSamePath)
}
