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

var numbered = regexp.MustCompile(`<new ([^<>]*)#(\w+)>`)

// nameIDs gives each generated part its mask.
func nameIDs(rows []row) {
	type use struct {
		*part
		field, row string
	}
	wholes := map[string]bool{}
	for _, r := range rows {
		for _, parts := range r.parts {
			if parts[0].isWhole = len(parts) == 1; parts[0].isWhole && parts[0].kind == generated {
				wholes[parts[0].text] = true
			}
		}
	}
	uses, order := map[word][]use{}, []word(nil)
	for _, r := range rows {
		text := ""
		for _, name := range sortedKeys(r.parts) {
			for i := range r.parts[name] {
				if p, field := &r.parts[name][i], r.Source+"."+name; p.kind == generated {
					id := identity(field, p.text, wholes[p.text])
					if text == "" {
						text = r.Row.String()
					}
					if uses[id] = append(uses[id], use{p, field, text}); len(uses[id]) == 1 {
						order = append(order, id)
					}
				}
			}
		}
	}
	rank := func(u use) string {
		return fmt.Sprintf("%t %t %t %3d %s", !u.isWhole, !IsTable(u.field), !strings.HasSuffix(u.field, ".id"), len(u.field), u.field)
	}
	byHome, isShared := map[string][]word{}, map[string]bool{}
	for _, id := range order {
		home := slices.MinFunc(uses[id], func(a, b use) int { return strings.Compare(rank(a), rank(b)) })
		byHome[home.field] = append(byHome[home.field], id)
		// It may be that of a process or a batch, which a fault changes.
		isShared[home.field] = isShared[home.field] || id.field != "" || slices.ContainsFunc(uses[id], func(u use) bool { return u.field == home.field && u.row != home.row })
		for _, u := range uses[id] {
			u.hasHome = home.isWhole
		}
	}
	for home, ids := range byHome {
		for i, id := range ids {
			for _, u := range uses[id] {
				if u.mask = "<new " + home + ">"; len(ids) > 1 && !isShared[home] {
					u.mask = fmt.Sprintf("<new %s#%d>", home, i+1)
				}
			}
		}
	}
}

// identity returns what the parts with the same ID share. A text that two fields may have by chance belongs to its field,
// unless it is a number that some field has by itself.
func identity(field, text string, isWhole bool) word {
	switch {
	case strings.Trim(text, "0123456789") == "" && (isWhole || len(text) >= 4):
		return word{text: strings.TrimLeft(text, "0")}
	case len(text) < 8, strings.Contains(text, ":"):
		return word{field, text}
	case isUUID(text):
		return word{text: strings.ToLower(text)}
	}
	return word{text: text}
}

// renumber replaces the number of each ID in r. An empty one is left out.
func renumber(r Snapshot, with func(mask, home string) string) Snapshot {
	return r.rewrite(func(e Entry, name string) string {
		if !strings.Contains(e.Row[name], "#") {
			return e.Row[name]
		}
		return numbered.ReplaceAllStringFunc(e.Row[name], func(mask string) string {
			home := mask[len("<new "):strings.LastIndexByte(mask, '#')]
			return "<new " + strings.TrimSuffix(home+"#"+with(mask, home), "#") + ">"
		})
	})
}

func withoutNumbers(r Snapshot) Snapshot { return renumber(r, func(_, _ string) string { return "" }) }

// misplacedIDs returns the fields of got whose IDs no renumbering turns into those of want.
//
// It looks only at the entries that are equal apart from the numbers, so that one wrong field is not reported
// again wherever the ID of its row occurs. Each number is replaced by a hash of the entries around it. Equal
// results then stay equal. First those are only the rows at its home, which shows best which field is wrong.
func misplacedIDs(want, got Snapshot) []Difference {
	sides, homes := []Snapshot{want, got}, map[string]int{}
	for side, r := range sides {
		renumber(r, func(_, home string) string { homes[home] |= 1 << side; return "" })
	}
	if len(homes) == 0 {
		return nil
	}
	onlyWant, onlyGot := subtract(withoutNumbers(want), withoutNumbers(got))
	isUnequal := map[key]bool{}
	for _, e := range slices.Concat(onlyWant, onlyGot) {
		isUnequal[e.key()] = true
	}
	for side, r := range sides {
		r = slices.DeleteFunc(slices.Clone(r), func(e Entry) bool { return e.IsRemoved || isUnequal[withoutNumbers(Snapshot{e})[0].key()] })
		sides[side] = renumber(r, func(mask, home string) string {
			if homes[home] != 3 {
				return ""
			}
			return numbered.FindStringSubmatch(mask)[2]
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
func hashIDs(r Snapshot, depth int) Snapshot {
	hashed := withoutNumbers(r)
	for range max(1, depth) {
		sums := map[string]uint64{}
		for i, e := range r {
			for name, literal := range e.Row {
				for _, m := range numbered.FindAllStringSubmatch(literal, -1) {
					if h := fnv.New64a(); depth > 0 || m[1] == e.Source+"."+name {
						fmt.Fprint(h, name, hashed[i].key())
						sums[m[0]] += h.Sum64()
					}
				}
			}
		}
		hashed = renumber(r, func(mask, _ string) string { return fmt.Sprint(sums[mask]) })
	}
	return hashed
}

// describeMisplaced names the fields in which entries differ that are equal without their numbers. A home is named only if nothing else is.
func describeMisplaced(missing, extra Snapshot) []Difference {
	byHome := map[bool][]Difference{}
	bare := withoutNumbers(extra)
	for i, e := range withoutNumbers(missing) {
		j := slices.IndexFunc(bare, func(other Entry) bool { return other.key() == e.key() })
		for _, name := range sortedKeys(e.Row) {
			if field := e.Source + "." + name; j >= 0 && missing[i].Row[name] != extra[j].Row[name] {
				isHome := e.Row[name] == Quote("<new "+field+">")
				byHome[isHome] = append(byHome[isHome], Difference{
					Kind: Changed, Source: e.Source, Field: name, Name: field, Text: fmt.Sprintf("%s has the ID of another row than it should, in %s", field, Short(e.Row.String())),
				})
			}
		}
	}
	if len(byHome[false]) > 0 {
		return byHome[false]
	}
	return byHome[true]
}
