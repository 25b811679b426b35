package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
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
