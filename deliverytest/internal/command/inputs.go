package command

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file tells the cache of go test what a program depends on. That cache knows only the files
// which the test itself has imported or looked at, and would otherwise repeat a pass after a change.

// testModule is found before a test can change the directory.
var testModule = moduleOf(".")

// moduleOf returns the root of the module that holds a file or directory, or "".
func moduleOf(path string) string {
	dir, err := filepath.Abs(path)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// AsInput returns a name for an absolute path that starts in the module of the test, since the cache ignores all others.
func AsInput(path string) string {
	root, rootErr := filepath.EvalSymlinks(testModule)
	rel, err := filepath.Rel(root, path)
	if testModule == "" || rootErr != nil || err != nil {
		return path
	}
	return testModule + string(filepath.Separator) + rel
}

// touchedModules holds the roots of the modules that have been looked at.
var touchedModules sync.Map

// touchModules looks at all files in the module of the test, and in the one that holds path.
func touchModules(path string) {
	for _, root := range []string{testModule, moduleOf(path)} {
		if _, isKnown := touchedModules.LoadOrStore(root, true); !isKnown && root != "" {
			touchTree(root, true)
		}
	}
}

// touchTree only lists each directory, since the cache then checks the size and time of each entry.
func touchTree(dir string, isRoot bool) {
	entries, _ := os.ReadDir(AsInput(dir))
	if !isRoot && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "go.mod" }) {
		return
	}
	for _, e := range entries {
		switch path := filepath.Join(dir, e.Name()); {
		case e.Type()&fs.ModeSymlink != 0:
			if info, err := os.Stat(AsInput(path)); err == nil && info.IsDir() {
				os.ReadDir(AsInput(path)) // it may lead back, so what is below is left out
			}
		case e.IsDir() && !words.NonInputDir.MatchString(e.Name()):
			touchTree(path, false)
		}
	}
}

// touchSources looks at the sources of a program, which may be in further modules.
func touchSources(packages []listedPackage) {
	for _, p := range packages {
		if !p.Module.Main && p.Module.Replace == nil {
			continue
		}
		os.Stat(AsInput(p.Module.GoMod))
		for _, name := range slices.Concat([]string{"."}, p.GoFiles, p.CgoFiles, p.EmbedFiles) {
			os.Stat(AsInput(filepath.Join(p.Dir, name)))
		}
	}
}
