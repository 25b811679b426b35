package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var linter = flag.String("linter", os.Getenv("DELIVERYLINT"), "the deliverylint binary to check, instead of this repository's")

// A verdict is what the linter says about the loss of messages, at a site or in a row.
type verdict string

const (
	safe    verdict = "safe"
	unsafe  verdict = "unsafe"
	unknown verdict = "unknown"
	unseen  verdict = "unseen" // the row has no site
)

type site struct {
	Rule, Category, File string
	Line                 int
	Verdict              verdict
	Suppressed           bool
	Reasons              []struct{ Code string }
}

func (s site) String() string {
	text := fmt.Sprintf("%s:%d: %s %s %s", s.File, s.Line, s.Rule, s.Verdict, s.Category)
	for _, r := range s.Reasons {
		text += " [" + r.Code + "]"
	}
	return text
}

// TestVerdicts checks all rows against the linter: one that loses a message must not be
// safe, and one that loses none must not be reported.
func TestVerdicts(t *testing.T) {
	t.Parallel()
	sites := sitesByRow(t, lintAll(t))
	counts := map[string]int{}
	for _, r := range rows {
		own, ok := sites[r.name()]
		if !ok {
			t.Errorf("%s is no exported function of a package in programs", r.name())
		}
		delete(sites, r.name())
		v, evidence := judge(r, own)
		outcome := "loses a message"
		if r.loses == never {
			outcome = "loses nothing"
		}
		summary := fmt.Sprintf("%s and is %s", outcome, v)
		counts[summary]++
		contradicts := v == safe && r.loses != never || v == unsafe && r.loses == never
		switch _, known := contradictions[r.name()]; {
		case contradicts && !known:
			t.Errorf("contradiction: %s %s: %v", r.name(), summary, evidence)
		case known && !contradicts:
			t.Errorf("%s %s: remove it from the known contradictions", r.name(), summary)
		default:
			t.Logf("%s %s: %v", r.name(), summary, evidence)
		}
	}
	for name := range sites {
		t.Errorf("%s is not in the table", name)
	}
	t.Logf("%d rows, of which %d are not executed: %v", len(rows), len(notExecuted), counts)
}

// judge returns the verdict on a row, and the sites that it rests on.
func judge(r row, sites []site) (verdict, []site) {
	// The rule that vouches for the row. Another one may report the loss, but its silence proves nothing.
	rule := "earlyack"
	switch r.from {
	case outbox:
		rule = "outboxrelay"
	case requests:
		rule = "publishoutsidetx"
	}
	var reported, own []site
	for _, s := range sites {
		switch {
		case s.Verdict == unsafe && !s.Suppressed && aboutLoss(s):
			reported = append(reported, s)
		case s.Rule == rule && (s.Verdict != unsafe || aboutLoss(s)):
			own = append(own, s)
		}
	}
	has := func(v verdict) bool { return slices.ContainsFunc(own, func(s site) bool { return s.Verdict == v }) }
	switch {
	case len(reported) > 0:
		return unsafe, reported
	case has(unsafe): // in a category that is off by default
		return unsafe, own
	case has(unknown):
		return unknown, own
	case has(safe):
		return safe, own
	}
	return unseen, nil
}

// aboutLoss reports whether an unsafe site claims that a message is lost, rather than repeated or reordered.
func aboutLoss(s site) bool {
	switch s.Rule {
	case "earlyack", "publishoutsidetx", "publishunconfirmed":
		return true
	}
	return strings.HasSuffix(s.Category, "mark-before-confirm") || strings.HasSuffix(s.Category, "mark-before-effect")
}

// lintAll returns the sites of all rows. Some settings of a client change the verdicts of
// its other uses in a module, so the rows with such an effect are linted apart from the rest.
func lintAll(t *testing.T) []site {
	tool := *linter
	if tool == "" {
		tool = filepath.Join(t.TempDir(), "deliverylint")
		if out, err := exec.Command("go", "build", "-C", "../..", "-o", tool, "./cmd/deliverylint").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return slices.Concat(
		lint(t, tool, copyModule(t, func(name string) bool { return name != "apart" })),
		lint(t, tool, copyModule(t, func(name string) bool { return name == "apart" || name == "env" || name == "store" })))
}

// copyModule returns a module with some of the packages in programs.
func copyModule(t *testing.T, include func(name string) bool) string {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	root, err := filepath.Abs("../..")
	check(err)
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(name)
		check(err)
		text = bytes.Replace(text, []byte("=> ../../"), fmt.Appendf(nil, "=> %q", root), 1)
		check(os.WriteFile(filepath.Join(dir, name), text, 0o666))
	}
	packages, err := os.ReadDir("programs")
	check(err)
	for _, p := range packages {
		if folder := filepath.Join("programs", p.Name()); include(p.Name()) {
			check(os.CopyFS(filepath.Join(dir, folder), os.DirFS(folder)))
		}
	}
	return dir
}

// lint returns the sites of a module, with the default settings.
func lint(t *testing.T, tool, dir string) []site {
	cmd := exec.Command(tool, "-C", dir, "-f", "json", "-sites", "./...")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v\n%s%s", err, &stderr, out)
	}
	var report struct{ Sites []site }
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}
	return report.Sites
}

// sitesByRow assigns the sites to the rows. The source of a row begins with its exported
// function, and includes the declarations up to the next one.
func sitesByRow(t *testing.T, sites []site) map[string][]site {
	files, err := filepath.Glob("programs/*/rows.go")
	if err != nil {
		t.Fatal(err)
	}
	byRow := map[string][]site{}
	for _, name := range files {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		current := ""
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && isRow(f) {
				current = file.Name.Name + "." + f.Name.Name
				byRow[current] = nil
			}
			first, last := positions.Position(d.Pos()).Line, positions.Position(d.End()).Line
			for _, s := range sites {
				if current != "" && s.File == filepath.ToSlash(name) && first <= s.Line && s.Line <= last {
					byRow[current] = append(byRow[current], s)
				}
			}
		}
	}
	return byRow
}

// isRow reports whether f is an exported function that takes a context.
func isRow(f *ast.FuncDecl) bool {
	if f.Recv != nil || !f.Name.IsExported() || f.Type.Params.NumFields() != 1 {
		return false
	}
	parameter, ok := f.Type.Params.List[0].Type.(*ast.SelectorExpr)
	return ok && parameter.Sel.Name == "Context"
}
