package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// A Kind is a way in which a result can be wrong.
type Kind int

const (
	Changed Kind = iota // a field has another value
	Missing
	Extra
	Duplicate // a message that equals another one
	Reordered // two messages about the same entity have changed places
)

// A Difference is one thing that is wrong with a result.
type Difference struct {
	Kind   Kind
	Source string
	// For a changed field, Got and Want are its literals, if they differ.
	Field string
	Got   string
	Want  string
	// HasID reports whether a receiver could tell a copy from a new message, and HasNamedID whether by a field that is named like the ID of one.
	HasID      bool
	HasNamedID bool
	// Expires reports whether the store removes an extra row by itself.
	Expires bool
	// Name identifies it without its values, such as "orders.status" or "extra orders".
	Name string
	// Text is a clause that describes it.
	Text string
}

// Excess returns by how much a changed number is too high, or 0 for any other difference.
func (d Difference) Excess() float64 {
	if !numberPattern.MatchString(d.Got) || !numberPattern.MatchString(d.Want) {
		return 0
	}
	return valueOf(d.Got) - valueOf(d.Want)
}

// Pattern returns what a test would list in Ignore to leave d out. That ends before a name with a UUID, which the next run lacks.
func (d Difference) Pattern() string {
	names := strings.Split(d.Field, ".")
	if i := slices.IndexFunc(names, uuidPattern.MatchString); i >= 0 {
		names = names[:i]
	}
	return strings.TrimSuffix(d.Source+"."+strings.Join(names, "."), ".")
}

// IsHeader reports whether d is about a header of a message.
func (d Difference) IsHeader() bool { return strings.HasPrefix(d.Field, headerPrefix) }

// Lateness returns by how much a changed time is too late, or 0 for any other difference.
func (d Difference) Lateness() time.Duration {
	is, _, isPlaceholder := offsetOf(unquote(d.Got))
	if should, _, ok := offsetOf(unquote(d.Want)); ok && isPlaceholder {
		return is - should
	}
	a, isTime := timeOf(d.Got)
	if b, ok := timeOf(d.Want); ok && isTime && !a.isNumber {
		return a.at.Sub(b.at)
	}
	return 0
}

// timeOf returns the time that is all of a literal.
func timeOf(literal string) (timestamp, bool) {
	if text := unquote(literal); text != "" && tokenPattern.FindString(text) == text && !isUUID(text) {
		return parseTimestamp(text)
	}
	return timestamp{}, false
}

// isWithin reports whether a literal is the mask of a time that is at most the given duration from the present.
func isWithin(literal string, d time.Duration) bool {
	offset, _, ok := offsetOf(unquote(literal))
	return ok && offset.Abs() <= d
}

// IsTime reports whether d is only about a time, of which one result has the present.
func (d Difference) IsTime() bool {
	isOther := func(literal string) bool { _, ok := timeOf(literal); return ok || isBlank(literal) }
	return isWithin(d.Got, 0) && isOther(d.Want) || isWithin(d.Want, 0) && isOther(d.Got)
}

// IsDelay reports whether d is between two times that are both within a day of the present.
func (d Difference) IsDelay() bool { return isWithin(d.Got, day) && isWithin(d.Want, day) }

// Diff returns what keeps got from being want, sorted by source: topics come first, and inboxes and IDs last.
// It leaves out the order of messages; see [Masks.Reordered].
func (ph *Placeholders) Diff(want, got Snapshot) []Difference {
	if ph.agreeFolded(want, got, func(want, got Snapshot) bool { return len(ph.diff(want, got)) == 0 }) {
		return nil
	}
	return ph.diff(want.unfolded(), got.unfolded())
}

func (ph *Placeholders) diff(want, got Snapshot) []Difference {
	a, b := ph.split(want), ph.split(got)
	matchTimes(a, b)
	rendered := render(b, ownPlaceholder)
	duplicates := map[entryKey][]bool{}
	for _, i := range duplicatesIn(b) {
		k := withoutNumbers(rendered[i : i+1])[0].key()
		duplicates[k] = append(duplicates[k], ph.hasID(b[i], got))
	}
	return diff(render(a, ownPlaceholder), rendered, duplicates)
}

// A entryKey identifies equal entries.
type entryKey struct {
	source string
	row    string
}

func (e Entry) key() entryKey { return entryKey{e.Source, e.Row.String()} }

