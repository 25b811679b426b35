package enginetest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// BuildModule analyzes packages of one file each, by directory, as a module that requires the real
// libraries. A name with an extension is that of a file instead.
func BuildModule(t *testing.T, settings string, programs map[string]string) *engine.Result {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	libraries, err := findLibraries()
	must(err)
	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join(libraries, name))
		must(err)
		must(os.WriteFile(filepath.Join(dir, name), data, 0o666))
	}
	for name, src := range programs {
		if filepath.Ext(name) == "" {
			name = filepath.Join(name, "main.go")
		}
		must(os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o777))
		must(os.WriteFile(filepath.Join(dir, name), []byte(src), 0o666))
	}
	cat, err := catalog.Builtin()
	must(err)
	cat, _, err = cat.With("settings", []byte(settings))
	must(err)
	res, err := load.Load(t.Context(), load.Config{
		Dir: dir, Patterns: []string{"./..."}, Env: []string{"GOFLAGS=", "GOWORK=off"}, Bodies: engine.NeedsBodies(cat),
	})
	must(err)
	prog, failures := engine.BuildIn(nil, res, engine.Units(res, false), cat)
	if len(res.Errors)+len(failures) > 0 {
		t.Fatal(res.Errors, failures)
	}
	return prog
}

// findLibraries returns the directory of the module that requires the real libraries.
func findLibraries() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		libraries := filepath.Join(dir, "analysistest", "testdata")
		if _, err := os.Stat(libraries); err == nil {
			return libraries, nil
		}
	}
	return "", errors.New("the test does not run in the repository")
}
