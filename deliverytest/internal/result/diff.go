package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Kind is a way in which a result can be wrong.
type Kind int

const (
	Changed Kind = iota // a field has another value
	Missing
	Extra
	Copy // a message that equals another one
)

// A Difference is one thing that is wrong with a result.
type Difference struct {
	Kind   Kind
	Source string
	// Name identifies it without its values, such as "orders.status" or "extra orders".
	Name string
	// Text is a clause that describes it.
	Text string
}

// Diff returns what keeps got from being want, sorted by source: topics come first, and inboxes last.
func (m *Masks) Diff(want, got Result) []Difference {
	// Copies are found before their IDs are masked: a message with a new ID is no copy.
	masked, copies, seen := m.apply(got), map[key]int{}, map[key]bool{}
	for i, e := range got {
		withoutTimes := replace(quote(e.Row.String()), func(t token) string {
			if t.isRecent() {
				return maskedTime
			}
			return string(t)
		})
		if k := (key{e.Source, withoutTimes}); seen[k] && strings.HasPrefix(e.Source, Topic) {
			copies[masked[i].key()]++
		} else {
			seen[k] = true
		}
	}
	return diff(m.apply(want), masked, copies)
}

// A key identifies equal entries.
type key struct{ source, row string }

func (e Entry) key() key { return key{e.Source, e.Row.String()} }

// subtract returns the entries that a has and b lacks, and those that b has and a lacks, in order.
// A row that one of them removes counts as one that the other has.
func subtract(a, b Result) (onlyA, onlyB Result) {
	counts, entries := map[key]int{}, map[key]Entry{}
	count := func(r Result, sign int) {
		for _, e := range r {
			k := e.key()
			if entries[k] = (Entry{Source: e.Source, Row: e.Row}); e.IsRemoved {
				counts[k] -= sign
			} else {
				counts[k] += sign
			}
		}
	}
	count(a, 1)
	count(b, -1)
	var keys []key
	for k := range counts {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, func(x, y key) int { return cmp.Or(cmp.Compare(x.source, y.source), cmp.Compare(x.row, y.row)) })
	for _, k := range keys {
		for range counts[k] {
			onlyA = append(onlyA, entries[k])
		}
		for range -counts[k] {
			onlyB = append(onlyB, entries[k])
		}
	}
	return onlyA, onlyB
}

// diff compares masked results. copies counts the entries of got that repeat another.
func diff(want, got Result, copies map[key]int) (list []Difference) {
	missing, surplus := subtract(want, got)
	var extra Result
	for _, e := range surplus {
		if k := e.key(); copies[k] > 0 {
			copies[k]--
			topic := strings.TrimPrefix(e.Source, Topic)
			list = append(list, Difference{Copy, e.Source, "copies of " + topic, fmt.Sprintf("the topic %s gets a second copy of %s", topic, Short(k.row))})
		} else {
			extra = append(extra, e)
		}
	}
	for _, e := range missing {
		i, fields := nearest(e, extra)
		if i < 0 {
			list = append(list, Difference{Missing, e.Source, "missing " + e.Source, describe(e, "lacks", "never gets")})
			continue
		}
		for _, field := range fields {
			name := e.Source + "." + field
			is, should := cmp.Or(extra[i].Row[field], "absent"), cmp.Or(e.Row[field], "absent")
			list = append(list, Difference{Changed, e.Source, name, fmt.Sprintf("%s is %s, but should be %s", name, Short(is), Short(should))})
		}
		extra = slices.Delete(extra, i, i+1)
	}
	for _, e := range extra {
		list = append(list, Difference{Extra, e.Source, "extra " + e.Source, describe(e, "has the extra row", "gets the extra message")})
	}
	rank := func(d Difference) string {
		return fmt.Sprint(!strings.HasPrefix(d.Source, Topic), IsInbox(d.Source), d.Source)
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return cmp.Compare(rank(a), rank(b)) })
	return list
}

// describe returns a clause about e, with the verb for a table or that for a topic.
func describe(e Entry, ofTable, ofTopic string) string {
	if topic, ok := strings.CutPrefix(e.Source, Topic); ok {
		return fmt.Sprintf("the topic %s %s %s", topic, ofTopic, Short(e.Row.String()))
	}
	return fmt.Sprintf("%s %s %s", e.Source, ofTable, Short(e.Row.String()))
}

// nearest returns the index of the candidate that is likeliest to be another version of e, and the fields
// in which they differ. It is -1 if none shares a value with e. A long list is searched only in part.
func nearest(e Entry, candidates Result) (best int, fields []string) {
	best = -1
	first := slices.IndexFunc(candidates, func(c Entry) bool { return c.Source == e.Source })
	for i := first; i >= 0 && i < min(first+100, len(candidates)) && candidates[i].Source == e.Source; i++ {
		differing, shared := map[string]bool{}, 0
		for name, value := range e.Row {
			if candidates[i].Row[name] == value {
				shared++
			} else {
				differing[name] = true
			}
		}
		for name := range candidates[i].Row {
			if e.Row[name] == "" {
				differing[name] = true
			}
		}
		if shared > 0 && (best < 0 || len(differing) < len(fields)) {
			best, fields = i, sortedKeys(differing)
		}
	}
	return best, fields
}

// Short cuts text to a length that suits a report.
func Short(text string) string {
	const limit = 200
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "..."
	}
	return text
}
