package sqltext

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// alternatives returns the comparisons of each operand of a condition that is a
// disjunction, and nil for any other condition.
func (r *reader) alternatives(s span) [][]Column {
	s = r.bare(s)
	if r.find(s, "OR") == s.hi {
		return nil
	}
	var out [][]Column
	for s.lo < s.hi {
		or := r.find(s, "OR")
		out = append(out, r.compared(span{s.lo, or}))
		s.lo = or + 1
	}
	return out
}

var agePattern = regexp.MustCompile(`(?i)(?:-\s*interval\s*'?|,\s*interval\s+|'-)(\d+)'?\s*(second|minute|hour|day|week)s?\s*(?:['),;]|$|limit|and)`)

// Age returns the constant interval that a statement subtracts from a time, as in
// now() - interval '7 days'. It returns 0 unless there is exactly one.
func Age(text string) time.Duration {
	found := agePattern.FindAllStringSubmatch(text, 2)
	if len(found) != 1 || strings.Contains(text, "*") {
		return 0
	}
	n, err := strconv.ParseInt(found[0][1], 10, 32)
	if err != nil {
		return 0
	}
	const day = 24 * time.Hour
	units := map[string]time.Duration{"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day}
	return time.Duration(n) * units[strings.ToLower(found[0][2])]
}

var unlockablePattern = regexp.MustCompile(`(?i)\b(distinct|group|having|union|intersect|except|over|join|top|fetch|with)\b|--|[;#]`)

// IsLockable reports whether FOR UPDATE can be appended to text: it is a plain SELECT
// from one table, with no comment or terminator.
func IsLockable(text string) bool {
	s := ParseText(text)
	return len(s) == 1 && s[0].Verb == VerbSelect && s[0].Lock == LockNone && len(s[0].Tables) == 1 && !unlockablePattern.MatchString(text)
}
