package store

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/migration"
)

// Schema returns the tables defined by the repository's migrations and by the DDL
// strings in its code.
func (p *Model) Schema() *migration.Schema { return p.schema() }

func (p *Model) readSchema() *migration.Schema {
	return migration.New(p.prog.Files, p.moduleRoots(), p.prog.DDL)
}

// moduleRoots are the folders of the modules that are linted, or of the working
// trees that they are in: several modules of a repository share migrations.
func (p *Model) moduleRoots() []string {
	roots := map[string]bool{}
	for _, dir := range p.moduleDirs() {
		roots[p.workTree(dir)] = true
	}
	return slices.Sorted(maps.Keys(roots))
}

// findModuleDirs returns the folders of the modules that are linted.
func (p *Model) findModuleDirs() []string {
	seen, dirs := map[string]bool{}, map[string]bool{}
	for f := range p.prog.All() {
		if !p.prog.Own[f.Package] || f.Pos.File == "" {
			continue
		}
		for dir := filepath.Dir(f.Pos.File); !seen[dir]; dir = filepath.Dir(dir) {
			seen[dir] = true
			if p.prog.Files.Exists(filepath.Join(dir, "go.mod")) {
				dirs[dir] = true
				break
			}
		}
	}
	return slices.Sorted(maps.Keys(dirs))
}

// workTree is the folder above a module that a version control keeps, the module's
// own if there is none near.
func (p *Model) workTree(dir string) string {
	for up := dir; ; up = filepath.Dir(up) {
		if p.prog.Files.Exists(filepath.Join(up, ".git")) {
			return up
		}
		if up == filepath.Dir(up) {
			return dir
		}
	}
}

// readTree calls read with the text of each matching source or configuration file
// below root. It reports whether any was skipped.
func (p *Model) readTree(root string, patterns []string, read func(text string)) (incomplete bool) {
	search := textfile.Search{
		Include: patterns, Exclude: []string{"*_test.go"},
		FileSize: textfile.MiB, TotalSize: 48 * textfile.MiB, Files: 4000, Dirs: 20000,
	}
	return len(p.prog.Files.Walk(root, search, func(_, text string) { read(text) })) > 0
}

// mayIndex reports whether a collection may have a unique index. Its name is "" if that is not known.
func (p *Model) mayIndex(collection string) bool {
	return slices.ContainsFunc(p.indexedCollections(), func(name string) bool {
		return name == collection || name == "" || collection == ""
	})
}

// findIndexedCollections returns the collections that may have a unique index, with "" for an unknown one.
func (p *Model) findIndexedCollections() (names []string) {
	if p.scriptsIndex() {
		return []string{""}
	}
	if !p.hasCallNamed(catalog.UniqueIndexOption) {
		return nil
	}
	for f := range p.prog.All() {
		for n := range f.Calls() {
			if n.Entry.UsesDocuments() && n.Entry.Symbol.Name == "Indexes" && len(n.Effects) > 0 {
				names = append(names, n.Effects[0].Table)
			}
		}
	}
	if names == nil {
		return []string{""}
	}
	return names
}

// scriptsIndex reports whether a script of the working trees gives documents a unique index:
// db.orders.createIndex({order: 1}, {unique: true}).
func (p *Model) scriptsIndex() bool {
	found := false
	for _, root := range p.moduleRoots() {
		p.readTree(root, []string{"*.js", "*.ts", "*.sh", "*.mongodb"}, func(text string) {
			_, rest, ok := strings.Cut(text, catalog.ShellCreateIndex)
			found = found || ok && strings.Contains(rest, "unique")
		})
	}
	return found
}

// UnknownTables returns the tables of the settings that no statement, entity type or
// migration mentions.
func (p *Model) UnknownTables() []catalog.Named {
	unknown := slices.DeleteFunc(p.prog.Catalog.NamedTables(), func(t catalog.Named) bool { return p.Schema().Table(t.Name) != nil })
	drop := func(names ...string) {
		unknown = slices.DeleteFunc(unknown, func(t catalog.Named) bool {
			return slices.ContainsFunc(names, func(name string) bool { return p.prog.Catalog.SameTable(name, t.Name) })
		})
	}
	for _, f := range p.prog.Funcs {
		if len(unknown) == 0 {
			break
		}
		for _, a := range f.Assigns {
			drop(a.Owner)
		}
		for n := range f.All() {
			for _, e := range classify.PossibleEffects(n) {
				drop(e.TableNames()...)
			}
		}
	}
	return unknown
}
