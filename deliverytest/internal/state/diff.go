package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// A Kind is a way in which the final state of a run can differ from the expected state.
type Kind int

const (
	// Changed means that a field of a row or message has another value than expected.
	Changed Kind = iota
	// Missing means that an expected row, message or HTTP call is absent.
	Missing
	// Extra means that there is a row, message or HTTP call that was not expected.
	Extra
	// Duplicate means that a message or HTTP call was sent again, although it was expected once.
	Duplicate
	// Reordered means that two messages about the same entity were published in the wrong order.
	Reordered
)

// A Difference is one way in which the final state of a run differs from the expected state.
type Difference struct {
	// Kind says whether something is changed, missing, extra, duplicated or out of order.
	Kind Kind
	// Source is the table, topic, HTTP call or in-memory state that differs from the expected
	// state, such as "orders" or "publish:orders.placed"; see [Entry].
	Source string
	// Field is the name of the field that differs if Kind is Changed, and is otherwise empty.
	Field string
	// Row says which row has that field, such as `id = "ann"`. It is empty if all its fields differ.
	Row string
	// Got is the actual value of a changed field, as JSON. It is empty if the field is absent, or
	// if the difference is that the field refers to the wrong row by a generated ID.
	Got string
	// Want is the expected value of a changed field, as JSON. It is empty if the field should be
	// absent, or if the difference is that the field refers to the wrong row by a generated ID.
	Want string
	// ID says by what a consumer could recognize the duplicate, if Kind is Duplicate.
	ID IDKind
	// Name identifies the difference without its values, such as "orders.status" or "extra orders".
	// Users store these names in calls of Service.Accept, to tolerate a difference, so the names
	// must not change.
	Name string
	// Text describes the difference in a report, such as `orders.cents where id = "o1": got 900,
	// want 450`.
	Text string
}

// Excess returns the actual value minus the expected value if d is a changed number, and 0 for any
// other difference.
func (d Difference) Excess() float64 {
	if !numberPattern.MatchString(d.Got) || !numberPattern.MatchString(d.Want) {
		return 0
	}
	return valueOf(d.Got) - valueOf(d.Want)
}

// Pattern returns the pattern that a test would list in Service.Ignore to leave d out of
// comparisons, such as "orders.status". If a part of the field's name looks generated, as the members
// of a sorted set may, the next run will have another. The pattern then has a star in its place if
// the name ends in a fixed word, and otherwise ends before that part. One pattern selects all
// the replaced calls that a header separates.
func (d Difference) Pattern() string {
	if d.IsOfReplacedCall() {
		header, _, _ := strings.Cut(d.Field, replacedField)
		return d.Source + "." + header + replacedField
	}
	names := strings.Split(d.Field, ".")
	if i := slices.IndexFunc(names, words.GeneratedName.MatchString); i >= 0 {
		last := names[len(names)-1]
		names = names[:i]
		if words.PathWord.MatchString(last) && !words.GeneratedName.MatchString(last) {
			names = append(names, "*", last)
		}
	}
	return strings.TrimSuffix(d.Source+"."+strings.Join(names, "."), ".")
}

// IsLacking reports whether d is an expected effect that has not happened: a missing row or message,
// or a field without its expected value.
func (d Difference) IsLacking() bool { return d.Kind == Missing || d.Kind == Changed }

// IsHeader reports whether the field that differs is a header, or a token in an HTTP call.
func (d Difference) IsHeader() bool { return isOptional(d.Field) }

// IsOfReplacedCall reports whether d concerns an HTTP call that a later call with another header seems to
// replace.
func (d Difference) IsOfReplacedCall() bool { return isReplacedField(d.Source, d.Field) }

// Lateness returns the actual time minus the expected time if d is a changed time, and 0 for any
// other difference.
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

// timeOf parses a JSON literal that consists of one time and nothing else. It returns false for any
// other literal.
func timeOf(literal string) (timestamp, bool) {
	if text := unquote(literal); text != "" && tokenPattern.FindString(text) == text && !isUUID(text) {
		return parseTimestamp(text)
	}
	return timestamp{}, false
}

// IsTime reports whether d is a changed field that holds a time, in the actual or in the expected
// state.
func (d Difference) IsTime() bool {
	return slices.ContainsFunc([]string{d.Got, d.Want}, func(literal string) bool {
		_, _, isPlaceholder := offsetOf(unquote(literal))
		_, isTime := timeOf(literal)
		return isPlaceholder || isTime
	})
}

