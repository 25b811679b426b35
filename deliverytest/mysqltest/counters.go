package mysqltest

import "fmt"

// This file sets the AUTO_INCREMENT counters of tables, so that generated IDs can be recognized in
// the final state.

// rangeSize is the number of AUTO_INCREMENT values that are reserved for each table, so that no two
// tables generate the same ID.
const rangeSize = 1000

// spread returns a copy of c, which holds the next AUTO_INCREMENT value of each table, with the
// values raised so that each table generates its IDs in a range of its own, such as from 1001 or
// from 2001. A generated ID in the final state then differs from ordinary small numbers, and shows
// which table it came from.
func (c counters) spread(tables []table) counters {
	var highest uint64
	for _, next := range c {
		if next <= 1e6 {
			highest = max(highest, next-1)
		}
	}
	spread := counters{}
	start := highest / rangeSize * rangeSize
	for _, t := range tables {
		if next, ok := c[t.name]; ok {
			start += rangeSize
			spread[t.name] = max(next, min(start, lastRange(t))+1)
		}
	}
	return spread
}

// lastRange returns the largest value that the AUTO_INCREMENT column of t can hold, minus
// [rangeSize]: the last full range of IDs starts after that value. It returns 0 if the column's
// type is too small for a full range.
func lastRange(t table) uint64 { return max(t.maxCounter(), rangeSize) - rangeSize }

// OffsetSequences advances each AUTO_INCREMENT counter by half of [rangeSize], so that the run that
// uses d generates other IDs than the other runs do.
func (d *database) OffsetSequences() error {
	l, err := d.currentLayout()
	if err != nil {
		return err
	}
	_, next, err := d.readTables(l)
	for _, t := range l.tables {
		if n, ok := next[t.name]; ok && err == nil && n-1 <= lastRange(t) && lastRange(t) > 0 {
			d.touch(t.name)
			_, err = d.server.admin.Exec(fmt.Sprintf("ALTER TABLE %s.%s AUTO_INCREMENT = %d", d.name, quoteName(t.name), n+rangeSize/2))
		}
	}
	return err
}
