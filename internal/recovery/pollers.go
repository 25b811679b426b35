package recovery

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// A Poller is a loop that works off the rows of a table.
type Poller struct {
	// Func is the function that the loop is in.
	Func *ir.Func
	// Reads are how it finds the rows.
	Reads []Reading
}

// Reading is an effect that reads, and the calls that lead to it.
type Reading struct {
	Path   []ir.Call
	Effect *ir.Effect
}

// markPolled finds the tables that a poller publishes from: a function that
// reads many rows of a table and then, in a loop, publishes and marks or deletes
// rows of the same table. A lost publish of such a row is made good by the
// poller. A loop that takes deliveries is none: what it reads of the table
// belongs to the delivery, and no other delivery finds the row again. Nor is one
// that marks first: a row whose publish was lost is marked, and not found again.
// One that a timer starts may mark all of them at the end, and one that marks nothing may
// leave it to what its messages bring about.
func (p *Index) markPolled() {
	for _, s := range p.prog.IR.Order {
		f := p.prog.IR.Funcs[s]
		if f.Test || !p.prog.Summary.Reach(s).Has(ir.Publishes) {
			continue
		}
		for _, head := range loopHeads(f) {
			p.markPolledIn(f, head)
		}
	}
}

func (p *Index) markPolledIn(f *ir.Func, head int) {
	inside, before := around(f, head)
	first := slices.IndexFunc(inside, func(n *ir.Node) bool { return p.doAny([]*ir.Node{n}, ir.Publishes, 3) })
	if first < 0 || p.doAny(inside, ir.Receives, 3) {
		return
	}
	reads := map[string][]Reading{}
	note := func(path []ir.Call, e *ir.Effect) {
		for _, t := range e.Names() {
			reads[t] = append(reads[t], Reading{path, e})
		}
	}
	p.each(f, before, manyRows, 2, note)
	p.each(f, inside, claims, 2, note)
	marks := p.tables(inside[first:], marksRows, 2)
	if after := behind(before, inside); len(after) > 0 && p.Timed(f.Symbol) { // all at once
		maps.Copy(marks, p.tables(after, func(n *ir.Node, e *ir.Effect) bool { return marksRows(n, e) && !store.OnlyCounts(e) }, 2))
	}
	for t, found := range reads {
		if marks[t] {
			p.polled[t] = append(p.polled[t], Poller{f, found})
		} else {
			p.resent[t] = append(p.resent[t], Poller{f, found})
		}
	}
}

// behind are the calls that stand below others in the source.
func behind(nodes, others []*ir.Node) []*ir.Node {
	last := 0
	for _, n := range others {
		last = max(last, n.Pos.Line)
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(n *ir.Node) bool { return n.Pos.Line <= last })
}

// loopHeads are the heads of a function's loops.
func loopHeads(f *ir.Func) []int {
	var out []int
	for i := range f.Blocks {
		if slices.Contains(f.Blocks[i].Loops, i) {
			out = append(out, i)
		}
	}
	return out
}

// around are the calls in a loop and those that may run before it, in the order of the
// source.
func around(f *ir.Func, head int) (inside, before []*ir.Node) {
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			switch {
			case n == nil || n.Kind > ir.NodeDefer:
			case slices.Contains(f.Blocks[i].Loops, head):
				inside = append(inside, n)
			default:
				before = append(before, n)
			}
		}
	}
	return inside, before
}

// doAny reports whether one of the calls has an effect of a kind, itself or
// through calls of a given depth.
func (p *Index) doAny(nodes []*ir.Node, want ir.Kinds, depth int) bool {
	for _, n := range nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		for i := range n.Effects {
			if ir.KindOf(&n.Effects[i]).Has(want) {
				return true
			}
		}
		for _, c := range p.prog.Calls.Resolve(n).Symbols {
			if p.prog.Summary.Reach(c).Has(want) && (depth == 0 || p.doAny(p.prog.IR.Funcs[c].Nodes, want, depth-1)) {
				return true
			}
		}
	}
	return false
}

// claims tells statements that take whatever row is due.
func claims(_ *ir.Node, e *ir.Effect) bool { return e.SkipLocked }

// manyRows tells reads of any number of rows by the method that makes them.
func manyRows(n *ir.Node, e *ir.Effect) bool {
	if e.SkipLocked {
		return true
	}
	if e.Kind != catalog.Read || n.Entry == nil {
		return false
	}
	return !heuristic.StartsWith(n.Entry.Symbol.Name, oneRow()...) || heuristic.StartsWith(n.Entry.Symbol.Name, "GetAll", "GetMulti")
}

// oneRow are the beginnings of methods that read one row, or a number.
func oneRow() []string {
	return []string{
		"QueryRow", "QueryRowx", "QueryOne", "ReadRow", "Get", "First", "Take", "Last", "FindOne", "FindAndCount", "One", "Row",
		"Count", "Sum", "Sums", "Exist", "Exists", "ScanVal", "ScanStruct",
	}
}

// marksRows tells writes that change or delete what is there.
func marksRows(_ *ir.Node, e *ir.Effect) bool {
	return e.Kind == catalog.Write && (e.Op == catalog.Update || e.Op == catalog.Delete || e.Op == lower.OutboxMark || e.Op == catalog.Conditional)
}

