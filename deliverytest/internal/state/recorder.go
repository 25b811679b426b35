package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file turns a final state into a golden file, and compares a final state with a golden file.
//
// A golden file must match every later execution of the test, whose messages and initial database
// may have new UUIDs and times. So such a UUID is replaced by a placeholder for its position in the
// messages or in the database, such as <UUID 1>. One execution cannot show whether a date is fixed
// or is computed from the current day. So the file stores the date and the time of the recording,
// and a later run may have the same date or one that has advanced with the clock; see calendar.go.

// A Recorder creates the golden file of one test, and compares a final state with that file.
type Recorder struct {
	// Placeholders knows which values the service generates anew in each run.
	*Placeholders
	// Seed holds the initial rows of each table, as JSON, in the order of their insertion.
	Seed map[string][]string
	// Ignored selects the tables, topics and fields that the test leaves out of comparisons.
	Ignored Filter
	// Secrets holds the texts that the golden file must not hold, and must not depend on.
	Secrets *Secrets
}

// IsFit reports whether f holds no secret and no large value, as a file may that an earlier release
// has written.
func (rec Recorder) IsFit(f *GoldenFile) bool {
	return slices.EqualFunc(f.entries, withoutLarge(rec.Secrets.hideAll(f.entries)), func(a, b Entry) bool {
		return a.key() == b.key()
	})
}

// Unknown is [GoldenFile.Unknown] for names that may have secrets in them.
func (rec Recorder) Unknown(f *GoldenFile) Filter {
	hidden := *f
	hidden.entries = rec.Secrets.hideAll(f.entries)
	// An unchanged table may be listed under a name that hides another machine's secret. Each table
	// that fits the name then counts as known, so that a write to it does not pass as a new table.
	hidden.unchanged = slices.Clone(f.unchanged)
	var tables []string
	for table := range rec.Seed {
		tables = append(tables, rec.Secrets.Hide(table))
	}
	for _, stored := range f.unchanged {
		for _, table := range tables {
			if Matches(stored, table) && !slices.Contains(tables, stored) && !hidden.entries.Has(table) {
				hidden.unchanged = append(hidden.unchanged, table)
			}
		}
	}
	isUnknown := hidden.Unknown()
	return func(source, field string) bool { return isUnknown(rec.Secrets.Hide(source), rec.Secrets.Hide(field)) }
}

// asStored returns the final state got without secrets and large values, as a golden file would hold
// it. want holds the entries of the file. Where want has [Hidden], any text in got is replaced by it
// too, because the file may have been written on a machine with other secrets.
func (rec Recorder) asStored(want, got Snapshot) Snapshot {
	byField := samplesOf([]Snapshot{want})
	return withoutLarge(rec.Secrets.hideAll(got).rewrite(func(e Entry, name string) string {
		literal := e.Row[name]
		stored := byField[e.Source+"."+name]
		if _, isStored := stored[literal]; isStored || isBlank(literal) {
			return literal
		}
		best := ""
		for _, candidate := range sortedKeys(stored) {
			if len(candidate) > len(best) && strings.Contains(candidate, Hidden) && Matches(unquote(candidate), unquote(literal)) {
				best = candidate
			}
		}
		return cmp.Or(best, literal)
	}))
}

// Record returns the golden file for snap, the final state of a fault-free run.
func (rec Recorder) Record(snap Snapshot) *GoldenFile {
	rows := rec.split(snap.unfolded().Without(rec.Ignored, isSecretField, isReplacedField))
	matchTimes(rows, nil)
	places := rec.uuidNames(rows)
	rendered := render(rows, func(p *part) string {
		switch {
		case p.kind == amount:
			return anyAmount
		case p.kind == givenUUID && len(places[p.text]) > 0:
			return places[p.text][0]
		case p.kind == clockTime && p.isDate():
			return ""
		}
		return p.placeholder
	})
	f := &GoldenFile{Version: FileVersion, entries: collapse(withoutLarge(rec.Secrets.hideAll(rendered)))}
	if len(snap) > 0 {
		f.recorded = snap[0].Clock
		// Round the run's end time up, because the golden file stores whole seconds.
		f.recorded.Ended = f.recorded.Ended.Add(time.Second)
	}
	changed := f.entries.Sources()
	for _, table := range sortedKeys(rec.Seed) {
		if name := rec.Secrets.Hide(table); !slices.Contains(changed, name) && !rec.Ignored(table, "") {
			f.unchanged = append(f.unchanged, name)
		}
	}
	return f
}

// anyAmount is the placeholder in a golden file for a number that differs slightly between runs.
const anyAmount = "<varies>"

// collapse puts snap into the canonical form of a golden file. It sorts the rows and messages,
// leaves out the old version of each updated row, and numbers the placeholders of generated IDs in
// the sorted order.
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

// uuidNames returns the placeholders that can stand for each random UUID in the given rows, with
// the preferred placeholder first. Only a UUID that the test itself has supplied gets one. The UUID
// is named after its position in the test's messages, as in <UUID 1>, or in the initial database,
// as in <shops.id of row 1>.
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

// isRandom reports whether a UUID has the variant bits that every UUID generator sets. A UUID
// without them, such as one of all zeros, was written by hand and is the same in each execution.
func isRandom(id string) bool { return strings.ContainsRune("89abAB", rune(id[19])) }

