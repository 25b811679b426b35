package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// PartAsker also answers what the fields of a struct are made from.
type PartAsker interface {
	Asker
	Parts(o *ir.Lineage) ([]valueflow.Assignment, ir.Sources)
	Consts(o *ir.Lineage) []string
	Fresh(o *ir.Lineage) []string
}

// Overwrite is what a write makes of a row that may be there.
type Overwrite struct {
	Sets []valueflow.Assignment
	// Compared are the columns that the statement asks for before it writes, Set those
	// that it sets, as it says so; Keys the names in a condition that is no text.
	Compared, Set []sqltext.Column
	Keys          []string
	// Loaded: an entity that was read is written back with other values in some fields.
	Loaded bool
	// Upsert: a row that is not there is made.
	Upsert bool
	// lineage finds what a compared column is compared with.
	lineage func(c sqltext.Column) *ir.Lineage
}

// ComparedWith is what a compared column is compared with.
func (o *Overwrite) ComparedWith(c sqltext.Column) *ir.Lineage { return o.lineage(c) }

// Overwrites says which columns of a row that may be there a write sets, nil for
// writes that only insert, add or delete, and where that is not known.
func Overwrites(e *ir.Effect, a PartAsker) *Overwrite {
	if passing(e) {
		return nil
	}
	return Stores(e, a)
}

// Stores is the same of any row, one that tells how a delivery or a job went too.
func Stores(e *ir.Effect, a PartAsker) *Overwrite {
	if e.Kind != catalog.Write || e.ByName || e.Declared && !summary.Described(e) {
		return nil
	}
	out := overwrites(e, a)
	if out != nil && out.Loaded { // got or created: what is made is new
		out.Sets = slices.DeleteFunc(out.Sets, func(x valueflow.Assignment) bool { return x.At != nil && x.At.Made })
	}
	if out == nil || len(out.Sets) == 0 {
		return nil
	}
	return out
}

// passing: what is written is a cache's, a log's or a sign of life. Rows of another
// service's that are kept in a table are none of these, whatever table and type are called.
func passing(e *ir.Effect) bool {
	if e.Op == catalog.Index {
		return false
	}
	s := e.Statement
	if s == nil {
		s, _ = e.Chained()
	}
	if s == nil || s.Verb == sqltext.VerbUnknown {
		return e.Cache || heuristic.KeepsDeliveries(e.Table)
	}
	table := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(e.Table), "s"), "cache")
	return heuristic.IsJournal([]string{table}) || heuristic.KeepsDeliveries(e.Table) || s.Verb == sqltext.VerbUpdate && heuristic.SignsOfLife(s.Set)
}

func overwrites(e *ir.Effect, a PartAsker) *Overwrite {
	s, lineage := e.Statement, e.LineageOf
	if s == nil && (e.Data.Whole == nil || e.Data.Listed) {
		s, lineage = e.Chained()
	}
	if s != nil && s.Verb != sqltext.VerbUnknown {
		return overwritesRow(e, s, lineage, a)
	}
	switch {
	case e.Statement != nil:
		return nil
	case e.Op == catalog.Index:
		return overwritesIndexed(e, a)
	case e.Op == catalog.Update && len(e.Data.Operators) > 0:
		return overwritesDocument(e, a)
	case e.Op == catalog.Upsert && e.Data.Settled && !e.Data.Overwrites:
		return nil // a row that is there stays as it is
	case e.Op == catalog.Save, e.Op == catalog.Update, e.Op == catalog.Upsert && !e.Data.Listed, (e.Op == catalog.Insert || e.Op == catalog.Conditional) && e.Data.Overwrites:
		return overwritesEntity(e, a)
	}
	return nil
}

// overwritesRow reads a statement.
func overwritesRow(e *ir.Effect, s *sqltext.Statement, lineage func(sqltext.Column) *ir.Lineage, a PartAsker) *Overwrite {
	out := &Overwrite{Compared: s.Compared, Set: s.Set, Keys: conditionKeys(e), lineage: lineage}
	switch {
	case s.Verb == sqltext.VerbUpdate:
	case s.Verb == sqltext.VerbInsert && s.Conflict == sqltext.ConflictUpdate:
		out.Set, out.Compared, out.Upsert = proposed(s), s.ConflictCompared, true
	case s.Verb == sqltext.VerbInsert && s.Conflict == sqltext.ConflictReplace:
		out.Compared, out.Upsert = nil, true
	default:
		return nil
	}
	for _, c := range out.Set {
		set := assigned(c, lineage, a)
		if set == nil {
			continue
		}
		if parts := parted(c, lineage, a); len(parts) > 0 {
			out.Sets, out.Loaded = append(out.Sets, parts...), out.Loaded || set.From.Has(ir.FromStored)
			continue
		}
		out.Sets = append(out.Sets, *set)
	}
	return out
}

// proposed are the columns that an upsert sets, EXCLUDED.x told as what x is inserted
// with.
func proposed(s *sqltext.Statement) []sqltext.Column {
	out := slices.Clone(s.ConflictSet)
	for i, c := range out {
		if c.From != sqltext.FromExcluded {
			continue
		}
		for _, x := range s.Set {
			if x.Name == c.Ref {
				x.Name = c.Name
				out[i] = x
			}
		}
	}
	return out
}

