package sqltext

import (
	"slices"
	"strings"
)

// An Insertion replaces Instead bytes at offset At of a statement by Text.
type Insertion struct {
	At, Instead int
	Text        string
}

// AndWhere adds a condition to the WHERE clause of an UPDATE, or to the update of an
// upsert, which need not have one. It reports false if s has no such clause, is an UPDATE
// with OR or FROM, or returns rows, since its caller would then miss one. The argument of
// condition is the qualifier for the column, or "".
func AndWhere(s string, condition func(table string) string) (Insertion, bool) {
	a, ok := parseAmendable(s)
	if !ok || a.has("RETURNING") {
		return Insertion{}, false
	}
	switch where := a.last("WHERE"); {
	case a.upsert >= 0:
		if where > a.upsert {
			return a.appendCondition(" AND ", condition(a.table))
		}
		return a.appendCondition(" WHERE ", condition(a.table))
	case where >= 0 && !a.has("FROM"):
		return a.appendCondition(" AND ", condition(""))
	}
	return Insertion{}, false
}

// KeepWhere makes an UPDATE keep the value of a column where a condition holds. The row
// still counts as affected. It reports false if s also sets columns other than timestamps.
func KeepWhere(s, column, condition string, isTimestamp func(column string) bool) (Insertion, bool) {
	a, ok := parseAmendable(s)
	if !ok || a.upsert >= 0 || a.has("FROM") || a.last("WHERE") < 0 {
		return Insertion{}, false
	}
	sets := ParseText(s)[0].Set
	for _, c := range sets {
		if c.Name != column && c.From != FromNow && !isTimestamp(c.Name) {
			return Insertion{}, false
		}
	}
	for i := range a.toks[:a.last("WHERE")] {
		namesColumn := a.top(i) && a.toks[i].kind == isWord && strings.EqualFold(a.toks[i].text, column)
		if !namesColumn || a.up(i+1) != "=" || i+3 >= len(a.toks) {
			continue
		}
		if next := a.up(i + 3); next != "," && next != "WHERE" || a.toks[i+2].kind != isParam && a.toks[i+2].kind != isString {
			return Insertion{}, false
		}
		from := a.toks[i+2].off
		to := from + len(strings.TrimRight(s[from:a.toks[i+3].off], " \t\r\n"))
		name := s[a.toks[i].off : a.toks[i].off+len(column)]
		return Insertion{from, to - from, "CASE WHEN " + condition + " THEN " + name + " ELSE " + s[from:to] + " END"}, true
	}
	return Insertion{}, false
}

// amendable is a statement that conditions may be added to.
type amendable struct {
	*text
	s string
	// upsert is the index of DO UPDATE, or -1 in an UPDATE. table is the qualifier there.
	upsert int
	table  string
}

func newAmendable(s string) *amendable {
	toks := lex(s)
	if n := len(toks); n > 0 && toks[n-1].up == ";" {
		toks = toks[:n-1]
	}
	return &amendable{text: nest(toks), s: s, upsert: -1}
}

// parseAmendable parses a single UPDATE, or an INSERT that updates on a conflict.
func parseAmendable(s string) (*amendable, bool) {
	a := newAmendable(s)
	toks := a.toks
	if len(toks) < 4 || a.has(";") || a.has("OR") && toks[0].up == "UPDATE" {
		return nil, false
	}
	if a.has("ORDER", "LIMIT", "JOIN", "UNION", "DUPLICATE", "XOR", "CURRENT") {
		return nil, false
	}
	switch toks[0].up {
	case "UPDATE":
		return a, a.first("SET") > 0
	case "INSERT":
		a.upsert = a.first("DO")
		if a.upsert < 0 || a.up(a.upsert+1) != "UPDATE" || a.up(1) != "INTO" || !toks[2].name() {
			return nil, false
		}
		end := 3
		if a.up(3) == "." {
			end = 5
		}
		if a.up(end) != "(" {
			return nil, false
		}
		a.table = strings.TrimSpace(s[toks[2].off:toks[end].off])
		return a, a.last("OR") < a.upsert && !strings.ContainsAny(a.table, "%{")
	}
	return nil, false
}

