package sqltext

// A SortKey is an item of ORDER BY.
type SortKey struct {
	// Column is "" for an expression, or for text that is not known.
	Column     string
	Descending bool
}

func (k SortKey) String() string {
	if k.Descending {
		return k.Column + " DESC"
	}
	return k.Column
}

// ParseOrder reads the items that follow ORDER BY.
func ParseOrder(items string) []SortKey {
	return ParseText("SELECT 1 FROM t ORDER BY " + items)[0].Order
}

// order returns the first ORDER BY of the statement, or of a query that picks its rows.
func (r *reader) order() (keys []SortKey) {
	for i := r.s.lo; i < r.s.hi; i++ {
		if !r.is(i, "ORDER", "BY") {
			continue
		}
		if g := r.parent[i]; g != r.paren && (g < 0 || !r.sameTable(g) || !r.picksOwnRows(g)) {
			continue
		}
		for _, item := range r.commas(r.clause(span{i + 2, r.group(r.parent[i]).hi})) {
			key := SortKey{Descending: r.find(item, "DESC") < item.hi}
			if p, end := r.path(item.lo); end == r.find(item, "ASC", "DESC", "NULLS") {
				key.Column = p.name
			}
			keys = append(keys, key)
		}
		break
	}
	return keys
}
