package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks that a write stores the version which its guard compares.

// neverStores reports whether the delivery copies data from the message, and is known to leave the
// version column as it is.
func (q *orderingQuery) neverStores(column string) bool {
	switch {
	case !q.isVersion(column), !q.copiesMessage(), !q.o.Leaves(column):
		return false
	case heuristic.WriteTimeColumn.Matches(column) && !q.o.Proposed(column).IsOnlyMessage(): // a trigger or the ORM may set it
		return false
	}
	mayStore := func(e *ir.Effect) bool {
		if !paths.IsWrite(e) || isPlainInsert(e) || !maySameTable(e.Table, q.tableName) {
			return false
		}
		names, all := e.Columns()
		return !all || slices.ContainsFunc(names, func(name string) bool { return sameField(name, column) })
	}
	write := q.chain.Path[len(q.chain.Path)-1]
	return !q.finder.changesOnPath(q.chain.Path, func(t *footprint) bool {
		return slices.ContainsFunc(t.statements, func(at paths.Frame) bool { return at != write && at.Node.HasEffect(mayStore) })
	})
}

// checkOperand returns the result for a sound comparison, which must be with the value that the write stores.
func (q *orderingQuery) checkOperand(x inequality) Ordering {
	column, other := x.stored.Field, x.other
	switch {
	case other == "" && (x.isStored || q.isState(column)): // states are compared by their ranks
		return provenComparison(column)
	case other == "":
		return unreadComparison(column)
	case !q.isVersion(column), q.isVersion(other), heuristic.DomainTimeColumn.Matches(other), heuristic.WriteTimeColumn.Matches(other):
		return unreadComparison(column) // such as the previous version, or the end of a lease
	}
	return faulty(ComparesOtherValue, column)
}

// otherOperand returns the column or field that c compares with, if the write stores another value in
// the column of c. Otherwise it returns "".
func (q *orderingQuery) otherOperand(c store.Condition) string {
	if c.From == sqltext.FromExcluded && !sameField(c.Ref, c.Name) {
		return c.Ref
	}
	if own := columnIndex(q.o.Set, c.Name); own >= 0 && c.Param > 0 && q.o.Set[own].Param != c.Param {
		for _, other := range slices.Concat(q.o.Set, q.o.Compared) {
			if other.Param == c.Param && other.Name != c.Name {
				return other.Name
			}
		}
	}
	return q.otherField(c.Name, q.chain.Path, c.Value)
}

// otherField is like otherOperand for a value at the end of path. It looks for a function in which
// that and the stored value are two fields of the decoded message.
func (q *orderingQuery) otherField(column string, path []ir.Call, operand *ir.Lineage) string {
	values, write := q.chain.Tracer, q.chain.Path
	for level := 0; level < min(len(path), len(write)) && path[level].Func == write[level].Func; level++ {
		compared, stored := values.InputsAt(path[level:], operand), values.InputsAt(write[level:], q.o.ValueOf(column))
		stored.Rest &^= ir.FromStored // a loaded entity has held the old value too
		if !areDistinct(compared, stored) {
			continue
		}
		whole := &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefParam, Index: compared.Params[0].Index}}}
		if assigned, _ := values.FieldsAt(write[:level+1], whole); len(assigned) == 0 { // otherwise a caller may put one value in both
			return compared.Params[0].Field
		}
	}
	return ""
}

// storesOperand reports whether the write stores in the column of c the value that c compares it with.
func (q *orderingQuery) storesOperand(c store.Condition) bool {
	if c.From == sqltext.FromExcluded {
		return sameField(c.Ref, c.Name)
	}
	if own := columnIndex(q.o.Set, c.Name); own >= 0 && c.Param > 0 && q.o.Set[own].Param == c.Param {
		return true
	}
	return q.stores(c.Name, q.chain.Path, c.Value)
}

// stores is like storesOperand for a value at the end of path. It looks for a function on both paths
// in which the stored value has all the inputs of the operand. It may have more, as the field of a
// loaded entity does.
func (q *orderingQuery) stores(column string, path []ir.Call, operand *ir.Lineage) bool {
	values, write, value := q.chain.Tracer, q.chain.Path, q.o.ValueOf(column)
	inputs := func(path []ir.Call, o *ir.Lineage) *ir.Lineage {
		in := values.InputsAt(path, o)
		return &ir.Lineage{Sources: in.Rest, Refs: in.Params}
	}
	// A function that decodes the message has it from no parameter, so its own values are compared too.
	locals := func(path []ir.Call, o *ir.Lineage) *ir.Lineage {
		if len(path) == 1 {
			return o.Flatten()
		}
		inCallee := inputs(path[1:], o)
		out := &ir.Lineage{Sources: inCallee.Sources}
		for _, param := range inCallee.Refs {
			out.Add(path[0].Node.ArgumentLineage(param).Flatten())
		}
		return out
	}
	for level := 0; level < min(len(path), len(write)) && path[level].Func == write[level].Func; level++ {
		compared, stored := path[level:], write[level:]
		if includes(inputs(stored, value), inputs(compared, operand)) ||
			includes(locals(stored, value), locals(compared, operand)) {
			return true
		}
	}
	return false
}

// includes reports whether part names its inputs, and whole has them all.
func includes(whole, part *ir.Lineage) bool {
	switch {
	case whole == nil, part == nil, !whole.Sources.Has(part.Sources &^ ir.FromConst):
		return false
	case len(part.Refs) == 0:
		return part.MessageField != "" && part.MessageField == whole.MessageField
	}
	return !slices.ContainsFunc(part.Refs, func(r ir.LineageRef) bool { return !slices.Contains(whole.Refs, r) })
}
