package compat

import (
	"go/token"
	"path/filepath"
	"slices"
	"testing"

	"github.com/golangci/plugin-module-register/register"
	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/analysistest"
	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/analyzers/assignstate"
	"github.com/deliverylint/deliverylint/analyzers/checkthenact"
	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/plugin"
)

// These declarations must keep compiling. Cases.Fixes is not run, because it
// compares the text of fixes, which may change.
var (
	_ register.NewPlugin                                = plugin.New
	_ func(string) (*analysistest.Cases, error)         = analysistest.Load
	_ func(string) func(*testing.T) *analysistest.Cases = analysistest.Once
	_ func(*analysistest.Cases, *testing.T)             = (*analysistest.Cases).Fixes
)

func TestAnalyzers(t *testing.T) {
	t.Chdir(copyService(t, "service"))
	pkgs, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax | packages.NeedModule}, "./...")
	if err != nil || packages.PrintErrors(pkgs) > 0 {
		t.Fatalf("loading the service: %v", err)
	}
	// reports returns the diagnostics of the analyzers as "package rule/category".
	reports := func(list []*analysis.Analyzer) []string {
		graph, err := checker.Analyze(list, pkgs, nil)
		if err != nil {
			t.Fatal(err)
		}
		var found []string
		for _, action := range graph.Roots {
			if action.Err != nil {
				t.Fatal(action.Err)
			}
			for _, d := range action.Diagnostics {
				found = append(found, action.Package.Name+" "+d.Category)
			}
		}
		return found
	}

	var plain, constructed []*analysis.Analyzer
	all := analyzers.All()
	for _, want := range []analyzers.Rule{
		{Name: assignstate.Name, Doc: assignstate.Doc, Analyzer: assignstate.Analyzer, New: assignstate.New},
		{Name: checkthenact.Name, Doc: checkthenact.Doc, Analyzer: checkthenact.Analyzer, New: checkthenact.New},
		{Name: earlyack.Name, Doc: earlyack.Doc, Analyzer: earlyack.Analyzer, New: earlyack.New},
		{Name: missinginbox.Name, Doc: missinginbox.Doc, Analyzer: missinginbox.Analyzer, New: missinginbox.New},
		{Name: publishoutsidetx.Name, Doc: publishoutsidetx.Doc, Analyzer: publishoutsidetx.Analyzer, New: publishoutsidetx.New},
	} {
		i := slices.IndexFunc(all, func(r analyzers.Rule) bool { return r.Name == want.Name })
		if i < 0 || all[i].Analyzer != want.Analyzer || all[i].Doc != want.Doc || want.Analyzer.Name != want.Name {
			t.Fatalf("analyzers.All disagrees with package %s", want.Name)
		}
		for _, category := range all[i].Optional {
			if tier := all[i].Tier[category]; tier != "warning" && tier != "error" {
				t.Errorf("%s/%s has tier %q", want.Name, category, tier)
			}
		}
		plain = append(plain, want.Analyzer)
		constructed = append(constructed, want.New(want.Analyzer.Requires[0]))
	}

	for name, list := range map[string][]*analysis.Analyzer{"Analyzer": plain, "New": constructed, "plugin": pluginAnalyzers(t)} {
		got := reports(list)
		for _, want := range []string{
			"consumer checkthenact/claim-ignored", "consumer earlyack/auto-ack",
			"payments assignstate/unguarded", "payments missinginbox/no-dedupe", "payments publishoutsidetx/after-commit",
		} {
			if !slices.Contains(got, want) {
				t.Errorf("%s: %q is not among %q", name, want, got)
			}
		}
		if on := slices.Contains(got, "orders publishoutsidetx/dual-write"); on == (name == "plugin") {
			t.Errorf("%s: dual-write reported: %t; only the plugin's settings turn it off", name, on)
		}
	}
}

// pluginAnalyzers configures the plugin as golangci-lint does.
func pluginAnalyzers(t *testing.T) []*analysis.Analyzer {
	t.Helper()
	newPlugin, err := register.GetPlugin("deliverylint")
	if err != nil {
		t.Fatal(err)
	}
	p, err := newPlugin(map[string]any{
		"rules":     map[string]any{"publishoutsidetx/dual-write": "off"},
		"functions": []any{map[string]any{"name": "example.org/bus.Send", "kind": "publish"}},
		"types":     []any{map[string]any{"name": "example.org/store.Tx", "class": "tx"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	list, err := p.BuildAnalyzers()
	if err != nil || p.GetLoadMode() != register.LoadModeTypesInfo {
		t.Fatalf("load mode %q, error %v", p.GetLoadMode(), err)
	}
	return list
}

// TestPluginBaseline checks the plugin's setting baseline, which names a file that the command wrote.
func TestPluginBaseline(t *testing.T) {
	t.Chdir(copyDir(t, "testdata/v12/mono"))
	for file, exists := range map[string]bool{"workspace.yml": true, "missing.yml": false} {
		if _, err := plugin.New(map[string]any{"baseline": file}); (err == nil) != exists {
			t.Errorf("baseline: %s: got the error %v", file, err)
		}
	}
}

func TestAnalysistest(t *testing.T) {
	dir := copyService(t, "analysistest/testdata")
	t.Chdir(dir)
	analysistest.Handlers(t, dir, "./consumer")

	cases := analysistest.Once(publishoutsidetx.Name)(t)
	cases.Run(t)
	cases.Wording(t)
	cases.SameBytes(t, 2)
	found, err := cases.Findings()
	if err != nil || len(found) == 0 {
		t.Fatalf("Findings returned %d findings and error %v", len(found), err)
	}
	f := found[0]
	got := []string{f.Name(), f.Rule, f.Category, string(f.Tier), string(f.Evidence), f.Package, f.Function, f.Callee, f.Fingerprint}
	want := []string{
		"publishoutsidetx/after-commit", "publishoutsidetx", "after-commit", "warning", "proven",
		"example.org/service/publishoutsidetx", "(*Service).Place",
		"Ch.Publish", "2bb9723f389fa380c107fc2eab4b29a6",
	}
	if !slices.Equal(got, want) {
		t.Errorf("first finding:\n got %q\nwant %q", got, want)
	}
	last := f.Flow[len(f.Flow)-1]
	for _, pos := range []token.Position{f.Pos, f.End, last.Pos} {
		if filepath.Base(pos.Filename) != "orders.go" || pos.Line != 28 {
			t.Errorf("position %s, want orders.go:28", pos)
		}
	}
	if f.Message == "" || last.Message == "" || !last.Crash || len(f.Fixes) > 0 || f.Overwrite != nil {
		t.Errorf("first finding: %+v", f)
	}
}
