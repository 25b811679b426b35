package state

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// This file decides whether a time is what a recorded one has become. That is so if it is the same,
// or if it has moved as the clock has: by seconds, days, weeks or months.

// A calendar holds the clocks of a recording and of the present run.
type calendar struct {
	then Clock
	now  Clock
}

// isDate reports whether m has no time of day. A file has such a time as it is, since a mask would not show its day.
func (m timestamp) isDate() bool { return m.unit == day }

var storedTimes = regexp.MustCompile(offsetPlaceholder.String() + "|" + tokenPattern.String())

// match gives the times of a field the text that they have among its recorded values.
func (c calendar) match(recorded string, parts []*part) {
	stored := slices.DeleteFunc(storedTimes.FindAllString(recorded, -1), isUUID)
	slices.Sort(stored)
	stored = slices.Compact(stored)
	// A day later, one date that moves may equal another that was recorded. So that reading comes first, if it fits all.
	moved := func(p *part) int {
		if i := slices.Index(stored, p.placeholder); i >= 0 {
			return i
		}
		return slices.IndexFunc(stored, func(text string) bool { return c.hasMoved(text, p) })
	}
	isSame := func(p *part) bool { return slices.Contains(stored, p.text) }
	haveAllMoved := slices.ContainsFunc(parts, func(p *part) bool { return !isSame(p) }) &&
		!slices.ContainsFunc(parts, func(p *part) bool { return moved(p) < 0 })
	for _, p := range parts {
		switch i := moved(p); {
		case isSame(p) && !haveAllMoved, i < 0 && p.isDate():
			p.placeholder = ""
		case i >= 0:
			p.placeholder = stored[i]
		}
	}
}

// hasMoved reports whether p is a stored time or mask, moved as the clock has.
func (c calendar) hasMoved(stored string, p *part) bool {
	if offset, form, ok := offsetOf(stored); ok {
		return form == p.form && c.hasOffset(p, offset)
	}
	s, ok := parseTimestamp(stored)
	if !ok || s.form != p.form {
		return false
	}
	exact := func(m timestamp) timestamp { m.unit = 0; return m }
	offsetsThen := exact(s).offsets(c.then.Epoch, c.then.Ended)
	offsetsNow := exact(p.timestamp).offsets(c.now.Epoch, c.now.Ended)
	if (!s.isDate() || !p.isDate()) && offsetsThen.overlaps(offsetsNow) {
		return true
	}
	// The service may count its days in UTC, in the zone of its machine, or always in that of the recording.
	then, now := zoneOf(c.then.Ended), zoneOf(c.now.Ended)
	for _, zones := range [][2]time.Duration{{0, 0}, {then, now}, {then, then}} {
		for _, from := range []time.Time{c.then.Epoch, c.then.Ended} {
			for _, to := range []time.Time{c.now.Epoch, c.now.Ended} {
				if follows(s.wall(zones[0]), p.wall(zones[1]), from.UTC().Add(zones[0]), to.UTC().Add(zones[1])) {
					return true
				}
			}
		}
	}
	return false
}

// wall returns what a clock in the given zone shows at m, as a time in UTC.
func (m timestamp) wall(zone time.Duration) time.Time {
	if m.hasZone {
		return m.at.UTC().Add(zone)
	}
	return m.at
}

// follows reports whether a has become b while the clock has gone from one time to another, in whole units of the calendar.
func follows(a, b, from, to time.Time) bool {
	const week = 7 * day
	isAbout := func(t time.Time) bool { return b.Equal(t) || !t.Equal(a) && b.Sub(t).Abs() == time.Hour } // summer time may have begun or ended
	for _, unit := range []time.Duration{time.Minute, time.Hour} {
		if a.Truncate(unit).Equal(a) && b.Sub(a) == to.Truncate(unit).Sub(from.Truncate(unit)) && a.Truncate(day) != a {
			return true
		}
	}
	monthOf := func(t time.Time) int { return 12*t.Year() + int(t.Month()) }
	months := monthOf(to) - monthOf(from)
	ahead := monthOf(a) - monthOf(from)
	days := to.Truncate(day).Sub(from.Truncate(day))
	candidates := []time.Time{
		a.Add(days),
		a.Add(to.Truncate(week).Sub(from.Truncate(week))),                   // weeks that begin on Monday
		a.Add(to.Add(day).Truncate(week).Sub(from.Add(day).Truncate(week))), // and on Sunday
		a.AddDate(0, months, 0),
		a.Add(day).AddDate(0, months, 0).Add(-day), // the last day of a month
		a.AddDate(to.Year()-from.Year(), 0, 0),
	}
	if ahead != 0 && a.Day() == from.Day() {
		candidates = append(candidates, monthsAfter(a.AddDate(0, -ahead, 0).Add(days), ahead)...)
	}
	return slices.ContainsFunc(candidates, isAbout)
}

