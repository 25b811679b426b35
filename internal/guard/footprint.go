package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// changes is what a handler changes, of all that its functions do.
func (w *Finder) changes(f *ir.Func) *tables {
	if got, ok := w.changing[f.Symbol]; ok {
		return got
	}
	t := &tables{w: w, seen: map[string]bool{}, read: map[string]bool{}, written: map[string]bool{}, columns: map[string][]string{}, refusing: map[string]bool{}}
	t.add(f, maxTablesDepth)
	t.both = t.unknown
	for name := range t.written {
		t.both = t.both || t.read[name]
	}
	w.changing[f.Symbol] = t
	return t
}

// steady reports whether a branch asks only for columns that a handler never sets: what
// they say is the same for a second delivery.
func (t *tables) steady(reads []valueflow.Read) bool {
	return t != nil && len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool { return r.Field == "" || t.mayChange(r) })
}

// writes: what is asked of a store is kept in a table that the handler writes.
func (t *tables) writes(x Touch) bool {
	return t != nil && slices.ContainsFunc(x.Names, func(name string) bool { return t.written[plainTable(name)] })
}

// mayChange: some write sets the column, or columns of its table that are not known.
func (t *tables) mayChange(r valueflow.Read) bool {
	table := cmp.Or(r.Table, r.Entity)
	if i := strings.LastIndexByte(r.Field, '.'); i >= 0 { // a row that came with it
		table = r.Field[:i]
	}
	table = plainTable(table[strings.LastIndexByte(table, '.')+1:])
	return slices.ContainsFunc(append(t.columns[heuristic.PlainName(r.Field)], t.columns[""]...), func(name string) bool {
		return name == "" || table == "" || strings.Contains(name, table) || strings.Contains(table, name)
	})
}

// The bounds of what is looked through.
const (
	maxTablesDepth = 12
	maxTablesFuncs = 400
)

// tables are what functions read and write.
type tables struct {
	w             *Finder
	seen          map[string]bool
	read, written map[string]bool
	// unknown: some of it can't be told.
	unknown bool
	// both: a table is read and written.
	both bool
	// columns are those that are set, with their tables; of those under "" any may be.
	columns map[string][]string
	// refusing remembers which functions fail on what is changed.
	refusing map[string]bool
}

func (t *tables) add(f *ir.Func, depth int) {
	if t.seen[f.Symbol] {
		return
	}
	if t.seen[f.Symbol] = true; depth == 0 || len(t.seen) > maxTablesFuncs {
		t.unknown = true
		t.set("", "")
		return
	}
	for _, a := range f.Assigns {
		t.set(a.Field, a.Owner)
	}
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		if n.Entry != nil {
			t.unknown = t.unknown || remembers(n.Entry.Kind)
		}
		for i := range n.Effects {
			t.effect(&n.Effects[i])
		}
		for _, g := range t.w.Below(f, n) {
			t.add(g, depth-1)
		}
	}
}

// remembers: stores beside the tables keep what a handler has done as well.
func remembers(k catalog.Kind) bool {
	switch k {
	case catalog.Dedupe, catalog.Recall, catalog.Remember, catalog.Forget, catalog.Script:
		return true
	}
	return false
}

func (t *tables) effect(e *ir.Effect) {
	name := plainTable(e.Table)
	switch e.Kind {
	case catalog.Write:
		t.unknown = t.unknown || name == ""
		t.written[name] = true
		names, all := e.Columns()
		for _, c := range names {
			t.set(c, e.Table)
		}
		if !all {
			t.set("", e.Table)
		}
	case catalog.OutboxWrite:
		t.written[name] = true
	case catalog.Read:
		t.unknown = t.unknown || name == ""
		t.read[name] = true
	}
}

func (t *tables) set(column, table string) {
	column, table = heuristic.PlainName(column), plainTable(table)
	if !slices.Contains(t.columns[column], table) {
		t.columns[column] = append(t.columns[column], table)
	}
}

// ReadsApart reports whether what a function reads, itself and below, is of other tables
// than what it changes there: what it finds then tells nothing of whether it has run
// before. Where a table isn't known the type says what is read, whose method reads.
func ReadsApart(p *model.Program, f *ir.Func) bool {
	t := touched{p: p, read: map[string]bool{}, written: map[string]bool{}, known: true, seen: map[string]bool{}}
	t.visit(f, 7)
	t.known = t.known && len(t.read) > 0
	for name := range t.read {
		t.known = t.known && !t.written[name]
	}
	return t.known
}

// touched are the tables that are read and written, and the types that do so.
type touched struct {
	p             *model.Program
	read, written map[string]bool
	known         bool
	seen          map[string]bool
}

// visit goes down from a function, into the literals that it makes too.
func (t *touched) visit(f *ir.Func, depth int) {
	if f == nil || t.seen[f.Symbol] || !t.known || t.p.Summary.Reach(f.Symbol)&^(ir.Remembering|ir.Storing) == 0 {
		return
	}
	if depth == 0 {
		t.known = false
		return
	}
	t.seen[f.Symbol] = true
	t.add(f)
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
			if v != nil && v.Kind == ir.ValueClosure {
				t.visit(t.p.IR.Funcs[v.Name], depth-1)
			}
		}
		if n.Entry == nil {
			for _, s := range t.p.Calls.Resolve(n).Symbols {
				t.visit(t.p.IR.Funcs[s], depth-1)
			}
		}
	}
}

func (t *touched) add(f *ir.Func) {
	owner := summary.Receiver(f.Symbol)
	for _, n := range f.Nodes {
		if n == nil {
			continue
		}
		for i := range n.Effects {
			e := &n.Effects[i]
			names := e.Names()
			switch e.Kind {
			case catalog.Write:
				for _, name := range append(names, owner) {
					t.written[name] = true
				}
			case catalog.Read:
				if len(names) == 0 {
					names = []string{owner}
				}
				for _, name := range names {
					t.read[name] = true
				}
				t.known = t.known && names[0] != ""
			}
		}
	}
}