// tables are those that the calls read or change as asked, themselves or
// through calls of a given depth.
func (p *Index) tables(nodes []*ir.Node, which func(*ir.Node, *ir.Effect) bool, depth int) map[string]bool {
	out := map[string]bool{}
	p.each(nil, nodes, which, depth, func(_ []ir.Call, e *ir.Effect) {
		for _, t := range e.Names() {
			out[t] = true
		}
	})
	return out
}

// each visits the effects that are asked for of calls of a function, themselves or
// through calls of a given depth.
func (p *Index) each(f *ir.Func, nodes []*ir.Node, which func(*ir.Node, *ir.Effect) bool, depth int, visit func([]ir.Call, *ir.Effect), above ...ir.Call) {
	for _, n := range nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		path := append(slices.Clone(above), ir.Call{Func: f, Node: n})
		for i := range n.Effects {
			es, at := []ir.Effect{n.Effects[i]}, len(path)
			if n.Effects[i].Text != nil {
				es, at = givenAlong(path, es[0])
			}
			for j := range es {
				if e := &es[j]; which(n, e) {
					visit(path[:at], e)
				}
			}
		}
		if depth == 0 {
			continue
		}
		for _, c := range p.prog.Calls.Resolve(n).Symbols {
			p.each(p.prog.IR.Funcs[c], p.prog.IR.Funcs[c].Nodes, which, depth-1, visit, path...)
		}
	}
}

// givenAlong are the effects of a statement whose text one of the calls that lead to it
// gives, and how many of these calls there are down to the one that does.
func givenAlong(path []ir.Call, e ir.Effect) ([]ir.Effect, int) {
	text := e.Text
	for i := len(path) - 2; i >= 0 && text != nil && text.Kind == ir.ValueParam; i-- {
		caller := path[i].Node
		if text.Index >= len(caller.Args) {
			break
		}
		if text = caller.Args[text.Index]; text != nil && text.Kind == ir.ValueText {
			e.Data = ir.Data{Params: caller.List}
			return lower.Given(path[len(path)-1].Node, &e, text.Name), i + 1
		}
	}
	return []ir.Effect{e}, len(path)
}

// Polled reports whether a poller finds the row that a write has left. One that asks for a
// state which the write doesn't give it passes it over; one that marks nothing has to ask for
// just the state that the write gives it, in which a row waits for something.
func (p *Index) Polled(w *paths.Walker, write paths.Witness) bool {
	var sets []valueflow.Assignment
	asked := false
	finds := func(r Reading, waiting bool) bool {
		if !asked {
			sets, asked = store.Stored(write.Effect, way(w, write.Path)), true
		}
		found, in := finds(w, r, sets)
		return found && (!waiting || slices.ContainsFunc(in, heuristic.IsWaiting))
	}
	return slices.ContainsFunc(write.Effect.Names(), func(t string) bool {
		return anyReading(p.polled[t], func(r Reading) bool { return finds(r, false) }) ||
			anyReading(p.resent[t], func(r Reading) bool { return finds(r, true) })
	})
}

func anyReading(pollers []Poller, is func(Reading) bool) bool {
	return slices.ContainsFunc(pollers, func(p Poller) bool { return slices.ContainsFunc(p.Reads, is) })
}

// WorksOff reports whether a poller that a function calls makes a write: it marks, or deletes,
// what it has published itself.
func (p *Index) WorksOff(w *paths.Walker, write paths.Witness) bool {
	return slices.ContainsFunc(write.Effect.Names(), func(t string) bool {
		return slices.ContainsFunc(p.polled[t], func(p Poller) bool {
			return slices.ContainsFunc(write.Path[1:], func(l paths.Level) bool { return l.Func == p.Func })
		})
	})
}

// way is what values at the end of some calls are asked with.
func way(w *paths.Walker, path []paths.Level) *paths.Way {
	if w.Provenance == nil {
		w.Provenance = valueflow.NewProvenance(w.Prog.Values)
	}
	return &paths.Way{Path: path, From: w.Provenance}
}

// finds reports whether a read may hand back a row in which some columns were set, and which
// of their values it asks for.
func finds(w *paths.Walker, r Reading, sets []valueflow.Assignment) (found bool, in []string) {
	path := make([]paths.Level, len(r.Path))
	for i, c := range r.Path {
		path[i] = paths.Level(c)
	}
	way := way(w, path)
	columns, of := store.Conditions(r.Effect)
	for _, s := range sets {
		var asked []string
		known := true
		for _, c := range columns {
			if !store.SameColumn(s.Name, c.Name) {
				continue
			}
			values := valuesOf(way, c, of)
			switch {
			case c.Op == "is" && c.From == sqltext.FromNull && s.From.Has(ir.FromFresh):
				return false, nil
			case c.Op != "=" && c.Op != "in" || len(values) == 0:
				known = false
			}
			asked = append(asked, values...)
		}
		if !known || len(asked) == 0 || s.From != ir.FromConst || len(s.Consts) == 0 {
			continue
		}
		same := slices.DeleteFunc(slices.Clone(s.Consts), func(v string) bool { return !hasFold(asked, v) })
		if len(same) == 0 {
			return false, nil
		}
		in = append(in, same...)
	}
	return true, in
}

// valuesOf are the constants that a column is compared with, nil where these aren't known.
func valuesOf(way *paths.Way, c sqltext.Column, of func(sqltext.Column) *ir.Lineage) []string {
	if c.From == sqltext.FromLiteral {
		return []string{c.Literal}
	}
	if o := of(c); c.From == sqltext.FromParam && way.Sources(o) == ir.FromConst {
		return way.Consts(o)
	}
	return nil
}

func hasFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}
