package state

import (
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strings"
)

// This file compares generated IDs, which differ in every run.
//
// An ID is replaced by a placeholder that names its origin: the field that most likely generated
// the ID, as in <new orders.id>. So an event with the ID of a stored row differs from an event with
// an ID that no row has. If an origin has several IDs, each in a row of its own, the placeholders
// also get numbers, as in <new orders.id#2>. Two snapshots are then equal if one renumbering of the
// IDs turns the first into the second.

// numberedID matches the placeholder of a generated ID that has a number, such as <new
// orders.id#2>. Its groups are the field that generated the ID, and the number.
var numberedID = regexp.MustCompile(`<new ([^<>]*)#(\w+)>`)

// nameIDs sets the placeholder of each generated ID in rows. All occurrences of one ID get the same
// placeholder, which names the field that most likely generated the ID, such as <new orders.id>.
func nameIDs(rows []splitEntry) {
	// A use is one occurrence of a generated ID.
	type use struct {
		// part is the piece of a field's value that holds the ID, such as the UUID in a URL.
		*part
		// field names the table or topic and the field in which the ID occurs, such as "orders.id".
		field string
		// row is the text of the whole row in which the ID occurs.
		row string
	}
	wholes := map[string]bool{}
	for _, r := range rows {
		for _, parts := range r.parts {
			parts[0].isWhole = len(parts) == 1
			if parts[0].isWhole && parts[0].kind == generated {
				wholes[parts[0].text] = true
			}
		}
	}
	uses := map[fieldText][]use{}
	var order []fieldText
	for _, r := range rows {
		text := ""
		for _, name := range sortedKeys(r.parts) {
			for i := range r.parts[name] {
				if p, field := &r.parts[name][i], r.Source+"."+name; p.kind == generated {
					id := identity(field, p.text, wholes[p.text])
					if text == "" {
						text = r.Row.String()
					}
					uses[id] = append(uses[id], use{p, field, text})
					if len(uses[id]) == 1 {
						order = append(order, id)
					}
				}
			}
		}
	}
	// rank orders the occurrences of an ID by how likely their field is to have generated the ID,
	// with the most likely first. It prefers a field that holds only the ID, then a table column to
	// a message field, then a field called "id", and then the shortest field name.
	rank := func(u use) string {
		return fmt.Sprintf("%t %t %t %3d %s",
			!u.isWhole, !IsTable(u.field), !strings.HasSuffix(u.field, ".id"), len(u.field), u.field)
	}
	byOrigin := map[string][]fieldText{}
	isShared := map[string]bool{}
	for _, id := range order {
		origin := slices.MinFunc(uses[id], func(a, b use) int { return strings.Compare(rank(a), rank(b)) })
		byOrigin[origin.field] = append(byOrigin[origin.field], id)
		// If one ID occurs in several rows of the column that generated it, the ID may identify a
		// process or a batch, and a fault can change which rows share it. So the placeholders of
		// that column get no numbers such as the 2 in <new orders.id#2>. The same goes for a column
		// with an ID that is too short to be recognized in other fields.
		isInOtherRow := func(u use) bool { return u.field == origin.field && u.row != origin.row }
		if id.field != "" || slices.ContainsFunc(uses[id], isInOtherRow) {
			isShared[origin.field] = true
		}
		for _, u := range uses[id] {
			u.hasOrigin = origin.isWhole
		}
	}
	for origin, ids := range byOrigin {
		for i, id := range ids {
			for _, u := range uses[id] {
				u.placeholder = "<new " + origin + ">"
				if len(ids) > 1 && !isShared[origin] {
					u.placeholder = fmt.Sprintf("<new %s#%d>", origin, i+1)
				}
			}
		}
	}
}

// identity returns a key that is equal for all occurrences of one generated ID, given the ID's text
// and a field in which it occurs. A text of under eight bytes or a time of day may occur in two
// fields by chance, so its key includes the field. A number is still matched across fields if it
// has at least four digits, or if isWhole is true, which says that some field holds that number and
// nothing else.
func identity(field, text string, isWhole bool) fieldText {
	switch {
	case strings.Trim(text, "0123456789") == "" && (isWhole || len(text) >= 4):
		return fieldText{text: strings.TrimLeft(text, "0")}
	case len(text) < 8, strings.Contains(text, ":"):
		return fieldText{field, text}
	case isUUID(text):
		return fieldText{text: strings.ToLower(text)}
	}
	return fieldText{text: text}
}

