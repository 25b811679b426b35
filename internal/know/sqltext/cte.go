package sqltext

import (
	"slices"
	"strings"
)

// cte is a named statement of WITH.
type cte struct {
	name      string
	cols      []string
	open      int // its parenthesis
	recursive bool
}

// with reads the CTEs of the WITH at i, and returns what follows them.
func (t *text) with(i int) (list []cte, end int) {
	recursive := t.at(i+1).up == "RECURSIVE"
	if i++; recursive {
		i++
	}
	for t.at(i).name() {
		c := cte{name: t.ident(i), recursive: recursive}
		if i++; t.at(i).up == "(" {
			c.cols = t.idents(t.group(i))
			i = t.next(i)
		}
		if t.at(i).up != "AS" {
			break
		}
		if t.at(i+1).kind == isParam { // squirrel's WITH c AS ?
			i += 2
			break
		}
		for i++; t.at(i).up == "NOT" || t.at(i).up == "MATERIALIZED"; i++ {
		}
		if t.at(i).up != "(" {
			break
		}
		c.open = i
		list = append(list, c)
		if i = t.next(i); t.at(i).up != "," {
			break
		}
		i++
	}
	return list, i
}

// resolve binds the names of CTEs and the aliases of tables.
func (t *text) resolve() {
	ctes := map[string]int{}
	for k := len(t.ctes) - 1; k >= 0; k-- {
		ctes[t.ctes[k].name] = k
	}
	type alias struct {
		group int
		name  string
	}
	aliases := map[alias]ref{}
	for k := range t.refs {
		r := &t.refs[k]
		r.cte = -1
		if c, ok := ctes[r.name]; ok && r.schema == "" && r.name != "" && t.visible(t.ctes[c], r.at) {
			r.cte = c
		}
		if r.alias != "" && r.alias != r.name {
			aliases[alias{t.parent[r.at], r.alias}] = *r
		}
	}
	for k, r := range t.refs {
		if a, ok := aliases[alias{t.parent[r.at], r.name}]; ok && r.target && r.schema == "" {
			t.refs[k].name, t.refs[k].schema, t.refs[k].alias, t.refs[k].cte = a.name, a.schema, a.alias, a.cte
		}
	}
}

// visible reports whether c is in scope at the given index. Inside a non-recursive CTE,
// its name refers to a table.
func (t *text) visible(c cte, at int) bool {
	return c.recursive || at < c.open || at > t.match[c.open]
}

// gates reports whether every other write of the text needs a row of the CTE in the group at open.
// A CTE can read only earlier ones, so one pass finds all that are empty with it.
func (t *text) gates(open int, mainWrites bool) bool {
	empty := map[int]bool{} // by the index of the CTE
	for k, c := range t.ctes {
		empty[k] = c.open == open || t.needsRow(c.open, empty)
		if writes := t.data[c.open] == c.open; writes && !empty[k] {
			return false
		}
	}
	return !mainWrites || t.needsRow(-1, empty)
}

// needsRow reports whether the statement in group g has no rows if the given CTEs have none. It selects
// from one of them, or requires EXISTS (SELECT ... FROM it) or x IN (SELECT ... FROM it).
func (t *text) needsRow(g int, empty map[int]bool) bool {
	if t.selectsFrom(g, empty) {
		return true
	}
	s := t.group(g)
	where := t.find(s, "WHERE", "CONFLICT") // the condition of an upsert does not cover its insert
	if !t.is(where, "WHERE") || t.mayAddRows(g) {
		return false
	}
	condition := t.bare(t.clause(span{where + 1, s.hi}))
	return t.find(condition, "OR") == condition.hi && slices.ContainsFunc(t.split(condition, "AND"), func(term span) bool {
		term = t.bare(term)
		op := t.find(term, "NOT", "EXISTS", "IN", "=")
		return op < term.hi && !t.is(op, "NOT") && t.whole(span{op + 1, term.hi}) && t.selectsFrom(op+1, empty)
	})
}

func (t *text) selectsFrom(g int, empty map[int]bool) bool {
	return slices.ContainsFunc(t.refs, func(r ref) bool { return empty[r.cte] && t.parent[r.at] == g }) && !t.mayAddRows(g)
}

// mayAddRows reports whether the statement in group g may have a row although one of its tables has
// none: by an outer join, a union or an aggregate.
func (t *text) mayAddRows(g int) bool {
	s := t.group(g)
	for i, from := t.find(s, "SELECT"), t.find(s, "FROM"); i < from; i++ {
		name := t.at(i).up
		isAggregate := oneOf(name, "COUNT", "SUM", "MIN", "MAX", "AVG", "EVERY", "BOOL_OR", "BOOL_AND") || strings.HasSuffix(name, "_AGG")
		if isAggregate && t.is(i+1, "(") {
			return true
		}
	}
	return t.find(s, "LEFT", "RIGHT", "FULL", "UNION", "EXCEPT", "HAVING") < s.hi
}
