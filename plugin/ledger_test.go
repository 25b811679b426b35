package plugin

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/go/analysis"
)

func TestLedgerStamp(t *testing.T) {
	type run = map[digest]digest
	l := ledger{filepath.Join(t.TempDir(), "new", "ledger")}
	last := l.stamp(run{"a1": "x", "b1": ""})
	for _, step := range []struct {
		name    string
		before  func()
		run     run
		changes bool
	}{
		{"same run", nil, run{"a1": "x", "b1": ""}, false},
		{"edited package has other findings", nil, run{"a2": "y", "b1": ""}, false},
		{"edit undone", nil, run{"a1": "x", "b1": ""}, false},
		{"earlier sources have other findings", nil, run{"a2": "z", "b1": ""}, true},
		{"clean package gets a finding", nil, run{"a2": "z", "b1": "w"}, true},
		{"discarded", l.discard, run{"a2": "z", "b1": "w"}, true},
		{"damaged", func() { _ = os.WriteFile(l.file, []byte(`{"Stamp": "s`), 0o600) }, run{"a2": "z", "b1": "w"}, true},
	} {
		if step.before != nil {
			step.before()
		}
		stamp := l.stamp(step.run)
		if changed := stamp != last; changed != step.changes {
			t.Errorf("%s: stamp changed: %t, want %t", step.name, changed, step.changes)
		}
		last = stamp
	}

	var none ledger
	if none.stamp(run{"a1": "x"}) != none.stamp(run{"a2": "x", "b1": ""}) || none.stamp(run{"a1": "x"}) == none.stamp(run{"a1": "y"}) {
		t.Error("without a ledger, the stamp must depend on the findings alone")
	}
}

func TestBuildTags(t *testing.T) {
	dir := t.TempDir()
	other := filepath.Join(dir, "other.json")
	for file, text := range map[string]string{
		filepath.Join(dir, ".golangci.yml"): "version: \"2\"\nrun:\n  tests: false\n  build-tags: [a, b]\n",
		other:                               `{"run": {"build-tags": ["j"]}}`,
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for want, args := range map[string][]string{
		"a,b":     {"run"},
		"a,b,c,d": {"run", "--build-tags", "c", "--build-tags=d", "./..."},
		"j":       {"run", "-c", other},
	} {
		if got := strings.Join(readRun(filepath.Join(dir, "below"), args).buildTags(), ","); got != want {
			t.Errorf("buildTags(%q) = %q, want %q", args, got, want)
		}
	}
}

// Each configuration sets the name of its directory as a build tag.
func TestFindsConfiguration(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{"home", "repo", "repo/billing"} {
		file := filepath.Join(root, dir, ".golangci.yml")
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte("run: {build-tags: ["+filepath.Base(dir)+"]}"), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("HOME", filepath.Join(root, "home"))
	t.Setenv("USERPROFILE", filepath.Join(root, "home"))
	for _, test := range []struct{ dir, args, want string }{
		{"repo/cmd", "run", "repo"},
		{"repo", "run ./billing/...", "repo"},
		{"repo/cmd", "run ../billing/...", "billing"},
		{"repo/cmd", "run ../billing/pay.go ./...", "billing"},
		{"repo/cmd", "run --timeout 1m --fix -j4 ../billing", "billing"},
		{"repo/cmd", "run --path-prefix ../billing", "repo"},
		{"repo/cmd", "run ../../other/...", "home"},
		{"other", "run", "home"},
		{"repo", "run --no-config", ""},
		{"repo", "run --config=~/.golangci.yml", "home"},
		{"repo", "run -c billing/.golangci.yml", "billing"},
	} {
		tags := readRun(filepath.Join(root, test.dir), strings.Fields(test.args)).buildTags()
		if got := strings.Join(tags, ","); got != test.want {
			t.Errorf("%s in %s: got the configuration %q, want %q", test.args, test.dir, got, test.want)
		}
	}
}

func TestPassesWarningsOn(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":     {Data: []byte("module m\n")},
		"m.go":       {Data: []byte("package m\n\nimport `database/sql`\n\n//deliverylint:handler\nfunc F(db *sql.DB, a string) { db.Exec(`INSERT INTO t (a) VALUES ($1)`, a) }\n")},
		"schema.sql": {Data: []byte("CREATE TABLE t (a text DEFAULT 'x);\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	if _, err := (plugin{}).moduleAnalyzers(t.Context(), dir, readRun(dir, []string{"run"}), &stderr); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(stderr.String(), "deliverylint: warning: schema.sql:1: a quote or comment is not closed") {
		t.Errorf("standard error has %q", stderr.String())
	}
}

func TestFallsBackToPackages(t *testing.T) {
	t.Chdir(t.TempDir()) // no module
	p, err := New(nil)
	if err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	list, err := p.(plugin).analyzers([]string{"run"}, &stderr)
	if err != nil {
		t.Fatal(err)
	}
	if text := stderr.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "no go.mod") || !strings.Contains(text, "one package at a time") {
		t.Errorf("the notice is %q", text)
	}
	if !slices.ContainsFunc(list, func(a *analysis.Analyzer) bool { return len(a.Requires) > 0 }) {
		t.Error("no analyzer uses facts")
	}
}

func TestSelectsPlugin(t *testing.T) {
	const enabled = "linters: {default: none, enable: [deliverylint]}"
	for _, test := range []struct {
		config, args string
		want         bool
	}{
		{enabled, "", true},
		{enabled, "--fast-only", false},
		{enabled, "--fast-only=false", true},
		{enabled, "--enable-only govet,unused", false},
		{enabled, "-D govet,deliverylint", false},
		{"version: '2'", "", true},
		{"version: '2'", "--default none", false},
		{"linters: {default: none}", "", false},
		{"linters: {default: none}", "-Edeliverylint", true},
		{"linters: {default: all, disable: [deliverylint]}", "", false},
		{"linters: {disable: [deliverylint]}", "--enable-only=deliverylint", true},
		{"[linters]\nenable = ['deliverylint']", "--default none", true},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, ".golangci.yml"), []byte(test.config), 0o666); err != nil {
			t.Fatal(err)
		}
		if got := readRun(dir, strings.Fields(test.args)).selectsPlugin(); got != test.want {
			t.Errorf("%q with %q: got %v", test.config, test.args, got)
		}
	}
}

// Outside a module, an attempt to analyze prints a notice.
func TestAnalyzesOnlyWhenSelected(t *testing.T) {
	t.Chdir(t.TempDir())
	p, err := New(nil)
	if err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	if list, err := p.(plugin).analyzers([]string{"run", "--fast-only"}, &stderr); err != nil || len(list) == 0 || stderr.Len() > 0 {
		t.Errorf("with --fast-only: %d analyzers, %v, %q", len(list), err, stderr.String())
	}
	if _, err := p.(plugin).analyzers([]string{"run", "--timeout=1ns"}, &stderr); err == nil || !strings.Contains(err.Error(), "timeout of 1ns") {
		t.Errorf("with --timeout: %v", err)
	}
}
