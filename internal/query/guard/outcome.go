package guard

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file follows the second delivery from a claim that it loses: through the helpers that
// return the outcome, to the branch that acts on it.

// A signal is the set of ways in which a call tells a duplicate from the first delivery.
type signal uint16

const (
	// byError means that the call fails for a duplicate, as an insert on a unique key does.
	byError signal = 1 << iota
	// byValue means that a count, a bool or another result differs.
	byValue
	// byRow is byValue for a helper that returns a row either way, as get-or-create does.
	// Using the row does not act on the outcome; only a test for it, or of a flag, does.
	byRow
	// byState means that the outcome is left in a variable or acted on out of sight.
	byState
	// byAbort means that a conflict fails the rest of the transaction, as in PostgreSQL.
	byAbort
	// byItself marks a guard that needs no test, such as a declared one.
	byItself
	// withFalse and withTrue qualify byValue or byRow. With withFalse a duplicate gets false or a count
	// of zero, and with withTrue it gets true. With neither, any test of the result is assumed to be correct.
	withFalse
	withTrue
	// withRow qualifies byValue for a query: a duplicate finds a row, however that is tested.
	withRow

	// byAnyResult is the signal of a call whose results are not understood.
	byAnyResult = byError | byValue
)

// A reaction is what a function does when a claim tells it of a duplicate.
type reaction uint8

const (
	proceeds reaction = iota
	mayStop
	stops
)

// A lostClaim is a call n of f whose signal tells of a duplicate.
type lostClaim struct {
	cs    *Checks
	graph *cfg.Graph
	f     *ir.Func
	n     *ir.Node
	by    signal
	// loops lists the loops whose next iteration is about another message.
	loops []int
}

// lostClaim returns the call n of f, without the signals that it discards.
func (cs *Checks) lostClaim(f *ir.Func, n *ir.Node, by signal) lostClaim {
	isHelper := n.Entry == nil // a library may put its error and its count into one result
	if n.ErrIgnored || n.Kind != ir.NodeCall || isHelper && !n.ErrResult {
		by &^= byError
	}
	hasValue := n.BoolResult || n.DataResult
	if n.ResultsIgnored || isHelper && !hasValue {
		by &^= byValue | byRow
	}
	return lostClaim{cs: cs, graph: cfg.GraphOf(f), f: f, n: n, by: by}
}

// signalOf returns how the write e of call n tells that it took no effect.
func (cs *Checks) signalOf(f *ir.Func, n *ir.Node, e *ir.Effect) signal {
	switch {
	case e.Kind == catalog.Read:
		return byValue | withRow
	case isPlainInsert(e):
		return conflictSignal(n)
	case e.Annotated && !n.BoolResult && !n.DataResult: // its error may or may not tell
		return byState
	case e.Statement != nil && !e.Statement.Returning:
		return byValue
	case e.Statement != nil && cs.TestsErrorKind(f, n): // scanning no row is an error
		return byError
	case e.Statement != nil, cs.TestsErrorKind(f, n):
		return byAnyResult
	case e.Op == catalog.Conditional:
		return conditionalSignal(n, e)
	case setsOnlyOnInsert(e): // some calls fail, and others count
		return byAnyResult
	}
	return byValue
}

// conditionalSignal is signalOf for a function that has op conditional.
func conditionalSignal(n *ir.Node, e *ir.Effect) signal {
	switch {
	case n.Entry == nil || n.Entry.Library == "": // the settings do not say
		return byAnyResult
	case n.BoolResult: // whether it was applied, as with ScanCAS
		return byValue | withFalse
	case !e.Autocommit: // an ORM's insert of a missing row, such as FirstOrCreate, succeeds either way
		return byRow
	}
	return byAnyResult
}

// signalFrom returns the signal that the call n of f gets from x, a claim in or below it, or none
// if that is not known. outer lists the functions that lead to f.
func (cs *Checks) signalFrom(f *ir.Func, n *ir.Node, x *Access, outer ...*ir.Func) signal {
	switch {
	case x.Effect == nil || slices.Contains(outer, f):
		return 0
	case n == x.Node:
		return cs.signalOf(f, n, x.Effect)
	}
	isClaim := func(y Access) bool { return y.Node == x.Node }
	for _, symbol := range cs.tracer.Callees(f, n) {
		if !cs.funcAccesses(symbol).has(isClaim) {
			continue
		}
		g := cs.prog.IR.Funcs[symbol]
		for m := range g.Calls() {
			if cs.callAccesses(g, m).has(isClaim) {
				return cs.lostClaim(g, m, cs.signalFrom(g, m, x, append(outer, f)...)).passedOn()
			}
		}
	}
	return 0
}

