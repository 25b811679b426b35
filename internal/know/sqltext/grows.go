package sqltext

import (
	"slices"
	"strings"
)

// addsToColumn reports whether s adds to the column own, possibly inside functions, as in
// GREATEST(n - 1, 0), array_append(list, x) or a counter in a JSON document.
func (r *reader) addsToColumn(s span, own string, depth int) bool {
	s = r.trim(s)
	if _, ok := r.delta(s, own); ok {
		return true
	}
	if depth == 0 || r.at(s.lo).kind != isWord || !r.isCall(s) {
		return false
	}
	args := r.commas(r.group(s.lo + 1))
	switch r.at(s.lo).up {
	case "ARRAY_APPEND", "ARRAY_CAT", "LIST_APPEND", "JSON_ARRAY_APPEND":
		return len(args) > 1 && r.own(args[0], own)
	case "TO_JSONB", "TO_JSON", "JSONB_SET", "JSON_SET", "GREATEST", "LEAST", "ROUND", "COALESCE", "IFNULL":
		return slices.ContainsFunc(args, func(a span) bool { return r.addsToColumn(a, own, depth-1) })
	}
	return false
}

// appends reports whether s extends the text or array in the column own. An operand that
// mentions JSON makes || a merge, which replaces keys.
func (r *reader) appends(s span, own string) bool {
	if r.is(s.lo, "CONCAT") && r.isCall(s) {
		args := r.commas(r.group(s.lo + 1))
		return len(args) > 1 && r.own(args[0], own)
	}
	isJSON := func(t token) bool { return strings.Contains(t.up, "JSON") }
	op := r.find(s, "||")
	return op < s.hi && r.own(span{s.lo, op}, own) && !slices.ContainsFunc(r.toks[s.lo:s.hi], isJSON)
}
