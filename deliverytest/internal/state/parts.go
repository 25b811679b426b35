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
	uuids  = regexp.MustCompile(uuidForm)
	tokens = regexp.MustCompile(uuidForm + "|" + dateForm + "|" + unixForm + "|" + compactForm)
	// A word is as long as a token in base64 or a time of day can be. Other scripts have words of their own, apart from the signs of [readable].
	wordPattern = regexp.MustCompile(`\d+(?:[:.]\d+)+\b|[\w+/-]+|[^\x00-\x7f\x{2800}-\x{28ff}]+`)
	serials     = regexp.MustCompile(`\d{4,}`)
	// The salt and the hash of bcrypt have dots in random places, and yet are one word.
	bcrypt = regexp.MustCompile(`^(\$2[abxy]?\$\d\d\$)([./A-Za-z0-9]{53})$`)
)

// A partKind says how a part is compared.
type partKind int

const (
	plain     partKind = iota
	givenUUID          // it is in the seed, a message or each undisturbed run
	instant            // a time that does not move with the clock

	reading   // a time that does
	generated // an ID, or other text that differs between undisturbed runs
	amount    // a number that differs a little between them
)

// A part is a piece of a value. Its mask, if it has one, stands for it.
type part struct {
	kind       partKind
	text, mask string

	// For a generated one, isWhole reports whether it is all of its value, and hasHome whether any field has it so.
	isWhole, hasHome bool

	// A time has these. Its run may have moved it back by one of the shifts.
	moment
	offsets interval
	shifts  []time.Duration
	// isEarly reports whether it may have been read before its run.
	isEarly bool
}

func (p *part) isTime() bool { return p.kind == instant || p.kind == reading }

// A row is an entry with the parts of its values. It has none for a value that is only plain.
type row struct {
	Entry
	parts map[string][]part
}

// each calls f for each part, with the name of its source and field.
func (r row) each(f func(field string, p *part)) {
	for name, parts := range r.parts {
		for i := range parts {
			f(r.Source+"."+name, &parts[i])
		}
	}
}

