package state

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file splits a value into parts. Some parts are compared exactly, and the others, such as
// generated IDs and readings of the clock, are replaced by placeholders.

// uuidForm is the regular expression for a UUID in upper or lower case.
const uuidForm = `(?i:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`

var (
	// uuidPattern matches a UUID in upper or lower case.
	uuidPattern = regexp.MustCompile(uuidForm)
	// tokenPattern matches a UUID, or a time in any format that [parseTimestamp] can read.
	tokenPattern = regexp.MustCompile(uuidForm + "|" + dateForm + "|" + unixForm + "|" + compactForm)
	// wordPattern matches a word of a value, the unit in which generated text is recognized. A
	// whole base64 token or a time of day is one word. A run of non-ASCII characters is a word too,
	// except for the Braille characters that [readable] uses for binary data.
	wordPattern = regexp.MustCompile(`\d+(?:[:.]\d+)+\b|[\w+/-]+|[^\x00-\x7f\x{2800}-\x{28ff}]+`)
	// serialPattern matches four or more digits, which may be a serial number inside a word.
	serialPattern = regexp.MustCompile(`\d{4,}`)
	// bcryptPattern matches a bcrypt password hash. Its groups are the fixed prefix, and the salt
	// with the hash. The second group has dots in random places, but must be treated as one word.
	bcryptPattern = regexp.MustCompile(`^(\$2[abxy]?\$\d\d\$)([./A-Za-z0-9]{53})$`)
)

// A partKind says whether a piece of a value is compared exactly or is replaced by a placeholder.
// Pieces of the kinds clockTime, generated and amount differ between runs, and get placeholders
// such as <now>. These kinds must be declared last.
type partKind int

const (
	// plain is ordinary text, which is compared exactly.
	plain partKind = iota
	// givenUUID is a UUID that the service did not generate: it is in the initial database, in one
	// of the test's messages, or in every fault-free run.
	givenUUID
	// fixedTime is a time that does not depend on when the run takes place.
	fixedTime

	// clockTime is a time that is computed from the current time, such as now or 30 days from now.
	clockTime
	// generated is a generated ID, or any other text that differs between fault-free runs.
	generated
	// amount is a number that differs slightly between fault-free runs, such as a fee that grows by
	// the second.
	amount
)

// A part is a piece of a field's value, such as a UUID, a time, or the text between them.
type part struct {
	// kind says whether the part is plain text, an ID, a time or an amount.
	kind partKind
	// text is the part as it appears in the value.
	text string
	// placeholder replaces text in comparisons, such as "<now>". If it is empty, text is compared.
	placeholder string

	// isWhole is true if the part is the entire value of its field.
	isWhole bool
	// hasOrigin is true for a generated ID that is the entire value of at least one field in the
	// snapshot, and does not only occur inside longer texts.
	hasOrigin bool

	// timestamp holds the parsed instant, precision and format of this piece of a value, if it is a
	// time.
	timestamp
	// offsets is, for a timestamp, how far it lies after the moment at which the service computed
	// it, such as 30 days. It is a range, because that moment may be anywhere within the run.
	offsets interval
	// shifts lists each amount by which the test may have shifted this time into the past to
	// simulate waiting, starting with 0. It is nil once the actual shift is known.
	shifts []time.Duration
	// isEarly is true for a time that may have been read from the clock before its run began, for
	// example when the test built its messages.
	isEarly bool
}

// isTime reports whether p is a time, either fixed or computed from the clock.
func (p *part) isTime() bool { return p.kind == fixedTime || p.kind == clockTime }

// A splitEntry is a table row, message or HTTP call (an [Entry]) whose values have been split into
// parts, such as IDs, times and plain text.
type splitEntry struct {
	// Entry is the table row, message or HTTP call as it was read, before its values were split.
	Entry
	// parts maps a field's name to the pieces of its value, such as IDs, times and the text between
	// them. A field that is only plain text is absent.
	parts map[string][]part
}

// each calls f for each piece, such as an ID or a time, of each value of r. The argument field
// joins the name of r's table or topic and the field's name, as in "orders.id".
func (r splitEntry) each(f func(field string, p *part)) {
	for name, parts := range r.parts {
		for i := range parts {
			f(r.Source+"."+name, &parts[i])
		}
	}
}

// render joins the parts (IDs, times and plain text) of each value in rows again, and returns the
// resulting snapshot. Each part is replaced by the result of placeholderOf, unless that result is
// empty. A number that gets a placeholder becomes a JSON string.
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

// ownPlaceholder returns the text, such as "<now>", that replaces p in comparisons, or "" if p is
// compared exactly. It is the usual argument of [render].
func ownPlaceholder(p *part) string { return p.placeholder }

// split splits each value in snap into IDs, times and plain text, and gives each generated ID its
// placeholder, such as <new orders.id>. It drops the message headers that are not known to be the
// same in every fault-free run. If such a header is always sent in an HTTP call, only its value is
// dropped, and becomes [Hidden].
func (ph *Placeholders) split(snap Snapshot) []splitEntry {
	ph.mu.RLock()
	defer ph.mu.RUnlock()
	return ph.splitLocked(snap)
}

