package state

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file compares the times that come from a clock.
//
// Such a time is a reading at some point of its run, plus an offset such as 30 days. That point is
// not known, so the offset lies in an interval as wide as the run is long. Two times of one field
// are equal if their intervals overlap. Their mask names the roundest offset, such as <now+30d>.

const (
	dateForm    = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z| ?[+-]\d\d(?::?\d\d)?)?)?`
	unixForm    = `\b(?:1[5-9]|2[01])\d{8}(?:\d{3}){0,3}(?:\.\d+)?\b`
	compactForm = `20\d{6}(?:T?\d{6})?` // also inside a word, as in the number of an invoice

	day = 24 * time.Hour
	// slack covers rounding, and a small difference between the clocks of the test and of the database.
	slack = time.Second
)

// A Clock says when a run has read its times.
type Clock struct {
	// Epoch is the start of the test program. A time in a message or in the seed is from no earlier reading.
	Epoch time.Time
	Began time.Time
	Ended time.Time
	// Shifts holds each amount by which the run has moved its stored times back.
	Shifts []time.Duration
}

// shifts returns each amount by which a time may have been moved back, and first 0.
func (c Clock) shifts() []time.Duration {
	shifts := []time.Duration{0}
	for i := range c.Shifts {
		var sum time.Duration
		for _, by := range c.Shifts[i:] {
			sum += by
			if !slices.Contains(shifts, sum) {
				shifts = append(shifts, sum)
			}
		}
	}
	return shifts
}

// A timestamp is a time in a value.
type timestamp struct {
	// at is in UTC unless hasZone is set. The true time may be later by up to unit, which is 0 for one with a fraction.
	at      time.Time
	unit    time.Duration
	hasZone bool
	// isNumber is set if it may as well be a count or an ID.
	isNumber bool
	// form is the unit of a Unix time, such as "ms", and otherwise empty.
	form string
}

var zoneSuffix = regexp.MustCompile(`(?:Z|[+-]\d\d(?::?\d\d)?)$`)

// parseTimestamp reads text that has one of the forms above.
func parseTimestamp(text string) (m timestamp, ok bool) {
	var err error
	m.isNumber = text[4] != '-'
	switch whole, fraction, _ := strings.Cut(text, "."); {
	case !m.isNumber:
		zone := zoneSuffix.FindString(text[10:])
		clock := strings.TrimSpace(strings.TrimSuffix(text[10:], zone))
		clock = strings.TrimPrefix(clock, "T") + "00:00:00"[min(8, len(strings.TrimPrefix(clock, "T"))):]
		digits := strings.ReplaceAll(cmp.Or(strings.TrimSuffix(zone, "Z"), "+00"), ":", "")
		m.at, err = time.Parse("2006-01-02 15:04:05-0700", text[:10]+" "+clock+(digits + "00")[:5])
		m.hasZone = zone != ""
	case len(whole) == 8, len(whole) == 14, len(whole) == 15:
		m.at, err = time.Parse("20060102150405", (strings.Replace(text, "T", "", 1) + "000000")[:14])
	default:
		seconds, _ := strconv.ParseInt(whole[:10], 10, 64)
		nanoseconds, _ := strconv.ParseInt((whole[10:] + fraction + "000000000")[:9], 10, 64)
		m.at = time.Unix(seconds, nanoseconds).UTC()
		m.hasZone = true
		m.form = []string{"s", "ms", "us", "ns"}[(len(whole)-10)/3]
	}
	for i, rest := range []int{m.at.Nanosecond(), m.at.Second(), m.at.Minute(), m.at.Hour()} {
		if rest != 0 {
			break
		}
		m.unit = []time.Duration{time.Second, time.Minute, time.Hour, day}[i]
	}
	return m, err == nil && m.at.Year() > 1900 && m.at.Year() < 2200
}

// An interval holds the offsets that a moment may have from the clock.
type interval struct {
	lo time.Duration
	hi time.Duration
}

// offsets returns those of m, if the clock was read between two times.
func (m timestamp) offsets(from, to time.Time) interval {
	return interval{m.at.Sub(to) - slack, m.at.Sub(from) + m.unit + slack}
}

func (a interval) plus(d time.Duration) interval { return interval{a.lo + d, a.hi + d} }
func (a interval) overlaps(b interval) bool      { return a.lo <= b.hi && b.lo <= a.hi }
func (a interval) has(d time.Duration) bool      { return a.lo <= d && d <= a.hi }

// zoneOf returns how far the zone of t is ahead of UTC.
func zoneOf(t time.Time) time.Duration {
	_, seconds := t.Zone()
	return time.Duration(seconds) * time.Second
}

var (
	units             = map[string]time.Duration{"d": day, "h": time.Hour, "m": time.Minute, "s": time.Second}
	offsetPlaceholder = regexp.MustCompile(`<now(?:([+-]\d+)([dhms]))?(?: in (\w+))?>`)
)

// placeholder names the roundest offset in a, and the form of a time.
func (a interval) placeholder(form string) string {
	if form != "" {
		form = " in " + form
	}
	if a.has(0) {
		return "<now" + form + ">"
	}
	middle := a.lo/2 + a.hi/2
	name := "s"
	for _, unit := range []string{"m", "h", "d"} {
		if a.has(middle.Round(units[unit])) {
			name = unit
		}
	}
	return fmt.Sprintf("<now%+d%s%s>", middle.Round(units[name])/units[name], name, form)
}

// offsetOf reads a mask that [interval.mask] has made.
func offsetOf(placeholder string) (offset time.Duration, form string, ok bool) {
	m := offsetPlaceholder.FindStringSubmatch(placeholder)
	if m == nil || m[0] != placeholder {
		return 0, "", false
	}
	n, _ := strconv.Atoi(m[1])
	return time.Duration(n) * units[m[2]], m[3], true
}

// matchTimes gives the same mask to the equal times of two results.
func matchTimes(want, got []splitEntry) {
	sides := map[string]*[2][]*part{}
	for side, rows := range [][]splitEntry{want, got} {
		for _, r := range rows {
			r.each(func(field string, p *part) {
				if p.isTime() {
					if sides[field] == nil {
						sides[field] = new([2][]*part)
					}
					sides[field][side] = append(sides[field][side], p)
				}
			})
		}
	}
	for _, s := range sides {
		for _, p := range s[1] {
			p.undoShift(s[0])
		}
		for _, p := range s[0] {
			p.undoShift(s[1])
		}
		readings := slices.DeleteFunc(slices.Concat(s[0], s[1]), func(p *part) bool { return p.kind != clockTime })
		slices.SortFunc(readings, func(p, q *part) int { return cmp.Compare(p.offsets.lo, q.offsets.lo) })
		for len(readings) > 0 {
			all := readings[0].offsets
			n := 1
			for ; n < len(readings) && all.overlaps(readings[n].offsets); n++ {
				all.hi = max(all.hi, readings[n].offsets.hi)
			}
			for _, p := range readings[:n] {
				p.placeholder = all.placeholder(p.form)
			}
			readings = readings[n:]
		}
	}
}

// undoShift moves p forward if it then equals one of others. The shifts are too odd for that to happen by chance.
func (p *part) undoShift(others []*part) {
	if len(p.shifts) < 2 {
		return
	}
	for _, by := range p.shifts {
		for _, q := range others {
			switch {
			case p.at.Add(by).Equal(q.at) && (by > 0 || p.text == q.text):
				*p = *q
			case p.kind == clockTime && q.kind == clockTime && p.offsets.plus(by).overlaps(q.offsets):
				p.offsets = p.offsets.plus(by)
			default:
				continue
			}
			p.shifts = nil
			return
		}
	}
}
