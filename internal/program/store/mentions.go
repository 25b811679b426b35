package store

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A File is a source or configuration file of the repository.
type File struct {
	Path string
	// Text is in lower case.
	Text string
	// InModule reports whether the file belongs to an analyzed module, and Analyzed
	// whether its functions are part of the program.
	InModule, Analyzed bool
}

// IsGo reports whether f is a Go source file.
func (f File) IsGo() bool { return filepath.Ext(f.Path) == ".go" }

// A Repository holds the files in which a claim about the whole system can be refuted.
type Repository struct {
	files []File
	// unread is the path of a file or directory that had to be skipped, or "".
	unread string
}

// Repository returns the files of the repositories that contain the program.
func (m *Model) Repository() Repository { return m.repository() }

// Files returns the files of r. The caller must not modify the slice.
func (r Repository) Files() []File { return r.files }

// Unread returns the base name of a file that could not be read, or "".
func (r Repository) Unread() string { return r.unread }

// Find returns the base name of a file that satisfies match, or
// that might but could not be read. It returns "" if there is none. Rules call it
// before they report that something is absent from the program.
func (r Repository) Find(match func(File) bool) string {
	if i := slices.IndexFunc(r.files, match); i >= 0 {
		return filepath.Base(r.files[i].Path)
	}
	return r.unread
}

func (m *Model) readRepository() Repository {
	analyzed := map[string]bool{}
	for _, f := range m.prog.Funcs {
		analyzed[filepath.Clean(f.Pos.File)] = true
	}
	modules := m.moduleDirs()
	roots := map[string]bool{}
	for _, dir := range modules {
		root := m.workTree(dir)
		if slices.Contains(strings.Split(filepath.ToSlash(dir[len(root):]), "/"), "testdata") {
			root = dir // a fixture is not part of the system around it
		}
		roots[root] = true
	}
	search := textfile.Search{
		Include:  slices.Concat(brokerConfigFiles, []string{"*.go", "*.sql", "*.properties", "*.java", "*.kt", "*.cs", "*.rb", "*.rs"}),
		Exclude:  []string{"*_test.go", "*.pb.go", "*.min.js", "*-lock.*", "*.down.sql", ".deliverylint*"},
		FileSize: 4 * textfile.MiB, TotalSize: 128 * textfile.MiB, Files: 20000, Dirs: 20000,
	}
	var r Repository
	for _, root := range slices.Sorted(maps.Keys(roots)) {
		skipped := m.prog.Files.Walk(root, search, func(path, text string) {
			inModule := slices.ContainsFunc(modules, func(dir string) bool { return strings.HasPrefix(path, dir+string(filepath.Separator)) })
			r.files = append(r.files, File{path, strings.ToLower(text), inModule, analyzed[path]})
		})
		for _, s := range skipped {
			if ext := filepath.Ext(s.Path); ext != ".json" && ext != ".js" { // large ones are data or bundles
				r.unread = filepath.Base(s.Path)
			}
		}
	}
	return r
}

// UsesOnlySQLite reports whether SQLite is the only SQL database whose driver the
// modules require. It has one writer at a time and no row locks.
func (m *Model) UsesOnlySQLite() bool {
	gomods := m.goModFiles()
	return catalog.RequiresSQLite(gomods) && !catalog.RequiresDatabaseServer(gomods)
}

// goModFiles returns the go.mod files of the modules, one after another.
func (m *Model) goModFiles() (all []byte) {
	for _, dir := range m.moduleDirs() {
		data, _ := m.prog.Files.ReadFile(filepath.Join(dir, "go.mod"), textfile.MiB) // if unreadable, it names no driver
		all = append(append(all, data...), '\n')
	}
	return all
}

// MayConfigureFoundRows reports whether a file may turn on [catalog.FoundRowsOption] in a way that
// [ir.Program.FoundRows] does not show.
func (m *Model) MayConfigureFoundRows() bool { return m.foundRows() }

func (m *Model) findFoundRows() bool {
	option := strings.ToLower(catalog.FoundRowsOption)
	return m.Repository().Find(func(f File) bool {
		mentions := strings.Count(f.Text, option) - strings.Count(f.Text, option+"=false")
		if f.Analyzed {
			mentions -= strings.Count(f.Text, option+"=true")
		}
		return mentions > 0
	}) != ""
}
