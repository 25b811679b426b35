package project

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/goccy/go-yaml"
)

// action is what the tests read of action.yml.
type action struct {
	Inputs map[string]struct{ Description, Default string }
	Runs   struct {
		Using string
		Steps []struct {
			ID, Shell, Run, Uses, If string
			Env, With                map[string]string
		}
	}
}

const (
	identifyStep = iota
	restoreBinaryStep
	buildStep
	saveBinaryStep
	cacheStep
	lintStep
	saveStep
)

// ifCached is the condition of the steps that restore a cache.
const ifCached = "${{ steps.build.outputs.cache == 'true' }}"

func readAction(t *testing.T) action {
	t.Helper()
	data, err := os.ReadFile("action.yml")
	if err != nil {
		t.Fatal(err)
	}
	var a action
	if err := yaml.Unmarshal(data, &a); err != nil {
		t.Fatal(err)
	}
	return a
}

var input = regexp.MustCompile(`\$\{\{ inputs\.([a-z-]+) \}\}`)

// TestActionInputs: each input is described and used, and reaches the scripts as a
// variable only, so that its text is never run.
func TestActionInputs(t *testing.T) {
	a := readAction(t)
	used := map[string]bool{}
	for _, step := range a.Runs.Steps {
		if m := regexp.MustCompile(`inputs\.([a-z-]+)`).FindStringSubmatch(step.If); m != nil {
			used[m[1]] = true
		}
		if strings.Contains(step.Run, "${{") || step.Uses == "" && step.Shell != "bash" {
			t.Errorf("a step with an expression in its script, or without bash:\n%s", step.Run)
		}
		for _, value := range step.Env {
			for _, m := range input.FindAllStringSubmatch(value, -1) {
				used[m[1]] = true
			}
		}
	}
	for name, in := range a.Inputs {
		if in.Description == "" || !used[name] {
			t.Errorf("input %s is not described or not used", name)
		}
		delete(used, name)
	}
	if len(used) > 0 {
		t.Errorf("used, but no inputs: %v", used)
	}
}

// TestActionSavesCache: what was restored is saved also after findings have failed the step.
func TestActionSavesCache(t *testing.T) {
	steps := readAction(t).Runs.Steps
	restore, save := steps[cacheStep], steps[saveStep]
	if !strings.Contains(save.Uses, "/save@") || save.With["path"] != restore.With["path"] || !strings.Contains(save.If, "!cancelled()") {
		t.Errorf("restores with %+v, saves with %+v", restore, save)
	}
}

// TestActionBuildsOnce checks that the binary is built only if it was not restored, and is saved before
// findings can fail the job. A binary under another key would be another linter.
func TestActionBuildsOnce(t *testing.T) {
	steps := readAction(t).Runs.Steps
	restore, build, save := steps[restoreBinaryStep], steps[buildStep], steps[saveBinaryStep]
	place := map[string]string{"path": "${{ runner.temp }}/" + build.Env["FILE"], "key": "${{ steps." + steps[identifyStep].ID + ".outputs.key }}"}
	if !strings.Contains(restore.Uses, "/restore@") || !maps.Equal(restore.With, place) || restore.If != ifCached {
		t.Errorf("restores with %+v", restore)
	}
	missed := "steps." + restore.ID + ".outputs.cache-hit != 'true'"
	if build.If != "${{ "+missed+" }}" {
		t.Errorf("builds if %s", build.If)
	}
	tried := "steps." + restore.ID + ".outcome == 'success'"
	if !strings.Contains(save.Uses, "/save@") || !maps.Equal(save.With, place) || save.If != "${{ "+tried+" && "+missed+" }}" {
		t.Errorf("saves with %+v", save)
	}
}

