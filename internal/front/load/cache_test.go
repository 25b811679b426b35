package load

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/sumdb/dirhash"
	"golang.org/x/mod/zip"
	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/base/cache"
)

var seed = flag.Uint64("seed", 1, "selects the edits of TestCacheAfterRandomEdits")

// An effect is what a change does to a load.
type effect int

const (
	changesGraph effect = iota
	keepsGraph          // the listing must come from the cache
	uncacheable         // the listing has errors, or is in doubt
)

// A change is an edit of testdata/cache.txtar, or of the settings with which it is loaded.
type change struct {
	file, from, to string // if from is "", the file is created
	remove         string
	link, target   string
	env, tags      string
	pattern        string
	effect         effect
}

func cacheChanges() []change {
	const importsIO = "package %s\n\nimport _ \"io\"\n"
	return []change{
		// Code below the imports, and files that are no source.
		{file: "app/app.go", from: "func body() {}", to: "func edited() {}", effect: keepsGraph},
		{file: "app/second.go", from: "= 2", to: "= = 2", effect: keepsGraph},
		{file: "shared/shared.go", from: "const Name", to: "var Name", effect: keepsGraph},
		{remove: "app/query.sql", effect: keepsGraph},
		{file: "app/docs/notes.txt", to: "text", effect: keepsGraph},

		// Imports.
		{file: "app/app.go", from: "// more", to: "_ \"lib.org/lib/inner\" // more"},
		{file: "app/app.go", from: "// more", to: "_ \"unicode/utf8\"; // more"},
		{file: "app/_private/private.go", from: "package private\n", to: fmt.Sprintf(importsIO, "private")},
		{file: "app/testdata/fixture/fixture.go", from: "package fixture\n", to: fmt.Sprintf(importsIO, "fixture")},
		{file: "shared/deep/deep.go", from: "package deep\n", to: fmt.Sprintf(importsIO, "deep")},
		{file: "app/plugged.go", to: "package app\n\nimport _ \"lib.org/lib/plugged\"\n", effect: uncacheable},
		{file: "app/missing.go", to: "package app\n\nimport _ \"example.com/app/missing\"\n", effect: uncacheable},
		{file: "app/leaf/cycle.go", to: "package leaf\n\nimport _ \"example.com/app/leaf\"\n", effect: uncacheable},

		// New and deleted files.
		{file: "app/added.go", to: "package app\n\nconst Added = 1\n"},
		{file: "app/new/deeper/new.go", to: "package deeper\n"},
		{file: "shared/added.go", to: "package shared\n\nconst Added = 1\n"},
		{remove: "app/cgo.go"},
		{remove: "app/nested/go.mod"},
		{file: "app/leaf/go.mod", to: "module example.com/leaf\n"},
		{file: "app/testdata/go.mod", to: "module example.com/testdata\n", effect: uncacheable},
		{file: "app/contrib/ambiguous.go", to: "package contrib\n", effect: uncacheable},
		{file: "app/_private/code.c", to: "int x;\n", effect: uncacheable},

		// Syntax errors that the go command sees.
		{file: "app/app.go", from: "_ \"embed\"", to: "_ \"embed", effect: uncacheable},
		{file: "app/app_test.go", from: "package app", to: "package other", effect: uncacheable},
		{file: "app/second.go", from: "const", to: "/* const", effect: uncacheable},
		{file: "app/second.go", from: "const", to: "\x00const", effect: uncacheable},

		// Build tags.
		{file: "app/platform_plan9.go", from: "package", to: "//go:build )\n\npackage", env: "GOOS=plan9", effect: uncacheable},
		{file: "app/release.go", from: "go1.99", to: "go1.99 || gc"},
		{tags: "extra"},

		// Modules.
		{file: "app/go.mod", from: "lib v1.0.0", to: "lib v1.1.0"},
		{file: "app/go.mod", from: "go 1.24\n", to: "go 1.24\n\nignore ./leaf\n"},
		{file: "shared/go.mod", from: "go 1.24", to: "go 1.21"},
		{file: "shared/go.mod", from: "shared\n", to: "shared\n\nrequire lib.org/lib v1.1.0\n", effect: uncacheable},
		{remove: "app/go.sum", effect: uncacheable},
		{file: "go.work", to: "go 1.24\n\nuse (\n\t./app\n\t./shared\n)\n"},
		{file: "app/vendor/modules.txt", to: "# lib.org/lib v0.1.0\n", effect: uncacheable},

		// Links.
		{link: "app/linked", target: "../targets/two"},
		{link: "app/through.go", target: "../targets/file.txt"},
		{link: "app/linked", target: "../targets/none", effect: uncacheable},
		{file: "targets/one/more.go", to: "package linked\n\nconst More = 1\n", link: "app/linked", target: "../targets/one"},

		// The go command.
		{env: "GOFLAGS=-tags=extra"},
		{env: "GOAMD64=v3", effect: uncacheable}, // the tags of the toolchain come from the environment of this process
		{env: "GOOS=plan9"},
		{env: "CGO_ENABLED=0"},
		{env: "NEXT_RELEASE=1"},
		{env: "GOCACHE=/dev/null/unusable", effect: uncacheable},
		{pattern: "./testdata/fixture"},
	}
}

