package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A branchFinder answers which branches select a call chain, and on what they depend.
type branchFinder struct {
	*code
	payloadUsers memo.Map[*ir.Func, bool]
	decoded      memo.Map[ir.Call, []*ir.Payload] // see decodedBefore
}

// EventTypes returns the constants that the message must equal for the call at
// level to run, such as the cases of a switch on the event type.
func (fd *branchFinder) EventTypes(chain *paths.Chain, level int) []string {
	l := chain.Path[level]
	g, at := cfg.GraphOf(l.Func), chain.UpTo(l.Func)
	n := g.BlockOf(l.Node)
	match := func(b *ir.Block) bool {
		return b.DataTest() != nil && b.If.Op == "==" && len(b.If.Consts) == 1 && at.Sources(b.If.From).Has(ir.FromMessage)
	}
	var out []string
	for c := range l.Func.Blocks {
		b := &l.Func.Blocks[c]
		if len(b.Succs) != 2 || !g.LeadsTo(c, 0, n) || g.LeadsTo(c, 1, n) || !match(b) {
			continue
		}
		for i := range l.Func.Blocks { // case "a", "b":
			if x := &l.Func.Blocks[i]; len(x.Succs) == 2 && x.Succs[0] == b.Succs[0] && match(x) && !slices.Contains(out, x.If.Consts[0]) {
				out = append(out, x.If.Consts[0])
			}
		}
	}
	return out
}

// SameDelivery reports whether one delivery may reach the ends of both chains,
// because they lie on one path or only the outcome of a call separates them.
func SameDelivery(a, b *paths.Chain) bool {
	return agreeAtFork(a, b, func(g *cfg.Graph, x, y *ir.Node) bool {
		testsError := func(c int) bool { return cfg.ErrorSide(g.Func, c) >= 0 }
		return g.OnSamePath(x, y) || separatedBy(g, x, y, testsError) || endRetries(g, x, y) || endRetries(g, y, x)
	})
}

// endRetries reports whether a success leaves a loop through done, and failures lead to givenUp after that loop.
func endRetries(g *cfg.Graph, done, givenUp *ir.Node) bool {
	end := g.BlockOf(givenUp)
	return slices.ContainsFunc(g.Decisions(done), func(d cfg.Decision) bool {
		succeeds := cfg.ErrorSide(g.Func, d.Index) == 1-d.Side
		return succeeds && g.Follows(d.Index, end) && !g.Follows(d.Succs[d.Side], end)
	})
}

// SameTopic reports whether both chains appear to handle one message stream. They
// do not if they differ in their handler or callee, or a branch on the topic
// separates them, unless they are in one package's group of handlers for a single subscription.
func SameTopic(a, b *paths.Chain) bool {
	if x, y := a.Handler, b.Handler; catalog.GroupHandlers.Has(x.Subscriber) && x.Subscriber == y.Subscriber && x.From == y.From {
		return true
	}
	return agreeAtFork(a, b, func(g *cfg.Graph, x, y *ir.Node) bool {
		return !separatedBy(g, x, y, func(c int) bool { return g.Func.Blocks[c].DataTest() != nil && g.Func.Blocks[c].If.Topic })
	})
}

// agreeAtFork reports whether two chains never part, or part at two calls of one function that agree.
func agreeAtFork(a, b *paths.Chain, agree func(g *cfg.Graph, x, y *ir.Node) bool) bool {
	if i := ir.Fork(a.Path, b.Path); i >= 0 {
		return agree(cfg.GraphOf(a.Path[i].Func), a.Path[i].Node, b.Path[i].Node)
	}
	n := min(len(a.Path), len(b.Path))
	return slices.Equal(a.Path[:n], b.Path[:n])
}

