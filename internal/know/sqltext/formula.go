package sqltext

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// A Formula is a condition with its structure, so that it can be evaluated for a given row.
// Negations are part of its comparisons. The zero value admits every row.
type Formula struct {
	Form Form
	// Operands belong to AllOf and AnyOf, and Comparison to Compares.
	Operands   []Formula
	Comparison *Column
}

// A Form is the outermost operation of a [Formula].
type Form uint8

// The forms.
const (
	AllOf Form = iota
	AnyOf
	Compares
	NotUnderstood
)

// A Match says whether a row passes a condition. The order makes min a conjunction, and max a disjunction.
type Match uint8

// The matches.
const (
	Fails Match = iota
	Undecided
	// MayPass means that the row passes for some parameters, or for some values in its other columns.
	MayPass
)

// Evaluate returns whether a row passes f, given whether it passes each comparison.
func (f Formula) Evaluate(passes func(Column) Match) Match {
	switch f.Form {
	case Compares:
		return passes(*f.Comparison)
	case AnyOf:
		match := Fails
		for _, operand := range f.Operands {
			match = max(match, operand.Evaluate(passes))
		}
		return match
	case AllOf:
		match := MayPass
		for _, operand := range f.Operands {
			match = min(match, operand.Evaluate(passes))
		}
		return match
	}
	return Undecided
}

// Comparisons returns all the comparisons in f.
func (f Formula) Comparisons() (list []Column) {
	if f.Form == Compares {
		return []Column{*f.Comparison}
	}
	for _, operand := range f.Operands {
		list = append(list, operand.Comparisons()...)
	}
	return list
}

// Combine returns the conjunction or disjunction of the operands.
func Combine(form Form, operands ...Formula) Formula {
	if len(operands) == 1 {
		return operands[0]
	}
	return Formula{Form: form, Operands: operands}
}

// FormulaOf returns the formula that consists of c.
func FormulaOf(c Column) Formula { return Formula{Form: Compares, Comparison: &c} }

// constantFormula returns the formula that always holds, or the one that never does.
func constantFormula(holds bool) Formula { return Formula{Form: negatedIf(!holds, AllOf)} }

// negatedIf applies De Morgan's laws to AllOf or AnyOf.
func negatedIf(not bool, form Form) Form {
	if not {
		return AllOf + AnyOf - form
	}
	return form
}

// formula reads the condition s, or its negation.
func (r *reader) formula(s span, not bool, depth int) Formula {
	s = r.bare(s)
	read := func(operand span) Formula { return r.formula(operand, not, depth+1) }
	switch first, conjuncts := r.at(s.lo).up, r.conjuncts(s); {
	case s.empty(), depth > 2*limit.ConditionNesting.Max(), r.query(s.lo), r.find(s, "XOR") < s.hi:
		return Formula{Form: NotUnderstood}
	case r.find(s, "OR") < s.hi:
		return Combine(negatedIf(not, AnyOf), slicex.Map(r.split(s, "OR"), read)...)
	case len(conjuncts) > 1:
		return Combine(negatedIf(not, AllOf), slicex.Map(conjuncts, read)...)
	case first == "NOT":
		return r.formula(span{s.lo + 1, s.hi}, !not, depth+1)
	case s.hi-s.lo == 1 && oneOf(first, "TRUE", "FALSE"):
		return constantFormula((first == "TRUE") != not)
	case first == "CASE" && r.next(s.lo) == s.hi:
		return r.caseFormula(s, read, constantFormula(false), depth)
	}
	c := conditions{reader: r}
	c.comparison(s, not)
	return r.joinComparisons(s, c.out)
}

// conjuncts splits s at each AND that is not part of a BETWEEN.
func (r *reader) conjuncts(s span) (list []span) {
	for _, part := range r.split(s, "AND") {
		last := len(list) - 1
		if last >= 0 && r.find(list[last], "BETWEEN") < list[last].hi && r.find(list[last], "AND") == list[last].hi {
			list[last].hi = part.hi
		} else {
			list = append(list, part)
		}
	}
	return list
}

// joinComparisons returns the formula of the single term s, which has the given comparisons.
func (r *reader) joinComparisons(s span, comparisons []Column) Formula {
	if len(comparisons) > 0 {
		form := AllOf
		if comparisons[0].Op == "in" {
			form = AnyOf
		}
		return Combine(form, slicex.Map(comparisons, FormulaOf)...)
	}
	read := r.leaves(s)
	isStored := func(p path) bool { return !r.excluded(p.qualifier) }
	if read.query || read.gap || slices.ContainsFunc(read.cols, isStored) {
		return Formula{Form: NotUnderstood}
	}
	if len(read.params) > 0 && len(read.literals) > 0 { // $2 = 'paid' admits one transition, rather than a state
		return Formula{Form: NotUnderstood}
	}
	return Formula{} // it only tests parameters, which may have any values
}

// caseFormula returns the condition under which the CASE or IF in s yields a result for which holds does.
// missing stands for an absent ELSE.
func (r *reader) caseFormula(s span, holds func(result span) Formula, missing Formula, depth int) Formula {
	tests, results := r.branches(s)
	test := func(s span, not bool) Formula { return r.formula(s, not, depth+1) }
	if r.is(s.lo, "CASE") && !r.is(s.lo+1, "WHEN") && len(tests) > 0 { // CASE status WHEN 'paid' THEN ...
		operand := tests[0]
		tests = tests[1:]
		test = func(value span, not bool) Formula {
			c := conditions{reader: r}
			c.pair(operand, value, "=", not)
			return r.joinComparisons(operand, c.out)
		}
	}
	if len(tests) == 0 || len(results) < len(tests) || len(tests) > limit.TableElements.Max() {
		return Formula{Form: NotUnderstood}
	}
	rest := missing
	if len(results) > len(tests) {
		rest = holds(results[len(tests)])
	}
	for i, when := range slices.Backward(tests) {
		rest = Combine(AnyOf, Combine(AllOf, test(when, false), holds(results[i])), Combine(AllOf, test(when, true), rest))
	}
	return rest
}

// changeFormula returns the condition under which the value s is not simply the column own.
func (r *reader) changeFormula(s span, own string, depth int) Formula {
	s = r.trim(s)
	if tests, _ := r.branches(s); len(tests) > 0 && depth <= limit.ConditionNesting.Max() {
		return r.caseFormula(s, func(result span) Formula { return r.changeFormula(result, own, depth+1) }, Formula{}, depth)
	}
	p, _ := r.copiedColumn(s)
	return constantFormula(!r.own(s, own) || r.excluded(p.qualifier))
}

// picksOwnRows reports whether the query in group g chooses the rows of the statement, rather than
// asking about other rows of its table.
func (r *reader) picksOwnRows(g int) bool {
	_, hasFrom := r.from[r.paren]
	switch before := r.at(g - 1).up; {
	case r.is(g-2, "NOT"):
		return false
	case before == "EXISTS": // SELECT EXISTS (SELECT ...)
		return r.st.Verb == VerbSelect && !hasFrom
	default:
		return oneOf(before, "IN", "=", "AS", "MATERIALIZED", "FROM", "JOIN", "ANY", "ARRAY")
	}
}
