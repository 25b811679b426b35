package assignstate

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file finds evidence that a column changes during the life of a row. Such
// evidence overrides names that suggest a value is written only once.

// settings returns the entry that names the table or entity of set. The entry for
// all tables only configures fixes.
func (r *rule) settings(s *candidate, set *valueflow.Assignment) catalog.Table {
	names := []string{s.table}
	if set.At != nil {
		names = append(names, set.At.Owner)
	}
	for _, name := range names {
		if t := r.p.IR.Catalog.Table(name); t.Name != "" && t.Name != catalog.AnyTable {
			return t
		}
	}
	return catalog.Table{}
}

// declaredOverwrite returns o, which may be nil, if the settings declare one of its columns as increasing,
// and otherwise nil. That outranks a name such as last_seen_at, which suggests that the order does not matter.
func (r *rule) declaredOverwrite(s *candidate, o *store.Overwrite) *store.Overwrite {
	increases := func(set valueflow.Assignment) bool { return r.settings(s, &set).Column(set.Name).Increasing }
	if o == nil || !slices.ContainsFunc(o.Sets, increases) {
		return nil
	}
	return o
}

// setsOnlyFinalState reports whether set stores the one state that is declared to
// supersede all others. A final flag does not qualify, since several outcomes set it.
func (r *rule) setsOnlyFinalState(s *candidate, set *valueflow.Assignment) bool {
	column := r.settings(s, set).Column(set.Name)
	final := column.Final
	if len(final) == 0 { // transitions imply it if they all end in one state
		final = slices.DeleteFunc(column.States(), func(state string) bool { return len(column.Transitions[state])+len(column.Protected(state)) > 0 })
	}
	return len(final) == 1 && final[0] != "true" && set.From == ir.FromConst && slices.Equal(set.Consts, final)
}

// changes reports whether the settings or the program show that the value that set
// stores can be superseded.
func (r *rule) changes(s *candidate, o *store.Overwrite, set *valueflow.Assignment, ev event) bool {
	table := r.settings(s, set)
	column := table.Column(set.Name)
	switch {
	case set.At != nil && set.At.Conditional: // the assignment depends on the old value
		return false
	case !fromMessage(set): // only declared states show that a constant is superseded
		return column.HasStates() && set.From == ir.FromConst && len(set.Consts) == 1
	case column.HasStates(), column.Increasing, catalog.SameName(table.Version, set.Name): // the settings say so
		return true
	case metadataName(set).OK():
		return !heuristic.MetadataColumn.Matches(set.Name) && !set.From.Has(ir.FromNondeterministic) &&
			r.ordered(s.home()).Increases(s.tableID, set.Name)
	case s.chain.Handler.Declared:
		return true
	case table.Version != "": // the settings give the row a version, so it changes
		return true
	case r.ordered(s.home()).Increases(s.tableID, set.Name): // some write keeps the greater value, so it grows
		return true
	case (!o.Upsert || o.Loaded) && s.write.e.Op != catalog.Index:
		// Messages often repeat a reference that never changes.
		return !heuristic.ReferenceColumn.Matches(set.Name) && r.updatedByOtherMessage(s, set, false)
	}
	// An upsert may only serve to make a creation idempotent. Together with a delete it
	// maintains a replica, except over HTTP, where that is also the shape of a plain API.
	replica := s.chain.Handler.Discovery != handlers.ByWebhook && r.guards.OtherMessageWrites(&s.chain, s.tableID, catalog.Delete)
	if r.updatedByOtherMessage(s, set, true) {
		return true
	}
	return ev.frequency == unknownFrequency && (replica || slices.ContainsFunc(o.Sets, isMessageVersion))
}

func isMessageVersion(set valueflow.Assignment) bool {
	return set.From.IsOnlyMessage() && heuristic.VersionColumn.Matches(set.Name)
}

// updatedByOtherMessage reports whether another kind of message, which may recur,
// stores its own value in the column. A message of unknown frequency counts if mayRecur is set.
func (r *rule) updatedByOtherMessage(s *candidate, set *valueflow.Assignment, mayRecur bool) bool {
	statement := s.chain.Path[len(s.chain.Path)-1]
	return slices.ContainsFunc(r.guards.CompetingWrites(s.home(), s.tableID, set), func(w guard.ColumnWrite) bool {
		if w.Chain == nil || !fromMessage(&w.Set) || guard.SameDelivery(w.Chain, &s.chain) {
			return false
		}
		frequency := r.eventOf(&candidate{chain: *w.Chain}).frequency
		if w.Chain.Path[len(w.Chain.Path)-1] == statement {
			return frequency == recurring
		}
		recurs := frequency == recurring || mayRecur && frequency == unknownFrequency
		return recurs && s.table != "" // in an unknown table, another statement may have a namesake
	})
}

// ordered returns the columns that some code orders by in the store of package home.
func (r *rule) ordered(home string) guard.OrderColumns {
	return memo.Get(&r.compared, home, r.guards.ComparedColumns)
}

// sharesStore returns a filter for the packages that use the store of package home.
func (r *rule) sharesStore(home string) func(pkg string) bool {
	return func(pkg string) bool { return r.guards.SharesStore(home, pkg) }
}
