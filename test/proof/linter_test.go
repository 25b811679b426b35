package proof_test

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var update = flag.Bool("update", false, "write what deliverylint writes today")

// shared holds what is built once for all tests.
var shared struct {
	dir                     string
	tool, scaffolded, fixed sync.Once
}

// tool builds the command of the repository that this module lies in.
func tool(t *testing.T) string {
	t.Helper()
	if file := os.Getenv("DELIVERYLINT"); file != "" {
		return file
	}
	file := filepath.Join(shared.dir, "deliverylint")
	shared.tool.Do(func() { succeed(t, "../..", "go", "build", "-o", file, "./cmd/deliverylint") })
	return file
}

// succeed runs a program that has to succeed.
func succeed(t *testing.T, dir, program string, args ...string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s %s: %v\n%s", filepath.Base(program), strings.Join(args, " "), err, out)
	}
}

// output is what the command prints where findings are no failure.
func output(t *testing.T, dir, tool string, args ...string) string {
	t.Helper()
	cmd := exec.Command(tool, args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// scaffolded returns a copy of the services with a called outbox, its relay, and an inbox. Do not change it.
func scaffolded(t *testing.T, tool string) string {
	t.Helper()
	dir := filepath.Join(shared.dir, "scaffolded")
	shared.scaffolded.Do(func() {
		succeed(t, ".", "cp", "-R", copyServices(t), dir)
		succeed(t, dir, tool, "scaffold", "outbox", "-driver", "sql", "-broker", "nats")
		const main = "services/cmd/service/main.go"
		writeFiles(t, dir, map[string]string{main: strings.NewReplacer(
			"select {}", "return outbox.NewRelay(db, outbox.NewNATS(js)).Run(ctx)",
			`	"`+proofModule+`/services/ackbefore"`, `	"`+proofModule+"/outbox\"\n\t\""+proofModule+`/services/ackbefore"`,
		).Replace(readFiles(t, dir, main)[0])})
		succeed(t, dir, tool, "scaffold", "inbox")
	})
	return dir
}

// fixed returns the scaffolded services after their fixes. Do not change it.
func fixed(t *testing.T, tool string) string {
	t.Helper()
	dir := filepath.Join(shared.dir, "fixed")
	shared.fixed.Do(func() {
		succeed(t, ".", "cp", "-R", scaffolded(t, tool), dir)
		output(t, dir, tool, "-fix", "-unsafe-fixes", "./...")
	})
	return dir
}

// module returns a module that has only the service of st, and a program for it.
func (st story) module(t *testing.T) string {
	t.Helper()
	packages := []string{"services/consume", "services/env", "services/" + st.name}
	main := strings.NewReplacer("dualwrite.New(db, events.New(js))", st.alone, "dualwrite", st.name).Replace(readFiles(t, ".", "testdata/orders/main.go")[0])
	if strings.Contains(st.alone, "events.") {
		packages = append(packages, "services/events")
	} else {
		main = strings.Replace(main, "\t\""+proofModule+"/services/events\"\n", "", 1)
	}
	dir := t.TempDir()
	copyRequirements(t, dir, packages...)
	writeFiles(t, dir, map[string]string{"main.go": main})
	succeed(t, dir, "gofmt", "-w", "main.go")
	return dir
}

// buildFixed fixes the module of st, which must leave no finding, and returns its program.
func (st story) buildFixed(t *testing.T) string {
	t.Helper()
	dir, program := st.module(t), filepath.Join(t.TempDir(), st.name)
	succeed(t, dir, tool(t), "-fix", "-unsafe-fixes", "./...")
	succeed(t, dir, tool(t), "-strict", "./...")
	succeed(t, dir, "go", "build", "-o", program)
	return program
}

// findings are the categories that are reported, by the name of the service.
func findings(t *testing.T, tool, dir string) map[string][]string {
	t.Helper()
	var report struct {
		Findings []struct{ Rule, File string }
		Errors   []struct{ Message string }
	}
	if err := json.Unmarshal([]byte(output(t, dir, tool, "-f", "json", "./...")), &report); err != nil {
		t.Fatal(err)
	}
	for _, e := range report.Errors {
		t.Error(e.Message)
	}
	by := map[string][]string{}
	for _, f := range report.Findings {
		name := filepath.Base(filepath.Dir(f.File))
		by[name] = append(by[name], f.Rule)
	}
	return by
}

// TestReported: deliverylint reports each story under its category, and nothing else;
// and nothing any more of what it has mended.
func TestReported(t *testing.T) {
	t.Parallel()
	tool := tool(t)
	before, relayed, after := findings(t, tool, copyServices(t)), findings(t, tool, scaffolded(t, tool)), findings(t, tool, fixed(t, tool))
	for _, st := range stories() {
		want := append([]string{st.rule}, st.also...)
		if st.needsRelay && !slices.Equal(relayed[st.name], []string{st.rule}) {
			t.Errorf("%s: with a relay, reported as %v, want %s", st.name, relayed[st.name], st.rule)
		}
		slices.Sort(want)
		got := slices.Sorted(slices.Values(before[st.name]))
		if !slices.Equal(got, want) {
			t.Errorf("%s: reported as %v, want %v", st.name, got, want)
		}
		delete(before, st.name)
		switch {
		case st.fix == "" && len(after[st.name]) < len(want):
			t.Errorf("%s has a fix now: say so in the table of stories", st.name)
		case st.fix != "" && st.alone == "" && len(after[st.name]) > 0:
			t.Errorf("%s: after the fix %v is reported", st.name, after[st.name])
		}
	}
	for name, rules := range before {
		t.Errorf("%s: %v is reported, and it is no story", name, rules)
	}
}

// generatedOutbox matches the part of a diff that creates a file of package outbox.
var generatedOutbox = regexp.MustCompile(`(?m)^--- /dev/null\n\+\+\+ b/outbox/.*\n@@.*\n(\+.*\n)+`)

// TestFixes compares the changes that -fix makes with those that were read.
func TestFixes(t *testing.T) {
	t.Parallel()
	tool := tool(t)
	diff := output(t, scaffolded(t, tool), tool, "-fix", "-unsafe-fixes", "-diff", "./...")
	for _, st := range stories() {
		if st.alone != "" {
			diff += generatedOutbox.ReplaceAllString(output(t, st.module(t), tool, "-fix", "-unsafe-fixes", "-diff", "./..."), "")
		}
	}
	compare(t, "testdata/fixes.diff", diff)
}

func compare(t *testing.T, file, now string) {
	t.Helper()
	if *update {
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(now), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if then, err := os.ReadFile(file); err != nil || string(then) != now {
		t.Errorf("%s is not what deliverylint writes today (%v): read it and run the tests with -update", file, err)
	}
}
