package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// keyed says how the columns of a unique key relate two inserts for one delivery.
type keyed byte

const (
	keyUnknown keyed = iota
	// keySame: the second insert has the same key, and meets the first row.
	keySame
	// keyMissing: the row gives no value for a column of it: it is generated, or
	// null.
	keyMissing
	// keyFresh: a column is made anew in every attempt.
	keyFresh
)

// ofSources is how a value from somewhere relates two attempts.
func ofSources(s ir.Sources) keyed {
	switch s &^= ir.FromConst; {
	case s == ir.FromFresh:
		return keyFresh
	case s.Has(ir.FromFresh), s.Has(ir.FromElsewhere):
		return keyUnknown
	}
	return keySame
}

// insert: a row that meets no unique key a second time.
func (p *Model) insert(e *ir.Effect, s *sqltext.Statement, a Asker) *Repeat {
	if s.Conflict != "" {
		return p.upsert(e, s, a)
	}
	t := p.Schema().Table(s.Table)
	if t == nil || len(s.Compared) > 0 || len(s.Tables) > 1 || heuristic.TellsOfCall(t.Columns) || !carriesMessage(e, s, a) {
		return nil
	}
	for _, key := range t.Keys {
		if k, _ := classifyKey(e, s, t, key, a); k == keySame || k == keyUnknown {
			return nil
		}
	}
	if column := spoiled(e, s, t, a); column != "" && !bookkeeping(e) {
		return &Repeat{Kind: RepeatKey, Column: column}
	}
	return &Repeat{Kind: RepeatInsert}
}

// spoiled is the column of a unique key that is made anew in every attempt, beside others
// that the delivery tells.
func spoiled(e *ir.Effect, s *sqltext.Statement, t *sqltext.Table, a Asker) string {
	for _, key := range t.Keys {
		k, column := classifyKey(e, s, t, key, a)
		if k == keyFresh && slices.ContainsFunc(s.Set, func(c sqltext.Column) bool {
			return slices.Contains(key, c.Name) && c.From == sqltext.FromParam && classifyColumn(e, c, a) == keySame
		}) {
			return column
		}
	}
	return ""
}

// upsert: one that adds to the row that is there, or whose key never is.
func (p *Model) upsert(e *ir.Effect, s *sqltext.Statement, a Asker) *Repeat {
	for _, c := range s.ConflictSet {
		if c.From == sqltext.FromDelta && !heuristic.Counts(c.Name) && !heuristic.Guarded(s.ConflictSet, s.ConflictCompared) {
			return &Repeat{Kind: RepeatAdd, Column: c.Name}
		}
	}
	t := p.Schema().Table(s.Table)
	keys := [][]string{s.ConflictColumns}
	if len(s.ConflictColumns) == 0 {
		if t == nil || len(t.Keys) == 0 {
			return nil
		}
		keys = t.Keys
	} else if t != nil && refused(e, s, t, a) {
		return nil
	}
	column := ""
	for _, key := range keys {
		k, name := classifyKey(e, s, t, key, a)
		switch k {
		case keyFresh:
			column = name
		case keyMissing:
		default:
			return nil
		}
	}
	if column == "" || !carriesMessage(e, s, a) {
		return nil
	}
	return &Repeat{Kind: RepeatKey, Column: column}
}

// refused: the second row has a unique key of the first that the clause on conflicts does
// not name, so that the statement fails.
func refused(e *ir.Effect, s *sqltext.Statement, t *sqltext.Table, a Asker) bool {
	return slices.ContainsFunc(t.Keys, func(key []string) bool {
		k, _ := classifyKey(e, s, t, key, a)
		return (k == keySame || k == keyUnknown) && !slices.Equal(key, s.ConflictColumns)
	})
}

// classifyKey is how a unique key of a table relates two inserts, and the column that says so.
func classifyKey(e *ir.Effect, s *sqltext.Statement, t *sqltext.Table, key []string, a Asker) (keyed, string) {
	out, column := keySame, ""
	for _, name := range key {
		i := slices.IndexFunc(s.Set, func(c sqltext.Column) bool { return c.Name == name })
		k := keyMissing
		switch {
		case slices.ContainsFunc(s.Set, func(c sqltext.Column) bool { return c.Name == "" }):
			return keyUnknown, ""
		case i >= 0:
			k = classifyColumn(e, s.Set[i], a)
		case t != nil && slices.Contains(t.Fixed, name):
			k = keySame
		}
		switch {
		case k == keyFresh:
			out, column = keyFresh, name
		case k == keyMissing && out != keyFresh:
			out, column = keyMissing, name
		case k == keyUnknown && out == keySame:
			out = keyUnknown
		}
	}
	return out, column
}

func classifyColumn(e *ir.Effect, c sqltext.Column, a Asker) keyed {
	switch c.From {
	case sqltext.FromNow:
		return keyFresh
	case sqltext.FromLiteral:
		return keySame
	case sqltext.FromNull:
		return keyMissing
	case sqltext.FromExpr:
		if strings.Contains(c.Ref, "uuid") {
			return keyFresh
		}
		return keyUnknown
	case sqltext.FromParam:
		return ofSources(a.Sources(e.LineageOf(c)))
	}
	return keyUnknown
}

// carriesMessage: something in the row tells of the delivery, or of what was read
// for it.
func carriesMessage(e *ir.Effect, s *sqltext.Statement, a Asker) bool {
	return slices.ContainsFunc(s.Set, func(c sqltext.Column) bool {
		return c.From == sqltext.FromParam && a.Sources(e.LineageOf(c))&(ir.FromMessage|ir.FromStored) != 0
	})
}