// goWrapper counts the listings of the go command. With NEXT_RELEASE, it acts as a later release.
// With SWAPPED, it lists the files of SWAPPED.other in their place, and then touches the file REWRITTEN.
const goWrapper = `#!/bin/sh
case "$*" in "list -e -find "*) ;; list*) printf . >>"$LISTINGS" ;; esac
if [ -n "$SWAPPED" ] && [ "$1 $2" = "list -e" ]; then
	swap() { mv "$SWAPPED" "$SWAPPED.tmp" && mv "$SWAPPED.other" "$SWAPPED" && mv "$SWAPPED.tmp" "$SWAPPED.other"; }
	swap && cd "$PWD" && "$REAL_GO" "$@"
	status=$?
	swap && touch -c "${REWRITTEN:-none}"
	exit $status
fi
[ -n "$NEXT_RELEASE" ] || exec "$REAL_GO" "$@"
[ "$1" = env ] || GOFLAGS="$GOFLAGS -tags=go1.99" exec "$REAL_GO" "$@"
"$REAL_GO" "$@" | sed 's/"GOVERSION": "[^"]*"/"GOVERSION": "go1.99.0"/'
`

// A cacheLab loads testdata/cache.txtar under changes.
type cacheLab struct {
	t        *testing.T
	dir      string
	files    map[string]string
	env      []string
	modCache string
	listings string // the file in which goWrapper counts
}

func newCacheLab(t *testing.T) *cacheLab {
	if runtime.GOOS == "windows" {
		t.Skip("needs links and a shell")
	}
	archive, errArchive := os.ReadFile("testdata/cache.txtar")
	realGo, errGo := exec.LookPath("go")
	if err := errors.Join(errArchive, errGo); err != nil {
		t.Fatal(err)
	}
	tmp := write(t, string(archive))
	lab := &cacheLab{
		t: t, dir: filepath.Join(tmp, "work"), files: map[string]string{},
		modCache: filepath.Join(tmp, "modcache"), listings: filepath.Join(tmp, "listings"),
	}
	for _, f := range txtar.Parse(archive).Files {
		if !strings.HasPrefix(f.Name, "proxy/") {
			lab.files[f.Name] = string(f.Data)
		} else if release, ok := strings.CutSuffix(strings.TrimPrefix(f.Name, "proxy/"), "/go.mod"); ok {
			lab.files["app/go.sum"] += lab.publish(filepath.Join(tmp, "proxy"), release, f.Data)
		}
	}
	lab.writeFile(filepath.Join(tmp, "bin", "go"), goWrapper)
	lab.writeFile(lab.listings, "")
	t.Setenv("PATH", filepath.Join(tmp, "bin")+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Cleanup(lab.cleanModCache)
	lab.env = []string{
		"REAL_GO=" + realGo, "LISTINGS=" + lab.listings, "GOMODCACHE=" + lab.modCache, "GOPROXY=file://" + filepath.Join(tmp, "proxy"),
		"GOSUMDB=off", "GOPRIVATE=", "GONOPROXY=", "GOFLAGS=", "GOWORK=", "GOTOOLCHAIN=local", "GOOS=linux", "GOARCH=amd64", "GOAMD64=v1",
	}
	return lab
}

func (lab *cacheLab) check(errs ...error) {
	lab.t.Helper()
	if err := errors.Join(errs...); err != nil {
		lab.t.Fatal(err)
	}
}

func (lab *cacheLab) writeFile(name, text string) {
	lab.check(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(text), 0o777))
}

