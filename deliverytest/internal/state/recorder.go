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

// withoutSecrets returns r without secrets. Its masks must be in place, since a generated ID may look like one.
func (rec Recorder) withoutSecrets(snap Snapshot) Snapshot {
	if rec.Hide == nil {
		return snap
	}
	return snap.rewrite(func(e Entry, name string) string {
		if literal := e.Row[name]; strings.HasPrefix(literal, `"`) {
			return rec.Hide(literal)
		}
		return e.Row[name]
	})
}

// Record returns the file for r.
func (rec Recorder) Record(snap Snapshot) *GoldenFile {
	rows := rec.split(snap.unfolded().Without(rec.Ignored))
	matchTimes(rows, nil)
	places := rec.uuidNames(rows)
	f := &GoldenFile{Version: FileVersion, entries: collapse(rec.withoutSecrets(render(rows, func(p *part) string {
		switch {
		case p.kind == amount:
			return anyAmount
		case p.kind == givenUUID && len(places[p.text]) > 0:
			return places[p.text][0]
		case p.kind == clockTime && p.isDate():
			return ""
		}
		return p.placeholder
	})))}
	if len(snap) > 0 {
		f.recorded = snap[0].Clock
		f.recorded.Ended = f.recorded.Ended.Add(time.Second) // the file has no fraction
	}
	changed := f.entries.Sources()
	f.unchanged = slices.DeleteFunc(sortedKeys(rec.Seed), func(table string) bool {
		return slices.Contains(changed, table) || rec.Ignored(table, "")
	})
	return f
}

const anyAmount = "<varies>"

// collapse sorts the entries of r, and leaves out the old version of each row that was updated. It numbers the IDs in that order.
func collapse(snap Snapshot) Snapshot {
	added, removed := subtract(snap, nil)
	hashes := map[entryKey]string{}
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
	return renumber(added, func(placeholder, origin string) string {
		if numbers[placeholder] == 0 {
			counts[origin]++
			numbers[placeholder] = counts[origin]
		}
		return fmt.Sprint(numbers[placeholder])
	})
}

// uuidNames returns the names of the given UUIDs in rows, the best first: their number in the messages, and their fields in the seed.
func (rec Recorder) uuidNames(rows []splitEntry) map[string][]string {
	names, spellings := map[string][]string{}, map[string][]string{}
	for _, r := range rows {
		r.each(func(_ string, p *part) {
			id := strings.ToLower(p.text)
			if p.kind == givenUUID && isRandom(id) && !slices.Contains(spellings[id], p.text) {
				spellings[id] = append(spellings[id], p.text)
			}
		})
	}
	add := func(id, name string) {
		for _, text := range spellings[strings.ToLower(id)] {
			names[text] = append(names[text], name)
		}
	}
	for i, id := range rec.messageUUIDs() {
		add(id, fmt.Sprintf("<UUID %d>", i+1))
	}
	for _, isID := range []bool{true, false} {
		rec.eachSeedUUID(func(id, table, field string, row int) {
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
func (ph *Placeholders) messageUUIDs() (ids []string) {
	for _, id := range uuidPattern.FindAllString(strings.ToLower(ph.messages), -1) {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// eachSeedUUID calls f for each UUID in the seed, whose rows are in the order of their insertion.
func (rec Recorder) eachSeedUUID(f func(id, table, field string, row int)) {
	for _, table := range sortedKeys(rec.Seed) {
		for i, text := range rec.Seed[table] {
			if !uuidPattern.MatchString(text) {
				continue
			}
			row := flatten("value", []byte(text))
			for _, field := range sortedKeys(row) {
				if id := uuidPattern.FindString(row[field]); id != "" {
					f(strings.ToLower(id), table, field, i+1)
				}
			}
		}
	}
}

// Diff returns what keeps r from being the result in f. It leaves out what f does not know.
func (rec Recorder) Diff(f *GoldenFile, snap Snapshot) []Difference {
	if len(snap) == 0 {
		return diff(f.entries.Without(rec.Ignored), nil, nil)
	}
	want := f.entries.Without(rec.Ignored)
	clock := snap[0].Clock
	translate := func(snap Snapshot) (_, _ Snapshot) {
		snap = snap.unfolded().Without(rec.Ignored, f.Unknown())
		if f.Version == 1 {
			return want, rec.asVersion1(want, snap)
		}
		return rec.translate(f, want, snap, clock)
	}
	stored, got := translate(snap)
	got = collapse(got)

	// If a row has changed only in a field that is ignored since the recording, the file has it as it is in the seed.
	missing, _ := subtract(withoutNumbers(stored), withoutNumbers(got))
	touched := map[string][]string{}
	for _, e := range missing {
		touched[e.Source] = rec.Seed[e.Source]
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
func (rec Recorder) translate(f *GoldenFile, want, snap Snapshot, clock Clock) (stored, got Snapshot) {
	rows := rec.split(snap)
	byField := samplesOf([]Snapshot{want})
	all := fmt.Sprint(want)
	matchTimes(rows, nil)
	places := rec.uuidNames(rows)
	times := map[string][]*part{}
	present := map[string]bool{}
	for _, r := range rows {
		r.each(func(field string, p *part) {
			switch {
			case p.isTime():
				times[field] = append(times[field], p)
			case p.kind == amount:
				p.placeholder = anyAmount
			case p.kind != givenUUID:
			case len(places[p.text]) > 0 && !strings.Contains(all, p.text):
				isInFile := func(name string) bool { return strings.Contains(all, name) }
				p.placeholder = places[p.text][max(0, slices.IndexFunc(places[p.text], isInFile))]
			case strings.Contains(all, p.text):
				present[p.text] = true
			case rec.mayBeNew(p.text):
				p.placeholder = anyUUID
			}
		})
	}
	c := calendar{f.recorded, clock}
	for field, parts := range times {
		c.match(strings.Join(sortedKeys(byField[field]), " "), parts)
	}
	got = rec.withoutSecrets(render(rows, ownPlaceholder)).rewrite(func(e Entry, name string) string {
		s := byField[e.Source+"."+name]
		_, isStored := s[e.Row[name]]
		if !isStored && !e.IsRemoved && s[Quote(anyAmount)].Row != nil && numberPattern.MatchString(e.Row[name]) {
			return Quote(anyAmount)
		}
		return c.replaceLooseDates(e.Row[name])
	})
	return want.rewrite(func(e Entry, name string) string {
		return c.replaceLooseDates(uuidPattern.ReplaceAllStringFunc(e.Row[name], func(id string) string {
			if !present[id] && rec.mayBeNew(id) {
				return anyUUID
			}
			return id
		}))
	}), got
}

// anyUUID stands for one that has no place, and that only the file or only the present run has.
const anyUUID = "<UUID>"

// mayBeNew reports whether the next execution of the test may have another UUID in place of id. One that is derived from a name changes only with that.
func (rec Recorder) mayBeNew(id string) bool {
	isDerived := id[14] == '3' || id[14] == '5'
	return isRandom(id) && (!isDerived || len(rec.messageUUIDs()) > 0)
}

// IsIdentity reports whether d is about a key or an ID, by which a service or its consumers may find duplicates.
func (d Difference) IsIdentity() bool {
	return d.Field == keyField || words.MessageID.MatchString(d.Field) ||
		words.EntityID.MatchString(d.Field) || IsInbox(d.Source)
}