// splitLocked is [Placeholders.split] for a caller that already holds ph.mu.
func (ph *Placeholders) splitLocked(snap Snapshot) (rows []splitEntry) {
	for _, e := range snap.Without(func(source, name string) bool {
		f := ph.fields[source+"."+name]
		if header, _, isReplaced := cutReplaced(name); isReplaced {
			return !f.isStableHeader || !ph.fields[source+"."+header].isStableHeader
		}
		return isOptional(name) && !f.isStableHeader && !f.isAlwaysSent
	}).withoutReplaced() {
		all := map[string][]part{}
		for name, literal := range e.Row {
			if isOptional(name) && !ph.fields[e.Source+"."+name].isStableHeader {
				e.Row[name] = Quote(Hidden)
				continue
			}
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

// partsOf splits a JSON literal into plain text, IDs, times and amounts, according to what ph has
// learned about the literal's field. c holds the start and end times of the run that produced the
// literal. The caller must hold ph.mu.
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
	case varies && f.isBase64Protobuf && protobufInBase64(text) != nil:
		parts = withPlain(nil, base64Label)
		text = fieldList(parseProtobuf(protobufInBase64(text)), true)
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

// A finder finds the matches of a pattern, as a [regexp.Regexp] does.
type finder interface {
	// FindAllStringIndex returns the start and the end of each match in text, if n is negative.
	FindAllStringIndex(text string, n int) [][]int
}

// splitAt splits text at the matches of pattern. Each match becomes the parts that f returns for
// it, and the text between matches becomes plain parts. If f returns nil, the match stays plain
// text.
func splitAt(pattern finder, text string, f func(match string) []part) (parts []part) {
	end := 0
	for _, at := range pattern.FindAllStringIndex(text, -1) {
		if found := f(text[at[0]:at[1]]); found != nil {
			parts = append(withPlain(parts, text[end:at[0]]), found...)
			end = at[1]
		}
	}
	return withPlain(parts, text[end:])
}

// withPlain appends text to parts as a plain part, unless text is empty.
func withPlain(parts []part, text string) []part {
	if text == "" {
		return parts
	}
	return append(parts, part{text: text})
}

// splitTokens splits text, which is the content of a field's JSON literal, into UUIDs, times, and
// the plain text between them. If varies is true, the field holds generated text, so digits such as
// 20270105 count as a time only if they are computed from the current time or are the same in all
// fault-free runs.
func (ph *Placeholders) splitTokens(field, literal, text string, c Clock, varies bool) []part {
	if !strings.ContainsAny(text, "0123456789") {
		return withPlain(nil, text)
	}
	return splitAt(tokenFinder{}, text, func(token string) []part {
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
		case p.kind == clockTime && at.form != "" && at.form != "s" && isNamed:
			// The service has made an ID from the current time, such as "ORD-" and the Unix time in
			// nanoseconds.
			return []part{{kind: generated, text: token, timestamp: at}}
		case varies && at.isNumber && p.kind == fixedTime && !ph.isStable(field, token):
			return nil
		}
		return []part{p}
	})
}

// isUUID reports whether text is exactly one UUID.
func isUUID(text string) bool {
	return len(text) == 36 && text[8] == '-' && uuidPattern.MatchString(text)
}

// timePart classifies text, a time in a field's value, as fixed or as computed from the current
// time. at is the parsed form of text, and seen says how many of the fault-free runs had text in
// that field. c holds the start and end times of the run that produced text.
func (ph *Placeholders) timePart(field, text string, at timestamp, seen frequency, c Clock) part {
	p := part{kind: fixedTime, text: text, timestamp: at, offsets: at.offsets(c.Began, c.Ended), shifts: c.shifts()}
	p.isEarly = seen >= formerly
	if p.isEarly {
		p.offsets = at.offsets(c.Epoch, c.Ended)
	}
	if seen == always && (at.unit == 0 || ph.given[at.at.UTC().String()]) {
		// The time is fixed: it comes from the test's messages, or it is the same in all fault-free
		// runs down to a fraction of a second, which two readings of the clock would not be.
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

// splitWord splits w, a word in a field's value, into generated parts and plain text. If the
// fault-free runs differ only in the word's serial numbers, as in "INV1001", only those numbers are
// generated. Otherwise the longest prefix and suffix that every fault-free run has stay plain, such
// as "tok_" in "tok_k3j2h". splitWord returns nil if every fault-free run has the whole word.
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

// withoutSerials replaces each run of four or more digits in w by "#", so "INV001001" becomes
// "INV#".
func withoutSerials(w string) string { return serialPattern.ReplaceAllString(w, "#") }

// separators returns the indices of the characters _, +, / and - inside the word w, apart from its
// first and last character. A constant prefix can end at such an index, or a constant suffix begin.
func separators(w string) (at []int) {
	for i := 1; i < len(w)-1; i++ {
		if strings.IndexByte("_+/-", w[i]) >= 0 {
			at = append(at, i)
		}
	}
	return at
}