// monthsAfter returns t after n months. Go carries a day that the month lacks over to the next, and PostgreSQL does not.
func monthsAfter(t time.Time, n int) []time.Time {
	carried := t.AddDate(0, n, 0)
	if carried.Day() == t.Day() {
		return []time.Time{carried}
	}
	return []time.Time{carried, carried.AddDate(0, 0, -carried.Day())}
}

// hasOffset reports whether p is as far from the clock as a recorded mask says.
func (c calendar) hasOffset(p *part, offset time.Duration) bool {
	const month = 730*time.Hour + 30*time.Minute
	rounding := c.then.Ended.Sub(c.then.Began) + slack // a mask has the roundest offset that its run allows
	if p.isEarly {
		rounding = c.then.Ended.Sub(c.then.Epoch) + slack
	}
	wanted := []time.Duration{offset}
	if n := int(math.Round(float64(offset) / float64(month))); n != 0 && (offset-time.Duration(n)*month).Abs() < 3*day {
		for _, t := range monthsAfter(c.now.Ended, n) {
			wanted = append(wanted, t.Sub(c.now.Ended))
		}
	}
	errors := []time.Duration{0}
	if offset.Abs() > day { // summer time
		errors = append(errors, time.Hour, -time.Hour)
	}
	if then, now := zoneOf(c.then.Ended), zoneOf(c.now.Ended); !p.hasZone {
		errors = append(errors, now, -then, now-then)
	}
	return slices.ContainsFunc(wanted, func(d time.Duration) bool {
		return slices.ContainsFunc(errors, func(e time.Duration) bool {
			return p.offsets.overlaps(interval{d + e - rounding, d + e + rounding})
		})
	})
}

// otherDates matches a year, with the rest of a date in a form that cannot be read for certain. Its groups are what stands before the year, the year, and the rest.
var otherDates = regexp.MustCompile(`(?i)((?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?(?:\b\d\d?[ ./-]){0,2}` +
	`(?:(?:(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*|Q[1-4])[ ,./-]+(?:\d\d?,? )?)?)` +
	`(\d*20\d\d)((?:0[1-9]|1[0-2])?(?:[./-][QW]?\d\d?\b){0,2}(?:,? \d\d?:\d\d\b)?\d*)`)

// replaceLooseDates masks the year of such a date, if that is this one or the next, now or at the recording. On a later day, it masks all of the date.
func (c calendar) replaceLooseDates(literal string) string {
	isLater := false
	for _, zone := range []time.Duration{0, zoneOf(c.then.Ended), zoneOf(c.now.Ended)} {
		isLater = isLater || !c.then.Epoch.Add(zone).Truncate(day).Equal(c.now.Ended.Add(zone).Truncate(day))
	}
	text := ""
	isReplaced := false
	asTime := func(token string) []part { return []part{{kind: fixedTime, text: token}} }
	for _, p := range splitAt(storedTimes, unquote(literal), asTime) {
		if p.kind == plain {
			p.text = otherDates.ReplaceAllStringFunc(p.text, func(date string) string {
				m := otherDates.FindStringSubmatch(date)
				year, _ := strconv.Atoi(m[2])
				isNear := func(t time.Time) bool { return t.AddDate(0, -1, 0).Year() <= year && year <= t.Year()+1 }
				if !isNear(c.then.Ended) && !isNear(c.now.Ended) || serialPattern.MatchString(m[3]) {
					return date
				}
				isReplaced = true
				if isLater {
					return "<date>"
				}
				return m[1] + "<year>" + m[3]
			})
		}
		text += p.text
	}
	if !isReplaced {
		return literal
	}
	return Quote(text)
}
