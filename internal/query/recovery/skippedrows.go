package recovery

import (
	"errors"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// This file looks for the rows that count as sent only because no failure was recorded for them.

// mayTakeSilenceForSuccess reports whether a mark of send may cover a row whose send was left out or has not ended.
func (s *Steps) mayTakeSilenceForSuccess(send Query) bool {
	return slices.ContainsFunc(s.completions(send), func(mark Statement) bool {
		below := send.Path[Fork(send, mark.Query):]
		switch {
		case slices.ContainsFunc(below, mayDropTask), slices.ContainsFunc(below[1:], s.hidesPanic), stopsWaiting(send, mark):
			return true
		case !s.marksOneRow(send, mark):
			return s.collectsUnsent(send, mark)
		case marksInLaterLoop(send, mark):
			return s.maySkipItem(send, mark) || leavesBatchEarly(send, mark)
		}
		return s.bypassesSend(send, mark)
	})
}

// mayDropTask reports whether c may leave its task out without an error, as group.TryGo does.
func mayDropTask(c ir.Call) bool {
	return c.Node.Callback().Skips != "" && (!c.Node.ErrResult || c.Node.ErrIgnored)
}

// hidesPanic reports whether the function of c recovers from a panic without making an error of it.
func (s *Steps) hidesPanic(c ir.Call) bool {
	recovers := func(n *ir.Node) bool { return n.IsBuiltin() && n.Text == "recover" }
	reports := func(n *ir.Node) bool {
		return n.Kind == ir.NodeStore || n.Kind == ir.NodeSend || n.IsCall() && (n.CreatesError() || n.ErrEscapes)
	}
	hides := func(f *ir.Func) bool { return f.Any(recovers) && !f.Any(reports) && !cfg.MayPanic(f) }
	return c.Func.Any(func(n *ir.Node) bool {
		return n.Kind == ir.NodeDefer && slices.ContainsFunc(s.index.calleesOf(n), hides)
	})
}

// stopsWaiting reports whether a timer may end the wait for the goroutines that send a batch:
//
//	go func() { group.Wait(); close(done) }()
//	select { case <-done: case <-time.After(limit): }
func stopsWaiting(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	for i, at := range send.Path[level:] {
		f, graph := at.Func, cfg.GraphOf(at.Func)
		if !at.Node.StartsGoroutine() || !at.Node.InLoop {
			continue
		}
		head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
		isBetween := func(n *ir.Node) bool {
			return !cfg.InLoop(f, f.BlockOf(n), head) && graph.Precedes(at.Node, n) && (i > 0 || graph.Precedes(n, mark.Path[level].Node))
		}
		waitsForAll := f.Any(func(n *ir.Node) bool { return n.Callback().Waits && isBetween(n) })
		if !waitsForAll && f.Any(func(n *ir.Node) bool { return n.WaitsOnTimer && isBetween(n) }) {
			return true
		}
	}
	return false
}

// marksInLaterLoop reports whether one loop sends the rows of a batch, and another marks them.
func marksInLaterLoop(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	f, sending, marking := send.Path[level].Func, send.Path[level].Node, mark.Path[level].Node
	surrounds := func(n, other *ir.Node) bool {
		return n.InLoop && cfg.InLoop(f, f.BlockOf(other), cfg.InnermostLoop(f, f.BlockOf(n)))
	}
	return marking.InLoop && !surrounds(marking, sending) && !surrounds(sending, marking)
}

// leavesBatchEarly reports whether mark may follow a loop that has stopped before its last row, and lists no sent rows:
//
//	for i, r := range rows { if errs[i] = publish(r); errs[i] != nil { break } }
func leavesBatchEarly(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	i := slices.IndexFunc(send.Path[level:], func(c ir.Call) bool { return c.Node.InLoop })
	if i < 0 {
		return false
	}
	at := send.Path[level+i]
	f, graph := at.Func, cfg.GraphOf(at.Func)
	home := f.BlockOf(at.Node)
	head := cfg.InnermostLoop(f, home)
	listsSent := func(b int) bool {
		return b != home && !slices.ContainsFunc(graph.DecisionsAt(b), cfg.Decision.RequiresError)
	}
	if slices.ContainsFunc(collectingBlocks(at), listsSent) {
		return false
	}
	goesOn := func(n *ir.Node) bool {
		if i == 0 {
			return n == mark.Path[level].Node
		}
		return n.Kind == ir.NodeReturn && (f.ErrResult < 0 || n.Err.Const == ir.No)
	}
	isOutside := func(b int) bool { return !cfg.InLoop(f, b, head) }
	endsAtHead := slices.ContainsFunc(f.Blocks[head].Succs, isOutside) // or else the last block of a round has that test
	for b, block := range f.Blocks {
		if isOutside(b) || cfg.ErrorSide(f, b) < 0 && (b == head || !endsAtHead) {
			continue
		}
		for side, to := range block.Succs {
			if isOutside(to) && f.Any(func(n *ir.Node) bool { return goesOn(n) && graph.LeadsTo(b, side, f.BlockOf(n)) }) {
				return true
			}
		}
	}
	return false
}

// bypassesSend reports whether a test of data lets a row of a batch get to mark without its send, or an error in
// its place. The evaluator follows only the first row, for which that test may have a known answer:
//
//	if !blocked[r.Key] { if publish(r) != nil { blocked[r.Key] = true; continue } }; markSent(r)
func (s *Steps) bypassesSend(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	at, marking := send.Path[level], mark.Path[level].Node
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(marking))
	if !s.Reads[0].Many || head < 0 || asksRow(at, marking) {
		return false
	}
	unsent := blocksWithout(f, head, func(n *ir.Node) bool {
		return n == at.Node || s.index.Reaches(ir.Publishes)(n) || n.IsCall() && n.CreatesError()
	})
	goesOn := func(b int) []int {
		return slices.DeleteFunc(slices.Clone(f.Blocks[b].Succs), func(to int) bool { return to == head || !slices.Contains(unsent, to) })
	}
	return slices.ContainsFunc(cfg.GraphOf(f).Decisions(at.Node), func(d cfg.Decision) bool {
		other := d.Succs[1-d.Side]
		isRetry := d.Index == cfg.InnermostLoop(f, d.Index) // whether such a loop has a round is another question
		if isRetry || d.If.TestsError() || !cfg.InLoop(f, d.Index, head) || !slices.Contains(goesOn(d.Index), other) {
			return false
		}
		return cfg.Reaches(func(b int) bool { return b == f.BlockOf(marking) }, goesOn, other)
	})
}

