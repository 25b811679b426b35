package guard

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/memo"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Checks finds duplicate checks by their behavior: a function queries a store and,
// on one outcome, returns without an effect.
type Checks struct {
	prog       *model.Program
	tracer     *valueflow.Tracer
	accessMemo map[string][]Access
	inProgress map[string]bool
	effectful  memo.Search[*ir.Func, bool]
	checkMemo  map[string][]Check
}

// NewChecks returns a duplicate check finder for p.
func NewChecks(p *model.Program) *Checks {
	return &Checks{prog: p, tracer: valueflow.NewTracer(p.Values), accessMemo: map[string][]Access{}, inProgress: map[string]bool{}, checkMemo: map[string][]Check{}}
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
	// Rejects reports whether the skipping branch returns an error instead.
	Rejects bool
}

// Uses reports whether a accesses the store of the check.
func (g *Check) Uses(a *Access) bool {
	same := func(own Access) bool { return own.SameStore(a) }
	return slices.ContainsFunc(g.Lookups, same) || slices.ContainsFunc(g.Claims, same)
}

// In returns the duplicate checks in f, in block order.
func (cs *Checks) In(f *ir.Func) []Check {
	return slices.DeleteFunc(slices.Clone(cs.WithRejections(f)), func(g Check) bool { return g.Rejects })
}

// WithRejections is like In but includes the checks that return an error for a
// duplicate. Many of those only validate a request.
func (cs *Checks) WithRejections(f *ir.Func) []Check {
	if got, ok := cs.checkMemo[f.Symbol]; ok {
		return got
	}
	var out []Check
	for i := range f.Blocks {
		b := &f.Blocks[i]
		if len(b.Succs) != 2 || len(b.CallTests) == 0 || slices.Contains(b.Loops, i) {
			continue // a loop condition is not a check
		}
		only := [2]branchOutcome{cs.outcomeOf(f, i, 0), cs.outcomeOf(f, i, 1)}
		for _, a := range b.CallTests {
			if f.Nodes[a.Node] == nil { // package facts omit calls without effects
				continue
			}
			onTrue, ok := cs.skippingSide(f, a, only)
			rejects := !ok
			if rejects {
				side := slices.Index(only[:], branchOutcome{rejects: true})
				if side < 0 || !only[1-side].hasEffect {
					continue
				}
				onTrue = side == 0
			}
			if g, ok := cs.checkAt(f, i, a, onTrue); ok {
				g.Rejects = rejects
				out = append(out, g)
			}
		}
	}
	cs.checkMemo[f.Symbol] = out
	return out
}

// checkAt returns the duplicate check formed by predicate a of block, whose onTrue
// branch skips the work.
func (cs *Checks) checkAt(f *ir.Func, block int, a ir.CallTest, onTrue bool) (Check, bool) {
	g := Check{Func: f, Node: f.Nodes[a.Node], Form: a.Kind, Block: block, Skip: 1}
	if onTrue {
		g.Skip = 0
	}
	writes := false
	accesses := preferDurable(g.Node, cs.Accesses(f, g.Node))
	// A predicate that looks a key up and then sets it acts as a claim.
	testsAndSets := a.Kind == ir.TestsBool && !g.Node.DataResult && len(accesses) > 1 && accesses[0].External && accesses[0].Op == ir.KeyGet &&
		!slices.ContainsFunc(accesses, func(t Access) bool { return !t.SameStore(&accesses[0]) }) && !cs.HasEffectfulCallee(f, g.Node)
	for _, t := range accesses {
		switch t.Op {
		case ir.KeyGet:
			g.Lookups = append(g.Lookups, t)
		case ir.KeySetIfAbsent, ir.KeyScript:
			g.Claims = append(g.Claims, t)
		case ir.KeyDelete:
			writes = writes || !t.External // a cache lookup may evict expired entries
		default:
			if writes = true; testsAndSets {
				g.Claims = append(g.Claims, t)
			}
		}
	}
	skipsOnYes := a.OnTrue == onTrue
	switch {
	case len(g.Claims) > 0 && skipsWhenClaimed(&g, skipsOnYes):
	case len(g.Claims) == 0 && !writes && len(g.Lookups) > 0 && skipsWhenFound(&g, skipsOnYes):
	default:
		return g, false
	}
	g.Keyed = cs.CallUsesMessage(f, g.Node)
	return g, true
}

// preferDurable drops in-memory accesses if the interface call n also has a durable
// implementation, which is assumed to be the one used in production.
func preferDurable(n *ir.Node, ts []Access) []Access {
	if n.Iface == "" || !slices.ContainsFunc(ts, func(t Access) bool { return !t.Memory }) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), func(t Access) bool { return t.Memory })
}

// skipsWhenFound reports whether g skips the work when its lookup finds a record.
func skipsWhenFound(g *Check, onYes bool) bool {
	switch g.Form {
	case ir.TestsSuccess, ir.TestsPresence, ir.TestsBool:
		return onYes
	case ir.TestsState:
		return true
	}
	return false
}

