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

// This file compares times that a service computes from the clock.
//
// Such a time is a reading of the clock at some point of its run, plus an offset such as 30 days.
// That point is unknown, so the offset is only known to lie in an interval as wide as the run is
// long. Two times in the same field are equal if their intervals overlap. Their placeholder names
// the roundest offset in the interval, such as <now+30d>.

const (
	// dateForm is the regular expression for an ISO 8601 date, with an optional time and zone.
	dateForm = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z| ?[+-]\d\d(?::?\d\d)?)?)?`
	// unixForm is the regular expression for a Unix time between 2017 and 2039, in seconds,
	// milliseconds, microseconds or nanoseconds.
	unixForm = `\b(?:1[5-9]|2[01])\d{8}(?:\d{3}){0,3}(?:\.\d+)?\b`
	// compactForm is the regular expression for a date without separators, such as 20270105, with
	// an optional time. It also matches inside a word, such as an invoice number.
	compactForm = `20\d{6}(?:T?\d{6})?`

	// day is the length of a day without a change of daylight saving time.
	day = 24 * time.Hour
	// slack is the tolerance when times are compared. It covers rounding, and a small difference
	// between the clocks of the test and of the database.
	slack = time.Second
)

// A Clock says in which period a run took place, so that a timestamp in the run's data can be
// expressed as an offset from the time of the run.
type Clock struct {
	// Epoch is when the test binary started. If the test has read the clock to build a message or
	// the initial database, it did so no earlier than Epoch.
	Epoch time.Time
	// Began is when the run started.
	Began time.Time
	// Ended is when the run's data was read.
	Ended time.Time
	// Shifts lists, in order, each duration by which the test has shifted the run's stored
	// timestamps into the past, to simulate that time has passed.
	Shifts []time.Duration
}

// shifts returns each total duration by which a stored timestamp may have been shifted into the
// past: 0 first, and then the sum of each series of consecutive elements of c.Shifts.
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

// A timestamp is a time or a date that was parsed from a field's value.
type timestamp struct {
	// at is the parsed time. If the text has no time zone, it is read as UTC.
	at time.Time
	// unit is the apparent precision: the true time may be later than at by up to unit. It is a
	// second, a minute, an hour or a day, or 0 if the time has a fraction of a second.
	unit time.Duration
	// hasZone is true if the text fixes the instant: it has a time zone, or it is a Unix time.
	hasZone bool
	// isNumber is true if the text has no dashes, like 20270105, so that it might also be a count
	// or an ID.
	isNumber bool
	// form is the unit of a Unix time: "s", "ms", "us" or "ns". It is empty for other formats.
	form string
}

// zoneSuffix matches the time zone at the end of a time, such as "Z", "+02" or "-05:30".
var zoneSuffix = regexp.MustCompile(`(?:Z|[+-]\d\d(?::?\d\d)?)$`)

// parseTimestamp parses text, which must match [dateForm], [unixForm] or [compactForm]. It returns
// false if the date does not exist, or if its year is not between 1901 and 2199.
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

// ContainsTime reports whether text contains a date or a time that a clock has shown at some moment
// between from and to. A time without a zone may be in UTC or in the zone of from.
func ContainsTime(text string, from, to time.Time) bool {
	return slices.ContainsFunc(tokenPattern.FindAllString(text, -1), func(token string) bool {
		m, isTime := timeOf(token)
		offsets := m.offsets(from, to)
		return isTime && (offsets.has(0) || !m.hasZone && offsets.has(zoneOf(from)))
	})
}

// hasTime reports whether text contains any date or time.
func hasTime(text string) bool {
	return slices.ContainsFunc(tokensIn(text), func(token string) bool { return !isUUID(token) })
}

// HasTime reports whether a value in r contains any date or time.
func (r Row) HasTime() bool {
	for _, literal := range r {
		if hasTime(literal) {
			return true
		}
	}
	return false
}

// An interval says how far a timestamp lies after the moment at which the service computed it, such
// as about 30 days for an expiry date. It is a range because the moment at which the service read
// the clock is unknown.
type interval struct {
	// lo is the smallest possible offset of a timestamp from the moment at which it was computed. A
	// negative offset lies in the past.
	lo time.Duration
	// hi is the largest possible offset of a timestamp from the moment at which it was computed. A
	// negative offset lies in the past.
	hi time.Duration
}

// offsets returns the range of offsets that m can have from the clock, if the service read the
// clock at some moment between from and to.
func (m timestamp) offsets(from, to time.Time) interval {
	return interval{m.at.Sub(to) - slack, m.at.Sub(from) + m.unit + slack}
}

// plus returns the range of offsets a, moved by d.
func (a interval) plus(d time.Duration) interval { return interval{a.lo + d, a.hi + d} }

// overlaps reports whether the ranges a and b have an offset in common.
func (a interval) overlaps(b interval) bool { return a.lo <= b.hi && b.lo <= a.hi }

// has reports whether the offset d lies in the range a, including its bounds.
func (a interval) has(d time.Duration) bool { return a.lo <= d && d <= a.hi }

// zoneOf returns how far the time zone of t is ahead of UTC.
func zoneOf(t time.Time) time.Duration {
	_, seconds := t.Zone()
	return time.Duration(seconds) * time.Second
}

var (
	// units maps the letter of each unit in a placeholder such as <now+30d> to the unit's length.
	units = map[string]time.Duration{"d": day, "h": time.Hour, "m": time.Minute, "s": time.Second}
	// offsetPlaceholder matches the placeholder of a time, such as <now>, <now+30d> or <now-2h in
	// ms>. Its groups are the signed offset, the offset's unit, and the unit of a Unix time.
	offsetPlaceholder = regexp.MustCompile(`<now(?:([+-]\d+)([dhms]))?(?: in (\w+))?>`)
)

// placeholder returns the placeholder for a time whose offset from the clock lies in a, such as
// <now+30d>. It names the roundest offset in a. If form is not empty, it is the unit of a Unix
// time, and is added as in <now in ms>.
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

// offsetOf parses the placeholder of a time, such as <now+30d in ms>. It returns the offset from
// the clock, and the unit of a Unix time if there is one. It returns false for any other text.
func offsetOf(placeholder string) (offset time.Duration, form string, ok bool) {
	m := offsetPlaceholder.FindStringSubmatch(placeholder)
	if m == nil || m[0] != placeholder {
		return 0, "", false
	}
	n, _ := strconv.Atoi(m[1])
	return time.Duration(n) * units[m[2]], m[3], true
}

// matchTimes gives each time in want and got that was computed from the current time a placeholder,
// such as <now+30d>, by which it is compared. Times in the same field get the same placeholder if
// their ranges of possible offsets overlap.
func matchTimes(want, got []splitEntry) {
	// In a delayed duplicate, the times in want have been shifted too. If the duplicate renews the expiry
	// of Bob's row, that expiry must be paired with Bob's earlier expiry, and not with the expiry in Ann's
	// unchanged row. So the times in changed rows are paired first.
	if slices.ContainsFunc(want, func(r splitEntry) bool { return len(r.Clock.Shifts) > 0 }) {
		for _, s := range timesByField(rowsNotIn(want, got), rowsNotIn(got, want)) {
			undoShifts(s)
		}
	}
	for _, s := range timesByField(want, got) {
		undoShifts(s)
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

// timesByField returns the times that each field has in want, and then those in got.
func timesByField(want, got []splitEntry) map[string]*[2][]*part {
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
	return sides
}

// rowsNotIn returns the elements of rows that others does not have with exactly the same values.
func rowsNotIn(rows, others []splitEntry) []splitEntry {
	has := map[entryKey]bool{}
	for _, r := range others {
		has[r.key()] = true
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r splitEntry) bool { return has[r.key()] })
}

// undoShifts calls [part.undoShift] for the times that one field has in two snapshots.
func undoShifts(sides *[2][]*part) {
	for _, p := range sides[1] {
		p.undoShift(sides[0])
	}
	for _, p := range sides[0] {
		p.undoShift(sides[1])
	}
}

// undoShift moves the time p forward by a duration by which the test may have shifted stored
// timestamps into the past, if the result equals one of others. others holds the times that the
// other snapshot has in the same field. The test's shifts are not round durations, so a match does
// not happen by chance.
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
