package plugin

import (
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/golangci/plugin-module-register/register"
	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/analysistest"

	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestRegistered(t *testing.T) {
	make, err := register.GetPlugin("deliverylint")
	if err != nil {
		t.Fatal(err)
	}
	p, err := make(nil)
	if err != nil {
		t.Fatal(err)
	}
	if p.GetLoadMode() != register.LoadModeTypesInfo {
		t.Errorf("load mode %s", p.GetLoadMode())
	}
	list, err := p.BuildAnalyzers()
	if err != nil {
		t.Fatal(err)
	}
	if err := analysis.Validate(list); err != nil {
		t.Error(err)
	}
}

// object is a mapping as golangci-lint gives it.
type object = map[string]any

func TestSettingsAreStrict(t *testing.T) {
	t.Chdir(t.TempDir())
	for want, conf := range map[string]any{
		part + ": unknown key colour":                   object{"colour": "red"},
		part + ": no rule x":                            object{"rules": object{"x": "off"}},
		part + `: publishoutsidetx: unknown value "no"`: object{"rules": object{"publishoutsidetx": "no"}},
		part + ": functions: a list of entries":         object{"functions": object{"(example": "x"}},
		part + ": functions: an entry without a name":   object{"functions": []any{object{"kind": "publish"}}},
		part + ": types: a.T stands twice":              object{"types": []any{object{"name": "a.T", "class": "tx"}, object{"name": "a.T", "class": "db"}}},
		part + ": kind: unknown value":                  object{"functions": []any{object{"name": "a.F", "kind": "publsh"}}},
		part + ": a mapping is wanted":                  []any{"publishoutsidetx"},
	} {
		_, err := New(conf)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("New(%v) = %v, want one line about %q", conf, err, want)
		}
	}
}

func TestDocumentKeepsNames(t *testing.T) {
	entry := object{"delivery": "required"}
	const want = `{"topics":{"Orders.Placed":{"delivery":"required"}}}`
	changed := object{"topics": object{"orders": object{"placed": entry}}}
	list := object{"topics": []any{object{"name": "Orders.Placed", "delivery": "required"}}}
	for name, c := range map[string]struct{ conf, written any }{
		"mapping":      {changed, object{"topics": object{"Orders.Placed": entry}}},
		"list":         {list, nil},
		"another file": {list, object{"topics": object{"Other": entry}}},
	} {
		if got, err := document(c.conf, c.written); err != nil || string(got) != want {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, want)
		}
	}
}

// TestStamp: what golangci-lint keeps results by changes with the settings and with
// the file.
func TestStamp(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	names := func(conf any) string {
		p, err := New(conf)
		if err != nil {
			t.Fatal(err)
		}
		list, err := p.BuildAnalyzers()
		if err != nil {
			t.Fatal(err)
		}
		if err := analysis.Validate(list); err != nil {
			t.Error(err)
		}
		effects := list[1].Requires[0].Name
		return list[len(list)-1].Name + effects
	}
	write("go.mod", "module m\n")
	without, again := names(nil), names(nil)
	given := names(object{"paths": object{"exclude": []any{"gen"}}})
	write(".deliverylint.yml", "paths:\n  exclude: [gen]\n")
	file := names(nil)
	if without != again || without == given || without == file {
		t.Errorf("%s, %s with settings, %s with a file", without, given, file)
	}
}

func TestUnmatchedRequirementFails(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("DELIVERYLINT_CACHE", t.TempDir())
	for name, text := range map[string]string{"go.mod": "module m\n", "m.go": "package m\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p, err := New(object{"require": object{"guarded": []any{"orders.status"}}})
	if err != nil {
		t.Fatal(err)
	}
	_, err = p.(plugin).analyzers([]string{"run"}, t.Output())
	if want := part + ": require: guarded orders.status matches nothing"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// TestFindings runs the plugin's analyzers over a few packages, with what one
// package says of itself carried to the next.
func TestFindings(t *testing.T) {
	p, err := New(object{
		"rules":     object{"publishoutsidetx/before-write": "off"},
		"functions": []any{object{"name": "example.com/none.Count", "kind": "notify"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	list, err := p.BuildAnalyzers()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range list {
		if a.Name == "publishoutsidetx" {
			analysistest.Run(t, analysistest.TestData(), a, "shop/orders")
		}
	}
}

// TestFoldedHelpers checks that a helper's finding in one package stands for that in another only if both are shown.
func TestFoldedHelpers(t *testing.T) {
	for args, want := range map[string]int{"run": 1, "run --timeout 1m ./...": 1, "run .": 2, "run ./a/...": 2, "run a.go": 2} {
		m := &shares.Module{Findings: map[string][]finding.Finding{}}
		for _, file := range []string{"a/x.go", "a/y.go", "b/x.go"} {
			m.Findings[file] = []finding.Finding{{Pos: token.Position{Filename: file}, Cause: finding.Helper{Function: "settle"}}}
		}
		m.FoldHelpers(!lintRun{args: strings.Fields(args)}.namesPackages(t.TempDir()))
		if len(m.Findings) != want {
			t.Errorf("%s: got findings in %d files, want %d", args, len(m.Findings), want)
		}
	}
}

// TestWithheldAreCounted checks that a run says how many findings it withholds, with and without a baseline.
func TestWithheldAreCounted(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("DELIVERYLINT_CACHE", t.TempDir())
	t.Setenv("GOLANGCI_LINT_CACHE", t.TempDir())
	const source = `package m

import "database/sql"

type Publisher interface{ Publish(topic, id string) error }

func Place(db *sql.DB, bus Publisher, id string) error {
	if _, err := db.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return bus.Publish("placed", id)
}
`
	for name, text := range map[string]string{"go.mod": "module m\n", "m.go": source, "known.yml": "version: 1\nfindings: []\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, conf := range []object{{"doubtful": "withhold"}, {"doubtful": "withhold", "baseline": "known.yml"}, {"doubtful": "show"}} {
		p, err := New(conf)
		if err != nil {
			t.Fatal(err)
		}
		var stderr strings.Builder
		if _, err := p.(plugin).analyzers([]string{"run"}, &stderr); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(stderr.String(), "1 low-confidence finding hidden") != (conf["doubtful"] == "withhold") {
			t.Errorf("%v: standard error: %s", conf, &stderr)
		}
	}
}
