package mysqltest

import "fmt"

// This file sets the values that AUTO_INCREMENT generates.

// rangeSize is the number of values that each table has for itself.
const rangeSize = 1000

// spread gives each counter a range of its own, far from small numbers. A generated number then tells which column it came from.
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

// lastRange returns the highest number after which the counter of t has room for a range.
func lastRange(t table) uint64 { return max(t.maxCounter(), rangeSize) - rangeSize }

// OffsetSequences advances each counter within its range.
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
