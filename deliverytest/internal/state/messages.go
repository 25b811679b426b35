package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file checks the two properties that messages have and rows do not: whether a message is a
// duplicate, and whether messages are in the right order.

// originalsOf returns, for each element of rows, the index of the first message or HTTP call that
// the element repeats, or else the element's own index. A message with a newly generated ID is not
// a duplicate, but a message that differs only by a later timestamp is, and so is an HTTP call
// that differs only by its headers and tokens.
func originalsOf(rows []splitEntry) (originals []int) {
	first := map[entryKey]int{}
	for i, r := range rows {
		originals = append(originals, i)
		if !IsSent(r.Source) {
			continue
		}
		isOfAttempt := func(source, name string) bool { return strings.HasPrefix(source, CallPrefix) && isOptional(name) }
		k := render(rows[i:i+1], func(p *part) string {
			return map[partKind]string{clockTime: "<now>", amount: p.placeholder}[p.kind]
		}).Without(isOfAttempt)[0].key()
		if _, isSeen := first[k]; !isSeen {
			first[k] = i
		}
		originals[i] = first[k]
	}
	return originals
}

// An IDKind says by what a consumer could recognize a duplicate message.
type IDKind int

const (
	// NoID means that nothing tells the duplicate from a new message with the same content.
	NoID IDKind = iota
	// UniqueValue means that the message has a generated value, or the unique key of a row that the
	// run has inserted or has given another status, such as the ID of a new or a paid order.
	UniqueValue
	// MessageID means that the message has an ID in the place that its broker has for one, or in a
	// field that the manual reserves for that, such as "event_id".
	MessageID
)

// idOf returns the best kind of ID that the message rows[i] carries. rows is the whole state of a
// run, and originals is the result of [originalsOf]. A value is an ID only if no different message
// of the topic has it too. An HTTP call has no ID, since an API recognizes a repeated request only
// by its idempotency key. An email has no ID either, since its reader sees each copy.
func (ph *Placeholders) idOf(rows []splitEntry, originals []int, i int) IDKind {
	message := rows[i]
	if !strings.HasPrefix(message.Source, TopicPrefix) || message.IsForPerson {
		return NoID
	}
	// isOwn reports whether no different message of the topic has the same values in the fields.
	isOwn := func(fields ...string) bool {
		for j, other := range rows {
			differs := func(name string) bool { return other.Row[name] != message.Row[name] }
			if other.Source == message.Source && originals[j] != originals[i] && !slices.ContainsFunc(fields, differs) {
				return false
			}
		}
		return true
	}
	kind := NoID
	fieldWith := map[string]string{}
	for _, name := range sortedKeys(message.Row) {
		literal := message.Row[name]
		fieldWith[unquote(literal)] = name
		// A text from the initial database is older than the message, and so names something else.
		isOlder := ph.seeded[literal] && literal[0] == '"'
		has := func(kind partKind) bool {
			return slices.ContainsFunc(message.parts[name], func(p part) bool { return p.kind == kind })
		}
		switch {
		case has(clockTime): // a value that is made from the clock may differ in the next attempt
		case words.MessageID.MatchString(name) && !isBlank(literal) && !isOlder && isOwn(name):
			return MessageID
		case has(generated) && isOwn(name):
			kind = UniqueValue
		}
	}
	for _, values := range ph.eventKeys(rows) {
		var fields []string
		for _, value := range values {
			fields = append(fields, fieldWith[unquote(value)])
		}
		if !slices.Contains(fields, "") && isOwn(fields...) {
			kind = UniqueValue
		}
	}
	return kind
}

// eventKeys returns the values of each unique key that can identify an event: the key of a row that
// the run has inserted, or whose status the run has changed. A status is any field but a number or a
// time, since those change with each deposit. rows is the run's state, in which an updated row is a
// removed row and an added row with the same key.
func (ph *Placeholders) eventKeys(rows []splitEntry) (keys [][]string) {
	for _, r := range rows {
		for _, columns := range ph.UniqueKeys[r.Source] {
			var values []string
			for _, column := range columns {
				values = append(values, r.Row[column])
			}
			// A removed row is its own old version, and so is never used.
			keepsStatus := slices.ContainsFunc(rows, func(old splitEntry) bool {
				return old.IsRemoved && old.Source == r.Source && !slices.ContainsFunc(sortedKeys(r.Row), func(name string) bool {
					_, isTime := timeOf(r.Row[name])
					isAmount := isTime || numberPattern.MatchString(r.Row[name])
					return old.Row[name] != r.Row[name] && (!isAmount || slices.Contains(columns, name))
				})
			})
			if !keepsStatus && !slices.ContainsFunc(values, isBlank) {
				keys = append(keys, values)
			}
		}
	}
	return keys
}

// WithoutCopies returns snap without the messages that equal an earlier message.
func (snap Snapshot) WithoutCopies() (rest Snapshot) {
	isSeen := map[entryKey]bool{}
	for _, e := range snap {
		if k := e.key(); !isSeen[k] {
			isSeen[k] = strings.HasPrefix(e.Source, TopicPrefix)
			rest = append(rest, e)
		}
	}
	return rest
}

