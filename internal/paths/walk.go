package paths

import (
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/model"
)

// A Walker runs one rule over the paths of a program. It is not safe for
// concurrent use.
type Walker struct {
	Prog *model.Program
	// Limits records where the walk stopped at a limit. It may be nil.
	Limits *limit.Log

	rule Rule
	opts Options

	summaries summaryTable
	cache     codeCache
	spent     int // blocks visited from the current root

	candidates candidateSet
	roots      map[string][]exit // exits of each function walked as a root
	observed   observationSet
	trace      *Trace // nil unless recording

}

// NewWalker returns a walker that runs r over p.
func NewWalker(p *model.Program, r Rule) *Walker {
	opts := r.Options()
	return &Walker{
		Prog:       p,
		rule:       r,
		opts:       opts,
		summaries:  newSummaryTable(),
		cache:      newCodeCache(),
		candidates: candidateSet{rank: opts.Rank, index: map[candidateKey]int{}},
		roots:      map[string][]exit{},
		observed:   observationSet{callers: map[*ir.Func]map[*ir.Func]bool{}},
	}
}

// WalkAll walks every function that may have an effect and returns the candidates
// in source order.
func (w *Walker) WalkAll() []Candidate {
	for _, closures := range []bool{false, true} {
		for _, s := range w.Prog.IR.Order {
			f := w.Prog.IR.Funcs[s]
			if !w.Prog.Summary.IsRelevant(s) || f.Test || (f.Parent != "") != closures || w.summaries.visited[s] && closures {
				continue
			}
			w.walkRoot(f, nil)
		}
	}
	return w.candidates.sorted()
}

// WalkFunc walks one function as a root and returns the candidates found so far.
// Captured variables are inferred from their types.
func (w *Walker) WalkFunc(symbol string) []Candidate {
	f := w.Prog.IR.Funcs[symbol]
	if f == nil {
		return nil
	}
	free := make([]value, len(f.Free))
	for i := range f.Free {
		if f.Free[i].Class == catalog.Pool {
			free[i] = value{kind: pool}
		}
	}
	w.walkRoot(f, free)
	return w.candidates.sorted()
}

// walkRoot walks f without a caller. Its handles are inferred from their types.
func (w *Walker) walkRoot(f *ir.Func, free []value) {
	w.spent = 0
	s := &State{}
	entry := &ir.Node{Pos: f.Pos, Text: f.Name}
	if f.ORMHook && w.opts.HookTx != 0 {
		s.set(s.open(true), w.opts.HookTx, Witness{Path: []Frame{{f, entry}}}, w.opts.LatestWitness)
	}
	if w.opts.Control {
		w.emit(&activation{f: f, root: true}, s, entry, Event{Kind: Entered})
	}
	params := make([]value, len(f.Params))
	outer := -1
	for i, p := range f.Params {
		switch p.Class {
		case catalog.Pool:
			params[i] = value{kind: pool}
		case catalog.Either:
			params[i] = value{kind: param}
			if f.Method && i == 0 {
				params[i] = value{}
			}
		case catalog.Tx:
			if outer < 0 {
				outer = s.Txs[s.open(true)].id
			}
			params[i] = value{kind: txHandle, tx: outer}
		}
	}
	r := w.walk(f, s, params, free, 0, true, false, internalTree(f.Package))
	w.roots[f.Symbol] = r.exits
	w.observed.addRoot(f, r)
}

// walk runs a function for one entry state; bits in the state are inherited.
func (w *Walker) walk(f *ir.Func, s *State, params, free []value, depth int, root, async bool, tree string) *funcSummary {
	w.summaries.visited[f.Symbol] = true
	key := entryKey(f, s, params, free, async, tree)
	if r, ok := w.summaries.memo[key]; ok {
		return r
	}
	if w.Limits.Exceeds(limit.Recursion, w.summaries.active[f.Symbol]+1, f.Symbol) {
		return &funcSummary{} // only the base case continues
	}
	specialized := f.Symbol + specialization(params, free)
	if w.Limits.Exceeds(limit.CallDepth, depth, f.Symbol) ||
		w.Limits.Exceeds(limit.FunctionContexts, w.summaries.entries[specialized], f.Symbol) ||
		w.Limits.Exceeds(limit.FunctionBlocks, len(f.Blocks), f.Symbol) {
		return &funcSummary{exits: []exit{{state: s}}}
	}
	w.summaries.active[f.Symbol]++
	w.summaries.entries[specialized]++
	act := &activation{f: f, params: params, free: free, root: root, depth: depth, async: async, entryTxs: len(s.Txs), tree: tree}
	r := w.blocks(act, s)
	resolveHandleGetter(f, r)
	r.pendings, r.observations = act.unresolved(), act.observations.forCallers
	w.trace.leave(act, r)
	w.summaries.active[f.Symbol]--
	w.summaries.memo[key] = r
	return r
}

type workItem struct {
	block int
	state *State
}

// blocks propagates s through the function's blocks until no new state appears.
func (w *Walker) blocks(act *activation, s *State) *funcSummary {
	r := &funcSummary{}
	if len(act.f.Blocks) == 0 {
		r.exits = []exit{{state: s}}
		return r
	}
	live := w.cache.liveness(act.f)
	seen := make([]map[string]bool, len(act.f.Blocks))
	exits := map[string]int{}
	work := []workItem{{0, s.clone()}}
	steps := 0
	for len(work) > 0 {
		it := work[len(work)-1]
		work = work[:len(work)-1]
		it.state.dropDead(live[it.block])
		key := it.state.key()
		if seen[it.block] == nil {
			seen[it.block] = map[string]bool{}
		}
		if seen[it.block][key] || w.Limits.Exceeds(limit.PathStates, len(seen[it.block])+1, act.f.Symbol) {
			continue
		}
		seen[it.block][key] = true
		if steps++; w.Limits.Exceeds(limit.FunctionSteps, steps, act.f.Symbol) {
			break
		}
		if w.spent++; w.Limits.Exceeds(limit.RootSteps, w.spent, act.f.Symbol) {
			break
		}
		act.live = live[it.block]
		work = append(work, w.block(act, it, r, exits)...)
	}
	return r
}

