package guard

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// Checks finds duplicate checks by their behavior: a function queries a store and,
// on one outcome, returns without an effect.
//
//	if seen, _ := inbox.Has(msg.ID); seen {
//		return nil
//	}
//
// For each branch of a function, other than a loop condition, it takes these steps:
//
//  1. Summarize each call that the branch tests as a list of store accesses (storeTests).
//  2. Find the side that skips the work (findSkip). If that side fails or has effects of its
//     own, the check is only tentative.
//  3. Tell from the accesses whether the call is a lookup or a claim, and so whether a
//     duplicate takes that side (classify).
//
// A check does not prove that a write is protected. [Finder] decides whether it lies on the
// path to the write, and whether it is atomic with it.
type Checks struct {
	prog       *model.Program
	tracer     *valueflow.Tracer
	accessMemo map[string]accessList
	shared     map[accessKey]accessList
	merges     int // counts the calls of mergeAccesses
	callMemo   nodeMemo[accessList]
	inboxMemo  memo.Map[*ir.Node, accessList] // see inboxLookups
	bypasses   memo.Map[ir.Call, [][]ir.Call] // see bypassingLookups
	effectful  memo.Search[*ir.Func, bool]
	checkMemo  memo.Map[*ir.Func, []Check]
}

// NewChecks returns a duplicate check finder for p.
func NewChecks(p *model.Program) *Checks {
	return &Checks{prog: p, tracer: valueflow.NewTracer(p.Values), accessMemo: map[string]accessList{}, shared: map[accessKey]accessList{}}
}

// Check is a duplicate check: a call whose result selects a branch that returns
// successfully without any effect.
type Check struct {
	Func *ir.Func
	Node *ir.Node
	Form ir.TestKind
	// Block is the branching block, and Skip the index of the successor that skips the
	// work.
	Block, Skip int
	// Lookups and Claims are the reads and the atomic claims that the call performs.
	Lookups, Claims []Access
	// Keyed reports whether an argument of the call depends on the message.
	Keyed bool
	// Tentative reports whether the skipping branch returns an error or has effects of
	// its own. Most such branches are ordinary logic, so they matter only if they are the
	// sole protection of a write.
	Tentative bool
	// Continues reports whether the skipping branch has effects.
	Continues bool
}

// Uses reports whether a accesses the store of the check.
func (g *Check) Uses(a *Access) bool {
	same := func(own Access) bool { return own.SeemsToShareStore(a) }
	return slices.ContainsFunc(g.Lookups, same) || slices.ContainsFunc(g.Claims, same)
}

// reads returns the rows that the lookups of g read from tables.
func (g *Check) reads() (rows []valueflow.Read) {
	for _, x := range g.Lookups {
		if x.Effect != nil {
			rows = append(rows, valueflow.Read{Table: tableOf(x.Effect), Named: x.Effect.TableName(), Statement: x.Effect.Statement})
		}
	}
	return rows
}

// ClaimsByMiss reports whether the call of g inserts a missing document and returns the one that
// was there before, as MongoDB's FindOneAndUpdate with $setOnInsert does. The delivery that
// wins such a claim gets a not-found error.
func (g *Check) ClaimsByMiss() bool {
	return g.Form == ir.TestsSuccess && len(g.Claims) == 1 && g.Claims[0].Node == g.Node && g.Node.HasEffect(setsOnlyOnInsert)
}

// ClaimsByDelete reports whether the call of g deletes a row and tests whether there was one.
// Only the first delivery finds it.
func (g *Check) ClaimsByDelete() bool { return len(g.Claims) == 1 && g.Claims[0].Op == ir.KeyDelete }

// FailsOnConflict reports whether the call of g is a plain insert whose error, whatever it is,
// ends the delivery.
func (g *Check) FailsOnConflict() bool {
	return g.Form == ir.TestsSuccess && len(g.Claims) == 1 && g.Claims[0].Inserts() && !IsClaimingInsert(g.Claims[0].Effect)
}