// TestActionBinaryKey checks that the key changes with the source, the Go version, the platform and its options, and with nothing else.
func TestActionBinaryKey(t *testing.T) {
	a, tools := readAction(t), t.TempDir()
	if err := os.WriteFile(filepath.Join(tools, "go"), []byte("#!/bin/sh\nshift\nfor name; do printenv FAKE_$name || echo; done\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", tools+string(os.PathListSeparator)+os.Getenv("PATH"))
	sources := []string{"action.yml", "go.mod", "go.sum", "a.go", "analyzers/a/a.go", "cmd/a/a.go", "internal/a/a.go", "internal/a/a b.yaml"}
	// keyAfter returns the key of a new copy of the action, in which one file is edited.
	keyAfter := func(edited string) string {
		files, temp := fstest.MapFS{}, t.TempDir()
		for _, name := range sources {
			files[name] = &fstest.MapFile{}
		}
		files[edited] = &fstest.MapFile{Data: []byte("edited")}
		if err := os.CopyFS(temp, files); err != nil {
			t.Fatal(err)
		}
		a.Runs.Steps[identifyStep].Env["ACTION_PATH"] = temp
		if out, code := a.step(t, identifyStep, temp, map[string]string{"working-directory": tools}); code != 0 {
			t.Fatalf("exit code %d: %s", code, out)
		}
		return outputs(temp)["key"]
	}
	first := keyAfter("README.md")
	if key := keyAfter("docs/linter/ci.md"); key != first {
		t.Errorf("a copy with another manual has the key %s, want %s", key, first)
	}
	for _, name := range append(slices.Clone(sources), "internal/new.go") {
		if keyAfter(name) == first {
			t.Errorf("an edit of %s keeps the key", name)
		}
	}
	for name, value := range map[string]string{
		"GOVERSION": "go1.27.3 X:a,b", "GOOS": "darwin", "GOARCH": "arm64",
		"GOAMD64": "v4", "GOARM64": "v9.0,crypto", "GOEXPERIMENT": "a,b", "GOFIPS140": "latest", "CGO_ENABLED": "0",
	} {
		t.Setenv("FAKE_"+name, value)
		if key := keyAfter("README.md"); key == first || strings.ContainsAny(key, ", ") { // GitHub refuses a comma
			t.Errorf("%s=%s gives the key %s", name, value, key)
		}
		t.Setenv("FAKE_"+name, "")
	}
}

// TestActionResetsBuildSettings checks that the key is computed with the settings of the build, and not the job's.
func TestActionResetsBuildSettings(t *testing.T) {
	steps := readAction(t).Runs.Steps
	for _, i := range []int{identifyStep, buildStep} {
		for _, name := range strings.Fields("CC GO386 GOAMD64 GOARM GOARM64 GOEXPERIMENT GOFIPS140 GOFLAGS GOPPC64 GORISCV64") {
			if value, ok := steps[i].Env[name]; !ok || value != "" {
				t.Errorf("step %d does not clear %s", i, name)
			}
		}
	}
}

var output = regexp.MustCompile(`\$\{\{ steps\.build\.outputs\.([a-z]+) \}\}`)

// outputs returns the outputs of the steps that have run in temp.
func outputs(temp string) map[string]string {
	text, _ := os.ReadFile(filepath.Join(temp, "output")) // it is missing if no step has any
	values := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		values[name] = value
	}
	return values
}

// step runs a step of the action as the runner does.
func (a action) step(t *testing.T, i int, temp string, with map[string]string) (string, int) {
	t.Helper()
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("bash is not installed")
	}
	env := append(os.Environ(), "RUNNER_TEMP="+temp, "DELIVERYLINT_CACHE=", "GITHUB_STEP_SUMMARY="+filepath.Join(temp, "summary"))
	env = append(env, "GITHUB_OUTPUT="+filepath.Join(temp, "output"))
	for name, value := range a.Runs.Steps[i].Env {
		value = output.ReplaceAllStringFunc(value, func(ref string) string { return outputs(temp)[output.FindStringSubmatch(ref)[1]] })
		value = input.ReplaceAllStringFunc(value, func(ref string) string {
			key := input.FindStringSubmatch(ref)[1]
			if text, ok := with[key]; ok {
				return text
			}
			return a.Inputs[key].Default
		})
		env = append(env, name+"="+strings.ReplaceAll(value, "${{ github.action_path }}", "."))
	}
	cmd := exec.Command(bash, "--noprofile", "--norc", "-eo", "pipefail", "-c", a.Runs.Steps[i].Run)
	cmd.Env = env
	out, err := cmd.CombinedOutput()
	code := 0
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		code = exit.ExitCode()
	} else if err != nil {
		t.Fatal(err)
	}
	return string(out), code
}

