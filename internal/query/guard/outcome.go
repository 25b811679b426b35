package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file decides what a duplicate delivery does after it has lost a claim:
//
//	if won := claim(id); !won { return nil }
//	charge(id) // the work
//
// The signal of the claim (see signals.go) says which outcome its call has for a duplicate. Package
// outcome evaluates the code under that assumption. The duplicate is stopped if it skips work that
// follows the claim, or rolls back work that precedes it.
//
// The claim and the work are each given as a path of calls. Both paths start in the same function.

// A reaction is what a function does when a claim tells it of a duplicate. A greater one protects more.
type reaction uint8

const (
	proceeds reaction = iota
	mayStop
	stops
)

// A lostClaim is a path whose last call tells of a duplicate.
type lostClaim struct {
	cs   *Checks
	path []ir.Call
	by   signal
	// known holds what has been found out about each outcome, since one claim is asked about many
	// effects. NotFound is the greatest outcome that a signal stands for.
	known [outcome.NotFound + 1]consequence
}

// A consequence holds what follows one outcome of a claim, whatever the work is.
type consequence struct {
	after    *outcome.Result
	isHidden lazy[bool]
	rollback lazy[reaction]
}

// lostClaim returns the claim of the call n of f, which makes it through the calls below.
func (cs *Checks) lostClaim(f *ir.Func, n *ir.Node, by signal, below ...ir.Call) *lostClaim {
	return &lostClaim{cs: cs, path: append([]ir.Call{{Func: f, Node: n}}, below...), by: by}
}

// claimBelow returns the claim or lookup x, which is in or below the call n of f. It has no signal
// if that is not known. outer lists the functions that lead to f.
func (cs *Checks) claimBelow(f *ir.Func, n *ir.Node, x *Access, outer ...*ir.Func) *lostClaim {
	switch {
	case x.Effect == nil || slices.Contains(outer, f):
		return cs.lostClaim(f, n, noSignal)
	case n == x.Node:
		return cs.lostClaim(f, n, cs.signalOf(f, n, x.Effect))
	}
	isClaim := func(y Access) bool { return y.Node == x.Node }
	var callbacks []string
	for _, arg := range n.Args { // such as the callback of a transaction
		callbacks = append(callbacks, cs.prog.Calls.DirectFuncs(arg, f.Symbol)...)
	}
	for _, g := range cs.prog.IR.Lookup(slices.Concat(callbacks, cs.tracer.Callees(f, n))...) {
		for m := range g.Calls() {
			if cs.callAccesses(g, m).has(isClaim) {
				inner := cs.claimBelow(g, m, x, append(outer, f)...)
				return cs.lostClaim(f, n, inner.by, inner.path...)
			}
		}
	}
	return cs.lostClaim(f, n, noSignal)
}

// outcomes returns the outcomes of which a duplicate gets one.
func (c *lostClaim) outcomes() []outcome.Outcome { return c.by.outcomesOf(c.path[len(c.path)-1].Node) }

// after returns the evaluation of the code that follows the claim if it has the outcome o.
func (c *lostClaim) after(o outcome.Outcome) *outcome.Result {
	if c.known[o].after == nil {
		c.known[o].after = c.cs.prog.Outcomes.After(c.path, o)
	}
	return c.known[o].after
}

// isHidden reports whether some helper on the path neither tells its caller of the outcome nor acts
// on it. This spares the evaluation of the callers, which are often large.
func (c *lostClaim) isHidden(o outcome.Outcome) bool {
	return c.known[o].isHidden.get(func() bool {
		for level := len(c.path) - 1; level > 0; level-- {
			if after := c.cs.prog.Outcomes.After(c.path[level:], o); !after.IsVisible() {
				return !after.Reacts(func(ir.Call) bool { return true })
			}
		}
		return false
	})
}

// reactionTo returns what a duplicate does about the last call of work, which starts in the same
// function as c: it skips a later call, and may roll back an earlier one. If the signal leaves
// the outcome open, the code is assumed to test for the right one, so the best reaction counts.
func (c *lostClaim) reactionTo(work ...ir.Call) (best reaction) {
	switch {
	case c.by.hasAny(byItself):
		return stops
	case c.by.hasAny(byUnseenTest):
		return mayStop
	case c.by.hasAny(rowEitherWay) && runsBefore(c.path[0].Node, work[0]) && c.isBypassedFor(work):
		return proceeds
	}
	for _, o := range c.outcomes() {
		switch {
		case c.isHidden(o) && c.path[0] != work[0]: // the work is outside the helper that hides the outcome
			continue
		case runsBefore(c.path[0].Node, work[0]):
			best = max(best, c.reactionToLater(o, work))
		default:
			best = max(best, c.known[o].rollback.get(func() reaction { return c.reactionToEarlier(o) }))
		}
		if best == stops {
			break
		}
	}
	if best == stops && c.by.hasAny(orNoRow) { // both counts must stop it
		unchanged := lostClaim{cs: c.cs, path: c.path, by: byNoRow}
		return max(unchanged.reactionTo(work...), mayStop)
	}
	return best
}

// isBypassedFor reports whether a duplicate finds its row in a get-or-create helper, and so gets to
// the last call of work without making the claim.
func (c *lostClaim) isBypassedFor(work []ir.Call) bool {
	for level := 1; level < len(c.path); level++ {
		for _, below := range memo.Get(&c.cs.bypasses, c.path[level], c.cs.bypassingLookups) {
			lookup := slices.Concat(c.path[:level], below)
			if c.cs.prog.Outcomes.After(lookup, outcome.OneRow).Runs(work) == outcome.Always {
				return true
			}
		}
	}
	return false
}

