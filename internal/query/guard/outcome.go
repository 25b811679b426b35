package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file says which outcome a claim has for the second delivery, and asks package outcome what
// that delivery then does.

// A signal is the set of ways in which a call may tell a duplicate from the first delivery.
type signal uint16

const (
	// byError means that the call fails for a duplicate, as an insert on a unique key does.
	byError signal = 1 << iota
	// byNoRow means that a duplicate gets false, a count of zero or no row.
	byNoRow
	// byNotFound adds to byNoRow that the call itself fails for the missing row.
	byNotFound
	// byFinding means that it gets true or a row.
	byFinding
	// byRow marks a helper that returns a row either way, as get-or-create does.
	// Using the row does not act on the outcome.
	byRow
	// byState means that the outcome is acted on out of sight.
	byState
	// byAbort means that a conflict fails the rest of the transaction, as in PostgreSQL.
	byAbort
	// byItself marks a guard that needs no test, such as a declared one.
	byItself
	// byInsertFlag means that an upsert returns whether its row is new.
	byInsertFlag
	// byTwoRows means that an upsert counts two rows. orNoRow adds that it may count none instead.
	byTwoRows
	orNoRow

	// These are for calls whose results are not understood. Any test of them is taken to be correct.
	byValue     = byNoRow | byFinding
	byAnyResult = byError | byValue
)

// A reaction is what a function does when a claim tells it of a duplicate.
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
	// known holds what has been found out about each outcome. The claim of a [Protection] is asked
	// about every effect of its delivery.
	known [outcome.NotFound + 1]consequence
}

// A consequence holds what follows one outcome of a claim, whatever the work is.
type consequence struct {
	after    *outcome.Result
	isHidden lazy[bool]
	undoes   lazy[reaction]
}

// lostClaim returns the claim of the call n of f, which makes it through the calls below.
func (cs *Checks) lostClaim(f *ir.Func, n *ir.Node, by signal, below ...ir.Call) *lostClaim {
	return &lostClaim{cs: cs, path: append([]ir.Call{{Func: f, Node: n}}, below...), by: by}
}

// signalOf returns how the write e of call n tells that it took no effect.
func (cs *Checks) signalOf(f *ir.Func, n *ir.Node, e *ir.Effect) signal {
	fromCatalog := !e.Annotated && !e.ByName && !e.Inferred
	isLibrary := fromCatalog && n.Entry != nil && n.Entry.Library != ""
	switch {
	case e.Kind == catalog.Read:
		return byFinding
	case isPlainInsert(e), e.Data.Request.IsPartiQL:
		return conflictSignal(n)
	case isLibrary && upsertSignal(e) != 0:
		return upsertSignal(e)
	case e.Annotated && !n.BoolResult && !n.DataResult: // its error may or may not tell
		return byState
	case e.Annotated && n.BoolResult: // true may mean new or seen
		return byValue
	case e.Statement != nil && e.Statement.Returning && isLibrary && n.Entry.Library == catalog.EntBuilders:
		return byNoRow | byNotFound // ent scans the returned row itself
	case e.Statement != nil && (isLibrary || !e.Statement.Returning):
		return byNoRow
	case e.Statement != nil, cs.TestsErrorKind(f, n):
		return byAnyResult
	case e.Op == catalog.Conditional:
		return conditionalSignal(n, e)
	case setsOnlyOnInsert(e): // some calls fail, and others count what they match or insert
		return resultSignal(n)
	}
	return byNoRow
}

// conditionalSignal is signalOf for a function that has op conditional.
func conditionalSignal(n *ir.Node, e *ir.Effect) signal {
	switch {
	case n.Entry == nil || n.Entry.Library == "": // the settings do not say
		return byAnyResult
	case n.BoolResult: // whether it was applied, as with ScanCAS
		return byNoRow
	case !e.Autocommit: // an ORM's insert of a missing row, such as FirstOrCreate, succeeds either way
		return byNoRow | byRow
	}
	return byAnyResult
}

