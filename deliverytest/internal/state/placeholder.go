package state

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file learns which values differ between fault-free runs. Only those values are replaced by
// placeholders, along with any UUID that no fault-free run has, and any time that lies between the
// start and the end of the run that produced it.
//
// Two runs may agree on a value by chance, as two readings of a clock in seconds do. So before a
// test reports a difference, it learns from one more fault-free run, which starts after the
// scenario.

// Placeholders learns from fault-free runs which values a service generates anew in each run, such
// as IDs and timestamps. It compares snapshots with those values replaced by placeholders. It is
// safe for concurrent use.
type Placeholders struct {
	// UniqueKeys lists the columns of each primary or unique key, by table. It must be set before
	// the first comparison.
	UniqueKeys map[string][][]string

	// IsCode reports whether a text that looks like a plain word is a random code, as its use in
	// keys or paths has shown. It may be nil, and must not change after the first comparison.
	IsCode func(text string) bool

	// messages is the text of the messages that the test sends, one message to a line.
	messages string
	// given holds the values that the test supplies: the UUIDs in the initial database and in the
	// test's messages, in lower case, and the times in the test's messages, formatted in UTC.
	given map[string]bool
	// seeded holds every value in the initial database, as a JSON literal.
	seeded map[string]bool

	// mu guards the fields below.
	mu sync.RWMutex
	// seen says for each value of a field, and for each word in such a value, how many of the
	// fault-free runs had it.
	seen map[fieldText]frequency
	// fields says for each field, such as "orders.id", how its values differ between fault-free
	// runs.
	fields map[string]fieldProfile
	// fixed holds the times, in UTC, that do not depend on when a run takes place, such as a date
	// of birth in the initial database.
	fixed map[time.Time]bool
	// constants caches the large JSON values that contain nothing that differs between runs, such
	// as a generated ID. Its keys have the type fieldText. [Placeholders.Learn] replaces the cache
	// by an empty one.
	constants *sync.Map
}

// A fieldText is a value, or a piece of a value, together with the field in which it occurs.
type fieldText struct {
	// field names the table or topic and the field, such as "orders.status". It is empty for a text
	// that has the same meaning in every field, such as a UUID.
	field string
	// text is the whole JSON literal of the field, or a piece of it such as a word.
	text string
}

// A frequency says how many of the fault-free runs had a certain text in a certain field.
type frequency int

const (
	// never means that a value or word has not occurred in a field in any fault-free run.
	never frequency = iota
	// sometimes means that a value or word did not occur in a field equally often in the first pair
	// of fault-free runs in which it appeared.
	sometimes
	// formerly means that a value or word occurred in a field equally often in the first fault-free
	// runs, but not in a later run.
	formerly
	// always means that a value or word occurred in a field equally often in every fault-free run
	// so far.
	always
)

// A fieldProfile says how the values of one field differ between fault-free runs.
type fieldProfile struct {
	// followsClock is true if the field holds times that are computed from the current time, such
	// as an expiry date.
	followsClock bool
	// varies is true if the field holds generated text, such as a random token.
	varies bool
	// isOpaque is true if the field holds binary data that has nothing in common between runs. The
	// whole value is then treated as one generated ID.
	isOpaque bool
	// isBase64Protobuf is true if each value of the field that has differed between fault-free runs
	// is a Protocol Buffers message in base64. One value does not show that, since a random token
	// can have this form by chance.
	isBase64Protobuf bool
	// amounts holds the ranges within which the field's numbers count as equal, because they differ
	// slightly between fault-free runs.
	amounts []amountRange
	// isStableHeader is true for a header or a secret's checksum that all fault-free runs agree on,
	// apart from any time in it. The values of other headers, such as trace IDs, are not compared.
	isStableHeader bool
	// isAlwaysSent is true for a header that each HTTP call of its kind has in all fault-free runs. A
	// call must have such a header, even if its value is not compared.
	isAlwaysSent bool
}

// An amountRange holds the accepted values of a number that depends slightly on the current time,
// such as a fee that grows by the second.
type amountRange struct {
	// lo is the lowest number that counts as equal to the values of the fault-free runs.
	lo float64
	// hi is the highest number that counts as equal to the values of the fault-free runs.
	hi float64
}

// placeholder returns the text that replaces each number in the range, such as "<about 720.26>".
func (s amountRange) placeholder() string { return fmt.Sprintf("<about %.6g>", (s.lo+s.hi)/2) }

