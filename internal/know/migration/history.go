package migration

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// The naming conventions and section markers of migration tools.
var (
	versionPrefix = regexp.MustCompile(`^[vV]?\d+(?:[._-]\d+)*`)
	// migration_003.sql, m20240101_a.sql
	seriesPrefix = regexp.MustCompile(`^\D+`)
	digits       = regexp.MustCompile(`\d+`)
	flywayName   = regexp.MustCompile(`^(?:V[\d._]+|R)__`)
	// 1_a.down.sql (golang-migrate, bun, pop), down.sql (Diesel, Hasura), U1__a.sql (Flyway), rollback_1.sql.
	downName   = regexp.MustCompile(`(?i:(?:^|\.)(?:down|undo|rollback)\.|^(?:down|undo|rollback)[_-]?\d)|^U[\d._]+__`)
	downSuffix = regexp.MustCompile(`(?i)^(.*)([_-])(?:down|undo|rollback)(\.\w+)$`)
	// goose, sql-migrate and dbmate; tern and MyBatis mark only the down section.
	upMarker   = regexp.MustCompile(`(?i)^--\s*(?:\+goose\s+|\+migrate\s+|migrate:)up\b`)
	downMarker = regexp.MustCompile(`(?i)^--\s*(?:(?:\+goose\s+|\+migrate\s+|migrate:)down\b|-- create above / drop below|//\s*@undo)`)
	// A file of Atlas with this directive is an archive, of whose sections only migration.sql changes the schema.
	atlasArchive = regexp.MustCompile(`(?m)^--\s*atlas:txtar\b`)
	atlasSection = regexp.MustCompile(`^-- \S+\.sql --$`)
	// schema_v2.sql, dump_20240131.sql
	snapshotSeries = regexp.MustCompile(`schema|dump|snapshot`)
	// rollbacks/2_a.sql, revert_a.sql, m2_downgrade.sql
	rollbackWord = regexp.MustCompile(`(?i)(?:^|[^a-z])(?:rollback|revert|downgrade)s?(?:[^a-z]|$)`)
)

// A step is an up migration and its place in a history.
type step struct {
	history      string   // directory of the history, or the path of an unversioned file
	dir          string   // that directory, or the one of that file
	series       string   // a pattern such as "migration_*", if the names of its files have the version after a prefix
	version      []string // decimal numbers without leading zeros
	repeatable   bool     // runs after all versioned steps
	file, script string
}

// A history is an ordered list of up scripts.
type history struct {
	scripts []string
	files   []string // of each script; nil for a string in Go code
	// file is one of its files, and dir the directory of them all. Both are "" for a string in Go code.
	file, dir   string
	isVersioned bool
	// hasSnapshots and mayBeSkipped are as in [sqltext.History].
	hasSnapshots bool
	mayBeSkipped map[int]bool
	relation     repo.Relation
}

// histories groups files, given as text by path.
func histories(files map[string]string) []history {
	groups := map[string][]step{}
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if !isDown(path, files) {
			s := newStep(path, files[path])
			name := filepath.Join(s.history, s.series)
			groups[name] = append(groups[name], s)
		}
	}
	for name, steps := range maps.Clone(groups) {
		if steps[0].series != "" && !hasClearOrder(steps) {
			delete(groups, name)
			for _, s := range steps {
				groups[s.file] = []step{s}
			}
		}
	}
	var all []history
	tools := findTools(files)
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		steps := groups[name]
		// dbmate sorts by file name, so that 10 precedes 9.
		if slices.ContainsFunc(steps, func(s step) bool { return !strings.Contains(s.script, "migrate:up") }) {
			slices.SortStableFunc(steps, compareSteps)
		}
		first := steps[0]
		isLone := first.history == first.file || first.series != "" && len(steps) == 1 // as is oauth2.sql
		h := history{
			file: first.file, dir: first.dir, isVersioned: !isLone,
			hasSnapshots: snapshotSeries.MatchString(first.series), mayBeSkipped: map[int]bool{},
		}
		for i, s := range steps {
			h.scripts, h.files, h.mayBeSkipped[i] = append(h.scripts, s.script), append(h.files, s.file), tools.maySkip(s.file)
		}
		all = append(all, h)
	}
	return all
}

