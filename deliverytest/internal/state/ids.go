package state

import (
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strings"
)

// This file compares generated IDs.
//
// An ID is masked by its home: the field that is likeliest to have made it, as in <new orders.id>. So an
// event that has the ID of no row differs from one that has. If a home has several IDs, each in a row of
// its own, they also get numbers, as in <new orders.id#2>. Two results must then be equal under one renumbering.

var numberedID = regexp.MustCompile(`<new ([^<>]*)#(\w+)>`)

// nameIDs gives each generated part its mask.
func nameIDs(rows []splitEntry) {
	type use struct {
		*part
		field string
		row   string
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
	rank := func(u use) string {
		return fmt.Sprintf("%t %t %t %3d %s",
			!u.isWhole, !IsTable(u.field), !strings.HasSuffix(u.field, ".id"), len(u.field), u.field)
	}
	byOrigin := map[string][]fieldText{}
	isShared := map[string]bool{}
	for _, id := range order {
		origin := slices.MinFunc(uses[id], func(a, b use) int { return strings.Compare(rank(a), rank(b)) })
		byOrigin[origin.field] = append(byOrigin[origin.field], id)
		// It may be that of a process or a batch, which a fault changes.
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

// identity returns what the parts with the same ID share. A text that two fields may have by chance belongs to its field,
// unless it is a number that some field has by itself.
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

// renumber replaces the number of each ID in r. An empty one is left out.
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

func withoutNumbers(snap Snapshot) Snapshot {
	return renumber(snap, func(_, _ string) string { return "" })
}

// misplacedIDs returns the fields of got whose IDs no renumbering turns into those of want.
//
// It looks only at the entries that are equal apart from the numbers, so that one wrong field is not reported
// again wherever the ID of its row occurs. Each number is replaced by a hash of the entries around it. Equal
// results then stay equal. First those are only the rows at its home, which shows best which field is wrong.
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

// hashIDs numbers each ID by the entries that are up to depth links away from it, or with 0 by those at its home.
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

// describeMisplaced names the fields in which entries differ that are equal without their numbers. A home is named only if nothing else is.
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
