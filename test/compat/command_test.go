package compat

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/deliverylint/deliverylint/test/fixtures"
)

const (
	// latest is the number of the last release's folder, which is current.
	latest  = 18
	current = "testdata/v18"

	service = "testdata/v1/rules"
)

// TestCommand runs the scripts of each release in a copy of its fixtures.
func TestCommand(t *testing.T) {
	bin := t.TempDir()
	goCommand(t, "build", "-buildvcs=false", "-o", bin, "github.com/deliverylint/deliverylint/cmd/deliverylint")
	goCommand(t, "list", "-C", copyService(t, "service"), "./...") // downloads the requirements
	goCommand(t, "list", "-C", copyDir(t, "testdata/v17/wired"), "-deps", "./...")
	goCommand(t, "list", "-C", copyDir(t, "testdata/v7/wired"), "-deps", "./...")
	goCommand(t, "list", "-C", copyDir(t, "testdata/answers/shop"), "-deps", "./...")
	vars := []string{"GOPROXY=off", "BIN=" + bin, "PATH=" + bin + string(filepath.ListSeparator) + os.Getenv("PATH")}
	vars = append(vars, "GOGC="+os.Getenv("GOGC"))
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOTOOLCHAIN", "CGO_ENABLED", "GOFLAGS"} {
		vars = append(vars, name+"="+goCommand(t, "env", name))
	}
	files := t.TempDir()
	for release := 1; release <= latest; release++ {
		dir := "testdata/v" + strconv.Itoa(release)
		files = overlay(t, files, copyDir(t, dir))
		t.Run(filepath.Base(dir), func(t *testing.T) { runScripts(t, dir, files, vars) })
	}
	t.Run("answers", func(t *testing.T) { runScripts(t, "testdata/answers", "testdata/answers", vars) })
}

// copyDir returns a copy of dir that is outside this module's workspace.
func copyDir(t *testing.T, dir string) string {
	t.Helper()
	copied := t.TempDir()
	if err := fixtures.Copy(copied, dir); err != nil {
		t.Fatal(err)
	}
	return copied
}

// overlay returns a copy of base in which the files of changed replace those of the same name.
// A folder with a go.mod replaces the whole folder.
func overlay(t *testing.T, base, changed string) string {
	t.Helper()
	dir := copyDir(t, base)
	err := fs.WalkDir(os.DirFS(changed), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if entry.Name() == "go.mod" {
			name = filepath.Dir(name)
		}
		return os.RemoveAll(filepath.Join(dir, name))
	})
	if err := errors.Join(err, os.CopyFS(dir, os.DirFS(changed))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// runScripts runs each script of dir in a copy of the folder files. If dir has a service
// with generated code, it also runs the script for that service, which all releases share.
func runScripts(t *testing.T, dir, files string, vars []string) {
	scripts, err := filepath.Glob(dir + "/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"called", "claimed"} {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			scripts = append(scripts, "testdata/"+name+".txtar")
		}
	}
	testscript.Run(t, testscript.Params{
		Files: scripts,
		Setup: func(env *testscript.Env) error {
			env.Vars = append(env.Vars, vars...)
			return os.CopyFS(env.WorkDir, os.DirFS(files))
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			// exits CODE ARGS... runs deliverylint and checks its exit code. 0|1 allows either.
			"exits": func(ts *testscript.TestScript, _ bool, args []string) {
				code := 0
				err := ts.Exec("deliverylint", args[1:]...)
				if exit, ok := errors.AsType[*exec.ExitError](err); ok {
					code, err = exit.ExitCode(), nil
				}
				ts.Check(err)
				if !slices.Contains(strings.Split(args[0], "|"), strconv.Itoa(code)) {
					ts.Fatalf("exit code %d, want %s", code, args[0])
				}
			},
			// grow FILE writes a Go file that makes its module large.
			"grow": func(ts *testscript.TestScript, _ bool, args []string) {
				name := ts.MkAbs(args[0])
				ts.Check(os.MkdirAll(filepath.Dir(name), 0o777))
				ts.Check(os.WriteFile(name, []byte("package filler\n"+strings.Repeat("// A line.\n", 41_000)), 0o666))
			},
			// comment FILE LINE TEXT puts TEXT above a line.
			"comment": func(ts *testscript.TestScript, _ bool, args []string) {
				line, err := strconv.Atoi(args[1])
				ts.Check(err)
				lines := slices.Insert(strings.Split(ts.ReadFile(args[0]), "\n"), line-1, args[2])
				ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Join(lines, "\n")), 0o666))
			},
			// extends GOT WANT KEY... compares two files with [extends].
			"extends": func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Check(extends([]byte(ts.ReadFile(args[0])), []byte(ts.ReadFile(args[1])), args[2:]...))
			},
		},
	})
}

