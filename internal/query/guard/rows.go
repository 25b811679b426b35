package guard

import (
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file relates a write to the inserts and deletes that handlers make in its table.

// A rowWrite is a write on one chain from a handler.
type rowWrite struct {
	chain  *paths.Chain
	effect *ir.Effect
}

// rowWrites returns the writes with one of the given operations that handlers make
// in the table that chain writes.
func (fd *writeFinder) rowWrites(chain *paths.Chain, table ir.TableID, ops ...catalog.Op) []rowWrite {
	home := chain.Path[0].Func.Package
	var indices []int
	for _, key := range table.Keys() {
		indices = append(indices, fd.writes().rows[key].Near(home)...)
	}
	slices.Sort(indices)
	var out []rowWrite
	for _, i := range slices.Compact(indices) {
		w := fd.writes().all[i]
		if slices.Contains(ops, w.effect.Op) && w.table.IsLikely(table) && fd.SharesStore(home, w.data.Path[0].Func.Package) {
			out = append(out, rowWrite{w.data, w.effect})
		}
	}
	return out
}

// OtherMessageWrites reports whether a different delivery than that of chain applies
// one of the operations to table.
func (fd *writeFinder) OtherMessageWrites(chain *paths.Chain, table ir.TableID, ops ...catalog.Op) bool {
	return slices.ContainsFunc(fd.rowWrites(chain, table, ops...), func(w rowWrite) bool { return !SameDelivery(w.chain, chain) })
}

// RefillsUnread reports whether the delivery of chain goes on to insert rows into table, and it is
// not known whether they replace those that it has deleted.
func (fd *writeFinder) RefillsUnread(chain *paths.Chain, table ir.TableID) bool {
	return slices.ContainsFunc(fd.rowWrites(chain, table, catalog.Insert), func(w rowWrite) bool {
		return fd.precedes(chain, w.chain) >= 0 && fd.AsReplacement(w.chain, w.effect) == w.effect
	})
}

// AsReplacement returns the equivalent upsert if e inserts rows under a key that the
// delivery has just deleted. Otherwise it returns e.
func (fd *writeFinder) AsReplacement(chain *paths.Chain, e *ir.Effect) *ir.Effect {
	if e.Statement == nil || e.Statement.Verb != sqltext.VerbInsert || len(e.Statement.ConflictSet) > 0 {
		return e
	}
	for _, w := range fd.rowWrites(chain, e.TableID(), catalog.Delete) {
		key, operand := store.Conditions(w.effect)
		if fd.precedes(w.chain, chain) < 0 || !(rowWrite{chain, e}).insertsKey(w.chain, key, operand) {
			continue
		}
		upsert, s := *e, *e.Statement
		s.Conflict, upsert.Statement = sqltext.ConflictUpdate, &s
		s.ConflictSet = slices.DeleteFunc(slices.Clone(s.Set), func(c sqltext.Column) bool { return columnIndex(key, c.Name) >= 0 })
		return &upsert
	}
	return e
}

// followsOwnInsert reports whether o runs only after the delivery has inserted the
// row that it updates. The two tables must be at least as sure to be one as least says.
func (fd *writeFinder) followsOwnInsert(chain *paths.Chain, o *store.Overwrite, table ir.TableID, least ir.Sameness) bool {
	return slices.ContainsFunc(fd.rowWrites(chain, table, catalog.Insert, catalog.Upsert, catalog.Conditional), func(w rowWrite) bool {
		level := fd.precedes(w.chain, chain)
		if level < 0 || w.effect.TableID().Compare(table) < least || !w.insertsKey(chain, o.Compared, o.ComparedWith) {
			return false
		}
		insert, update := w.chain.Path[level].Node, chain.Path[level]
		switch w.effect.Statement.Conflict {
		case sqltext.ConflictNone: // a helper that inspects a row or an error may tolerate an existing row
			return fd.requiresResult(update, insert, ir.TestsSuccess) && !slices.ContainsFunc(w.chain.Path[level+1:], mayTolerateConflict)
		case sqltext.ConflictNothing:
			return fd.requiresResult(update, insert, ir.TestsPresence, ir.TestsBool)
		}
		return false
	})
}

// takesKeyFromInsert reports whether o selects its row by the primary key that an earlier insert of the
// delivery has produced. Either statement may be in a helper:
//
//	run := &Run{}; runs.Create(run); ...; runs.Save(run)
//	id, err := runs.Add(e); ...; runs.SetStatus(id, e.Status)
func (fd *writeFinder) takesKeyFromInsert(chain *paths.Chain, o *store.Overwrite, table ir.TableID) bool {
	key := o.PrimaryKey()
	if key == nil {
		return false
	}
	return slices.ContainsFunc(fd.rowWrites(chain, table, catalog.Insert), func(w rowWrite) bool {
		level := fd.precedes(w.chain, chain)
		if level < 0 || w.effect.Conditional || w.effect.Data.OnConflict {
			return false
		}
		insert, update := w.chain.Path[level:], chain.Path[level:]
		maySkip := func(at ir.Call) bool { return !cfg.MustCall(at.Func, at.Node) } // as a get-or-create does
		if !cfg.GraphOf(insert[0].Func).AlwaysPrecedes(insert[0].Node, update[0].Node) || slices.ContainsFunc(insert[1:], maySkip) {
			return false
		}
		leavesToLibrary := w.effect.Entity != nil && chain.Sources(key)&^ir.FromConst == 0 && len(chain.Consts(key)) == 0
		if leavesToLibrary || generatesKey(chain, key) {
			return true
		}
		// The helper may return an ID from the message, which is new only if a conflict stops the delivery.
		local := fd.localsOf(operand{chain.Path, key}, level)
		isOther := func(r ir.LineageRef) bool { return r.Kind != ir.RefCall || r.Index != insert[0].Node.ID }
		if len(local.Refs) == 0 || local.Sources&^ir.FromConst != 0 || slices.ContainsFunc(local.Refs, isOther) {
			return false
		}
		return fd.prog.Outcomes.After(insert, outcome.Conflicts).Runs(update) == outcome.Never
	})
}

// RequiresChangeOf reports whether the update o at the given call runs only if an earlier statement
// of its function, first, has changed the row with the same ID.
func (fd *writeFinder) RequiresChangeOf(first *ir.Node, changed *store.Overwrite, at ir.Call, o *store.Overwrite) bool {
	keyOf := func(o *store.Overwrite) *ir.Lineage {
		for _, c := range o.Compared {
			if c.Op == "=" && heuristic.PrimaryKeyColumn.Matches(c.Name) {
				return o.ComparedWith(c)
			}
		}
		return nil
	}
	return keyOf(o) != nil && reflect.DeepEqual(keyOf(changed), keyOf(o)) && fd.requiresResult(at, first, ir.TestsPresence)
}

// updatesCreatedEntity reports whether o has no condition but the entity that its function has
// inserted successfully, as in db.Create(&run) and then db.Model(&run).Update("status", s).
func (fd *writeFinder) updatesCreatedEntity(chain *paths.Chain, o *store.Overwrite) bool {
	update := chain.Path[len(chain.Path)-1]
	if len(o.Compared)+len(o.Keys) > 0 {
		return false
	}
	for insert := range update.Func.Calls() {
		inserts := insert.HasEffect(func(e *ir.Effect) bool {
			createsOne := e.Op == catalog.Insert && e.Entity != nil && !e.Data.OnConflict && !e.Data.Many
			return createsOne && update.Node.HasEffect(e.SeemsToShareTable)
		})
		if inserts && len(insert.DirectOrigins) > 0 && namesEntity(update, insert.DirectOrigins[0]) && fd.requiresResult(update, insert, ir.TestsSuccess) {
			return true
		}
	}
	return false
}

// namesEntity reports whether the call at saves entity, or is made on a builder that was given it.
func namesEntity(at ir.Call, entity ir.Origin) bool {
	for n := at.Node; n != nil; {
		selectsRow := n != at.Node || n.HasEffect(func(e *ir.Effect) bool { return e.Op == catalog.Save })
		if selectsRow && len(n.DirectOrigins) > 0 && n.DirectOrigins[0] == entity {
			return true
		}
		builder := n.Arg(catalog.ReceiverArg)
		if builder == nil || builder.Kind != ir.ValueCall || builder.Index < 0 || builder.Index >= n.ID {
			break
		}
		n = at.Func.Nodes[builder.Index]
	}
	return false
}

func mayTolerateConflict(at ir.Call) bool {
	return at.Node.ErrIgnored || slices.ContainsFunc(at.Func.Blocks, func(b ir.Block) bool {
		return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Kind != ir.TestsSuccess || t.Node != at.Node.ID })
	})
}