// renumber returns a copy of snap in which the number in each placeholder such as <new orders.id#2>
// is replaced by the result of with. That function gets the placeholder and the field that it
// names. If it returns "", the placeholder loses its number.
func renumber(snap Snapshot, with func(placeholder, origin string) string) Snapshot {
	return snap.rewrite(func(e Entry, name string) string {
		if !strings.Contains(e.Row[name], "#") {
			return e.Row[name]
		}
		return numberedID.ReplaceAllStringFunc(e.Row[name], func(placeholder string) string {
			origin := placeholder[len("<new "):strings.LastIndexByte(placeholder, '#')]
			return "<new " + strings.TrimSuffix(origin+"#"+with(placeholder, origin), "#") + ">"
		})
	})
}

// withoutNumbers returns a copy of snap in which each numbered placeholder, such as <new
// orders.id#2>, has lost its number.
func withoutNumbers(snap Snapshot) Snapshot {
	return renumber(snap, func(_, _ string) string { return "" })
}

// misplacedIDs returns a difference for each field of got that holds the generated ID of the wrong
// row, so that no renumbering of the IDs turns got into want.
//
// It looks only at entries that are equal apart from the numbers in placeholders such as
// <new orders.id#2>, so that one wrong field is not reported again wherever the ID of its row
// occurs. It replaces each number by a hash of the entries that contain the ID, so that the order
// in which the IDs were numbered does not matter. The first pass hashes only the row that generated
// each ID, because that shows best which field is wrong. The second pass also hashes the entries
// that share IDs with that row.
func misplacedIDs(want, got Snapshot) []Difference {
	sides := []Snapshot{want, got}
	origins := map[string]int{}
	for side, snap := range sides {
		renumber(snap, func(_, origin string) string {
			origins[origin] |= 1 << side
			return ""
		})
	}
	if len(origins) == 0 {
		return nil
	}
	onlyWant, onlyGot := subtract(withoutNumbers(want), withoutNumbers(got))
	isUnequal := map[entryKey]bool{}
	for _, e := range slices.Concat(onlyWant, onlyGot) {
		isUnequal[e.key()] = true
	}
	for side, snap := range sides {
		snap = slices.DeleteFunc(slices.Clone(snap), func(e Entry) bool {
			return e.IsRemoved || isUnequal[withoutNumbers(Snapshot{e})[0].key()]
		})
		sides[side] = renumber(snap, func(placeholder, origin string) string {
			if origins[origin] != 3 {
				return ""
			}
			return numberedID.FindStringSubmatch(placeholder)[2]
		})
	}
	for _, depth := range []int{0, 3} {
		if missing, extra := subtract(hashIDs(sides[0], depth), hashIDs(sides[1], depth)); len(missing) > 0 {
			return describeMisplaced(missing, extra)
		}
	}
	return nil
}

// hashIDs returns a copy of snap in which the number in each ID's placeholder, such as the 2 in
// <new orders.id#2>, is a hash that does not depend on how the IDs were numbered. If depth is 0,
// the hash covers only the row that generated the ID. If depth is 1, it covers all rows and
// messages that contain the ID. Each further level adds the rows and messages that share an ID with
// those already covered.
func hashIDs(snap Snapshot, depth int) Snapshot {
	hashed := withoutNumbers(snap)
	for range max(1, depth) {
		sums := map[string]uint64{}
		for i, e := range snap {
			for name, literal := range e.Row {
				for _, m := range numberedID.FindAllStringSubmatch(literal, -1) {
					if h := fnv.New64a(); depth > 0 || m[1] == e.Source+"."+name {
						fmt.Fprint(h, name, hashed[i].key())
						sums[m[0]] += h.Sum64()
					}
				}
			}
		}
		hashed = renumber(snap, func(placeholder, _ string) string { return fmt.Sprint(sums[placeholder]) })
	}
	return hashed
}

// describeMisplaced returns a difference for each field that holds the generated ID of the wrong
// row, such as <new orders.id#2> instead of <new orders.id#1>. It compares each missing row or
// message with an extra one that is equal apart from those numbers. It reports a field that
// generates an ID, such as "orders.id", only if no field that refers to an ID differs.
func describeMisplaced(missing, extra Snapshot) []Difference {
	byOrigin := map[bool][]Difference{}
	bare := withoutNumbers(extra)
	for i, e := range withoutNumbers(missing) {
		j := slices.IndexFunc(bare, func(other Entry) bool { return other.key() == e.key() })
		for _, name := range sortedKeys(e.Row) {
			if field := e.Source + "." + name; j >= 0 && missing[i].Row[name] != extra[j].Row[name] {
				isOrigin := e.Row[name] == Quote("<new "+field+">")
				byOrigin[isOrigin] = append(byOrigin[isOrigin], Difference{
					Kind:   Changed,
					Source: e.Source,
					Field:  name,
					Name:   field,
					Text:   fmt.Sprintf("%s has the ID of another row than it should, in %s", field, Short(e.Row.String())),
				})
			}
		}
	}
	if len(byOrigin[false]) > 0 {
		return byOrigin[false]
	}
	return byOrigin[true]
}
