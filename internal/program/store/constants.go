package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// StoredValues indexes the constants that a program assigns to the columns and
// fields of existing entities.
type StoredValues struct {
	of map[string][]storedValue
	// flags are the fields of a type that each function sets to true.
	flags map[string]map[*ir.Func][]string
}

type storedValue struct {
	table      ir.TableID
	value, pkg string
}

// CollectStoredValues returns the constants that the program assigns to existing
// rows and entities.
func CollectStoredValues(prog *ir.Program, a *valueflow.Tracer) *StoredValues {
	out := &StoredValues{of: map[string][]storedValue{}, flags: map[string]map[*ir.Func][]string{}}
	for f := range prog.All() {
		for _, x := range f.Assigns {
			if !x.Initializes && x.Const != "" {
				out.add(f, ir.TableLike(x.Owner), x.Field, x.Const)
				if x.Const == "true" {
					out.flag(x.Owner, f, x.Field)
				}
			}
		}
		for n := range f.Calls() {
			for i := range n.Effects {
				if e := &n.Effects[i]; e.Kind == catalog.Write {
					out.update(a, f, e)
				}
			}
			if n.SQLArgs() != nil {
				for _, e := range classify.PassedEffects(n) {
					out.update(a, f, &e)
				}
			}
		}
	}
	return out
}

func (v *StoredValues) update(a *valueflow.Tracer, f *ir.Func, e *ir.Effect) {
	if e.Statement == nil || e.Statement.Verb != sqltext.VerbUpdate {
		return
	}
	for _, c := range e.Statement.Set {
		switch c.From {
		case sqltext.FromLiteral:
			v.add(f, e.KnownTable(), c.Name, c.Literal)
		case sqltext.FromParam:
			for _, x := range a.ConstsAt([]ir.Call{{Func: f}}, e.LineageOf(c)) {
				v.add(f, e.KnownTable(), c.Name, x)
			}
		}
	}
}

func (v *StoredValues) add(f *ir.Func, table ir.TableID, column, value string) {
	key, x := heuristic.Normalize(column), storedValue{table, value, f.Package}
	if !slices.Contains(v.of[key], x) {
		v.of[key] = append(v.of[key], x)
	}
}

// Others returns the constants other than consts that the packages selected by in
// may store in column of table, or in the matching field of its row type.
func (v *StoredValues) Others(table, column string, consts []string, in func(pkg string) bool) []string {
	like := ir.TableLike(table)
	var out []string
	for _, x := range v.of[heuristic.Normalize(column)] {
		if like.Resembles(x.table) && in(x.pkg) && !slices.Contains(consts, x.value) {
			out = append(out, x.value)
		}
	}
	return out
}

// In returns the constants that the packages selected by of store in column of
// table, or in the matching field of its row type.
func (v *StoredValues) In(table, column string, of func(pkg string) bool) []string {
	like := ir.TableLike(table)
	var out []string
	for _, x := range v.of[heuristic.Normalize(column)] {
		if like.IsLikely(x.table) && of(x.pkg) && !slices.Contains(out, x.value) {
			out = append(out, x.value)
		}
	}
	return out
}

func (v *StoredValues) flag(owner string, f *ir.Func, field string) {
	if v.flags[owner] == nil {
		v.flags[owner] = map[*ir.Func][]string{}
	}
	list := append(v.flags[owner][f], field)
	slices.Sort(list)
	v.flags[owner][f] = slices.Compact(list)
}

// Contradicted reports whether another function sets an overlapping but different
// set of the state flags that f sets on type owner. For example, both set Finished
// but only one sets Failed. Disjoint flags commute. isState selects the state
// flags, and in the packages to search.
func (v *StoredValues) Contradicted(owner string, f *ir.Func, isState, in func(string) bool) bool {
	only := func(list []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return !isState(s) })
	}
	mine := only(v.flags[owner][f])
	for g, list := range v.flags[owner] {
		if other := only(list); g != f && in(g.Package) && !slices.Equal(mine, other) && slices.ContainsFunc(other, func(s string) bool { return slices.Contains(mine, s) }) {
			return true
		}
	}
	return false
}