// requiresResult reports whether every path to the call at passes a test of one of
// the given kinds on the result of n.
func (fd *writeFinder) requiresResult(at ir.Call, n *ir.Node, kinds ...ir.TestKind) bool {
	goal := cfg.GraphOf(at.Func).BlockOf(at.Node)
	return !cfg.Reaches(func(i int) bool { return i == goal }, func(i int) []int {
		b := &at.Func.Blocks[i]
		for _, t := range b.CallTests() {
			if t.Node == n.ID && len(b.Succs) == 2 && slices.Contains(kinds, t.Kind) {
				return []int{b.Succs[ir.Btoi(t.OnTrue)]} // the side on which the test fails
			}
		}
		return b.Succs
	}, 0)
}

// insertsKey reports whether the insert w stores the values that a statement on
// another chain selects by equality. Across functions, only their sources are compared.
func (w rowWrite) insertsKey(other *paths.Chain, key []sqltext.Column, operand func(sqltext.Column) *ir.Lineage) bool {
	s := w.effect.Statement
	local := w.chain.Path[len(w.chain.Path)-1].Func == other.Path[len(other.Path)-1].Func
	return s != nil && len(key) > 0 && !slices.ContainsFunc(key, func(c sqltext.Column) bool {
		i := columnIndex(s.Set, c.Name)
		if i < 0 || c.Op != "=" {
			return true
		}
		stored, selected := w.effect.LineageOf(s.Set[i]), operand(c)
		return local && !reflect.DeepEqual(stored, selected) || w.chain.Sources(stored) != other.Sources(selected)
	})
}