// block runs one state through one block.
func (w *Walker) block(act *activation, it workItem, r *funcSummary, exits map[string]int) []workItem {
	b := &act.f.Blocks[it.block]
	it.state.appends = w.opts.AllWitnesses != 0 && (it.state.appends || b.Appends)
	states := []*State{it.state}
	for _, id := range b.Nodes {
		n := act.f.Nodes[id]
		if n.Kind == ir.NodeReturn {
			for _, s := range states {
				w.exit(act, s, n, r, exits)
			}
			return nil
		}
		var next []*State
		for _, s := range states {
			next = append(next, w.node(act, s, n)...)
		}
		for _, s := range next {
			s.dropDead(act.live)
			if len(s.witness) >= limit.Witnesses.Max() { // full, so merges drop witnesses
				w.Limits.Record(limit.Witnesses, act.f.Symbol)
			}
		}
		states = w.mergeStates(next)
		if w.Limits.Exceeds(limit.PathStates, len(states), act.f.Symbol) {
			states = states[:limit.PathStates.Max()]
		}
	}
	var out []workItem
	for i := len(b.Succs) - 1; i >= 0; i-- {
		for j := len(states) - 1; j >= 0; j-- {
			if s := w.edge(act, states[j], it.block, i); s != nil {
				out = append(out, workItem{b.Succs[i], s})
			}
		}
	}
	return out
}

// mergeStates merges equal states and combines their witnesses as the rule
// requests.
func (w *Walker) mergeStates(states []*State) []*State {
	if len(states) < 2 {
		return states
	}
	seen := map[string]*State{}
	out := states[:0]
	for _, s := range states {
		k := s.key()
		if first := seen[k]; first != nil {
			first.witness.mergeLatest(s.witness, w.opts.LatestWitness)
			first.witness.merge(s.witness, w.opts.AllWitnesses)
			continue
		}
		seen[k] = s
		out = append(out, s)
	}
	return out
}

// edge returns the state after following the given side of block from, or nil if
// the edge is infeasible.
func (w *Walker) edge(act *activation, s *State, from, side int) *State {
	b := &act.f.Blocks[from]
	s = s.clone()
	if !w.assumeCond(act, s, b, side) || !s.assumeMatch(b, side) {
		return nil
	}
	if b.ContextDone && side == 0 && w.opts.ClassifyErrors {
		s.expected = true // shutting down: no later commit can skip the failed delivery
	}
	to := b.Succs[side]
	s.exitLoops(act.f, to)
	w.emitNextDelivery(act, s, from, to)
	w.dropSkippedItem(act, s, from, to)
	s.advanceLoops(act.f, from, to, w.opts.PerIteration)
	s.assignPhis(&act.f.Blocks[to], from)
	return s
}

// assumeCond records in s the outcome that the given side of b implies. It
// returns false if s contradicts that outcome.
func (w *Walker) assumeCond(act *activation, s *State, b *ir.Block, side int) bool {
	c := b.Cond
	if c == nil || len(b.Succs) != 2 {
		return true
	}
	want, have := c.OnTrue, s.outcomeOf(c.Key)
	if side == 1 {
		want = c.OnFalse
	}
	switch {
	case c.Value != nil:
		return !w.excludes(act, s, c.Value, want)
	case want == ir.Unknown:
		return true
	case have != ir.Unknown && have != want:
		return false
	}
	s.setOutcome(c.Key, want)
	switch {
	case c.Key.Bool:
	case want == ir.Yes:
		// The latest error classifies the path. A test for a specific error
		// implies an outcome on only one side.
		specific := !c.Each && (c.OnTrue == ir.Unknown || c.OnFalse == ir.Unknown)
		if w.opts.ClassifyErrors {
			s.failed, s.expected = true, specific || b.RecordsFailure
		} else {
			// An error matched by its text is used as a result, not as a failure.
			s.failed, s.expected = !specific || !c.Text, specific && !c.Kind
		}
	case c.Key.Kind == 'c': // a call succeeded
		if have == ir.Unknown {
			s.clearOnSuccess(c.Key.Index, w.opts.ClearOnSuccess)
		}
		s.clearRetried(act.f, b.Succs[side], c.Key.Index, w.opts.ClearOnSuccess|w.opts.ClearOnRetry)
	}
	return true
}

// excludes reports whether the abstract value of handle v contradicts a nil test.
// An open transaction or a pool passed by the caller is not nil. With no
// transaction open, a function that falls back to a pool finds none in its context.
func (w *Walker) excludes(act *activation, s *State, v *ir.Value, want ir.Outcome) bool {
	h := w.eval(act, s, v)
	switch want {
	case ir.Yes:
		return h.kind == nilHandle || !h.known() && v.Kind == ir.ValueCtxValue && len(s.Txs) == 0 && usesPool(act.f)
	case ir.No:
		return h.handle().kind == txHandle || h.kind == pool && h.name != assumedPool && v.Kind == ir.ValueParam && !act.root
	}
	return false
}