// hasClearOrder reports whether the numbers in the names of a series, which follows no tool's convention, give its order.
// The steps are sorted by name.
func hasClearOrder(steps []step) bool {
	// On a new database sql-migrate sorts such names as text, so that 10 precedes 9.
	isForSQLMigrate := func(s step) bool { return strings.Contains(s.script, "+migrate ") }
	if slices.ContainsFunc(steps, isForSQLMigrate) && !slices.IsSortedFunc(steps, compareSteps) {
		return false
	}
	versions := map[string]bool{}
	for _, s := range steps {
		switch version := strings.Join(s.version, "."); {
		case versions[version]: // as in migration_002_revert.sql
			return false
		case len(s.version) == 3 && len(s.version[0]) < 4 && len(s.version[2]) > 1: // a date that ends in its year
			return false
		case len(s.version[0]) > 4 && (!startsWithDate(version) || len(s.version[0]) != len(steps[0].version[0])): // 31012024, or the ID of a ticket
			return false
		default:
			versions[version] = true
		}
	}
	return true
}

// startsWithDate reports whether a version begins like 20240131.
func startsWithDate(version string) bool {
	const layout = "20060102"
	date, err := time.Parse(layout, version[:min(len(version), len(layout))])
	return err == nil && date.Year()/100 == 20
}

func newStep(path, text string) step {
	dir, name := filepath.Dir(path), filepath.Base(path)
	text = strings.ReplaceAll(text, "\u00a0", " ") // no-break spaces come with pasted text
	switch {
	case name == "up.sql" || name == "migration.sql": // one directory per migration
		dir, name = filepath.Dir(dir), filepath.Base(dir)
	case flywayName.MatchString(name): // Flyway also scans subdirectories, often one per release
		for versionPrefix.FindString(filepath.Base(dir)) == filepath.Base(dir) {
			dir = filepath.Dir(dir)
		}
	}
	s := step{history: dir, dir: dir, file: path, repeatable: strings.HasPrefix(name, "R__"), script: upSections(text)}
	if prefix := seriesPrefix.FindString(name); prefix != name && !s.repeatable && !versionPrefix.MatchString(name) {
		s.series, name = strings.ToLower(prefix)+"*", name[len(prefix):]
	}
	for _, number := range digits.FindAllString(versionPrefix.FindString(name), -1) {
		s.version = append(s.version, strings.TrimLeft(number, "0"))
	}
	if s.version == nil && !s.repeatable {
		s.history = path
	}
	return s
}

func compareSteps(a, b step) int {
	switch {
	case a.repeatable && !b.repeatable:
		return 1
	case b.repeatable && !a.repeatable:
		return -1
	}
	return slices.CompareFunc(a.version, b.version, func(x, y string) int {
		return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y))
	})
}

// isDown reports whether the whole file at path reverts a migration.
func isDown(path string, files map[string]string) bool {
	dir := strings.ToLower(filepath.Base(filepath.Dir(path)))
	if downName.MatchString(filepath.Base(path)) || slices.Contains([]string{"down", "undo", "revert", "rollback"}, dir) {
		return true
	}
	// 3_add_cool_down.sql is an up migration unless it has a counterpart.
	m := downSuffix.FindStringSubmatch(path)
	if m == nil {
		return false
	}
	base, separator, ext := m[1], m[2], m[3]
	return files[base+separator+"up"+ext] != "" || files[base+ext] != ""
}

// isRollback reports whether the path of each file of h, below one of the roots, says that it undoes a migration.
// Unlike a down file, it may yet be applied, so only its drops of the keys of other histories are left out.
func (h history) isRollback(roots []string) bool {
	return !slices.ContainsFunc(h.files, func(file string) bool {
		return !slices.ContainsFunc(roots, func(root string) bool {
			below, isBelow := strings.CutPrefix(file, root)
			if dir, name := filepath.Split(below); versionPrefix.MatchString(name) { // a tool applies 7_revert_index.sql as any other
				below = dir
			}
			return isBelow && rollbackWord.MatchString(below)
		})
	})
}

// UpPart returns the text of one of the files, which are given by their paths, with empty lines in place of
// its down sections. It is "" for a file that only reverts a migration.
func UpPart(path string, files map[string]string) string {
	if isDown(path, files) {
		return ""
	}
	return upSections(files[path])
}

// upSections returns a script with empty lines in place of its down sections.
func upSections(script string) string {
	var b strings.Builder
	up, isArchive := true, strings.Contains(script, "atlas:txtar") && atlasArchive.MatchString(script)
	for line := range strings.Lines(script) {
		if comment := strings.TrimSpace(line); isArchive && atlasSection.MatchString(comment) {
			up = comment == "-- migration.sql --"
		} else if strings.HasPrefix(comment, "--") {
			up = upMarker.MatchString(comment) || up && !downMarker.MatchString(comment)
		}
		if up {
			b.WriteString(line)
		} else {
			b.WriteByte('\n')
		}
	}
	return b.String()
}
