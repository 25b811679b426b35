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

// Asker answers what values at an effect are made from.
type Asker interface {
	Sources(o *ir.Lineage) ir.Sources
	Sums(o *ir.Lineage) []ir.Sum
}

// RepeatKind says what a second delivery does once more.
type RepeatKind string

// The kinds of repeats.
const (
	RepeatAdd    RepeatKind = "adds"
	RepeatAppend RepeatKind = "appends"
	RepeatInsert RepeatKind = "inserts"
	// RepeatKey: there is a key that a second insert would meet, but it is made
	// anew in every attempt.
	RepeatKey RepeatKind = "key"
)

// Repeat is what an effect does to state when it is applied a second time.
type Repeat struct {
	Kind RepeatKind
	// Table is the table or entity, Column what is added to, or the key.
	Table, Column string
}

// Repeats says what a write does to state that it has changed before, nil for
// nothing, and where that is not known: absolute values by a key, deletes,
// conditional updates and inserts that meet a unique key are the same twice.
func (p *Model) Repeats(e *ir.Effect, a Asker) *Repeat {
	if e.Kind != catalog.Write && e.Kind != catalog.OutboxWrite || e.ByName || e.Declared && !summary.Described(e) {
		return nil
	}
	out := p.repeats(e, a)
	if out == nil || out.Kind != RepeatKey && bookkeeping(e) {
		return nil
	}
	out.Table = e.Table
	return out
}

func (p *Model) repeats(e *ir.Effect, a Asker) *Repeat {
	if s := statement(e); s != nil {
		if s.Partial && e.Statement != nil && s.Verb != sqltext.VerbUpdate {
			return nil
		}
		switch s.Verb {
		case sqltext.VerbUpdate:
			return update(e, s, a)
		case sqltext.VerbInsert:
			return p.insert(e, s, a)
		}
		return nil
	}
	if r := raise(e); r != nil {
		return r
	}
	switch {
	case len(e.Data.Operators) > 0:
		return document(e)
	case inserts(e) && !e.Data.Settled:
		return p.entityInsert(e, a)
	case e.Op == catalog.Save || e.Op == catalog.Update:
		return saved(e, a)
	}
	return nil
}

// inserts: a new row for a struct, or an item by a key of its own.
func inserts(e *ir.Effect) bool {
	return e.Entity != nil && (e.Op == catalog.Insert || e.Op == catalog.Save && e.Entity.Put)
}

// statement is what a builder's chain or a text does, as far as it is known.
func statement(e *ir.Effect) *sqltext.Statement {
	if e.Statement != nil {
		return e.Statement
	}
	set, where := "", ""
	for _, c := range e.Data.Clauses {
		switch c.Kind {
		case "set":
			if strings.Contains(c.Text, "=") {
				set = ir.Joined(set, c.Text, ", ")
			}
		case "where":
			where = ir.Joined(where, c.Text, " AND ")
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

// Told is the statement of a text or of a builder's chain, nil where there is none.
func Told(e *ir.Effect) *sqltext.Statement {
	if s := statement(e); s != nil {
		return s
	}
	if e.Data.Whole != nil {
		return nil
	}
	s, _ := e.Chained()
	return s
}

// bookkeeping: logs, histories, errors and measures are kept of every attempt.
func bookkeeping(e *ir.Effect) bool {
	for _, n := range append([]string{e.Table}, e.Hints...) {
		if heuristic.IsJournal([]string{n}) || strings.HasSuffix(strings.TrimSuffix(strings.ToLower(n), "s"), "error") || heuristic.HasAny(strings.ToLower(n), "history", "histories", "activit", "metric", "telemetry", "statistic", "archive", "dead_letter", "deadletter", "dlq", "failed_", "attempt", "trace", "heartbeat", "analytic") {
			return true
		}
	}
	return false
}

// update: an update that adds to a column, or stores a sum of its old value.
func update(e *ir.Effect, s *sqltext.Statement, a Asker) *Repeat {
	if heuristic.Guarded(s.Set, s.Compared) {
		return nil
	}
	for _, c := range s.Set {
		switch {
		case heuristic.Counts(c.Name):
		case c.From == sqltext.FromDelta:
			return &Repeat{Kind: RepeatAdd, Column: c.Name}
		case c.From == sqltext.FromParam:
			if sum := summed(e, c, a); sum != nil {
				return sum
			}
		}
	}
	return nil
}

// summed: the column's value is made from its old one.
func summed(e *ir.Effect, c sqltext.Column, a Asker) *Repeat {
	for _, s := range a.Sums(e.LineageOf(c)) {
		if heuristic.NormalizeName(s.Field) == heuristic.NormalizeName(c.Name) || heuristic.IsDocument(c.Name) && !heuristic.Counts(s.Field) {
			return &Repeat{Kind: RepeatAdd, Column: c.Name}
		}
	}
	return nil
}

// Guarded reports whether a statement changes only what it has not changed before.
func Guarded(e *ir.Effect) bool { return heuristic.Guarded(e.Statement.Set, e.Statement.Compared) }

// document: $inc and $push are not the same twice.
func document(e *ir.Effect) *Repeat {
	if slices.ContainsFunc(e.Data.Operators, heuristic.Counts) || slices.Contains(e.Data.Operators, "$setOnInsert") {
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

// saved: an entity is stored with a field that was made from its old value.
func saved(e *ir.Effect, a Asker) *Repeat {
	for _, s := range a.Sums(e.Data.Whole) {
		if !heuristic.Counts(s.Field) {
			return &Repeat{Kind: RepeatAdd, Column: s.Field}
		}
	}
	return nil
}