// entityInsert: the same of a struct that an ORM stores.
func (p *Model) entityInsert(e *ir.Effect, a Asker) *Repeat {
	if e.Data.Whole == nil || a.Sources(e.Data.Whole)&(ir.FromMessage|ir.FromStored) == 0 {
		return nil
	}
	t, found := p.Schema().Of(e.Table)
	switch {
	case e.Entity.Document:
		if !e.Entity.Put && p.indexesDocuments() {
			return nil
		}
		t = nil // a table of another store that has the same name
	case found && t == nil, !found && !p.makesTables():
		return nil
	}
	keys := slices.Clone(e.Entity.Keys)
	if t != nil {
		for _, k := range t.Keys {
			keys = append(keys, fields(e.Entity, k))
		}
	}
	if t != nil && heuristic.TellsOfCall(t.Columns) || heuristic.TellsOfCall(names(e.Entity)) {
		return nil
	}
	for _, key := range keys {
		if !meetsNone(e, key, a) {
			return nil
		}
	}
	return &Repeat{Kind: RepeatInsert}
}

// meetsNone: a unique key of a struct is generated or made anew.
func meetsNone(e *ir.Effect, key []string, a Asker) bool {
	for _, field := range key {
		s := a.Sources(e.Data.Whole.Field(field)) &^ ir.FromConst
		if s == ir.FromFresh || s == 0 && !e.Entity.Put && len(key) == 1 && slices.Equal(key, e.Entity.Primary) {
			return true
		}
	}
	return false
}

// names are those of all columns.
func names(t *ir.Entity) []string {
	out := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		out[i] = c.Column
	}
	return out
}

// fields are the fields of columns.
func fields(t *ir.Entity, columns []string) []string {
	out := slices.Clone(columns)
	for i, c := range out {
		for _, x := range t.Columns {
			if heuristic.NormalizeName(x.Column) == heuristic.NormalizeName(c) {
				out[i] = x.Field
			}
		}
	}
	return out
}

// calls reports whether any code but tests calls what has a name.
func (p *Model) calls(name string) bool {
	for _, s := range p.prog.Order {
		for _, n := range p.prog.Funcs[s].Nodes {
			if n != nil && !p.prog.Funcs[s].Test && strings.HasSuffix(n.Text, name) {
				return true
			}
		}
	}
	return false
}

// Unique reports whether an insert meets a unique key when it is run a second time
// for a delivery. Where the keys of its table are not known, an id from the message
// is taken for one.
func (p *Model) Unique(e *ir.Effect, a Asker) bool {
	if s := e.Statement; s != nil {
		t := p.Schema().Table(s.Table)
		if t == nil {
			return slices.ContainsFunc(s.Set, func(c sqltext.Column) bool {
				if c.From != sqltext.FromParam || c.Name != "" && !heuristic.NamesID(c.Name) {
					return false
				}
				from := a.Sources(e.LineageOf(c)) &^ ir.FromConst
				return from == 0 || ofSources(from) == keySame && from.Has(ir.FromMessage)
			})
		}
		return slices.ContainsFunc(t.Keys, func(key []string) bool {
			k, _ := classifyKey(e, s, t, key, a)
			return k == keySame || k == keyUnknown
		})
	}
	if e.Entity == nil || e.Entity.Put {
		return e.Entity == nil && e.Data.Whole != nil && a.Sources(e.Data.Whole).Has(ir.FromMessage)
	}
	return slices.ContainsFunc(e.Entity.Keys, func(key []string) bool { return !meetsNone(e, key, a) })
}

// Remade is the column of an inserted row's key that is made anew within the calls
// of a path, "" for none. A key that callers may give counts only if nobody is
// known to give one.
func (p *Model) Remade(a *valueflow.Provenance, path []ir.Call, e *ir.Effect) string {
	s := e.Statement
	if e.Kind != catalog.Write || s == nil || s.Verb != sqltext.VerbInsert || s.Partial || len(s.Tables) > 1 || bookkeeping(e) {
		return ""
	}
	column := ""
	for _, c := range s.Set {
		if heuristic.IsKey(c.Name) && remade(a, path, e.LineageOf(c)) {
			column = c.Name
		}
	}
	if column == "" || p.meets(e, column) {
		return ""
	}
	return column
}

func remade(a *valueflow.Provenance, path []ir.Call, o *ir.Lineage) bool {
	within := a.Within(path, o) &^ ir.FromConst
	if within == ir.FromFresh {
		return true
	}
	if o == nil || !o.Bits.Has(ir.FromFresh) {
		return false
	}
	given := o.Clone()
	given.Bits &^= ir.FromFresh
	return within == ir.FromFresh|ir.FromElsewhere && a.At(path, given)&^(ir.FromConst|ir.FromElsewhere) == 0
}

// meets: the second row has another unique key that is the same, or the conflict is
// on other columns.
func (p *Model) meets(e *ir.Effect, column string) bool {
	keys := [][]string{}
	if len(e.Statement.ConflictColumns) > 0 {
		keys = append(keys, e.Statement.ConflictColumns)
	}
	if t := p.Schema().Table(e.Statement.Table); t != nil {
		keys = append(keys, t.Keys...)
	}
	return slices.ContainsFunc(keys, func(key []string) bool { return !slices.Contains(key, column) })
}