// subtract returns the entries that a has and b lacks, and those that b has and a lacks, in order.
// A row that one of them removes counts as one that the other has.
func subtract(a, b Snapshot) (onlyA, onlyB Snapshot) {
	counts := map[entryKey]int{}
	entries := map[entryKey]Entry{}
	count := func(snap Snapshot, sign int) {
		for _, e := range snap {
			k := e.key()
			entries[k] = Entry{Source: e.Source, Row: e.Row}
			if e.IsRemoved {
				counts[k] -= sign
			} else {
				counts[k] += sign
			}
		}
	}
	count(a, 1)
	count(b, -1)
	var keys []entryKey
	for k := range counts {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, func(x, y entryKey) int {
		return cmp.Or(cmp.Compare(x.source, y.source), cmp.Compare(x.row, y.row))
	})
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

// diff compares masked results. copies has an element for each entry of got that repeats another, which says whether that has an ID.
func diff(want, got Snapshot, duplicates map[entryKey][]bool) []Difference {
	missing, surplus := subtract(withoutNumbers(want), withoutNumbers(got))
	list := misplacedIDs(want, got)
	var extra Snapshot
	for _, e := range surplus {
		if k := e.key(); len(duplicates[k]) > 0 {
			kind, name, _ := strings.Cut(e.Source, ":")
			d := Difference{
				Kind:   Duplicate,
				Source: e.Source,
				Name:   "copies of " + name,
				Text:   describe(e, "", "gets a second copy of", "takes effect twice with"),
			}
			d.HasID = duplicates[k][0] && kind+":" == TopicPrefix // only an idempotency key tells a host of a copy
			d.HasNamedID = d.HasID && slices.ContainsFunc(sortedKeys(e.Row), words.MessageID.MatchString)
			list = append(list, d)
			duplicates[k] = duplicates[k][1:]
		} else {
			extra = append(extra, e)
		}
	}
	for _, e := range missing {
		i, fields := nearest(e, extra)
		if i < 0 {
			list = append(list, Difference{
				Kind:   Missing,
				Source: e.Source,
				Name:   "missing " + e.Source,
				Text:   describe(e, "lacks", "never gets", "never takes effect with"),
			})
			continue
		}
		for _, field := range fields {
			d := Difference{
				Kind:   Changed,
				Source: e.Source,
				Field:  field,
				Got:    extra[i].Row[field],
				Want:   e.Row[field],
				Name:   e.Source + "." + field,
			}
			d.Text = fmt.Sprintf("%s is %s, but should be %s",
				d.Name, Short(cmp.Or(d.Got, "absent")), Short(cmp.Or(d.Want, "absent")))
			if e.stateKey() != "" {
				d.Text += ", at the key " + Short(e.stateKey())
			}
			list = append(list, d)
		}
		extra = slices.Delete(extra, i, i+1)
	}
	for _, e := range extra {
		list = append(list, Difference{
			Kind:    Extra,
			Source:  e.Source,
			Expires: e.Row[ExpiresField] != "",
			Name:    "extra " + e.Source,
			Text:    describe(e, "has the extra row", "gets the extra message", "also takes effect with"),
		})
	}
	rank := func(d Difference) string {
		followsFromRow := strings.HasPrefix(d.Got, `"<new `) && strings.HasPrefix(d.Want, `"<new `)
		return fmt.Sprint(followsFromRow, !isSent(d.Source), IsInbox(d.Source), d.Source)
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return cmp.Compare(rank(a), rank(b)) })
	return list
}

// describe returns a clause about e, with the verb for its kind of source.
func describe(e Entry, ofTable, ofTopic, ofCall string) string {
	if call, ok := strings.CutPrefix(e.Source, CallPrefix); ok {
		return fmt.Sprintf("the call %s %s %s", call, ofCall, Short(e.Row.String()))
	}
	if topic, ok := strings.CutPrefix(e.Source, TopicPrefix); ok {
		return fmt.Sprintf("the topic %s %s %s", topic, ofTopic, Short(e.Row.String()))
	}
	return fmt.Sprintf("%s %s %s", e.Source, ofTable, Short(e.Row.String()))
}

// nearest returns the index of the candidate that is likeliest to be another version of e, and the fields
// in which they differ. It is -1 if none shares a value with e. A long list is searched only in part.
func nearest(e Entry, candidates Snapshot) (best int, fields []string) {
	best = -1
	first := slices.IndexFunc(candidates, func(c Entry) bool { return c.Source == e.Source })
	for i := first; i >= 0 && i < min(first+100, len(candidates)) && candidates[i].Source == e.Source; i++ {
		if candidates[i].stateKey() != e.stateKey() {
			continue
		}
		differing := map[string]bool{}
		shared := 0
		for name, value := range e.Row {
			if candidates[i].Row[name] != value {
				differing[name] = true
			} else if !strings.HasPrefix(name, headerPrefix) && !strings.HasSuffix(name, encodingField) {
				shared++
			}
		}
		for name := range candidates[i].Row {
			if e.Row[name] == "" {
				differing[name] = true
			}
		}
		if shared > 0 && (best < 0 || len(differing) < len(fields)) {
			best = i
			fields = sortedKeys(differing)
		}
	}
	return best, fields
}

// stateKey returns the key of an entry of a state that is a map, or of a store of keys, and otherwise "".
func (e Entry) stateKey() string {
	if !isSent(e.Source) && strings.Contains(e.Source, ":") {
		return e.Row["key"]
	}
	return ""
}

// Short cuts text to a length that suits a report.
func Short(text string) string {
	const limit = 200
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "..."
	}
	return text
}
