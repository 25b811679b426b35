package recovery

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file decides whether a query returns the row that a write leaves.

// rowAfter returns what write assigns, and the states and times that the schema gives to the columns which
// an insert omits. Flags are left out, since each has several spellings.
func (ix *Index) rowAfter(write Query) []valueflow.Assignment {
	e := write.Effect
	sets := store.AssignedColumns(e, ix.chain(write.Path))
	written, isComplete := e.Columns()
	table := ix.prog.Store.TableOf(e)
	if table == nil || e.Statement == nil || !appends(e) || !isComplete || len(table.Triggers) > 0 {
		return sets
	}
	for _, name := range table.Columns {
		def := table.Defs[name]
		_, err := strconv.ParseBool(def.Literal)
		isFlag := err == nil
		switch {
		case hasFold(written, name):
		case def.Default == sqltext.FromNow:
			sets = append(sets, valueflow.Assignment{Name: name, From: ir.FromNondeterministic})
		case def.Default == sqltext.FromLiteral && !isFlag:
			sets = append(sets, valueflow.Assignment{Name: name, From: ir.FromConst, Consts: []string{def.Literal}})
		}
	}
	return sets
}

// startsSet reports whether the schema gives a column of the table of e a default other than NULL, false or 0.
func (ix *Index) startsSet(e *ir.Effect, column string) bool {
	table := ix.prog.Store.TableOf(e)
	if table == nil {
		return false
	}
	def := table.Defs[column]
	return def.Default == sqltext.FromNow || def.Default == sqltext.FromLiteral && !isUnset(strings.ToLower(def.Literal))
}

// returnsRow reports whether the row that write leaves is shown to meet every condition of r,
// at least after some time. sets holds the assignments of write.
func (ix *Index) returnsRow(r Query, write *ir.Effect, sets []valueflow.Assignment) bool {
	columns, operand := filterOf(r.Effect)
	switch sql := r.Effect.Statement; {
	case sql != nil && (sql.Partial || len(sql.Consulted) > 0):
		return false
	case len(columns) == 0:
		return sql != nil && !sql.Filtered
	}
	_, states := ix.matchRow(r, sets)
	written, isComplete := write.Columns()
	isModel := write.Statement == nil && len(sets) > 0 // its other fields are zero
	isNew := appends(write) && (isComplete || isModel)
	holds := func(c sqltext.Column) bool {
		asked := ix.constants(r, c, operand)
		i := slices.IndexFunc(sets, func(a valueflow.Assignment) bool { return store.SameColumn(a.Name, c.Name) })
		switch {
		case isNew && isModel && IsUpperBound(c) && heuristic.WriteTimeColumn.Matches(c.Name): // the ORM fills it in
			return true
		case i >= 0 && !sets[i].Unchanged:
			return satisfies(sets[i], c.Op, asked)
		case isNew && c.Op != "is" && ix.mayLeaveNull(write, c):
			return false
		case c.Op == "<", c.Op == "<=": // any other column may be NULL
			return heuristic.WriteTimeColumn.Matches(c.Name) || heuristic.AttemptCounter.Matches(c.Name)
		case i < 0 && hasFold(written, c.Name): // by an expression that was not read
			return false
		case !isEquality(c.Op):
			return false
		case slices.ContainsFunc(asked, isUnset): // a row that has just entered the state has no mark yet
			return (isNew || len(states) > 0) && !ix.startsSet(write, c.Name)
		}
		return isNew && slices.ContainsFunc(asked, heuristic.WaitingState.Matches) // the default of the column
	}
	return slices.ContainsFunc(alternativesOf(r.Effect), func(all []sqltext.Column) bool {
		fails := func(c sqltext.Column) bool {
			return !slices.ContainsFunc(all, func(other sqltext.Column) bool { return standsFor(other, c) && holds(other) })
		}
		return len(all) > 0 && !slices.ContainsFunc(all, fails)
	})
}

// filterOf is like [store.Conditions], but includes the tests of a filter that is a document or map.
func filterOf(e *ir.Effect) ([]sqltext.Column, func(sqltext.Column) *ir.Lineage) {
	columns, operand := store.Conditions(e)
	if len(columns) > 0 {
		return columns, operand
	}
	var operands []*ir.Lineage
	for _, clause := range e.Data.Clauses {
		isUnread := func(key string) bool { return strings.HasPrefix(key, "$") && catalog.ComparisonOperators[key] == "" }
		if slices.ContainsFunc(clause.Keys, isUnread) {
			return nil, operand
		}
		for _, test := range clause.Tests {
			c := test.Column()
			operands = append(operands, test.Operand)
			c.Param = len(operands)
			columns = append(columns, c)
		}
	}
	return columns, func(c sqltext.Column) *ir.Lineage { return operands[c.Param-1] }
}

// mayLeaveNull reports whether the SQL of insert omits the column of c, which may have no default.
// Without a schema, only a due time is suspected of that.
func (ix *Index) mayLeaveNull(insert *ir.Effect, c sqltext.Column) bool {
	written, isComplete := insert.Columns()
	switch table := ix.prog.Store.TableOf(insert); {
	case insert.Statement == nil, !isComplete, hasFold(written, c.Name), heuristic.PrimaryKeyColumn.Matches(c.Name):
		return false
	case table != nil && table.Created:
		return slices.Contains(table.Columns, c.Name) && !slices.Contains(table.Filled, c.Name)
	}
	isTime := c.From != sqltext.FromParam && c.From != sqltext.FromLiteral || strings.HasSuffix(c.Name, "_at")
	isKept := heuristic.WriteTimeColumn.Matches(c.Name) || heuristic.AttemptCounter.Matches(c.Name)
	return IsUpperBound(c) && isTime && !isKept
}