// publish adds a release, given as path@version, to the proxy that has its files. It returns its lines of go.sum.
func (lab *cacheLab) publish(proxy, release string, goMod []byte) string {
	path, version, _ := strings.Cut(release, "@")
	var archive bytes.Buffer
	lab.check(zip.CreateFromDir(&archive, module.Version{Path: path, Version: version}, filepath.Join(proxy, release)))
	base := filepath.Join(proxy, path, "@v", version)
	lab.writeFile(base+".zip", archive.String())
	lab.writeFile(base+".mod", string(goMod))
	lab.writeFile(base+".info", fmt.Sprintf(`{"Version": %q}`, version))
	sum, errSum := dirhash.HashZip(base+".zip", dirhash.Hash1)
	modSum, err := dirhash.Hash1([]string{"go.mod"}, func(string) (io.ReadCloser, error) { return os.Open(base + ".mod") })
	lab.check(errSum, err)
	return fmt.Sprintf("%s %s %s\n%[1]s %[2]s/go.mod %[4]s\n", path, version, sum, modSum)
}

func (lab *cacheLab) cleanModCache() {
	cmd := exec.Command("go", "clean", "-modcache")
	cmd.Dir, cmd.Env = filepath.Dir(lab.dir), append(os.Environ(), lab.env...)
	lab.check(cmd.Run())
}

// apply writes the files under some changes, and returns the configuration that loads them.
func (lab *cacheLab) apply(changes ...change) Config {
	cfg := Config{Dir: filepath.Join(lab.dir, "app"), Patterns: []string{"./..."}, Whole: true, Env: slices.Clone(lab.env)}
	files, links := maps.Clone(lab.files), map[string]string{"app/linked": "../targets/one"}
	for _, c := range changes {
		if c.file != "" {
			files[c.file] = strings.Replace(files[c.file], c.from, c.to, 1)
		}
		delete(files, c.remove)
		if c.link != "" {
			links[c.link] = c.target
		}
		if c.env != "" {
			cfg.Env = append(cfg.Env, c.env)
		}
		if c.pattern != "" {
			cfg.Patterns = []string{c.pattern}
		}
		cfg.Tags += c.tags
	}
	lab.check(os.RemoveAll(lab.dir))
	for name, text := range files {
		lab.writeFile(filepath.Join(lab.dir, name), text)
	}
	for name, target := range links {
		lab.check(os.Symlink(target, filepath.Join(lab.dir, name)))
	}
	return cfg
}

// load describes the result for cfg under a cache, and reports whether the go command has listed the packages.
func (lab *cacheLab) load(cfg Config, c *cache.Cache) (description []string, isListed bool) {
	count := func() int {
		data, err := os.ReadFile(lab.listings)
		lab.check(err)
		return len(data)
	}
	before := count()
	cfg.Cache = c
	return describeLoad(lab.t, cfg), count() > before
}

