package driver

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"
)

// A toggle switches one input of testdata/cache.txtar between two states that give
// different reports.
type toggle struct {
	file, from, to string // an edit; if from is "", the file is created
	flag, env      string
}

var toggles = []toggle{
	{file: "code.go", from: "UPDATE code SET n = 1", to: "SELECT n FROM code   "},
	{file: "code.go", from: "// ignore", to: "//deliverylint:ignore"},
	{file: "added/added.go", to: "package added\n\nvar _ = undefined\n"},
	{file: "query.txt", from: "UPDATE embedded SET n = 1", to: "SELECT n FROM embedded   "},
	{file: "dep/dep.go", from: "UPDATE dep SET n = 1", to: "SELECT n FROM dep   "},
	{file: "migrations/1_init.sql", from: "ref text);", to: "ref text UNIQUE);"},
	{file: "migrations/2_key.sql", to: "CREATE UNIQUE INDEX k ON refunds (ref);"},
	{file: ".deliverylint.yml", from: "warning", to: "error"},
	{file: "go.mod", from: "go 1.24", to: "go 1.21"},
	{file: "imports.go", to: "package m\n\nimport \"net/url\"\n\nvar _ = url.Undefined\n"},
	{file: "syntax/syntax.go", to: "package syntax\n\nfunc f() {\n"},
	{flag: "-tags=extra"},
	{flag: "-disable=deliverylint/directive"},
	{env: "GOARCH=s390x"},
	{env: "CGO_ENABLED=0"},
}

// applyToggles writes the module in the given state, and returns its arguments and environment.
func applyToggles(t *testing.T, dir string, on []bool) (args, env []string) {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/cache.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range archive.Files {
		files[f.Name] = string(f.Data)
	}
	for i, x := range toggles {
		switch {
		case !on[i]:
		case x.flag != "":
			args = append(args, x.flag)
		case x.env != "":
			env = append(env, x.env)
		default:
			files[x.file] = strings.Replace(files[x.file], x.from, x.to, 1)
		}
	}
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := errors.Join(os.RemoveAll(dir), os.CopyFS(dir, tree)); err != nil {
		t.Fatal(err)
	}
	return args, env
}

func TestSlowCacheAfterRandomEdits(t *testing.T) {
	t.Parallel()
	dir, cacheDir := t.TempDir(), t.TempDir()
	on := make([]bool, len(toggles))
	lint := func(mode string) (report string, hit bool) {
		args, env := applyToggles(t, dir, on)
		code, out, errs := run(t, Env{Dir: dir, Environ: env, UserCacheDir: cacheDir}, append(args, "-f=json", "-sites", "-stats", "-cache="+mode)...)
		return fmt.Sprint(code, out), strings.Contains(errs, "cached result")
	}
	previous, _ := lint("on")
	random := rand.New(rand.NewPCG(1, 2))
	for _, i := range append(random.Perm(len(toggles)), random.Perm(len(toggles))...) {
		on[i] = !on[i]
		want, hit := lint("off")
		if hit || want == previous {
			t.Fatalf("%+v: the uncached report did not change:\n%s", toggles[i], want)
		}
		for _, mustHit := range []bool{false, true} {
			if got, hit := lint("on"); got != want || mustHit && !hit {
				t.Fatalf("after %+v (hit: %v):\n%s\nwithout the cache:\n%s", toggles[i], hit, got, want)
			}
		}
		previous = want
	}
}
