// Package timeshift says which stored values count as recent times. To simulate the passing of
// time, the packages for PostgreSQL and MySQL move these values back, so that leases and backoffs
// expire.
package timeshift

import "time"

const (
	// Past is the greatest age of a stored time that is moved back to simulate the passing of time.
	// An older time stays as it is.
	Past = 24 * time.Hour
	// future is how far ahead of now an integer may lie, as a Unix time, and still count as a time.
	future = 7 * 24 * time.Hour
)

// A Range holds the integers that count as recent Unix times in one unit, such as milliseconds.
type Range struct {
	// From is the smallest integer in the range.
	From int64
	// To is the largest integer in the range.
	To int64
	// By is the amount to subtract from a stored Unix time between From and To, to simulate the
	// passing of time. It has the same unit as From and To.
	By int64
	// Fixed lists the Unix times that must not be moved back, even if they lie between From and To.
	Fixed []int64
}

// Ranges returns one Range each for Unix times in seconds, milliseconds, microseconds and
// nanoseconds, from a day before now to a week after now. by is how far to move the stored times
// back, and fixed lists the times that must not be moved.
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
