package protection

import (
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the relays that ran once in their program, and now run in several goroutines:
//
//	for range 4 { go relay.Run(ctx) }            // they share the rows
//	for _, w := range workers { go w.Run(ctx) }  // not known: each may do something else

// Copies describes how often the query of a relay runs at the same time, within one program.
type Copies struct {
	Overlap overlap
	// Harm is the consequence if it overlaps, or "" if none is known.
	Harm string
	// Parameters counts the values that the query is given.
	Parameters int
}

// copiesOf computes [Step.Copies], once the poll of o is set.
func (b *builder) copiesOf(o *occurrence) Copies {
	if o.Poll == nil {
		return Copies{}
	}
	copies := Copies{Overlap: inTurn, Harm: b.harmOfCopies(o), Parameters: len(o.effect.Data.Params)}
	join := func(next overlap) {
		if copies.Overlap != atOnce && next != inTurn {
			copies.Overlap = next
		}
	}
	if spawn := lastSpawn(o.path); spawn >= 0 {
		for level := range spawn + 1 {
			join(overlapOfRounds(o.path[level : spawn+1]))
		}
	}
	for _, other := range b.steps {
		if other != o && last(other.path) == last(o.path) && other.Target == o.Target {
			join(overlapOfStarts(o.path, other.path))
		}
	}
	if copies.Overlap == atOnce && (b.mayExcludeCopies(o.path) || b.mayAdmitOne(o.path)) {
		copies.Overlap = mayOverlap
	}
	return copies
}

// lastSpawn returns the level of the innermost call of path that starts a goroutine, or -1.
func lastSpawn(path []ir.Call) int {
	for level, c := range slices.Backward(path) {
		if guard.IsSpawn(c.Node) {
			return level
		}
	}
	return -1
}

// overlapOfRounds says whether a loop around the first call of path has several of the goroutines running that the last one starts.
func overlapOfRounds(path []ir.Call) overlap {
	c := path[0]
	if !c.Node.InLoop || waitsAfter(c, true) || slices.ContainsFunc(path[1:], func(at ir.Call) bool { return waitsAfter(at, false) }) {
		return inTurn
	}
	f := c.Func
	head := cfg.InnermostLoop(f, f.BlockOf(c.Node))
	isInLoop := func(n *ir.Node) bool { return cfg.InLoop(f, f.BlockOf(n), head) }
	takesElement := func(n *ir.Node) bool {
		hasElement := func(v *ir.Value) bool { return v.Contains((*ir.Value).IsElement) }
		return isInLoop(n) && (hasElement(n.Dynamic) || slices.ContainsFunc(n.Args, hasElement))
	}
	opensPool := func(v *ir.Value) bool {
		return v.Kind == ir.ValueCall && v.Class == catalog.Pool && f.Node(v.Index) != nil && isInLoop(f.Node(v.Index))
	}
	switch {
	case f.Any(takesElement), slices.ContainsFunc(poolsOf(c), opensPool): // each may have a worker, table or database of its own
		return mayOverlap
	case f.Any(func(n *ir.Node) bool { return isInLoop(n) && n.MayWait() && !n.WaitsOnTimer }): // as for an election, which ends the last one
		return mayOverlap
	}
	return atOnce
}

// overlapOfStarts says whether the goroutines on two paths to one query take the same rows at the same time.
func overlapOfStarts(a, b []ir.Call) overlap {
	level, forks := ir.CommonPrefix(a, b)
	if !forks || lastSpawn(a) < level || lastSpawn(b) < level {
		return inTurn
	}
	first, second := a[level], b[level]
	g := cfg.GraphOf(first.Func)
	waits := func(n *ir.Node) bool { return n.MayWait() && g.Before(first.Node, n) && g.Before(n, second.Node) }
	switch pools := poolsOf(first); {
	case !g.Before(first.Node, second.Node) || first.Func.Any(waits):
		return inTurn
	case slices.EqualFunc(a[level:], b[level:], hasSameOperands), len(pools) > 0 && reflect.DeepEqual(pools, poolsOf(second)):
		return atOnce
	}
	return mayOverlap
}

// hasSameOperands reports whether two calls differ at most in constants, such as the name of a worker.
func hasSameOperands(a, b ir.Call) bool {
	isSame := func(x, y *ir.Value) bool {
		switch {
		case x == nil || y == nil || x.Kind != y.Kind:
			return x == y
		case x.Kind == ir.ValueClosure:
			return reflect.DeepEqual(x.Of, y.Of)
		}
		return x.Kind == ir.ValueConst || x.Kind == ir.ValueFunc || reflect.DeepEqual(x, y)
	}
	return isSame(a.Node.Dynamic, b.Node.Dynamic) && slices.EqualFunc(a.Node.Args, b.Node.Args, isSame)
}

// poolsOf returns the database handles that c is given, also through the constructors that its function has called.
func poolsOf(c ir.Call) (pools []*ir.Value) {
	inputs := func(v *ir.Value) []*ir.Value {
		switch {
		case v == nil, v.Class == catalog.Pool:
			return nil
		case v.Kind == ir.ValueCall && c.Func.Node(v.Index) != nil:
			return c.Func.Node(v.Index).Args
		}
		return v.Of
	}
	for v := range cfg.Reachable(inputs, append(slices.Clip(c.Node.Args), c.Node.Dynamic)...) {
		if v != nil && v.Class == catalog.Pool {
			pools = append(pools, v)
		}
	}
	return pools
}

// mayExcludeCopies reports whether a lock may keep a second goroutine from the query at the end of path.
func (x *extractor) mayExcludeCopies(path []ir.Call) bool {
	for level, c := range path {
		excludes := func(n *ir.Node) bool {
			isGate := catalog.Gates.Has(n.Static) || n.BoolResult && strings.Contains(n.Static, "sync/atomic.")
			isMutex := catalog.ProcessLocks.Has(n.Static) && level > lastSpawn(path)
			return (isGate || isMutex) && n.Kind == ir.NodeCall && cfg.GraphOf(c.Func).Before(n, c.Node)
		}
		if c.Func.Any(excludes) {
			return true
		}
	}
	return x.guards.InstanceLock(path, nil).IsValid()
}

// harmOfCopies returns what happens if several goroutines run the poll o.
func (b *builder) harmOfCopies(o *occurrence) string {
	claimsRow := func(s *occurrence) bool { return s.Role == mark && s.stopsDuplicate() && precedes(o, s) }
	picksSubset := func(r Restriction) bool { return r.Kind == subset }
	switch {
	case o.Table == "" && o.effect.Statement != nil, slices.ContainsFunc(o.Poll.Restrictions, picksSubset): // each may have rows of its own
		return ""
	case o.Locks && !o.effect.SkipLocked: // the others wait
		return ""
	case !o.Locks && o.Role == read && !slices.ContainsFunc(b.steps, claimsRow):
		return "each of them sends the same rows"
	case b.relaysInOrder(o.path):
		return harmReordered
	}
	return ""
}

// copiedRelays returns a loss for each outbox whose relay has come to run in several goroutines.
func copiedRelays(old, now []Flow) (losses []Loss) {
	for _, is := range find(now, func(s *Step) bool { return s.Copies.Overlap == atOnce && s.Copies.Harm != "" && !s.Dead }) {
		before := find(old, func(s *Step) bool { return s.Poll != nil && s.Target == is.step.Target && !s.Dead })
		if len(before) == 0 || slices.ContainsFunc(before, func(was located) bool { return was.step.Copies.Overlap != inTurn }) {
			continue
		}
		was := before[0].step
		losses = append(losses, Loss{
			Rule: rulename.OutboxRelay, Subject: is.step.String(), Path: is.calls(), Clue: "go ",
			Before: "one goroutine relayed the rows of " + is.step.Target, After: "several do", Harm: is.step.Copies.Harm,
			// A new condition may give each goroutine its own keys.
			IsNote: is.step.Opaque > was.Opaque || is.step.Copies.Parameters > was.Copies.Parameters,
		})
	}
	return losses
}