// describeLoad returns all that a caller can learn from a load, including the position of each declaration.
func describeLoad(t *testing.T, cfg Config) []string {
	g, err := List(t.Context(), cfg)
	if err != nil {
		return []string{err.Error()}
	}
	lines := []string{fmt.Sprintf("digest %x", g.Digest())}
	res, err := g.Load(t.Context())
	if err != nil {
		return []string{err.Error()}
	}
	lines = append(lines, fmt.Sprint(res.Errors, res.OtherErrors, res.Scope, res.UnreadLocal, res.Crashed))
	for _, p := range res.Packages {
		lines = append(lines, fmt.Sprint(p.ID, p.Dir, p.ModuleDir, p.Target, p.Main, p.Linked, p.Sibling, p.Shared, len(p.Files)))
	}
	for _, path := range slices.Sorted(maps.Keys(res.Types)) {
		pkg := res.Types[path]
		lines = append(lines, fmt.Sprint(path, pkg.GoVersion(), res.Partial[path], res.Imports[path], pkg.Imports()))
		for _, name := range pkg.Scope().Names() {
			obj := pkg.Scope().Lookup(name)
			lines = append(lines, fmt.Sprint(res.Fset.Position(obj.Pos()), obj))
			if c, ok := obj.(*types.Const); ok {
				lines = append(lines, c.Val().ExactString())
			} else if named, ok := obj.Type().(*types.Named); ok && named.Obj() == obj {
				for m := range named.Methods() {
					lines = append(lines, fmt.Sprint(res.Fset.Position(m.Pos()), m))
				}
			}
		}
	}
	return lines
}

// difference returns the first lines in which two descriptions differ, or "".
func difference(got, want []string) string {
	for i := range max(len(got), len(want)) {
		if i >= len(got) || i >= len(want) || got[i] != want[i] {
			return fmt.Sprintf("got  %q\nwant %q", got[i:min(i+2, len(got))], want[i:min(i+2, len(want))])
		}
	}
	return ""
}

// Each change is first made by itself, to show that it matters, and then in a random walk beside others.
func TestCacheAfterRandomEdits(t *testing.T) {
	lab, warm := newCacheLab(t), cache.Open(t.TempDir())
	compare := func(changes ...change) (description []string, isListed bool) {
		t.Helper()
		cfg := lab.apply(changes...)
		got, isListed := lab.load(cfg, warm)
		want, _ := lab.load(cfg, nil)
		if diff := difference(got, want); diff != "" {
			t.Fatalf("seed %d: the cache changes the result of %+v:\n%s", *seed, changes, diff)
		}
		return want, isListed
	}
	original, _ := compare()
	for _, c := range cacheChanges() {
		changed, isListed := compare(c)
		if isListed == (c.effect == keepsGraph) {
			t.Errorf("%+v: whether the go command has run is %v", c, isListed)
		}
		if c.effect != keepsGraph && slices.Equal(changed, original) {
			t.Errorf("%+v changes nothing", c)
		}
		again, isListed := lab.load(lab.apply(c), warm)
		if diff := difference(again, changed); diff != "" || isListed != (c.effect == uncacheable) {
			t.Errorf("%+v, once more: whether the go command has run is %v\n%s", c, isListed, diff)
		}
	}

	random, all := rand.New(rand.NewPCG(*seed, 0)), cacheChanges()
	var made []change
	for range 40 {
		c := all[random.IntN(len(all))]
		if at := slices.Index(made, c); at >= 0 {
			made = slices.Delete(made, at, at+1)
		} else {
			made = append(made, c)
		}
		compare(made...)
		// Otherwise the rest of the walk would do without the cache.
		made = slices.DeleteFunc(made, func(c change) bool { return c.effect == uncacheable })
	}
}

// The revisions of a comparison differ in their overlay.
func TestCacheUnderOverlay(t *testing.T) {
	lab, warm := newCacheLab(t), cache.Open(t.TempDir())
	cfg := lab.apply()
	lab.load(cfg, warm)
	for _, test := range []struct {
		file, text string
		isListed   bool
	}{
		{"app/second.go", "package app\n\nconst Second = 3\n", false},
		{"app/migrations/1.sql", "DROP TABLE t;", false},
		{"app/second.go", "package app\n\nimport _ \"io\"\n", true},
		{"app/second.go", UnbuiltSource, true},
		{"app/deleted.go", "package app\n", true},
		{"app/deleted/deleted.go", "package deleted\n", true},
		{"app/linked/more.go", "package linked\n", true},
		{"shared/deep/more.go", "package deep\n", true},
		{"app/leaf/go.mod", "module example.com/leaf\n", true},
		{"app/go.mod", strings.Replace(lab.files["app/go.mod"], "lib v1.0.0", "lib v1.1.0", 1), true},
	} {
		cfg.Overlay = map[string][]byte{filepath.Join(lab.dir, test.file): []byte(test.text)}
		got, isListed := lab.load(cfg, warm)
		want, _ := lab.load(cfg, nil)
		if diff := difference(got, want); diff != "" || isListed != test.isListed {
			t.Errorf("%s: whether the go command has run is %v\n%s", test.file, isListed, diff)
		}
	}
}

