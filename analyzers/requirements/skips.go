package requirements

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the paths on which a change commits without its record.

// alwaysRunsWith reports whether some function on the path of change cannot complete it without
// a call that leads to one of the records.
func (c *checker) alwaysRunsWith(change *write, records []*write) bool {
	calls := map[int][]*ir.Node{} // by level
	for _, r := range records {
		level := forkOf(change, r)
		if r.Path[level].Func != change.Path[level].Func {
			level--
		}
		if !c.mayFailAlone(r, level) {
			calls[level] = append(calls[level], r.Path[level].Node)
		}
	}
	for level, nodes := range calls {
		if !c.maySkip(change.Path[level], nodes) {
			return true
		}
	}
	return false
}

// mayFailAlone reports whether the transaction can go on after record has failed, because a call
// from the given level down discards or only logs the error.
func (c *checker) mayFailAlone(record *write, level int) bool {
	return !c.AbortsTxOnError(last(record.Path).Node, record.Effect) && slices.ContainsFunc(record.Path[level:], func(at ir.Call) bool {
		return at.Node.ErrIgnored || !at.Node.ErrEscapes && cfg.ContinuesAfterError(at.Func, at.Node)
	})
}

// maySkip reports whether a path through the call change succeeds without any of the calls records.
// A loop over events is taken to have one.
func (c *checker) maySkip(change ir.Call, records []*ir.Node) bool {
	f, g := change.Func, cfg.GraphOf(change.Func)
	home := g.BlockOf(change.Node)
	var stops []int
	for _, n := range records {
		stops = append(stops, g.BlockOf(n))
		for _, head := range f.Blocks[g.BlockOf(n)].Loops {
			if !cfg.InLoop(f, home, head) {
				stops = append(stops, head)
			}
		}
	}
	leadsToNone := func(block int) bool {
		return !slices.ContainsFunc(stops, func(stop int) bool { return g.Follows(block, stop) })
	}
	next := func(block int) []int {
		b := &f.Blocks[block]
		switch {
		case slices.Contains(stops, block):
			return nil
		case cfg.ErrorSide(f, block) >= 0 && g.Follows(home, block):
			return []int{b.Succs[1-cfg.ErrorSide(f, block)]}
		case testsOutcome(b, change.Node) && !leadsToNone(block): // a write that changed no row needs no record
			return slices.DeleteFunc(slices.Clone(b.Succs), func(to int) bool { return cfg.InLoop(f, block, to) || leadsToNone(to) })
		}
		return slices.DeleteFunc(slices.Clone(b.Succs), func(to int) bool { return slices.Contains(stops, to) })
	}
	succeeds := func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && cfg.ReturnedError(f, n).Const != ir.Yes }
	if f.Any(commits) {
		succeeds = commits
	}
	isEnd := func(block int) bool { return !slices.Contains(stops, block) && cfg.HasNode(f, block, succeeds) }
	return cfg.Reaches(func(block int) bool { return block == home }, next, 0) && cfg.Reaches(isEnd, next, home)
}

// testsOutcome reports whether b branches on the row count or the bool that n returns.
func testsOutcome(b *ir.Block, n *ir.Node) bool {
	return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID && t.Kind != ir.TestsState })
}

func commits(n *ir.Node) bool {
	return n.Kind == ir.NodeCall && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit })
}
