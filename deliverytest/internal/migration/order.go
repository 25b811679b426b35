package migration

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file holds each tool's rules for which files it applies, and in which order.

// These patterns match the paths, below the folder, of the files that a tool takes for migrations.
var (
	golangMigrateUp   = regexp.MustCompile(`^\d+_[^/]*\.up\.[^/]*$`)
	golangMigrateDown = regexp.MustCompile(`^\d+_[^/]*\.down\.[^/]*$`)
	gooseName         = regexp.MustCompile(`^\d+_[^/]*\.sql$`)
	ternName          = regexp.MustCompile(`^\d+_[^/]+\.sql$`)
	dbmateName        = regexp.MustCompile(`^\d[^/]*\.sql$`)
	lowerCaseSQL      = regexp.MustCompile(`^[^/]*\.sql$`)
	// prismaName also matches up.sql, which Diesel and Hasura keep in the same layout.
	prismaName = regexp.MustCompile(`^[^/]+/(?:migration|up)\.sql$`)
	// bunName is for a name without its subfolder, since bun reads those too.
	bunName = regexp.MustCompile(`^\d{1,14}_.*\.up\.sql$`)
	// goName matches a migration that is written in Go, and also the name of its test.
	goName = regexp.MustCompile(`^\d+_[^/]*\.go$`)
)

// named returns the files whose paths match the pattern.
func named(files []*file, pattern *regexp.Regexp) []*file {
	return filter(files, func(f *file) bool { return pattern.MatchString(f.name) })
}

// leadingDigits returns the digits at the start of text.
func leadingDigits(text string) string {
	return text[:len(text)-len(strings.TrimLeft(text, "0123456789"))]
}

// number returns the number at the start of the name of f, without leading zeros. It returns "" if
// the name starts otherwise.
func (f *file) number() string {
	digits := leadingDigits(f.base())
	if digits == "" {
		return ""
	}
	return cmp.Or(strings.TrimLeft(digits, "0"), "0")
}

// compareNumbers compares two decimal numbers of any length.
func compareNumbers(a, b string) int {
	a, b = strings.TrimLeft(a, "0"), strings.TrimLeft(b, "0")
	return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

// byNumber compares two files by the numbers that start their names. A file without one comes last.
func byNumber(a, b *file) int {
	x, y := a.number(), b.number()
	return cmp.Or(min(1, len(y))-min(1, len(x)), compareNumbers(x, y))
}

// inOrder sorts the files by their versions, which compare compares. It returns an error if two have
// the same version, as the named tool does.
func inOrder(files []*file, compare func(a, b *file) int, toolName string) ([]*file, error) {
	slices.SortStableFunc(files, compare)
	for i := 1; i < len(files); i++ {
		if compare(files[i-1], files[i]) == 0 {
			return nil, fmt.Errorf("%s and %s have the same version, which %s refuses. Give one of them another", files[i-1].name, files[i].name, toolName)
		}
	}
	return files, nil
}

// refuseGo returns an error if one of the files is a migration in Go.
func refuseGo(files []*file) error {
	for _, f := range named(files, goName) {
		if !strings.HasSuffix(f.name, "_test.go") {
			return fmt.Errorf("%s is written in Go, so Setup must call the service's own code for its migrations", f.name)
		}
	}
	return nil
}

// mixedNames returns the error for a folder in which only a few names, such as that of own, are of
// the form that a tool applies. other is a file that the tool would leave out.
func mixedNames(own, other *file, toolName string) error {
	return fmt.Errorf("%s is named for %s, which would leave out %s. Name all migrations in one way, or select some by a pattern, such as %s",
		own.name, toolName, other.name, examplePattern)
}

// examplePattern shows, in an error, how to select some files of a folder.
const examplePattern = `Migrate("migrations/0*.sql")`

func golangMigrateOrder(files []*file, _ Dialect) ([]*file, error) {
	applied, err := inOrder(named(files, golangMigrateUp), byNumber, "golang-migrate")
	if err != nil {
		return nil, err
	}
	// A name that lacks ".up" is a common slip, and production then lacks that migration too. But if
	// the first migration or most migrations lack it, something else applies this folder.
	others := filter(topSQL(files), func(f *file) bool {
		return f.number() != "" && !golangMigrateUp.MatchString(f.name) && !downSuffix.MatchString(f.name)
	})
	slices.SortStableFunc(others, byNumber)
	if len(others) > len(applied) || others != nil && byNumber(others[0], applied[0]) < 0 {
		return nil, mixedNames(applied[0], others[0], "golang-migrate")
	}
	return applied, nil
}

func gooseOrder(files []*file, _ Dialect) ([]*file, error) {
	applied, err := inOrder(named(files, gooseName), byNumber, "goose")
	if len(applied) > 0 && applied[0].number() == "0" {
		return nil, fmt.Errorf("%s has the version 0, which goose does not apply. Its versions start at 1", applied[0].name)
	}
	return applied, cmp.Or(refuseGo(files), err)
}

func sqlMigrateOrder(files []*file, _ Dialect) ([]*file, error) {
	applied := named(files, lowerCaseSQL)
	slices.SortStableFunc(applied, byNumber)
	return applied, nil
}

func dbmateOrder(files []*file, _ Dialect) ([]*file, error) {
	applied := named(files, dbmateName) // in the order of their names, so that 10 comes before 9
	byDigits := func(a, b *file) int { return strings.Compare(leadingDigits(a.name), leadingDigits(b.name)) }
	_, err := inOrder(slices.Clone(applied), byDigits, "dbmate")
	return applied, err
}

func ternOrder(files []*file, _ Dialect) ([]*file, error) {
	applied, err := inOrder(named(files, ternName), byNumber, "tern")
	for i, f := range applied {
		if f.number() != strconv.Itoa(i+1) {
			return nil, fmt.Errorf("%s must have the number %d, since tern counts from 1 and allows no gap", f.name, i+1)
		}
	}
	return applied, err
}

func bunOrder(files []*file, _ Dialect) ([]*file, error) {
	applied := filter(files, func(f *file) bool { return bunName.MatchString(f.base()) })
	byDigits := func(a, b *file) int { return strings.Compare(leadingDigits(a.base()), leadingDigits(b.base())) }
	applied, err := inOrder(applied, byDigits, "bun")
	return applied, cmp.Or(refuseGo(files), err)
}

// atlasOrder starts at the last checkpoint, which replaces the files before it.
func atlasOrder(files []*file, _ Dialect) ([]*file, error) {
	applied := named(files, lowerCaseSQL)
	for i := len(applied) - 1; i > 0; i-- {
		if hasAtlasDirective(applied[i], "checkpoint") {
			return applied[i:], nil
		}
	}
	return applied, nil
}

func prismaOrder(files []*file, _ Dialect) ([]*file, error) {
	applied := named(files, prismaName)
	slices.SortStableFunc(applied, func(a, b *file) int { return strings.Compare(path.Dir(a.name), path.Dir(b.name)) })
	// Without Prisma's own file, folders such as mysql and postgres may hold alternatives.
	for _, f := range applied {
		if leadingDigits(f.name) == "" && !slices.ContainsFunc(files, isPrismaLock) {
			return nil, inSubfolder(f)
		}
	}
	return applied, nil
}
