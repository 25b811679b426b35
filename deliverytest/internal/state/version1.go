package state

import (
	"fmt"
	"strings"
	"time"
)

// asVersion1 returns r with the masks of the first version of the file, of which want holds the entries.
//
// That version has <time> for each time since 2026, and <UUID> for each given one that is neither in a message nor the
// ID of a row. It masks a value whole if a part of it is generated, other than a UUID or the serial number of a row.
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
		if row.Row[unexportedField] == "" && !strings.HasPrefix(row.Source, StatePrefix+"$") { // nor does it have these, or the buckets of NATS
			rows = append(rows, row)
		}
	}
	got := withoutNumbers(render(rows, func(p *part) string {
		const firstSecond = 1767225600 // of 2026
		switch name := names[strings.ToLower(p.text)]; {
		case p.kind == generated && !p.hasOrigin && isUUID(p.text):
			return "<new UUID>"
		case p.kind == givenUUID && !isRandom(p.text):
			return ""
		case p.kind == givenUUID && name != "":
			return name
		case p.kind == givenUUID:
			return anyUUID
		case p.kind == fixedTime && p.isNumber && !p.hasZone && !p.offsets.overlaps(interval{-3 * day, 3 * day}): // it is likely to be a plain number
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

// wholePlaceholder returns the mask in s that stands for all of a literal with the given parts, or else the literal.
func wholePlaceholder(s sample, literal string, parts []part) string {
	for _, p := range parts {
		isID := p.kind == generated && p.isWhole && isUUID(p.text) // its home has not changed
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