// In returns the duplicate checks in f, in block order.
func (cs *Checks) In(f *ir.Func) []Check {
	return slices.DeleteFunc(slices.Clone(cs.WithTentative(f)), func(g Check) bool { return g.Tentative })
}

// WithTentative is like In but includes the tentative checks.
func (cs *Checks) WithTentative(f *ir.Func) []Check { return memo.Get(&cs.checkMemo, f, cs.findChecks) }

func (cs *Checks) findChecks(f *ir.Func) []Check {
	var out []Check
	for i := range f.Blocks {
		b := &f.Blocks[i]
		if len(b.Succs) != 2 || len(b.CallTests()) == 0 || slices.Contains(b.Loops, i) {
			continue // a loop condition is not a check
		}
		tests := cs.storeTests(f, b)
		if len(tests) == 0 {
			continue
		}
		on := [2]branchOutcome{cs.outcomeOf(f, i, 0), cs.outcomeOf(f, i, 1)}
		for _, test := range tests {
			if !cfg.GraphOf(f).Follows(f.BlockOf(f.Nodes[test.Node]), i) {
				continue // the call only changes the tested variable afterwards
			}
			g := Check{Func: f, Node: f.Nodes[test.Node], Form: test.Kind, Block: i}
			if !cs.findSkip(&g, test, on) {
				continue
			}
			g, ok := cs.classify(g, test.OnTrue == (g.Skip == 0))
			if !ok || cs.prog.Handlers.Reaches(f.Symbol) && cs.isCap(f, b.If) { // the costly test comes last
				continue
			}
			g.Keyed = cs.CallUsesMessage(f, g.Node) || cs.claimsLoadedRow(&g)
			out = append(out, g)
		}
	}
	return out
}

// claimsLoadedRow reports whether g inserts a record for a row that a handler has loaded, such as
// the payment that the message names.
func (cs *Checks) claimsLoadedRow(g *Check) bool {
	isRecord := len(g.Claims) == 1 && len(g.Lookups) == 0 && g.Claims[0].Inserts() && InsertsOnlyKeys(g.Claims[0].Effect)
	if !isRecord || g.Tentative || !cs.prog.Handlers.Reaches(g.Func.Symbol) {
		return false
	}
	return cs.UsesLoadedData(g)
}

// UsesLoadedData reports whether an argument of the call of g was read from a store.
func (cs *Checks) UsesLoadedData(g *Check) bool {
	return cs.tracer.OfArgs(g.Func, g.Node).Has(ir.FromStored)
}

// storeTests returns the tests in b of calls that access a store. A predicate or
// validator, as in order.Pay() != nil, tests the state of the rows that it is given.
func (cs *Checks) storeTests(f *ir.Func, b *ir.Block) []ir.CallTest {
	var out []ir.CallTest
	for _, test := range b.CallTests() {
		n := f.Nodes[test.Node]
		if len(cs.callAccesses(f, n)) > 0 {
			out = append(out, test)
		} else if len(b.CallTests()) == 1 && cs.judgesArguments(f, n, test.Kind) {
			for _, o := range n.DirectOrigins {
				if o.Kind == ir.OriginCall && o.Index >= 0 && len(cs.callAccesses(f, f.Nodes[o.Index])) > 0 {
					out = append(out, ir.CallTest{Node: o.Index, Kind: ir.TestsState})
				}
			}
		}
	}
	return out
}

// judgesArguments reports whether n, a call in a handler that is tested for the given property,
// is a predicate or a validator of stored state.
func (cs *Checks) judgesArguments(f *ir.Func, n *ir.Node, kind ir.TestKind) bool {
	if n == nil || !cs.prog.Handlers.Reaches(f.Symbol) {
		return false
	}
	return kind == ir.TestsBool || kind == ir.TestsSuccess && cs.rejectsState(f, n)
}

