package state

import (
	"fmt"
	"strings"
	"time"
)

// asVersion1 returns the final state snap with the placeholders that golden files of version 1 use,
// so that it can be compared with want, the rows and messages in such a file.
//
// Version 1 has <time> for each time since 2026. It has <UUID> for each UUID that the test
// supplies, unless the UUID is in a message or is the ID of an initial row. If a part of a value is
// generated, version 1 replaces the whole value, unless that part is a UUID or a row's numeric ID.
func (rec Recorder) asVersion1(want, snap Snapshot) Snapshot {
	names := map[string]string{}
	for i, id := range rec.messageUUIDs() {
		names[id] = fmt.Sprintf("<UUID %d>", i+1)
	}
	rec.eachSeedUUID(func(id, table, field string, row int) {
		if field == "id" && names[id] == "" {
			names[id] = fmt.Sprintf("<ID of row %d of %s>", row, table)
		}
	})
	var rows []splitEntry
	isEncoding := func(_, field string) bool { return strings.HasSuffix(field, encodingField) }
	for _, row := range rec.split(snap.Without(isEncoding)) {
		// Leave out the unexported fields of in-memory state and the key-value buckets of NATS,
		// because a golden file of version 1 has neither.
		if row.Row[unexportedField] == "" && !strings.HasPrefix(row.Source, StatePrefix+"$") {
			rows = append(rows, row)
		}
	}
	got := withoutNumbers(render(rows, func(p *part) string {
		const firstSecond = 1767225600 // the Unix time at which 2026 begins
		switch name := names[strings.ToLower(p.text)]; {
		case p.kind == generated && !p.hasOrigin && isUUID(p.text):
			return "<new UUID>"
		case p.kind == givenUUID && !isRandom(p.text):
			return ""
		case p.kind == givenUUID && name != "":
			return name
		case p.kind == givenUUID:
			return anyUUID
		case p.kind == fixedTime && p.isNumber && !p.hasZone && !p.offsets.overlaps(interval{-3 * day, 3 * day}):
			// Digits such as 20250101 that are far from today are probably a number, and not a
			// date.
			return ""
		case p.kind == clockTime, p.kind == generated && p.isNumber,
			p.kind == fixedTime && !p.at.Add(zoneOf(p.at)).Before(time.Unix(firstSecond, 0)):
			return "<time>"
		}
		return p.placeholder
	}))
	stored := samplesOf([]Snapshot{want})
	for i, e := range got {
		for name, literal := range e.Row {
			s := stored[e.Source+"."+name]
			if _, isStored := s[literal]; !isStored {
				e.Row[name] = wholePlaceholder(s, literal, rows[i].parts[name])
			}
		}
	}
	return got
}

// wholePlaceholder returns the placeholder, <time> or one such as <new orders.id>, that a golden
// file of version 1 has in place of a field's whole value. s holds the field's values in the file,
// and parts are the pieces of literal, the field's value in the current run. The result is literal
// if no part differs between runs, or if s has no placeholder for that kind of part.
func wholePlaceholder(s sample, literal string, parts []part) string {
	for _, p := range parts {
		// A value that is one generated UUID already has the placeholder that version 1 of the
		// golden file uses, so it must not be matched with another placeholder in the file.
		isID := p.kind == generated && p.isWhole && isUUID(p.text)
		for _, stored := range sortedKeys(s) {
			isTime := stored == `"<time>"` && p.kind == generated && p.isWhole &&
				tokenPattern.FindString(p.text) == p.text
			isWholePlaceholder := strings.HasPrefix(stored, `"<new `) && strings.Index(stored, ">") == len(stored)-2
			if isTime || p.kind >= clockTime && !isID && isWholePlaceholder {
				return stored
			}
		}
	}
	return literal
}
