package scaffold

import (
	"cmp"
	"errors"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// Needs are the packages and schema changes that the fixes of one run rely on.
type Needs struct {
	Packages    []Options
	Alterations []Alteration
	// Sources are the edited files. A part of a package that none of them calls is left out.
	Sources []string
	// Flags are those of the run, for the go commands among the steps.
	Flags hint.Flags
}

// An Alteration is a statement that changes a table, and the one that reverts it.
type Alteration struct {
	// Dir is a directory of the module that uses the table.
	Dir             string
	Table, Up, Down string
	// AddsKey distinguishes a unique key from a column.
	AddsKey bool
}

// Provide returns the files that meet the needs, and the steps that are then left to the user.
func Provide(needs Needs, now time.Time) (files []File, steps []hint.Text, err error) {
	b := &batch{now: now, flags: needs.Flags, latest: map[string]string{}, modules: map[string]*module{}}
	for _, o := range needs.Packages {
		if err := b.addPackage(o, needs.Sources); err != nil {
			return nil, nil, err
		}
	}
	// A key fails on old duplicates, so it comes last, where it holds up nothing else.
	columns := slices.DeleteFunc(slices.Clone(needs.Alterations), func(a Alteration) bool { return a.AddsKey })
	keys := slices.DeleteFunc(slices.Clone(needs.Alterations), func(a Alteration) bool { return !a.AddsKey })
	whyKey := ", or two deliveries at once can still both apply. Delete duplicate rows first."
	if slices.ContainsFunc(keys, b.mayBeForPostgres) {
		whyKey += " PostgreSQL blocks writes while it builds a key, so for a large table add CONCURRENTLY and run it outside a transaction."
	}
	err = errors.Join(
		b.addAlterations(columns, "add_version_columns", " before you deploy, or the repaired writes will fail."),
		b.addAlterations(keys, "guard_message_writes", whyKey))
	if err != nil {
		return nil, nil, err
	}
	return b.files, b.steps, nil
}

// A batch collects files that are written together.
type batch struct {
	now   time.Time
	flags hint.Flags
	files []File
	steps []hint.Text
	// latest holds the version of the last migration that the batch adds to each directory.
	latest map[string]string
	// modules caches moduleOf, by root.
	modules map[string]*module
}

// leave adds a step for the user.
func (b *batch) leave(step string) { b.steps = append(b.steps, hint.Say(step)) }

func (b *batch) addPackage(o Options, sources []string) error {
	callsDo := slices.ContainsFunc(sources, func(source string) bool { return strings.Contains(source, o.Kind+".Do(") })
	o.Now = b.now
	for _, source := range sources {
		o.Uses = append(o.Uses, selections(source)...)
	}
	p, err := NewPlan(o)
	if err != nil {
		return err
	}
	var migration []File
	for _, f := range p.Files {
		switch dir, name := filepath.Dir(f.Name), filepath.Base(f.Name); {
		case dir != o.Dir && filepath.Ext(name) == ".sql":
			migration = append(migration, f)
		case filepath.Ext(name) == ".sql" && p.migration != "": // the migration has the same text
		case (name == "do.go" || dir != o.Dir) && !callsDo: // only Do needs package dbtx
		default:
			b.files = append(b.files, f)
		}
	}
	step := p.migrationStep()
	if len(migration) > 0 {
		planned := migration[0].Name // addMigration may renumber it
		step = strings.Replace(step, planned, b.addMigration(migration), 1)
	}
	b.leave(step)
	if len(p.module.newImports(p.Files)) > 0 {
		flags := b.flags
		if !relpath.Within(p.target.Root, flags.Dir) { // the run covers several modules
			flags.Dir = p.target.Root
		}
		b.leave("Run " + flags.Go() + " mod tidy.")
	}
	if p.guessedDB {
		again := hint.Scaffold.With(o.Kind, "-force").In(p.target.Root)
		b.steps = append(b.steps, hint.Say("Check that the database is "+p.spec.DB+". If not, run ").Run(again).Say(" with -db and -dir."))
	}
	if o.Kind == "outbox" && p.spec.DB == "sqlite" && !slices.Contains(p.uses, "DSN") {
		b.leave(openWithDSN(p.spec.Package))
	}
	if o.Kind == "outbox" {
		b.leave("Alert on the Age and Parked of the outbox's Relay.Stats, because callers no longer see the broker's errors.")
	}
	if o.Kind == "inbox" {
		b.leave("Run inbox.PruneEvery beside the handlers, with a window longer than the broker's retention, or the table grows.")
	}
	return nil
}

// addMigration adds the files of one migration, and returns the name of the first. It renumbers
// them if the batch has already used their version.
func (b *batch) addMigration(files []File) string {
	dir := filepath.Dir(files[0].Name)
	match := versionPrefix.FindStringSubmatch(filepath.Base(files[0].Name))
	planned := match[1] + match[2]
	version := planned
	if latest := b.latest[dir]; latest != "" {
		version = nextVersion(latest, b.now)
	}
	b.latest[dir] = version
	for i, f := range files {
		files[i].Name = filepath.Join(dir, strings.Replace(filepath.Base(f.Name), planned, version, 1))
	}
	b.files = append(b.files, files...)
	return files[0].Name
}

// A script holds the alterations for one directory.
type script struct {
	up, down string
	// isLoose is set if the directory is the root of a module, rather than one of migrations.
	isLoose bool
}

// addAlterations adds one migration to each directory that defines an altered table. The changes
// to other tables go into a file at the root of the module. why ends the step that asks for it.
func (b *batch) addAlterations(list []Alteration, title, why string) error {
	scripts := map[string]*script{}
	for _, a := range list {
		dir, isLoose, err := b.home(a)
		if err != nil {
			return err
		}
		if scripts[dir] == nil {
			scripts[dir] = &script{isLoose: isLoose}
		}
		s := scripts[dir]
		if !strings.Contains(s.down, a.Down+";") {
			s.up, s.down = s.up+a.Up+";\n", s.down+a.Down+";\n"
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(scripts)) {
		s := scripts[dir]
		if s.isLoose {
			name := filepath.Join(dir, title+".sql")
			b.files = append(b.files, File{name, []byte(readText(name) + s.up)})
			b.leave("Add " + name + " to your migrations" + why)
			continue
		}
		h := readHistory(dir)
		h.tool = cmp.Or(h.tool, plainFiles)
		name := b.addMigration(h.files(title, s.up, s.down, b.now))
		b.leave("Apply " + name + why + h.checksumStep())
	}
	return nil
}

// moduleOf returns the module that uses the table of a, and its root.
func (b *batch) moduleOf(a Alteration) (m *module, root string, err error) {
	if root, err = ModuleRoot(a.Dir); err != nil {
		return nil, "", err
	}
	if b.modules[root] == nil {
		if m, err = inspect(Target{Root: root}); err != nil {
			return nil, "", err
		}
		b.modules[root] = m
	}
	return b.modules[root], root, nil
}

// home returns the only directory of migrations that defines the table of a, or else the module's root.
func (b *batch) home(a Alteration) (dir string, isRoot bool, err error) {
	m, root, err := b.moduleOf(a)
	if err != nil {
		return "", false, err
	}
	table := regexp.QuoteMeta(strings.Trim(a.Table[strings.LastIndexByte(a.Table, '.')+1:], "\"`"))
	dirs := slices.DeleteFunc(slices.Clone(m.sqlDirs), func(dir string) bool { return !readHistory(dir).defines(table, "") })
	if len(dirs) == 1 {
		return dirs[0], false, nil
	}
	return root, true, nil
}

// mayBeForPostgres reports false if the module of a imports only the drivers of other databases.
func (b *batch) mayBeForPostgres(a Alteration) bool {
	m, _, err := b.moduleOf(a)
	if err != nil {
		return true
	}
	dbs := dbSignature.match(slices.Sorted(maps.Keys(m.imports)))
	return len(dbs) == 0 || dbs["postgres"] != ""
}
