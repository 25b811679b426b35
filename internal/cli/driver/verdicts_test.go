package driver

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

type siteReport struct {
	Findings []struct{ Rule string }
	Verdicts verdict.Totals
	Warnings []string
	Sites    []struct {
		Rule, Verdict, File string
		Line                int
		Suppressed          bool
		Reasons             []struct{ Code, Detail, Advice string }
	}
}

// lintSites writes the files to a new directory and returns all of their sites.
func lintSites(t *testing.T, files map[string]string) siteReport {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	code, out, errs := run(t, Env{Dir: dir}, "-sites", "-f", "json")
	var r siteReport
	if err := json.Unmarshal([]byte(out), &r); err != nil || code == exitFailed {
		t.Fatalf("exit code %d, %v\n%s%.2000s", code, err, errs, out)
	}
	if len(r.Findings) != r.Verdicts.Unsafe {
		t.Errorf("%d unsafe sites, but the findings are %v", r.Verdicts.Unsafe, r.Findings)
	}
	return r
}

// at returns the codes and the first advice of a rule's site. The codes are "none" if
// there is no site, and "accepted" if it is suppressed.
func (r siteReport) at(rule, file string, line int) (codes, advice string) {
	for _, s := range r.Sites {
		if s.Rule != rule || s.File != file || s.Line != line {
			continue
		}
		if s.Suppressed {
			return "accepted", ""
		}
		var list []string
		for _, why := range s.Reasons {
			list = append(list, why.Code)
		}
		return strings.Join(list, ","), s.Reasons[0].Advice
	}
	return "none", ""
}

// limitCases returns a package that exceeds three limits.
func limitCases() string {
	var b strings.Builder
	b.WriteString("package limits\nimport . \"example.com/shop/env\"\n")
	for i := range limit.CallDepth.Max() + 1 {
		fmt.Fprintf(&b, "func h%d() error { return h%d() }\n", i, i+1)
	}
	fmt.Fprintf(&b, "func h%d() error { return Bus.Send(\"paid\") }\n", limit.CallDepth.Max()+1)
	b.WriteString("//advice\nfunc deep() error { return h0() }\nfunc Deep() error {\nPay()\nreturn deep() // want publishoutsidetx limit/call-depth finding\n}\n")

	for i := range limit.Implementations.Max() + 1 {
		fmt.Fprintf(&b, "var T%d = I{func() error { return Bus.Send(\"paid\") }}\n", i)
	}
	b.WriteString("type I struct {\n//advice\nDo func() error\n}\nfunc Wide(i I) error {\nPay()\nreturn i.Do() // want publishoutsidetx limit/implementations finding\n}\n")

	// Each conditional defer doubles the number of states.
	b.WriteString("func States(c []bool) error {\nif len(c) == 0 { return Pay() }\n")
	for i := range bits.Len(uint(limit.PathStates.Max())) {
		fmt.Fprintf(&b, "if c[%d] { defer func() { _ = c }() }\n", i)
	}
	b.WriteString("return Bus.Send(\"x\") // want publishoutsidetx limit/path-states\n}\n")
	return b.String()
}

// TestVerdicts checks the sites of testdata/verdicts.txtar before and after following
// the advice that the command prints for them.
func TestVerdicts(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/verdicts.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"limits/limits.go": limitCases()}
	for _, f := range archive.Files {
		files[f.Name] = string(f.Data)
	}
	before := lintSites(t, files)
	if got := strings.Join(before.Warnings, "\n"); strings.Count(got, "analysis limit") != 1 || !strings.Contains(got, "not all paths were checked in ") {
		t.Errorf("want one warning about all limits, got:\n%s", got)
	}

	config := map[string]yaml.MapSlice{}
	addSettings := func(text string) {
		var more map[string]yaml.MapSlice
		if err := yaml.Unmarshal([]byte(text), &more); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		for key, items := range more {
			config[key] = append(config[key], items...)
		}
	}
	addSettings(files[".deliverylint.yml"])
	addSettings(files["manual.yml"])
	type expectation struct {
		rule, file, want string
		line             int
	}
	var later []expectation
	for _, name := range slices.Sorted(maps.Keys(files)) {
		lines := strings.Split(files[name], "\n")
		for i, line := range lines {
			_, comment, ok := strings.Cut(line, "// want ")
			if !ok {
				continue
			}
			want := strings.Fields(comment)
			got, advice := before.at(want[0], name, i+1)
			if got != want[1] {
				t.Errorf("%s:%d: got %s, want %s", name, i+1, got, want[1])
			}
			if got != want[1] || len(want) == 2 {
				continue
			}
			later = append(later, expectation{want[0], name, want[2], i + 1})
			if len(want) > 3 {
				continue
			}
			snippet := strings.Split(advice, "`")[1]
			if !strings.HasPrefix(snippet, "//") {
				addSettings(strings.NewReplacer("func: N", "func: 0", "STATEMENT", `"INSERT INTO orders (id) VALUES ($0)"`).Replace(snippet))
				continue
			}
			for j := i; j >= 0; j-- {
				if strings.TrimSpace(lines[j]) == "//advice" {
					lines[j] = snippet
					break
				}
			}
		}
		files[name] = strings.ReplaceAll(strings.Join(lines, "\n"), "//later ", "")
	}
	data, err := yaml.Marshal(config)
	if err != nil {
		t.Fatal(err)
	}
	files[".deliverylint.yml"] = string(data)
	after := lintSites(t, files)
	for _, e := range later {
		if got, _ := after.at(e.rule, e.file, e.line); got != e.want {
			t.Errorf("%s:%d: after following the advice, got %s, want %s", e.file, e.line, got, e.want)
		}
	}
}
