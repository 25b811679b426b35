package sqltext

import "slices"

// This file finds the tables that a locking clause covers. It is known to cover only those in the FROM
// of its own query, and of those only the ones that it lists. None of these locks refunds:
//
//	SELECT r.done FROM refunds r JOIN customers c ON ... FOR UPDATE OF c
//	WITH r AS (SELECT done FROM refunds ...) SELECT done FROM r FOR UPDATE
//	SELECT (SELECT done FROM refunds ...) FROM customers FOR UPDATE

// unlockedTables computes Statement.Unlocked. A table counts as locked only if each mention of it is.
func (r *reader) unlockedTables() (names []string) {
	// These are the groups whose clause covers all their tables, and the names that the others list.
	whole, listed := map[int]bool{}, map[int][]string{}
	hinted := map[int]bool{} // the positions of the tables with a hint of SQL Server
	latest := -1
	starts := map[int]bool{}
	for _, ref := range r.refs {
		starts[ref.at] = true
	}
	for i := r.s.lo; i < r.s.hi; i++ {
		switch end := r.lockingClauseEnd(i); {
		case starts[i]:
			latest = i
		case oneOf(r.toks[i].up, lockHints...):
			hinted[latest] = true
		case r.toks[i].up == "LOCK_SCANNED_RANGES": // Spanner's hint covers the whole query
			return nil
		case end < 0:
		case r.at(end).up == "OF":
			listed[r.parent[i]] = append(listed[r.parent[i]], r.lockedNames(end+1)...)
		default:
			whole[r.parent[i]] = true
		}
	}
	for _, ref := range r.refs {
		g := r.parent[ref.at]
		isListed := slices.Contains(listed[g], ref.name) || slices.Contains(listed[g], ref.alias)
		if ref.cte < 0 && !whole[g] && !isListed && !hinted[ref.at] {
			names = append(names, ref.name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// lockHints are the table hints with which SQL Server keeps other writers from a row.
var lockHints = []string{"UPDLOCK", "XLOCK", "TABLOCKX"}

// lockingClauseEnd returns the index after the strength of the locking clause at i, or -1 if there is none.
func (r *reader) lockingClauseEnd(i int) int {
	for _, words := range lockingClauses {
		if r.is(i, words...) {
			return i + len(words)
		}
	}
	return -1
}

var lockingClauses = [][]string{
	{"FOR", "UPDATE"}, {"FOR", "NO", "KEY", "UPDATE"}, {"FOR", "SHARE"}, {"FOR", "KEY", "SHARE"}, {"LOCK", "IN", "SHARE"},
}

// lockedNames returns the list of tables or aliases that starts at i.
func (r *reader) lockedNames(i int) (names []string) {
	for ; r.at(i).name(); i += 2 {
		names = append(names, r.ident(i))
		if r.at(i+1).up != "," {
			break
		}
	}
	return names
}
