package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the relays that ran once in their program, and may now run in several goroutines:
//
//	for range 4 { go relay.Run(ctx) }
//
// That is only a note, since there are too many ways to admit one goroutine at a time, or to give each its own rows.

// Copies describes the goroutines that run the query of a relay, within one program.
type Copies struct {
	Starts starts
	// Harm is the consequence if they overlap, or "" if none is known.
	Harm string
}

// A starts says how a program starts those goroutines, from the fewest to the most.
type starts uint8

const (
	startsOnce starts = iota
	startsInSeveralPlaces
	startsInLoop
)

// copiesOf computes [Step.Copies], once the poll of o is set.
func (b *builder) copiesOf(o *occurrence) Copies {
	if o.Poll == nil || !b.sendsInGoroutine(o) {
		return Copies{}
	}
	isCopy := func(other *occurrence) bool {
		isSameQuery := other != o && last(other.path) == last(o.path) && other.Target == o.Target
		return isSameQuery && startsBeside(o.path, other.path) && b.sendsInGoroutine(other)
	}
	copies := Copies{Harm: b.harmOfCopies(o)}
	switch {
	case startsInEachRound(o.path):
		copies.Starts = startsInLoop
	case slices.ContainsFunc(b.steps, isCopy):
		copies.Starts = startsInSeveralPlaces
	}
	return copies
}

// sendsInGoroutine reports whether poll runs in a goroutine that also sends, unlike one for a gauge or a health check.
func (b *builder) sendsInGoroutine(poll *occurrence) bool {
	spawn := lastSpawn(poll.path)
	return spawn >= 0 && slices.ContainsFunc(b.steps, func(s *occurrence) bool {
		level, _ := ir.CommonPrefix(poll.path, s.path)
		return level > spawn && s.Role.isEffect() && !s.Role.writes()
	})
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

// startsInEachRound reports whether a loop on path starts its goroutine again, without waiting for the last one.
func startsInEachRound(path []ir.Call) bool {
	for level, c := range slices.Backward(path[:lastSpawn(path)+1]) {
		isOverList := slices.ContainsFunc(path[level:], takesElement) // each element may be another worker or database
		switch {
		case c.Node.InLoop && !waitsAfter(c, true) && !isOverList:
			return true
		case waitsAfter(c, false): // so do the rounds of its callers
			return false
		}
	}
	return false
}

// takesElement reports whether c is given an element of a list, map or channel.
func takesElement(c ir.Call) bool {
	hasElement := func(v *ir.Value) bool { return v.Contains((*ir.Value).IsElement) }
	return hasElement(c.Node.Dynamic) || slices.ContainsFunc(c.Node.Args, hasElement)
}

// startsBeside reports whether the goroutine of path b starts after that of a, with no wait in between.
func startsBeside(a, b []ir.Call) bool {
	level, forks := ir.CommonPrefix(a, b)
	if !forks || lastSpawn(a) < level || lastSpawn(b) < level {
		return false
	}
	first, second := a[level], b[level]
	g := cfg.GraphOf(first.Func)
	waits := func(n *ir.Node) bool { return n.MayWait() && g.Before(first.Node, n) && g.Before(n, second.Node) }
	return g.Before(first.Node, second.Node) && !first.Func.Any(waits)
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

// copiedRelays returns a note for each outbox whose relay has come to be started more often.
func copiedRelays(old, now []Flow) (losses []Loss) {
	for _, is := range find(now, func(s *Step) bool { return s.Copies.Starts != startsOnce && s.Copies.Harm != "" && !s.Dead }) {
		before := find(old, func(s *Step) bool { return s.Poll != nil && s.Target == is.step.Target && !s.Dead })
		hadCopies := func(was located) bool { return was.step.Copies.Starts >= is.step.Copies.Starts }
		if len(before) == 0 || slices.ContainsFunc(before, hadCopies) {
			continue
		}
		losses = append(losses, Loss{
			Rule: rulename.OutboxRelay, Subject: is.step.String(), Path: is.calls(), Clue: "go ", IsNote: true,
			Before: "one goroutine relayed the rows of " + is.step.Target, After: "several may", Harm: is.step.Copies.Harm,
		})
	}
	return losses
}
