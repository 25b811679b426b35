package fixfacts

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// fixQueries implements fix.Program. It is not safe for concurrent use.
type fixQueries struct {
	prog *engine.Result
	from *valueflow.Tracer
	// byFile indexes the calls, and writes the statements by table. Both are built on first use.
	byFile map[string][]ir.Call
	writes map[string][]fix.Write
	bodies memo.Map[*ir.Func, directEffects]
	// closures holds the result of withCallees for single functions.
	closures memo.Map[*ir.Func, directEffects]
	effects  memo.Map[[2]token.Position, fix.Effects]
}

func newFixQueries(p *engine.Result) *fixQueries {
	return &fixQueries{prog: p, from: valueflow.NewTracer(p.Values)}
}

func (q *fixQueries) Catalog() *catalog.Catalog { return q.prog.IR.Catalog }

func (q *fixQueries) IsWhole() bool { return q.prog.IR.Whole }

// callsIn returns the calls in a source range, those of enclosing functions first.
func (q *fixQueries) callsIn(from, to token.Position) []ir.Call {
	var out []ir.Call
	for _, c := range q.callsInFile(from.Filename) {
		at := c.Node.Pos
		if cmp.Or(at.Line-from.Line, at.Col-from.Column) >= 0 && cmp.Or(at.Line-to.Line, at.Col-to.Column) < 0 {
			out = append(out, c)
		}
	}
	return out
}

// callsInFile returns the calls in a file. The caller must not modify them.
func (q *fixQueries) callsInFile(name string) []ir.Call {
	if q.byFile == nil {
		q.byFile = map[string][]ir.Call{}
		for f := range q.prog.IR.All() {
			for _, c := range f.CallSites() {
				q.byFile[c.Node.Pos.File] = append(q.byFile[c.Node.Pos.File], c)
			}
		}
	}
	return q.byFile[name]
}

func (q *fixQueries) Effects(from, to token.Position) fix.Effects {
	return q.effects.Get([2]token.Position{from, to}, func([2]token.Position) fix.Effects { return q.reachable(q.callsIn(from, to)) })
}

// reachable returns the effects of the calls and of everything that they call.
func (q *fixQueries) reachable(calls []ir.Call) fix.Effects {
	own := q.directEffects(calls)
	for _, f := range own.callees {
		q.closures.Get(f, func(f *ir.Func) directEffects { return q.withCallees(directEffects{callees: []*ir.Func{f}}) })
	}
	all := q.withCallees(own)
	if all.delta && all.operations > 1 {
		all.effects |= fix.PartialDelta
	}
	return all.effects
}

// withCallees adds the effects of the transitive callees of all. The number of operations
// is exact only up to two, which lets it reuse the result for a large call tree.
func (q *fixQueries) withCallees(all directEffects) directEffects {
	seen := map[*ir.Func]bool{nil: true}
	for work := slices.Clip(all.callees); len(work) > 0; work = work[1:] {
		f := work[0]
		if seen[f] {
			continue
		}
		seen[f] = true
		body, known := q.closures.Lookup(f)
		if !known || body.operations < 2 {
			body = q.bodies.Get(f, func(f *ir.Func) directEffects { return q.directEffects(f.CallSites()) })
		}
		all.effects, all.operations = all.effects|body.effects, min(all.operations+body.operations, 2)
		all.delta = all.delta || body.delta
		work = append(work, body.callees...)
	}
	all.callees = nil
	return all
}

// directEffects describes what some calls do themselves, without their callees.
type directEffects struct {
	effects    fix.Effects
	delta      bool // a statement outside a transaction adds to a column
	operations int  // writes, publishes and external calls
	callees    []*ir.Func
}

func (q *fixQueries) directEffects(calls []ir.Call) directEffects {
	var out directEffects
	for _, call := range calls {
		f, n := call.Func, call.Node
		effects, entry := n.Effects, q.prog.Calls.Resolve(n).Entry
		if entry != nil && len(effects) == 0 {
			effects = []ir.Effect{{Kind: entry.Kind}}
		}
		for i := range effects {
			e := &effects[i]
			kind := q.classify(n, e)
			out.effects |= kind
			if kind.Any(fix.WritesStore | fix.Publishes | fix.CallsOut) {
				out.operations++
			}
			if kind.Any(fix.CallsOut) && !isRepeatable(n, entry) {
				out.effects |= fix.Commands
			}
			if kind.Any(fix.WritesStore) {
				write := kindOfWrite(e)
				out.effects |= write
				out.delta = out.delta || e.Class == catalog.Pool && write.Any(fix.Adds)
			}
		}
		if n.KeyAccess != nil && !n.KeyAccess.Memory {
			out.effects |= fix.WritesStore
		}
		if n.KeyAccess != nil && n.KeyAccess.Op == ir.KeySetIfAbsent {
			out.effects |= fix.Claims
		}
		var callees []string
		// A callback is reached from the call that passes it, not from the helper that
		// runs it, which would add the callbacks of all other callers.
		if !q.isParameter(f, n.Dynamic) {
			callees = slices.Clone(q.from.Callees(f, n))
		}
		for _, arg := range n.Args {
			callees = append(callees, q.prog.Calls.DirectFuncs(arg, f.Symbol)...)
		}
		for _, symbol := range callees {
			out.callees = append(out.callees, q.prog.IR.Funcs[symbol])
		}
	}
	return out
}