// NewPlaceholders returns a Placeholders that has not yet learned from any run. The argument seed
// holds the initial rows of each table, and messages is the text of the messages that the test
// sends. A value from either of the two is not treated as generated.
func NewPlaceholders(seed map[string][]string, messages string) *Placeholders {
	ph := &Placeholders{
		messages:  messages,
		given:     map[string]bool{},
		seeded:    map[string]bool{},
		seen:      map[fieldText]frequency{},
		fields:    map[string]fieldProfile{},
		fixed:     map[time.Time]bool{},
		constants: new(sync.Map),
	}
	keep := func(text string, isMessage bool) {
		for _, token := range tokenPattern.FindAllString(text, -1) {
			if isUUID(token) {
				ph.given[strings.ToLower(token)] = true
			} else if t, ok := parseTimestamp(token); ok {
				ph.fixed[t.at.UTC()] = true
				ph.given[t.at.UTC().String()] = ph.given[t.at.UTC().String()] || isMessage
			}
		}
	}
	keep(messages, true)
	for _, e := range (Seed{}).Changes(seed).unfolded() {
		for name, literal := range e.Row {
			if w := (fieldText{e.Source + "." + name, literal}); ph.seen[w] == never {
				ph.seen[w] = always
				ph.seeded[literal] = true
				keep(literal, false)
			}
		}
	}
	return ph
}

// isStable reports whether every fault-free run so far had text in the given field, or the initial
// database has it there. The caller must hold ph.mu.
func (ph *Placeholders) isStable(field, text string) bool {
	return ph.seen[fieldText{field, text}] == always
}

// FixedTimes returns the times later than after that do not depend on when a run takes place, such
// as the times in the initial database and in the test's messages. Their order is unspecified.
func (ph *Placeholders) FixedTimes(after time.Time) (times []time.Time) {
	ph.mu.RLock()
	defer ph.mu.RUnlock()
	for t := range ph.fixed {
		if t.After(after) {
			times = append(times, t)
		}
	}
	return times
}

// A sample holds the values that one field had in one run. It maps each JSON literal to its
// occurrences.
type sample map[string]occurrences

// An occurrences value says how often a field had a certain value in one run.
type occurrences struct {
	// Entry is the first row or message in which a field had the value whose occurrences are
	// counted.
	Entry
	// count is the number of rows or messages that had the value.
	count int
}

// size returns the number of values in s, counting each repetition.
func (s sample) size() (n int) {
	for _, o := range s {
		n += o.count
	}
	return n
}

// samplesOf collects the values of each field in the snapshots of one run. The keys of the result
// join the names of the table or topic and of the field, as in "orders.id".
func samplesOf(snapshots []Snapshot) map[string]sample {
	samples := map[string]sample{}
	for _, e := range slices.Concat(snapshots...).unfolded() {
		for name, literal := range e.Row {
			field := e.Source + "." + name
			if samples[field] == nil {
				samples[field] = sample{}
			}
			o := samples[field][literal]
			o.count++
			if o.count == 1 {
				o.Entry = e
			}
			samples[field][literal] = o
		}
	}
	return samples
}

// entryCounts returns how many entries the snapshots have for each table, topic or HTTP call.
func entryCounts(snapshots []Snapshot) map[string]int {
	counts := map[string]int{}
	for _, e := range slices.Concat(snapshots...) {
		counts[e.Source]++
	}
	return counts
}

// isInEach reports whether each entry of the field's table, topic or HTTP call has the field. counts
// is the result of [entryCounts] for the snapshots from which s has been collected.
func (s sample) isInEach(counts map[string]int) bool {
	for _, o := range s { // all values have the same source
		return s.size() == counts[o.Source]
	}
	return false
}

// without returns the sorted values that occur more often in s than in other.
func (s sample) without(other sample) []string {
	return slices.DeleteFunc(sortedKeys(s), func(literal string) bool {
		return other[literal].count >= s[literal].count
	})
}

