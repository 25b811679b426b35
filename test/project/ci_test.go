package project

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/goccy/go-yaml"
)

// fakeSuites note their names in the file $RAN. The suite rules fails if its input says so.
const fakeSuites = `
note() { echo "$1" >>"$RAN"; }
rules() { note rules; ! grep -q broken rules/a.go; }
manual() { note manual; if [ -n "${EDIT:-}" ]; then echo more >>a.md; fi; }
suite setup setup '' note setup
job code
suite rules foreground rules rules
suite always foreground '' note always
job texts
suite manual background '*.md' manual
`

// A ciClone is a repository with the real .ci/run and fakeSuites.
type ciClone struct {
	*testing.T
	dir, cache string
}

func newCIClone(t *testing.T, cache string) ciClone {
	if runtime.GOOS != "linux" {
		t.Skip(".ci/run needs bash 4 and GNU's tools")
	}
	script, err := os.ReadFile(".ci/run")
	if err != nil {
		t.Fatal(err)
	}
	c := ciClone{t, t.TempDir(), cache}
	err = os.CopyFS(c.dir, fstest.MapFS{
		".ci/run": {Data: script}, ".ci/suites": {Data: []byte(fakeSuites)}, ".gitignore": {Data: []byte("/bin/\n")},
		"rules/a.go": {}, "rules/b.go": {}, "a.md": {}, "docs/b.md": {},
	})
	if err != nil {
		t.Fatal(err)
	}
	c.shell("git init -q && git add .")
	return c
}

func (c ciClone) shell(script string) {
	c.Helper()
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir = c.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		c.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// expect runs .ci/run, checks its exit code and which suites ran, and returns its output.
func (c ciClone) expect(code int, want string, args ...string) string {
	c.Helper()
	ran := filepath.Join(c.TempDir(), "ran")
	cmd := exec.Command("bash", append([]string{filepath.Join(c.dir, ".ci/run")}, args...)...)
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+c.cache, "RAN="+ran)
	out, err := cmd.CombinedOutput()
	text, _ := os.ReadFile(ran) // it is missing if nothing ran
	got := strings.Join(slices.Sorted(strings.FieldsSeq(string(text))), " ")
	if cmd.ProcessState.ExitCode() != code || got != want {
		c.Fatalf(".ci/run %v ran %q with error %v, want %q and exit code %d\n%s", args, got, err, want, code, out)
	}
	return string(out)
}

func TestCISkipsWhatHasPassed(t *testing.T) {
	const all, few, withRules, withManual = "always manual rules setup", "always setup", "always rules setup", "always manual setup"
	c := newCIClone(t, t.TempDir())
	c.expect(0, "", "-n")
	c.expect(0, all)
	if out := newCIClone(t, c.cache).expect(0, few); !strings.Contains(out, "skip: rules manual\n") || !strings.Contains(out, "s of CPU time") {
		t.Errorf("another clone does not print the skipped suites and the time of the others:\n%s", out)
	}
	c.expect(0, all, "-all")
	c.expect(0, "manual setup", "manual")
	c.expect(2, "", "absent")

	for _, test := range []struct{ change, want string }{
		{"touch rules/a.go other", few},
		{"echo x >rules/a.go", withRules},
		{"echo >rules/untracked.go", withRules},
		{"git add .", few},
		{"mv rules/b.go rules/c.go", withRules},
		{"rm rules/c.go", withRules},
		{"echo x >docs/b.md", withManual},
		{": >docs/b.md", few},
		{"sed -i 's/rules rules$/rules rules -v/' .ci/suites", withRules},
	} {
		t.Log(test.change)
		c.shell(test.change)
		c.expect(0, test.want)
	}

	t.Log("a failure stops no other suite, and is not recorded")
	c.shell("echo broken >rules/a.go; echo y >a.md")
	c.expect(1, all)
	c.expect(1, withRules)
	c.shell("echo x >rules/a.go")

	t.Log("neither is a pass during which the inputs changed")
	c.shell("echo z >a.md")
	t.Setenv("EDIT", "1")
	c.expect(0, withManual)
	t.Setenv("EDIT", "")
	c.shell("echo z >a.md")
	c.expect(0, withManual)

	t.Log("another platform has its own records")
	t.Setenv("GOARCH", "riscv64")
	c.expect(0, all)

	t.Log("an input that matches nothing is an error")
	c.shell("git rm -qrf rules")
	c.expect(2, "")
}

func TestCIRunsOneJob(t *testing.T) {
	c := newCIClone(t, t.TempDir())
	c.expect(0, "always rules setup", "-job", "code")
	c.expect(0, "always setup", "-job", "code")
	c.expect(0, "always rules setup", "-job", "code", "-all")
	c.expect(0, "manual setup", "-job", "texts")
	c.expect(2, "", "-job", "absent")
	c.expect(2, "", "-job")

	t.Log("a suite outside any job is an error")
	c.shell("sed -i '/^job code/d' .ci/suites")
	c.expect(2, "")
}

// TestWorkflowRunsEachJob checks that the hosted workflow has the jobs of .ci/suites. Each suite is
// in one of those jobs, since .ci/run refuses a suite that is in none.
func TestWorkflowRunsEachJob(t *testing.T) {
	suites, errSuites := os.ReadFile(".ci/suites")
	text, errWorkflow := os.ReadFile(".github/workflows/ci.yml")
	var workflow struct {
		Jobs map[string]struct {
			Strategy struct{ Matrix struct{ Job []string } }
			Steps    []struct{ Run string }
		}
	}
	if err := errors.Join(errSuites, errWorkflow, yaml.Unmarshal(text, &workflow)); err != nil {
		t.Fatal(err)
	}
	var want []string
	for line := range strings.Lines(string(suites)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "job" {
			want = append(want, words[1])
		}
	}
	test := workflow.Jobs["test"]
	if got := test.Strategy.Matrix.Job; !slices.Equal(got, want) {
		t.Errorf("the workflow has the jobs %q, but .ci/suites has %q", got, want)
	}
	const command = ".ci/run -job ${{ matrix.job }}"
	if !slices.Contains(test.Steps, struct{ Run string }{command}) {
		t.Errorf("no step of the workflow runs %s", command)
	}
}

// TestEachModuleHasASuite checks that .ci/suites tests and lints each side module.
func TestEachModuleHasASuite(t *testing.T) {
	text, err := os.ReadFile(".ci/suites")
	if err != nil {
		t.Fatal(err)
	}
	var linted []string
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); slices.Contains(words, "WITH_LINT=1") && words[0] == "module" {
			linted = append(linted, words[3])
		}
	}
	for _, pattern := range []string{"*/go.mod", "test/*/go.mod", "examples/*/go.mod"} {
		files, _ := filepath.Glob(pattern) // the pattern is valid
		for _, file := range files {
			dir := filepath.ToSlash(filepath.Dir(file))
			if code, _ := filepath.Glob(dir + "/*.go"); dir == "test/corpus" && len(code) == 0 {
				continue // it holds only data
			}
			if !slices.Contains(linted, dir) {
				t.Errorf("no suite tests and lints %s", dir)
			}
		}
	}
}
