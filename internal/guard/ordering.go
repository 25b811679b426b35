package guard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Ordered says what keeps a message that comes late from overwriting what a newer one
// has stored, "" for nothing that is seen: a condition of the write, a branch on stored
// state that leaves before it, a function that refuses a transition, a read that finds
// only rows in a state that may be left. What calls the handler is looked at too. It is a
// may: of several implementations that guard, one is enough.
func (w *Finder) Ordered(way *paths.Way, o *store.Overwrite, table string) string {
	if w.private(way, o) {
		return "the row is one that was made just before"
	}
	if why := conditioned(way, o); why != "" {
		return why
	}
	if way.Handler.Guarded {
		return guardedAbove
	}
	q := &ordering{w, way, o, plainTable(table)}
	for i := range way.Path {
		if why := q.at(way, i); why != "" {
			return why
		}
	}
	if why := q.assigning(); why != "" {
		return why
	}
	return w.above(way, func(upper *paths.Way) string { return q.at(upper, 0) })
}

// assigning looks at a function beside the way that assigns a field: a closure that changes
// what was loaded, a method of the entity's.
func (q *ordering) assigning() string {
	for i := range q.o.Sets {
		f := q.o.Sets[i].Func
		if f == nil || slices.ContainsFunc(q.way.Path, func(l paths.Level) bool { return l.Func == f }) {
			continue
		}
		for c := range f.Blocks {
			b := &f.Blocks[c]
			if b.Fork != nil && len(b.Succs) == 2 && q.statesOf(f, b.Fork) && !q.becomesIn(f, b.Fork) {
				return fmt.Sprintf("the branch at line %d of %s compares what is stored", b.Fork.Pos.Line, f.Name)
			}
		}
	}
	return ""
}

// becomesIn: a branch of any function compares a field with what it becomes anyway.
func (q *ordering) becomesIn(f *ir.Func, fork *ir.Fork) bool {
	at := q.way.UpTo(f)
	return slices.ContainsFunc(at.Reads(fork.From), func(r valueflow.Read) bool {
		set := q.set(r.Field)
		return set != nil && q.becomes(at, fork, set)
	})
}

// conditioned: the statement itself asks for the version or state of the row.
func conditioned(way *paths.Way, o *store.Overwrite) string {
	for _, c := range o.Compared {
		if orders(way, o, c) {
			return "it writes only where " + c.Name + " allows it"
		}
	}
	for _, k := range o.Keys {
		if !strings.HasSuffix(heuristic.PlainName(k), "id") && slices.ContainsFunc(o.Sets, func(s valueflow.Assignment) bool {
			return s.Name != "" && heuristic.PlainName(s.Name) == heuristic.PlainName(k)
		}) {
			return "it writes only where " + k + " is what it was"
		}
		if k == "condition" || heuristic.NamesState(k) || heuristic.NamesOrder(k) || strings.HasPrefix(k, "$lt") || strings.HasPrefix(k, "$gt") || k == "$nin" || k == "$ne" {
			return "it writes only where " + k + " allows it"
		}
	}
	return ""
}

// orders: a compared column tells an older message from a newer one. An optimistic
// lock compares what was loaded a moment ago, which the late message loads too; the
// value that is set anyway tells nothing.
func orders(way *paths.Way, o *store.Overwrite, c sqltext.Column) bool {
	from := way.Sources(o.ComparedWith(c))
	at := slices.IndexFunc(o.Set, func(s sqltext.Column) bool { return s.Name == c.Name })
	switch {
	case c.Name == "" || heuristic.NamesDeleted(c.Name):
		return false
	case c.From == sqltext.FromDelta || c.From == sqltext.FromExpr && c.Param == 0:
		return heuristic.NamesState(c.Name) || heuristic.NamesOrder(c.Name) || at >= 0
	case heuristic.NamesOrder(c.Name):
		return c.From != sqltext.FromParam || from&ir.FromMessage != 0 || from&ir.FromStored == 0
	case at >= 0:
		return !sameValue(way, o, c, o.Set[at])
	case heuristic.NamesState(c.Name):
		return true
	}
	return c.Op == "<" || c.Op == ">" || c.Op == "<=" || c.Op == ">="
}

// sameValue: the column is compared with what it is set to.
func sameValue(way *paths.Way, o *store.Overwrite, c, set sqltext.Column) bool {
	if c.From != set.From || c.Op != "<>" && c.Op != "is not" {
		return false
	}
	if c.From == sqltext.FromLiteral {
		return c.Literal == set.Literal
	}
	x, y := way.Consts(o.ComparedWith(c)), way.Consts(o.ComparedWith(set))
	return c.Param > 0 && c.Param == set.Param || len(x) == 1 && slices.Equal(x, y) || len(x)+len(y) == 0
}

// ordering is the question for one write on one way.
type ordering struct {
	w     *Finder
	way   *paths.Way
	o     *store.Overwrite
	table string
}

