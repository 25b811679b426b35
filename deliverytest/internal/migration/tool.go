package migration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file lists the migration tools, and decides which of them a folder belongs to.

// A tool holds the rules of one migration tool.
type tool struct {
	// name is the tool's name in messages.
	name string
	// annotation matches a line that only this tool's files have. It is nil if there is none.
	annotation *regexp.Regexp
	// order returns the files that the tool applies to an empty database, in their order. It gets
	// all files in and below the folder, sorted by name.
	order func(files []*file, dialect Dialect) ([]*file, error)
	// units returns the parts of f that migrate up. files holds all files of the folder.
	units func(f *file, files []*file) ([]unit, error)
	// sharesSession is true if a setting that one file makes still holds for the next file.
	sharesSession bool
	// history returns the tool's table of versions after the given files have been applied. It is
	// nil if that table is not written.
	history func(applied []*file, dialect Dialect) *history
	// module is the path of the tool's Go module. It is set only if the tool's table of versions is
	// named schema_migrations, as that of a service's own code often is too.
	module string
}

// These patterns match a line with an annotation of a tool, and capture its words. They also match
// spellings that the tool itself overlooks.
var (
	gooseAnnotation      = regexp.MustCompile(`(?i)^\s*--\s*\+goose\s+(\w.*)`)
	sqlMigrateAnnotation = regexp.MustCompile(`(?i)^\s*--\s*\+migrate\s+(\w.*)`)
	dbmateAnnotation     = regexp.MustCompile(`(?i)^\s*--\s*migrate:((?:up|down)\b.*)`)
	ternAnnotation       = regexp.MustCompile(ternDown + "|^" + ternNoTransaction)
	bunAnnotation        = regexp.MustCompile(`^--bun:(.*)`)
)

var (
	goose = &tool{
		name: "goose", annotation: gooseAnnotation,
		order: gooseOrder, units: gooseUnits, sharesSession: true, history: gooseHistory,
	}
	sqlMigrate = &tool{
		name: "sql-migrate", annotation: sqlMigrateAnnotation,
		order: sqlMigrateOrder, units: sqlMigrateUnits, sharesSession: true, history: sqlMigrateHistory,
	}
	dbmate = &tool{
		name: "dbmate", annotation: dbmateAnnotation,
		order: dbmateOrder, units: dbmateUnits, sharesSession: true, history: dbmateHistory, module: "github.com/amacneil/dbmate",
	}
	tern = &tool{
		name: "tern", annotation: ternAnnotation,
		order: ternOrder, units: ternUnits, history: ternHistory,
	}
	golangMigrate = &tool{
		name:  "golang-migrate",
		order: golangMigrateOrder, units: golangMigrateUnits, sharesSession: true, history: golangMigrateHistory, module: "github.com/golang-migrate/migrate",
	}
	bun = &tool{
		name: "bun", annotation: bunAnnotation,
		order: bunOrder, units: bunUnits, sharesSession: true,
	}
	atlas = &tool{
		name: "Atlas", annotation: regexp.MustCompile(`^-- *atlas:(?:txmode|checkpoint|txtar)\b`),
		order: atlasOrder, units: atlasUnits, sharesSession: true,
	}
	flyway = &tool{name: "Flyway", order: flywayOrder, units: flywayUnits}
	prisma = &tool{name: "Prisma", order: prismaOrder, units: wholeFile}
	// noTool holds the rules for SQL files that a script, a container or the service's own code applies.
	noTool = &tool{name: "a folder without a tool", order: plainOrder, units: plainUnits}
)

var (
	// hasRelevantContent matches the paths, below the folder, of the files whose content a tool's
	// rules may need.
	hasRelevantContent = regexp.MustCompile(`(?i)\.sql$|\.sql\.conf$|^\d[^/]*\.up\.[^/]*$|^[^/]*\.go$`)
	// downName matches the name of a file that certainly undoes a migration, such as 1_a.down.sql or
	// Flyway's U1__a.sql.
	downName = regexp.MustCompile(`(?i:(?:^|\.)down\.sql$)|^U\d[\d._]*__`)
)

// toolOf returns the tool that the files of a folder belong to.
func toolOf(files []*file) (*tool, error) {
	has := func(matches func(*file) bool) bool { return slices.ContainsFunc(files, matches) }
	top := topSQL(files)
	isBun := has(func(f *file) bool {
		return strings.HasSuffix(f.name, ".tx.up.sql") || strings.Contains(f.text, `"github.com/uptrace/bun/migrate"`) ||
			bunName.MatchString(f.base()) && firstMatch(f, bun.annotation) > 0
	})
	if isBun && has(func(f *file) bool { return bunName.MatchString(f.base()) }) {
		return bun, nil
	}
	annotated, err := annotatedTool(top)
	// golang-migrate takes the annotations of other tools for comments. Those tools would refuse a
	// file without an annotation, or two files with one version.
	isGolangMigrate := has(func(f *file) bool { return golangMigrateUp.MatchString(f.name) }) && has(func(f *file) bool {
		return golangMigrateDown.MatchString(f.name) ||
			golangMigrateUp.MatchString(f.name) && (annotated == nil || annotated != tern && firstMatch(f, annotated.annotation) == 0)
	})
	switch {
	case isGolangMigrate:
		return golangMigrate, nil
	case err != nil || annotated != nil:
		return annotated, err
	case has(func(f *file) bool {
		return f.isSQL() && flywayName.MatchString(f.base()) && (!f.isNested() || top == nil)
	}):
		return flyway, nil
	case has(func(f *file) bool {
		return f.name == "atlas.sum" || !f.isNested() && firstMatch(f, atlas.annotation) > 0
	}):
		return atlas, nil
	case has(func(f *file) bool { return prismaName.MatchString(f.name) }) && (top == nil || has(isPrismaLock)):
		return prisma, nil
	}
	return noTool, nil
}

// isPrismaLock reports whether f is the file that Prisma keeps beside its migrations.
func isPrismaLock(f *file) bool { return f.name == "migration_lock.toml" }

// annotatedTool returns the tool whose annotations divide the files into up and down, or nil if
// there is none. It returns an error if the files have the annotations of two tools.
func annotatedTool(files []*file) (*tool, error) {
	var found *tool
	var place string
	for _, f := range files {
		for _, t := range []*tool{goose, sqlMigrate, dbmate, tern} {
			line := firstMatch(f, t.annotation)
			switch {
			case line == 0 || t == found:
			case found == nil:
				found, place = t, fmt.Sprintf("%s:%d", f.name, line)
			default:
				return nil, f.errorAt(line, "this annotation is for %s, but the one at %s is for %s. Keep only those of the service's tool", t.name, place, found.name)
			}
		}
	}
	return found, nil
}

// firstMatch returns the number of the first line of f that matches an annotation, or 0.
func firstMatch(f *file, annotation *regexp.Regexp) int {
	found := annotationsOf(f, annotation)
	if found == nil {
		return 0
	}
	return found[0].line
}

// topSQL returns the files named *.sql that are not in a subfolder.
func topSQL(files []*file) []*file {
	return filter(files, func(f *file) bool { return f.isSQL() && !f.isNested() })
}

// filter returns the files that match, or nil if none does.
func filter(files []*file, matches func(*file) bool) []*file {
	var kept []*file
	for _, f := range files {
		if matches(f) {
			kept = append(kept, f)
		}
	}
	return kept
}
