package scaffold

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// An Alteration is a statement that changes a table, and the one that reverts it.
type Alteration struct {
	// Dir is a directory of the module that uses the table.
	Dir             string
	Table, Up, Down string
}

// AlterMigrations returns the migrations that make the alterations, one for each
// directory of migrations. It skips a table unless exactly one directory defines it.
func AlterMigrations(title string, list []Alteration, now time.Time) ([]File, error) {
	ups, downs := map[string]string{}, map[string]string{}
	for _, a := range list {
		root, err := moduleRoot(a.Dir)
		if err != nil {
			return nil, err
		}
		m, err := inspect(Target{Root: root})
		if err != nil {
			return nil, err
		}
		table := regexp.QuoteMeta(strings.Trim(a.Table[strings.LastIndexByte(a.Table, '.')+1:], "\"`"))
		dirs := slices.DeleteFunc(m.sqlDirs, func(dir string) bool { return !readHistory(dir).defines(table, "") })
		if len(dirs) == 1 && !strings.Contains(downs[dirs[0]], a.Down+";") {
			ups[dirs[0]] += a.Up + ";\n"
			downs[dirs[0]] += a.Down + ";\n"
		}
	}
	var files []File
	for _, dir := range slices.Sorted(maps.Keys(ups)) {
		h := readHistory(dir)
		h.tool = cmp.Or(h.tool, plainFiles)
		files = append(files, h.files(title, ups[dir], downs[dir], now)...)
	}
	return files, nil
}
