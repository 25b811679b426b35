package migration

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file holds the rules for a folder that belongs to no tool. Nothing says how such a folder is
// applied, so a file whose part is in doubt is an error.

var (
	// downSuffix matches a name that ends in the word "down", and captures what comes before the
	// word's separator, and that separator.
	downSuffix = regexp.MustCompile(`(?i)^(.*)([._-])down\.sql$`)
	// undoWord matches a name that speaks of undoing, such as rollback_002.sql, but not undo_log.sql.
	undoWord = regexp.MustCompile(`(?i)(?:^|[^a-z])(?:(?:rollback|revert|downgrade|teardown)s?[^a-z]|(?:down|undo)[_-]?[\d.])`)
	// undoFolder matches a path in a subfolder for the files that undo migrations.
	undoFolder = regexp.MustCompile(`(?i)^(?:down|undo|revert|rollback)s?/`)
	// dottedVersion matches a version such as 1.10 at the start of a name.
	dottedVersion = regexp.MustCompile(`^\d+(?:\.\d+)*`)
	// digitsOrOther matches a run of digits, or one other character.
	digitsOrOther = regexp.MustCompile(`(?s)\d+|.`)
)

// plainOrder returns the *.sql files that are directly in the folder and do not migrate down. Those
// whose names start with a number come first. Numbers count by their values, wherever they are.
func plainOrder(files []*file, dialect Dialect) ([]*file, error) {
	top := topSQL(files)
	for _, f := range files {
		// Queries and sample rows often have subfolders of their own, and add no key.
		isNested := f.isSQL() && f.isNested() && !undoFolder.MatchString(f.name)
		if isNested && (top == nil || hasKeyword(f, dialect, "CREATE", "ALTER", "DROP")) {
			return nil, inSubfolder(f)
		}
	}
	names, numbers := map[string]bool{}, map[string]int{}
	for _, f := range top {
		names[strings.ToLower(f.name)] = true
		numbers[f.number()]++
	}
	var applied []*file
	for _, f := range top {
		sharesNumber := f.number() != "" && numbers[f.number()] > 1
		down := downSuffix.FindStringSubmatch(strings.ToLower(f.name))
		switch {
		case downName.MatchString(f.name):
		case down != nil && (sharesNumber || names[down[1]+".sql"] || names[down[1]+down[2]+"up.sql"]):
		case len(top) > 1 && (down != nil || (f.number() == "" || sharesNumber) && undoWord.MatchString(f.name) || onlyDrops(f, dialect)):
			return nil, fmt.Errorf("%s may undo a migration, and the folder belongs to no tool that would tell. If it does, end its name in .down.sql, "+
				"or select the others by a pattern, such as %s. Otherwise give it a number of its own, and a name that does not end in \"down\"", f.name, examplePattern)
		default:
			applied = append(applied, f)
		}
	}
	slices.SortStableFunc(applied, func(a, b *file) int {
		x, y := strings.Split(dottedVersion.FindString(a.name), "."), strings.Split(dottedVersion.FindString(b.name), ".")
		return cmp.Or(byNumber(a, b), slices.CompareFunc(x, y, compareNumbers), compareNames(a.name, b.name))
	})
	return applied, refuseGo(files)
}

// plainUnits returns the whole file. It may be written for psql, which commits each statement.
func plainUnits(f *file, _ []*file) ([]unit, error) {
	return []unit{{sections: []section{head(f, nil)}, transaction: unlessEnumGrows}}, nil
}

// inSubfolder returns the error for a file in a subfolder, of which it is unknown whether it applies.
func inSubfolder(f *file) error {
	return fmt.Errorf("%s is in a subfolder, and the folder belongs to no tool that would tell whether it applies. "+
		"Give Migrate the subfolder %s, or leave it out by a pattern, such as %s", f.name, path.Dir(f.name), `Migrate("migrations/*.sql")`)
}

// onlyDrops reports whether f has no number in its name, and drops something but creates nothing.
func onlyDrops(f *file, dialect Dialect) bool {
	return !strings.ContainsAny(f.name, "0123456789") && hasKeyword(f, dialect, "DROP") && !hasKeyword(f, dialect, "CREATE", "ADD")
}

// hasKeyword reports whether a statement of f, or the body of a DO block, has one of the keywords.
func hasKeyword(f *file, dialect Dialect, keywords ...string) bool {
	for _, p := range dialect.split(f.text) {
		if p.Code.Has(keywords...) || p.Code.At(0).Is("DO") && p.Code.WithBodies().Has(keywords...) {
			return true
		}
	}
	return false
}

// compareNames compares two names as text, but the numbers in them by their values, so that
// migration_2.sql comes before migration_10.sql.
func compareNames(a, b string) int {
	return slices.CompareFunc(digitsOrOther.FindAllString(a, -1), digitsOrOther.FindAllString(b, -1), func(x, y string) int {
		if leadingDigits(x) != "" && leadingDigits(y) != "" {
			return compareNumbers(x, y)
		}
		return strings.Compare(x, y)
	})
}