func columnIndex(columns []sqltext.Column, name string) int {
	return slices.IndexFunc(columns, func(c sqltext.Column) bool { return c.Name == name })
}

// MaySelectRow reports whether the message may determine the row that o changes: the key comes
// from it, or from a query that it has a part in, or is not traced.
func (fd *writeFinder) MaySelectRow(chain *paths.Chain, o *store.Overwrite) bool {
	const dependent = ir.FromMessage | ir.FromUnknown | ir.FromRemote
	mayDepend := func(query step) bool {
		filter := store.FilterOf(query.effect())
		return filter.Unread > 0 || len(filter.Comparisons) == 0 || slices.ContainsFunc(query.effect().Data.All(), func(value *ir.Lineage) bool {
			return fd.sourcesOf(operand{query, value})&(dependent|ir.FromStored) != 0
		})
	}
	mayBeLookedUp := func(r valueflow.Read) bool {
		queries := fd.queriesOf(chain, r)
		return len(queries) == 0 || slices.ContainsFunc(queries, mayDepend)
	}
	key := o.Key()
	return len(key) == 0 || slices.ContainsFunc(key, func(part *ir.Lineage) bool {
		if from := chain.Sources(part); from&dependent != 0 || !from.Has(ir.FromStored) {
			return true // the constant key of a single row is that of each message
		}
		reads := chain.Reads(part)
		return len(reads) == 0 || slices.ContainsFunc(reads, mayBeLookedUp)
	})
}

// MessageKeys returns the columns of table in which the write that ends chain looks for a part of the
// message. If there are none, it returns those of the delivery's lookups in that table.
func (fd *writeFinder) MessageKeys(chain *paths.Chain, table ir.TableID) []string {
	keys := fd.messageKeysOf(chain.Path)
	if len(keys) > 0 || table.Guess == "" {
		return keys
	}
	for _, query := range fd.queriesOf(chain, valueflow.ReadOf(table, "")) {
		if query.effect().TableID().IsLikely(table) {
			keys = append(keys, fd.messageKeysOf(query)...)
		}
	}
	return keys
}

func (fd *writeFinder) messageKeysOf(s step) (keys []string) {
	statement := s.effect().Statement
	inserts := statement != nil && statement.Verb == sqltext.VerbInsert
	for _, c := range s.row() {
		isKey := !inserts || slices.Contains(statement.ConflictColumns, c.Name)
		if isKey && fd.sourcesOf(c.operand).IsOnlyMessage() {
			keys = append(keys, c.Name)
		}
	}
	return keys
}

