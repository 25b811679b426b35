package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file evaluates the condition of a read or write for one row, in SQL, a query builder or a document.

// Passes returns whether a row meets the condition of e, given whether it passes each comparison.
func Passes(e *ir.Effect, passes func(Comparison) sqltext.Match) sqltext.Match {
	match := sqltext.MayPass
	if e.Data.InRequest || e.Data.Unread != "" {
		match = sqltext.Undecided
	}
	if s, lineage := filterStatement(e); s != nil {
		if match = min(match, evaluate(s.Where, lineage, passes)); s.Partial { // the gap may hold an AND or an OR
			return sqltext.Undecided
		}
	}
	for _, clause := range e.Data.Clauses {
		switch {
		case clause.Kind == ir.ConflictCondition:
			match = min(match, evaluate(parseUpsert(clause.Text).Where, clause.LineageOf, passes))
		case clause.Kind == "where" && clause.Text == "":
			match = min(match, passesDocument(clause, passes))
		}
	}
	return match
}

// Changes is like [Passes], but also fails if a CASE keeps the column as it is. Unless the write e assigns a
// state to that column, it fails if a CASE keeps each state that it does assign.
func Changes(e *ir.Effect, column string, passes func(Comparison) sqltext.Match) sqltext.Match {
	match := Passes(e, passes)
	s, lineage := filterStatement(e)
	if s == nil {
		return match
	}
	sets := s.Updates()
	if i := slices.IndexFunc(sets, func(set sqltext.Column) bool { return set.Name == column }); i >= 0 && heuristic.StateColumn.Matches(column) {
		sets = sets[i : i+1]
	}
	var changes []sqltext.Match
	for _, set := range sets {
		switch i := slices.IndexFunc(s.Branchings, func(b sqltext.Branching) bool { return b.Name == set.Name }); {
		case !heuristic.StateColumn.Matches(set.Name):
		case i >= 0:
			changes = append(changes, evaluate(s.Branchings[i].Changes, lineage, passes))
		case set.From == sqltext.FromExpr && set.Ref != "": // a function may choose the old value
			changes = append(changes, sqltext.Undecided)
		default:
			changes = append(changes, sqltext.MayPass)
		}
	}
	mayKeepColumn := func(set sqltext.Column) bool {
		return set.Name == column && set.From == sqltext.FromExpr && set.Ref != ""
	}
	switch {
	case len(changes) > 0:
		return min(match, slices.Max(changes))
	case len(s.Branchings) > 0, slices.ContainsFunc(sets, mayKeepColumn): // such as GREATEST(version, $2)
		return min(match, sqltext.Undecided)
	}
	return match
}

func evaluate(f sqltext.Formula, lineage func(sqltext.Column) *ir.Lineage, passes func(Comparison) sqltext.Match) sqltext.Match {
	return f.Evaluate(func(c sqltext.Column) sqltext.Match { return passes(Comparison{Column: c, Value: lineage(c)}) })
}

// passesDocument is like Passes for a document, map or struct. Its comparisons have lost their nesting,
// so several of one field are decided only if they are a list or agree.
func passesDocument(clause ir.Clause, passes func(Comparison) sqltext.Match) sqltext.Match {
	var f Filter
	f.addDocument(clause)
	match := sqltext.MayPass
	if f.Unread > 0 || slices.Contains(f.Names, "$nor") {
		match = sqltext.Undecided
	}
	for _, tests := range slicex.Group(f.Comparisons, func(c Comparison) string { return c.Name }) {
		answers := slicex.Map(tests, passes)
		all := func(ops ...string) bool {
			return !slices.ContainsFunc(tests, func(c Comparison) bool { return !slices.Contains(ops, c.Op) })
		}
		answer := sqltext.Undecided
		switch {
		case all("=", "in"), slices.Min(answers) == slices.Max(answers):
			answer = slices.Max(answers)
		case all("<>", "not in"):
			answer = slices.Min(answers)
		}
		if slices.ContainsFunc(tests, func(c Comparison) bool { return c.Bypass != sqltext.NoBypass }) {
			answer = max(answer, sqltext.Undecided)
		}
		match = min(match, answer)
	}
	return match
}
