package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file relates the statements of one delivery to each other: which of them comes first, and
// whether they are about the same row.

// A step is a call of a library, given by the path that leads to it.
type step []ir.Call

func (s step) node() *ir.Node { return s[len(s)-1].Node }

// effect returns the first effect of s, which is empty if it has none.
func (s step) effect() *ir.Effect {
	if effects := EffectsOf(s.node()); len(effects) > 0 {
		return &effects[0]
	}
	return new(ir.Effect)
}

// Changes returns the accesses other than lookups that a call makes. Unlike [Checks.Accesses], it
// omits the callbacks that other calls pass to the same helper.
func (cd *code) Changes(at ir.Call) (changes []Access) {
	for _, s := range cd.stepsBelow([]ir.Call{at}, cd.indexed(stepKind{class: changeSteps}, func(x Access) bool { return !isLookup(x) })) {
		changes = append(changes, cd.checks.Accesses(s[len(s)-1].Func, s.node())...)
	}
	return slices.DeleteFunc(changes, isLookup)
}

// queriesOf returns the steps of the delivery of chain that may read r.
func (cd *code) queriesOf(chain *paths.Chain, r valueflow.Read) []step {
	kind := stepKind{class: querySteps, statement: r.Statement, table: r.TableID()}
	return cd.stepsWith(chain, cd.indexed(kind, func(x Access) bool {
		switch {
		case x.Effect == nil:
			return false
		case r.Statement != nil && x.Node.HasEffect(func(e *ir.Effect) bool { return e.Statement == r.Statement }):
			return true
		}
		isExact := r.Statement != nil && !r.Statement.Partial && x.Effect.Statement != nil && len(x.Node.Variants()) == 0
		return !isExact && isLookup(x) && x.Effect.TableID().Resembles(kind.table)
	}))
}

// mayMiss reports whether a delivery can get to next without having run s, as far as the function
// in which their paths part shows.
func (s step) mayMiss(next step) bool {
	i := ir.Fork(s, next)
	if i < 0 {
		return false
	}
	g, first, second := cfg.GraphOf(s[i].Func), s[i].Node, next[i].Node
	isOnEveryPath := first.InLoop || g.Dominates(g.BlockOf(first), g.BlockOf(second))
	return first.Kind != ir.NodeCall || !g.Precedes(first, second) || !isOnEveryPath
}

// mayFollow reports whether one delivery may run s after first.
func (s step) mayFollow(first step) bool {
	i := ir.Fork(first, s)
	return i >= 0 && runsBefore(first[i].Node, s[i])
}

// areApart reports whether two steps are known not to share a transaction.
func (cd *code) areApart(a, b step) bool {
	return paths.TransactionsOf(cd.prog).Share(a, b) == paths.Apart
}

// An operand is a value in the last function of a path.
type operand struct {
	path  []ir.Call
	value *ir.Lineage
}

func (cd *code) sourcesOf(x operand) ir.Sources { return cd.tracer.At(x.path, x.value) }

// inputsOf expresses x by the parameters of the function at the given level of its path.
func (cd *code) inputsOf(x operand, level int) *ir.Lineage {
	in := cd.tracer.InputsAt(x.path[level:], x.value)
	return &ir.Lineage{Sources: in.Rest, Refs: in.Params}
}

// localsOf expresses x by the values of that function. One that decodes the message has it from no parameter.
// A sum stands for its operands.
func (cd *code) localsOf(x operand, level int) *ir.Lineage {
	out := new(ir.Lineage)
	if level == len(x.path)-1 {
		out.Add(x.value.Flatten())
	} else {
		inCallee := cd.inputsOf(x, level+1)
		out.Sources = inCallee.Sources
		for _, param := range inCallee.Refs {
			out.Add(x.path[level].Node.ArgumentLineage(param).Flatten())
		}
	}
	isSum := func(r ir.LineageRef) bool { return r.Kind == ir.RefDelta && r.Index < len(x.path[level].Func.Deltas) }
	for i := 0; i < len(out.Refs); i++ { // an operand may be a sum too
		if isSum(out.Refs[i]) {
			out.Add(x.path[level].Func.Deltas[out.Refs[i].Index].All)
		}
	}
	out.Refs = slices.DeleteFunc(out.Refs, isSum)
	return out
}

// fieldsOf returns the names of the fields that x is made of, in the outermost function that selects them all.
func (cd *code) fieldsOf(x operand) []string { return slicex.Map(cd.fieldPathsOf(x), lastElement) }

// fieldPathsOf is like fieldsOf, but includes the fields that lead to each.
func (cd *code) fieldPathsOf(x operand) []string {
	for level := range x.path {
		for _, local := range []*ir.Lineage{cd.inputsOf(x, level), cd.localsOf(x, level)} {
			var names []string
			if local.Sources.Has(ir.FromMessage) {
				names = append(names, local.MessageField())
			}
			for _, r := range local.Refs {
				names = append(names, r.Field)
			}
			if len(names) > 0 && !slices.Contains(names, "") {
				return names
			}
		}
	}
	return nil
}

