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

// This file learns which values differ between undisturbed runs. Nothing else is masked,
// apart from a UUID that none of them has, and a time within the run itself.
//
// Two runs may agree by chance, as a clock in seconds does. So before a test reports
// a difference, it learns from one more run, which is later than the disturbed one.

// Placeholders knows which values are generated. It is safe for concurrent use.
type Placeholders struct {
	messages string
	// given holds the UUIDs of the seed and of the messages, and the times of the messages.
	given map[string]bool
	// seeded holds the literals of the seed.
	seeded map[string]bool

	mu     sync.RWMutex
	seen   map[fieldText]frequency
	fields map[string]fieldProfile
	// fixed holds the times that no run has taken from its clock.
	fixed map[time.Time]bool
	// unordered holds the topics whose messages have no fixed order.
	unordered map[string]bool
	// constants holds each word for which [Masks.isInert] has held since the last run was learned.
	constants *sync.Map
}

// A fieldText is a literal of a field, or a piece of one. The name of the field includes its source, and is empty for a UUID.
type fieldText struct {
	field string
	text  string
}

// A frequency says how many undisturbed runs have had a word.
type frequency int

const (
	never frequency = iota
	sometimes
	formerly // all had it, until a later one did not
	always
)

// A fieldProfile says how the values of a field differ between undisturbed runs.
type fieldProfile struct {
	// followsClock is set if its times follow the clock, and varies if it has generated words. isOpaque is set if those are bytes with nothing in common.
	followsClock bool
	varies       bool
	isOpaque     bool
	amounts      []amountRange
	// isStableHeader is set for a header in which nothing but a time differs. No other is compared.
	isStableHeader bool
}

// A amountRange holds the values of a number that depends a little on the clock, such as a fee by the second.
type amountRange struct {
	lo float64
	hi float64
}

func (s amountRange) placeholder() string { return fmt.Sprintf("<about %.6g>", (s.lo+s.hi)/2) }

// NewPlaceholders returns masks that keep the values of the seed, and those in the text of the messages.
func NewPlaceholders(seed map[string][]string, messages string) *Placeholders {
	ph := &Placeholders{
		messages:  messages,
		given:     map[string]bool{},
		seeded:    map[string]bool{},
		seen:      map[fieldText]frequency{},
		fields:    map[string]fieldProfile{},
		fixed:     map[time.Time]bool{},
		unordered: map[string]bool{},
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

func (ph *Placeholders) isStable(field, text string) bool {
	return ph.seen[fieldText{field, text}] == always
}

// FixedTimes returns the times after the given one that come from the seed or a message.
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

// A sample holds the literals that a field has had in one run, each with an entry that has it.
type sample map[string]occurrences

type occurrences struct {
	Entry
	count int
}

func (s sample) size() (n int) {
	for _, o := range s {
		n += o.count
	}
	return n
}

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

// without returns the literals of s that other has less often, in order.
func (s sample) without(other sample) []string {
	return slices.DeleteFunc(sortedKeys(s), func(literal string) bool {
		return other[literal].count >= s[literal].count
	})
}

// Learn compares the results of the first undisturbed run with those of another, after each message.
// If they still differ afterwards, the code is not repeatable.
func (ph *Placeholders) Learn(first, other []Snapshot) {
	a, b := samplesOf(first), samplesOf(other)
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
		case strings.Contains(field, "."+headerPrefix):
			hasNewID := func(literal string) bool {
				parts := ph.splitTokens(field, literal, unquote(literal), a[field][literal].Clock, false)
				return slices.ContainsFunc(parts, func(p part) bool { return p.kind == generated })
			}
			f.isStableHeader = (f.isStableHeader || !isKnown) && len(differing) == 0 &&
				!slices.ContainsFunc(sortedKeys(a[field]), hasNewID)
		case a[field].size() == b[field].size(): // the values of a missing row are not generated
			f.learn(differing, a[field], b[field])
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

// vocabulary counts the words of a run. It splits only the fields in which the other run differs.
func vocabulary(samples, other map[string]sample) map[fieldText]int {
	all := map[fieldText]int{}
	for field, s := range samples {
		differs := len(s.without(other[field]))+len(other[field].without(s)) > 0
		for literal, o := range s {
			text := wordsOf(literal)
			own := []string{literal}
			for _, token := range tokenPattern.FindAllString(text, -1) {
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

// count takes a word for shared if as many values have it in both runs. A clock may tick between two rows of one run, and not of the other.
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

// timesFollowClock reports whether two runs have different times in a field. A number counts only if it has kept its offset from the clock.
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
				} else if c := s[literal].Clock; ok && t.at.Sub(c.Ended).Abs() < 400*day { // a snowflake ID grows too, but is years away
					numbers[side] = append(numbers[side], t.offsets(c.Epoch, c.Ended))
				}
			}
		}
	}
	return slices.ContainsFunc(numbers[0], func(x interval) bool { return slices.ContainsFunc(numbers[1], x.overlaps) })
}

// hasNewWord reports whether a literal that only one run has differs in more than its UUIDs and times.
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

var numberPattern = regexp.MustCompile(`^(?:-?\d+(?:\.\d+)?|"-?\d+\.\d+"|"\d{1,3}")$`)

// learn explains the given literals, which the sample a of a field has, and b lacks.
func (f *fieldProfile) learn(literals []string, a, b sample) {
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

func valueOf(literal string) float64 {
	n, _ := strconv.ParseFloat(unquote(literal), 64)
	return n
}

// SequenceOffset is how far ahead of the first undisturbed run the sequences of the others are.
const SequenceOffset = 500

// isID reports whether a number that differs between runs is an ID. A small one or one with a
// fraction is not, and neither is one that replaces a number of the seed, unless a sequence has made it.
func isID(literal string, a, b sample) bool {
	n := math.Abs(valueOf(literal))
	_, isSerial := b[fmt.Sprint(int64(n)+SequenceOffset)]
	if isSerial || n >= 1<<32 && !strings.Contains(literal, ".") {
		return true
	}
	return n >= 1000 && !strings.Contains(literal, ".") && len(a.replaced()) == 0
}

// replaced returns the numbers in the rows of the seed that the run has changed.
func (s sample) replaced() (numbers []float64) {
	for literal, e := range s {
		if e.IsRemoved && numberPattern.MatchString(literal) {
			numbers = append(numbers, valueOf(literal))
		}
	}
	return numbers
}

// addAmount takes x and y for the same amount, if they differ much less than x does from what was there before.
// To apply or to lose the change then leads far outside their spread.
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