// isParameter reports whether v, which may be nil, is a parameter of f, or one that f has captured
// from a function that passes f on at once:
//
//	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return fn(withTx(ctx, tx)) })
func (q *fixQueries) isParameter(f *ir.Func, v *ir.Value) bool {
	if v == nil || v.Kind != ir.ValueFree {
		return v != nil && v.Kind == ir.ValueParam
	}
	parent := q.prog.IR.Funcs[f.Parent]
	passesWithParameter := func(e *ir.Effect) bool {
		if e.Kind != catalog.RunInTx || e.Func == nil || e.Func.Name != f.Symbol || v.Index >= len(e.Func.Of) {
			return false
		}
		return q.isParameter(parent, e.Func.Of[v.Index].Unwrap())
	}
	return parent != nil && parent.Any(func(n *ir.Node) bool { return n.HasEffect(passesWithParameter) })
}

// isRepeatable reports whether a second request to another service has no further effect.
func isRepeatable(n *ir.Node, resolved *catalog.Entry) bool {
	entry := cmp.Or(n.Entry, resolved)
	return n.HTTPMethod() == "GET" || entry != nil && entry.Action == catalog.ActionIdempotent
}

// kindOfWrite returns what a second run of a write would do.
func kindOfWrite(e *ir.Effect) fix.Effects {
	switch {
	case isRelative(e) && e.Auxiliary.Kind == 0:
		return fix.Adds | fix.Changes
	case classify.IgnoresDuplicates(e):
		return fix.Claims
	case e.Op != catalog.Insert:
		return fix.Changes
	case e.Auxiliary.Kind == 0 && !e.Data.OnConflict:
		return fix.Inserts
	}
	return 0
}

// isRelative reports whether a write computes a value from the stored one.
func isRelative(e *ir.Effect) bool {
	var columns []sqltext.Column
	if s := e.Statement; s != nil {
		columns = slices.Concat(s.Set, s.ConflictSet)
	}
	for _, clause := range e.Data.Clauses {
		if clause.Kind == "set" {
			columns = append(columns, clause.Assignments()...)
		}
	}
	isDelta := func(c sqltext.Column) bool { return c.From == sqltext.FromDelta }
	return e.Op == catalog.Increment || slices.Contains(e.Data.Operators, "$inc") || slices.ContainsFunc(columns, isDelta)
}

func (q *fixQueries) Tables(from, to token.Position) (read, written []string) {
	calls := q.callsIn(from, to)
	seen := map[*ir.Func]bool{nil: true}
	for work := q.directEffects(calls).callees; len(work) > 0; work = work[1:] {
		if f := work[0]; !seen[f] {
			seen[f], calls = true, append(calls, f.CallSites()...)
			work = append(work, q.bodies.Get(f, func(f *ir.Func) directEffects { return q.directEffects(f.CallSites()) }).callees...)
		}
	}
	for _, c := range calls {
		if access := c.Node.KeyAccess; access != nil && access.Op == ir.KeyGet {
			read = append(read, access.Store)
		} else if access != nil {
			written = append(written, access.Store)
		}
		for _, e := range c.Node.Effects {
			switch e.Kind {
			case catalog.Read:
				read = append(read, heuristic.EntityName(e.Table))
			case catalog.Write:
				written = append(written, heuristic.EntityName(e.Table))
			}
		}
	}
	return read, written
}