// skips returns whether a duplicate gets from the claim to the later call write.
func (c lostClaim) skips(write *ir.Node) reaction {
	if c.by&byItself != 0 {
		return stops
	}
	at := c.graph.BlockOf(write)
	c.loops = c.f.Blocks[at].Loops
	r := c.avoids(func(block int) bool { return block == at })
	if r == proceeds && c.by&byValue != 0 && !c.isTested() && write.UsesResultOf(c.n) { // the callee may decide
		return mayStop
	}
	return r
}

// isRequiredFor reports whether only a delivery that loses the claim gets to the call write.
func (c lostClaim) isRequiredFor(write *ir.Node) bool {
	return c.by&byError == 0 && slices.ContainsFunc(c.graph.Decisions(write), func(d cfg.Decision) bool {
		return c.tells(d.Block) && c.side(d.Block) == d.Side
	})
}

// undoes returns whether a duplicate rolls back what the transaction did before the claim.
func (c lostClaim) undoes() reaction {
	commits := func(n *ir.Node) bool {
		return n.Kind == ir.NodeCall && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit })
	}
	switch passed := c.passedOn(); {
	case c.by&byItself != 0:
		return stops
	case c.f.Any(commits):
		return c.avoids(func(block int) bool { return cfg.HasNode(c.f, block, commits) })
	case passed&byError != 0: // the caller rolls back on an error
		return stops
	case passed&^byAbort != 0, c.f.ErrResult < 0 && c.isTested():
		return mayStop
	}
	return proceeds
}

// passedOn returns the signal that the callers of the function get.
func (c lostClaim) passedOn() signal {
	out := c.by & (byItself | byAbort | byState)
	if c.by&(byAnyResult|byRow) == 0 {
		return out
	}
	fails := c.avoids(c.succeedsIn)
	switch {
	case fails == stops && c.f.ErrResult < 0: // it panics or exits
		return out | byState
	case fails == stops && (c.by&(byValue|byRow) == 0 || len(c.f.Results) == 1): // nothing else can differ
		return out | byError
	case fails != proceeds && c.f.ErrResult >= 0:
		out |= byError
	}
	losesCount := c.f.Any(func(ret *ir.Node) bool {
		test, _ := c.testAmong(ret.Answer().Calls)
		return c.ignoresCount(test) && !c.isTested()
	})
	if len(c.f.Results) > ir.Btoi(c.f.ErrResult >= 0) && !losesCount {
		out |= cmp.Or(c.by&byRow, byValue) | c.answer()
	}
	if c.setsFlag() {
		out |= byState
	}
	return out
}

// answer returns withFalse or withTrue if every successful return gives a duplicate that answer.
func (c lostClaim) answer() signal {
	var answers signal
	for _, block := range c.visited() {
		for _, id := range c.f.Blocks[block].Nodes {
			if n := c.f.Nodes[id]; n != nil && c.returnsSuccess(n) {
				answers |= c.answerAt(n)
			}
		}
	}
	if answers == withFalse|withTrue {
		return 0
	}
	return answers
}

// answerAt returns the answers that the return statement ret may give a duplicate.
func (c lostClaim) answerAt(ret *ir.Node) signal {
	side := c.sideOf(c.testAmong(ret.Answer().Calls))
	switch constant := cmp.Or(ret.Bool.Const, ret.Answer().Const); {
	case constant == ir.Yes, side == 0:
		return withTrue
	case constant == ir.No, side == 1:
		return withFalse
	}
	return withFalse | withTrue
}

// setsFlag reports whether the function can hand its callers a bool other than by a result.
func (c lostClaim) setsFlag() bool {
	inCapture := func(n *ir.Node) bool { return n.Kind == ir.NodeStore && n.Key.Kind == ir.KeyFree && n.Key.Bool }
	inField := func(a ir.Assign) bool { return !a.Initializes && a.Type == "bool" }
	return c.f.Any(inCapture) || len(c.f.FreeWrites) > 0 || slices.ContainsFunc(c.f.Assigns, inField)
}

func (c lostClaim) succeedsIn(block int) bool { return cfg.HasNode(c.f, block, c.returnsSuccess) }