// Diff returns the differences between the expected snapshot want and the actual snapshot got,
// after replacing generated values, such as IDs, by placeholders such as <new orders.id>. The list
// is sorted by table or topic: messages and HTTP calls come first, and inbox tables and mismatched
// IDs come last. Diff does not compare the order of messages; see [Placeholders.Reordered].
func (ph *Placeholders) Diff(want, got Snapshot) []Difference {
	if ph.agreeFolded(want, got, func(want, got Snapshot) bool { return len(ph.diff(want, got)) == 0 }) {
		return nil
	}
	return ph.diff(want.unfolded(), got.unfolded())
}

// diff returns the differences between the expected state want and the actual state got, as
// [Placeholders.Diff] does, but compares a large JSON value as one text instead of field by field.
func (ph *Placeholders) diff(want, got Snapshot) []Difference {
	a, b := ph.split(want), ph.split(got)
	matchTimes(a, b)
	rendered := render(b, ownPlaceholder)
	duplicates := map[entryKey][]IDKind{}
	originals := originalsOf(b)
	for i, original := range originals {
		if original != i {
			k := withoutNumbers(rendered[i : i+1])[0].key()
			duplicates[k] = append(duplicates[k], ph.idOf(b, originals, i))
		}
	}
	return ph.compare(render(a, ownPlaceholder), rendered, duplicates)
}

// An entryKey is a form of a table row, message or HTTP call (an [Entry]) that can be a map key.
// Two entries have the same entryKey if they have the same table, topic or endpoint, and the same
// fields.
type entryKey struct {
	// source is the name of the entry's table, topic, HTTP call or in-memory state.
	source string
	// row holds all fields of the table row or message, as one line of JSON.
	row string
}

// key returns the table or topic and the fields of e in a form that can be a map key.
func (e Entry) key() entryKey { return entryKey{e.Source, e.Row.String()} }

// subtract compares two snapshots as multisets. It returns the rows and messages that only a has,
// and the rows and messages that only b has, each sorted. A row that one snapshot removes counts as
// a row that the other snapshot adds.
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

// compare returns the differences between two snapshots whose generated values are already replaced
// by placeholders. For each message or HTTP call in got that repeats an earlier one, duplicates has
// one element under the entry's key, which says what kind of ID the duplicate carries.
func (ph *Placeholders) compare(want, got Snapshot, duplicates map[entryKey][]IDKind) []Difference {
	list := misplacedIDs(want, got)
	want = withoutNumbers(want)
	missing, surplus := subtract(want, withoutNumbers(got))
	var extra Snapshot
	for _, e := range surplus {
		if k := e.key(); len(duplicates[k]) > 0 {
			d := ph.differenceOf(Duplicate, e, want)
			d.ID = duplicates[k][0]
			list = append(list, d)
			duplicates[k] = duplicates[k][1:]
		} else {
			extra = append(extra, e)
		}
	}
	for _, e := range missing {
		i, fields := nearest(e, extra)
		if i < 0 {
			list = append(list, ph.differenceOf(Missing, e, want))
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
			d.Row = ph.nameRow(e, fields)
			d.Text = describeChange(d)
			list = append(list, d)
		}
		extra = slices.Delete(extra, i, i+1)
	}
	for _, e := range extra {
		list = append(list, ph.differenceOf(Extra, e, want))
	}
	rank := func(d Difference) string {
		followsFromRow := strings.HasPrefix(d.Got, `"<new `) && strings.HasPrefix(d.Want, `"<new `)
		return fmt.Sprint(followsFromRow, !IsSent(d.Source), IsInbox(d.Source), d.Source)
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return cmp.Compare(rank(a), rank(b)) })
	return list
}

// differenceOf returns the difference for an entry that is missing, extra or duplicated. want is the
// expected state.
func (ph *Placeholders) differenceOf(kind Kind, e Entry, want Snapshot) Difference {
	_, destination, _ := strings.Cut(e.Source, ":")
	names := map[Kind]string{Missing: "missing " + e.Source, Extra: "extra " + e.Source, Duplicate: "copies of " + destination}
	return Difference{Kind: kind, Source: e.Source, Name: names[kind], Text: ph.describe(kind, e, want)}
}

// nearest finds the candidate that is most likely a changed version of e: the row or message of the
// same table or topic that differs from e in the fewest fields. It returns the candidate's index
// and the names of those fields, or -1 if no candidate shares a value with e. The candidates must
// be sorted by source, and only the first 100 of e's source are searched.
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
			} else if !isOptional(name) && !strings.HasSuffix(name, encodingField) {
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

// stateKey returns the key of e, as JSON, if e is an element of an in-memory map or of a key-value
// store such as Redis. It returns "" for any other entry.
func (e Entry) stateKey() string {
	if !IsSent(e.Source) && strings.Contains(e.Source, ":") {
		return e.Row["key"]
	}
	return ""
}
