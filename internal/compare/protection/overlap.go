package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the sends and handlers that ran one after another, and now run in goroutines:
//
//	for _, row := range rows { go send(row) }             // any two rows
//	for _, rows := range byKey { go sendInTurn(rows) }    // not known: they may be split by key

// An overlap says whether a step may run for two messages with one key at the same time.
type overlap uint8

const (
	mayOverlap overlap = iota // or it belongs to no handler or relay
	inTurn
	atOnce
)

// overlapOf computes [Step.Overlap].
func (x *extractor) overlapOf(o *occurrence) overlap {
	path := o.path[x.unitOf(o.path):]
	result := mayOverlap
	switch {
	case o.Handled && o.Commutes:
	case o.Handled && o.Role.isEffect():
		result = x.overlapInHandler(path)
	case !o.Role.writes() && o.Role.isEffect() && x.relaysInOrder(o.path):
		result = x.overlapOfItems(path, func(ir.Call) bool { return true })
	}
	if result == atOnce && x.mayAdmitOne(o.path) {
		return mayOverlap
	}
	return result
}

// mayAdmitOne reports whether the packages of path limit their goroutines or unacknowledged messages, and only to one:
//
//	ch.Qos(1, 0, false)
func (x *extractor) mayAdmitOne(path []ir.Call) bool {
	limits := slices.DeleteFunc(slices.Clone(x.concurrencyLimits()), func(limit ir.Call) bool {
		return !slices.ContainsFunc(path, func(c ir.Call) bool { return c.Func.Package == limit.Func.Package })
	})
	mayAdmitMore := func(limit ir.Call) bool {
		at, count := []ir.Call{limit}, limit.Node.ArgumentLineage(ir.LineageRef{Index: ir.Btoi(limit.Node.Recv)})
		return x.values.At(at, count) != ir.FromConst || !slices.Equal(x.values.ConstsAt(at, count), []string{"1"})
	}
	return len(limits) > 0 && !slices.ContainsFunc(limits, mayAdmitMore)
}

func (x *extractor) findConcurrencyLimits() []ir.Call {
	return x.IR.Select(func(n *ir.Node) bool { return n.Static != "" && catalog.ConcurrencyLimits.Has(n.Static) })
}

// relaysInOrder reports whether path leads through a relay whose batch is sorted, and may have several rows of one key.
func (x *extractor) relaysInOrder(path []ir.Call) bool {
	for _, r := range x.relaysOn(path) {
		query := r.Reads[0].Effect
		if picksByKey := query.Statement != nil && query.Statement.PicksFromGroups; r.DrainsTable && orderOf(query) != nil && !picksByKey {
			return true
		}
	}
	return false
}

// overlapInHandler is like overlapOf for a path that starts in a handler.
func (x *extractor) overlapInHandler(path []ir.Call) overlap {
	h, _ := x.Handlers.HandlerFor(path[0].Func.Symbol)
	hasSeveralCopies := x.guards.LosesOrder(&paths.Chain{Path: []ir.Call{{Func: path[0].Func, Node: new(ir.Node)}}, Handler: h})
	isPooled := func(c ir.Call) bool { return x.poolWorkers()[c.Func] && !c.Func.Method } // each receiver may have its own channel
	switch {
	case slices.ContainsFunc(path, isPooled):
		return atOnce
	case hasSeveralCopies && x.isSpawnedAfter(h.Receive, path[0].Func): // go handle(delivery)
		return atOnce
	case hasSeveralCopies: // each may have a queue or a key of its own
		return mayOverlap
	case x.Handlers.RespondsToWebhook(path[0].Func): // a server handles requests at the same time
		return mayOverlap
	}
	receives := h.Receive != nil || h.Loop != nil
	return x.overlapOfItems(path, func(c ir.Call) bool { return receives && c.Func == path[0].Func })
}

// isSpawnedAfter reports whether the loop that has the given receive starts a goroutine of handler, and does not wait for it.
func (x *extractor) isSpawnedAfter(receive *ir.Node, handler *ir.Func) bool {
	return receive != nil && slices.ContainsFunc(x.values.Callers(handler), func(c ir.Call) bool {
		isInRound := c.Func.Node(receive.ID) == receive && receive.InLoop && c.Node.InLoop && cfg.GraphOf(c.Func).Before(receive, c.Node)
		return isInRound && guard.IsSpawn(c.Node) && !handler.Any((*ir.Node).ReceivesFromChannel) && !waitsAfter(c, true)
	})
}

// overlapOfItems follows the first goroutine of path back to the loop that takes the messages or rows, for
// which takesItems holds, or else to the start of path. Unless one of those functions waits, the next item starts at once.
func (x *extractor) overlapOfItems(path []ir.Call, takesItems func(ir.Call) bool) overlap {
	spawn := slices.IndexFunc(path, func(c ir.Call) bool { return guard.IsSpawn(c.Node) })
	switch {
	case spawn < 0:
		return inTurn
	case x.maySplitByKey(path, spawn), x.mayTakeOnePerKey(path[:spawn+1]):
		return mayOverlap
	}
	for _, c := range slices.Backward(path[:spawn+1]) {
		if isItemLoop := c.Node.InLoop && takesItems(c); waitsAfter(c, isItemLoop) {
			return mayOverlap
		} else if isItemLoop {
			break
		}
	}
	return atOnce
}