// render returns the entries of rows, with the mask of each part that has one. A number with a mask becomes a string.
func render(rows []row, maskOf func(*part) string) (r Snapshot) {
	for _, row := range rows {
		r = append(r, Snapshot{row.Entry}.rewrite(func(e Entry, name string) string {
			text := ""
			for _, p := range row.parts[name] {
				text += cmp.Or(maskOf(&p), p.text)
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
	return r
}

func ownMask(p *part) string { return p.mask }

// split returns the rows of r, without the headers that are not compared.
func (m *Placeholders) split(r Snapshot) []row {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.splitLocked(r)
}

func (m *Placeholders) splitLocked(r Snapshot) (rows []row) {
	for _, e := range r.Without(func(source, name string) bool {
		return strings.HasPrefix(name, headerPrefix) && !m.fields[source+"."+name].isStableHeader
	}) {
		all := map[string][]part{}
		for name, literal := range e.Row {
			if m.isInert(e, name) {
				continue
			}
			if parts := m.partsOf(e.Source+"."+name, literal, e.Clock); len(parts) > 1 || len(parts) == 1 && parts[0].kind != plain {
				all[name] = parts
			}
		}
		rows = append(rows, row{e, all})
	}
	nameIDs(rows)
	return rows
}

func (m *Placeholders) partsOf(field, literal string, c Clock) (parts []part) {
	f, text := m.fields[field], unquote(literal)
	for _, r := range f.amounts {
		if n, err := strconv.ParseFloat(text, 64); err == nil && r.lo <= n && n <= r.hi {
			return []part{{kind: amount, text: text, mask: r.mask()}}
		}
	}
	varies := f.varies && !m.isStable(field, literal) && literal != "true" && !(isBlank(literal) && literal != "0")
	switch raw := bytesOf(text); {
	case varies && f.isOpaque:
		return []part{{kind: generated, text: text}}
	case varies && bcrypt.MatchString(text):
		found := bcrypt.FindStringSubmatch(text)
		return []part{{text: found[1]}, {kind: generated, text: found[2]}}
	case varies && raw != nil:
		text = readable(raw)
	case strings.HasPrefix(text, `\x`):
		return nil
	}
	for _, p := range m.cut(field, literal, text, c, varies) {
		if p.kind != plain || !varies {
			parts = append(parts, p)
			continue
		}
		parts = append(parts, splitAt(wordPattern, p.text, func(word string) []part { return m.splitWord(field, word) })...)
	}
	return parts
}

// splitAt returns plain parts for the text between the matches of a pattern. If f returns nil for a match, that is plain too.
func splitAt(pattern *regexp.Regexp, text string, f func(match string) []part) (parts []part) {
	end := 0
	for _, at := range pattern.FindAllStringIndex(text, -1) {
		if found := f(text[at[0]:at[1]]); found != nil {
			parts, end = append(withPlain(parts, text[end:at[0]]), found...), at[1]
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

// cut finds the UUIDs and times in the text of a literal. If that varies, a number which is not known as a time is none.
func (m *Placeholders) cut(field, literal, text string, c Clock, varies bool) []part {
	if !strings.ContainsAny(text, "0123456789") {
		return withPlain(nil, text)
	}
	return splitAt(tokens, text, func(token string) []part {
		if isUUID(token) {
			if m.given[strings.ToLower(token)] || m.isStable("", token) {
				return []part{{kind: givenUUID, text: token}}
			}
			return []part{{kind: generated, text: token}}
		}
		at, ok := parseMoment(token)
		if !ok {
			return nil
		}
		p := m.timePart(field, token, at, max(m.seen[word{field, token}], m.seen[word{field, literal}]), c)
		switch isNamed := words.EntityID.MatchString(field) || token != text && !strings.Contains(text, " "); {
		case p.kind == reading && at.form != "" && at.form != "s" && isNamed: // an ID is made of the clock
			return []part{{kind: generated, text: token, moment: at}}
		case varies && at.isNumber && p.kind == instant && !m.isStable(field, token):
			return nil
		}
		return []part{p}
	})
}

func isUUID(text string) bool { return len(text) == 36 && text[8] == '-' && uuids.MatchString(text) }

// timePart decides whether the clock explains a time, which the undisturbed runs have had as often as seen says.
func (m *Placeholders) timePart(field, text string, at moment, seen frequency, c Clock) part {
	p := part{kind: instant, text: text, moment: at, offsets: at.offsets(c.Began, c.Ended), shifts: c.shifts()}
	if p.isEarly = seen >= formerly; p.isEarly {
		p.offsets = at.offsets(c.Epoch, c.Ended)
	}
	if seen == always && (at.unit == 0 || m.given[at.at.UTC().String()]) { // two readings would not share a fraction
		return p
	}
	for _, by := range p.shifts {
		if now := p.offsets.plus(by); now.has(0) || !at.hasZone && now.has(zoneOf(c.Ended)) {
			p.kind, p.offsets, p.shifts = reading, now, nil
			return p
		}
	}
	if m.fields[field].moves {
		p.kind = reading
	}
	return p
}

// splitWord masks as little of a word as it takes for the rest to be in each undisturbed run. It returns nil for a stable one.
func (m *Placeholders) splitWord(field, w string) []part {
	switch {
	case m.isStable(field, w):
		return nil
	case m.isStable(field, outline(w)):
		return splitAt(serials, w, func(number string) []part {
			if m.isStable(field, number) && number != w {
				return nil
			}
			return []part{{kind: generated, text: number}}
		})
	}
	from, to := 0, len(w)
	for _, i := range joints(w) {
		if m.isStable(field, w[:i+1]) {
			from = i + 1
		}
	}
	for _, i := range joints(w) {
		if i > from && m.isStable(field, w[i:]) {
			to = min(to, i)
		}
	}
	return withPlain(append(withPlain(nil, w[:from]), part{kind: generated, text: w[from:to]}), w[to:])
}

// outline returns a word without its serial numbers.
func outline(w string) string { return serials.ReplaceAllString(w, "#") }

// joints returns the positions at which a prefix of a word may end, or a suffix begin.
func joints(w string) (at []int) {
	for i := 1; i < len(w)-1; i++ {
		if strings.IndexByte("_+/-", w[i]) >= 0 {
			at = append(at, i)
		}
	}
	return at
}