// rejectsState reports whether the static callee of n fails if a stored value does or
// does not equal a constant.
func (cs *Checks) rejectsState(f *ir.Func, n *ir.Node) bool {
	g := cs.prog.IR.Funcs[n.Static]
	return g != nil && failsOnBranch(cs.prog, g, func(b *ir.Predicate) bool {
		return len(b.Consts) > 0 && !isBound(b) && cs.tracer.At([]ir.Call{{Func: f, Node: n}, {Func: g}}, b.From).Has(ir.FromStored)
	})
}

// findSkip determines which side of the branch of g skips the work, and reports
// whether one does.
func (cs *Checks) findSkip(g *Check, test ir.CallTest, on [2]branchOutcome) bool {
	if onTrue, ok := cs.skippingSide(g.Func, test, on); ok {
		g.Skip = ir.Btoi(!onTrue)
		return true
	}
	g.Tentative, g.Continues = true, on[0].hasEffect && on[1].hasEffect
	works := [2]bool{on[0].hasEffect, on[1].hasEffect}
	if g.Continues && cs.prog.Handlers.Reaches(g.Func.Symbol) {
		works = [2]bool{}
		graph := cfg.GraphOf(g.Func)
		for n := range g.Func.All() {
			if n.Kind == ir.NodeCall && (summary.CallReaches(cs.prog.Summary, n, ir.Writes) || slices.ContainsFunc(n.Args, cs.isEffectfulClosure)) {
				if side := graph.RequiredSide(g.Block, graph.BlockOf(n)); side >= 0 {
					works[side] = true
				}
			}
		}
	}
	g.Skip = ir.Btoi(works[0])
	return works[0] != works[1]
}

// CallUsesMessage reports whether a key or argument of n satisfies
// DependsOnMessage.
func (cs *Checks) CallUsesMessage(f *ir.Func, n *ir.Node) bool {
	if k := n.KeyAccess; k != nil && k.Key != nil {
		// The other arguments of a lookup select a member of the set or hash under the key.
		if keyed := cs.DependsOnMessage(f, k.Key); keyed || k.Op != ir.KeyGet {
			return keyed
		}
	}
	for i, o := range n.ArgLineage {
		if !(n.Recv && i == 0) && o != nil && cs.DependsOnMessage(f, o) {
			return true
		}
	}
	return len(n.Effects) > 0 && slices.ContainsFunc(n.Effects[0].Data.Clauses, func(c ir.Clause) bool {
		return slices.ContainsFunc(c.Params, func(o *ir.Lineage) bool { return cs.DependsOnMessage(f, o) })
	})
}

// DependsOnMessage reports whether o depends on the message or, if no handler
// reaches f, on the parameters of f.
func (cs *Checks) DependsOnMessage(f *ir.Func, o *ir.Lineage) bool {
	if o == nil {
		return false
	}
	if cs.prog.Handlers.Reaches(f.Symbol) {
		return cs.tracer.Of(f, o).Has(ir.FromMessage)
	}
	return dependsOnParams(f, o)
}

// dependsOnParams reports whether o depends on a parameter or captured variable of
// f.
func dependsOnParams(f *ir.Func, o *ir.Lineage) bool {
	isParam := func(r ir.LineageRef) bool { return r.Kind == ir.RefParam || r.Kind == ir.RefFree }
	return cfg.Reaches(isParam, func(r ir.LineageRef) (args []ir.LineageRef) {
		if r.Kind == ir.RefCall && f.Nodes[r.Index] != nil {
			for _, arg := range f.Nodes[r.Index].ArgLineage {
				args = append(args, cmp.Or(arg, &ir.Lineage{}).Refs...)
			}
		}
		return args
	}, o.Refs...)
}

// branchOutcome summarizes the paths that start at one side of a branch.
type branchOutcome struct {
	// skips reports whether some path reaches a return or the next iteration with no
	// effect and no error.
	skips bool
	// hasEffect reports whether some path reaches an effect.
	hasEffect bool
}