// bypassingLookups returns the paths to the lookups that skip an insert of the same function if they find its row.
func (cs *Checks) bypassingLookups(insert ir.Call) (lookups [][]ir.Call) {
	f := insert.Func
	for n := range f.Calls() {
		reads := cs.callAccesses(f, n)
		if len(reads) != 1 || !isLookup(*reads[0]) || !skipsIfFound(cfg.GraphOf(f), n, insert.Node) {
			continue
		}
		if slices.ContainsFunc(cs.callAccesses(f, insert.Node), reads[0].SeemsToShareStore) {
			lookups = append(lookups, cs.claimBelow(f, n, reads[0]).path)
		}
	}
	return lookups
}

// runsBefore reports whether the call n may run before the call at of the same function.
func runsBefore(n *ir.Node, at ir.Call) bool {
	g := cfg.GraphOf(at.Func)
	if at.Node.Kind == ir.NodeDefer && n.Kind != ir.NodeDefer {
		return g.OnSamePath(n, at.Node)
	}
	return g.Precedes(n, at.Node)
}

// reactionToLater returns whether a duplicate with the outcome o skips work, which follows the claim.
func (c *lostClaim) reactionToLater(o outcome.Outcome, work []ir.Call) reaction {
	after := c.after(o)
	rollsBack := func(at ir.Call) bool { return at.Node.Kind == ir.NodeCall && hasKind(at.Node, catalog.Rollback) }
	endsAtHelper := len(work) == 1 && len(work[0].Node.Effects) == 0
	switch runs := after.Runs(work); {
	case runs == outcome.Never:
		return stops
	case c.by.hasAny(rowEitherWay) && after.IsComplete(): // a test of the row is no duplicate check
		return proceeds
	case runs == outcome.Unknown:
		return mayStop
	case runs == outcome.Sometimes && !c.dependsOnlyOnMessage(after): // it may only resume unfinished work
		return mayStop
	case after.Reacts(rollsBack): // the work fails, unless it is outside the transaction
		return mayStop
	case endsAtHelper && work[0].Node.UsesResultOf(c.path[0].Node): // the helper may test the result
		return mayStop
	case MayFilterFor(c.path[0], work[0].Node):
		return mayStop
	}
	return proceeds
}

// hasKind reports whether n itself has an effect of the given kind.
func hasKind(n *ir.Node, kind catalog.Kind) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == kind })
}

// dependsOnlyOnMessage reports whether the contents of a duplicate decide if it gets through:
//
//	if n == 0 && e.Amount > 100 { return nil }
func (c *lostClaim) dependsOnlyOnMessage(after *outcome.Result) bool {
	for _, b := range after.Conditions() {
		test := b.Func.Blocks[b.Block].DataTest()
		switch {
		case test == nil:
			return false
		case test.Op == "" && !selectsKind(test): // neither a comparison nor a test for a kind of message
			return false
		case !c.cs.tracer.Of(b.Func, test.From).IsOnlyMessage():
			return false
		}
	}
	return len(after.Conditions()) > 0
}

// reactionToEarlier returns whether a duplicate with the outcome o rolls back the work before the claim.
func (c *lostClaim) reactionToEarlier(o outcome.Outcome) reaction {
	switch c.commits(o) {
	case outcome.Never:
		return stops
	case outcome.Always:
		return proceeds
	}
	return mayStop
}

// commits returns whether the transaction around the claim is committed after the outcome o.
func (c *lostClaim) commits(o outcome.Outcome) outcome.Answer {
	if c.path[0].Func.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeCall && isCommitCall(n) }) {
		const byCaller = false
		answer, _ := c.cs.prog.Outcomes.Commits(c.path, o, byCaller)
		return answer
	}
	// The caller is assumed to roll back after an error. It may also do so if another result shows the outcome.
	succeeds := c.after(o).Succeeds()
	if c.after(o).IsVisible() {
		return min(succeeds, outcome.Unknown)
	}
	return succeeds
}

// isRequiredFor reports whether only a delivery that loses the claim gets to the last call of work.
func (c *lostClaim) isRequiredFor(work ...ir.Call) bool {
	var duplicate, first outcome.Outcome
	switch c.by & byAnyResult {
	case byNoRow:
		duplicate, first = outcome.NoRow, outcome.OneRow
	case byFinding:
		duplicate, first = outcome.OneRow, outcome.NoRow
	default:
		return false
	}
	if c.isHidden(outcome.NoRow) && c.path[0] != work[0] {
		return false
	}
	return c.after(first).Runs(work) == outcome.Never && c.after(duplicate).Runs(work) > outcome.Unknown
}

// isPassedOn reports whether the callers of the first function may learn of a duplicate.
func (c *lostClaim) isPassedOn() bool {
	isVisible := func(o outcome.Outcome) bool { return c.after(o).IsVisible() }
	return c.by.hasAny(byItself|byAbort|byUnseenTest) || slices.ContainsFunc(c.outcomes(), isVisible)
}

// answer returns the bool, or else the count, that the first call of the path gives a duplicate:
// Yes for true or nonzero, No for false or zero, or Unknown.
func (c *lostClaim) answer() ir.Outcome {
	outcomes := c.outcomes()
	if len(outcomes) != 1 {
		return ir.Unknown
	}
	if len(c.path) == 1 { // there is no helper to evaluate
		if c.by.hasAny(byNoRow) && c.path[0].Node.BoolResult {
			return ir.No
		}
		return ir.Unknown
	}
	helper := c.cs.prog.Outcomes.After(c.path[1:], outcomes[0])
	for _, answer := range []ir.Outcome{ir.No, ir.Yes} {
		differs, _ := helper.Ends(func(e outcome.Ending) bool { return e.Err != ir.Yes && e.Answer != answer })
		if differs == outcome.Never && helper.Succeeds() != outcome.Never {
			return answer
		}
	}
	return ir.Unknown
}
