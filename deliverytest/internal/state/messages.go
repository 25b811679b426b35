package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file checks the two properties that messages have and rows do not: whether a message is a
// duplicate, and whether messages are in the right order.

// duplicatesIn returns the indices of the messages and HTTP calls in rows that repeat an earlier
// one. A message with a newly generated ID is not a duplicate, but a message that differs only by a
// later timestamp is.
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

// hasID reports whether a message in snap carries something by which a consumer could deduplicate
// it: a message ID, a generated value, or the ID of a row that the run has created or in which it
// has changed a field such as a status. A field counts as an ID by its name, or because a table row
// or one of the test's messages has the same value in a field that is named like an ID.
func (ph *Placeholders) hasID(message splitEntry, snap Snapshot) bool {
	moved := transitions(snap)
	isID := func(name, literal string) bool {
		return words.EntityID.MatchString(name) && !isBlank(literal) && (!ph.seeded[literal] || moved[literal])
	}
	stored := map[string]bool{}
	for _, text := range strings.Split(ph.messages, "\n") {
		// Search the test's messages too, since an outbox row with the ID may have been deleted by
		// now.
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

// transitions returns the IDs, as JSON literals, of the rows that snap creates, and of the existing
// rows in which snap changes something other than numbers and times, such as a status.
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

// identifiesEntity reports whether the field called name in the message e identifies an entity,
// such as an account, and not the message itself. That is so if another message in snap has the
// same value in that field, and differs from e only in amounts. A consumer could deduplicate by the
// field together with a type, a time or a version, but not together with an amount.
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

// Reordered returns a difference for each topic on which got has two messages about the same entity
// in another order than want has them. Only the first occurrence of each message counts, so a late
// duplicate is not out of order.
func (ph *Placeholders) Reordered(want, got Snapshot) []Difference {
	isAny := func(_, _ Row) bool { return true }
	agree := func(want, got Snapshot) bool { return len(ph.diff(want, got))+len(ph.reordered(want, got, isAny)) == 0 }
	if !got.HasMessages() || ph.agreeFolded(want, got, agree) {
		return nil
	}
	return ph.reordered(want.unfolded(), got.unfolded(), ph.isSameEntity)
}

// reordered returns a difference for each topic on which got has messages in another order than
// want, with isSameEntity deciding whether two messages must stay in order. It skips a message that
// does not occur exactly once in want, and topics that were passed to [Placeholders.Unorder].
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

// isSameEntity reports whether the messages a and b are about the same entity, and so must stay in
// order. If either has a key, the keys must be equal. Otherwise the two must have the same value in
// a field that holds an ID, or that holds a text from the messages that the test has sent.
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

// Unorder records that the messages of a topic have no fixed order, so that
// [Placeholders.Reordered] skips the topic. The source includes [TopicPrefix].
func (ph *Placeholders) Unorder(source string) {
	ph.mu.Lock()
	defer ph.mu.Unlock()
	ph.unordered[source] = true
}