// parted are the fields that are assigned in an entity which was read, or in the message
// itself, and is stored again, in columns or as a document in one.
func parted(c sqltext.Column, lineage func(sqltext.Column) *ir.Lineage, a PartAsker) []valueflow.Assignment {
	if c.From != sqltext.FromParam {
		return nil
	}
	parts, whole := a.Parts(lineage(c))
	if whole&(ir.FromStored|ir.FromMessage) == 0 {
		return nil
	}
	var out []valueflow.Assignment
	for _, x := range parts {
		if !heuristic.IsDocument(c.Name) {
			if !heuristic.NamesColumn(x.Name, c.Name) {
				continue
			}
			x.Name = c.Name
		}
		out = append(out, x)
	}
	return out
}

func assigned(c sqltext.Column, lineage func(sqltext.Column) *ir.Lineage, a PartAsker) *valueflow.Assignment {
	set := &valueflow.Assignment{Name: c.Name}
	switch c.From {
	case sqltext.FromDelta, sqltext.FromColumnRef, sqltext.FromUnknown:
		return nil
	case sqltext.FromLiteral:
		set.From, set.Consts = ir.FromConst, []string{c.Literal}
	case sqltext.FromNull:
		set.From, set.Consts = ir.FromConst, []string{"null"}
	case sqltext.FromNow:
		set.From = ir.FromFresh
	case sqltext.FromExpr:
		if c.Param == 0 || slices.Contains([]string{"greatest", "least", "max", "min", "case"}, c.Ref) {
			return nil // the order makes no difference, or the row decides
		}
		fallthrough
	default:
		o := lineage(c)
		switch set.From = a.Sources(o); {
		case set.From == ir.FromConst:
			set.Consts = a.Consts(o)
		case set.From.Has(ir.FromFresh):
			set.Fresh = a.Fresh(o)
		}
		if len(a.Sums(o)) > 0 {
			return nil
		}
	}
	return set
}

// Stored says which columns of a row a write sets, of a new one or of one that is there.
func Stored(e *ir.Effect, a PartAsker) []valueflow.Assignment {
	if s := e.Statement; s != nil && s.Verb == sqltext.VerbInsert {
		var out []valueflow.Assignment
		for _, c := range s.Set {
			if x := assigned(c, e.LineageOf, a); x != nil {
				out = append(out, *x)
			}
		}
		return out
	}
	if e.Statement == nil && (e.Op == catalog.Insert || e.Op == catalog.Upsert) && e.Data.Whole != nil {
		parts, _ := a.Parts(e.Data.Whole)
		return parts
	}
	if o := Overwrites(e, a); o != nil {
		return o.Sets
	}
	return nil
}

// Conditions are the columns that a statement, or a builder's chain, compares, and what says
// with what.
func Conditions(e *ir.Effect) ([]sqltext.Column, func(sqltext.Column) *ir.Lineage) {
	s, lineage := e.Statement, e.LineageOf
	if s == nil {
		update := *e // whose conditions are written like a query's
		update.Op = catalog.Update
		s, lineage = update.Chained()
	}
	if s == nil {
		return nil, nil
	}
	return s.Compared, lineage
}

// SameColumn: a field, or a column, is stored in a column, by their names.
func SameColumn(field, column string) bool {
	return column != "" && field != "" && heuristic.NamesColumn(field, column)
}

// OnlyCounts: an update adds to numbers, and says nothing of how far a row is.
func OnlyCounts(e *ir.Effect) bool {
	s := e.Statement
	if s == nil {
		s, _ = e.Chained()
	}
	return s != nil && s.Verb == sqltext.VerbUpdate && len(s.Set) > 0 && !slices.ContainsFunc(s.Set, func(c sqltext.Column) bool { return c.From != sqltext.FromDelta })
}

// overwritesIndexed: the document takes the place of the one that has its id, whatever that
// says, unless the request tells a version.
func overwritesIndexed(e *ir.Effect, a PartAsker) *Overwrite {
	doc, keys := e.Data.Whole, conditionKeys(e)
	if e.Data.Item {
		for _, name := range []string{"Version", "IfSeqNo"} {
			if a.Sources(doc.Field(name))&^ir.FromConst != 0 {
				keys = append(keys, "version")
			}
		}
		doc = doc.Field("Body")
	}
	return &Overwrite{Sets: []valueflow.Assignment{{From: a.Sources(doc)}}, Keys: keys, lineage: e.LineageOf}
}

// raise is a column of a row that is already there to which the insert adds.
func raise(e *ir.Effect) *Repeat {
	for _, c := range e.Data.Clauses {
		if c.Kind != lower.Raised {
			continue
		}
		for _, set := range sqltext.ParseText("UPDATE t SET " + c.Text)[0].Set {
			if set.From == sqltext.FromDelta && !heuristic.Counts(set.Name) {
				return &Repeat{Kind: RepeatAdd, Column: set.Name}
			}
		}
	}
	return nil
}
