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

// layers says which of the module's own packages a package may import; * stands
// for one folder. Imports go downward only, and a package that is not listed
// belongs nowhere.
func layers() map[string][]string {
	table := map[string][]string{
		"internal/yamlfile":   {"internal/textfile"},
		"internal/relpath":    {},
		"internal/atomicfile": {},
		"internal/catalog":    {"internal/yamlfile"},
		"internal/sqltext":    {},
		"internal/limit":      {},
		"internal/verdict":    {"internal/limit"},
		"internal/finding":    {"internal/directive"},
		"internal/generated":  {},
		"internal/memo":       {},
		"internal/cache":      {},
		"internal/load":       {"internal/cache", "internal/generated"},
		"internal/textfile":   {},
		"internal/migration":  {"internal/sqltext", "internal/textfile"},
		"internal/changes":    {},
		"internal/directive":  {},
		"internal/baseline":   {"internal/yamlfile", "internal/finding"},
		"internal/fix":        {"internal/atomicfile", "internal/catalog", "internal/sqltext", "internal/finding", "internal/verdict"},
		"internal/docgen":     {},
		"internal/scaffold":   {"internal/atomicfile"},
		"internal/report":     {".", "internal/relpath"},
		"analyzers/*":         {"internal/fix", "internal/engine", "internal/catalog", "internal/sqltext", "internal/finding"},
		"analyzers":           {"analyzers/*", "internal/fix", "internal/engine", "internal/catalog", "internal/finding"},
		"analysistest":        {"analyzers", "internal/fix", "internal/load", "internal/engine", "internal/catalog", "internal/finding"},
		"internal/settings":   {"internal/textfile", "internal/yamlfile", "analyzers", "internal/engine", "internal/catalog", "internal/finding"},
		"test/servers":        {},
		"test/internal/build": {},
		"test/score":          {"test/internal/build"},
		"test/snapshot":       {"test/internal/build"},
		"internal/enginetest": {"internal/catalog"},
		"plugin":              {"analyzers", "internal/settings", "internal/catalog"},
		"internal/runner": {
			"analyzers", "internal/baseline", "internal/cache", "internal/catalog", "internal/changes", "internal/finding", "internal/fix",
			"internal/load", "internal/relpath", "internal/scaffold", "internal/settings", "internal/textfile", "internal/verdict", "internal/yamlfile",
		},
		".": {"internal/finding", "internal/fix", "internal/limit", "internal/runner", "internal/verdict"},
		"internal/driver": {
			".", "internal/relpath", "internal/atomicfile", "internal/cache", "internal/runner",
			"analyzers", "internal/fix", "internal/load", "internal/report", "internal/engine", "internal/catalog",
			"internal/directive", "internal/finding", "internal/docgen", "internal/settings", "internal/scaffold", "internal/baseline", "internal/changes",
		},
		"cmd/deliverylint": {"internal/driver"},
	}
	below := []string{
		"internal/catalog", "internal/directive", "internal/generated", "internal/limit", "internal/memo",
		"internal/migration", "internal/sqltext", "internal/textfile", "internal/verdict",
	}
	for _, stage := range stages() {
		if stage == "internal/paths" { // earlier stages know nothing of findings or fixes
			below = append(below, "internal/finding", "internal/fix")
		}
		table[stage] = slices.Clone(below)
		below = append(below, stage)
	}
	table["internal/fix/txregion"] = []string{"internal/catalog", "internal/fix", "internal/ssax"}
	table["internal/fix/claim"] = []string{"internal/finding", "internal/fix", "internal/fix/txregion"}
	table["analyzers/*"] = append(table["analyzers/*"], "internal/fix/txregion", "internal/fix/claim")
	for _, client := range []string{"analyzers", "analyzers/*", "analysistest", "internal/driver", "internal/runner", "internal/enginetest"} {
		table[client] = slices.Concat(table[client], stages(), []string{"internal/limit", "internal/verdict"})
	}
	table["internal/wire"] = append(stages(), "internal/atomicfile", "internal/catalog", "internal/fix", "internal/load", "internal/scaffold")
	table["internal/driver"] = append(table["internal/driver"], "internal/wire")
	table["internal/deployment"] = []string{"internal/textfile", "internal/yamlfile"}
	table["internal/pointsto"] = append(stages(), "internal/catalog", "internal/deployment", "internal/limit")
	table["internal/flowmap"] = slices.Concat(below, []string{"internal/deployment", "internal/pointsto", "internal/relpath"})
	table["internal/mapreport"] = []string{"internal/flowmap"}
	table["internal/runner"] = append(table["internal/runner"], "internal/flowmap")
	table["internal/driver"] = append(table["internal/driver"], "internal/flowmap", "internal/mapreport")
	return table
}

// stages returns the packages of the engine in pipeline order. A stage may
// import only the stages before it.
func stages() []string {
	return []string{
		"internal/heuristic", "internal/ir", "internal/cfg", "internal/ssax", "internal/defs", "internal/lower",
		"internal/callgraph", "internal/valueflow", "internal/summary", "internal/handlers", "internal/store",
		"internal/model", "internal/producer", "internal/paths", "internal/guard", "internal/recovery", "internal/facts",
		"internal/explain", "internal/engine", "internal/check",
	}
}

func TestImportsGoDownward(t *testing.T) {
	table := layers()
	for pkg, imports := range packages(t) {
		layer, ok := layerOf(table, pkg)
		if !ok {
			t.Errorf("package %s is in no layer", pkg)
			continue
		}
		for _, imp := range imports {
			target, _ := layerOf(table, imp)
			if !slices.Contains(table[layer], target) {
				t.Errorf("%s imports %s: not a layer below it", pkg, imp)
			}
		}
	}
}

// TestLayersHaveNoCycle keeps the table itself honest.
func TestLayersHaveNoCycle(t *testing.T) {
	table := layers()
	acyclic := map[string]bool{}
	var visit func(layer string, above []string)
	visit = func(layer string, above []string) {
		if acyclic[layer] {
			return
		}
		if slices.Contains(above, layer) {
			t.Fatalf("layers go round: %s", strings.Join(append(above, layer), " -> "))
		}
		for _, below := range table[layer] {
			if _, ok := table[below]; !ok {
				t.Errorf("%s lists %s, which is no layer", layer, below)
			}
			visit(below, append(slices.Clone(above), layer))
		}
		acyclic[layer] = true
	}
	for layer := range table {
		visit(layer, nil)
	}
}

func layerOf(table map[string][]string, pkg string) (string, bool) {
	if _, ok := table[pkg]; ok {
		return pkg, true
	}
	for layer := range table {
		if ok, err := path.Match(layer, pkg); ok && err == nil {
			return layer, true
		}
	}
	return "", false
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
