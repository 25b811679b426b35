package repo

import (
	"bytes"
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// A Size is a number of handwritten lines of Go.
type Size int

// LargeLines is the size above which a module is large.
const LargeLines = 40_000

// IsLarge reports whether a module of this size withholds its doubtful findings by default.
func (s Size) IsLarge() bool { return s > LargeLines }

// Size returns the size of the module at dir, with the shared modules that it imports, under an overlay.
//
// It counts the code that is linted. That leaves out tests, generated files, the files that git ignores or
// that no build includes, and those for which excludes, if not nil, holds. Files under other build tags
// count, so the answer is the same for every driver, package pattern and checkout.
func (m *Model) Size(dir string, overlay textfile.Overlay, excludes func(file, module string) bool) (size Size) {
	if dir == "" || !IsModule(dir) {
		return 0
	}
	service := m.Module(dir)
	for _, root := range m.Inputs(dir) {
		isForeign := func(r Replacement) bool { return r.Dir == root && !service.Shares(r) }
		if slices.ContainsFunc(service.replaced, isForeign) {
			continue
		}
		files := maps.Clone(memo.Get(&m.sizes, root, m.measureFiles))
		for name, text := range overlay {
			if m.Module(root).holdsSource(name) {
				files[name] = handwrittenLines(text)
			}
		}
		for name, lines := range files {
			if excludes == nil || !excludes(name, root) {
				size += lines
			}
		}
	}
	return size
}

// measureFiles returns the size of each source file of the module at root.
func (m *Model) measureFiles(root string) map[string]Size {
	isIgnored := (&textfile.GitFilter{Modules: []string{root}}).Omitter(cmp.Or(GitRoot(root), root), nil)
	files := map[string]Size{}
	for pkg := range m.Module(root).packageDirs() {
		for _, name := range GoFiles(pkg) {
			if IsSourceName(filepath.Base(name)) && !isIgnored(name) {
				text, _ := os.ReadFile(name) // loading reports the error
				files[name] = handwrittenLines(text)
			}
		}
	}
	return files
}

// holdsSource reports whether file, which need not exist, would be a source file of mod.
func (mod *Module) holdsSource(file string) bool {
	if !IsSourceName(filepath.Base(file)) || !relpath.Within(mod.Dir, file) {
		return false
	}
	for dir := filepath.Dir(file); dir != filepath.Clean(mod.Dir); dir = filepath.Dir(dir) {
		if isSkipped(dir) || IsModule(dir) {
			return false
		}
	}
	return !readIgnores(nil, mod.Dir).match(filepath.Dir(file))
}

// IsSourceName reports whether go build considers a file with this base name.
func IsSourceName(name string) bool {
	isHidden := strings.HasPrefix(name, "_") || strings.HasPrefix(name, ".")
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && !isHidden
}

// generatedHeader matches the usual comment, and the variants of generators such as swag.
var generatedHeader = regexp.MustCompile(`(?i)\bgenerated\b[^\n]*\bDO NOT EDIT\b`)

var packageClause = regexp.MustCompile(`(?m)^package\s`)

// handwrittenLines returns the number of lines in a Go file, or 0 if it is generated or no build includes it.
func handwrittenLines(text []byte) Size {
	if clause := packageClause.FindIndex(text); clause != nil {
		if header := text[:clause[0]]; generatedHeader.Match(header) || needsToolTag(BuildConstraint(header)) {
			return 0
		}
	}
	return Size(bytes.Count(text, []byte("\n")))
}