// at looks at one function of a way.
func (q *ordering) at(way *paths.Way, i int) string {
	l := way.Path[i]
	g := cfg.NewReaching(l.Func)
	at := g.BlockOf(l.Node)
	upper := paths.Way{Handler: way.Handler, Path: way.Path[:i+1], From: way.From}
	if fork := g.Leaves(at, func(f *ir.Fork) bool { return q.compares(&upper, f) }); fork != nil {
		return fmt.Sprintf("the branch at line %d of %s compares what is stored", fork.Pos.Line, l.Func.Name)
	}
	for _, n := range l.Func.Nodes {
		if n == nil || n == l.Node || n.Kind > ir.NodeDefer || !g.Before(n, l.Node) {
			continue
		}
		if q.selects(l.Func, n, 4) {
			return n.Text + " finds only rows in a state that may be left"
		}
		if q.refuses(l.Func, n, 4) {
			return n.Text + " may refuse it"
		}
	}
	return ""
}

// compares: a branch asks for the state or the age of what is stored; what it is about
// to become is no such question.
func (q *ordering) compares(way *paths.Way, f *ir.Fork) bool {
	way = &paths.Way{Handler: way.Handler, Path: way.Path, From: q.w.deciding}
	from := way.Sources(f.From)
	if !from.Has(ir.FromStored) {
		return f.Ordered && from.Has(ir.FromMessage|ir.FromElsewhere)
	}
	for _, r := range way.Reads(f.From) {
		same := plainTable(r.Table) == q.table || r.Table == "" || q.table == ""
		set := q.set(r.Field)
		switch {
		case set != nil && q.becomes(way, f, set):
		case heuristic.NamesState(r.Field), heuristic.NamesOrder(r.Field), f.Ordered:
			return true
		case set != nil, r.Field == "" && same && !asksWhether(f, &r):
			return true
		}
	}
	return len(way.Reads(f.From)) == 0
}

// asksWhether: the branch asks whether a row is there, which tells nothing of its age: by
// an error or what is empty, or by a statement that hands back no column.
func asksWhether(f *ir.Fork, r *valueflow.Read) bool {
	if f.Op == "" && f.Found != ir.SideEither {
		return true
	}
	s := r.Statement
	return s != nil && s.Verb == sqltext.VerbSelect && !slices.ContainsFunc(s.Selected, func(c string) bool { return c != "" }) &&
		!slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
			return heuristic.NamesState(c.Name) || heuristic.NamesOrder(c.Name) || c.Op == "<" || c.Op == ">"
		})
}

func (q *ordering) set(field string) *valueflow.Assignment {
	for i := range q.o.Sets {
		if field != "" && sameField(q.o.Sets[i].Name, field) {
			return &q.o.Sets[i]
		}
	}
	return nil
}

// sameField: one is the other, or a part of it.
func sameField(x, y string) bool {
	x, y = plainTable(x), plainTable(y)
	return strings.HasSuffix("."+x, "."+y) || strings.HasSuffix("."+y, "."+x) || strings.HasPrefix(x, y+".") || strings.HasPrefix(y, x+".")
}

// becomes: the field is compared with what is stored in it anyway.
func (q *ordering) becomes(way *paths.Way, f *ir.Fork, set *valueflow.Assignment) bool {
	if len(set.Consts) == 1 && set.Consts[0] == "true" && heuristic.NamesEnd(set.Name) {
		return false // once it is set nothing else comes, another outcome neither
	}
	consts := f.Consts
	if f.Op == "" { // a predicate tells what it compares with
		consts = way.Consts(f.From)
	}
	if len(consts) > 0 {
		return len(set.Consts) == 1 && slices.Equal(set.Consts, consts)
	}
	if f.Op != "==" && f.Op != "!=" {
		return false
	}
	return set.From.Has(ir.FromMessage) && way.Sources(f.From).Has(ir.FromMessage) && !heuristic.NamesOrder(set.Name)
}

// selects: a call reads rows by their state.
func (q *ordering) selects(f *ir.Func, n *ir.Node, depth int) bool {
	for i := range n.Effects {
		e := &n.Effects[i]
		if e.Kind == catalog.Read && (e.Table == "" || plainTable(e.Table) == q.table || q.table == "") && byState(e) {
			return true
		}
	}
	if depth == 0 || n.Entry != nil || givenToRun(n) {
		return false
	}
	return slices.ContainsFunc(q.w.Below(f, n), func(g *ir.Func) bool {
		return slices.ContainsFunc(g.Nodes, func(m *ir.Node) bool {
			return m != nil && m.Kind <= ir.NodeDefer && q.selects(g, m, depth-1)
		})
	})
}

