package store

import (
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file answers one question: does an update change what its own condition tests, so
// that a second run does nothing? Its callers need different degrees of certainty.
//
//	                                          IsStateTransition  RejectsRepeat  MayChangeOwnCondition
//	SET c = 'b'     WHERE c = 'a'             yes                yes            yes
//	SET seq = $2    WHERE seq < $2            no                 yes            yes
//	SET c = $2      WHERE version < $3        no                 yes            no
//	SET c = 'b'     WHERE c = 'b'             no                 no             yes
//	SET n = n - $2  WHERE n >= $2             no                 no             no

// IsStateTransition reports whether e is an update that requires a state and replaces it,
// so that only the first of several attempts takes effect. Such an update serves as a claim.
func IsStateTransition(e *ir.Effect) bool {
	s := StatementOf(e)
	if _, ok := excludedNewState(e); ok {
		return true
	}
	if s == nil {
		return e.Op == catalog.Update && replacesStateField(e)
	}
	return s.Verb == sqltext.VerbUpdate && slices.ContainsFunc(sqltext.MayReject(s.Set, s.Compared), func(c sqltext.Column) bool {
		return slices.ContainsFunc(s.Set, func(set sqltext.Column) bool { return leavesState(c, set) })
	})
}

// leavesState reports whether the assignment set replaces the value that c requires.
func leavesState(c, set sqltext.Column) bool {
	switch {
	case set.Name != c.Name, set.From == sqltext.FromDelta:
		return false
	case c.Op == "<>", c.Op == "not in": // it requires any state but the new one
		return c.From == sqltext.FromLiteral && set.From == sqltext.FromLiteral && c.Literal == set.Literal
	case c.Op != "=" && c.Op != "in" && c.Op != "is":
		return false
	case c.From == sqltext.FromLiteral && c.Literal != set.Literal:
		return true
	case c.From == sqltext.FromNull && set.From != sqltext.FromNull:
		return true
	}
	return heuristic.StateColumn.Matches(c.Name) // the values are not known to differ
}

// replacesStateField is IsStateTransition for an update whose assignments are a map or struct.
func replacesStateField(e *ir.Effect) bool {
	compared, _ := Conditions(e)
	return slices.ContainsFunc(compared, func(c sqltext.Column) bool {
		requiresState := (c.Op == "=" || c.Op == "in") && heuristic.StateColumn.Matches(c.Name)
		return requiresState && slices.ContainsFunc(e.Data.Whole.FieldNames(), func(field string) bool { return SameColumn(field, c.Name) })
	})
}

// excludedNewState returns the condition by which the update e excludes the state that it stores,
// as in Where("status <> ?", paid).Update("status", paid).
func excludedNewState(e *ir.Effect) (Comparison, bool) {
	s, lineage := filterStatement(e)
	if s == nil || e.Op != catalog.Update {
		return Comparison{}, false
	}
	valueOf := func(c sqltext.Column) *ir.Lineage {
		switch c.From {
		case sqltext.FromLiteral:
			return &ir.Lineage{Sources: ir.FromConst, Consts: []string{c.Literal}}
		case sqltext.FromParam:
			return lineage(c).Flatten()
		}
		return nil
	}
	for _, c := range s.Compared {
		if c.Op != "<>" && c.Op != "not in" || !heuristic.StateColumn.Matches(c.Name) {
			continue
		}
		var stored *ir.Lineage
		if i := slices.IndexFunc(s.Set, func(set sqltext.Column) bool { return set.Name == c.Name }); i >= 0 {
			stored = valueOf(s.Set[i])
		} else if e.Statement == nil {
			stored = fieldFor(e, c.Name).Flatten()
		}
		switch excluded := valueOf(c); {
		case stored.IsEmpty(), excluded.IsEmpty():
		case stored.IsConstant() && len(stored.Consts) == 1 && slices.Contains(excluded.Consts, stored.Consts[0]),
			len(stored.Refs) > 0 && reflect.DeepEqual(stored, excluded):
			return Comparison{Column: c, Value: stored}, true
		}
	}
	return Comparison{}, false
}

// MayMatchAgain reports whether the state transition e may also select the row that it has changed,
// by an OR or because the new state is among those that it admits.
func MayMatchAgain(e *ir.Effect, a Resolver) bool {
	if c, ok := excludedNewState(e); ok && (c.Bypass != sqltext.NoBypass || len(c.constants(a)) != 1) {
		return true // a message with another state may come in between
	}
	compared, lineage := Conditions(e)
	values := func(c sqltext.Column) []string {
		if c.From == sqltext.FromLiteral {
			return []string{c.Literal}
		}
		return a.Consts(lineage(c))
	}
	s := StatementOf(e)
	if s == nil { // the assignments are a map or struct
		return slices.ContainsFunc(compared, func(c sqltext.Column) bool {
			target := Comparison{Value: fieldFor(e, c.Name)}.constants(a)
			admitsTarget := (c.Op == "=" || c.Op == "in") && len(target) == 1 && slices.Contains(values(c), target[0])
			return heuristic.StateColumn.Matches(c.Name) && (admitsTarget || c.Bypass != sqltext.NoBypass)
		})
	}
	return slices.ContainsFunc(compared, func(c sqltext.Column) bool {
		i := slices.IndexFunc(s.Set, func(set sqltext.Column) bool { return leavesState(c, set) })
		if i < 0 {
			return false
		}
		target := values(s.Set[i])
		mayStay := s.Set[i].From == sqltext.FromExpr // as in CASE WHEN ... THEN 'done' ELSE 'open' END
		listsTarget := func() bool { return len(target) == 1 && slices.Contains(values(c), target[0]) }
		admitsTarget := (c.Op == "=" || c.Op == "in") && (mayStay || listsTarget())
		return admitsTarget || c.Bypass != sqltext.NoBypass
	})
}

// isStuckVersion reports whether c, a condition of e, requires an older version although e stores
// no new one. A trigger may advance the time of the last write.
func isStuckVersion(e *ir.Effect, c sqltext.Column) bool {
	if e.Statement == nil || e.Statement.Partial || c.Op != "<" {
		return false
	}
	isStored := slices.ContainsFunc(e.Statement.Set, func(set sqltext.Column) bool { return set.Name == c.Name })
	return !isStored && heuristic.VersionColumn.Matches(c.Name) && !heuristic.WriteTimeColumn.Matches(c.Name)
}

// RejectsRepeat reports whether the condition of e, which must have SQL text, excludes the
// rows that it has already changed. Unlike IsStateTransition, it accepts any comparison.
func RejectsRepeat(e *ir.Effect) bool {
	return heuristic.ConditionPreventsRepeat(e.Statement.Set, e.Statement.Compared)
}

// MayChangeOwnCondition reports whether the update e assigns a column that selects its
// rows, whatever the values. It is enough for a doubt, but proves nothing. A running
// total, a key and the version of an optimistic lock do not count.
func MayChangeOwnCondition(e *ir.Effect) bool {
	if len(e.Data.Operators) > 0 {
		return changedFilterField(e) != ""
	}
	assigned, _ := e.Columns()
	return slices.ContainsFunc(FilterOf(e).Comparisons, func(c Comparison) bool {
		isColumn := func(name string) bool { return catalog.SameName(name, c.Name) }
		isKey := heuristic.IdentifierColumn.Matches(strings.ToLower(c.Name))
		selects := c.Op == "=" && (isKey || heuristic.VersionColumn.Matches(c.Name))
		return !selects && slices.ContainsFunc(assigned, isColumn) && !slices.ContainsFunc(IncrementedColumns(e), isColumn)
	})
}

// changedFilterField returns a field that the filter of a document update tests and the
// update changes, or "". A lower bound, as on a stock, does not count, nor does a key.
func changedFilterField(e *ir.Effect) string {
	keys, ops := ConditionKeys(e), e.Data.Operators
	negated := slices.ContainsFunc(keys, catalog.NegatingOperators.Has)
	appends := slices.Contains(ops, "$push") || slices.Contains(ops, "$addToSet")
	for _, key := range keys {
		list, _, _ := strings.Cut(key, ".")
		switch {
		case strings.HasPrefix(key, "$"): // an operator
		case slices.Contains(e.Data.Assigned, key) && (negated || !heuristic.IdentifierColumn.Matches(key)):
			return key
		case negated && appends && slices.Contains(ops, list): // a list of the messages that were applied
			return key
		}
	}
	return ""
}

// changedIncrementInput covers the increments that the functions above leave out. It returns
// a column that an increment of s may depend on and that s changes, so that a second run
// may add nothing, or "".
func changedIncrementInput(e *ir.Effect, s *sqltext.Statement, a Resolver) string {
	increments := slices.DeleteFunc(slices.Clone(s.Set), func(c sqltext.Column) bool { return c.From != sqltext.FromDelta })
	if len(increments) == 0 {
		return ""
	}
	for _, c := range FilterOf(e).Comparisons {
		isPlain := func(field string) bool { return catalog.SameName(field, c.Name) && !e.SetsExpression(field) }
		switch {
		case e.Statement == nil && slices.ContainsFunc(e.Data.Whole.FieldNames(), isPlain):
			return c.Name // a plain value in a map of assignments
		case !slices.ContainsFunc(increments, func(x sqltext.Column) bool { return x.Name == c.Name }):
		case c.Op == "not in":
			return c.Name // a list of the messages that were applied
		case c.Op == "=" && e.Statement != nil && !a.Sources(c.Value).Has(ir.FromStored):
			return c.Name // the message names the version that it applies to
		}
	}
	if slices.ContainsFunc(increments, func(c sqltext.Column) bool { return c.Param > 0 || c.ParamName != "" || c.Literal != "" }) {
		return "" // the amount does not come from the row
	}
	for _, c := range s.Set {
		if c.From == sqltext.FromLiteral && c.Literal == "0" {
			return c.Name // total = total + held, held = 0
		}
	}
	return ""
}
