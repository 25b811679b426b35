package command

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file tells the cache of go test which files the program under test depends on. The cache
// knows only the packages that the test imports and the files that the test looks at. Without help,
// it would repeat an earlier pass after the program has changed.

// testModule is the root directory of the module that contains the test. It is computed at startup,
// before a test can change the working directory.
var testModule = moduleOf(".")

// moduleOf returns the root directory of the Go module that contains path, or "" if there is none.
func moduleOf(path string) string {
	dir, err := filepath.Abs(path)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// AsInput returns another spelling of an absolute path that starts with the root of the test's
// module, such as "/src/tests/../service/main.go". The cache of go test notices that a test has
// looked at a file only if the file's path starts that way.
func AsInput(path string) string {
	root, rootErr := filepath.EvalSymlinks(testModule)
	rel, err := filepath.Rel(root, path)
	if testModule == "" || rootErr != nil || err != nil {
		return path
	}
	return testModule + string(filepath.Separator) + rel
}

// touchedModules holds, as keys, the root directories of the modules whose files have already been
// registered with the cache of go test.
var touchedModules sync.Map

// touchModules makes the cache of go test depend on all files in the test's module, and on all
// files in the module that contains path. It walks each module only once.
func touchModules(path string) {
	for _, root := range []string{testModule, moduleOf(path)} {
		if _, isKnown := touchedModules.LoadOrStore(root, true); !isKnown && root != "" {
			touchTree(root, true)
		}
	}
}

// touchTree makes the cache of go test depend on the files below dir, apart from nested modules.
// The flag isRoot says that dir is the root of the module being walked. Listing each directory is
// enough, because the cache then checks the size and modification time of each entry.
func touchTree(dir string, isRoot bool) {
	entries, _ := os.ReadDir(AsInput(dir))
	if !isRoot && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "go.mod" }) {
		return
	}
	for _, e := range entries {
		switch path := filepath.Join(dir, e.Name()); {
		case e.Type()&fs.ModeSymlink != 0:
			if info, err := os.Stat(AsInput(path)); err == nil && info.IsDir() {
				// The link may form a cycle, so list the directory but do not descend into it.
				os.ReadDir(AsInput(path))
			}
		case e.IsDir() && !words.NonInputDir.MatchString(e.Name()):
			touchTree(path, false)
		}
	}
}

// touchSources makes the cache of go test depend on the source files of a program's packages that
// are in the main module, a workspace module or a replaced module. Other modules cannot change.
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
