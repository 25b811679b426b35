package migration

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file decides whose migrations describe a table. Services that share a duplicate check each
// have a table of its name, and the key of one protects nothing in the other:
//
//	orders/migrations/1.sql   CREATE TABLE processed_events (id text)
//	billing/migrations/1.sql  CREATE TABLE processed_events (id text PRIMARY KEY)

var createsTable = regexp.MustCompile(`(?i)\bcreate\s+table\b`)

// relate sets the relation of each history, and returns those that may apply. A service that creates
// no table uses the database of another. Otherwise, the migrations of others say nothing about it.
func (s *Schema) relate(all []history) []history {
	var roots memo.Map[string, bool]
	isModule := func(dir string) bool {
		return memo.Get(&roots, dir, func(string) bool { return s.files.Exists(filepath.Join(dir, "go.mod")) })
	}
	for i := range all {
		all[i].relation = s.Scope.Relation(all[i].file, isModule)
	}
	isForeign := func(h history) bool { return h.relation == repo.Foreign }
	makesOwnTable := func(h history) bool {
		return h.relation == repo.Own && slices.ContainsFunc(h.scripts, createsTable.MatchString)
	}
	if slices.ContainsFunc(all, isForeign) && slices.ContainsFunc(all, makesOwnTable) {
		return slices.DeleteFunc(all, isForeign)
	}
	return all
}

// overrules reports whether h, which creates a table, makes what other says of it irrelevant.
func (h history) overrules(other history) bool {
	switch {
	case other.relation == repo.Foreign:
		return h.relation != repo.Foreign
	case h.relation != repo.Own, h.file == "": // a string may be in shared code
		return false
	case other.relation == repo.Common: // a lone script may be a fixture, or the input of a generator
		return h.isVersioned
	}
	return other.relation == repo.Neighbor
}

// tablesOf returns the tables that the histories define.
func (s *Schema) tablesOf(all []history) map[string]*sqltext.Table {
	histories := slicex.Map(all, func(h history) sqltext.History {
		return sqltext.History{
			Scripts: h.scripts, Dir: h.dir, Naming: s.Naming,
			MayBeSkipped: h.mayBeSkipped, HasSnapshots: h.hasSnapshots, IsRollback: h.isRollback(s.roots),
		}
	})
	return sqltext.MergeSchemas(histories, func(creator, other int) bool { return all[creator].overrules(all[other]) })
}

func scriptsOf(all []history) [][]string {
	return slicex.Map(all, func(h history) []string { return h.scripts })
}

// A Conflict is a table to which two services inside the analyzed module give different unique keys.
type Conflict struct {
	Table string
	// Services holds their directories.
	Services [2]string
}

// findConflicts returns the conflicts, sorted by table. The services of a module are analyzed
// together, with one table of each name, so the keys of such a table are unknown.
func (s *Schema) findConflicts(all []history) (conflicts []Conflict) {
	serviceOf := func(h history) string { return repo.Holder(s.Scope.Services, h.file) }
	owned := slices.DeleteFunc(slices.Clone(all), func(h history) bool { return h.relation != repo.Own || serviceOf(h) == "" })
	services := slicex.Group(owned, serviceOf)
	if len(services) < 2 {
		return nil
	}
	type definition struct{ service, keys string }
	first, found := map[string]definition{}, map[string]Conflict{}
	for _, histories := range services {
		for name, t := range s.tablesOf(histories) {
			this := definition{serviceOf(histories[0]), fmt.Sprint(slices.SortedFunc(slices.Values(t.Keys), slices.Compare))}
			switch known, isKnown := first[name]; {
			case !t.Created:
			case !isKnown:
				first[name] = this
			case known.keys != this.keys:
				found[name] = Conflict{name, [2]string{known.service, this.service}}
			}
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b Conflict) int { return cmp.Compare(a.Table, b.Table) })
}

// Conflicts is like [Schema.Skipped] for the tables whose keys are unknown because services disagree.
func (s *Schema) Conflicts() []Conflict {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.conflicts
}