func TestCacheFaultsCostOnlyTime(t *testing.T) {
	lab := newCacheLab(t)
	cfg := lab.apply()
	want, _ := lab.load(cfg, nil)
	eachEntry := func(dir string, damage func(name string, data []byte) error) {
		lab.check(filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			data, err := os.ReadFile(name)
			return errors.Join(err, damage(name, data))
		}))
	}
	for fault, cause := range map[string]func(dir string){
		"flipped bits": func(dir string) {
			eachEntry(dir, func(name string, data []byte) error {
				if strings.HasSuffix(name, "-d") {
					data[len(data)/2] ^= 1
				}
				return os.WriteFile(name, data, 0o666)
			})
		},
		"a disk that was full": func(dir string) {
			eachEntry(dir, func(name string, data []byte) error { return os.Truncate(name, int64(len(data)/2)) })
		},
		// Permissions would not stop root.
		"entries that can be neither read nor written": func(dir string) {
			eachEntry(dir, func(name string, _ []byte) error { return errors.Join(os.Remove(name), os.Mkdir(name, 0o777)) })
		},
		"a directory that is gone": func(dir string) { lab.check(os.RemoveAll(dir)) },
		"an empty module cache":    func(string) { lab.cleanModCache() },
		"deliverylint cache clean": func(dir string) { lab.check(cache.Trim(dir, 0)) },
	} {
		dir := t.TempDir()
		c := cache.Open(dir)
		lab.load(cfg, c)
		cause(dir)
		if got, isListed := lab.load(cfg, c); difference(got, want) != "" || !isListed {
			t.Errorf("%s: whether the go command has run is %v\n%s", fault, isListed, difference(got, want))
		}
	}

	dir := t.TempDir()
	var runs sync.WaitGroup
	for range 4 {
		runs.Go(func() {
			cfg := cfg
			cfg.Cache = cache.Open(dir)
			for range 2 {
				if diff := difference(describeLoad(t, cfg), want); diff != "" {
					t.Errorf("beside other runs:\n%s", diff)
				}
			}
		})
	}
	runs.Wait()
}

// The standard library has most forms of declaration, and uses C.
func TestCachedDeclarations(t *testing.T) {
	t.Parallel()
	dir := write(t, "-- go.mod --\nmodule example.com/app\n\ngo 1.22\n-- a.go --\npackage app\n\nimport (\n_ \"net/http\"\n_ \"os/user\"\n)\n")
	warm := cache.Open(t.TempDir())
	countFiles := func(cfg Config) int {
		res, err := Load(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		return len(slices.Collect(res.Fset.Iterate))
	}
	for _, step := range []struct {
		name, text string
		isCached   bool
	}{
		{"first run", "", false},
		{"further name", "import \"net/http\"\n\nvar _ = http.NewServeMux", true},
		// The go command lists this import, but the parser gives up on the file.
		{"import in a malformed file", "import \"net/url\"\n" + strings.Repeat("var x, = 0x\n", 30), true},
		{"import of a partial package", "import \"net/url\"\n\nvar _ = url.QueryEscape", false},
	} {
		if err := os.WriteFile(filepath.Join(dir, "b.go"), []byte("package app\n\n"+step.text), 0o666); err != nil {
			t.Fatal(err)
		}
		uncached, cached := offline(Config{Dir: dir}), offline(Config{Dir: dir, Cache: warm})
		if isCached := countFiles(cached) < countFiles(uncached); isCached != step.isCached { // empty files are not stored
			t.Errorf("%s: whether the selection was cached is %v", step.name, isCached)
		}
		if diff := difference(describeLoad(t, cached), describeLoad(t, uncached)); diff != "" {
			t.Errorf("%s: the cache changes the declarations:\n%s", step.name, diff)
		}
	}
}