func (a *amendable) up(i int) string { return a.at(i).up }

func (a *amendable) top(i int) bool { return a.parent[i] < 0 }

// has reports whether one of the words occurs at the top level.
func (a *amendable) has(words ...string) bool { return a.find(a.group(-1), words...) < len(a.toks) }

// first returns the index of the first top-level occurrence of word, or -1.
func (a *amendable) first(word string) int {
	for i, t := range a.toks {
		if t.up == word && a.top(i) {
			return i
		}
	}
	return -1
}

func (a *amendable) last(word string) int {
	for i := len(a.toks) - 1; i >= 0; i-- {
		if a.toks[i].up == word && a.top(i) {
			return i
		}
	}
	return -1
}

// appendCondition appends a condition to the statement, on a new line if that matches its
// layout.
func (a *amendable) appendCondition(glue, condition string) (Insertion, bool) {
	tail := a.s[a.toks[len(a.toks)-1].off:]
	tail = strings.TrimRight(strings.TrimSuffix(strings.TrimRight(tail, " \t\r\n"), ";"), " \t\r\n")
	if containsAny(tail, "--", "/*", "#") {
		return Insertion{}, false
	}
	at := len(a.s[:a.toks[len(a.toks)-1].off]) + len(tail)
	begin := strings.LastIndexByte(a.s[:at], '\n') + 1
	line := a.s[begin:at]
	rest := strings.TrimLeft(line, " \t")
	word := strings.TrimSpace(glue)
	if begin > 0 && (strings.HasPrefix(strings.ToUpper(rest), word) || len(line)+len(condition) > 110 || word == "WHERE") {
		glue = "\n" + line[:len(line)-len(rest)] + strings.TrimLeft(glue, " ")
	}
	return Insertion{at, 0, glue + condition}, true
}

// HasComputedAssignment reports whether a format verb stands for a part of the SET clause of s.
func HasComputedAssignment(s string) bool {
	a := newAmendable(join([]Part{Text(s)}))
	set := a.clause(span{a.first("SET") + 1, len(a.toks)})
	return set.lo > 0 && slices.ContainsFunc(a.toks[set.lo:set.hi], func(t token) bool { return t.name() && hasGap(t.text) })
}

// RelativeColumn returns a column that an UPDATE or upsert computes from its stored value, as
// name = COALESCE($2, name) does, or "".
func RelativeColumn(s string) string {
	a := newAmendable(s)
	for _, item := range a.commas(a.clause(span{a.first("SET") + 1, len(a.toks)})) {
		equals := a.find(item, "=")
		for i, column := equals+1, a.ident(equals-1); i < item.hi; i++ {
			if a.toks[i].name() && a.ident(i) == column && !a.is(i-2, "EXCLUDED", ".") && a.up(i-1) != "::" {
				return column
			}
		}
	}
	return ""
}

// SkipLocked makes a SELECT lock its rows, and pass over those that are locked. It reports false
// unless s [IsLockable].
func SkipLocked(s string) (Insertion, bool) {
	if !IsLockable(s) {
		return Insertion{}, false
	}
	return newAmendable(s).appendCondition(" FOR UPDATE ", "SKIP LOCKED")
}

// Placeholders returns the sign of the placeholders of s, such as "$" or "?", and how many
// arguments they take. The sign is "" if there are none, or if they are named or mixed.
func Placeholders(s string) (sign string, count int) {
	for _, t := range lex(s) {
		if t.kind != isParam {
			continue
		}
		isNumberedMark := t.up == "?" && nameLen(s[t.off+1:]) > 0
		if t.ord == 0 || isNumberedMark || sign != "" && sign != t.up {
			return "", 0
		}
		sign, count = t.up, max(count, t.ord)
	}
	return sign, count
}
