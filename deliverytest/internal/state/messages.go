package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file compares what only messages have: copies, and an order.

// duplicatesIn returns the indices of the messages that repeat an earlier one. One with a new ID is no copy, but one with a later time is.
func duplicatesIn(rows []splitEntry) (indices []int) {
	seen := map[entryKey]bool{}
	for i, r := range rows {
		if !isSent(r.Source) {
			continue
		}
		k := render(rows[i:i+1], func(p *part) string {
			return map[partKind]string{clockTime: "<now>", amount: p.placeholder}[p.kind]
		})[0].key()
		if seen[k] {
			indices = append(indices, i)
		}
		seen[k] = true
	}
	return indices
}

// hasID reports whether a message of r has something by which a receiver can know it again: a generated
// value, or the ID of something that the run has created or given a new state.
// A field is an ID by its name, or if a row or a message of the test has its value as one.
func (ph *Placeholders) hasID(message splitEntry, snap Snapshot) bool {
	moved := transitions(snap)
	isID := func(name, literal string) bool {
		return words.EntityID.MatchString(name) && !isBlank(literal) && (!ph.seeded[literal] || moved[literal])
	}
	stored := map[string]bool{}
	for _, text := range strings.Split(ph.messages, "\n") { // the row in an outbox may be gone by now
		snap = append(slices.Clip(snap), Entry{Row: flatten("id", []byte(text))})
	}
	for _, e := range snap {
		for name, literal := range e.Row {
			if IsTable(e.Source) && name != "Key" && isID(name, literal) && literal[0] == '"' {
				stored[unquote(literal)] = true
			}
		}
	}
	isStored := func(w string) bool { return stored[w] }
	for name, literal := range message.Row {
		text := unquote(literal)
		switch {
		case identifiesEntity(message.Entry, name, snap):
		case words.MessageID.MatchString(name) && !isBlank(literal), isID(name, literal):
			return true
		case slices.ContainsFunc(message.parts[name], func(p part) bool { return p.kind == generated }):
			return true
		case stored[text], slices.ContainsFunc(wordPattern.FindAllString(wordsOf(literal), -1), isStored):
			return true
		}
	}
	return false
}

// transitions returns the IDs of the seed's rows that r has changed in more than amounts and times, and those of the rows that it has created.
func transitions(snap Snapshot) map[string]bool {
	ids := map[string]bool{}
	added, removed := subtract(snap, nil)
	for _, e := range added {
		isOld := func(old Entry) bool { return old.Source == e.Source && old.Row["id"] == e.Row["id"] }
		if IsTable(e.Source) && e.Source != "" && !slices.ContainsFunc(removed, isOld) {
			ids[e.Row["id"]] = true
		}
	}
	for _, old := range removed {
		i, fields := nearest(old, added)
		isState := func(field string) bool {
			_, isTime := timeOf(added[i].Row[field])
			return !isTime && !numberPattern.MatchString(added[i].Row[field])
		}
		if slices.ContainsFunc(fields, isState) {
			ids[cmp.Or(old.Row["id"], old.Row[strings.TrimSuffix(old.Source, "s")+"_id"])] = true
		}
	}
	return ids
}

// identifiesEntity reports whether another message of r has the same value in a field, and differs from e only in its amounts. A receiver
// could tell the two by a type, a time or a version, but not by those.
func identifiesEntity(e Entry, name string, snap Snapshot) bool {
	return slices.ContainsFunc(snap, func(other Entry) bool {
		isOther, isDistinct := false, false
		for field, literal := range e.Row {
			if _, isTime := timeOf(literal); other.Row[field] != literal && !strings.HasPrefix(field, headerPrefix) {
				isOther = true
				isDistinct = isDistinct || isTime || !numberPattern.MatchString(literal) ||
					words.Version.MatchString(field)
			}
		}
		return other.Source == e.Source && other.Row[name] == e.Row[name] && isOther && !isDistinct
	})
}

// Reordered returns a difference for each topic on which got has the first copies of two messages about one entity in another order than want.
func (ph *Placeholders) Reordered(want, got Snapshot) []Difference {
	isAny := func(_, _ Row) bool { return true }
	agree := func(want, got Snapshot) bool { return len(ph.diff(want, got))+len(ph.reordered(want, got, isAny)) == 0 }
	if !got.HasMessages() || ph.agreeFolded(want, got, agree) {
		return nil
	}
	return ph.reordered(want.unfolded(), got.unfolded(), ph.isSameEntity)
}

func (ph *Placeholders) reordered(want, got Snapshot, isSameEntity func(a, b Row) bool) (list []Difference) {
	a, b := ph.split(want), ph.split(got)
	matchTimes(a, b)
	positions := map[entryKey][]int{}
	numberedWant := render(a, ownPlaceholder)
	for i, e := range withoutNumbers(numberedWant) {
		positions[e.key()] = append(positions[e.key()], i)
	}
	ph.mu.RLock()
	defer ph.mu.RUnlock()
	duplicates := duplicatesIn(b)
	sent := map[string][]int{}
	for i, e := range withoutNumbers(render(b, ownPlaceholder)) {
		k := e.key()
		if !strings.HasPrefix(e.Source, TopicPrefix) || ph.unordered[e.Source] ||
			slices.Contains(duplicates, i) || len(positions[k]) != 1 {
			continue
		}
		at := positions[k][0]
		early := slices.IndexFunc(sent[e.Source], func(other int) bool {
			return other > at && isSameEntity(numberedWant[other].Row, numberedWant[at].Row)
		})
		if early >= 0 && !slices.ContainsFunc(list, func(d Difference) bool { return d.Source == e.Source }) {
			first := withoutNumbers(numberedWant)[sent[e.Source][early]]
			list = append(list, Difference{
				Kind:   Reordered,
				Source: e.Source,
				Name:   "order of " + e.Source,
				Text: fmt.Sprintf("the topic %s gets %s before %s",
					strings.TrimPrefix(e.Source, TopicPrefix), Short(first.Row.String()), Short(k.row)),
			})
		}
		sent[e.Source] = append(sent[e.Source], at)
	}
	return list
}

// isSameEntity reports whether two messages have the same key. Those without one must share an ID, or a text of the test's messages.
func (ph *Placeholders) isSameEntity(a, b Row) bool {
	keyOf := func(r Row) string { return cmp.Or(r[keyField], r["key"], r["Key"]) }
	if !isBlank(keyOf(a)) || !isBlank(keyOf(b)) {
		return keyOf(a) == keyOf(b)
	}
	for name, literal := range a {
		isGiven := len(literal) > len(`"a"`) && literal[0] == '"' && strings.Contains(ph.messages, unquote(literal))
		isID := isGiven || words.EntityID.MatchString(name) || strings.HasPrefix(literal, `"<new `)
		if b[name] == literal && !isBlank(literal) && !strings.HasPrefix(name, headerPrefix) && isID {
			return true
		}
	}
	return false
}

// Unorder records that the messages of a topic have no fixed order.
func (ph *Placeholders) Unorder(source string) {
	ph.mu.Lock()
	defer ph.mu.Unlock()
	ph.unordered[source] = true
}