// alternativesOf returns the comparisons in each operand of the outermost OR in the condition of e.
func alternativesOf(e *ir.Effect) [][]sqltext.Column {
	if sql := e.Statement; sql != nil && len(sql.Alternatives) > 0 {
		return sql.Alternatives
	}
	columns, _ := filterOf(e)
	return [][]sqltext.Column{columns}
}

// standsFor reports whether a row that meets a need not meet b. Two tests of one column that exclude
// each other must be joined by OR, as in an IN list or in run_at IS NULL OR run_at < now().
func standsFor(a, b sqltext.Column) bool {
	isList := isEquality(a.Op) && isEquality(b.Op)
	testsNull := a.Op == "is" || b.Op == "is"
	return a == b || a.Name == b.Name && (isList || testsNull)
}

// satisfies reports whether the value of set is shown to pass a comparison with the constants asked.
func satisfies(set valueflow.Assignment, op string, asked []string) bool {
	switch isConst := set.From == ir.FromConst; {
	case isEquality(op) && isConst && len(set.Consts) == 0: // nil, or a field that is left out
		return slices.ContainsFunc(asked, isUnset)
	case isEquality(op):
		return isConst && len(set.Consts) == 1 && hasFold(asked, set.Consts[0])
	case op == "<", op == "<=", op == "is not" && hasFold(asked, null): // a due time, or a limit on attempts
		return !isConst || len(set.Consts) > 0 && !hasFold(set.Consts, null)
	}
	return false
}

func isEquality(op string) bool { return op == "=" || op == "in" || op == "is" }

func isUnset(value string) bool { return value == null || value == "false" || value == "0" }

// skipsSomeRows reports whether the loop around c tests a stored column before it makes the call.
func (ix *Index) skipsSomeRows(c ir.Call) bool {
	f := c.Func
	head := cfg.InnermostLoop(f, f.BlockOf(c.Node))
	isColumn := func(r valueflow.Read) bool { return r.Field != "" }
	return slices.ContainsFunc(cfg.GraphOf(f).Decisions(c.Node), func(d cfg.Decision) bool {
		test := d.Block.DataTest()
		if test == nil || test.TestsError() || d.Index == head || !cfg.InLoop(f, d.Index, head) {
			return false
		}
		asksPresence := func(t ir.CallTest) bool { return t.Kind == ir.TestsPresence }
		isField := func(r ir.LineageRef) bool { return r.Field != "" }
		if test.From != nil && slices.ContainsFunc(test.Calls, asksPresence) && !slices.ContainsFunc(test.From.Refs, isField) {
			return false // the row was loaded again, and may be gone
		}
		return slices.ContainsFunc(ix.tracer.ReadsOf(f, test.From), isColumn)
	})
}

func (ix *Index) mayReturnRow(r Query, sets []valueflow.Assignment) bool {
	found, _ := ix.matchRow(r, sets)
	return found
}

// matchRow reports whether r may return a row with the given assignments, and which
// of the assigned constants it selects.
func (ix *Index) matchRow(r Query, sets []valueflow.Assignment) (found bool, in []string) {
	columns, of := filterOf(r.Effect)
	isRequired := func(c sqltext.Column) bool {
		mayAdmit := func(other sqltext.Column) bool { return other.Name == c.Name && other.Op != c.Op }
		return c.Bypass == sqltext.NoBypass && len(alternativesOf(r.Effect)) == 1 && !slices.ContainsFunc(columns, mayAdmit)
	}
	for _, s := range sets {
		var asked []string
		known := true
		// WHERE run_at IS NULL OR run_at <= now()
		fallsDue := slices.ContainsFunc(columns, func(c sqltext.Column) bool {
			return store.SameColumn(s.Name, c.Name) && IsUpperBound(c)
		})
		for _, c := range columns {
			if !store.SameColumn(s.Name, c.Name) {
				continue
			}
			values := ix.constants(r, c, of)
			switch {
			case (c.Op == "<>" || c.Op == "not in") && isRequired(c) && satisfies(s, "=", values):
				return false, nil
			case c.Op == "is" && c.From == sqltext.FromNull && s.From.Has(ir.FromNondeterministic) && !fallsDue:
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
		if len(s.Consts) == 1 { // otherwise both may come from one table of all states
			in = append(in, same...)
		}
	}
	return true, in
}

const null = "null"

// constants returns the values, in lower case, that q compares with or assigns to c, or nil if they are unknown.
func (ix *Index) constants(q Query, c sqltext.Column, operand func(sqltext.Column) *ir.Lineage) (values []string) {
	switch {
	case c.From == sqltext.FromNull:
		return []string{null}
	case c.From == sqltext.FromLiteral:
		return []string{strings.ToLower(c.Literal)}
	case c.From == sqltext.FromParam && ix.tracer.At(q.Path, operand(c)) == ir.FromConst:
		for _, v := range ix.tracer.ConstsAt(q.Path, operand(c)) {
			values = append(values, strings.ToLower(v))
		}
	}
	return values
}

func hasFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}

// admitsNull reports whether a condition may hold for NULL, as IS NULL and coalesce(column, 0) do.
func admitsNull(c sqltext.Column) bool { return c.Op == "is" || c.InCall }
