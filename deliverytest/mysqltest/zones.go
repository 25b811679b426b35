package mysqltest

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"
)

// This file fills the time zone tables of a temporary server from the zones of the machine, as the
// official Docker images do when they first start. The servers' own tool for that is not in each
// package, and its statements take seconds.

// zoneDirs lists the directories in which Unix systems keep the files of the time zones.
var zoneDirs = []string{"/usr/share/zoneinfo", "/usr/share/lib/zoneinfo", "/etc/zoneinfo"}

// zoneNames returns UTC and the names of the files in the machine's directory of time zones, such
// as "Europe/Paris". Some of those files are no zones.
func zoneNames() []string {
	names := []string{"UTC"}
	for _, dir := range zoneDirs {
		fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
			case entry.IsDir() && (name == "posix" || name == "right"): // copies of all zones
				return fs.SkipDir
			case !entry.IsDir():
				names = append(names, name)
			}
			return nil
		})
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// zoneRows returns the rows of mysql.time_zone_transition_type and of mysql.time_zone_transition for
// a zone, from 1970 to 2037. Each row lacks its opening parenthesis and the zone's ID.
func zoneRows(zone *time.Location) (types, transitions []string) {
	var kinds []string
	previous := -1
	for at := time.Unix(0, 0).In(zone); !at.IsZero() && at.Year() < 2038; {
		abbreviation, offset := at.Zone()
		kind := fmt.Sprintf("%d,%t,%q", offset, at.IsDST(), abbreviation)
		if !slices.Contains(kinds, kind) {
			types = append(types, fmt.Sprintf("%d,%s)", len(kinds), kind))
			kinds = append(kinds, kind)
		}
		if i := slices.Index(kinds, kind); i != previous {
			transitions = append(transitions, fmt.Sprintf("%d,%d)", at.Unix(), i))
			previous = i
		}
		_, end := at.ZoneBounds()
		if !end.IsZero() && !end.After(at) { // ZoneBounds ends a leap year a day too early
			end = at.Add(24 * time.Hour)
		}
		at = end
	}
	return types, transitions
}

// zoneStatements returns the statements that fill the empty time zone tables. Zones with the same
// rules share their rows.
func zoneStatements() (statements []string) {
	rows := map[string][]string{}
	ids := map[string]int{}
	for _, name := range zoneNames() {
		zone, err := time.LoadLocation(name)
		if err != nil {
			continue
		}
		types, transitions := zoneRows(zone)
		rules := fmt.Sprint(types, transitions)
		add := func(table string, rests ...string) {
			for _, rest := range rests {
				rows[table] = append(rows[table], fmt.Sprintf("(%d,%s", ids[rules], rest))
			}
		}
		if ids[rules] == 0 {
			ids[rules] = len(ids) + 1
			add("time_zone (Time_zone_id, Use_leap_seconds)", "'N')")
			add("time_zone_transition_type (Time_zone_id, Transition_type_id, `Offset`, Is_DST, Abbreviation)", types...)
			add("time_zone_transition (Time_zone_id, Transition_time, Transition_type_id)", transitions...)
		}
		add("time_zone_name (Time_zone_id, Name)", fmt.Sprintf("%q)", name))
	}
	for table, values := range rows {
		statements = append(statements, "INSERT IGNORE INTO mysql."+table+" VALUES "+strings.Join(values, ","))
	}
	return statements
}