func (*fixQueries) classify(n *ir.Node, e *ir.Effect) fix.Effects {
	switch e.Kind {
	case catalog.Read:
		return fix.ReadsStore
	case catalog.Write, catalog.OutboxWrite, catalog.SQL:
		return fix.WritesStore
	case catalog.Begin, catalog.Commit, catalog.Rollback, catalog.RunInTx:
		return fix.Transacts
	case catalog.Publish, catalog.PublishChannel:
		return fix.Publishes
	case catalog.SideEffect:
		return fix.CallsOut
	case catalog.Ack:
		return fix.Settles
	case catalog.Nack, catalog.Requeue:
		if !e.Drops && !strings.HasSuffix(n.Text, "WithDelay") && catalog.RedeliveryOf(e.Broker).AfterNack == catalog.NoDelay {
			return fix.Settles | fix.Requeues
		}
		return fix.Settles
	}
	return 0
}

func (q *fixQueries) Callers(from, to token.Position) fix.Callers {
	var out fix.Callers
	// Each call is visited at most twice, which is enough to tell one chain from several.
	visits := map[*ir.Node]int{}
	var visit func(c ir.Call)
	visit = func(c ir.Call) {
		if visits[c.Node]++; visits[c.Node] > 2 {
			return
		}
		h, isHandler := q.prog.Handlers.Root(c.Func.Symbol)
		if q.loopDepth(c.Func, c.Node) > q.loopDepth(c.Func, h.Loop) {
			out.InLoops = append(out.InLoops, c.Node.Pos.Start())
		}
		if isHandler {
			name, _, _ := strings.Cut(c.Func.Name, "$")
			out.Handlers = append(out.Handlers, fix.Handler{
				Name: name, Redelivery: q.redelivery(c.Func, &h), AtMostOnce: h.Ack != "" && !paths.Redelivered(&h),
				Cumulative: h.Cumulative,
			})
			return
		}
		callers := q.passing(c.Func)
		if len(callers) == 0 {
			callers = q.from.Callers(c.Func)
			out.Others = out.Others || slices.ContainsFunc(q.from.NonHandlerCallers(c.Func), func(o ir.Call) bool { return !o.Func.Synthetic })
		}
		for _, caller := range callers {
			if q.prog.Handlers.Reaches(caller.Func.Symbol) {
				visit(caller)
			}
		}
	}
	if calls := q.callsIn(from, to); len(calls) > 0 {
		visit(calls[0])
	}
	return out
}

func (q *fixQueries) LooksUpFreshKey(from, to token.Position) bool {
	return slices.ContainsFunc(q.callsIn(from, to), func(c ir.Call) bool {
		return c.Node.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Read && store.FilterOf(e).FreshKey(q.from, []ir.Call{c}) != ""
		})
	})
}

func (q *fixQueries) MayBeGivenTx(from, to token.Position) bool {
	txs, calls := paths.TransactionsOf(q.prog.Program), q.callsIn(from, to)
	return txs.Escapes() || len(calls) > 0 && txs.IsGivenTx(calls[0].Func)
}

// passing returns the calls that take the closure f as an argument while a message
// is being handled.
func (q *fixQueries) passing(f *ir.Func) []ir.Call {
	if !q.prog.Handlers.Reaches(f.Parent) {
		return nil
	}
	return slices.DeleteFunc(q.prog.IR.Funcs[f.Parent].CallSites(), func(c ir.Call) bool {
		return !slices.ContainsFunc(c.Node.Args, func(v *ir.Value) bool { return slices.Contains(q.prog.Calls.DirectFuncs(v, f.Parent), f.Symbol) })
	})
}

func (*fixQueries) loopDepth(f *ir.Func, n *ir.Node) int {
	if b := f.BlockOf(n); b >= 0 {
		return len(f.Blocks[b].Loops)
	}
	return 0
}

func (q *fixQueries) redelivery(f *ir.Func, h *handlers.Handler) fix.Redelivery {
	delay := catalog.RedeliveryOf(h.Broker).AfterError
	switch {
	case h.Broker == "github": // it does not send a failed delivery again
	case h.Ack == ir.AckResponse, h.Ack == ir.AckReturn && delay == catalog.Backoff:
		return fix.Backoff
	case h.Ack == ir.AckReturn && delay == catalog.NoDelay, q.reachable(f.CallSites()).Any(fix.Requeues):
		return fix.Immediate
	}
	return fix.UnknownRedelivery
}

func (q *fixQueries) Writes(table string) []fix.Write {
	if q.writes == nil {
		q.writes = map[string][]fix.Write{}
		for _, n := range q.prog.IR.Calls() {
			for i := range n.Effects {
				if s := n.Effects[i].Statement; s != nil && s.Writes && s.Table != "" {
					name := catalog.BareName(s.Table)
					q.writes[name] = append(q.writes[name], fix.Write{Pos: n.Pos.Start(), Statement: s})
				}
			}
		}
	}
	return slices.Clone(q.writes[catalog.BareName(table)])
}
