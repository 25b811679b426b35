package state

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file turns a result into a recorded file, and compares it with one.
//
// A file must hold in each later run of the test, whose messages and seed may have new UUIDs and times. So a
// UUID is named after its place in those. Whether a date follows the calendar does not show within a test,
// so the file has the date and the time of its recording, and either reading may match; see calendar.go.

// A Recorder knows what a file says about one test.
type Recorder struct {
	*Placeholders
	Seed    map[string][]string
	Ignored Filter
	// Hide, if set, replaces the secrets in a text.
	Hide func(string) string
}

// hidden returns r without secrets. Its masks must be in place, since a generated ID may look like one.
func (x Recorder) hidden(r Snapshot) Snapshot {
	if x.Hide == nil {
		return r
	}
	return r.rewrite(func(e Entry, name string) string {
		if literal := e.Row[name]; strings.HasPrefix(literal, `"`) {
			return x.Hide(literal)
		}
		return e.Row[name]
	})
}

// Record returns the file for r.
func (x Recorder) Record(r Snapshot) *GoldenFile {
	rows := x.split(r.unfolded().Without(x.Ignored))
	matchTimes(rows, nil)
	places := x.places(rows)
	f := &GoldenFile{Version: FileVersion, entries: collapse(x.hidden(render(rows, func(p *part) string {
		switch {
		case p.kind == amount:
			return anyAmount
		case p.kind == givenUUID && len(places[p.text]) > 0:
			return places[p.text][0]
		case p.kind == reading && p.isDate():
			return ""
		}
		return p.mask
	})))}
	if len(r) > 0 {
		f.recorded = r[0].Clock
		f.recorded.Ended = f.recorded.Ended.Add(time.Second) // the file has no fraction
	}
	changed := f.entries.Sources()
	f.unchanged = slices.DeleteFunc(sortedKeys(x.Seed), func(table string) bool { return slices.Contains(changed, table) || x.Ignored(table, "") })
	return f
}

const anyAmount = "<varies>"

// collapse sorts the entries of r, and leaves out the old version of each row that was updated. It numbers the IDs in that order.
func collapse(r Snapshot) Snapshot {
	added, removed := subtract(r, nil)
	hashes := map[key]string{}
	for i, e := range hashIDs(added, 3) {
		hashes[added[i].key()] = fmt.Sprint(withoutNumbers(added[i : i+1])[0].key(), e.Row)
	}
	slices.SortStableFunc(added, func(a, b Entry) int { return strings.Compare(hashes[a.key()], hashes[b.key()]) })
	updates, bare := withoutNumbers(added), withoutNumbers(removed)
	for i, e := range removed {
		if j, _ := nearest(bare[i], updates); j >= 0 {
			updates = slices.Delete(updates, j, j+1)
		} else {
			e.IsRemoved = true
			added = append(added, e)
		}
	}
	numbers, counts := map[string]int{}, map[string]int{}
	return renumber(added, func(mask, home string) string {
		if numbers[mask] == 0 {
			counts[home]++
			numbers[mask] = counts[home]
		}
		return fmt.Sprint(numbers[mask])
	})
}

// places returns the names of the given UUIDs in rows, the best first: their number in the messages, and their fields in the seed.
func (x Recorder) places(rows []row) map[string][]string {
	names, spellings := map[string][]string{}, map[string][]string{}
	for _, r := range rows {
		r.each(func(_ string, p *part) {
			if id := strings.ToLower(p.text); p.kind == givenUUID && isRandom(id) && !slices.Contains(spellings[id], p.text) {
				spellings[id] = append(spellings[id], p.text)
			}
		})
	}
	add := func(id, name string) {
		for _, text := range spellings[strings.ToLower(id)] {
			names[text] = append(names[text], name)
		}
	}
	for i, id := range x.messageUUIDs() {
		add(id, fmt.Sprintf("<UUID %d>", i+1))
	}
	for _, isID := range []bool{true, false} {
		x.eachSeedUUID(func(id, table, field string, row int) {
			if (field == "id") == isID {
				add(id, fmt.Sprintf("<%s.%s of row %d>", table, field, row))
			}
		})
	}
	return names
}

// isRandom reports whether a UUID has the variant that each generator sets.
func isRandom(id string) bool { return strings.ContainsRune("89abAB", rune(id[19])) }

