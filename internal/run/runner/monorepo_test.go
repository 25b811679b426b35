package runner_test

import (
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"weak"

	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// newMonorepo returns a tree whose directory holds the modules a and b, and the tree of a.
func newMonorepo(t *testing.T) (root, a *tree) {
	root = &tree{dir: t.TempDir(), cache: t.TempDir()}
	for _, name := range []string{"b", "a"} {
		a = newTree(t)
		a.dir = filepath.Join(root.dir, name)
		if err := os.Mkdir(a.dir, 0o777); err != nil {
			t.Fatal(err)
		}
		a.write(t)
	}
	return root, a
}

// The heap is bounded by the largest module only if each is freed before the next is analyzed.
func TestModuleIsFreedBeforeTheNext(t *testing.T) {
	root, _ := newMonorepo(t)
	var fsets []weak.Pointer[token.FileSet]
	var packages []weak.Pointer[types.Package]
	runner.OnLoad(t, func(res *load.Result) {
		runtime.GC()
		if slices.ContainsFunc(fsets, isLive) || slices.ContainsFunc(packages, isLive) {
			t.Error("the previous module is still in memory")
		}
		fsets = append(fsets, weak.Make(res.Fset))
		for _, p := range res.Packages {
			packages = append(packages, weak.Make(p.Types))
		}
	})
	root.analyze(t, root.cache)
	if len(fsets) != 2 {
		t.Errorf("%d modules were loaded, want 2", len(fsets))
	}
}

func isLive[T any](p weak.Pointer[T]) bool { return p.Value() != nil }

func TestEditLoadsOnlyItsModule(t *testing.T) {
	root, a := newMonorepo(t)
	root.analyze(t, root.cache)
	a.write(t, edit{"util/util.go", `"name"`, `"eman"`})
	var loaded []string
	runner.OnLoad(t, func(res *load.Result) { loaded = append(loaded, filepath.Base(res.Packages[0].ModuleDir)) })
	got, _ := root.analyze(t, root.cache)
	if !slices.Equal(loaded, []string{"a"}) {
		t.Errorf("the modules %q were loaded, want only a", loaded)
	}
	if want, _ := root.analyze(t, ""); !slices.Equal(got, want) {
		t.Error("the result differs from that of a cold run")
	}
}
