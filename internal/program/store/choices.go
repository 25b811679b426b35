package store

import (
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// withChoicesAsCondition returns an overwrite whose condition is the test that all the choices of s
// make. It returns nil if they differ, or if one of the other assignments, those of o, may
// store something older.
func (o *Overwrite) withChoicesAsCondition(s *sqltext.Statement, a FieldResolver) *Overwrite {
	if len(s.Choices) == 0 || slices.ContainsFunc(o.Sets, o.mayRegress) {
		return nil
	}
	isSame := func(x, y sqltext.Column) bool { // each question mark has a number of its own
		sameOperand := reflect.DeepEqual(o.lineage(x), o.lineage(y))
		x.Param = y.Param
		return x == y && sameOperand
	}
	test, plain := s.Choices[0].When, *s
	plain.Choices, plain.Set, plain.ConflictSet = nil, slices.Clone(s.Set), slices.Clone(s.ConflictSet)
	plain.Compared, plain.ConflictCompared = slices.Concat(s.Compared, test), slices.Concat(s.ConflictCompared, test)
	assigned := plain.Set
	if o.Upsert {
		assigned = plain.ConflictSet
	}
	for _, c := range s.Choices {
		i := slices.IndexFunc(assigned, func(set sqltext.Column) bool { return set.Name == c.Name })
		if i < 0 || !slices.EqualFunc(c.When, test, isSame) {
			return nil
		}
		assigned[i] = c.Column
	}
	return statementOverwrite(o.effect, &plain, o.lineage, a)
}

// mayRegress reports whether a late message may store an older value by set, one of the assignments of o.
func (o *Overwrite) mayRegress(set valueflow.Assignment) bool {
	hasDefault := func(c sqltext.Column) bool { return c.Name == set.Name && c.SelectsOperand() }
	switch {
	case set.From&^ir.FromConst == ir.FromNondeterministic: // the current time
		return false
	case set.From == ir.FromConst && len(set.Consts) == 0: // with nil, COALESCE($3, closed_at) keeps the column
		return !slices.ContainsFunc(o.Set, hasDefault)
	}
	return true
}

// choosesInput reports whether the assignment c of s either keeps its column, or stores a value
// that does not depend on stored data. A second run then adds nothing to the first.
func choosesInput(e *ir.Effect, s *sqltext.Statement, c sqltext.Column, a Resolver) bool {
	i := slices.IndexFunc(s.Choices, func(choice sqltext.Choice) bool { return choice.Name == c.Name })
	if i < 0 {
		return false
	}
	// A test of a total may pass only in the second run.
	testsTotal := func(test sqltext.Column) bool { return slices.Contains(IncrementedColumns(e), test.Name) }
	value := upsertColumns(&sqltext.Statement{Set: s.Set, ConflictSet: []sqltext.Column{s.Choices[i].Column}})[0]
	isInput := !isComputed(value) && a.Sources(e.LineageOf(value))&(ir.FromStored|ir.FromUnknown) == 0
	return isInput && !slices.ContainsFunc(s.Choices[i].When, testsTotal)
}
