package mysqltest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/timeshift"
)

// This file simulates the passing of time by moving the timestamps in a database back.

// A shift holds the SQL that moves the times in one column back.
type shift struct {
	// column is the column whose values are shifted.
	column column
	// applies is the SQL condition that holds for a row whose value must be shifted.
	applies string
	// assignment is the item for the SET clause of an UPDATE. It leaves a value unchanged unless
	// applies holds.
	assignment string
}

// ShiftTimes subtracts the duration by from each stored time that lies in the last day or in the
// future, except for the times in fixed. An integer column counts too, unless it is part of a key:
// its values are shifted if they are Unix times of the last day or the next week, in seconds,
// milliseconds, microseconds or nanoseconds. Neither triggers nor ON UPDATE CURRENT_TIMESTAMP take
// effect, and a column stays as it is if a constraint forbids the change.
func (d *database) ShiftTimes(by time.Duration, fixed []time.Time) error {
	l, err := d.currentLayout()
	if err != nil {
		return err
	}
	keys, err := texts(d.server.admin, "SELECT table_name, column_name FROM information_schema.key_column_usage WHERE table_schema = ?", d.name)
	if err != nil {
		return err
	}
	now := time.Now()
	for _, t := range l.tables {
		var shifts []shift
		for _, c := range t.columns {
			isKey := c.isCounter || slices.ContainsFunc(keys, func(key []string) bool { return key[0] == t.name && key[1] == c.name })
			switch {
			case c.isGenerated:
			case c.isTime():
				shifts = append(shifts, timeShift(c, by, fixed, now))
			case (c.dataType == "int" || c.dataType == "bigint") && !isKey:
				shifts = append(shifts, integerShift(c, timeshift.Ranges(by, fixed, now)))
			}
		}
		if err := d.shiftTable(l, t, shifts); err != nil {
			return fmt.Errorf("shifting the timestamps in %s: %w", t.name, err)
		}
	}
	return nil
}

// isTime reports whether the column has the type DATETIME or TIMESTAMP.
func (c column) isTime() bool { return c.dataType == "datetime" || c.dataType == "timestamp" }

// timeShift returns the SQL that moves the DATETIME or TIMESTAMP column c back. The SQL subtracts
// by from each time after the day before now, except for the times in fixed.
func timeShift(c column, by time.Duration, fixed []time.Time, now time.Time) shift {
	literal := func(t time.Time) string { return t.Format("'2006-01-02 15:04:05.999999'") }
	name := quoteName(c.name)
	unit := time.Second
	for range c.precision {
		unit /= 10
	}
	var stored []string
	for _, t := range fixed {
		for _, t := range []time.Time{t.Round(unit), t.Truncate(unit)} { // MySQL rounds a time to the column's precision, and MariaDB truncates it
			stored = append(stored, literal(t.UTC()))
			if c.dataType == "datetime" {
				stored = append(stored, literal(t.Local()))
			}
		}
	}
	applies := name + " > " + literal(now.Add(-timeshift.Past).UTC()) + except(name, stored)
	return shift{c, applies, fmt.Sprintf("%s = IF(%s, %[1]s - INTERVAL %[3]d SECOND, %[1]s)", name, applies, by/time.Second)}
}

// integerShift returns the SQL that moves back those values of the integer column c that lie in any
// of the given ranges of Unix times.
func integerShift(c column, ranges []timeshift.Range) shift {
	name := quoteName(c.name)
	amount := "CASE"
	for _, r := range ranges {
		var stored []string
		for _, n := range r.Fixed {
			stored = append(stored, fmt.Sprint(n))
		}
		amount += fmt.Sprintf(" WHEN %s BETWEEN %d AND %d%s THEN %d", name, r.From, r.To, except(name, stored), r.By)
	}
	amount += " ELSE 0 END"
	return shift{c, amount + " > 0", name + " = " + name + " - " + amount}
}

// except returns the text " AND name NOT IN (values)", to be appended to an SQL condition. It
// returns "" if there are no values.
func except(name string, values []string) string {
	if len(values) == 0 {
		return ""
	}
	slices.Sort(values)
	return " AND " + name + " NOT IN (" + strings.Join(slices.Compact(values), ", ") + ")"
}

// anyApplies returns the SQL condition for the rows that have a time which at least one of the
// shifts moves back.
func anyApplies(shifts []shift) string {
	var conditions []string
	for _, s := range shifts {
		conditions = append(conditions, s.applies)
	}
	return strings.Join(conditions, " OR ")
}

// shiftTable moves the times in the table t back, as shifts says, without firing its UPDATE
// triggers. MySQL cannot disable a trigger, so shiftTable drops the triggers and creates them
// again. It locks the table meanwhile, so that no update by the service misses the triggers.
func (d *database) shiftTable(l *layout, t table, shifts []shift) error {
	if len(shifts) == 0 {
		return nil
	}
	found, err := texts(d.server.admin, fmt.Sprintf("SELECT 1 FROM %s.%s WHERE %s LIMIT 1", d.name, quoteName(t.name), anyApplies(shifts)))
	if len(found) == 0 {
		return err
	}
	var drops []string
	var triggers []definition
	for _, trigger := range l.triggers {
		if trigger.table == t.name && trigger.event == "UPDATE" {
			def, err := d.readDefinition("TRIGGER", trigger.name)
			if err != nil {
				return err
			}
			drops = append(drops, "DROP TRIGGER "+quoteName(trigger.name))
			triggers = append(triggers, def)
		}
	}
	if len(drops) > 0 {
		drops = slices.Insert(drops, 0, "LOCK TABLES "+quoteName(t.name)+" WRITE")
	}
	d.touch(t.name)
	return d.within(func(exec executor) error {
		// With READ COMMITTED, an UPDATE waits only for the locks on the rows that it changes.
		if err := exec(append(drops, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")...); err != nil {
			return err
		}
		return cmp.Or(move(exec, t, shifts), define(exec, triggers))
	})
}

// move moves back the times in all columns of t that shifts lists, in one UPDATE, because a
// constraint may compare their columns with each other. If a constraint or a deadlock makes that
// UPDATE fail, move tries each column alone, and skips the columns that fail in the same way.
func move(exec executor, t table, shifts []shift) error {
	var assignments []string
	for _, c := range t.columns {
		if i := slices.IndexFunc(shifts, func(s shift) bool { return s.column == c }); i >= 0 {
			assignments = append(assignments, shifts[i].assignment)
		} else if c.followsUpdates {
			assignments = append(assignments, quoteName(c.name)+" = "+quoteName(c.name))
		}
	}
	err := exec(fmt.Sprintf("UPDATE %s SET %s WHERE %s", quoteName(t.name), strings.Join(assignments, ", "), anyApplies(shifts)))
	if !hasCode(err, errDuplicate, errCheckOfMySQL, errCheckOfMariaDB, errNoPartition, errDeadlock) {
		return err
	}
	for i := 0; i < len(shifts) && len(shifts) > 1; i++ {
		if err := move(exec, t, shifts[i:i+1]); err != nil {
			return err
		}
	}
	return nil
}