// RecordsFailure reports whether the chain passes through the error branch of a
// call that does more than read, or its handler then fails in any case. A write there
// records the outcome of the handler's own attempt.
func (fd *branchFinder) RecordsFailure(chain *paths.Chain) bool {
	return alwaysFailsAfter(chain.Path[0]) || slices.ContainsFunc(chain.Path, func(l ir.Call) bool {
		return slices.ContainsFunc(cfg.GraphOf(l.Func).Decisions(l.Node), func(d cfg.Decision) bool {
			return d.Dominates && d.Side == cfg.ErrorSide(l.Func, d.Index) && fd.isWorkOutcome(l.Func, d.If.Key)
		})
	})
}

// alwaysFailsAfter reports whether every path from a call returns a new error.
func alwaysFailsAfter(at ir.Call) bool {
	f := at.Func
	succs := func(block int) []int { return f.Blocks[block].Succs }
	// The error that is returned may be a field of a library's result, as in db.Save(row).Error.
	mayGiveResult := func(n *ir.Node) bool { return n.Entry != nil && !n.ErrIgnored }
	maySucceed := func(block int) bool {
		if len(succs(block)) > 0 {
			return len(f.Blocks[block].Loops) > 0 // it goes on to the next message
		}
		return !returnsError(f, block) || cfg.HasNode(f, block, mayGiveResult)
	}
	start := f.BlockOf(at.Node)
	return start >= 0 && !cfg.Reaches(maySucceed, succs, start)
}

// RecordsOutcome reports whether the success or failure of a call on the chain that does more
// than read chooses between all of the given constants.
func (fd *branchFinder) RecordsOutcome(chain *paths.Chain, consts []string) bool {
	return slices.ContainsFunc(chain.Path, func(l ir.Call) bool {
		return slices.ContainsFunc(l.Func.Blocks, func(b ir.Block) bool {
			isOther := func(c string) bool { return !slices.Contains(b.If.Selects, c) }
			return b.If.TestsError() && !slices.ContainsFunc(consts, isOther) && fd.isWorkOutcome(l.Func, b.If.Key)
		})
	})
}

// StoredDataSeparates reports whether a comparison of stored data, in which the message has no
// part, decides which of the two chains one delivery follows.
func (fd *branchFinder) StoredDataSeparates(a, b *paths.Chain) bool {
	i := ir.Fork(a.Path, b.Path)
	if i < 0 {
		return false
	}
	g := cfg.GraphOf(a.Path[i].Func)
	return slices.ContainsFunc(g.Decisions(a.Path[i].Node), func(d cfg.Decision) bool {
		return g.RequiredSide(d.Index, g.BlockOf(b.Path[i].Node)) == 1-d.Side && comparedSources(a.UpTo(g.Func), d) == ir.FromStored
	})
}

// ComparesMessage reports whether a flag of the message, or its comparison with a constant, may choose the
// value of set: it is on the chain, or in the function that assigns the field.
func (fd *branchFinder) ComparesMessage(chain *paths.Chain, set *valueflow.Assignment) bool {
	compares := func(f *ir.Func) bool {
		return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			test := b.DataTest()
			if test == nil || !chain.UpTo(f).Sources(test.From).IsOnlyMessage() {
				return false
			}
			isFlag := test.Op == "" && !test.Is(ir.TestsPresence) && len(test.Calls) == 0
			return len(test.Consts) > 0 || isFlag
		})
	}
	return set.Func != nil && compares(set.Func) || slices.ContainsFunc(chain.Path, func(at ir.Call) bool { return compares(at.Func) })
}

// returnsError reports whether a block of f returns an error that is not nil. A function with
// deferred calls stores it in its result first.
func returnsError(f *ir.Func, block int) bool {
	return len(f.Blocks[block].Succs) == 0 && cfg.HasNode(f, block, (*ir.Node).CreatesError)
}

// comparedSources returns the sources of the data that d compares, other than constants. It
// returns none for a test of an error or of a row's existence.
func comparedSources(chain *paths.Chain, d cfg.Decision) ir.Sources {
	if d.DataTest() == nil || d.If.Found != ir.SideEither {
		return 0
	}
	return chain.Sources(d.If.From) &^ ir.FromConst
}