// waitsAfter reports whether the function of c may wait for a goroutine after c; if inRound is set, before its loop goes on.
func waitsAfter(c ir.Call, inRound bool) bool {
	f, g := c.Func, cfg.GraphOf(c.Func)
	head := cfg.InnermostLoop(f, f.BlockOf(c.Node))
	return f.Any(func(n *ir.Node) bool {
		if inRound {
			return n.MayWait() && g.Before(c.Node, n) && cfg.InLoop(f, f.BlockOf(n), head)
		}
		return n.MayWait() && (n.Kind == ir.NodeDefer || g.Precedes(c.Node, n))
	})
}

// maySplitByKey reports whether the goroutine that path starts at the given level may get all the items of a key.
// It then has a loop over a list or channel of its own, or waits for its turn.
func (x *extractor) maySplitByKey(path []ir.Call, spawn int) bool {
	picksChannel := func(c ir.Call) bool {
		return c.Func.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeSend && slices.ContainsFunc(n.Args, guard.IsSelected) })
	}
	sharesChannel := path[spawn].Node.InLoop && !slices.ContainsFunc(path[:spawn+1], picksChannel) &&
		path[spawn].Func.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeSend })
	fillsList := func(b ir.Block) bool { return b.Appends && len(b.Loops) > 0 }
	if spawn+1 < len(path) && slices.ContainsFunc(path[spawn+1].Func.Blocks, fillsList) { // it sends its items as one batch
		return true
	}
	for level := spawn + 1; level < len(path); level++ {
		c := path[level]
		receivesFirst := c.Func.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeReceive && cfg.GraphOf(c.Func).Before(n, c.Node) })
		switch {
		case receivesFirst && c.Node.InLoop && sharesChannel: // a pool
		case receivesFirst, c.Node.InLoop && x.Outcomes.After(path[level:], outcome.Succeeds).MovesOn(c):
			return true
		}
	}
	return false
}

// mayTakeOnePerKey reports whether a function of path, or one that it calls first, keeps a set of the keys of its rows:
//
//	for _, row := range rows { if taken[row.Key] { continue }; taken[row.Key] = true; go send(row) }
func (x *extractor) mayTakeOnePerKey(path []ir.Call) bool {
	isKey := func(o valueflow.Origin) bool {
		return o.IsStored && !heuristic.MessageTypeName.Matches(nameOf(o)) && !heuristic.DestinationName.Matches(nameOf(o))
	}
	keepsSet := func(path []ir.Call) bool {
		f := last(path).Func
		for b := range f.Blocks {
			if element := elementOfSet(f, b); element != nil && slices.ContainsFunc(x.keyAt(path, element).Fields, isKey) {
				return true
			}
		}
		return false
	}
	for level, c := range path {
		filters := func(n *ir.Node) bool {
			return cfg.GraphOf(c.Func).Before(n, c.Node) && slices.ContainsFunc(x.guards.Callees(c.Func, n), func(g *ir.Func) bool {
				return keepsSet(slices.Concat(path[:level], []ir.Call{{Func: c.Func, Node: n}, {Func: g}}))
			})
		}
		if keepsSet(path[:level+1]) || c.Func.Any(filters) {
			return true
		}
	}
	return false
}

// elementOfSet returns the value that block b looks up in a map or list which its loop may fill, or nil.
func elementOfSet(f *ir.Func, b int) *ir.Lineage {
	test, head := f.Blocks[b].If, cfg.InnermostLoop(f, b)
	fills := func(other ir.Block) bool { return other.Appends && slices.Contains(other.Loops, head) }
	switch {
	case test == nil, head < 0:
	case cfg.HasNode(f, b, func(n *ir.Node) bool { return n.Static != "" && catalog.CacheClaims.Has(n.Static) }):
		return test.From
	case !slices.ContainsFunc(f.Blocks, fills):
	case test.LookupKey != nil:
		return test.LookupKey
	case cfg.HasNode(f, b, func(n *ir.Node) bool { return n.Static != "" && catalog.MembershipTests.Has(n.Static) }):
		return test.From
	}
	return nil
}

// dependsOnOrder reports whether the result of s may differ if two messages change places.
func (s *Step) dependsOnOrder() bool {
	rejectsOlder := func(a Admission) bool { return a.IsVersion && a.Older == sqltext.Fails }
	switch {
	case !s.Handled:
		return s.relays()
	case s.Role == work:
		return s.Verb == verbHandler
	case s.Role != change, s.Auxiliary, s.Increments, slices.ContainsFunc(s.Admissions, rejectsOlder):
		return false
	}
	return s.Verb != verbInsert || s.Conflict == sqltext.ConflictUpdate || s.Conflict == sqltext.ConflictReplace
}

// compareOverlap reports a step that needs its messages in order, and now runs for several at once.
func (c *comparison) compareOverlap(was, is *Step) {
	if was.Overlap != inTurn || is.Overlap != atOnce || !was.dependsOnOrder() || is.Handled && !is.dependsOnOrder() {
		return
	}
	l := Loss{
		Rule:   rulename.AssignState,
		Before: fmt.Sprintf("%s ran for one message at a time", is), After: "goroutines run it", Harm: harmOverwrites, Clue: "go",
	}
	if !is.Handled {
		l.Rule, l.Harm = rulename.OutboxRelay, harmReordered
	}
	c.report(is, l)
}
