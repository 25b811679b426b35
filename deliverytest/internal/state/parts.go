package state

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file splits a value into the parts that are compared exactly, and those that are masked.

const uuidForm = `(?i:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`

var (
	uuidPattern  = regexp.MustCompile(uuidForm)
	tokenPattern = regexp.MustCompile(uuidForm + "|" + dateForm + "|" + unixForm + "|" + compactForm)
	// A word is as long as a token in base64 or a time of day can be. Other scripts have words of their own, apart from the signs of [readable].
	wordPattern   = regexp.MustCompile(`\d+(?:[:.]\d+)+\b|[\w+/-]+|[^\x00-\x7f\x{2800}-\x{28ff}]+`)
	serialPattern = regexp.MustCompile(`\d{4,}`)
	// The salt and the hash of bcrypt have dots in random places, and yet are one word.
	bcryptPattern = regexp.MustCompile(`^(\$2[abxy]?\$\d\d\$)([./A-Za-z0-9]{53})$`)
)

// A partKind says how a part is compared.
type partKind int

const (
	plain     partKind = iota
	givenUUID          // it is in the seed, a message or each undisturbed run
	fixedTime          // a time that does not move with the clock

	clockTime // a time that does
	generated // an ID, or other text that differs between undisturbed runs
	amount    // a number that differs a little between them
)

// A part is a piece of a value. Its mask, if it has one, stands for it.
type part struct {
	kind        partKind
	text        string
	placeholder string

	// For a generated one, isWhole reports whether it is all of its value, and hasOrigin whether any field has it so.
	isWhole   bool
	hasOrigin bool

	// A time has these. Its run may have moved it back by one of the shifts.
	timestamp
	offsets interval
	shifts  []time.Duration
	// isEarly reports whether it may have been read before its run.
	isEarly bool
}

func (p *part) isTime() bool { return p.kind == fixedTime || p.kind == clockTime }

// A splitEntry is an entry with the parts of its values. It has none for a value that is only plain.
type splitEntry struct {
	Entry
	parts map[string][]part
}

// each calls f for each part, with the name of its source and field.
func (r splitEntry) each(f func(field string, p *part)) {
	for name, parts := range r.parts {
		for i := range parts {
			f(r.Source+"."+name, &parts[i])
		}
	}
}

// render returns the entries of rows, with the mask of each part that has one. A number with a mask becomes a string.
func render(rows []splitEntry, placeholderOf func(*part) string) (snap Snapshot) {
	for _, row := range rows {
		snap = append(snap, Snapshot{row.Entry}.rewrite(func(e Entry, name string) string {
			text := ""
			for _, p := range row.parts[name] {
				text += cmp.Or(placeholderOf(&p), p.text)
			}
			switch literal := e.Row[name]; {
			case row.parts[name] == nil:
				return literal
			case literal[0] != '"' && !strings.Contains(text, "<"):
				return text
			}
			return Quote(text)
		})...)
	}
	return snap
}

func ownPlaceholder(p *part) string { return p.placeholder }

// split returns the rows of r, without the headers that are not compared.
func (ph *Placeholders) split(snap Snapshot) []splitEntry {
	ph.mu.RLock()
	defer ph.mu.RUnlock()
	return ph.splitLocked(snap)
}

func (ph *Placeholders) splitLocked(snap Snapshot) (rows []splitEntry) {
	for _, e := range snap.Without(func(source, name string) bool {
		return strings.HasPrefix(name, headerPrefix) && !ph.fields[source+"."+name].isStableHeader
	}) {
		all := map[string][]part{}
		for name, literal := range e.Row {
			if ph.isConstant(e, name) {
				continue
			}
			parts := ph.partsOf(e.Source+"."+name, literal, e.Clock)
			if len(parts) > 1 || len(parts) == 1 && parts[0].kind != plain {
				all[name] = parts
			}
		}
		rows = append(rows, splitEntry{e, all})
	}
	nameIDs(rows)
	return rows
}

func (ph *Placeholders) partsOf(field, literal string, c Clock) (parts []part) {
	f := ph.fields[field]
	text := unquote(literal)
	for _, r := range f.amounts {
		if n, err := strconv.ParseFloat(text, 64); err == nil && r.lo <= n && n <= r.hi {
			return []part{{kind: amount, text: text, placeholder: r.placeholder()}}
		}
	}
	varies := f.varies && !ph.isStable(field, literal) && literal != "true" && !(isBlank(literal) && literal != "0")
	switch raw := bytesOf(text); {
	case varies && f.isOpaque:
		return []part{{kind: generated, text: text}}
	case varies && bcryptPattern.MatchString(text):
		found := bcryptPattern.FindStringSubmatch(text)
		return []part{{text: found[1]}, {kind: generated, text: found[2]}}
	case varies && raw != nil:
		text = readable(raw)
	case strings.HasPrefix(text, `\x`):
		return nil
	}
	for _, p := range ph.splitTokens(field, literal, text, c, varies) {
		if p.kind != plain || !varies {
			parts = append(parts, p)
			continue
		}
		splitWord := func(word string) []part { return ph.splitWord(field, word) }
		parts = append(parts, splitAt(wordPattern, p.text, splitWord)...)
	}
	return parts
}

