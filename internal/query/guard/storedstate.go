package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the branches and errors that depend on stored state:
//
//	order := load(e.OrderID)
//	if order.Status == "paid" { return nil }
//	setStatus(e.OrderID, "paid")
//
// Such a branch may detect a duplicate if it consults a store, and if the first delivery may
// change its answer (mayDetectRepeat). Where the handler's changes are unknown, any answer may
// change. A match is thus only a candidate, which the cases in duplicatebranches.go grade.

// A stateFinder answers how stored state decides a branch or an error.
type stateFinder struct {
	*code
	rejecting  memo.Search[*ir.Func, bool]
	rejections memo.Map[*ir.Func, [][]valueflow.Read]
}

// storedStateBranch returns a branch on stored state that skips block at when a
// record is found, or nil.
func (fd *stateFinder) storedStateBranch(chain *paths.Chain, g *cfg.Graph, at int, changes *footprint) *ir.Predicate {
	return g.SkippingBranch(at, func(branch *ir.Predicate) bool { return fd.mayDetectRepeat(chain, g, at, changes, branch) })
}

// mayDetectRepeat reports whether branch consults a store, and may skip block at because
// of an earlier delivery.
func (fd *stateFinder) mayDetectRepeat(chain *paths.Chain, g *cfg.Graph, at int, changes *footprint, branch *ir.Predicate) bool {
	from := chain.Sources(branch.From)
	switch {
	case !fd.consultsStore(g.Func, branch, from):
		return false
	case branch.TestsSign && !slices.ContainsFunc(chain.Reads(branch.From), changes.setsConstant):
		return false
	case fd.testsReleasedLock(g.Func, branch): // a later delivery gets the lock too
		return false
	case changes.stillPasses(g, at, branch, chain.Reads(branch.From)):
		return false
	case changes == nil, !from.Has(ir.FromStored): // what the branch reads may have changed
		return true
	}
	return changes.readsOwnWrites && !changes.cannotDetectRepeat(chain.Reads(branch.From), isBound(branch))
}

// consultsStore reports whether branch, whose operands have the given sources, depends
// on stored state or on a lookup of the message in a map or call.
func (fd *stateFinder) consultsStore(f *ir.Func, branch *ir.Predicate, from ir.Sources) bool {
	if from.Has(ir.FromStored) {
		return true
	}
	looksUpMessage := branch.Opaque && from.Has(ir.FromMessage|ir.FromUnknown)
	return looksUpMessage && !fd.isPureCall(f, branch.Call-1) && !fd.computesOnMessage(f, branch)
}

// computesOnMessage reports whether branch tests the result of a library function that has
// no store to consult: a signature check, or a function of a value from the message.
// A duplicate gets the same result.
func (fd *stateFinder) computesOnMessage(f *ir.Func, branch *ir.Predicate) bool {
	testsStore := func(t ir.CallTest) bool { return len(fd.checks.callAccesses(f, f.Nodes[t.Node])) > 0 }
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		if b.DataTest() != branch || len(b.Nodes) == 0 || slices.ContainsFunc(b.CallTests(), testsStore) {
			return false
		}
		switch n := f.Nodes[b.Nodes[len(b.Nodes)-1]]; {
		case n == nil || n.Static == "":
			return false
		case n.Entry != nil || fd.prog.IR.Funcs[n.Static] != nil: // its effects are known
			return false
		case catalog.CryptoFuncs.Has(n.Static):
			return true
		case len(n.ArgLineage) == 0 || n.Args[0] == nil || n.Args[0].Type == "Context": // a context suggests I/O
			return false
		default:
			return fd.tracer.Of(f, n.ArgLineage[0]).Has(ir.FromMessage)
		}
	})
}

// isBound reports whether b may compare amounts, rather than test equality or existence.
func isBound(b *ir.Predicate) bool { return b.Found == ir.SideEither && b.Op != "==" && b.Op != "!=" }

// isPureCall reports whether the call at node is resolved and neither reads nor
// changes a store.
func (fd *stateFinder) isPureCall(f *ir.Func, node int) bool {
	if node < 0 || f.Nodes[node] == nil {
		return false
	}
	callees := fd.tracer.Callees(f, f.Nodes[node])
	return len(callees) > 0 && !slices.ContainsFunc(callees, func(s string) bool { return !fd.checks.IsEffectFreeFunc(s) || fd.prog.Summary.Reach(s).Has(ir.Reads) })
}

// mayReject reports whether a callee of n creates an error depending on stored
// state that the handler changes.
func (fd *stateFinder) mayReject(f *ir.Func, n *ir.Node, changes *footprint) bool {
	if n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool { return fd.mayRejectIn(g, changes) })
}