// carries reports whether, in some function on both paths, whole has all the inputs of part. It may
// have more, as the field of a loaded entity does.
func (cd *code) carries(whole, part operand) bool {
	for level := range min(len(whole.path), len(part.path)) {
		switch {
		case whole.path[level].Func != part.path[level].Func:
			return false
		case includes(cd.inputsOf(whole, level), cd.inputsOf(part, level)),
			includes(cd.localsOf(whole, level), cd.localsOf(part, level)):
			return true
		}
	}
	return false
}

// hasNamedInputs reports whether the inputs of x are known by name. Otherwise nothing carries x, not even x.
func (cd *code) hasNamedInputs(x operand) bool { return cd.carries(x, x) }

// haveSameInputs reports whether x and y carry each other.
func (cd *code) haveSameInputs(x, y operand) bool { return cd.carries(x, y) && cd.carries(y, x) }

// includes reports whether part names its inputs, and whole has them all.
func includes(whole, part *ir.Lineage) bool {
	switch {
	case whole == nil, part == nil, !whole.Sources.Has(part.Sources &^ ir.FromConst):
		return false
	case len(part.Refs) == 0:
		return part.MessageField() != "" && part.MessageField() == whole.MessageField()
	}
	return !slices.ContainsFunc(part.Refs, func(r ir.LineageRef) bool { return !slices.Contains(whole.Refs, r) })
}

// differ reports whether x and y are different parts of the message, or only one of them is generated.
// A stored value, such as the ID of a loaded row, may equal any other.
func (cd *code) differ(x, y operand) bool {
	fromX, fromY := cd.sourcesOf(x), cd.sourcesOf(y)
	if !fromX.IsOnlyMessage() || !fromY.IsOnlyMessage() {
		return isClock(fromX) != isClock(fromY)
	}
	areNamed := x.path[0].Func == y.path[0].Func && cd.hasNamedInputs(x) && cd.hasNamedInputs(y)
	return areNamed && !cd.carries(x, y) && !cd.carries(y, x)
}

// A rowColumn is a column with the value that it has in the row of a step.
type rowColumn struct {
	sqltext.Column
	operand
}

// row returns the values by which s selects its row, or those that it inserts.
func (s step) row() (columns []rowColumn) {
	e := s.effect()
	if e.Statement != nil && e.Statement.Verb == sqltext.VerbInsert {
		return s.assignments()
	}
	for _, c := range store.FilterOf(e).Comparisons {
		if c.Op == "=" && c.Bypass == sqltext.NoBypass {
			columns = append(columns, rowColumn{c.Column, operand{s, c.Value}})
		}
	}
	return columns
}

// assignments returns what the SQL text of s stores.
func (s step) assignments() (columns []rowColumn) {
	if e := s.effect(); e.Statement != nil {
		for _, c := range e.Statement.Set {
			columns = append(columns, rowColumn{c, operand{s, e.LineageOf(c)}})
		}
	}
	return columns
}

// hasOtherRow reports whether two steps on one table appear to be about different rows.
func (cd *code) hasOtherRow(a, b step) bool {
	rowA, rowB := a.row(), b.row()
	if len(rowA) == 1 && len(rowB) == 1 && rowA[0].Name != rowB[0].Name { // one value cannot be both keys
		return cd.haveSameInputs(rowA[0].operand, rowB[0].operand)
	}
	return anyColumn(rowA, rowB, func(x, y rowColumn) bool { return cd.differ(x.operand, y.operand) })
}

// mayHaveOtherRow is like hasOtherRow, but also doubts a key that only one step takes from a constant,
// or from a reference in a loaded row:
//
//	SELECT status, parent_id FROM orders WHERE id = $1
//	UPDATE orders SET status = 'paid' WHERE id = $1 -- where $1 is parent_id
func (cd *code) mayHaveOtherRow(first, second step) bool {
	reads := func(c rowColumn) []valueflow.Read { return cd.tracer.ReadsAt(c.path, c.value) }
	isReference := func(c rowColumn) bool {
		return cd.sourcesOf(c.operand) == ir.FromStored && !slices.ContainsFunc(reads(c), func(r valueflow.Read) bool {
			return r.Field == "" || sameField(r.Field, c.Name) || heuristic.PrimaryKeyColumn.Matches(r.Field)
		})
	}
	mayDiffer := func(x, y rowColumn) bool {
		fromX, fromY := cd.sourcesOf(x.operand), cd.sourcesOf(y.operand)
		if isReference(y) {
			return !slices.ContainsFunc(reads(y), func(r valueflow.Read) bool { return slices.Contains(reads(x), r) })
		}
		return isReference(x) && !fromY.Has(ir.FromStored) || fromX.IsOnlyMessage() && fromY == ir.FromConst
	}
	return cd.hasOtherRow(first, second) || anyColumn(first.row(), second.row(), mayDiffer)
}

// anyColumn reports whether a and b have a column in common whose values satisfy match.
func anyColumn(a, b []rowColumn, match func(x, y rowColumn) bool) bool {
	return slices.ContainsFunc(a, func(x rowColumn) bool {
		return slices.ContainsFunc(b, func(y rowColumn) bool { return x.Name == y.Name && match(x, y) })
	})
}