// BranchesOnRemoteState reports whether the chain depends on a branch on another
// service's response. The state written there is current however late the message
// is.
func (fd *branchFinder) BranchesOnRemoteState(chain *paths.Chain) bool {
	return slices.ContainsFunc(chain.Path, func(l ir.Call) bool {
		return slices.ContainsFunc(cfg.GraphOf(l.Func).Decisions(l.Node), func(d cfg.Decision) bool {
			return d.DataTest() != nil && comparesState(d.If) && chain.UpTo(l.Func).Sources(d.If.From).Has(ir.FromRemote)
		})
	})
}

// comparesState reports whether test compares a value with a constant, or a numbered state with zero.
func comparesState(test *ir.Predicate) bool {
	isState := func(r ir.LineageRef) bool { return heuristic.StateColumn.Matches(r.Field) }
	return len(test.Consts) > 0 || len(test.From.Refs) == 1 && isState(test.From.Refs[0])
}

// isWorkOutcome reports whether k may be the outcome of a call that does more than
// read. A document upsert that only inserts reports a missing document as a read does.
func (fd *branchFinder) isWorkOutcome(f *ir.Func, k ir.Key) bool {
	const work = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.CallsExternal | ir.CallsParam
	n := f.CallOf(k)
	if n == nil {
		return true
	}
	if len(n.Effects) > 0 {
		return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind != catalog.Read && !setsOnlyOnInsert(&e) })
	}
	callees := fd.Callees(f, n)
	return len(callees) == 0 || slices.ContainsFunc(callees, func(g *ir.Func) bool { return fd.prog.Summary.Reach(g.Symbol)&work != 0 })
}

// separatedBy reports whether a branch that satisfies match leads to a on one side
// and to b only on the other.
func separatedBy(r *cfg.Graph, a, b *ir.Node, match func(block int) bool) bool {
	x, y := r.BlockOf(a), r.BlockOf(b)
	for c := range r.Func.Blocks {
		if len(r.Func.Blocks[c].Succs) != 2 || !match(c) {
			continue
		}
		for side := range 2 {
			if r.LeadsTo(c, side, x) && r.LeadsTo(c, 1-side, y) && !r.LeadsTo(c, side, y) {
				return true
			}
		}
	}
	return false
}

// BranchesOnTotal reports whether f branches on a running total, which is
// independent of message order.
func (fd *branchFinder) BranchesOnTotal(chain *paths.Chain, f *ir.Func) bool {
	at := chain.UpTo(f)
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.DataTest() != nil && at.HasSum(b.If.From)
	})
}

// BranchesOn reports whether f branches on a value from any of the given sources. The answer of
// another service counts as stored.
func (fd *branchFinder) BranchesOn(chain *paths.Chain, f *ir.Func, of ir.Sources) bool {
	at := chain.UpTo(f)
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		if b.DataTest() == nil || testsLookupError(b.If) {
			return false
		}
		from := at.Sources(b.If.From)
		if from.Has(ir.FromRemote) { // the message only says what to fetch
			from = from&^ir.FromMessage | ir.FromStored
		}
		return from&of != 0
	})
}

// HandlerIgnoresPayload reports whether no argument or branch in handler f depends
// on the message. Such a handler is only a trigger, so delivery order is irrelevant.
func (fd *branchFinder) HandlerIgnoresPayload(f *ir.Func) bool {
	if _, ok := fd.prog.Handlers.Declared(f.Symbol); ok {
		return false // the annotation states that the message is used
	}
	return !memo.Get(&fd.payloadUsers, f, func(f *ir.Func) bool {
		passes := func(n *ir.Node) bool { return fd.tracer.OfArgs(f, n).Has(ir.FromMessage) }
		tests := func(b ir.Block) bool { return b.DataTest() != nil && fd.tracer.Of(f, b.If.From).Has(ir.FromMessage) }
		return f.Any(passes) || slices.ContainsFunc(f.Blocks, tests)
	})
}