// TestSlowActionLints builds the command and lints the example as a workflow would.
func TestSlowActionLints(t *testing.T) {
	a, temp := readAction(t), t.TempDir()
	env := a.Runs.Steps[buildStep].Env
	if flags, ok := env["GOFLAGS"]; !ok || flags != "" {
		t.Error("the build step does not clear the job's GOFLAGS")
	}
	delete(env, "GOFLAGS") // with the flags of this test, the packages are already compiled
	for _, i := range []int{identifyStep, buildStep} {
		// The job compiles for a platform whose programs do not run here.
		a.Runs.Steps[i].Env["GOOS"], a.Runs.Steps[i].Env["GOARCH"] = "plan9", "arm"
		if out, code := a.step(t, i, temp, nil); code != 0 {
			t.Fatalf("building: %s", out)
		}
	}
	sarif := filepath.Join(temp, "out.sarif")
	with := map[string]string{"working-directory": "examples/shop", "sarif": sarif}
	out, code := a.step(t, lintStep, temp, with)
	if code != 1 || !strings.Contains(out, "\n::error file=examples/shop/") {
		t.Errorf("code %d: %s", code, out)
	}
	if _, err := os.Stat(sarif); err != nil {
		t.Error(err)
	}
	if summary, _ := os.ReadFile(filepath.Join(temp, "summary")); !strings.Contains(string(summary), "```mermaid") {
		t.Errorf("the job summary has no graph: %s", summary)
	}
	restored := strings.Replace(a.Runs.Steps[cacheStep].With["path"], "${{ runner.temp }}", temp, 1)
	if entries, _ := filepath.Glob(restored + "/*/*"); len(entries) == 0 {
		t.Errorf("the run cached nothing in %s", restored)
	}
	with["fail"] = "false"
	if _, code := a.step(t, lintStep, temp, with); code != 0 {
		t.Errorf("code %d though findings don't fail", code)
	}
}