// OrderOfMessages is the name of the difference for two of the test's messages that have taken effect
// in another order than the broker has delivered them. Users store it in calls of Service.Accept.
const OrderOfMessages = "order of messages"

// WrongOrder returns the difference for a topic whose consumers can get two messages in a wrong order.
// source names the topic as [Entry.Source] does, and text describes the two messages.
func WrongOrder(source, text string) Difference {
	return Difference{Kind: Reordered, Source: source, Name: "order of " + source, Text: text}
}

// StoresKey reports whether a row that was written between the states before and after has a value
// that is the given message key, or is a part of that key, as 17 is of "order-17". Inbox and outbox
// tables do not count, since they store the key of any message.
func StoresKey(before, after Snapshot, key string) bool {
	_, written := subtract(before, after)
	for _, e := range written {
		if !IsTable(e.Source) || IsInbox(e.Source) || IsOutbox(e.Source) {
			continue
		}
		for _, literal := range e.Row {
			value := unquote(literal)
			isPart := func(separator rune) bool {
				s := string(separator)
				return strings.Contains(s+key+s, s+value+s)
			}
			if value != "" && strings.ContainsFunc(":-/_.", isPart) {
				return true
			}
		}
	}
	return false
}

// Reordered returns a difference for each topic on which got has two messages about the same entity
// in another order than want has them. Only the first occurrence of each message counts, so a late
// duplicate is not out of order.
func (ph *Placeholders) Reordered(want, got Snapshot) []Difference {
	return ph.reorderedIf(want, got, ph.isSameEntity)
}

// ReorderedWithinKey is like [Placeholders.Reordered], but looks only at messages that have a key.
func (ph *Placeholders) ReorderedWithinKey(want, got Snapshot) []Difference {
	return ph.reorderedIf(want, got, func(a, b Row) bool { return !isBlank(keyOf(a)) && keyOf(a) == keyOf(b) })
}

// reorderedIf is like [Placeholders.reordered], but first tries the quick comparison that leaves large
// values folded.
func (ph *Placeholders) reorderedIf(want, got Snapshot, isSameEntity func(a, b Row) bool) []Difference {
	isAny := func(_, _ Row) bool { return true }
	agree := func(want, got Snapshot) bool { return len(ph.diff(want, got))+len(ph.reordered(want, got, isAny)) == 0 }
	if !got.HasMessages() || ph.agreeFolded(want, got, agree) {
		return nil
	}
	return ph.reordered(want.unfolded(), got.unfolded(), isSameEntity)
}

// reordered returns a difference for each topic on which got has messages in another order than
// want, with isSameEntity deciding whether two messages must stay in order. It skips a message that
// does not occur exactly once in want, and an email; see [Entry.IsForPerson].
func (ph *Placeholders) reordered(want, got Snapshot, isSameEntity func(a, b Row) bool) (list []Difference) {
	a, b := ph.split(want), ph.split(got)
	matchTimes(a, b)
	positions := map[entryKey][]int{}
	numberedWant := render(a, ownPlaceholder)
	bareWant := withoutNumbers(numberedWant)
	for i, e := range bareWant {
		positions[e.key()] = append(positions[e.key()], i)
	}
	// The generated relay keeps the order only within the key of a row. So a message from such a row
	// has that key, even on a broker without keys.
	for _, row := range want.outboxRows() {
		i := slices.IndexFunc(want, func(e Entry) bool { return e.Row[idField] == row.Row["id"] })
		if i >= 0 && !isBlank(row.Row["aggregateid"]) {
			numberedWant[i].Row[keyField] = cmp.Or(want[i].Row[keyField], row.Row["aggregateid"])
		}
	}
	originals := originalsOf(b)
	sent := map[string][]int{}
	for i, e := range withoutNumbers(render(b, ownPlaceholder)) {
		k := e.key()
		if !strings.HasPrefix(e.Source, TopicPrefix) || e.IsForPerson || originals[i] != i || len(positions[k]) != 1 {
			continue
		}
		at := positions[k][0]
		if slices.Contains(sent[e.Source], at) {
			continue // the message is sent again with a new ID
		}
		early := slices.IndexFunc(sent[e.Source], func(other int) bool {
			return other > at && isSameEntity(numberedWant[other].Row, numberedWant[at].Row)
		})
		if early >= 0 && !slices.ContainsFunc(list, func(d Difference) bool { return d.Source == e.Source }) {
			first := bareWant[sent[e.Source][early]]
			list = append(list, WrongOrder(e.Source, ph.describeOrder(first, e)))
		}
		sent[e.Source] = append(sent[e.Source], at)
	}
	return list
}

// keyOf returns the key of a message, which may be blank. A fake publisher has it in the body.
func keyOf(r Row) string { return cmp.Or(r[keyField], r["key"], r["Key"]) }

// isSameEntity reports whether the messages a and b are about the same entity, and so must stay in
// order. If either has a key, the keys must be equal. Otherwise the two must have the same value in
// a field that holds an ID, or that holds a text from the messages that the test has sent.
func (ph *Placeholders) isSameEntity(a, b Row) bool {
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
