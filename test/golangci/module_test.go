package golangci

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// layered returns a runner for a module whose findings depend on importers and migrations.
// It has its own caches, and ineffassign stands for the other linters.
func (r *runner) layered(t *testing.T) *runner {
	t.Helper()
	archive, err := txtar.ParseFile("../../cmd/deliverylint/testdata/vet_module.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	l := r.withEmptyCaches(t)
	l.dir = t.TempDir()
	// The standard library has the Makefile's flags, so it is compiled already. The other packages
	// get a unique flag without effect, or go vet would replay the file names of an earlier copy.
	l.env = append(l.env, "GOFLAGS=-mod=mod -trimpath -gcflags=all=-D="+rand.Text()+" -gcflags=std=-dwarf=false")
	if err := os.CopyFS(l.dir, files); err != nil {
		t.Fatal(err)
	}
	l.write(t, ".golangci.yml", strings.Replace(fmt.Sprintf(config, ""), "nolintlint]", "nolintlint, ineffassign]", 1))
	return l
}

func (r *runner) withEmptyCaches(t *testing.T) *runner {
	cold := *r
	cold.env = append(slices.Clone(r.env), "GOLANGCI_LINT_CACHE="+t.TempDir(), "DELIVERYLINT_CACHE="+t.TempDir())
	return &cold
}

func (r *runner) replace(t *testing.T, name, old, text string) {
	t.Helper()
	before := r.read(t, name)
	if !strings.Contains(before, old) {
		t.Fatalf("no %q in %s", old, name)
	}
	r.write(t, name, strings.Replace(before, old, text, 1))
}

// command runs a program in the module, and returns its output whatever the exit code.
func (r *runner) command(t *testing.T, name string, args ...string) (stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = r.dir, r.env, &out, &errs
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return out.String(), errs.String()
}

// suggestion matches the sentence that a driver adds to a message, and the name after it.
var suggestion = regexp.MustCompile(`(?m)\. To fix it, .*deliverylint -(?:fix|plan) .*( \(\S+\))$`)

func withoutSuggestions(text string) string { return suggestion.ReplaceAllString(text, "$1") }

func sortedLines(text string) string { return strings.Join(slices.Sorted(strings.Lines(text)), "") }

// lintLines returns golangci-lint's issues in the command's format, and how many packages it analyzed.
func (r *runner) lintLines(t *testing.T, args ...string) (lines, analyzed string) {
	t.Helper()
	list, log := r.issues(t, args...)
	for _, i := range list {
		lines += fmt.Sprintf("%s:%d:%d: %s\n", i.Pos.Filename, i.Pos.Line, i.Pos.Column, i.Text)
	}
	return sortedLines(lines), regexp.MustCompile(`analyzing \d+/\d+`).FindString(log)
}

func (r *runner) vetLines(t *testing.T, flags ...string) string {
	t.Helper()
	_, errs := r.command(t, "go", slices.Concat([]string{"vet", "-vettool=" + r.own}, flags, []string{"./..."})...)
	return sortedLines(errs)
}

// edits checks after each edit that both drivers, with the caches of all earlier runs, report
// what they do without caches, which is what the command reports.
func (r *runner) edits(t *testing.T) {
	r = r.layered(t)
	const all = "analyzing 5/5"
	original := r.read(t, "main.go")
	for i, step := range []struct {
		name     string
		edit     func()
		findings int
		analyzed string // by golangci-lint
		cold     bool
	}{
		{"first run", func() {}, 2, all, false},
		{"no edit", func() {}, 2, "analyzing 0/5", false},
		{"finding moves", func() { r.replace(t, "service/service.go", "type Bus", "// A Bus tells.\ntype Bus") }, 2, "analyzing 2/5", false},
		{"importer retries the publish", func() {
			r.replace(t, "main.go", `_ = orders.Pay("1")`, "")
			r.replace(t, "main.go", "orders.Ship(id)", "orders.Pay(id)")
		}, 0, all, false},
		{"importer no longer does", func() { r.write(t, "main.go", original) }, 2, all, true},
		{"migration adds a key", func() { r.write(t, "migrations/002_unique.sql", r.read(t, "unique.txt")) }, 1, all, true},
		{"implementation stops publishing", func() { r.replace(t, "wire/wire.go", "broker.Put", "broker.Log") }, 0, all, false},
	} {
		step.edit()
		want, _ := r.command(t, r.own, "-cache=off", "-c", "-1", "./...")
		if want = sortedLines(want); strings.Count(want, "\n") != step.findings {
			t.Fatalf("%s: the command reports\n%swant %d findings", step.name, want, step.findings)
		}
		cached, analyzed := r.lintLines(t)
		if analyzed != step.analyzed {
			t.Errorf("%s: golangci-lint is %s packages, want %s", step.name, analyzed, step.analyzed)
		}
		results := map[string]string{"cached golangci-lint": cached, "cached go vet": r.vetLines(t)}
		if step.cold {
			results["cold golangci-lint"], _ = r.withEmptyCaches(t).lintLines(t)
			// A new flag value is a new key in the go command's cache, but needs no compilation.
			// The suggested commands repeat the tag.
			tagged := r.withEmptyCaches(t).vetLines(t, fmt.Sprint("-tags=cold", i))
			results["cold go vet"] = strings.ReplaceAll(tagged, fmt.Sprint(" -tags cold", i), "")
		}
		for driver, got := range results {
			if withoutSuggestions(got) != want || got != cached {
				t.Errorf("%s: %s reports\n%swant\n%s", step.name, driver, got, want)
			}
		}
	}
}

// answers checks that the answers of review apply under both drivers, in spite of their caches.
func (r *runner) answers(t *testing.T) {
	r = r.layered(t)
	r.replace(t, "migrations/001_init.sql", "shipments", "parcels") // the keys of shipments are now unknown
	r.replace(t, "service/service.go", "\t_, err := s.DB.Exec(\"INSERT", "\tif s.alreadyProcessed(id) {\n\t\treturn nil\n\t}\n\t_, err := s.DB.Exec(\"INSERT")
	r.replace(t, "service/service.go", "type Service struct {", "type Service struct {\n\talreadyProcessed func(id string) bool")
	check := func(when, want, unwanted string) {
		t.Helper()
		lint, _ := r.lintLines(t)
		for driver, got := range map[string]string{"golangci-lint": lint, "go vet": r.vetLines(t)} {
			if !strings.Contains(withoutSuggestions(got), want) || strings.Contains(got, unwanted) {
				t.Errorf("%s, %s reports\n%s", when, driver, got)
			}
		}
	}
	check("before the review", "publishoutsidetx", "missinginbox")

	out, errs := r.command(t, r.own, "review", "-f", "json")
	var review struct{ Questions []json.RawMessage }
	if err := json.Unmarshal([]byte(out), &review); err != nil {
		t.Fatalf("%v\n%s%s", err, out, errs)
	}
	args := []string{"review", "-reason", "checked"}
	for _, text := range review.Questions {
		var question struct{ ID string }
		if err := json.Unmarshal(text, &question); err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(text, []byte("missinginbox")) {
			args = append(args, "-bug", question.ID)
		} else {
			args = append(args, "-fine", question.ID)
		}
	}
	_, errs = r.command(t, r.own, args...)
	check("after "+errs, "(confirmed in review: checked) (missinginbox/", "publishoutsidetx")
}

// requirements checks that a requirement applies as soon as the settings state it.
func (r *runner) requirements(t *testing.T) {
	r = r.layered(t)
	r.write(t, "service/cancel.go", "package service\n\nfunc (s *Service) Cancel(id string) {\n\ts.DB.Exec(\"UPDATE carts SET status = 'canceled' WHERE id = $1\", id)\n}\n")
	const finding = "(requirements/unguarded-write)"
	if lines, _ := r.lintLines(t); strings.Contains(lines, finding) {
		t.Errorf("without the requirement:\n%s", lines)
	}
	r.write(t, ".deliverylint.yml", "require: {guarded: [carts.status]}\n")
	if lines, _ := r.lintLines(t); !strings.Contains(lines, finding) {
		t.Errorf("with the requirement:\n%s", lines)
	}
}

// scope checks build tags, a package that is not analyzed, a run in a subdirectory, and new-from-merge-base.
func (r *runner) scope(t *testing.T) {
	r = r.layered(t)
	if got, _ := r.lintLines(t, "--build-tags", "extra"); !strings.Contains(got, "service/extra.go") {
		t.Errorf("with --build-tags:\n%s", got)
	}
	for range 2 { // the cache must not hide the notice
		if _, log := r.issues(t, "./testdata/sample"); strings.Count(log, "sample.go was not analyzed") != 1 {
			t.Errorf("no notice for a package outside ./...:\n%s", log)
		}
	}
	below := *r
	below.dir = filepath.Join(r.dir, "service")
	if got, _ := below.lintLines(t); !strings.Contains(got, "dual-write") || strings.Contains(got, "main.go") {
		t.Errorf("in a subdirectory:\n%s", got)
	}

	for _, args := range [][]string{{"init", "-q", "-b", "main"}, {"add", "-A"}, {"commit", "-qm", "first"}} {
		r.command(t, "git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
	}
	r.replace(t, "service/service.go", "s.Bus.Tell(id)", `s.Bus.Tell("order " + id)`)
	if got, _ := r.lintLines(t, "--new-from-merge-base", "main"); strings.Count(got, "\n") != 1 || !strings.Contains(got, "dual-write") {
		t.Errorf("with --new-from-merge-base:\n%s", got)
	}
}
