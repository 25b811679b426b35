package project

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/deliverylint/deliverylint"

// groups lists the folders in pipeline order. A package may import its own group
// and earlier ones.
var groups = []string{
	"internal/base", "internal/know", "internal/result", "internal/ir", "internal/front", "internal/program", "internal/query",
	"internal/check", "internal/fix", "analyzers", "internal/flowmap", "internal/compare", "internal/run", ".", "internal/cli",
	"analysistest", "plugin", "cmd", "test",
}

// groupOf returns the index of the group of pkg, or -1.
func groupOf(pkg string) int {
	return slices.IndexFunc(groups, func(group string) bool { return within(pkg, group) })
}

func within(pkg, folder string) bool { return pkg == folder || strings.HasPrefix(pkg, folder+"/") }

func TestImportsFollowThePipeline(t *testing.T) {
	for pkg, imports := range packages(t) {
		if groupOf(pkg) < 0 {
			t.Errorf("package %s is in no group", pkg)
			continue
		}
		for _, imp := range imports {
			if groupOf(imp) > groupOf(pkg) {
				t.Errorf("%s imports %s, which belongs to a later stage", pkg, imp)
			}
		}
	}
}

// TestIRIsTheBoundary checks that only code that needs SSA imports lowering.
func TestIRIsTheBoundary(t *testing.T) {
	needsSSA := []string{
		"internal/check/engine",     // runs the front end
		"internal/flowmap/pointsto", // traces objects on SSA
	}
	for pkg, imports := range packages(t) {
		if !within(pkg, "internal/front") && !slices.Contains(needsSSA, pkg) && slices.Contains(imports, "internal/front/lower") {
			t.Errorf("%s imports lowering; helpers on the IR belong below internal/ir", pkg)
		}
	}
}

// packages are the module's packages with what they import of it, tests left
// out.
func packages(t *testing.T) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return skip(name, d)
		case strings.HasSuffix(name, "_test.go") || !strings.HasSuffix(name, ".go"):
			return nil
		}
		pkg := filepath.ToSlash(filepath.Dir(name))
		found[pkg] = append(found[pkg], own(t, name)...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// skip leaves out hidden folders, test data and modules of their own.
func skip(name string, d fs.DirEntry) error {
	if name == "." {
		return nil
	}
	if strings.HasPrefix(d.Name(), ".") || d.Name() == "testdata" {
		return filepath.SkipDir
	}
	if _, err := os.Stat(filepath.Join(name, "go.mod")); err == nil {
		return filepath.SkipDir
	}
	return nil
}

// own are the imports of a file that are the module's.
func own(t *testing.T, name string) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, spec := range file.Imports {
		imp, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			t.Fatal(err)
		}
		if rel, ok := strings.CutPrefix(imp+"/", module+"/"); ok {
			list = append(list, path.Clean(rel))
		}
	}
	return list
}