// byState: a statement's condition, or a builder's, names a state.
func byState(e *ir.Effect) bool {
	if e.Statement != nil {
		return slices.ContainsFunc(e.Statement.Compared, func(c sqltext.Column) bool { return heuristic.NamesState(c.Name) && !heuristic.NamesDeleted(c.Name) })
	}
	for _, c := range e.Data.Clauses {
		if c.Kind == "where" && (slices.ContainsFunc(strings.FieldsFunc(c.Text, notName), heuristic.NamesState) || slices.ContainsFunc(c.Keys, heuristic.NamesState)) {
			return true
		}
	}
	return false
}

func notName(r rune) bool { return r != '_' && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') }

// refuses: a function that a call runs fails by itself when it finds another state.
func (q *ordering) refuses(f *ir.Func, n *ir.Node, depth int) bool {
	if isStateMachine(n.Static) {
		return true
	}
	if depth == 0 || n.Entry != nil || givenToRun(n) {
		return false
	}
	return slices.ContainsFunc(q.w.Below(f, n), func(g *ir.Func) bool { return q.refusesIn(g, depth) })
}

func (q *ordering) refusesIn(g *ir.Func, depth int) bool {
	if failsWhere(g, func(f *ir.Fork) bool { return q.statesOf(g, f) }) {
		return true
	}
	return slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && (n.ErrResult || isStateMachine(n.Static)) && q.refuses(g, n, depth-1)
	})
}

// isStateMachine: a library that knows which state may follow which.
func isStateMachine(symbol string) bool {
	return strings.Contains(symbol, "looplab/fsm.") || strings.Contains(symbol, "qmuntal/stateless.")
}

// givenToRun: the call runs what the function is given, by any caller; what this one gives is
// looked at where it gives it.
func givenToRun(n *ir.Node) bool {
	return n.Dynamic != nil && n.Dynamic.Kind == ir.ValueParam && n.Static == ""
}

// statesOf: a branch of any function asks for a stored state.
func (q *ordering) statesOf(g *ir.Func, f *ir.Fork) bool {
	from := q.w.deciding.Of(g, f.From)
	if !from.Has(ir.FromStored) {
		return f.Ordered && from.Has(ir.FromMessage)
	}
	for _, r := range q.w.deciding.ReadsOf(g, f.From) {
		if heuristic.NamesState(r.Field) || heuristic.NamesOrder(r.Field) || q.set(r.Field) != nil {
			return true
		}
	}
	return false
}

// Totals reports whether a function branches on a sum that is kept: how much of something
// is there decides then, in whatever order it came.
func (w *Finder) Totals(way *paths.Way, f *ir.Func) bool {
	at := way.UpTo(f)
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.Fork != nil && len(at.Sums(b.Fork.From)) > 0
	})
}

// Asks reports whether a function on a way, or any other, branches on values from some
// source.
func (w *Finder) Asks(way *paths.Way, f *ir.Func, of ir.Sources) bool {
	at := way.UpTo(f)
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.Fork != nil && at.Sources(b.Fork.From)&of != 0 })
}

// private: the row was made on the way, and nobody was told of it since, so that no other
// message can be about it.
func (w *Finder) private(way *paths.Way, o *store.Overwrite) bool {
	return slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool {
		key := o.ComparedWith(c)
		return c.Op == "=" && c.Param > 0 && (makes(way, key) || isUnset(key) && inserts(way))
	}) && !slices.ContainsFunc(way.Path, w.publishesBefore)
}

// isUnset: a field of what was made here, to which no code gives anything.
func isUnset(o *ir.Lineage) bool {
	return o != nil && o.Bits&^ir.FromConst == 0 && len(o.Refs)+len(o.Fields)+len(o.Consts) == 0
}

// inserts reports whether a row is inserted before the call that makes the statement: it gets
// the key that nobody gives.
func inserts(w *paths.Way) bool {
	l := w.Path[len(w.Path)-1]
	g := cfg.NewReaching(l.Func)
	return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
		return n != nil && n != l.Node && n.Does(func(e *ir.Effect) bool { return e.Kind == catalog.Write && e.Op == catalog.Insert }) && g.Before(n, l.Node)
	})
}

// publishesBefore reports whether something is published before a call, in its function.
func (w *Finder) publishesBefore(l paths.Level) bool {
	g := cfg.NewReaching(l.Func)
	return slices.ContainsFunc(l.Func.Nodes, func(n *ir.Node) bool {
		return n != nil && n != l.Node && n.Kind <= ir.NodeDefer && g.Before(n, l.Node) && summary.ReachesBy(w.prog.Summary, n, ir.Publishes)
	})
}

// makes: a key is made anew on the way, or is what an insert there handed back.
func makes(w *paths.Way, key *ir.Lineage) bool {
	from := w.From.Within(w.Calls(), key) &^ ir.FromConst
	if from == ir.FromFresh {
		return true
	}
	reads := w.Reads(key)
	return from&(ir.FromElsewhere|ir.FromMessage) == 0 && len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool {
		s := r.Statement
		return s == nil || s.Verb != sqltext.VerbInsert || s.Conflict != sqltext.ConflictNone && s.Conflict != sqltext.ConflictNothing
	})
}