// skipsWhenClaimed reports whether g skips the work when another delivery holds the
// claim. The meaning of a helper's boolean result is unknown, so either branch
// qualifies.
func skipsWhenClaimed(g *Check, onYes bool) bool {
	switch g.Form {
	case ir.TestsErrorKind:
		return onYes || g.Claims[0].Op == ir.KeyScript
	case ir.TestsPresence: // a helper may return the first delivery's result
		return !onYes || g.Node.Entry == nil && heuristic.DedupeName.Matches(g.Node.Text)
	case ir.TestsBool:
		return !onYes || g.Node.KeyAccess == nil || g.Node.KeyAccess.Memory
	}
	return false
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
	// rejects reports whether some path returns a new error with no effect.
	rejects bool
}

// skippingSide returns the side of a branch that skips the work: it has no effect
// on any path, while the other side has one. After a claim, one effect-free path
// suffices if the other side has none.
func (cs *Checks) skippingSide(f *ir.Func, a ir.CallTest, on [2]branchOutcome) (onTrue, ok bool) {
	leaves := [2]bool{on[0].skips && !on[0].hasEffect, on[1].skips && !on[1].hasEffect}
	if leaves[0] != leaves[1] {
		other := on[1]
		if leaves[1] {
			other = on[0]
		}
		return leaves[0], other.hasEffect || a.Kind == ir.TestsErrorKind && cs.effectFollows(f, a.Node)
	}
	if on[0].skips != on[1].skips && on[0].hasEffect && on[1].hasEffect {
		return on[0].skips, slices.ContainsFunc(cs.Accesses(f, f.Nodes[a.Node]), func(t Access) bool { return t.Op == ir.KeySetIfAbsent || t.Op == ir.KeyScript })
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
		case cfg.ReturnsNewError(f, b):
			out.rejects = true
		}
	}
	return out
}

// returnsError reports whether ret certainly returns an error, either one in known
// or the result of a function that always fails.
func (cs *Checks) returnsError(f *ir.Func, ret *ir.Node, known map[ir.Key]ir.Outcome) bool {
	k := ret.Err.Key
	if ret.Err.Const == ir.Yes || k.Kind != 0 && known[k] == ir.Yes {
		return true
	}
	if k.Kind != 'c' || k.Bool || f.Nodes[k.Index] == nil {
		return false
	}
	g := cs.prog.IR.Funcs[f.Nodes[k.Index].Static]
	if g == nil || g.ErrResult < 0 {
		return false
	}
	for _, n := range g.Nodes {
		if n != nil && n.Kind == ir.NodeReturn && n.Err.Const != ir.Yes {
			return false
		}
	}
	return true
}

// effectFollows reports whether an effect is reachable from a success branch of the
// given call.
func (cs *Checks) effectFollows(f *ir.Func, node int) bool {
	for i := range f.Blocks {
		c := f.Blocks[i].Cond
		if c == nil || c.Key.Kind != 'c' || c.Key.Index != node || len(f.Blocks[i].Succs) != 2 {
			continue
		}
		if c.OnTrue == ir.No && cs.outcomeOf(f, i, 0).hasEffect || c.OnFalse == ir.No && cs.outcomeOf(f, i, 1).hasEffect {
			return true
		}
	}
	return false
}

// HandlesTerminalError reports whether n lies on the branch for a specific error of
// a call whose success leads to further effects. Such an error, like a duplicate
// key, ends the work deliberately.
func (cs *Checks) HandlesTerminalError(f *ir.Func, n *ir.Node) bool {
	for at := f.BlockOf(n); at >= 0 && len(f.Blocks[at].Preds) == 1; {
		from := f.Blocks[at].Preds[0]
		for _, a := range f.Blocks[from].CallTests {
			if a.Kind == ir.TestsErrorKind && len(f.Blocks[from].Succs) == 2 && f.Blocks[from].Succs[ir.Btoi(!a.OnTrue)] == at && cs.HasEffectAfter(f, f.Nodes[a.Node]) {
				return true
			}
		}
		if at = from; at == 0 {
			break
		}
	}
	return false
}

// HasEffectAfter reports whether an effect follows when n, or a method called on
// its result, returns no error.
func (cs *Checks) HasEffectAfter(f *ir.Func, n *ir.Node) bool {
	for i := range f.Blocks {
		for _, a := range f.Blocks[i].CallTests {
			if (a.Node == n.ID || f.Nodes[a.Node].IsCalledOnResult(n.ID)) && a.Kind == ir.TestsSuccess && len(f.Blocks[i].Succs) == 2 && cs.outcomeOf(f, i, ir.Btoi(!a.OnTrue)).hasEffect {
				return true
			}
		}
	}
	return false
}

// TestsErrorKind reports whether f tests the error of n for a specific kind.
func (cs *Checks) TestsErrorKind(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return slices.ContainsFunc(b.CallTests, func(a ir.CallTest) bool { return a.Node == n.ID && a.Kind == ir.TestsErrorKind })
	})
}