// collectsUnsent reports whether the loop of send may add a row that it has not sent to the list for mark:
//
//	if r.Attempts >= 10 { sent = append(sent, r.ID); continue }
func (s *Steps) collectsUnsent(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	for depth := level; depth < len(send.Path); depth++ {
		at := send.Path[depth]
		f, graph := at.Func, cfg.GraphOf(at.Func)
		head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
		if head < 0 || depth == level && cfg.InLoop(f, f.BlockOf(mark.Path[level].Node), head) {
			continue
		}
		var appends, ofSent []*ir.Node
		for n := range f.Calls() {
			if !isAppend(n) || !cfg.InLoop(f, f.BlockOf(n), head) {
				continue
			}
			appends = append(appends, n)
			path := append(slices.Clip(send.Path[:depth]), ir.Call{Func: f, Node: n})
			if graph.Precedes(at.Node, n) && !graph.OnErrorPath(n) && s.after(send, outcome.Fails).Runs(path) == outcome.Never {
				ofSent = append(ofSent, n)
			}
		}
		unsent := blocksWithout(f, head, func(n *ir.Node) bool { return n == at.Node || s.index.Reaches(ir.Publishes)(n) })
		for _, n := range appends {
			isSameList := func(other *ir.Node) bool { return n.UsesResultOf(other) }
			switch {
			case !slices.Contains(unsent, f.BlockOf(n)):
			case slices.Contains(ofSent, n):
				if !asksRow(at, n) {
					return true
				}
			case !graph.Precedes(n, at.Node) && slices.ContainsFunc(ofSent, isSameList):
				return true
			}
		}
	}
	return false
}