func (fd *stateFinder) mayRejectIn(g *ir.Func, changes *footprint) bool {
	search := &fd.rejecting
	if changes != nil {
		search = &changes.rejecting
	}
	return memo.Visit(search, g, func() bool {
		if fd.checks.IsEffectFreeFunc(g.Symbol) { // it may only decode or validate its input
			return slices.ContainsFunc(slices.Concat(fd.rejectionReads(g)...), changes.setsConstant)
		}
		return slices.ContainsFunc(fd.rejectionReads(g), func(reads []valueflow.Read) bool { return !changes.cannotDetectRepeat(reads, true) }) ||
			g.Any(func(n *ir.Node) bool {
				return n.ErrResult && fd.mayReject(g, n, changes) && fd.passesError(g, n)
			})
	})
}

// rejectsDuplicate is like mayReject, but the handler must be known to change the state.
func (fd *stateFinder) rejectsDuplicate(f *ir.Func, n *ir.Node, changes *footprint) bool {
	if n == nil || n.Entry != nil || changes == nil {
		return false
	}
	return slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool {
		return memo.Visit(&changes.detecting, g, func() bool {
			testsChange := func(b *ir.Predicate) bool {
				return !testsLookupError(b) && changes.detectsRepeat(fd.tracer.ReadsOf(g, b.From))
			}
			return failsOnBranch(fd.prog, g, testsChange) || g.Any(func(m *ir.Node) bool {
				return m.ErrResult && fd.rejectsDuplicate(g, m, changes) && fd.passesError(g, m)
			})
		})
	})
}

// testsLookupError reports whether b tests an error, such as that for a missing row. The
// error depends on the whole query, but says nothing about the values in the row.
func testsLookupError(b *ir.Predicate) bool { return b.TestsError() || b.Kind == ir.TestsErrorKind }

// rejectionReads returns the store reads behind each branch on which g creates an
// error.
func (fd *stateFinder) rejectionReads(g *ir.Func) [][]valueflow.Read {
	return memo.Get(&fd.rejections, g, func(g *ir.Func) (reads [][]valueflow.Read) {
		for _, b := range memo.Get(&model.Shared[failingBranches](fd.prog).Map, g, findFailingBranches) {
			if from := fd.tracer.Of(g, b.From); fd.consultsStore(g, b, from) && !isExpiryCheck(b, from) {
				reads = append(reads, fd.tracer.ReadsOf(g, b.From))
			}
		}
		return reads
	})
}

// isExpiryCheck reports whether a compares a value with the clock, which does not
// distinguish a redelivery.
func isExpiryCheck(a *ir.Predicate, s ir.Sources) bool {
	return a.ComparesTimes && s.Has(ir.FromNondeterministic)
}

// returnsConstructedError reports whether a block ends by returning the error of its last call,
// which is given no error.
func returnsConstructedError(g *ir.Func, block int) bool {
	nodes := g.Blocks[block].Nodes
	if len(nodes) < 2 {
		return false
	}
	call, ret := g.Nodes[nodes[len(nodes)-2]], g.Nodes[nodes[len(nodes)-1]]
	if call == nil || ret == nil || ret.Kind != ir.NodeReturn {
		return false
	}
	callsPlainFunc := call.Static != "" && !call.Recv
	return callsPlainFunc && ret.Err.Key == call.ErrKey() && !takesError(call)
}

// failsOnBranch reports whether g creates an error on the found side of a branch
// that satisfies match.
func failsOnBranch(p *model.Program, g *ir.Func, match func(*ir.Predicate) bool) bool {
	return slices.ContainsFunc(memo.Get(&model.Shared[failingBranches](p).Map, g, findFailingBranches), match)
}

// failingBranches caches the results of findFailingBranches for all rules.
type failingBranches struct {
	memo.Map[*ir.Func, []*ir.Predicate]
}

// findFailingBranches returns the test of each found side on which g creates an error.
func findFailingBranches(g *ir.Func) (tests []*ir.Predicate) {
	hasEffects := func(n *ir.Node) bool { return len(n.Effects) > 0 }
	isValidator := len(g.Results) == 1 && g.ErrResult == 0 && !g.Any(hasEffects)
	fails := func(to, other int) bool {
		if cfg.ReturnsNewError(g, to) {
			return true
		}
		// In a function that only validates, further tests may lie before the error, and a helper
		// may construct it.
		mayFail := func(block int) bool { return cfg.MayReturnNewError(g, block) || returnsConstructedError(g, block) }
		return isValidator && mayFail(to) && !mayFail(other)
	}
	for i := range g.Blocks {
		b := &g.Blocks[i]
		if b.DataTest() == nil || len(b.Succs) != 2 {
			continue
		}
		for side, to := range b.Succs {
			if cfg.MayBeFoundSide(b.DataTest(), side) && fails(to, b.Succs[1-side]) {
				tests = append(tests, b.DataTest())
			}
		}
	}
	return tests
}
