package paths

import (
	"hash/maphash"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// Transactions answers in which transaction a statement runs. It is safe for concurrent use.
//
// A statement is given by a call path. If the last call is no statement, it stands for the
// transaction that it commits, or else for the writes below it. The path may omit the helpers
// between a call and its callback. The answer covers all contexts of the first function.
type Transactions struct {
	once        sync.Once
	prog        *model.Program
	runs        map[*ir.Func][]*run
	roots       []*run
	limits      *limit.Log
	escapes     bool
	knownRoutes memo.Map[routeKey, [][]runCall]
	knownPlaces memo.Map[pathKey, placements]
}

type pathKey struct {
	start *run
	calls digest
}

type routeKey struct {
	start *step
	f     *ir.Func
}

// A TxID identifies a transaction among the paths that start in one function.
type TxID struct {
	inherited int    // its index among those open on entry, plus one
	begun     digest // see Tx.begun
}

// Sharing is the answer to "do two statements commit together?".
type Sharing uint8

// The answers.
const (
	MayShare Sharing = iota // a handle was not traced, or paths differ
	Together                // both run in one transaction
	Apart                   // one can commit without the other
)

// TransactionsOf returns the transactions of p. The first call walks the program.
func TransactionsOf(p *model.Program) *Transactions {
	t := model.Shared[Transactions](p)
	t.once.Do(func() {
		rec := recordRuns(p, true)
		if rec == nil {
			rec = recordRuns(p, false)
		}
		t.prog, t.runs, t.roots, t.limits = p, rec.runs, rec.roots, &rec.limits
		t.escapes = rec.escapes
	})
	return t
}

// Of returns the place of a statement and, if that is Inside, its transaction.
func (t *Transactions) Of(path []ir.Call) (TxID, Place) {
	if all := t.inAllContexts(path); len(all) == 1 {
		return all[0].tx, all[0].place
	}
	return TxID{}, Undecided
}

// Place returns the place of a statement. Unlike in Of, its transaction may depend on the context.
func (t *Transactions) Place(path []ir.Call) Place {
	all := t.inAllContexts(path)
	if len(all) == 0 {
		return Undecided
	}
	return placeIf(all.are(all[0].place), all[0].place)
}

// Share reports whether two statements, whose paths start in the same function, commit together.
func (t *Transactions) Share(a, b []ir.Call) Sharing {
	if len(a) == 0 || len(b) == 0 || a[0].Func != b[0].Func {
		return MayShare
	}
	if slices.Equal(a, b) && a[len(a)-1].Node.HasEffect(IsWrite) { // one statement is atomic
		return Together
	}
	runs := t.runs[a[0].Func]
	for min(len(a), len(b)) > 1 && a[0] == b[0] && a[1].Func == b[1].Func {
		runs = t.entered(runs, a[0].Node, a[1].Func)
		a, b = a[1:], b[1:]
	}
	var found [Apart + 1]bool
	placerA, placerB := t.placerOf(a), t.placerOf(b)
	for _, r := range runs {
		if x, y := placerA.in(r), placerB.in(r); len(x) > 0 && len(y) > 0 {
			found[compare(x, y)] = true
		}
	}
	switch {
	case found[Apart] && !found[Together]:
		return Apart
	case found[Together] && !found[Apart] && !found[MayShare]:
		return Together
	}
	return MayShare
}

func compare(x, y placements) Sharing {
	isShared := func(p placement) bool { return p.place == Inside && slices.Contains(y, p) }
	switch {
	case x.are(Outside), y.are(Outside):
		return Apart
	case slices.Contains(x, placement{}), slices.Contains(y, placement{}):
		return MayShare
	case !slices.ContainsFunc(x, isShared):
		return Apart
	case len(x) == len(y) && !slices.ContainsFunc(x, func(p placement) bool { return !isShared(p) }):
		return Together
	}
	return MayShare
}

// are reports whether all of ps have the given place.
func (ps placements) are(place Place) bool {
	return !slices.ContainsFunc(ps, func(p placement) bool { return p.place != place })
}

// MayBeOpen reports whether a transaction may be open at the last call, whether or not that uses it.
// If the last Node is nil, it reports on the entry of the function.
func (t *Transactions) MayBeOpen(path []ir.Call) bool {
	runs, last := t.runs[path[0].Func], path[len(path)-1]
	for i, at := range path[1:] {
		runs = t.entered(runs, path[i].Node, at.Func)
	}
	if len(runs) == 0 {
		runs = t.runs[last.Func]
	}
	return len(runs) == 0 || slices.ContainsFunc(runs, func(r *run) bool {
		return r.mayInherit || r.steps[last.Node] != nil && r.steps[last.Node].isOpen
	})
}

// HasOneOpen reports whether exactly one transaction is open whenever c runs.
func (t *Transactions) HasOneOpen(c ir.Call) bool {
	return t.inAllSteps(c, func(at *step) bool { return at.sole.place == Inside })
}

// UsesOpen is like HasOneOpen, but also requires that the statement c, or each write below it, runs
// in that transaction.
func (t *Transactions) UsesOpen(c ir.Call) bool {
	return t.inAllSteps(c, func(at *step) bool { return at.sole.place == Inside && slices.Equal(at.own, placements{at.sole}) })
}

// inAllSteps reports whether c runs in some context, and holds is true of each such run.
func (t *Transactions) inAllSteps(c ir.Call, holds func(*step) bool) (runs bool) {
	for _, r := range t.runs[c.Func] {
		if at := r.steps[c.Node]; at != nil {
			if !holds(at) {
				return false
			}
			runs = true
		}
	}
	return runs
}

// Feasible returns the part of path that some caller lets run. It omits, for example, the fallback
// to a pool in a function that is always given a transaction.
func (t *Transactions) Feasible(path []ir.Call) []ir.Call {
	runs := t.runs[path[0].Func]
	for i, at := range path {
		if len(runs) > 0 && !slices.ContainsFunc(runs, func(r *run) bool { return r.steps[at.Node] != nil }) {
			return path[:i]
		}
		if i+1 < len(path) {
			runs = t.entered(runs, at.Node, path[i+1].Func)
		}
	}
	return path
}

func (t *Transactions) inAllContexts(path []ir.Call) (all placements) {
	if len(path) > 0 {
		p := t.placerOf(path)
		for _, r := range t.runs[path[0].Func] {
			all.add(p.in(r)...)
		}
	}
	return all
}

// A placer places the statement at the end of a path.
type placer struct {
	*Transactions
	path  []ir.Call
	calls digest // of path
	known map[position]placements
}

// A position is a run of the function at some depth of a path.
type position struct {
	run   *run
	depth int
}

func (t *Transactions) placerOf(path []ir.Call) placer {
	p := placer{Transactions: t, path: path}
	for _, at := range path {
		p.calls = p.calls.add(maphash.Comparable(hashSeed, at))
	}
	return p
}

// in returns the placements of the statement, given a run of the first function.
func (p *placer) in(r *run) placements {
	return memo.Get(&p.knownPlaces, pathKey{r, p.calls}, func(pathKey) placements { return p.from(r, 0) })
}

func (p *placer) from(r *run, depth int) placements {
	out, ok := p.known[position{r, depth}]
	at := r.steps[p.path[depth].Node]
	switch {
	case ok, at == nil:
		return out
	case depth == len(p.path)-1 && len(at.commits) > 0:
		return at.commits
	case depth == len(p.path)-1:
		return at.own
	}
	for _, route := range p.routes(at, p.path[depth+1].Func) {
		inner := p.from(route[len(route)-1].callee, depth+1)
		for i := len(route) - 1; i >= 0; i-- {
			inner = route[i].lift(inner)
		}
		out.add(inner...)
	}
	if p.known == nil {
		p.known = map[position]placements{}
	}
	p.known[position{r, depth}] = out
	return out
}

// entered returns the runs of f that n leads to from runs.
func (t *Transactions) entered(runs []*run, n *ir.Node, f *ir.Func) (out []*run) {
	for _, r := range runs {
		for _, route := range t.routes(r.steps[n], f) {
			if callee := route[len(route)-1].callee; !slices.Contains(out, callee) {
				out = append(out, callee)
			}
		}
	}
	return out
}

// routes returns the calls that lead from a step, which may be nil, to f. If it does not call f
// itself, they pass through the helpers that run f as a callback.
func (t *Transactions) routes(start *step, f *ir.Func) [][]runCall {
	if start == nil {
		return nil
	}
	return memo.Get(&t.knownRoutes, routeKey{start, f}, func(routeKey) [][]runCall { return t.findRoutes(start, f) })
}

func (t *Transactions) findRoutes(start *step, f *ir.Func) (found [][]runCall) {
	isDirect := slices.ContainsFunc(start.calls, func(c runCall) bool { return c.callee.f == f })
	seen := map[*run]bool{}
	var visit func(at *step, route []runCall)
	visit = func(at *step, route []runCall) {
		for _, call := range at.calls {
			switch g := call.callee.f; {
			case g == f:
				found = append(found, append(slices.Clip(route), call))
			case isDirect, seen[call.callee]:
			case g.Synthetic, g.Parent != "", call.callee.isGivenFunc, t.prog.Summary.Reach(g.Symbol).Has(ir.CallsParam):
				seen[call.callee] = true
				for n := range g.All() {
					if next := call.callee.steps[n]; next != nil {
						visit(next, append(slices.Clip(route), call))
					}
				}
			}
		}
	}
	visit(start, nil)
	return found
}
