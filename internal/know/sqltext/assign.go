package sqltext

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// Assign returns s with an assignment of value to a column that s does not set yet.
// It reports false unless s is an UPDATE with a WHERE clause or an upsert of one row.
// The value precedes the WHERE clause of the UPDATE, or ends the row of the upsert;
// before is the number of placeholders in front of it.
func Assign(s, column, value string) (out string, before int, ok bool) {
	a, ok := parseAmendable(s)
	if !ok || a.has("FROM", "RETURNING") || strings.Contains(s, "--") || strings.Contains(s, "#") {
		return "", 0, false
	}
	// Callers insert from back to front, so that the offsets stay valid.
	insert := func(tok int, text string) {
		at := len(strings.TrimRight(a.s, "; \t\r\n"))
		if tok < len(a.toks) {
			at = len(strings.TrimRight(a.s[:a.toks[tok].off], " \t\r\n"))
		}
		s = s[:at] + ", " + text + s[at:]
	}
	end, values := a.last("WHERE"), a.first("VALUES")
	switch {
	case a.upsert < 0 && end >= 0:
		insert(end, column+" = "+value)
	case values > 0 && values < a.upsert && a.up(values-1) == ")" && a.up(a.match[values+1]+1) == "ON":
		if end < a.upsert {
			end = len(a.toks)
		}
		insert(end, column+" = EXCLUDED."+column)
		end = a.match[values+1]
		insert(end, value)
		insert(values-1, column)
	default:
		return "", 0, false
	}
	return s, slicex.Count(a.toks[:end], func(t token) bool { return t.kind == isParam }), true
}

// Apply returns s with the insertion.
func (in Insertion) Apply(s string) string { return s[:in.At] + in.Text + s[in.At+in.Instead:] }
