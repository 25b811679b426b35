package paths

import (
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// Chain is a call chain from a handler to a library call. Chains over-approximate:
// an interface call yields one for each implementation.
type Chain struct {
	Handler handlers.Handler
	Path    []ir.Call
	Tracer  *valueflow.Tracer
}

// Sources returns the sources of o, a value in the last frame, in the context of
// the chain.
func (ch *Chain) Sources(o *ir.Lineage) ir.Sources { return ch.Tracer.At(ch.Path, o) }

// Sums returns the read-modify-write sums that o is or contains.
func (ch *Chain) Sums(o *ir.Lineage) []*ir.Delta { return ch.Tracer.DeltasAt(ch.Path, o) }

// HasSum reports whether Sums has a result.
func (ch *Chain) HasSum(o *ir.Lineage) bool { return ch.Tracer.HasDeltaAt(ch.Path, o) }

// IsSum reports whether o depends on any sum, even if no operand is known to be a stored field.
func (ch *Chain) IsSum(o *ir.Lineage) bool { return len(ch.Tracer.SumsAt(ch.Path, o)) > 0 }

// IsLocalCounter reports whether o is a sum that refers to no parameter, field or call, such as an
// entry of a map that its function has made and counts up. Each delivery then counts alike.
func (ch *Chain) IsLocalCounter(o *ir.Lineage) bool {
	isInput := func(r ir.LineageRef) bool { return r.Kind != ir.RefDelta }
	hasInput := func(sum *ir.Delta) bool {
		return sum.Base != nil || sum.All != nil && slices.ContainsFunc(sum.All.Refs, isInput)
	}
	sums := ch.Tracer.SumsAt(ch.Path, o)
	return len(sums) > 0 && !slices.ContainsFunc(sums, hasInput)
}

// UpTo returns the prefix of the chain that ends in f, or a chain of f alone if f
// is not on it.
func (ch *Chain) UpTo(f *ir.Func) *Chain {
	if i := slices.IndexFunc(ch.Path, func(l ir.Call) bool { return l.Func == f }); i >= 0 {
		return &Chain{ch.Handler, ch.Path[:i+1], ch.Tracer}
	}
	return &Chain{ch.Handler, []ir.Call{{Func: f}}, ch.Tracer}
}

// Parts returns the individually assigned fields of struct o and the sources of the
// remainder.
func (ch *Chain) Parts(o *ir.Lineage) ([]valueflow.Assignment, ir.Sources) {
	return ch.Tracer.FieldsAt(ch.Path, o)
}

// Consts returns the constants that o may equal.
func (ch *Chain) Consts(o *ir.Lineage) []string { return ch.Tracer.ConstsAt(ch.Path, o) }

// Fresh returns the functions that generate a nondeterministic input of o.
func (ch *Chain) Fresh(o *ir.Lineage) []string { return ch.Tracer.NondeterminismAt(ch.Path, o) }

// Reads returns the store reads that o depends on.
func (ch *Chain) Reads(o *ir.Lineage) []valueflow.Read { return ch.Tracer.ReadsAt(ch.Path, o) }

// Statements is like Effects but also binds the SQL parameters that a caller passes
// along with the text. Those must be traced on the returned chain.
func (ch *Chain) Statements(e *ir.Effect) (es []ir.Effect, level int, data *Chain) {
	es, level = ch.Effects(e)
	_, at := ch.sqlText(e)
	if at < 0 || at == len(ch.Path)-1 || len(ch.Path[at].Node.SQLArgs()) == 0 {
		return es, level, ch
	}
	for i := range es {
		es[i].Data.Params, es[i].Data.Whole = ch.Path[at].Node.SQLArgs(), nil
	}
	return es, level, &Chain{ch.Handler, ch.Path[:at+1], ch.Tracer}
}

// TextLevel returns the index of the frame that supplies the SQL text of e, or the
// last index if unknown.
func (ch *Chain) TextLevel(e *ir.Effect) int {
	if _, at := ch.sqlText(e); at >= 0 {
		return at
	}
	return len(ch.Path) - 1
}

// NonHandlerChains yields the chains to the same effect that start in non-handler code
// and join the given chain at or above level, shortest first.
func (cs *Chains) NonHandlerChains(chain *Chain, level int) iter.Seq[Chain] {
	return func(yield func(Chain) bool) {
		for i := level; i > 0; i-- {
			f := chain.Path[i].Func
			if f.Parent == chain.Path[i-1].Func.Symbol {
				continue
			}
			for _, c := range memo.Get(&cs.cache.otherCallers, f, cs.From.NonHandlerCallers) {
				if !OnPath(chain.Path[i:], c.Func) && !yield(Chain{chain.Handler, append([]ir.Call{c}, chain.Path[i:]...), cs.From}) {
					return
				}
			}
		}
	}
}

// IsShared reports whether [Chains.NonHandlerChains] yields a chain.
func (cs *Chains) IsShared(chain *Chain, level int) bool {
	for range cs.NonHandlerChains(chain, level) {
		return true
	}
	return false
}

// sqlText returns the SQL text of e and the index of the frame that supplies it, or
// -1 if unknown.
func (ch *Chain) sqlText(e *ir.Effect) (string, int) { return ch.Tracer.Resolver().SQLText(ch.Path, e) }

// Effects resolves e in the context of the chain, since its SQL text may come from
// a caller. It also returns the index of the function that contains the text.
func (ch *Chain) Effects(e *ir.Effect) ([]ir.Effect, int) {
	es, level := ch.resolveEffects(e)
	if ch.Handler.Declared {
		for i := range es {
			if kind := es[i].Auxiliary.Kind; kind == 0 || kind == ir.LabelByName {
				es[i].Auxiliary = ir.Label{IsState: true}
			}
		}
	}
	return es, level
}

func (ch *Chain) resolveEffects(e *ir.Effect) ([]ir.Effect, int) {
	last := len(ch.Path) - 1
	text, at := ch.sqlText(e)
	if v, level := ir.VariantOn(ch.Path); v != nil && at < 0 {
		columns, _ := e.Columns()
		onlyCallerHasOperators := len(e.Data.Operators) == 0 && len(v.Effects) > 0 && len(v.Effects[0].Data.Operators) > 0
		if len(columns) > 0 || e.Statement == nil && !onlyCallerHasOperators {
			level = last // the caller only refines a write that the helper describes
		}
		return ch.withRoles(slices.Clone(v.Effects)), ch.enclosingFunc(level)
	}
	if e.SQLParam == nil || e.Statement == nil || e.Statement.Verb != sqltext.VerbUnknown {
		return []ir.Effect{*e}, ch.enclosingFunc(last)
	}
	if at < 0 {
		return nil, last
	}
	return ch.withRoles(classify.EffectsOfSQL(ch.Path[last].Node, e, text)), ch.enclosingFunc(at)
}

// withRoles applies the declared table roles to newly resolved effects.
func (ch *Chain) withRoles(es []ir.Effect) []ir.Effect {
	for i := range es {
		ch.Tracer.Summary().ApplyRole(&es[i])
	}
	return es
}

// InnermostClosure returns the index of the innermost closure nested in the
// function of frame i, or i.
func (ch *Chain) InnermostClosure(i int) int {
	for i+1 < len(ch.Path) && ch.Path[i+1].Func.Parent == ch.Path[i].Func.Symbol {
		i++
	}
	return i
}

// enclosingFunc returns the index of the outermost function that lexically encloses
// frame i.
func (ch *Chain) enclosingFunc(i int) int {
	for i > 0 && ch.Path[i].Func.Parent == ch.Path[i-1].Func.Symbol {
		i--
	}
	return i
}

// Chains finds the call chains from handlers to effects.
type Chains struct {
	Prog *model.Program
	From *valueflow.Tracer

	cache *codeCache
}

// NewChains returns the call chains of p.
func NewChains(p *model.Program) *Chains {
	return &Chains{Prog: p, From: valueflow.NewTracer(p.Values), cache: model.Shared[codeCache](p)}
}

// IsCertain reports whether every call of the chain has exactly one possible
// callee.
func (cs *Chains) IsCertain(chain *Chain) bool {
	return !slices.ContainsFunc(chain.Path[:len(chain.Path)-1], func(l ir.Call) bool {
		return !l.Node.IsCall() || l.Node.Static == "" && len(cs.Prog.Calls.Resolve(l.Node).Symbols) != 1
	})
}

// EachWrite calls do for every write reachable from a handler, including statements
// whose text is a parameter.
func (cs *Chains) EachWrite(do func(f *ir.Func, n *ir.Node, e *ir.Effect)) {
	cs.VisitWrites(true, do)
}

// VisitWrites calls do for the writes in functions that handlers reach, or in all
// other functions if handling is false.
func (cs *Chains) VisitWrites(handling bool, do func(f *ir.Func, n *ir.Node, e *ir.Effect)) {
	mayWrite := func(e *ir.Effect) bool { return IsWrite(e) || e.SQLParam != nil }
	calls := memo.Get(&cs.cache.writes, handling, func(bool) (calls []ir.Call) {
		for f, n := range cs.Prog.IR.Calls() {
			if n.HasEffect(mayWrite) && cs.Prog.Handlers.Handles(f, n) == handling {
				calls = append(calls, ir.Call{Func: f, Node: n})
			}
		}
		return calls
	})
	for c := range crash.Each(calls, func(c ir.Call) string { return c.Func.Symbol }) {
		for i := range c.Node.Effects {
			if e := &c.Node.Effects[i]; mayWrite(e) {
				do(c.Func, c.Node, e)
			}
		}
	}
}

// StoredValues returns the constants that the program assigns to existing rows and
// entities.
func (cs *Chains) StoredValues() *store.StoredValues {
	return store.CollectStoredValues(cs.Prog.IR, cs.From)
}

// To returns the chains from handlers to n, shortest first. Middleware above a
// handler is not included. The result is nil if a limit is exceeded.
func (cs *Chains) To(f *ir.Func, n *ir.Node) []Chain {
	chains, _ := cs.Search(f, n)
	return chains
}

// Search is like To but also returns the limit that was exceeded, if any.
func (cs *Chains) Search(f *ir.Func, n *ir.Node) ([]Chain, limit.Limit) {
	set := memo.Get(&cs.cache.chains, ir.Call{Func: f, Node: n}, cs.search)
	var out []Chain
	for _, path := range set.paths {
		if h, _ := cs.Prog.Handlers.HandlerFor(path[0].Func.Symbol); !h.Settles(n) {
			out = append(out, Chain{h, path, cs.From})
		}
	}
	return out, set.exceeded
}

// OnlySettles reports whether handlers reach a call, but only to mark or remove their own job.
func (cs *Chains) OnlySettles(at ir.Call) bool {
	return len(memo.Get(&cs.cache.chains, at, cs.search).paths) > 0 && len(cs.To(at.Func, at.Node)) == 0
}

// A chainSet holds the call paths from handlers to one call.
type chainSet struct {
	paths    [][]ir.Call
	exceeded limit.Limit
}

// search runs a breadth-first search over the callers of to. Among the paths that
// share their last [limit.CallChainContext] calls, it visits each function once.
//
// The rules examine each chain in every frame, so the search bounds their work too. A chain may have any
// length, but only a few may be long. Many long ones mean that the call graph leads from the handlers
// into most of a large program, as when a request may start a component with all of its workers.
func (cs *Chains) search(to ir.Call) (set chainSet) {
	type partial struct {
		call   ir.Call
		callee int    // the index in work of the rest of the path, or -1
		tree   string // the innermost internalTree on the path
		seen   map[*ir.Func]bool
	}
	if !cs.isWired(to) {
		return set
	}
	work := []partial{{call: to, callee: -1, tree: internalTree(to.Func.Package)}}
	extended := []ir.Call{{}} // a caller, followed by the current path
	long := 0
	for i := 0; i < len(work); i++ {
		if len(work) > limit.ChainSteps.Max() { // each of many callers starts a search of its own
			return chainSet{exceeded: limit.ChainSteps}
		}
		extended = extended[:1]
		for at := i; at >= 0; at = work[at].callee {
			extended = append(extended, work[at].call)
		}
		path, seen := extended[1:], work[i].seen
		if _, ok := cs.Prog.Handlers.HandlerFor(path[0].Func.Symbol); ok {
			if len(set.paths) == limit.CallChains.Max() {
				return chainSet{exceeded: limit.CallChains}
			}
			if long += ir.Btoi(len(path) > limit.ChainLength.Max()); long > limit.LongChains.Max() {
				return chainSet{exceeded: limit.LongChains}
			}
			set.paths = append(set.paths, slices.Clip(slices.Clone(path)))
			continue
		}
		if len(path) == limit.CallChainContext.Max() {
			seen = map[*ir.Func]bool{}
		}
		for _, c := range cs.HandlerCallers(path[0].Func) {
			if seen[c.Func] || OnPath(path, c.Func) || !cs.isWired(c) {
				continue
			}
			extended[0] = c
			tree, below := internalTree(c.Func.Package), work[i].tree
			if len(cs.Prog.Calls.Servers(c.Node)) > 0 {
				below = "" // a remote call leaves its service
			}
			if disjointTrees(tree, below) || !acceptsArguments(extended) || !cs.passesCallbacks(extended) {
				continue
			}
			if seen != nil {
				seen[c.Func] = true
			}
			work = append(work, partial{c, i, max(tree, below), seen})
		}
	}
	return set
}

// isWired reports whether the wiring of the module's programs lets the call run.
func (cs *Chains) isWired(at ir.Call) bool {
	field, _ := cs.Prog.Calls.UnwiredBy(at.Func, at.Node)
	return field == ""
}

// acceptsArguments reports whether the constants and concrete types that the first call
// of path supplies can reach its end.
func acceptsArguments(path []ir.Call) bool {
	params := path[0].Node.Arguments(nil)
	for i, at := range path[1:] {
		if len(params) == 0 || at.Func.Parent == path[i].Func.Symbol && path[i].Node.Static != at.Func.Symbol {
			break // a closure that is passed on gets other arguments
		}
		if !cfg.MayRunWith(at.Func, at.Node, params) {
			return false
		}
		params = at.Node.Arguments(params)
	}
	return true
}

// passesCallbacks reports whether each function value called on path can be the
// next function of path. A shared helper runs only the callback of its own caller.
func (cs *Chains) passesCallbacks(path []ir.Call) bool {
	for i, frame := range path[:len(path)-1] {
		next := path[i+1].Func
		if next.Parent == frame.Func.Symbol {
			break // the call may only pass the closure on, so its arguments are not those of next
		}
		if frame.Node.Dynamic != nil && frame.Node.Static == "" && !slices.Contains(cs.From.CalleesAt(path[:i+1]), next.Symbol) {
			return false
		}
	}
	return true
}

// OnPath reports whether path has a frame in f.
func OnPath(path []ir.Call, f *ir.Func) bool {
	return slices.ContainsFunc(path, func(l ir.Call) bool { return l.Func == f })
}

// HandlerCallers returns the calls through which handlers reach f. A closure
// created while handling a delivery is attributed to the call that receives it.
// The result must not be modified.
func (cs *Chains) HandlerCallers(f *ir.Func) []ir.Call {
	return slices.Clip(memo.Get(&cs.cache.callers, f, cs.handlerCallers))
}

// FromRoot extends path upwards to a function that a library calls with the delivery, or that receives
// it. It follows the first of several callers, and returns nil if they lead to no such function.
func (cs *Chains) FromRoot(path []ir.Call) []ir.Call {
	for {
		if _, isRoot := cs.Prog.Handlers.Root(path[0].Func.Symbol); isRoot {
			return path
		}
		callers := cs.HandlerCallers(path[0].Func)
		if len(callers) == 0 || OnPath(path, callers[0].Func) {
			return nil
		}
		path = slices.Concat(callers[:1], path)
	}
}

func (cs *Chains) handlerCallers(f *ir.Func) []ir.Call {
	var out []ir.Call
	helpers := map[string]bool{}
	if parent := cs.Prog.IR.Funcs[f.Parent]; parent != nil {
		for n := range parent.Calls() {
			if !n.UsesClosure(f.Symbol) || n.IsBuiltin() && len(cs.Prog.Calls.Edges().Callers[f]) > 0 { // append only lists it
				continue
			}
			if cs.Prog.Handlers.Reaches(f.Parent) {
				out = append(out, ir.Call{Func: parent, Node: n})
			}
			for _, g := range cs.From.Callees(parent, n) {
				helpers[g] = true
			}
		}
		if len(out) > 0 {
			return out
		}
	}
	for _, c := range cs.From.Callers(f) {
		if cs.Prog.Handlers.Handles(c.Func, c.Node) && !cs.isCallbackRunner(c.Func, helpers) {
			out = append(out, c)
		}
	}
	if len(out) > 0 {
		return out
	}
	for _, c := range cs.Prog.Calls.Handovers(f.Symbol) {
		if cs.Prog.Handlers.Handles(c.Func, c.Node) {
			out = append(out, c)
		}
	}
	return out
}

// isCallbackRunner reports whether f is, or is a closure of, one of helpers, which
// run a callback on behalf of their caller. Handlers are excluded because they run
// it for their own deliveries.
func (cs *Chains) isCallbackRunner(f *ir.Func, helpers map[string]bool) bool {
	if _, ok := cs.Prog.Handlers.HandlerFor(f.Symbol); ok {
		return false
	}
	return helpers[f.Symbol] || f.Parent != "" && helpers[f.Parent]
}

// Redelivered reports whether h may receive a message twice: it acknowledges after
// its work, or a crash replays the messages since the last automatic commit.
func Redelivered(h *handlers.Handler) bool {
	switch h.Ack {
	case ir.AckReturn, ir.AckExplicit, ir.AckOffset, ir.AckResponse:
		return h.OnError != ir.Drop || h.AcksFailures
	case ir.AckAuto:
		return h.Cumulative
	}
	return false
}

// Callees returns the functions that n may run, including closures passed
// to it. The caller must not modify them.
func (cs *Chains) Callees(f *ir.Func, n *ir.Node) []*ir.Func {
	if f.Node(n.ID) != n {
		return cs.findCallees(f, n)
	}
	return memo.Get(&cs.cache.runs, f, func(f *ir.Func) [][]*ir.Func {
		byNode := make([][]*ir.Func, len(f.Nodes))
		for n := range f.All() {
			byNode[n.ID] = cs.findCallees(f, n)
		}
		return byNode
	})[n.ID]
}

func (cs *Chains) findCallees(f *ir.Func, n *ir.Node) []*ir.Func {
	var out []*ir.Func
	add := func(symbols []string) {
		for _, s := range symbols {
			if g := cs.Prog.IR.Funcs[s]; g != nil {
				out = append(out, g)
			}
		}
	}
	add(cs.From.Callees(f, n))
	for i := range n.Effects {
		if fn := n.Effects[i].Func; fn != nil {
			add(cs.Prog.Calls.PossibleFuncs(fn, f.Symbol))
		}
	}
	for _, a := range n.Args {
		if a != nil && a.Kind == ir.ValueClosure {
			add([]string{a.Name})
		}
	}
	for _, task := range cs.Prog.IR.Lookup(cs.Prog.Calls.TasksOf(f, n)...) {
		if !slices.Contains(out, task) {
			out = append(out, task)
		}
	}
	return slices.Clip(out)
}

// IsWrite reports whether e writes to a table, including an outbox table.
func IsWrite(e *ir.Effect) bool {
	return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite
}

// Site returns the call to report for a statement issued at the given level. That
// is the call of the store method, or the statement itself if it is in the
// handler's own code. One in a sibling module gives way to the call that enters that module.
func (ch *Chain) Site(level int) ir.Call {
	site := ch.StoreCall(level)
	for _, at := range slices.Backward(ch.Path[:slices.Index(ch.Path, site)]) {
		if site.Func.Sibling && !at.Func.Sibling && at.Node.Pos.Line > 0 {
			return at
		}
	}
	return site
}

// StoreCall is like Site, but stays in a sibling module.
func (ch *Chain) StoreCall(level int) ir.Call {
	at := level - 1
	for at > 0 && (ch.Path[at].Node.Pos.Line == 0 || ch.wrapsStore(at, level)) { // skip synthetic and store wrappers
		at--
	}
	for at > 0 && sameOwner(ch.Path[at].Func, ch.Path[level].Func) && ch.Path[level].Func.IsStoreMethod() { // skip the store's own helpers
		at--
	}
	if at < 0 || sameOwner(ch.Path[at].Func, ch.Path[level].Func) {
		return ch.Path[ch.InnermostClosure(level)]
	}
	return ch.Path[at]
}

// wrapsStore reports whether frame at belongs to a store that wraps the store of
// another package at level.
func (ch *Chain) wrapsStore(at, level int) bool {
	f := ch.Path[at].Func
	return f.Package != ch.Path[level].Func.Package && f.IsStoreMethod() && ch.Path[level].Func.IsStoreMethod()
}

// sameOwner reports whether f and g have the same package and receiver type.
func sameOwner(f, g *ir.Func) bool {
	return f.Package == g.Package && f.Receiver() == g.Receiver()
}