// TestActionFlags: what a workflow sets arrives as it is.
func TestActionFlags(t *testing.T) {
	a, temp := readAction(t), t.TempDir()
	script := "#!/bin/sh\nprintf '%s|' \"$@\"\n[ $1 = map ] || [ $1 = review ] || exit 2\n"
	if err := os.WriteFile(filepath.Join(temp, "deliverylint"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		with map[string]string
		want []string
	}{
		{map[string]string{"packages": "./a/...\r\n\t./b *\n", "args": " -tier error \r\n-test -config a b.yml\n-tags=a b"},
			[]string{"-C", ".", "-o", "github=-", "-tier", "error", "-test", "-config", "a b.yml", "-tags=a b", "./a/...", "./b", "*"}},
		{nil, []string{"-C", ".", "-o", "github=-", "./..."}},
		{map[string]string{"packages": "./a ./b/...", "new-from": "merge-base", "baseline": "b c.yml", "fail": "false"},
			[]string{"-C", ".", "-o", "github=-", "-new-from", "merge-base", "-baseline", "b c.yml", "./a", "./b/..."}},
		{map[string]string{"working-directory": "a b", "args": "-tier\nerror\n-tags\n$(touch x) *\n", "sarif": "o.sarif"},
			[]string{"-C", "a b", "-o", "github=-", "-o", "sarif=o.sarif", "-tier", "error", "-tags", "$(touch x) *", "./..."}},
	} {
		out, code := a.step(t, lintStep, temp, test.with)
		if got := strings.Split(strings.TrimSuffix(out, "|"), "|"); !slices.Equal(got, test.want) || code != 2 {
			t.Errorf("%v: code %d, %q, want %q", test.with, code, got, test.want)
		}
	}
}

func TestActionSummaryKeepsExitCode(t *testing.T) {
	const args = "-tier error\n-config a b.yml\n-strict\n-also earlyack/no-reclaim\n-tags=x"
	const mapped = "map|-f|markdown|-timeout|5m|-C|.|-config|a b.yml|-also|earlyack/no-reclaim|-tags=x|./...|"
	reviewed := strings.Replace(mapped, "map|", "review|-new-from|main|", 1)
	for _, test := range []struct {
		lintCode, mapCode    int
		input, newFrom, want string
	}{{0, 2, "true", "", mapped}, {1, 0, "true", "", mapped}, {0, 0, "False", "main", ""}, {0, 2, "true", "main", reviewed + mapped}} {
		temp := t.TempDir()
		script := fmt.Sprintf("#!/bin/sh\n[ $1 = map ] || [ $1 = review ] || exit %d\nprintf '%%s|' \"$@\"\nexit %d\n", test.lintCode, test.mapCode)
		if err := os.WriteFile(filepath.Join(temp, "deliverylint"), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		_, code := readAction(t).step(t, lintStep, temp, map[string]string{"args": args, "summary": test.input, "new-from": test.newFrom})
		if got, _ := os.ReadFile(filepath.Join(temp, "summary")); code != test.lintCode || string(got) != test.want {
			t.Errorf("%+v: exit code %d, summary %q", test, code, got)
		}
	}
}

func TestActionCompares(t *testing.T) {
	a, temp := readAction(t), t.TempDir()
	script := "#!/bin/sh\necho \"$5 $6\" > \"${8#markdown=}\"\nexit 1\n"
	if err := os.WriteFile(filepath.Join(temp, "deliverylint"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, summary := range []string{"true", "false", "no", "Off\n"} { // only the first run adds something
		out, code := a.step(t, lintStep, temp, map[string]string{"compare": "merge-base", "summary": summary})
		if got, _ := os.ReadFile(filepath.Join(temp, "summary")); code != 1 || string(got) != "-compare merge-base\n" {
			t.Errorf("summary: %s: exit code %d, summary %q\n%s", summary, code, got, out)
		}
	}
}

func TestActionFailInput(t *testing.T) {
	a, temp := readAction(t), t.TempDir()
	if err := os.WriteFile(filepath.Join(temp, "deliverylint"), []byte("#!/bin/sh\nexit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string]int{"true": 1, "True": 1, "yes": 1, "": 1, "false": 0, "FALSE\n": 0, "no": 0, "ture": 2} {
		if out, code := a.step(t, lintStep, temp, map[string]string{"fail": value}); code != want {
			t.Errorf("fail: %q: exit code %d, want %d\n%s", value, code, want, out)
		}
	}
}

func TestActionCacheInput(t *testing.T) {
	a := readAction(t)
	if restore := a.Runs.Steps[cacheStep]; restore.If != ifCached {
		t.Errorf("restores the cache if %s", restore.If)
	}
	for value, want := range map[string]string{"true": "true", "Yes": "true", "": "true", "false": "false", "no": "false", "OFF\n": "false", "ture": ""} {
		temp := t.TempDir()
		out, code := a.step(t, identifyStep, temp, map[string]string{"cache": value, "working-directory": temp})
		if got := outputs(temp)["cache"]; got != want || (code == 2) != (want == "") {
			t.Errorf("cache: %q: got %q and exit code %d\n%s", value, got, code, out)
		}
	}
}

func TestActionBuildMaySwitchToolchain(t *testing.T) {
	a, temp := readAction(t), t.TempDir()
	// This go command selects the version that is written in go.mod.
	const script = `#!/bin/sh
case $1 in
build) echo $GOTOOLCHAIN ;;
-C) cat "$2/go.mod" ;;
esac
`
	repo := fstest.MapFS{
		"old/go.mod":          {Data: []byte("go1.9.7\n")},
		"new one/go.mod":      {Data: []byte("go1.27.3\n")},
		"old/testdata/go.mod": {Data: []byte("go1.99.0\n")},
		"go":                  {Data: []byte(script), Mode: 0o755},
	}
	if err := os.CopyFS(temp, repo); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", temp+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "local")
	for dir, want := range map[string]string{".": "go1.27.3+auto", "old": "go1.9.7+auto", "missing": "auto"} {
		with := map[string]string{"working-directory": filepath.Join(temp, dir)}
		if out, code := a.step(t, identifyStep, temp, with); code != 0 {
			t.Fatalf("%s: exit code %d: %s", dir, code, out)
		}
		if out, _ := a.step(t, buildStep, temp, with); out != want+"\n" {
			t.Errorf("%s: the build runs with GOTOOLCHAIN=%q, want %s", dir, out, want)
		}
	}
}

// TestCIRecipes checks the documented recipes for settings that hide findings or cause warnings.
func TestCIRecipes(t *testing.T) {
	pages, err := filepath.Glob("docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	discouraged := regexp.MustCompile(`upload-sarif@v[1-3]\b|//nolint:publishoutsidetx //`)
	for _, name := range append(pages, "README.md", "plugin/plugin.go") {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		text := string(data)
		if found := discouraged.FindString(text); found != "" {
			t.Errorf("%s recommends %s", name, found)
		}
		if strings.Contains(text, "max-same-issues") && !strings.Contains(text, "uniq-by-line: false") {
			t.Errorf("%s configures golangci-lint without uniq-by-line: false", name)
		}
	}
}
