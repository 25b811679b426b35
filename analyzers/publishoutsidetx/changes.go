package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A finding names one write, but its event may stand for several:
//
//	insertPupil(id); insertPlace(id); publish("pupil.enrolled", id)
//
// A repair that joins only the last of them to the event can still lose it. This file lists them all.

// changes returns the value of [finding.Finding.Changes] for s.
func (s candidate) changes() (list []finding.Change) {
	writes := s.earlierWrites()
	for _, q := range writes {
		change := finding.Change{Call: q.Path[0].Node.Pos.Start(), Statement: q.Leaf().Node.Pos.Start(), Table: q.Effect.Shown(q.Effect.Table)}
		if !slices.Contains(list, change) && !s.isIncidental(q, writes) {
			list = append(list, change)
		}
	}
	slices.SortStableFunc(list, func(a, b finding.Change) int { return a.Call.Line - b.Call.Line })
	return list
}

// isIncidental reports whether the event of s need not commit with write, which is one of writes.
func (s candidate) isIncidental(write recovery.Query, writes []recovery.Query) bool {
	switch {
	case !cfg.GraphOf(s.Func).Precedes(write.Path[0].Node, s.Site().Node()): // the write comes later
		return true
	case guard.AuditLogName(write.Path).OK(): // as in logWrite
		return true
	case s.hasEarlierEvent(write), !s.mayDescribe(write), s.isAside(write, writes):
		return true
	}
	// The write may record a failure, which no event follows. This test comes last, since it costs most.
	return cfg.OnErrorPath(write.Path) && s.prog.Outcomes.After(write.Path, outcome.Succeeds).Runs(s.Site().Path[:1]) == outcome.Never
}

// hasEarlierEvent reports whether another message follows write before the change that s names:
//
//	insertOrder(o); publish(created); reserveStock(o); publish(reserved)
//
// That message has a site of its own.
func (s candidate) hasEarlierEvent(write recovery.Query) bool {
	graph, call, named := cfg.GraphOf(s.Func), write.Path[0].Node, s.Other().Node()
	return s.Func.Any(func(n *ir.Node) bool {
		isBetween := n != named && n != s.Site().Node() && (n == call || graph.Precedes(call, n)) && graph.Precedes(n, named)
		return isBetween && s.publishes(n)
	})
}
