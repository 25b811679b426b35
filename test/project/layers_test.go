package project

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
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
	"analysistest", "plugin", "nogo", "cmd", "test",
}

// groupOf returns the index of the group of pkg, or -1.
func groupOf(pkg string) int {
	return slices.IndexFunc(groups, func(group string) bool { return within(pkg, group) })
}

func within(pkg, folder string) bool { return pkg == folder || strings.HasPrefix(pkg, folder+"/") }

func TestImportsFollowThePipeline(t *testing.T) {
	for pkg, imports := range ownPackages(t) {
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
	for pkg, imports := range ownPackages(t) {
		if !within(pkg, "internal/front") && !slices.Contains(needsSSA, pkg) && slices.Contains(imports, "internal/front/lower") {
			t.Errorf("%s imports lowering; helpers on the IR belong below internal/ir", pkg)
		}
	}
}

// fixLayers lists the packages below internal/fix in order. Each may import only earlier ones, and
// the fixers of the rules come after all of them. "." is package fix itself.
var fixLayers = []string{"scaffold", "edit", ".", "origin", "facts", "fixtest", "rewrite", "txregion", "claim", "plan"}

func TestLayersOfFixes(t *testing.T) {
	layerOf := func(pkg string) int {
		return slices.IndexFunc(fixLayers, func(name string) bool { return pkg == path.Join("internal/fix", name) })
	}
	// plan asks for the size of the analyzed program.
	seesAnalysis := []string{"facts", "fixtest", "plan"}
	for pkg, imports := range ownPackages(t) {
		if !within(pkg, "internal/fix") {
			continue
		}
		if layerOf(pkg) < 0 && !isFixer(pkg) {
			t.Errorf("package %s is in no layer", pkg)
		}
		for _, imp := range imports {
			isAnalysis := within(imp, "internal/program") || within(imp, "internal/query") || within(imp, "internal/check")
			switch {
			case isAnalysis && !slices.Contains(seesAnalysis, path.Base(pkg)):
				t.Errorf("%s imports %s; ask package facts instead", pkg, imp)
			case isFixer(imp), !isFixer(pkg) && layerOf(imp) > layerOf(pkg):
				t.Errorf("%s imports %s, which belongs to a later layer", pkg, imp)
			}
		}
	}
}

func isFixer(pkg string) bool {
	return path.Dir(pkg) == "internal/fix" && strings.HasSuffix(pkg, "fix")
}

// TestFixersReadNoCallees checks that fixers do not work out for themselves what a call does.
func TestFixersReadNoCallees(t *testing.T) {
	readsCallee := regexp.MustCompile(`facts\.(Below|Callees|StaticCallee)\(|\.Decl\(`)
	// A relay calls the module's publisher, so its fixer reads that.
	readers := []string{"internal/fix/publishoutsidetxfix/accepted.go"}
	names, _ := filepath.Glob("internal/fix/*/*.go")
	if len(names) == 0 {
		t.Fatal("no fixers were found")
	}
	for _, name := range names {
		if !isFixer(filepath.ToSlash(filepath.Dir(name))) || slices.Contains(readers, filepath.ToSlash(name)) {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if call := readsCallee.Find(text); call != nil {
			t.Errorf("%s calls %s); ask package facts, or a rewrite that states the form it accepts", name, call)
		}
	}
}

// ownPackages are the module's packages with what they import of it, tests left
// out.
func ownPackages(t *testing.T) map[string][]string {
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