// DerivesFromKey reports whether the only parts of the message in the value of a column are IDs that select the row.
func (fd *writeFinder) DerivesFromKey(chain *paths.Chain, o *store.Overwrite, column string) bool {
	var ids []string
	for _, part := range o.Key() {
		ids = append(ids, fd.fieldsOf(operand{chain.Path, part})...)
	}
	isData := func(field string) bool {
		return !heuristic.ReferenceColumn.Matches(field) || !slices.Contains(ids, field)
	}
	fields := fd.fieldsOf(operand{chain.Path, o.ValueOf(column)})
	return len(fields) > 0 && !slices.ContainsFunc(fields, isData)
}

// RunsBefore reports whether one delivery may reach the end of chain a and then that of b.
func (fd *writeFinder) RunsBefore(a, b *paths.Chain) bool { return fd.precedes(a, b) >= 0 }

// precedes returns the index of the frame in which chain a makes an earlier call
// than chain b, or -1 if one delivery cannot run them in that order.
func (fd *writeFinder) precedes(a, b *paths.Chain) int {
	i := ir.Fork(a.Path, b.Path)
	if i >= 0 && a.Path[i].Node.Kind == ir.NodeCall && cfg.GraphOf(a.Path[i].Func).Before(a.Path[i].Node, b.Path[i].Node) {
		return i
	}
	return -1
}

// isUnset reports whether o is a field of a local value that no code assigns.
func isUnset(o *ir.Lineage) bool {
	return o != nil && o.Sources&^ir.FromConst == 0 && len(o.Refs)+len(o.Fields)+len(o.Consts) == 0
}

// followsInsert reports whether an insert, which may generate the key, precedes the
// last call of the chain.
func (fd *writeFinder) followsInsert(chain *paths.Chain) bool {
	l := chain.Path[len(chain.Path)-1]
	g := cfg.GraphOf(l.Func)
	return l.Func.Any(func(n *ir.Node) bool {
		return n != l.Node && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write && e.Op == catalog.Insert }) && g.Before(n, l.Node)
	})
}

// publishesBefore reports whether a publish may precede the call l in its function.
func (fd *writeFinder) publishesBefore(l ir.Call) bool {
	g := cfg.GraphOf(l.Func)
	return l.Func.Any(func(n *ir.Node) bool {
		return n != l.Node && n.IsCall() && g.Before(n, l.Node) && summary.CallReaches(fd.prog.Summary, n, ir.Publishes)
	})
}

// generatesKey reports whether key is generated on the chain or returned by an
// insert on it.
func generatesKey(w *paths.Chain, key *ir.Lineage) bool {
	from := w.Tracer.SourcesWithin(w.Path, key) &^ ir.FromConst
	if from == ir.FromNondeterministic {
		return true
	}
	reads := w.Reads(key)
	mayReturnOldRow := func(r valueflow.Read) bool {
		s := r.Statement
		if s == nil || s.Verb != sqltext.VerbInsert {
			return true
		}
		return s.Conflict != sqltext.ConflictNone && s.Conflict != sqltext.ConflictNothing
	}
	return from&(ir.FromUnknown|ir.FromMessage) == 0 && len(reads) > 0 && !slices.ContainsFunc(reads, mayReturnOldRow)
}

// WritesNewRow reports whether the statement e, at the end of path, is about a row that each
// delivery creates under a new ID: it updates that row, or has the ID in each of its unique keys.
func (fd *writeFinder) WritesNewRow(path []ir.Call, e *ir.Effect) bool {
	if e == nil || e.Statement == nil {
		return false
	}
	chain := fd.FromFrames(path)
	isNewID := func(c sqltext.Column) bool {
		isID := c.From == sqltext.FromParam && heuristic.ReferenceColumn.Matches(c.Name)
		return isID && generatesKey(chain, e.LineageOf(c))
	}
	if e.Op == catalog.Update {
		selectsNewRow := func(c sqltext.Column) bool { return c.Op == "=" && isNewID(c) }
		return slices.ContainsFunc(e.Statement.Compared, selectsNewRow)
	}
	isNew := func(name string) bool {
		i := columnIndex(e.Statement.Set, name)
		return i < 0 && heuristic.PrimaryKeyColumn.Matches(name) || i >= 0 && isNewID(e.Statement.Set[i])
	}
	mayRepeat := func(key []string) bool { return !slices.ContainsFunc(key, isNew) }
	table := fd.prog.Store.TableOf(e)
	return e.Op == catalog.Insert && table != nil && !slices.ContainsFunc(table.Keys, mayRepeat)
}