// returnsSuccess reports whether n is a return statement that tells the caller of no failure.
func (c lostClaim) returnsSuccess(n *ir.Node) bool {
	if n.Kind != ir.NodeReturn {
		return false
	}
	err := cfg.ReturnedError(c.f, n)
	switch call := c.f.CallOf(err.Key); {
	case c.f.ErrResult < 0, err.Const == ir.No:
		return true
	case err.Const == ir.Yes:
		return false
	case call == nil, call == c.n, call.IsCalledOnResult(c.n.ID): // it may be the error of the claim
		return c.by&byError == 0
	default: // the outcome of further work, unless the call wraps or constructs an error
		return !c.cs.isReadOnly(c.f, call) || len(call.Effects) > 0 || c.by&byError == 0 && takesError(call)
	}
}

func takesError(n *ir.Node) bool { return slices.ContainsFunc(n.Args, isError) }

func isError(v *ir.Value) bool { return v != nil && v.Type == "error" }

// avoids returns whether a duplicate reaches none of the goal blocks after the claim.
func (c lostClaim) avoids(goal func(block int) bool) reaction {
	switch {
	case c.by&(byAnyResult|byRow) != 0 && !c.reaches(goal):
		return stops
	case c.by&byState != 0, c.decidesUnseen(goal):
		return mayStop
	}
	return c.judgedByHelper(goal)
}

// An edge is a step from one block to another. The first block is entered from -1.
type edge struct{ from, to int }

// next returns the edges that a duplicate may take after e, and the side that selects them.
func (c lostClaim) next(e edge) (edges []edge, side int) {
	succs := c.f.Blocks[e.to].Succs
	if side = c.sideAfter(e.from, e.to); side >= 0 {
		succs = succs[side : side+1]
	}
	for _, to := range succs {
		if !cfg.InLoop(c.f, e.to, to) || !slices.Contains(c.loops, to) {
			edges = append(edges, edge{e.to, to})
		}
	}
	return edges, side
}

// reaches reports whether a duplicate may run a goal block. If a test of the outcome
// does not show which side is the duplicate's, both must lead there.
func (c lostClaim) reaches(goal func(block int) bool) bool {
	known := map[edge]bool{}
	var leads func(e edge) bool
	leads = func(e edge) bool {
		if got, ok := known[e]; ok {
			return got
		}
		known[e] = false
		switch edges, side := c.next(e); {
		case goal(e.to):
			known[e] = true
		case side == oneSide:
			known[e] = len(edges) == 2 && leads(edges[0]) && leads(edges[1])
		default:
			known[e] = slices.ContainsFunc(edges, leads)
		}
		return known[e]
	}
	return leads(edge{-1, c.graph.BlockOf(c.n)})
}

// visited returns the blocks that a duplicate may run after the claim.
func (c lostClaim) visited() (blocks []int) {
	next := func(e edge) []edge {
		edges, _ := c.next(e)
		return edges
	}
	for e := range cfg.Reachable(next, edge{-1, c.graph.BlockOf(c.n)}) {
		blocks = append(blocks, e.to)
	}
	return blocks
}

// Besides 0 and 1, these are the sides that a duplicate takes at a branch.
const (
	anySide = -1 // the branch does not test the outcome
	oneSide = -2 // it does, but the meaning of the result is not known
)

// sideAfter is like side, but also knows the constants that variables get on entering the block
// from its predecessor, as by "duplicate = true" or "err = nil".
func (c lostClaim) sideAfter(pred, block int) int {
	b := &c.f.Blocks[block]
	if at := slices.Index(b.Preds, pred); at >= 0 && len(b.Succs) == 2 && b.If != nil {
		for _, phi := range b.Phis {
			if o := phi.From[at].Const; phi.Key == b.If.Key && o != ir.Unknown && b.If.SideWith(o) >= 0 {
				return b.If.SideWith(o)
			}
		}
	}
	return c.side(b)
}

// side returns the side of b that a duplicate takes.
func (c lostClaim) side(b *ir.Block) int { return c.sideOf(c.testIn(b)) }

