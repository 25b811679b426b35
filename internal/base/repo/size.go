package repo

import (
	"bytes"
	"os"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// LargeLines is the number of handwritten lines above which a module is large.
const LargeLines = 40_000

// IsLarge reports whether the module at dir, with the shared modules that it imports, has more than
// [LargeLines] lines of Go outside tests and generated files.
//
// It reads the work tree under all build tags. So the answer is the same for every driver and package
// pattern, and for both revisions of a comparison.
func (m *Model) IsLarge(dir string) bool { return memo.Get(&m.large, dir, m.findLarge) }

func (m *Model) findLarge(dir string) bool {
	if !IsModule(dir) {
		return false
	}
	service, lines := m.Module(dir), 0
	for _, root := range m.Inputs(dir) {
		isForeign := func(r Replacement) bool { return r.Dir == root && !service.Shares(r) }
		if slices.ContainsFunc(service.replaced, isForeign) {
			continue
		}
		for pkg := range m.Module(root).packageDirs() {
			for _, name := range GoFiles(pkg) {
				lines += handwrittenLines(name)
			}
			if lines > LargeLines {
				return true
			}
		}
	}
	return false
}

// generatedHeader matches the usual comment, and the variants of generators such as swag.
var generatedHeader = regexp.MustCompile(`(?i)\bgenerated\b[^\n]*\bDO NOT EDIT\b`)

var packageClause = regexp.MustCompile(`(?m)^package\s`)

// handwrittenLines returns the number of lines in a Go file, or 0 if it is generated or cannot be read.
func handwrittenLines(name string) int {
	text, _ := os.ReadFile(name) // loading reports the error
	if clause := packageClause.FindIndex(text); clause != nil && generatedHeader.Match(text[:clause[0]]) {
		return 0
	}
	return bytes.Count(text, []byte("\n"))
}
