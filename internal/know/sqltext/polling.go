package sqltext

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// alternatives returns the comparisons of each operand of a condition that is a
// disjunction, and nil for any other condition.
func (r *reader) alternatives(s span) [][]Column {
	s = r.bare(s)
	if r.find(s, "OR") == s.hi {
		return nil
	}
	return slicex.Map(r.split(s, "OR"), r.compared)
}

// Age returns the constant interval that a statement subtracts from a time, as in
// now() - interval '7 days'. It returns 0 unless there is exactly one.
func Age(s string) time.Duration {
	t := nest(lex(s))
	var ages []time.Duration
	for i, tok := range t.toks {
		if tok.up == "*" { // the interval may be scaled
			return 0
		}
		if age := t.subtractedInterval(i); age > 0 {
			ages = append(ages, age)
		}
	}
	if len(ages) != 1 {
		return 0
	}
	return ages[0]
}

// subtractedInterval returns the length of the interval that starts at i and is
// subtracted from a time, or 0.
func (t *text) subtractedInterval(i int) time.Duration {
	if modifier, ok := strings.CutPrefix(t.at(i).text, "-"); ok && t.at(i).kind == isString {
		return parseInterval(modifier) // SQLite: datetime('now', '-5 minutes')
	}
	if !t.is(i, "-", "INTERVAL") && !t.is(i, ",", "INTERVAL") { // the latter in DATE_SUB
		return 0
	}
	amount := t.at(i + 2)
	if amount.kind != isString && amount.kind != isNumber {
		return 0
	}
	if age := parseInterval(amount.text); age > 0 { // '7 days'
		return age
	}
	if next := t.at(i + 4); next.kind == isOp || next.up == "TO" { // more terms or fields follow
		return 0
	}
	return parseInterval(amount.text + t.at(i+3).up) // 7 DAY
}

// parseInterval returns the length of a number of one unit, such as "7 days", or 0.
func parseInterval(s string) time.Duration {
	const day = 24 * time.Hour
	units := map[string]time.Duration{"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day}
	unit := strings.TrimLeft(s, "0123456789")
	n, err := strconv.ParseInt(s[:len(s)-len(unit)], 10, 32)
	if err != nil {
		return 0
	}
	return time.Duration(n) * units[strings.TrimSuffix(strings.ToLower(strings.TrimSpace(unit)), "s")]
}

// IsLockable reports whether FOR UPDATE can be appended to text: it is a plain SELECT
// from one table, with no comment or terminator.
func IsLockable(text string) bool {
	if strings.Contains(text, "--") || strings.ContainsAny(text, ";#") {
		return false
	}
	s := ParseText(text)
	if len(s) != 1 || s[0].Verb != VerbSelect {
		return false
	}
	return s[0].Lock == LockNone && len(s[0].Tables) == 1 && !slices.ContainsFunc(lex(text), preventsRowLock)
}

// preventsRowLock reports whether t is a keyword with which some database rejects FOR UPDATE.
func preventsRowLock(t token) bool {
	return oneOf(t.up, "DISTINCT", "GROUP", "HAVING", "UNION", "INTERSECT", "EXCEPT", "OVER", "JOIN", "TOP", "FETCH", "WITH")
}