// claimBelow returns the claim or lookup x, which is in or below the call n of f. It has no signal
// if that is not known. outer lists the functions that lead to f.
func (cs *Checks) claimBelow(f *ir.Func, n *ir.Node, x *Access, outer ...*ir.Func) *lostClaim {
	switch {
	case x.Effect == nil || slices.Contains(outer, f):
		return cs.lostClaim(f, n, 0)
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
	return cs.lostClaim(f, n, 0)
}

// outcomes returns the outcomes of which a duplicate gets one.
func (c *lostClaim) outcomes() (all []outcome.Outcome) {
	n := c.path[len(c.path)-1].Node
	switch {
	case c.by&byError == 0:
	case c.by&byValue == 0 && n.Entry != nil && n.Entry.Library != "":
		all = append(all, outcome.Conflicts)
	default:
		all = append(all, outcome.Fails)
	}
	switch {
	case c.by&byNoRow == 0:
	case c.by&byNotFound != 0:
		all = append(all, outcome.NotFound)
	default:
		all = append(all, outcome.NoRow)
	}
	if c.by&byFinding != 0 {
		all = append(all, outcome.OneRow)
	}
	if c.by&byInsertFlag != 0 {
		all = append(all, outcome.NotInserted)
	}
	if c.by&byTwoRows != 0 {
		all = append(all, outcome.TwoRows)
	}
	return all
}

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
// function as c: it skips a later call, and may roll back an earlier one.
func (c *lostClaim) reactionTo(work ...ir.Call) (best reaction) {
	switch {
	case c.by&byItself != 0:
		return stops
	case c.by&byState != 0:
		return mayStop
	case c.by&byRow != 0 && runsBefore(c.path[0].Node, work[0]) && c.isBypassedFor(work):
		return proceeds
	}
	for _, o := range c.outcomes() {
		switch {
		case c.isHidden(o) && c.path[0] != work[0]:
		case runsBefore(c.path[0].Node, work[0]):
			best = max(best, c.skips(o, work))
		default:
			best = max(best, c.known[o].undoes.get(func() reaction { return c.undoes(o) }))
		}
		if best == stops {
			break
		}
	}
	if best == stops && c.by&orNoRow != 0 { // both counts must stop it
		unchanged := lostClaim{cs: c.cs, path: c.path, by: byNoRow}
		return max(unchanged.reactionTo(work...), mayStop)
	}
	return best
}

// isBypassedFor reports whether a duplicate finds its row in a get-or-create helper, and so gets to
// the last call of work without making the claim.
func (c *lostClaim) isBypassedFor(work []ir.Call) bool {
	for level := 1; level < len(c.path); level++ {
		for _, below := range c.cs.bypasses.Get(c.path[level], c.cs.bypassingLookups) {
			if c.cs.prog.Outcomes.After(slices.Concat(c.path[:level], below), outcome.OneRow).Runs(work) == outcome.Always {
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
		if slices.ContainsFunc(cs.callAccesses(f, insert.Node), reads[0].SameStore) {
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

func (c *lostClaim) skips(o outcome.Outcome, work []ir.Call) reaction {
	after := c.after(o)
	rollsBack := func(at ir.Call) bool { return at.Node.Kind == ir.NodeCall && hasKind(at.Node, catalog.Rollback) }
	switch runs := after.Runs(work); {
	case runs == outcome.Never:
		return stops
	case c.by&byRow != 0 && after.IsComplete():
		return proceeds
	case runs == outcome.Unknown, runs == outcome.Sometimes && !c.dependsOnlyOnMessage(after):
		return mayStop
	case after.Reacts(rollsBack): // the work fails, unless it is outside the transaction
		return mayStop
	case len(work) == 1 && len(work[0].Node.Effects) == 0 && work[0].Node.UsesResultOf(c.path[0].Node):
		return mayStop // the callee may decide
	case MayFilterFor(c.path[0], work[0].Node):
		return mayStop
	}
	return proceeds
}

func hasKind(n *ir.Node, kind catalog.Kind) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == kind })
}

// dependsOnlyOnMessage reports whether the contents of a duplicate decide if it gets through:
//
//	if n == 0 && e.Amount > 100 { return nil }
func (c *lostClaim) dependsOnlyOnMessage(after *outcome.Result) bool {
	for _, b := range after.Conditions() {
		test := b.Func.Blocks[b.Block].DataTest()
		if test == nil || test.Op == "" && !selectsKind(test) || !c.cs.tracer.Of(b.Func, test.From).IsOnlyMessage() {
			return false
		}
	}
	return len(after.Conditions()) > 0
}

// undoes returns whether a duplicate rolls back what the transaction did before the claim.
func (c *lostClaim) undoes(o outcome.Outcome) reaction {
	var commits outcome.Answer
	if c.path[0].Func.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeCall && hasKind(n, catalog.Commit) }) {
		commits, _ = c.cs.prog.Outcomes.Commits(c.path, o, false)
	} else if commits = c.after(o).Succeeds(); c.after(o).IsVisible() { // the caller rolls back on an error
		commits = min(commits, outcome.Unknown)
	}
	switch commits {
	case outcome.Never:
		return stops
	case outcome.Always:
		return proceeds
	}
	return mayStop
}

// isRequiredFor reports whether only a delivery that loses the claim gets to the last call of work.
func (c *lostClaim) isRequiredFor(work ...ir.Call) bool {
	duplicate, first := outcome.NoRow, outcome.OneRow
	switch c.by & byAnyResult {
	case byNoRow:
	case byFinding:
		duplicate, first = first, duplicate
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
	return c.by&(byItself|byAbort|byState) != 0 || slices.ContainsFunc(c.outcomes(), isVisible)
}

// answer returns the state of the bool, or else the count, that the first call gives a duplicate.
func (c *lostClaim) answer() ir.Outcome {
	switch outcomes := c.outcomes(); {
	case len(outcomes) != 1:
	case len(c.path) == 1 && c.by&byNoRow != 0 && c.path[0].Node.BoolResult:
		return ir.No
	case len(c.path) > 1:
		helper := c.cs.prog.Outcomes.After(c.path[1:], outcomes[0])
		for _, answer := range []ir.Outcome{ir.No, ir.Yes} {
			other, _ := helper.Ends(func(e outcome.Ending) bool { return e.Err != ir.Yes && e.Answer != answer })
			if other == outcome.Never && helper.Succeeds() != outcome.Never {
				return answer
			}
		}
	}
	return ir.Unknown
}

// testsAnswer reports whether a test of the given kind is about the bool that n returns or, if it
// has none, about its count.
func testsAnswer(n *ir.Node, kind ir.TestKind) bool {
	if n.BoolResult {
		return kind == ir.TestsBool
	}
	return kind == ir.TestsPresence
}

func takesError(n *ir.Node) bool {
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "error" })
}
