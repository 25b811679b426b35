package result

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// This file masks the values that differ between two runs of the same code.
//
// UUIDs and recent times are known by their form, also inside a text. Each is masked
// unless it is given: it is in the seed, or two undisturbed runs both have it, as they
// do if it comes from a message. Two runs may share a second, so only a time with a
// fraction can be given.
//
// Any other generated value, such as a serial number or a token, is learned: its field
// differs between two undisturbed runs. Those values of such a field that both have are kept.
// If texts differ only in the serial number of a row, as "order 1001" and "order 1501" do, only that is masked.
//
// An ID is masked by the name of a column that holds it, such as <new orders.id>.
// So an event that has the ID of no row differs from one that has.

const (
	uuidForm    = `(?i:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`
	dateForm    = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z| ?[+-]\d\d(?::?\d\d)?)?)?`
	unixForm    = `\b(?:1[5-9]|2[01])\d{8}(?:\d{3}){0,3}(?:\.\d+)?\b`
	compactForm = `20\d{6}(?:T?\d{6})?` // also inside a word, as in the number of an invoice

	maskedTime = "<time>"
)

var (
	tokens          = regexp.MustCompile(uuidForm + "|" + dateForm + "|" + unixForm + "|" + compactForm)
	compactOnly     = regexp.MustCompile("^" + compactForm + "$")
	digits          = regexp.MustCompile(`\d+`)
	serial          = regexp.MustCompile(`^"?\d{4,}"?$`)
	tokensAndDigits = regexp.MustCompile(tokens.String() + `|\d+`)
	uuids           = regexp.MustCompile(uuidForm)
	// A word or a small number that differs between runs is a decision, and not an ID.
	plainValue = regexp.MustCompile(`^(?:-?\d{1,3}(?:\.\d\d?)?|true|false|null|"[A-Z]?[a-z_ ]{0,15}"|"[A-Z_]{1,15}")$`)
	consonants = regexp.MustCompile(`(?i)[b-df-hj-np-tv-xz]{4}`)
	fraction   = regexp.MustCompile(`\.\d*[1-9]|^\d{10}\d*[1-9]0*$`)
)

// A token is a UUID, or text that may be a time.
type token string

func (t token) isUUID() bool    { return len(t) == 36 && t[8] == '-' }
func (t token) isCompact() bool { return compactOnly.MatchString(string(t)) }

// isRecent reports whether t is a time that the clock may have supplied, perhaps as a deadline.
func (t token) isRecent() bool {
	const day = 24 * time.Hour
	switch {
	case t.isUUID():
		return false
	case t[4] == '-':
		date, err := time.Parse(time.DateOnly, string(t[:10]))
		return err == nil && time.Since(date) < 3*day
	case t.isCompact():
		date, err := time.Parse("20060102", string(t[:8]))
		return err == nil && time.Since(date).Abs() < 3*day
	}
	seconds, _ := strconv.ParseInt(string(t[:10]), 10, 64)
	age := time.Since(time.Unix(seconds, 0))
	return age < 3*day && age > -400*day
}

// replace replaces the tokens of a literal. A number that gets a mask becomes a string.
func replace(literal string, with func(token) string) string {
	masked := tokens.ReplaceAllStringFunc(literal, func(t string) string { return with(token(t)) })
	if masked != literal && literal[0] != '"' {
		return `"` + masked + `"`
	}
	return masked
}

// outline masks all UUIDs and recent times of a literal.
func outline(literal string) string {
	return replace(literal, func(t token) string {
		if t.isUUID() || t.isRecent() {
			return "<>"
		}
		return string(t)
	})
}

// A cell is the outline of a value in a field, whose name includes its source.
type cell struct{ field, outline string }

// Masks knows which values are generated. It is safe for concurrent use.
type Masks struct {
	mu    sync.RWMutex
	given map[token]bool
	// generated holds the fields whose values are masked whole, and numbered those in which only serial numbers are.
	generated, numbered map[string]bool
	stable              map[cell]bool
}

// NewMasks returns masks that keep the values of the seed.
func NewMasks(seed map[string][]string) *Masks {
	m := &Masks{generated: map[string]bool{}, numbered: map[string]bool{}}
	m.stable, m.given = valuesOf(Seed{}.Changes(seed))
	return m
}

func valuesOf(r Result) (cells map[cell]bool, precise map[token]bool) {
	cells, precise = map[cell]bool{}, map[token]bool{}
	for _, e := range r {
		for field, literal := range e.Row {
			cells[cell{e.Source + "." + field, outline(literal)}] = true
			for _, t := range tokens.FindAllString(literal, -1) {
				if token(t).isUUID() || fraction.MatchString(t) {
					precise[token(t)] = true
				}
			}
		}
	}
	return cells, precise
}

// Learn compares two undisturbed results of the same messages. If they still differ afterwards, the code is not repeatable.
func (m *Masks) Learn(a, b Result) {
	cellsA, tokensA := valuesOf(a)
	cellsB, tokensB := valuesOf(b)
	m.mu.Lock()
	defer m.mu.Unlock()
	for t := range tokensA {
		if tokensB[t] {
			m.given[t] = true
		}
	}
	plainA, plainB := withoutSerials(cellsA, cellsB), withoutSerials(cellsB, cellsA)
	learn := func(cells, other map[cell]bool, plain, otherPlain map[cell]cell) {
		texts := map[cell]bool{}
		for _, c := range otherPlain {
			texts[c] = true
		}
		for c := range cells {
			switch m.stable[c] = other[c]; {
			case other[c], plainValue.MatchString(c.outline) && !consonants.MatchString(c.outline):
			case texts[plain[c]] && !serial.MatchString(c.outline):
				m.numbered[c.field] = true
			default:
				m.generated[c.field] = true
			}
		}
	}
	learn(cellsA, cellsB, plainA, plainB)
	learn(cellsB, cellsA, plainB, plainA)
}

// withoutSerials maps each cell to one without the numbers that some field holds by themselves, but not in the other result.
func withoutSerials(cells, other map[cell]bool) map[cell]cell {
	isSerial, plain := map[string]bool{}, map[cell]cell{}
	for c := range cells {
		isSerial[strings.Trim(c.outline, `"`)] = isSerial[strings.Trim(c.outline, `"`)] || serial.MatchString(c.outline) && !other[c]
	}
	for c := range cells {
		plain[c] = cell{c.field, digits.ReplaceAllStringFunc(c.outline, func(number string) string {
			if isSerial[strings.TrimLeft(number, "0")] {
				return "#"
			}
			return number
		})}
	}
	return plain
}

// GivenTimes returns the recent times that come from the seed or a message.
func (m *Masks) GivenTimes() (times []time.Time) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for t := range m.given {
		if at, err := time.Parse(time.RFC3339, string(t)); err == nil && t.isRecent() {
			times = append(times, at)
		}
	}
	return times
}

// apply returns r with its generated values masked.
func (m *Masks) apply(r Result) (masked Result) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	isGenerated := func(field, literal string) bool {
		return m.generated[field] && literal != "null" && literal != `""` && !m.stable[cell{field, outline(literal)}]
	}
	// The home of a value is the field that is likeliest to have generated it.
	homes := map[string]string{}
	rank := func(field string) string {
		return fmt.Sprintf("%t %t %3d %s", !IsTable(field), !strings.HasSuffix(field, ".id"), len(field), field)
	}
	for _, e := range r {
		for name, literal := range e.Row {
			field, value := e.Source+"."+name, strings.Trim(literal, `"`)
			if home := homes[value]; (isGenerated(field, literal) || uuids.MatchString(value)) && (home == "" || rank(field) < rank(home)) {
				homes[value] = field
			}
		}
	}
	maskOf := func(value string) string {
		return strings.Trim(quote("<new "+cmp.Or(homes[value], "UUID")+">"), `"`)
	}
	for _, e := range r {
		row := Row{}
		for name, literal := range e.Row {
			if isGenerated(e.Source+"."+name, literal) {
				row[name] = `"` + maskOf(strings.Trim(literal, `"`)) + `"`
				continue
			}
			if m.numbered[e.Source+"."+name] && literal[0] == '"' {
				literal = tokensAndDigits.ReplaceAllStringFunc(literal, func(part string) string {
					if number := strings.TrimLeft(part, "0"); serial.MatchString(number) && homes[number] != "" {
						return maskOf(number)
					}
					return part
				})
			}
			row[name] = replace(literal, func(t token) string {
				switch {
				case m.given[t]:
				case t.isUUID():
					return maskOf(string(t))
				case t.isRecent():
					return maskedTime
				}
				return string(t)
			})
		}
		masked = append(masked, Entry{e.Source, row, e.IsRemoved})
	}
	return masked
}
