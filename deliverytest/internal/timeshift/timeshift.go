// Package timeshift says which stored values move back when time passes in a database.
package timeshift

import "time"

// Past is the age from which a time stays as it is. A number that is further than future ahead is not taken for a time.
const (
	Past   = 24 * time.Hour
	future = 7 * 24 * time.Hour
)

// A Range holds the integers that count as Unix times in one unit.
type Range struct {
	// From and To are both a part of it. By is what to subtract from those that are not Fixed.
	From, To, By int64
	Fixed        []int64
}

// Ranges returns those for seconds, milliseconds, microseconds and nanoseconds.
func Ranges(by time.Duration, fixed []time.Time, now time.Time) (ranges []Range) {
	for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond} {
		count := func(t time.Time) int64 { return t.UnixNano() / int64(unit) }
		r := Range{From: count(now.Add(-Past)), To: count(now.Add(future)), By: int64(by.Truncate(time.Second) / unit)}
		for _, t := range fixed {
			r.Fixed = append(r.Fixed, count(t))
		}
		ranges = append(ranges, r)
	}
	return ranges
}
