package plugin

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/analyzers"
)

// TestSketches checks code that has neither a broker's client nor adapters. Each comment
// "BUG rule" needs a finding that says "looks like", and no other line may have one.
func TestSketches(t *testing.T) { checkSketches(t, "testdata/sketches", "plugin", "public analyzers") }

// TestWholeSketches checks the shapes that count only if the whole module is read.
func TestWholeSketches(t *testing.T) { checkSketches(t, "testdata/wholesketches", "plugin") }

// TestStubSketches checks stubs of a store. They count as writes only in a module that imports no database.
func TestStubSketches(t *testing.T) { checkSketches(t, "testdata/stubsketches", "plugin") }

func checkSketches(t *testing.T, dir string, drivers ...string) {
	t.Chdir(dir)
	t.Setenv("GOWORK", "off")
	pkgs, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax | packages.NeedModule}, "./...")
	if err != nil || packages.PrintErrors(pkgs) > 0 {
		t.Fatalf("the sketches do not load: %v", err)
	}
	p, err := New(nil)
	if err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	whole, err := p.(plugin).moduleAnalyzers(t.Context(), pkgs[0].Module.Dir, readRun(pkgs[0].Module.Dir, []string{"run"}), &stderr)
	if err != nil {
		t.Fatal(err)
	}
	var public []*analysis.Analyzer
	for _, rule := range analyzers.All() {
		public = append(public, rule.Analyzer)
	}
	want := markedBugs(pkgs)
	lists := map[string][]*analysis.Analyzer{"plugin": whole, "public analyzers": public}
	for _, name := range drivers {
		graph, err := checker.Analyze(lists[name], pkgs, nil)
		if err != nil {
			t.Fatal(err)
		}
		missed := slices.Clone(want)
		for _, act := range graph.Roots {
			if act.Err != nil {
				t.Errorf("%s: %v", name, act.Err)
			}
			for _, d := range act.Diagnostics {
				pos := act.Package.Fset.Position(d.Pos)
				rule, _, _ := strings.Cut(d.Category, "/")
				bug := fmt.Sprintf("%s:%d %s", act.Package.Name, pos.Line, rule)
				isExpected := slices.Contains(want, bug) && strings.Contains(d.Message, "looks like") && len(d.SuggestedFixes) == 0
				if !isExpected && !isOptional(d) {
					t.Errorf("%s: unexpected %s: %s", name, bug, d.Message)
				}
				missed = slices.DeleteFunc(missed, func(s string) bool { return s == bug })
			}
		}
		if len(missed) > 0 {
			t.Errorf("%s: missed %q", name, missed)
		}
	}
}

// isOptional reports whether d is off by default. A public analyzer reports all its categories.
func isOptional(d analysis.Diagnostic) bool {
	category := d.Category[strings.LastIndexByte(d.Category, '/')+1:]
	return slices.ContainsFunc(analyzers.All(), func(r analyzers.Rule) bool { return slices.Contains(r.Optional, category) })
}

func markedBugs(pkgs []*packages.Package) (bugs []string) {
	for _, pkg := range pkgs {
		for _, comment := range pkg.Syntax[0].Comments {
			if rule, ok := strings.CutPrefix(strings.TrimSpace(comment.Text()), "BUG "); ok {
				bugs = append(bugs, fmt.Sprintf("%s:%d %s", pkg.Name, pkg.Fset.Position(comment.Pos()).Line, rule))
			}
		}
	}
	return bugs
}
