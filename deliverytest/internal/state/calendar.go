package state

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// This file decides whether a time in the current run matches a time in a golden file. The two
// match if they are equal, or if the time has advanced as the clock has since the file was written:
// by seconds, days, weeks or months.

// A calendar compares the times in a golden file with the times of the current run, which may take
// place on a later day or in another time zone.
type calendar struct {
	// then holds the start and end times of the run that wrote the golden file.
	then Clock
	// now holds the start and end times of the current run, which is compared with the golden file.
	now Clock
}

// isDate reports whether m is a date without a time of day. A golden file stores such a date
// literally and not as a placeholder such as <now+2d>, because the date's distance from now depends
// on the time of day at which the test runs.
func (m timestamp) isDate() bool { return m.unit == day }

// storedTimes matches the times in a golden file, both literal times and placeholders such as
// <now+2h>. It also matches UUIDs, so that their digits are not taken for a time.
var storedTimes = regexp.MustCompile(offsetPlaceholder.String() + "|" + tokenPattern.String())

// match pairs the times that one field has in the current run, given as parts, with the times in
// recorded, which is the text of that field's values in the golden file. It makes each matching
// time compare as equal, by giving it the text that the golden file has for it.
func (c calendar) match(recorded string, parts []*part) {
	stored := slices.DeleteFunc(storedTimes.FindAllString(recorded, -1), isUUID)
	slices.Sort(stored)
	stored = slices.Compact(stored)
	// moved returns the index of the golden file's time that equals p after advancing with the
	// clock, or -1. If all times of the field have such a match, these matches are preferred to
	// equal texts: a computed date may, a day later, equal another stored date by chance.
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

// hasMoved reports whether p, a time in the current run, matches stored, a time or a placeholder in
// the golden file, on the assumption that the service computes both from the clock. For example, a
// date matches if it is three days later than stored and the file is three days old.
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
	// The service may count its days in UTC, in the time zone of the machine that runs it, or
	// always in the time zone in which the golden file was written.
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

// wall returns what a wall clock shows at the time m, if the clock is ahead of UTC by zone. The
// result is expressed as a time in UTC. A timestamp without a zone is returned as it is.
func (m timestamp) wall(zone time.Duration) time.Time {
	if m.hasZone {
		return m.at.UTC().Add(zone)
	}
	return m.at
}

// follows reports whether a service that computed the time a when the clock showed from could
// compute the time b when the clock shows to. It considers times that advance with the clock in
// whole minutes, hours, days, weeks, months or years. For example, "next Monday" advances in whole
// weeks.
func follows(a, b, from, to time.Time) bool {
	const week = 7 * day
	// Allow an hour of difference, since daylight saving time may have begun or ended.
	isAbout := func(t time.Time) bool { return b.Equal(t) || !t.Equal(a) && b.Sub(t).Abs() == time.Hour }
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
		a.Add(to.Truncate(week).Sub(from.Truncate(week))),                   // weeks from Monday
		a.Add(to.Add(day).Truncate(week).Sub(from.Add(day).Truncate(week))), // weeks from Sunday
		a.AddDate(0, months, 0),
		a.Add(day).AddDate(0, months, 0).Add(-day), // the last day of a month stays the last day
		a.AddDate(to.Year()-from.Year(), 0, 0),
	}
	if ahead != 0 && a.Day() == from.Day() {
		candidates = append(candidates, monthsAfter(a.AddDate(0, -ahead, 0).Add(days), ahead)...)
	}
	return slices.ContainsFunc(candidates, isAbout)
}

// monthsAfter returns the times that can be meant by n months after t. There are two if the target
// month lacks the day of t: Go overflows into the next month, but PostgreSQL stops at the last day.
func monthsAfter(t time.Time, n int) []time.Time {
	carried := t.AddDate(0, n, 0)
	if carried.Day() == t.Day() {
		return []time.Time{carried}
	}
	return []time.Time{carried, carried.AddDate(0, 0, -carried.Day())}
}

// hasOffset reports whether the time p is at the given offset from the time of the current run. The
// offset comes from a placeholder in the golden file, such as <now+30d>, so the comparison allows
// for rounding, months of different lengths, daylight saving time and time zones.
func (c calendar) hasOffset(p *part, offset time.Duration) bool {
	const month = 730*time.Hour + 30*time.Minute
	// The offset in a placeholder such as <now+30d> is rounded, and can be wrong by as much as the
	// duration of the run that wrote the golden file.
	rounding := c.then.Ended.Sub(c.then.Began) + slack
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
	if offset.Abs() > day { // Daylight saving time may begin or end between the run and the time p.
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

// otherDates matches a year from 2000 to 2099 with the rest of a date around it, in formats that
// cannot be parsed reliably, such as "Jan 5, 2027" or "05/01/2027". Its three groups are the text
// before the year, the year, and the text after the year.
var otherDates = regexp.MustCompile(`(?i)((?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?(?:\b\d\d?[ ./-]){0,2}` +
	`(?:(?:(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*|Q[1-4])[ ,./-]+(?:\d\d?,? )?)?)` +
	`(\d*20\d\d)((?:0[1-9]|1[0-2])?(?:[./-][QW]?\d\d?\b){0,2}(?:,? \d\d?:\d\d\b)?\d*)`)

const (
	// timeOfDayForm is the regular expression for a time such as "15:04:05" or "3:04 PM".
	timeOfDayForm = `\b\d\d?:\d\d(?::\d\d)?(?i: ?[AP]M)?\b`
	// linkForm is the regular expression for the words between a date and its time, such as " at ".
	linkForm = `[\pL, ]{1,10}`
)

var (
	// timeOfDay matches [timeOfDayForm].
	timeOfDay = regexp.MustCompile(timeOfDayForm)
	// dateWithTime matches one of [otherDates] with its time of day, such as "3:04 PM on Jan 5, 2027".
	dateWithTime = regexp.MustCompile(
		timeOfDayForm + linkForm + "(?:" + otherDates.String() + ")|(?:" + otherDates.String() + ")" + linkForm + timeOfDayForm)
)

// replaceLooseDates puts placeholders in a JSON literal for dates that cannot be parsed reliably,
// such as "Jan 5, 2027". It replaces only a date that may be computed from the current time: a date
// in about the year of the current run or of the golden file, or in the year after. On the day on
// which the file was written, only the year is replaced, by <year>. On a later day, the whole date
// is replaced by <date>. The time of day that belongs to such a date is always replaced by <time>.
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
			p.text = dateWithTime.ReplaceAllStringFunc(p.text, func(both string) string {
				return timeOfDay.ReplaceAllString(both, "<time>")
			})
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
