package sqltext

import "slices"

// This file finds the keys that depend on the order of two histories, which is unknown:
//
//	add_ref.sql    CREATE UNIQUE INDEX by_ref ON payments (ref);
//	relax_ref.sql  DROP INDEX by_ref;

// A History is a sequence of SQL scripts.
type History struct {
	Scripts []string
	// Dir is the directory of its files, or "" for a string in Go code. The histories of one
	// directory are taken to run on the same database.
	Dir string
	// Naming applies unless the scripts show their database.
	Naming Naming
	// MayBeSkipped holds the indexes of the scripts that the migration tool may not apply.
	MayBeSkipped map[int]bool
	// HasSnapshots reports whether each script is a whole schema, which is meant for an empty database.
	HasSnapshots bool
	// IsRollback reports whether the scripts undo others, and so are run only by exception.
	IsRollback bool
}

// A strayDrop is a DROP of something that its history does not define, and so is meant for another history.
// It has the name of a key, of a column, or else only of a table. The table is "" in DROP INDEX name.
type strayDrop struct{ table, key, column string }

// recordStray notes a drop that has found nothing.
func (db *database) recordStray(d strayDrop) {
	d.key = clip(d.key, maxPostgresName)
	db.strayDrops = append(db.strayDrops, d)
}

// doubtUnordered puts the keys in doubt that another history may drop, or whose name or column it may take first.
func doubtUnordered(histories []History, all []*database, overrules func(creator, other int) bool) {
	droppers, holders, freed := map[strayDrop][]int{}, map[string][]int{}, map[string]bool{}
	for i, db := range all {
		for _, d := range db.strayDrops {
			// Nothing tells the strings of a down migration in Go from the others.
			if histories[i].Dir != "" && !histories[i].IsRollback {
				droppers[d] = append(droppers[d], i)
			}
		}
		for name := range db.usedNames() {
			holders[name] = append(holders[name], i)
		}
		for _, name := range db.dropped {
			freed[name] = true
		}
	}
	for i, db := range all {
		isBeside := func(j int) bool { return j != i && histories[j].Dir == histories[i].Dir }
		for _, t := range db.all {
			for n, k := range t.keys {
				drops := func(j int) bool { return j != i && !overrules(i, j) && all[j].leavesWithout(t, k) }
				// A dump elsewhere drops each table before it creates it, and is often out of date.
				replaces := func(j int) bool { return isBeside(j) && t.created && all[j].recreates(t) && drops(j) }
				takesName := func(j int) bool { return isBeside(j) && all[j].takesName(t, k.names[0], t.naming()) }
				hasColumn := func(other *database) bool { return other != db && other.hasColumn(t.name, k.columns[0]) }
				switch {
				case k.needsNewColumn && !t.created && slices.ContainsFunc(all, hasColumn):
				case slices.ContainsFunc(t.dropsOf(k), func(d strayDrop) bool { return slices.ContainsFunc(droppers[d], drops) }):
				case slices.ContainsFunc(droppers[strayDrop{table: t.name}], replaces):
				case k.needsFreeName && !freed[k.names[0]] && slices.ContainsFunc(holders[clip(k.names[0], maxPostgresName)], takesName):
				default:
					continue
				}
				t.keys[n].isDoubted, t.doubted = true, append(t.doubted, k)
			}
		}
	}
}

// usedNames returns the clipped names that the tables, keys and other relations of db have or had.
func (db *database) usedNames() map[string]bool {
	names := map[string]bool{}
	for n := range db.tables {
		names[n.clipped().name] = true
	}
	for n := range db.owners {
		names[n.name] = true
	}
	for n := range db.relations {
		names[n.name] = true
	}
	return names
}

// dropsOf returns the drops that remove k from t.
func (t *tableDef) dropsOf(k uniqueKey) []strayDrop {
	drops := []strayDrop{{key: clip(k.names[0], maxPostgresName)}}
	for _, name := range k.names {
		drops = append(drops, strayDrop{table: t.name, key: clip(name, maxPostgresName)})
	}
	for _, name := range slices.Concat(k.columns, k.extras) {
		drops = append(drops, strayDrop{table: t.name, column: name})
	}
	return drops
}

// leavesWithout reports whether the table t of another history lacks k after db has dropped that key.
// It does not if db adds the key again, or tears down the whole table.
func (db *database) leavesWithout(t *tableDef, k uniqueKey) bool {
	for own := range db.namesakes[t.name] {
		if slices.ContainsFunc(own.keys, k.sameDefinition) {
			return false
		}
	}
	return db.recreates(t) || !db.droppedTables[t.name]
}

// recreates reports whether db ends with a table of its own in the place of t.
func (db *database) recreates(t *tableDef) bool {
	for own := range db.namesakes[t.name] {
		if own.created {
			return true
		}
	}
	return false
}

// hasColumn reports whether db creates a table of the given name with a column.
func (db *database) hasColumn(table, column string) bool {
	for own := range db.namesakes[table] {
		if own.created && own.byName[column] != nil {
			return true
		}
	}
	return false
}

// hasDoubtfulKey reports whether a key of t is in doubt, and no certain one does the same. namesakes holds the
// tables of that name in all histories. Two that both create it may describe different databases.
func (t *tableDef) hasDoubtfulKey(namesakes []*tableDef) bool {
	return slices.ContainsFunc(t.doubted, func(k uniqueKey) bool {
		isCertain := func(other uniqueKey) bool {
			isSuccessor := k.hasLostExtra && slices.Equal(other.columns, k.columns) // its condition had to change
			return !other.isDoubted && (other.sameDefinition(k) || isSuccessor)
		}
		return !slices.ContainsFunc(namesakes, func(other *tableDef) bool {
			return (other == t || !other.created || !t.created) && slices.ContainsFunc(other.keys, isCertain)
		})
	})
}