// Learn finds generated values by comparing two fault-free runs. The slices first and other hold
// the snapshots of the first run and of another run, one after each message. If [Placeholders.Diff]
// still finds a difference between the two runs afterwards, the service is not deterministic.
func (ph *Placeholders) Learn(first, other []Snapshot) {
	a, b := samplesOf(first), samplesOf(other)
	inFirst, inOther := entryCounts(first), entryCounts(other)
	ph.mu.Lock()
	defer ph.mu.Unlock()
	ph.count(vocabulary(a, b), vocabulary(b, a))
	for field := range a {
		f, isKnown := ph.fields[field]
		f.followsClock = f.followsClock || timesFollowClock(a[field], b[field])
		ph.fields[field] = f
		differing := slices.DeleteFunc(a[field].without(b[field]), func(literal string) bool {
			return !ph.hasNewWord(field, literal, a[field][literal].Clock)
		})
		switch {
		case strings.Contains(field, "."+headerPrefix), strings.HasSuffix(field, secretField):
			hasNewID := func(literal string) bool {
				parts := ph.splitTokens(field, literal, unquote(literal), a[field][literal].Clock, false)
				return slices.ContainsFunc(parts, func(p part) bool { return p.kind == generated })
			}
			f.isStableHeader = (f.isStableHeader || !isKnown) && len(differing) == 0 &&
				!slices.ContainsFunc(sortedKeys(a[field]), hasNewID)
			f.isAlwaysSent = (f.isAlwaysSent || !isKnown) && a[field].isInEach(inFirst) && b[field].isInEach(inOther) &&
				strings.HasPrefix(field, CallPrefix) && !strings.HasSuffix(field, secretField)
		case a[field].size() == b[field].size():
			// Learn how the field varies only if both runs have equally many values in it.
			// Otherwise the values may differ because one run lacks a row, and not because they are
			// generated.
			f.learn(differing, a[field], b[field])
			f.varies = f.varies || ph.IsCode != nil && slices.ContainsFunc(differing, func(literal string) bool {
				return ph.IsCode(unquote(literal))
			})
		}
		ph.fields[field] = f
	}
	ph.constants = new(sync.Map)
	for _, r := range ph.splitLocked(slices.Concat(first...).unfolded()) {
		r.each(func(_ string, p *part) {
			if p.kind == fixedTime && p.unit == 0 {
				ph.fixed[p.at.UTC()] = true
			}
		})
	}
}

// vocabulary counts how many values of each field in one run contain each text: a whole value, a
// UUID, a time, a word, or a prefix or suffix of a word. To save time, it splits a field's values
// into words only if they differ from the field's values in the run other.
func vocabulary(samples, other map[string]sample) map[fieldText]int {
	all := map[fieldText]int{}
	for field, s := range samples {
		differs := len(s.without(other[field]))+len(other[field].without(s)) > 0
		for literal, o := range s {
			text := wordsOf(literal)
			own := []string{literal}
			for _, token := range tokensIn(text) {
				own = append(own, token)
				all[fieldText{"", token}] = 1
			}
			if !differs {
				text = ""
			}
			for _, w := range wordPattern.FindAllString(text+" "+tokenPattern.ReplaceAllString(text, " "), -1) {
				own = append(append(own, w, withoutSerials(w)), serialPattern.FindAllString(w, -1)...)
				for _, i := range separators(w) {
					own = append(own, w[:i+1], w[i:])
				}
			}
			slices.Sort(own)
			for _, w := range slices.Compact(own) {
				all[fieldText{field, w}] += o.count
			}
		}
	}
	return all
}

// count updates ph.seen from two fault-free runs. a and b say, for each run, how many values of a
// field contain a given word or other text. A text is the same in both runs only if its two counts
// are equal. Occurring in both is not enough: two rows may get the same timestamp in one run, and
// different timestamps in the other.
func (ph *Placeholders) count(a, b map[fieldText]int) {
	for _, side := range []map[fieldText]int{a, b} {
		for w := range side {
			switch isShared := a[w] == b[w]; {
			case ph.seen[w] == never && isShared:
				ph.seen[w] = always
			case ph.seen[w] == never:
				ph.seen[w] = sometimes
			case ph.seen[w] == always && !isShared:
				ph.seen[w] = formerly
			}
		}
	}
}

// timesFollowClock reports whether a field holds times that are computed from the clock, given its
// values a and b in two fault-free runs. That is so if the runs have different times. A number that
// looks like a Unix time counts only if it has the same offset from the clock in both runs.
func timesFollowClock(a, b sample) bool {
	var numbers [2][]interval
	for side, s := range []sample{a, b} {
		other := []sample{b, a}[side]
		shared := ""
		for literal := range other {
			shared += " " + wordsOf(literal)
		}
		for _, literal := range s.without(other) {
			for _, token := range tokenPattern.FindAllString(wordsOf(literal), -1) {
				if isUUID(token) || strings.Contains(shared, token) {
					continue
				}
				if t, ok := parseTimestamp(token); ok && !t.isNumber {
					return true
				} else if c := s[literal].Clock; ok && t.at.Sub(c.Ended).Abs() < 400*day {
					// Only a number within 400 days of the run counts as a Unix time. A
					// time-ordered ID, such as a Snowflake ID, also grows with the clock, but read
					// as a time it is years away.
					numbers[side] = append(numbers[side], t.offsets(c.Epoch, c.Ended))
				}
			}
		}
	}
	return slices.ContainsFunc(numbers[0], func(x interval) bool { return slices.ContainsFunc(numbers[1], x.overlaps) })
}

// hasNewWord reports whether a JSON literal, which only one fault-free run had in the field, is
// binary or has a word that not all runs had. UUIDs and times do not count as words.
func (ph *Placeholders) hasNewWord(field, literal string, c Clock) bool {
	text := unquote(literal)
	if bytesOf(text) != nil {
		return true
	}
	isNew := func(w string) bool { return !ph.isStable(field, w) }
	return slices.ContainsFunc(ph.splitTokens(field, literal, text, c, true), func(p part) bool {
		return p.kind == plain && slices.ContainsFunc(wordPattern.FindAllString(p.text, -1), isNew)
	})
}

