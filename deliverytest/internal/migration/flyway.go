package migration

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file holds the rules of Flyway, with its default settings.

var (
	// flywayName matches a name that shows a folder to be Flyway's.
	flywayName = regexp.MustCompile(`^(?:[VB]\d[\d._]*|R)__`)
	// flywayVersioned matches the name of a versioned or a baseline migration, and captures its
	// prefix and its version. The description is optional.
	flywayVersioned = regexp.MustCompile(`^([VB])(\d+(?:[._]\d+)*)(?:__.*)?\.\w+$`)
	// flywayPlaceholder matches a placeholder, such as ${schema}.
	flywayPlaceholder = regexp.MustCompile(`\$\{[^{}\s]+\}`)
)

// flywayHistory creates Flyway's table of versions, without rows. Flyway does so before the first
// migration, so a migration may name the table, for example to revoke the rights to it.
var flywayHistory = &file{name: "flyway_schema_history", text: `CREATE TABLE flyway_schema_history (
	installed_rank int NOT NULL PRIMARY KEY, version varchar(50), description varchar(200) NOT NULL, type varchar(20) NOT NULL,
	script varchar(1000) NOT NULL, checksum int, installed_by varchar(100) NOT NULL, installed_on timestamp NOT NULL DEFAULT now(),
	execution_time int NOT NULL, success boolean NOT NULL)`}

// flywayVersion returns the parts of the version of a file that matches flywayVersioned, without
// the zeros at its end, since 1.0 equals 1.
func flywayVersion(f *file) []string {
	parts := strings.Split(strings.ReplaceAll(flywayVersioned.FindStringSubmatch(f.base())[2], "_", "."), ".")
	for len(parts) > 0 && strings.Trim(parts[len(parts)-1], "0") == "" {
		parts = parts[:len(parts)-1]
	}
	return parts
}

// flywayParts returns what comes before and after the two underscores in the name of f, such as
// "R" and "all views" for R__all_views.sql.
func flywayParts(f *file) (prefix, description string) {
	prefix, description, _ = strings.Cut(strings.TrimSuffix(f.base(), path.Ext(f.name)), "__")
	return prefix, strings.ReplaceAll(description, "_", " ")
}

// flywayOrder returns the last baseline, the versions after it and the repeatable migrations, each
// with the callbacks that a successful run has around it. A callback may be in the result repeatedly.
func flywayOrder(files []*file, _ Dialect) ([]*file, error) {
	byPrefix := map[string][]*file{}
	versions := map[*file][]string{}
	for _, f := range files {
		prefix, _ := flywayParts(f)
		isVersioned := flywayVersioned.MatchString(f.base())
		switch ext := path.Ext(f.name); {
		case isVersioned && (ext == ".java" || ext == ".kt"):
			return nil, fmt.Errorf("%s is not written in SQL, so Setup must run Flyway itself", f.name)
		case !f.isSQL():
		case strings.HasSuffix(prefix, "EachMigrateStatement"):
			return nil, fmt.Errorf("%s is a callback for each statement, so Setup must run Flyway itself", f.name)
		case isVersioned:
			byPrefix[prefix[:1]], versions[f] = append(byPrefix[prefix[:1]], f), flywayVersion(f)
		default:
			byPrefix[prefix] = append(byPrefix[prefix], f)
		}
	}
	byVersion := func(a, b *file) int { return slices.CompareFunc(versions[a], versions[b], compareNumbers) }
	byDescription := func(a, b *file) int {
		_, x := flywayParts(a)
		_, y := flywayParts(b)
		return strings.Compare(x, y)
	}
	versioned, versionedErr := inOrder(byPrefix["V"], byVersion, "Flyway")
	baselines, baselineErr := inOrder(byPrefix["B"], byVersion, "Flyway")
	err := cmp.Or(versionedErr, baselineErr)
	if err != nil {
		return nil, err
	}
	own := slices.Concat(versioned, baselines, byPrefix["R"])
	others := filter(topSQL(files), func(f *file) bool { return f.number() != "" })
	if len(own) > 0 && len(others) > len(own) {
		return nil, mixedNames(own[0], others[0], "Flyway")
	}
	if len(baselines) > 0 {
		last := baselines[len(baselines)-1]
		versioned = append([]*file{last}, filter(versioned, func(f *file) bool { return byVersion(f, last) > 0 })...)
	}
	described := func(prefixes ...string) (all []*file) {
		for _, prefix := range prefixes {
			slices.SortStableFunc(byPrefix[prefix], byDescription)
			all = append(all, byPrefix[prefix]...)
		}
		return all
	}
	withCallbacks := func(migrations []*file) (all []*file) {
		for _, f := range migrations {
			all = append(all, slices.Concat(described("beforeEachMigrate"), []*file{f}, described("afterEachMigrate"))...)
		}
		return all
	}
	applied := slices.Concat(described("afterConnect", "beforeValidate", "afterValidate", "beforeMigrate"), withCallbacks(versioned), described("afterVersioned"))
	if slices.ContainsFunc(own, func(f *file) bool { return strings.Contains(f.text, flywayHistory.name) }) {
		applied = slices.Insert(applied, 0, flywayHistory)
	}
	if byPrefix["R"] != nil {
		applied = slices.Concat(applied, described("beforeRepeatables"), withCallbacks(described("R")))
	}
	return append(applied, described("afterMigrateApplied", "afterMigrate")...), nil
}

// flywayUnits returns the whole file, with the settings from the file of the same name plus ".conf".
func flywayUnits(f *file, files []*file) ([]unit, error) {
	u := unit{sections: []section{{text: f.text, line: 1}}, variable: flywayPlaceholder}
	at, hasSettings := slices.BinarySearchFunc(files, f.name+".conf", func(f *file, name string) int { return strings.Compare(f.name, name) })
	if !hasSettings {
		return []unit{u}, nil
	}
	for i, line := range strings.Split(files[at].text, "\n") {
		switch setting := strings.Join(strings.Fields(line), ""); {
		case setting == "executeInTransaction=false":
			u.transaction = never
		case setting == "placeholderReplacement=false":
			u.variable = nil
		case setting == "shouldExecute=false":
			return nil, nil
		case strings.HasPrefix(setting, "shouldExecute=") && setting != "shouldExecute=true":
			return nil, files[at].errorAt(i+1, "the migration has a condition, so Setup must run Flyway itself")
		}
	}
	return []unit{u}, files[at].err
}