// sideOf returns the side that a duplicate takes at a test of the claim. ok is false if there is none.
func (c lostClaim) sideOf(test ir.CallTest, ok bool) int {
	holds, fails := ir.Btoi(!test.OnTrue), ir.Btoi(test.OnTrue)
	onlyError := c.by&(byValue|byRow) == 0
	switch {
	case !ok, c.ignoresCount(test):
		return anySide
	case test.OnZero != 0 && c.countsRows():
		return ir.Btoi(test.OnZero == ir.SideFalse)
	case c.by&withRow != 0 && test.Kind == ir.TestsErrorKind: // the error for no row
		return fails
	case c.by&withRow != 0 && test.Kind != ir.TestsState:
		return holds
	case test.Kind == ir.TestsSuccess && c.by&byError == 0: // a duplicate is no error
		return holds
	case test.Kind == ir.TestsSuccess && resultSignal(c.n) == byValue && c.n.HasEffect(setsOnlyOnInsert): // nor for an upsert that counts
		return holds
	case test.Kind == ir.TestsSuccess && onlyError:
		return fails
	case onlyError && (test.Kind == ir.TestsErrorKind || c.cs.TestsErrorKind(c.f, c.n)): // the conflict is the expected error
		return holds
	case onlyError, test.Kind == ir.TestsErrorKind && c.by&byError == 0:
		return anySide
	case test.Kind == ir.TestsPresence && c.by&byError == 0 && len(c.n.Effects) > 0: // no row was affected
		return fails
	case c.by&withFalse != 0 && testsAnswer(c.n, test.Kind):
		return fails
	case c.by&withTrue != 0 && testsAnswer(c.n, test.Kind):
		return holds
	case test.Kind == ir.TestsState && c.by&byValue == 0: // the row is the same for both deliveries
		return anySide
	}
	return oneSide
}

// countsRows reports whether a number that the call returns is 0 for a duplicate.
func (c lostClaim) countsRows() bool {
	return c.by&withFalse != 0 && !c.n.BoolResult || c.n.HasEffect(func(e *ir.Effect) bool {
		returnsColumns := e.Statement != nil && e.Statement.Returning
		return !returnsColumns && (AppliesOnce(e) || IsClaimingInsert(e) || e.Op == catalog.Update && e.Statement != nil)
	})
}

// ignoresCount reports whether test has one result for no row and for one row.
func (c lostClaim) ignoresCount(test ir.CallTest) bool {
	return test.OnZero == ir.SideEither && c.countsRows()
}

// testsAnswer reports whether a test of the given kind is about the bool that n returns or, if it
// has none, about its count.
func testsAnswer(n *ir.Node, kind ir.TestKind) bool {
	if n.BoolResult {
		return kind == ir.TestsBool
	}
	return kind == ir.TestsPresence
}

// testIn returns the test that b makes of the results of the claim, if any.
func (c lostClaim) testIn(b *ir.Block) (ir.CallTest, bool) {
	if len(b.Succs) != 2 || b.If == nil {
		return ir.CallTest{}, false
	}
	isClaim := func(n *ir.Node) bool { return n == c.n || n != nil && n.IsCalledOnResult(c.n.ID) }
	if isClaim(c.f.CallOf(b.If.Key)) && b.If.TestsError() {
		if b.If.Kind == ir.TestsSuccess {
			return ir.CallTest{Kind: ir.TestsSuccess, OnTrue: b.If.OnTrue}, true
		}
		return ir.CallTest{Kind: ir.TestsErrorKind, OnTrue: b.If.OnTrue}, true // also its code or text
	}
	return c.testAmong(b.CallTests())
}

// testAmong returns the first of the tests that is about the claim, if any.
func (c lostClaim) testAmong(tests []ir.CallTest) (ir.CallTest, bool) {
	for _, t := range tests {
		if t.Node == c.n.ID {
			return t, true
		}
	}
	return ir.CallTest{}, false
}

// isTested reports whether a branch depends on the outcome.
func (c lostClaim) isTested() bool {
	return slices.ContainsFunc(c.f.Blocks, func(b ir.Block) bool { return c.tells(&b) })
}

// tells reports whether b may take another side for a duplicate than for the first delivery.
func (c lostClaim) tells(b *ir.Block) bool {
	test, _ := c.testIn(b)
	return c.side(b) != anySide && (test.Kind != ir.TestsSuccess || c.by&byError != 0)
}