// messageUUIDs returns the distinct UUIDs in the test's messages, in lower case and in the order of
// their first occurrence.
func (ph *Placeholders) messageUUIDs() (ids []string) {
	for _, id := range uuidPattern.FindAllString(strings.ToLower(ph.messages), -1) {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// eachSeedUUID calls f for each field of the initial database that contains a UUID. It passes the
// field's first UUID in lower case, and the number of the row, counted from 1 in the order of
// insertion.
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

// Diff returns the differences between the golden file f and the final state snap. It leaves out
// tables, columns and message headers that did not exist when f was written.
func (rec Recorder) Diff(f *GoldenFile, snap Snapshot) []Difference {
	differences := rec.diff(f, snap)
	if len(differences) == 0 {
		return nil
	}
	// f may come from a machine with other secrets, such as a password in a .env file that is also
	// the name of a table. One text is hidden here too if that brings snap closer to f. A second text
	// would let a wrong name pass for the first.
	for _, text := range hiddenInNames(f.entries, rec.Secrets.hideAll(snap.unfolded())) {
		other := rec
		other.Secrets = rec.Secrets.plus(text)
		if fewer := other.diff(f, snap); len(fewer) < len(differences) {
			differences = fewer
		}
	}
	return differences
}

// hiddenInNames returns the sorted texts that, in place of [Hidden], turn a name of a source or field
// that only stored has into a name that only got has. There are none if a name in got already
// hides a secret of this machine.
func hiddenInNames(stored, got Snapshot) []string {
	namesOf := func(snap Snapshot) (names map[string]bool) {
		for _, e := range snap {
			names = with(names, e.Source)
			for field := range e.Row {
				names = with(names, field)
			}
		}
		return names
	}
	storedNames, gotNames := namesOf(stored), namesOf(got)
	for name := range gotNames {
		if strings.Contains(name, Hidden) {
			return nil
		}
	}
	var texts map[string]bool
	for hidden := range storedNames {
		start, count := strings.Index(hidden, Hidden), strings.Count(hidden, Hidden)
		if count == 0 || gotNames[hidden] {
			continue
		}
		for name := range gotNames {
			end := start + len(Hidden) + (len(name)-len(hidden))/count
			if !storedNames[name] && start < end && end <= len(name) && strings.ReplaceAll(hidden, Hidden, name[start:end]) == name {
				texts = with(texts, name[start:end])
			}
		}
	}
	return sortedKeys(texts)
}

// diff is [Recorder.Diff] for a file that hides no other names than rec.Secrets does.
func (rec Recorder) diff(f *GoldenFile, snap Snapshot) []Difference {
	unknown := rec.unknownBeforeVersion3(f)
	want := rec.Secrets.hideAll(f.entries.Without(rec.Ignored, unknown))
	if len(snap) == 0 {
		return rec.compare(want, nil, nil)
	}
	clock := snap[0].Clock
	translate := func(snap Snapshot) (_, _ Snapshot) {
		snap = snap.unfolded().Without(rec.Ignored, isSecretField, isReplacedField, rec.Unknown(f), unknown)
		if f.Version == 1 {
			return withoutLarge(want), rec.asStored(want, rec.asVersion1(want, snap))
		}
		return rec.translate(f, want, snap, clock)
	}
	stored, got := translate(snap)
	got = collapse(got)

	// The test may have started to ignore a field after the golden file was written. A row in which
	// only that field changes is then absent from snap, but the file still lists the row. So a
	// missing row that equals a row of the initial database is added to got, and is not reported.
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
	return rec.compare(stored, got, nil)
}

// translate makes the final state snap comparable with want, the rows and messages of the golden
// file f. clock holds the start and end times of snap's run. The result stored is a copy of want,
// and got is a copy of snap in which each value that matches the file has the file's text, such as
// <now+30d>. In both results, UUIDs and dates that may change between executions are replaced by
// placeholders.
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
		c.match(strings.Join(sortedKeys(byField[rec.Secrets.Hide(field)]), " "), parts)
	}
	got = rec.asStored(want, render(rows, ownPlaceholder)).rewrite(func(e Entry, name string) string {
		s := byField[e.Source+"."+name]
		_, isStored := s[e.Row[name]]
		if !isStored && !e.IsRemoved && s[Quote(anyAmount)].Row != nil && numberPattern.MatchString(e.Row[name]) {
			return Quote(anyAmount)
		}
		return c.replaceLooseDates(e.Row[name])
	})
	return withoutLarge(want).rewrite(func(e Entry, name string) string {
		return c.replaceLooseDates(uuidPattern.ReplaceAllStringFunc(e.Row[name], func(id string) string {
			if !present[id] && rec.mayBeNew(id) {
				return anyUUID
			}
			return id
		}))
	}), got
}

// anyUUID is the placeholder for a UUID that the service did not generate, and that cannot get a
// placeholder such as <UUID 1> from its position in the test's messages or initial database. It is
// used if the UUID occurs in the golden file or in the current run, but not in both.
const anyUUID = "<UUID>"

// mayBeNew reports whether the next execution of the test may have another UUID in place of id. A
// UUID of version 3 or 5 is a hash of a name, so it is expected to change only if the test's
// messages contain UUIDs from which it could be derived.
func (rec Recorder) mayBeNew(id string) bool {
	isDerived := id[14] == '3' || id[14] == '5'
	return isRandom(id) && (!isDerived || len(rec.messageUUIDs()) > 0)
}

// IsIdentity reports whether d is about a message key, an ID or an inbox table. A service or its
// consumers may rely on these to detect duplicates.
func (d Difference) IsIdentity() bool {
	return d.Field == keyField || words.MessageID.MatchString(d.Field) ||
		words.EntityID.MatchString(d.Field) || IsInbox(d.Source)
}