// asksRow reports whether a test after the send decides about n, even where that send is left out:
//
//	if r.Loaded { attempt(r) }; if r.Sent { sent = append(sent, r.ID) }
func asksRow(sending ir.Call, n *ir.Node) bool {
	graph := cfg.GraphOf(sending.Func)
	home := graph.BlockOf(sending.Node)
	return slices.ContainsFunc(graph.Decisions(n), func(d cfg.Decision) bool {
		isNoFailure := d.If.TestsError() // which also holds if nothing was tried
		return d.Dominates && graph.Follows(home, d.Index) && !isNoFailure
	})
}

// silentDrop returns a doubt if the function that sends one row may succeed although no client has accepted it, or else "".
func (s *Steps) silentDrop(send Query) string {
	if ir.KindOf(send.Effect) != ir.Publishes { // package producer knows only the clients of brokers
		return ""
	}
	why := dropsSilently
	mayDrop := func(mark Statement) bool {
		level, start := Fork(send, mark.Query), s.clientLevel(send)
		for start > level && s.onlyPublishes(send.Path[start-1], send.Path[start]) {
			start--
		}
		// The routes of a wired outbox lead to all its clients, so follow only the way to this one.
		for ; start+1 < len(send.Path) && s.index.prog.IsInWiredOutbox(send.Path[start+1].Func); start++ {
			if s.maySkipClient(send.Path[start+1]) {
				return true
			}
		}
		isPerRow := s.marksOneRow(send, mark) || slices.ContainsFunc(send.Path[level:start+1], func(c ir.Call) bool {
			return c.Node.InLoop && (c != send.Path[level] || !sharesLoop(send, mark.Query))
		})
		if start == len(send.Path)-1 || !isPerRow { // an empty batch rightly succeeds
			return false
		}
		atShutdown := s.outcomes.Ask(outcome.Question{Path: send.Path[start+1:], Outcome: outcome.Fails, Error: outcome.Shutdown})
		if atShutdown.Succeeds() >= outcome.Sometimes {
			return true
		}
		err := s.index.producers().CheckAlwaysSends(send.Path[start])
		if drop, ok := errors.AsType[*producer.Drop](err); ok {
			why += " (see " + drop.Culprit + ")"
		}
		return err != nil
	}
	if !slices.ContainsFunc(s.completions(send), mayDrop) {
		return ""
	}
	return why
}

// clientLevel returns the level of the call on the path of send that must not succeed without sending. That is the call
// of the library, except that a wired outbox gives each row to the program's own publisher, whatever that does.
func (s *Steps) clientLevel(send Query) int {
	isOutside := func(c ir.Call) bool { return !s.index.prog.IsInWiredOutbox(c.Func) }
	if level := slices.IndexFunc(send.Path, isOutside); level > 0 {
		return level - 1
	}
	return len(send.Path) - 1
}

// maySkipClient reports whether a function of a wired outbox may succeed without making the call c, or choosing another client.
func (s *Steps) maySkipClient(c ir.Call) bool {
	var sends []*ir.Node
	for n := range c.Func.Calls() {
		if choosesClient := n.Dynamic != nil && n.Static == "" && n.ErrResult; n == c.Node || choosesClient {
			sends = append(sends, n)
		}
	}
	return s.index.prog.Outcomes.MaySucceedWithout(c.Func, sends)
}

// onlyPublishes reports whether call waits for the error of a function that writes nothing, and makes the call inner once.
func (s *Steps) onlyPublishes(call, inner ir.Call) bool {
	isPlain := func(n *ir.Node) bool { return n.Kind == ir.NodeCall && !n.StartsGoroutine() }
	return isPlain(call.Node) && call.Node.ErrResult && isPlain(inner.Node) && !inner.Node.InLoop && !s.runsJob(call)
}