// numberPattern matches a JSON literal that may be an amount: a number, a decimal fraction in a
// string, or a string of up to three digits. A longer string of digits is more likely an ID.
var numberPattern = regexp.MustCompile(`^(?:-?\d+(?:\.\d+)?|"-?\d+\.\d+"|"\d{1,3}")$`)

// learn records in f what kind of varying data a field holds: binary data, amounts or generated
// text. a and b are the field's values in two fault-free runs, and literals lists values of a that
// b lacks. learn ignores a plain word such as "paid", because it shows a different decision of the
// service and not a generated ID.
func (f *fieldProfile) learn(literals []string, a, b sample) {
	if len(literals) > 0 {
		isOther := func(literal string) bool { return protobufInBase64(unquote(literal)) == nil }
		f.isBase64Protobuf = (f.isBase64Protobuf || !f.varies) && !slices.ContainsFunc(append(b.without(a), literals...), isOther)
	}
	var amounts []float64
	for _, literal := range literals {
		switch raw := bytesOf(unquote(literal)); {
		case raw != nil:
			isAlike := func(other string) bool {
				second := bytesOf(unquote(other))
				return isProtobuf(raw) && isProtobuf(second) || shareBytes(raw, second)
			}
			f.isOpaque = f.isOpaque || !f.varies && !slices.ContainsFunc(b.without(a), isAlike)
			f.varies = true
		case numberPattern.MatchString(literal) && !isID(literal, a, b):
			amounts = append(amounts, valueOf(literal))
		case !words.StatusValue.MatchString(literal) || words.Unpronounceable.MatchString(literal):
			f.varies = true
		}
	}
	var others []float64
	for _, literal := range b.without(a) {
		if numberPattern.MatchString(literal) {
			others = append(others, valueOf(literal))
		}
	}
	slices.Sort(amounts)
	slices.Sort(others)
	for i := 0; i < len(amounts) && len(amounts) == len(others); i++ {
		f.addAmount(amounts[i], others[i], a)
	}
}

// valueOf returns the number in a JSON literal, which may be quoted, or 0 if the literal is no
// number.
func valueOf(literal string) float64 {
	n, _ := strconv.ParseFloat(unquote(literal), 64)
	return n
}

// SequenceOffset is how far the database sequences of later fault-free runs are set ahead of the
// sequences of the first run. The offset makes each ID from a sequence differ between the runs, so
// that it is recognized as generated.
const SequenceOffset = 500

// isID reports whether literal, a number that differs between two fault-free runs, is a generated
// ID and not an amount. a holds the field's values in the run that had the number, and b the values
// in the other run. A number n is an ID if b contains n+[SequenceOffset], or if n is an integer
// beyond 32 bits. Any other integer of at least 1000 is an ID unless the run has replaced a number
// that the field had in the initial database, as when it updates a balance.
func isID(literal string, a, b sample) bool {
	n := math.Abs(valueOf(literal))
	_, isSerial := b[fmt.Sprint(int64(n)+SequenceOffset)]
	if isSerial || n >= 1<<32 && !strings.Contains(literal, ".") {
		return true
	}
	return n >= 1000 && !strings.Contains(literal, ".") && len(a.replaced()) == 0
}

// replaced returns the numbers in s that belong to rows of the initial database which the run has
// updated or deleted.
func (s sample) replaced() (numbers []float64) {
	for literal, e := range s {
		if e.IsRemoved && numberPattern.MatchString(literal) {
			numbers = append(numbers, valueOf(literal))
		}
	}
	return numbers
}

// addAmount makes x and y, a field's numbers in two fault-free runs, compare as equal, by adding a
// range around them to f.amounts. It does so only if |x-y| is at most a tenth of |x|, and of the
// distance from x to each other value in s. Since s includes the field's value before the update,
// an update that is lost or applied twice lands far outside the range.
func (f *fieldProfile) addAmount(x, y float64, s sample) {
	width := math.Abs(x - y)
	change := math.Abs(x)
	for literal := range s {
		if before := valueOf(literal); before != x {
			change = min(change, math.Abs(x-before))
		}
	}
	if width > change/10 {
		return
	}
	next := amountRange{min(x, y) - width, max(x, y) + width}
	f.amounts = slices.DeleteFunc(slices.Clone(f.amounts), func(s amountRange) bool {
		overlaps := s.lo <= next.hi && next.lo <= s.hi
		if overlaps {
			next = amountRange{min(s.lo, next.lo), max(s.hi, next.hi)}
		}
		return overlaps
	})
	f.amounts = append(f.amounts, next)
}