// handlesFailedWork reports whether a block runs only if another write has failed, which says
// nothing about a duplicate.
func (c lostClaim) handlesFailedWork(block int) bool {
	preds := c.f.Blocks[block].Preds
	if len(preds) != 1 {
		return false
	}
	test := &c.f.Blocks[preds[0]]
	side := test.If.SideWith(ir.Yes)
	return side >= 0 && test.Succs[side] == block && c.f.Any(func(n *ir.Node) bool {
		return n != c.n && test.If.TestsErrorOf(n) && summary.CallReaches(c.cs.prog.Summary, n, ir.Writes)
	})
}

// decidesUnseen reports whether a test of the outcome does something that may stop a duplicate
// although reaches cannot follow it: it sets a variable, rolls back, or returns on a further condition.
func (c lostClaim) decidesUnseen(goal func(block int) bool) bool {
	visited := c.visited()
	leaves := func(n *ir.Node) bool {
		return n.Kind == ir.NodeReturn || n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Rollback })
	}
	for _, i := range visited {
		if !c.tells(&c.f.Blocks[i]) {
			continue
		}
		for _, first := range c.f.Blocks[i].Succs {
			if len(c.f.Blocks[first].Preds) > 1 {
				continue
			}
			own := slices.DeleteFunc(slices.Clone(visited), func(at int) bool { return !c.graph.Dominates(first, at) })
			mayLeave := slices.ContainsFunc(own, func(at int) bool {
				return cfg.HasNode(c.f, at, leaves) && !c.handlesFailedWork(at) && !c.isForSomeMessages(at, goal)
			})
			if mayLeave && !slices.ContainsFunc(own, goal) || c.setsVariable(first) {
				return true
			}
		}
	}
	return false
}

// isForSomeMessages reports whether the contents of a duplicate can lead it past block to a goal:
//
//	if n == 0 && e.Amount > 100 { return nil }
func (c lostClaim) isForSomeMessages(block int, goal func(block int) bool) bool {
	return slices.ContainsFunc(c.graph.DecisionsAt(block), func(d cfg.Decision) bool {
		test := d.DataTest()
		if test == nil || !c.graph.Dominates(c.graph.BlockOf(c.n), d.Index) || test.Op == "" && !selectsKind(test) {
			return false
		}
		leadsOn := func(to int) bool { return goal(to) && c.graph.LeadsTo(d.Index, 1-d.Side, to) }
		return c.cs.tracer.Of(c.f, test.From).IsOnlyMessage() && slices.ContainsFunc(c.visited(), leadsOn)
	})
}

// setsVariable reports whether the code that only block first leads to assigns a bool.
func (c lostClaim) setsVariable(first int) bool {
	within := func(block int) bool { return c.graph.Dominates(first, block) }
	for at, b := range c.f.Blocks {
		stores := cfg.HasNode(c.f, at, func(n *ir.Node) bool { return n.Kind == ir.NodeStore && n.Key.Bool && n.Key.Kind == ir.KeyFree })
		merges := slices.ContainsFunc(b.Phis, func(phi ir.Phi) bool { return phi.Key.Bool })
		if stores && within(at) || merges && !within(at) && slices.ContainsFunc(b.Preds, within) {
			return true
		}
	}
	return false
}

// judgedByHelper continues with a call that is given the outcome, as in requireRow(res) or
// translate(err), if no branch tests the outcome itself.
func (c lostClaim) judgedByHelper(goal func(block int) bool) reaction {
	if c.by&byAnyResult == 0 || c.isTested() {
		return proceeds
	}
	best := proceeds
	if c.by&byError != 0 && c.n.ErrEscapes { // it may be collected and tested later
		best = mayStop
	}
	isData := func(v *ir.Value) bool { return v != nil && v.Kind != ir.ValueConst && !isError(v) }
	for m := range c.f.Calls() {
		judges := m.ID > c.n.ID && m.Entry == nil && len(c.cs.tracer.Callees(c.f, m)) > 0
		getsOutcome := c.by&byError != 0 && takesError(m) || c.by&byValue != 0 && m.UsesResultOf(c.n) && slices.ContainsFunc(m.Args, isData)
		if judges && getsOutcome && len(c.cs.callAccesses(c.f, m)) == 0 && c.cs.isReadOnly(c.f, m) {
			helper := c.cs.lostClaim(c.f, m, byAnyResult)
			if helper.loops = c.loops; helper.by != 0 && !helper.reaches(goal) {
				return stops
			}
			if g := c.cs.prog.IR.Funcs[m.Static]; g != nil && cfg.MayPanic(g) { // as in must(err)
				best = mayStop
			}
		}
	}
	return best
}
