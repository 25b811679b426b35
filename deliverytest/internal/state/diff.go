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
	// Got is the actual value of a changed field, as JSON. It is empty if the field is absent, or
	// if the difference is that the field refers to the wrong row by a generated ID.
	Got string
	// Want is the expected value of a changed field, as JSON. It is empty if the field should be
	// absent, or if the difference is that the field refers to the wrong row by a generated ID.
	Want string
	// HasID is true for a duplicate message that carries some ID by which a consumer could
	// deduplicate it.
	HasID bool
	// HasNamedID is true if HasID is true and a field of the duplicate is named like a message ID,
	// such as "event_id".
	HasNamedID bool
	// Expires is true for an extra row that its store will delete after a while, such as a Redis
	// key with a time to live.
	Expires bool
	// Name identifies the difference without its values, such as "orders.status" or "extra orders".
	// Users store these names in calls of Service.Accept, to tolerate a difference, so the names
	// must not change.
	Name string
	// Text describes the difference in a report, such as `orders.cents is 900, but should be 450`.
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
// comparisons, such as "orders.status". If a part of the field's name contains a UUID, the pattern
// ends before that part, because the next run will have another UUID.
func (d Difference) Pattern() string {
	names := strings.Split(d.Field, ".")
	if i := slices.IndexFunc(names, uuidPattern.MatchString); i >= 0 {
		names = names[:i]
	}
	return strings.TrimSuffix(d.Source+"."+strings.Join(names, "."), ".")
}

// IsHeader reports whether the field that differs is a message header.
func (d Difference) IsHeader() bool { return strings.HasPrefix(d.Field, headerPrefix) }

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

// isWithin reports whether a JSON literal is the placeholder of a time, such as "<now+2h>", whose
// offset from the present is at most d in either direction.
func isWithin(literal string, d time.Duration) bool {
	offset, _, ok := offsetOf(unquote(literal))
	return ok && offset.Abs() <= d
}

// IsTime reports whether d is a changed time field in which one side is the present time, and the
// other side is a fixed time or is empty.
func (d Difference) IsTime() bool {
	isOther := func(literal string) bool { _, ok := timeOf(literal); return ok || isBlank(literal) }
	return isWithin(d.Got, 0) && isOther(d.Want) || isWithin(d.Want, 0) && isOther(d.Got)
}

// IsDelay reports whether d is a changed time field whose actual and expected values are both
// computed from the current time, and are within a day of the present.
func (d Difference) IsDelay() bool { return isWithin(d.Got, day) && isWithin(d.Want, day) }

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
	duplicates := map[entryKey][]bool{}
	for _, i := range duplicatesIn(b) {
		k := withoutNumbers(rendered[i : i+1])[0].key()
		duplicates[k] = append(duplicates[k], ph.hasID(b[i], got))
	}
	return diff(render(a, ownPlaceholder), rendered, duplicates)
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

// diff returns the differences between two snapshots whose generated values are already replaced by
// placeholders. For each message or HTTP call in got that repeats an earlier one, duplicates has
// one boolean under the entry's key, which says whether the duplicate carries an ID.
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
			// HasID stays false for an HTTP call, because an API deduplicates only by an
			// idempotency key and not by any other ID in the request.
			d.HasID = duplicates[k][0] && kind+":" == TopicPrefix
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

// describe returns a clause about e for a report, such as `orders lacks {"id": 1}`. Its verb is
// ofTopic for a message, ofCall for an HTTP call, and ofTable for any other entry.
func describe(e Entry, ofTable, ofTopic, ofCall string) string {
	if call, ok := strings.CutPrefix(e.Source, CallPrefix); ok {
		return fmt.Sprintf("the call %s %s %s", call, ofCall, Short(e.Row.String()))
	}
	if topic, ok := strings.CutPrefix(e.Source, TopicPrefix); ok {
		return fmt.Sprintf("the topic %s %s %s", topic, ofTopic, Short(e.Row.String()))
	}
	return fmt.Sprintf("%s %s %s", e.Source, ofTable, Short(e.Row.String()))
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

// stateKey returns the key of e, as JSON, if e is an element of an in-memory map or of a key-value
// store such as Redis. It returns "" for any other entry.
func (e Entry) stateKey() string {
	if !isSent(e.Source) && strings.Contains(e.Source, ":") {
		return e.Row["key"]
	}
	return ""
}

// Short cuts text to 200 characters for a report, and appends "..." if it has cut anything off.
func Short(text string) string {
	const limit = 200
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "..."
	}
	return text
}
