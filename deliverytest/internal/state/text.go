package state

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file formats rows, messages and differences for the report of a failure. Nothing here
// decides whether two states differ.

// Short cuts text to 200 characters for a report, and appends "..." if it has cut anything off.
func Short(text string) string { return Shorten(text, 200) }

// Shorten cuts text to the given number of characters, and appends "..." if it has cut anything off.
// It first replaces each long binary value by its length and checksum.
func Shorten(text string, limit int) string {
	text = withoutBinary(text)
	for i := range text {
		if limit == 0 {
			return text[:i] + "..."
		}
		limit--
	}
	return text
}

// showValue formats the JSON literal of a changed field, which is "" if the field is absent. A long
// value ends in its length and checksum, since it may differ only in the part that is cut off.
func showValue(literal string) string {
	text := Short(cmp.Or(literal, "no value"))
	if strings.HasSuffix(text, "...") {
		text += " " + summaryOf(unquote(literal))
	}
	return text
}

// Show formats a message that a test sends as the user has written it: as JSON with the fields in
// the order of their declaration, and without the fields that are nil or "". A JSON document in a
// string or a []byte appears as it is.
func Show(message any) string {
	if raw, ok := message.([]byte); ok {
		message = TextOf(raw)
	}
	encoded, err := json.Marshal(message)
	if err != nil || string(encoded) == "{}" {
		// JSON cannot show a message that holds a function or has no exported field.
		return fmt.Sprintf("%+v", message)
	}
	return showJSON(encoded)
}

// showJSON is [Show] for a valid JSON value.
func showJSON(value json.RawMessage) string {
	decoder := json.NewDecoder(bytes.NewReader(value))
	first, _ := decoder.Token()
	if text, isString := first.(string); isString {
		if text, _ = decode(text); isDocument(text) {
			return text
		}
		return Quote(text)
	}
	if _, isNested := first.(json.Delim); !isNested {
		return string(value)
	}
	var parts []string
	for decoder.More() {
		label := ""
		if first == json.Delim('{') {
			key, _ := decoder.Token()
			label = Quote(fmt.Sprint(key)) + ": "
		}
		var part json.RawMessage
		decoder.Decode(&part)
		if label == "" || string(part) != "null" && string(part) != `""` {
			parts = append(parts, label+showJSON(part))
		}
	}
	return string(value[0]) + strings.Join(parts, ", ") + string(value[len(value)-1])
}

// fieldsByInterest returns the names of the fields of e, beginning with the fields that best tell a
// reader which row or message e is: IDs, values from the test's messages, and values that no other
// entry of the same table or topic in others has. Empty fields and headers come last.
func (ph *Placeholders) fieldsByInterest(e Entry, others Snapshot) []string {
	others = others[:min(len(others), 100)]
	ranks := map[string]int{}
	for name, literal := range e.Row {
		isID := words.EntityID.MatchString(name) || name == keyField || name == idField
		isPlaceholder := strings.HasPrefix(literal, `"<`) || strings.Contains(literal, "<new ")
		isGiven := strings.Contains(ph.messages, literal)
		isTelling := isGiven || slices.ContainsFunc(others, func(other Entry) bool {
			return other.Source == e.Source && other.Row[name] != literal
		})
		switch {
		case isOptional(name), strings.HasSuffix(name, encodingField):
			ranks[name] = 6
		case isBlank(literal):
			ranks[name] = 5
		case isPlaceholder:
			ranks[name] = 4
		case name == "id":
			ranks[name] = -1
		case isID && isGiven:
			ranks[name] = 0
		case isID:
			ranks[name] = 1
		case isTelling:
			ranks[name] = 2
		default:
			ranks[name] = 3
		}
	}
	names := sortedKeys(e.Row)
	slices.SortStableFunc(names, func(a, b string) int { return ranks[a] - ranks[b] })
	return names
}

// showRow formats the fields of e as a shortened JSON object, in the order of
// [Placeholders.fieldsByInterest].
func (ph *Placeholders) showRow(e Entry, others Snapshot) string {
	var fields []string
	for _, name := range ph.fieldsByInterest(e, others) {
		if !isSecretField(e.Source, name) {
			fields = append(fields, Quote(name)+": "+e.Row[name])
		}
	}
	return Shorten("{"+strings.Join(fields, ", ")+"}", 500)
}

// verbs holds the words with which a report says that a row, a message or an HTTP call is missing,
// extra or duplicated.
var verbs = map[Kind]struct{ table, topic, call string }{
	Missing:   {"lacks", "never gets", "never takes effect with"},
	Extra:     {"has the extra row", "gets the extra message", "also takes effect with"},
	Duplicate: {"", "gets a second copy of", "takes effect twice with"},
}

// describe returns a clause about an entry that is missing, extra or duplicated, such as `orders
// lacks {"id": 1}`. want is the expected state.
func (ph *Placeholders) describe(kind Kind, e Entry, want Snapshot) string {
	row := ph.showRow(e, want)
	if call, ok := strings.CutPrefix(e.Source, CallPrefix); ok {
		return fmt.Sprintf("the call %s %s %s", call, verbs[kind].call, row)
	}
	if topic, ok := strings.CutPrefix(e.Source, TopicPrefix); ok {
		return fmt.Sprintf("the topic %s %s %s", topic, verbs[kind].topic, row)
	}
	return fmt.Sprintf("%s %s %s", e.Source, verbs[kind].table, row)
}

// nameRow identifies the expected entry e by a field that is not among the changed fields.
func (ph *Placeholders) nameRow(e Entry, changed []string) string {
	for _, field := range ph.fieldsByInterest(e, nil) {
		if !slices.Contains(changed, field) {
			return field + " = " + Short(e.Row[field])
		}
	}
	return ""
}

// describeChange returns a clause about the changed field d, such as `wallets.cents where id = "ann": got 0, want 100`.
func describeChange(d Difference) string {
	name := d.Name
	if d.Row != "" {
		name += " where " + d.Row
	}
	return fmt.Sprintf("%s: got %s, want %s", name, showValue(d.Got), showValue(d.Want))
}

// describeOrder returns a clause that says that the topic of two messages gets early before late.
func (ph *Placeholders) describeOrder(early, late Entry) string {
	return fmt.Sprintf("the topic %s gets %s before %s", strings.TrimPrefix(early.Source, TopicPrefix),
		ph.showRow(early, Snapshot{late}), ph.showRow(late, Snapshot{early}))
}