// splitAt returns plain parts for the text between the matches of a pattern. If f returns nil for a match, that is plain too.
func splitAt(pattern *regexp.Regexp, text string, f func(match string) []part) (parts []part) {
	end := 0
	for _, at := range pattern.FindAllStringIndex(text, -1) {
		if found := f(text[at[0]:at[1]]); found != nil {
			parts = append(withPlain(parts, text[end:at[0]]), found...)
			end = at[1]
		}
	}
	return withPlain(parts, text[end:])
}

func withPlain(parts []part, text string) []part {
	if text == "" {
		return parts
	}
	return append(parts, part{text: text})
}

// splitTokens finds the UUIDs and times in the text of a literal. If that varies, a number which is not known as a time is none.
func (ph *Placeholders) splitTokens(field, literal, text string, c Clock, varies bool) []part {
	if !strings.ContainsAny(text, "0123456789") {
		return withPlain(nil, text)
	}
	return splitAt(tokenPattern, text, func(token string) []part {
		if isUUID(token) {
			if ph.given[strings.ToLower(token)] || ph.isStable("", token) {
				return []part{{kind: givenUUID, text: token}}
			}
			return []part{{kind: generated, text: token}}
		}
		at, ok := parseTimestamp(token)
		if !ok {
			return nil
		}
		p := ph.timePart(field, token, at, max(ph.seen[fieldText{field, token}], ph.seen[fieldText{field, literal}]), c)
		switch isNamed := words.EntityID.MatchString(field) || token != text && !strings.Contains(text, " "); {
		case p.kind == clockTime && at.form != "" && at.form != "s" && isNamed: // an ID is made of the clock
			return []part{{kind: generated, text: token, timestamp: at}}
		case varies && at.isNumber && p.kind == fixedTime && !ph.isStable(field, token):
			return nil
		}
		return []part{p}
	})
}

func isUUID(text string) bool {
	return len(text) == 36 && text[8] == '-' && uuidPattern.MatchString(text)
}

// timePart decides whether the clock explains a time, which the undisturbed runs have had as often as seen says.
func (ph *Placeholders) timePart(field, text string, at timestamp, seen frequency, c Clock) part {
	p := part{kind: fixedTime, text: text, timestamp: at, offsets: at.offsets(c.Began, c.Ended), shifts: c.shifts()}
	p.isEarly = seen >= formerly
	if p.isEarly {
		p.offsets = at.offsets(c.Epoch, c.Ended)
	}
	if seen == always && (at.unit == 0 || ph.given[at.at.UTC().String()]) { // two readings would not share a fraction
		return p
	}
	for _, by := range p.shifts {
		if now := p.offsets.plus(by); now.has(0) || !at.hasZone && now.has(zoneOf(c.Ended)) {
			p.kind = clockTime
			p.offsets = now
			p.shifts = nil
			return p
		}
	}
	if ph.fields[field].followsClock {
		p.kind = clockTime
	}
	return p
}

// splitWord masks as little of a word as it takes for the rest to be in each undisturbed run. It returns nil for a stable one.
func (ph *Placeholders) splitWord(field, w string) []part {
	switch {
	case ph.isStable(field, w):
		return nil
	case ph.isStable(field, withoutSerials(w)):
		return splitAt(serialPattern, w, func(number string) []part {
			if ph.isStable(field, number) && number != w {
				return nil
			}
			return []part{{kind: generated, text: number}}
		})
	}
	from, to := 0, len(w)
	for _, i := range separators(w) {
		if ph.isStable(field, w[:i+1]) {
			from = i + 1
		}
	}
	for _, i := range separators(w) {
		if i > from && ph.isStable(field, w[i:]) {
			to = min(to, i)
		}
	}
	return withPlain(append(withPlain(nil, w[:from]), part{kind: generated, text: w[from:to]}), w[to:])
}

// withoutSerials returns a word without its serial numbers.
func withoutSerials(w string) string { return serialPattern.ReplaceAllString(w, "#") }

// separators returns the positions at which a prefix of a word may end, or a suffix begin.
func separators(w string) (at []int) {
	for i := 1; i < len(w)-1; i++ {
		if strings.IndexByte("_+/-", w[i]) >= 0 {
			at = append(at, i)
		}
	}
	return at
}