// skippingSide returns the side of a branch that skips the work: it has no effect
// on any path, while the other side has one. After a claim, one effect-free path
// suffices if the other side has none.
func (cs *Checks) skippingSide(f *ir.Func, a ir.CallTest, on [2]branchOutcome) (onTrue, ok bool) {
	leaves := [2]bool{on[0].skips && !on[0].hasEffect, on[1].skips && !on[1].hasEffect}
	if leaves[0] != leaves[1] {
		other := on[ir.Btoi(leaves[0])]
		return leaves[0], other.hasEffect || a.Kind == ir.TestsErrorKind && cs.effectFollows(f, a.Node)
	}
	if on[0].skips != on[1].skips && on[0].hasEffect && on[1].hasEffect {
		return on[0].skips, cs.callAccesses(f, f.Nodes[a.Node]).has(isAtomicClaim)
	}
	return false, false
}

// outcomeOf summarizes the paths from successor succ of block from.
func (cs *Checks) outcomeOf(f *ir.Func, from, succ int) branchOutcome {
	known := cfg.OutcomesOnEdge(f, from, succ)
	succeeds := func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && !cs.returnsError(f, n, known) }
	hasEffect := func(b int) bool { return cfg.HasNode(f, b, func(n *ir.Node) bool { return !cs.isReadOnly(f, n) }) }
	next := func(b int) []int {
		if cfg.InLoop(f, from, b) || hasEffect(b) {
			return nil
		}
		return f.Blocks[b].Succs
	}
	var out branchOutcome
	for b := range cfg.Reachable(next, f.Blocks[from].Succs[succ]) {
		switch {
		case cfg.InLoop(f, from, b): // the next iteration
			out.skips = true
		case hasEffect(b):
			out.hasEffect = true
		case cfg.HasNode(f, b, succeeds):
			out.skips = true

		}
	}
	return out
}

// returnsError reports whether ret certainly returns an error, either one in known
// or the result of a function that always fails.
func (cs *Checks) returnsError(f *ir.Func, ret *ir.Node, known map[ir.Key]ir.Outcome) bool {
	k := ret.Err.Key
	if ret.Err.Const == ir.Yes || k.IsTracked() && known[k] == ir.Yes {
		return true
	}
	call := f.CallOf(k)
	if call == nil || k.Bool {
		return false
	}
	g := cs.prog.IR.Funcs[call.Static]
	maySucceed := func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && n.Err.Const != ir.Yes }
	return g != nil && g.ErrResult >= 0 && !g.Any(maySucceed)
}

// effectFollows reports whether an effect is reachable from a success branch of the
// given call.
func (cs *Checks) effectFollows(f *ir.Func, node int) bool {
	for i := range f.Blocks {
		c := f.Blocks[i].If
		if side := c.SideWith(ir.No); side >= 0 && c.Key.Kind == ir.KeyCall && c.Key.Index == node && cs.outcomeOf(f, i, side).hasEffect {
			return true
		}
	}
	return false
}

// HasEffectAfter reports whether an effect follows when n, or a method called on
// its result, returns no error.
func (cs *Checks) HasEffectAfter(f *ir.Func, n *ir.Node) bool {
	for i := range f.Blocks {
		for _, a := range f.Blocks[i].CallTests() {
			concernsCall := a.Node == n.ID || f.Nodes[a.Node].IsCalledOnResult(n.ID)
			branchesOnError := a.Kind == ir.TestsSuccess && len(f.Blocks[i].Succs) == 2
			if concernsCall && branchesOnError && cs.outcomeOf(f, i, ir.Btoi(!a.OnTrue)).hasEffect {
				return true
			}
		}
	}
	return false
}

// TestsErrorKind reports whether f tests the error of n for a specific kind.
func (cs *Checks) TestsErrorKind(f *ir.Func, n *ir.Node) bool {
	return isTested(f, n, ir.TestsErrorKind)
}
