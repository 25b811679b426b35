package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// Resolver traces the values that an effect uses to their sources.
type Resolver interface {
	Sources(o *ir.Lineage) ir.Sources
	Sums(o *ir.Lineage) []ir.Delta
}

// RepeatKind classifies the result of applying a write twice.
type RepeatKind string

// The kinds of repeats.
const (
	RepeatAdd    RepeatKind = "adds"
	RepeatAppend RepeatKind = "appends"
	RepeatInsert RepeatKind = "inserts"
	// RepeatKey means that a unique key would reject the second insert, but each
	// attempt generates a new key.
	RepeatKey RepeatKind = "key"
)

// Repeat describes how a non-idempotent write changes state when it is applied
// again.
type Repeat struct {
	Kind RepeatKind
	// Table is the table or entity. Column is the incremented column or the key.
	Table, Column string
}

// RepeatOf returns the result of applying e twice, or nil if e is idempotent or
// unknown. Absolute updates, deletes, conditional updates and inserts with a stable
// unique key are idempotent.
func (p *Model) RepeatOf(e *ir.Effect, a Resolver) *Repeat {
	if e.Kind != catalog.Write && e.Kind != catalog.OutboxWrite || e.ByName || e.Annotated && !summary.HasOperands(e) {
		return nil
	}
	out := p.classifyRepeat(e, a)
	if out == nil || out.Kind != RepeatKey && isBookkeepingWrite(e) {
		return nil
	}
	out.Table = e.Table
	return out
}

func (p *Model) classifyRepeat(e *ir.Effect, a Resolver) *Repeat {
	if s := parsedStatement(e); s != nil {
		if s.Partial && e.Statement != nil && s.Verb != sqltext.VerbUpdate {
			return nil
		}
		switch s.Verb {
		case sqltext.VerbUpdate:
			return updateRepeat(e, s, a)
		case sqltext.VerbInsert:
			return p.insertRepeat(e, s, a)
		}
		return nil
	}
	if r := conflictIncrement(e); r != nil {
		return r
	}
	switch {
	case len(e.Data.Operators) > 0:
		return documentRepeat(e)
	case insertsEntity(e) && !e.Data.OnConflict:
		return p.entityInsertRepeat(e, a)
	case e.Op == catalog.Save || e.Op == catalog.Update:
		return saveRepeat(e, a)
	}
	return nil
}

// insertsEntity reports whether e inserts a struct or puts an item under its own
// key.
func insertsEntity(e *ir.Effect) bool {
	return e.Entity != nil && (e.Op == catalog.Insert || e.Op == catalog.Save && e.Entity.Put)
}

// parsedStatement returns the SQL statement of e or the update formed by its
// builder expressions, or nil.
func parsedStatement(e *ir.Effect) *sqltext.Statement {
	if e.Statement != nil {
		return e.Statement
	}
	set, where := "", ""
	for _, c := range e.Data.Clauses {
		switch c.Kind {
		case "set":
			if strings.Contains(c.Text, "=") {
				set = ir.JoinNonEmpty(set, c.Text, ", ")
			}
		case "where":
			where = ir.JoinNonEmpty(where, c.Text, " AND ")
		}
	}
	if e.Op != catalog.Update || set == "" {
		return nil
	}
	if where != "" {
		where = " WHERE " + where
	}
	s := sqltext.ParseText("UPDATE t SET " + set + where)
	return &s[0]
}

// StatementOf returns the statement that e runs, from SQL text or builder clauses,
// or nil if it has none.
func StatementOf(e *ir.Effect) *sqltext.Statement {
	if s := parsedStatement(e); s != nil {
		return s
	}
	if e.Data.Whole != nil {
		return nil
	}
	s, _ := e.BuilderStatement()
	return s
}

// isBookkeepingWrite reports whether e writes a log, history, error or metrics
// table, which is meant to record every attempt.
func isBookkeepingWrite(e *ir.Effect) bool {
	for _, n := range append([]string{e.Table}, e.Hints...) {
		if heuristic.AuxiliaryTable.Matches(n) || strings.HasSuffix(strings.TrimSuffix(strings.ToLower(n), "s"), "error") || heuristic.ContainsAny(strings.ToLower(n), "history", "histories", "activit", "metric", "telemetry", "statistic", "archive", "dead_letter", "deadletter", "dlq", "failed_", "attempt", "trace", "heartbeat", "analytic") {
			return true
		}
	}
	return false
}

// updateRepeat classifies an update, which is not idempotent if it adds to a
// column's old value without a guard.
func updateRepeat(e *ir.Effect, s *sqltext.Statement, a Resolver) *Repeat {
	if heuristic.ConditionPreventsRepeat(s.Set, s.Compared) {
		return nil
	}
	for _, c := range s.Set {
		switch {
		case heuristic.CounterColumn.Matches(c.Name):
		case c.From == sqltext.FromDelta:
			return &Repeat{Kind: RepeatAdd, Column: c.Name}
		case c.From == sqltext.FromParam:
			if sum := sumRepeat(e, c, a); sum != nil {
				return sum
			}
		}
	}
	return nil
}

// sumRepeat returns a Repeat if Go code computes the value of c from its old value.
func sumRepeat(e *ir.Effect, c sqltext.Column, a Resolver) *Repeat {
	for _, s := range a.Sums(e.LineageOf(c)) {
		if heuristic.Normalize(s.Field) == heuristic.Normalize(c.Name) || heuristic.DocumentColumn.Matches(c.Name) && !heuristic.CounterColumn.Matches(s.Field) {
			return &Repeat{Kind: RepeatAdd, Column: c.Name}
		}
	}
	return nil
}

// IsSelfGuarding reports whether the condition of the statement of e excludes rows
// that it has already changed.
func IsSelfGuarding(e *ir.Effect) bool {
	return heuristic.ConditionPreventsRepeat(e.Statement.Set, e.Statement.Compared)
}

// documentRepeat classifies a document update. The $inc and $push operators are not
// idempotent.
func documentRepeat(e *ir.Effect) *Repeat {
	if slices.ContainsFunc(e.Data.Operators, heuristic.CounterColumn.Matches) || slices.Contains(e.Data.Operators, "$setOnInsert") {
		return nil
	}
	switch {
	case slices.Contains(e.Data.Operators, "$inc"):
		return &Repeat{Kind: RepeatAdd}
	case slices.Contains(e.Data.Operators, "$push"):
		return &Repeat{Kind: RepeatAppend}
	}
	return nil
}

// saveRepeat returns a Repeat if a saved entity has a field computed from its old
// value.
func saveRepeat(e *ir.Effect, a Resolver) *Repeat {
	for _, s := range a.Sums(e.Data.Whole) {
		if !heuristic.CounterColumn.Matches(s.Field) {
			return &Repeat{Kind: RepeatAdd, Column: s.Field}
		}
	}
	return nil
}