func TestActionAndHooks(t *testing.T) {
	for fixture, name := range map[string]string{"action.yml": "action.yml", "hooks.yml": ".pre-commit-hooks.yaml"} {
		want, errWant := os.ReadFile(filepath.Join(current, fixture))
		got, errGot := os.ReadFile(filepath.Join("../..", name))
		if err := errors.Join(errWant, errGot, extends(got, want, "exclude")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestExtends(t *testing.T) {
	const want = `{list: [{id: 1, text: a}]}`
	for got, ok := range map[string]bool{
		`{list: [{id: 2}, {id: 1, text: b, more: 1}], new: 1}`: true,
		`{list: [{id: 2, text: a}]}`:                           false,
		`{list: [{id: 1, text: 1}]}`:                           false,
		`{list: [{id: 1}]}`:                                    false,
		`{list: null}`:                                         false,
	} {
		if err := extends([]byte(got), []byte(want), "text"); (err == nil) != ok {
			t.Errorf("extends(%s) = %v, want success: %t", got, err, ok)
		}
	}
}

// extends checks that the YAML or JSON document got has every field and list
// element of want. Below the variable keys, scalars need only keep their type.
// A variable key written as -key is not compared.
func extends(got, want []byte, variable ...string) error {
	got, errGot := yaml.YAMLToJSON(got)
	want, errWant := yaml.YAMLToJSON(want)
	if err := errors.Join(errGot, errWant); err != nil {
		return err
	}
	if lost := missing(got, want, variable, true); lost != "" {
		return errors.New("missing or changed: " + lost)
	}
	return nil
}

// missing describes the first part of want that got lacks, or returns "".
func missing(got, want json.RawMessage, variable []string, exact bool) string {
	var gotFields, wantFields map[string]json.RawMessage
	var gotList, wantList []json.RawMessage
	switch {
	case len(got) == 0 || typeOf(got) != typeOf(want):
		return string(want)
	case json.Unmarshal(want, &wantFields) == nil && json.Unmarshal(got, &gotFields) == nil:
		for _, key := range slices.Sorted(maps.Keys(wantFields)) {
			if slices.Contains(variable, "-"+key) {
				continue
			}
			if lost := missing(gotFields[key], wantFields[key], variable, exact && !slices.Contains(variable, key)); lost != "" {
				return key + ": " + lost
			}
		}
	case json.Unmarshal(want, &wantList) == nil && json.Unmarshal(got, &gotList) == nil:
		for _, w := range wantList {
			if !slices.ContainsFunc(gotList, func(g json.RawMessage) bool { return missing(g, w, variable, exact) == "" }) {
				return string(w)
			}
		}
	case exact && string(got) != string(want):
		return string(want)
	}
	return ""
}

// typeOf returns a byte that identifies the type of a JSON value.
func typeOf(value json.RawMessage) byte {
	switch value[0] {
	case '{', '[', '"', 'n':
		return value[0]
	case 't', 'f':
		return 't'
	}
	return '0'
}

func goCommand(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", cmd, err)
	}
	return strings.TrimSpace(string(out))
}

// copyService copies the service to dir within a temporary folder, outside this
// module's workspace, and returns the path of the copy.
func copyService(t *testing.T, dir string) string {
	t.Helper()
	dir = filepath.Join(t.TempDir(), dir)
	if err := fixtures.Copy(dir, service); err != nil {
		t.Fatal(err)
	}
	return dir
}