// messageUUIDs returns those of the messages, in the order in which they first occur.
func (m *Placeholders) messageUUIDs() (ids []string) {
	for _, id := range uuids.FindAllString(strings.ToLower(m.messages), -1) {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// eachSeedUUID calls f for each UUID in the seed, whose rows are in the order of their insertion.
func (x Recorder) eachSeedUUID(f func(id, table, field string, row int)) {
	for _, table := range sortedKeys(x.Seed) {
		for i, text := range x.Seed[table] {
			if !uuids.MatchString(text) {
				continue
			}
			row := flatten("value", []byte(text))
			for _, field := range sortedKeys(row) {
				if id := uuids.FindString(row[field]); id != "" {
					f(strings.ToLower(id), table, field, i+1)
				}
			}
		}
	}
}

// Diff returns what keeps r from being the result in f. It leaves out what f does not know.
func (x Recorder) Diff(f *GoldenFile, r Snapshot) []Difference {
	if len(r) == 0 {
		return diff(f.entries.Without(x.Ignored), nil, nil)
	}
	want, clock := f.entries.Without(x.Ignored), r[0].Clock
	translate := func(r Snapshot) (_, _ Snapshot) {
		r = r.unfolded().Without(x.Ignored, f.Unknown())
		if f.Version == 1 {
			return want, x.asVersion1(want, r)
		}
		return x.translate(f, want, r, clock)
	}
	stored, got := translate(r)
	got = collapse(got)

	// If a row has changed only in a field that is ignored since the recording, the file has it as it is in the seed.
	missing, _ := subtract(withoutNumbers(stored), withoutNumbers(got))
	touched := map[string][]string{}
	for _, e := range missing {
		touched[e.Source] = x.Seed[e.Source]
	}
	if len(missing) > 0 {
		_, seeded := translate(Seed{}.Changes(touched).At(clock))
		seeded = withoutNumbers(seeded)
		for _, e := range missing {
			if slices.ContainsFunc(seeded, func(s Entry) bool { return s.key() == e.key() }) {
				got = append(got, e)
			}
		}
	}
	return diff(stored, got, nil)
}

// translate returns the entries want of f, and r with the masks and the times that f has for its values.
func (x Recorder) translate(f *GoldenFile, want, r Snapshot, clock Clock) (stored, got Snapshot) {
	rows, byField := x.split(r), samplesOf([]Snapshot{want})
	all := fmt.Sprint(want)
	matchTimes(rows, nil)
	places, times, present := x.places(rows), map[string][]*part{}, map[string]bool{}
	for _, r := range rows {
		r.each(func(field string, p *part) {
			switch {
			case p.isTime():
				times[field] = append(times[field], p)
			case p.kind == amount:
				p.mask = anyAmount
			case p.kind != givenUUID:
			case len(places[p.text]) > 0 && !strings.Contains(all, p.text):
				p.mask = places[p.text][max(0, slices.IndexFunc(places[p.text], func(name string) bool { return strings.Contains(all, name) }))]
			case strings.Contains(all, p.text):
				present[p.text] = true
			case x.mayBeNew(p.text):
				p.mask = anyUUID
			}
		})
	}
	c := calendar{f.recorded, clock}
	for field, parts := range times {
		c.match(strings.Join(sortedKeys(byField[field]), " "), parts)
	}
	got = x.hidden(render(rows, ownMask)).rewrite(func(e Entry, name string) string {
		s := byField[e.Source+"."+name]
		if _, isStored := s[e.Row[name]]; !isStored && !e.IsRemoved && s[Quote(anyAmount)].Row != nil && number.MatchString(e.Row[name]) {
			return Quote(anyAmount)
		}
		return c.blur(e.Row[name])
	})
	return want.rewrite(func(e Entry, name string) string {
		return c.blur(uuids.ReplaceAllStringFunc(e.Row[name], func(id string) string {
			if !present[id] && x.mayBeNew(id) {
				return anyUUID
			}
			return id
		}))
	}), got
}

// anyUUID stands for one that has no place, and that only the file or only the present run has.
const anyUUID = "<UUID>"

// mayBeNew reports whether the next execution of the test may have another UUID in place of id. One that is derived from a name changes only with that.
func (x Recorder) mayBeNew(id string) bool {
	isDerived := id[14] == '3' || id[14] == '5'
	return isRandom(id) && (!isDerived || len(x.messageUUIDs()) > 0)
}

// IsIdentity reports whether d is about a key or an ID, by which a service or its consumers may find duplicates.
func (d Difference) IsIdentity() bool {
	return d.Field == keyField || words.MessageID.MatchString(d.Field) || words.EntityID.MatchString(d.Field) || IsInbox(d.Source)
}
